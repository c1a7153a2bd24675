package pipeline

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/clutter"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// The search of an input does not find all leftovers. Those next to a server's own directory are outside of it, and
// those in a mounted volume are inside a data directory. They are read here, by the readers of their family.

// A SurroundedSource can show the places of leftovers that its FS does not.
type SurroundedSource interface {
	// Parent returns the parent of a server's directory on its host, nil if it cannot be opened.
	Parent(ctx context.Context, dir string) fs.FS
	// LostAndFound returns the content of lost+found in a directory.
	LostAndFound(dir string) fs.FS
}

// LeftoversIn returns the directories in dir that recoveries have made of the one called original. That is "" for the
// directories that they make within a mounted volume.
func LeftoversIn(fsys fs.FS, dir, original string) (names []string) {
	for _, e := range analyze.List(fsys, dir) {
		name := e.Name()
		if !e.IsDir() || name == original || analyze.OriginalPath(name) != original {
			continue
		}
		isPartial := strings.Contains(name, ".incoming-")
		isOfScript := name == analyze.Aside // its backups of single files in a volume
		if !isPartial && !isOfScript && len(analyze.List(fsys, path.Join(dir, name))) > 0 {
			names = append(names, path.Join(dir, name))
		}
	}
	return names
}

// An unlistedLeftover is a leftover that is not among the directories that were found.
type unlistedLeftover struct {
	name string
	fsys fs.FS // nil if it cannot be opened
	dir  string
}

// unlistedLeftovers returns those of a node. beside are the ones that its host has named.
func (r *run) unlistedLeftovers(ctx context.Context, f *found, beside []analyze.Leftover) (all []unlistedLeftover) {
	src := r.sources[f.source]
	data := path.Join(f.candidate.Dir, f.candidate.Data)

	own := path.Base(r.pathOf(f))
	for _, dir := range LeftoversIn(src.FS(), data, "") {
		all = append(all, unlistedLeftover{path.Join(own, path.Base(dir)), src.FS(), dir})
	}

	var parent fs.FS
	if host, ok := src.(SurroundedSource); ok {
		lost := host.LostAndFound(data)
		for _, dir := range LeftoversIn(lost, ".", "") {
			all = append(all, unlistedLeftover{path.Join(own, clutter.LostAndFound, dir), lost, dir})
		}
		if len(beside) > 0 {
			parent = host.Parent(ctx, data)
		}
	}
	for _, other := range beside {
		all = append(all, unlistedLeftover{other.Name, parent, other.Name})
	}

	return lists.Where(all, func(l unlistedLeftover) bool {
		return !slices.ContainsFunc(f.leftovers, func(listed *found) bool { return path.Base(r.pathOf(listed)) == path.Base(l.name) })
	})
}

// judgeUnlisted returns a node with the position of a leftover, as judgeAlone does. It is nil if the family finds no
// database there.
func (r *run) judgeUnlisted(ctx context.Context, owner *found, l unlistedLeftover) *analyze.Node {
	unknown := &analyze.Node{Position: analyze.Position{Bound: analyze.None}}
	if l.fsys == nil {
		return unknown
	}
	dir, err := fs.Sub(l.fsys, l.dir)
	if err != nil {
		return unknown
	}

	candidates, err := owner.system.Find(dir)
	switch {
	case err != nil || len(candidates) > 1:
		return unknown
	case len(candidates) == 0:
		return nil
	}

	c := candidates[0]
	if dir, err = fs.Sub(dir, c.Dir); err != nil {
		return unknown
	}
	options := r.options.Of(owner.system)
	options.Deep = false // only its position counts
	reading, err := owner.system.Open(owner.name, dir, c, options)
	if err != nil || (analyze.Folder{Dir: dir}).Sweep(ctx, reading.Take) != nil {
		return unknown
	}

	n, err := reading.Finish(ctx)
	if err != nil || n == nil {
		return unknown
	}
	return judgeOne(ctx, owner.system, n)
}
