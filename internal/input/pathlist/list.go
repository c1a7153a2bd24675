// Package pathlist lists what the paths of a command line hold: data directories, backups, dumps, binary logs,
// archives and other files. The list is the same for every command and family; commands choose from it.
// An archive is one entry until it is expanded, and can be released and opened again.
package pathlist

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"

	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// A Path is one [NAME=]PATH of the command line.
type Path struct{ Name, Path string }

const (
	// StandardInput is the path that stands for what is piped in.
	StandardInput = "-"
	// PipedName is how reports call it.
	PipedName = "stdin"
)

// Digests says which files are hashed.
type Digests int

// The amounts of hashing.
const (
	DigestsOfReadFiles Digests = iota
	NoDigests
	AllDigests    // every file is read for that
	OnlyChecksums // no output has digests, but a file that is touched while it is read must not count as changed
)

// Options say how files are read.
type Options struct {
	Source   source.Options
	Digests  Digests
	Progress func(argument int) source.Progress

	Stdin           io.Reader
	KeepsPipedPages bool // despite Source.SkipPages, because a pipe cannot be read again

	Root string // of this machine; "" if its servers are not looked at
	// AdmitsMissingData lists the directory of a server of this machine although it holds no database.
	AdmitsMissingData bool
	// OnHost says that each path is the directory of a server, so all its files belong to that server.
	OnHost    bool
	Container *collect.Container // with OnHost: of the server, nil on a host
	// StandIns are the paths that were set aside by a recovery, and are read in place of their servers' directories.
	StandIns []string

	serverPlaces func() func(dir string) bool // below Root
}

// A List has the entries of all paths. It grows when an archive is expanded.
type List struct {
	Paths   []Path
	Entries []*Entry
	Inputs  []*Input

	options  Options
	places   []string // of Paths
	unpacked []*Input // the open archives that can be opened again
	expanded int
}

// Limits of unpacking.
const (
	maxNesting  = 3       // archives inside each other
	maxArchives = 100_000 // in one list
)

// Open lists the paths. The error is for a path at which there is nothing to read.
func Open(ctx context.Context, paths []Path, o Options) (*List, error) {
	o.serverPlaces = sync.OnceValue(func() func(string) bool { return collect.ServerPlaces(os.DirFS(o.Root)) })
	l := &List{Paths: paths, options: o, places: placesOf(paths)}
	isLaterPart := map[string]bool{}
	for number, p := range paths {
		if isLaterPart[p.Path] {
			continue
		}
		laterParts, err := l.addPath(ctx, number)
		if err = cmp.Or(context.Cause(ctx), err); err != nil {
			l.Close()
			return nil, err
		}
		for _, part := range laterParts {
			isLaterPart[part] = true
		}
	}
	return l, nil
}

// Close releases all inputs.
func (l *List) Close() {
	for _, in := range slices.Backward(l.Inputs) {
		in.close()
	}
}

// Release closes the archives that neither are nor contain one of the kept inputs, and reports whether there were any.
func (l *List) Release(kept []*Input) bool {
	isKept := map[*Input]bool{}
	for _, in := range kept {
		for ; in != nil; in = in.Outer {
			isKept[in] = true
		}
	}
	before := len(l.unpacked)
	for _, in := range slices.Backward(l.unpacked) {
		if !isKept[in] {
			in.close()
		}
	}
	l.unpacked = slices.DeleteFunc(l.unpacked, func(in *Input) bool { return !isKept[in] })
	return len(l.unpacked) < before
}

// Expand opens an archive, and returns the entries in it. If that fails, the archive gets a defect.
func (l *List) Expand(ctx context.Context, e *Entry) []*Entry {
	first := len(l.Entries)
	l.expanded++
	switch {
	case e.nesting() > maxNesting:
		e.Defect = limit(fmt.Errorf("archives are nested more than %d deep. Unpack the outer ones", maxNesting))
	case l.expanded > maxArchives:
		e.Defect = limit(fmt.Errorf("there are more than %d archives. Pass the subfolders one at a time", maxArchives))
	default:
		if err := l.expand(ctx, e); err != nil {
			e.Defect = defectOf(err, e.Path)
		}
	}
	return slices.Clip(l.Entries[first:])
}

func (l *List) expand(ctx context.Context, e *Entry) error {
	if stored, err := l.openBundle(ctx, e); err != nil || len(stored) > 0 {
		e.Kind = BundleFile
		l.addStored(stored, e.Argument, e.In)
		return err
	}
	tree, err := l.unpack(ctx, e)
	if tree == nil {
		return err
	}
	in := l.addInput(tree, e.Argument, e)
	in.partial = err
	l.unpacked = append(l.unpacked, in)
	l.search(ctx, in)
	return nil
}

func (l *List) unpack(ctx context.Context, e *Entry) (*source.Tree, error) {
	if e.In == nil {
		return source.Open(ctx, e.Path, l.options.Source)
	}
	if _, err := e.In.Files(ctx); err != nil {
		return nil, err
	}
	return e.In.tree.OpenMember(ctx, e.Member, e.Path)
}

// addInput adds an opened tree. archive is nil unless it was expanded from an entry.
func (l *List) addInput(tree *source.Tree, argument int, archive *Entry) *Input {
	in := &Input{
		Argument: argument, Archive: archive, list: l, options: l.options, tree: tree,
		path: tree.Path(), kind: tree.Kind(), form: tree.Form(), parts: tree.Parts(),
	}
	if archive != nil {
		archive.Content = in
		in.Outer = archive.In
	}
	if in.Outer == nil {
		in.name = l.Paths[argument].Name
	}
	l.Inputs = append(l.Inputs, in)
	return in
}

func (l *List) addStored(inputs []*Input, argument int, outer *Input) {
	for _, in := range inputs {
		in.Argument = argument
		in.Outer = outer
	}
	l.Inputs = append(l.Inputs, inputs...)
}

func (l *List) addEntry(e *Entry) *Entry {
	e.Place = l.placeOf(e)
	l.Entries = append(l.Entries, e)
	if e.In != nil {
		e.In.Entries = append(e.In.Entries, e)
		if e.Kind != Other {
			e.In.recognized++
		}
	}
	return e
}
