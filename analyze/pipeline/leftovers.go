package pipeline

import (
	"cmp"
	"context"
	"encoding/json"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// stagedSuffix ends the name of a complete copy that waits to replace a directory.
const stagedSuffix = ".recovery-staged"

// IsSetAsideByRestore reports whether the work directory of a restore is next to an original, and is not older than its last change.
// The family then decides between the restore and the old data. The marker is recovery.MarkerEmptied.
func IsSetAsideByRestore(fsys fs.FS, dir string) bool {
	home, isOriginal := strings.CutSuffix(dir, analyze.Aside)
	if !isOriginal {
		return false
	}
	original, err := fs.Stat(fsys, dir)
	markers, _ := fs.Glob(fsys, home+".restore-*/emptied") // a name that is no pattern has no work directory
	return err == nil && slices.ContainsFunc(markers, func(name string) bool {
		const copySpread = time.Hour // a copy may have the times of its own making
		marker, err := fs.Stat(fsys, name)
		return err == nil && marker.ModTime().Add(copySpread).After(original.ModTime())
	})
}

// holdsNoTables is HoldsNoData, or that only state files and caches are left.
func holdsNoTables(n *analyze.Node) bool {
	model, ok := n.Model.(analyze.EmptinessWitness)
	return n.HoldsNoData() || ok && model.HoldsNoTables()
}

// hasWritesOf reports whether the node's family has compared it with a leftover, and found that to be an ancestor.
func hasWritesOf(n *analyze.Node, leftover *analyze.Node) bool {
	model, ok := n.Model.(analyze.LeftoverComparer)
	return ok && model.HasWritesOf(leftover)
}

func (f *found) readsLeftovers() bool {
	family, ok := f.system.(analyze.LeftoverReader)
	return ok && family.ReadsLeftovers(f.candidate)
}

func (r *run) pathOf(f *found) string {
	return path.Join(r.sources[f.source].Path(), f.candidate.Dir, f.candidate.Data)
}

// standInSuffix returns the suffix of a directory that can take the place of the server's own, "" for any other.
// Older originals have a time in their names.
func (r *run) standInSuffix(f *found) string {
	if IsSetAsideByRestore(r.sources[f.source].FS(), path.Join(f.candidate.Dir, f.candidate.Data)) {
		return ""
	}
	name := path.Base(r.pathOf(f))
	return lists.First([]string{analyze.Aside, stagedSuffix}, func(suffix string) bool { return name != suffix && strings.HasSuffix(name, suffix) })
}

// groupLeftovers leaves one node for each data directory of a host: that directory, else its original, else its staged replacement.
func (r *run) groupLeftovers() {
	type home struct{ system, path string }
	homeOf := func(f *found) home { return home{f.system.Name(), analyze.OriginalPath(r.pathOf(f))} }
	isLeftover := func(f *found) bool { return homeOf(f).path != r.pathOf(f) }
	directories := lists.Where(r.all, func(f *found) bool { return f.stored == nil && f.excerpt == nil })
	owners := map[home]*found{}
	for _, suffix := range []string{stagedSuffix, analyze.Aside, ""} {
		for _, f := range directories {
			if r.standInSuffix(f) == suffix && isLeftover(f) == (suffix != "") {
				owners[homeOf(f)] = f
			}
		}
	}
	isGrouped := map[*found]bool{}
	for _, f := range directories {
		owner := owners[homeOf(f)]
		if owner == nil || owner == f || !isLeftover(f) {
			continue
		}
		isGrouped[f] = true
		if strings.Contains(path.Base(r.pathOf(f)), ".incoming-") { // a part of a copy
			r.result.Aside = append(r.result.Aside, r.pathOf(f))
		} else {
			owner.leftovers = append(owner.leftovers, f)
		}
	}
	r.all = lists.Where(r.all, func(f *found) bool { return !isGrouped[f] })
}

// openLeftovers begins to read the leftovers of all nodes, under the names of those.
func (r *run) openLeftovers() (opened []*found, err error) {
	for _, owner := range r.all {
		for _, f := range owner.leftovers {
			f.name = owner.name
			if f.reading, err = r.openReading(f); err != nil {
				return nil, err
			}
			opened = append(opened, f)
		}
	}
	return opened, nil
}

func (r *run) openReading(f *found) (analyze.Reading, error) {
	dir, err := fs.Sub(r.sources[f.source].FS(), f.candidate.Dir)
	if err != nil {
		return nil, err
	}
	candidate := f.candidate
	candidate.Path = path.Join(r.sources[f.source].Path(), candidate.Dir)

	// Only a directory in use can become a donor, so leftovers get none of the time.
	options := r.options.Of(f.system)
	if slices.Contains(r.all, f) {
		options.PageBudget = forNode(options.PageBudget, r.sources[f.source], f.candidate)
	}
	if backups, ok := r.sources[f.source].(analyze.BackupSource); ok {
		set := backups.BackupSetOf(path.Join(candidate.Dir, candidate.Data))
		options.Deep = options.Deep || set != nil && set.IsRejected
	}
	return f.system.Open(f.name, dir, candidate, options)
}

// chooseDirectory returns the directory that stands for a host, with its observed node. That is the original of the last recovery
// if the server's own directory has no data and is not in use.
func (r *run) chooseDirectory(ctx context.Context, f *found, n *analyze.Node) (*found, *analyze.Node) {
	n.Observed = r.observe(f)
	if f.stored != nil {
		return f, n
	}
	leftovers := *cmp.Or(n.Observed.Leftovers, &analyze.Leftovers{})
	if f.readsLeftovers() {
		leftovers = analyze.Leftovers{}
	} else {
		leftovers.Suffix = r.standInSuffix(f)
	}

	var unlisted []unlistedLeftover
	if !f.readsLeftovers() {
		unlisted = r.unlistedLeftovers(ctx, f, leftovers.Others)
	}
	own := &analyze.Node{}
	if len(f.leftovers)+len(unlisted) > 0 {
		own = r.judgeAlone(ctx, f)
	}
	leftovers.Others = nil
	add := func(name string, alone *analyze.Node) {
		isRedundant := holdsNoTables(alone) || alone.Position.Bound == analyze.Exact && alone.Position == own.Position || hasWritesOf(own, alone)
		leftovers.Others = append(leftovers.Others, analyze.Leftover{Name: name, Position: alone.Position, IsRedundant: isRedundant})
	}

	for _, other := range unlisted {
		if alone := r.judgeUnlisted(ctx, f, other); alone != nil {
			add(other.name, alone)
		}
	}

	isVacant := !leftovers.HasData() && !n.Observed.Running && own.HoldsNoData()
	for _, other := range f.leftovers {
		node, err := other.reading.Finish(ctx)
		alone := &analyze.Node{Position: analyze.Position{Bound: analyze.None}}
		isRead := node != nil && err == nil
		if isRead {
			alone = r.judgeAlone(ctx, other)
		}
		switch {
		case isVacant && isRead && r.standInSuffix(other) == analyze.Aside && !alone.HoldsNoData():
			other.logs = f.logs
			f, n = other, node
			n.Observed = r.observe(f)
			leftovers.Suffix = analyze.Aside
			leftovers.IsHomeOccupied = true
		default:
			add(path.Base(r.pathOf(other)), alone)
			r.result.Aside = append(r.result.Aside, r.pathOf(other))
		}
	}
	n.Observed.Leftovers = nil
	if leftovers.HasData() || len(leftovers.Others) > 0 {
		n.Observed.Leftovers = &leftovers
	}
	return f, n
}

// judgeAlone returns a node with the position of a directory that was read. Judging changes a node, so it uses a copy of the evidence.
func (r *run) judgeAlone(ctx context.Context, f *found) *analyze.Node {
	unknown := &analyze.Node{Position: analyze.Position{Bound: analyze.None}}
	evidence, err := json.Marshal(f.reading.Evidence(func(text string) string { return text }))
	if err != nil {
		return unknown
	}
	copied, err := r.openReading(f)
	if err != nil || copied.Recall(evidence) != nil {
		return unknown
	}
	n, err := copied.Finish(ctx)
	if err != nil {
		return unknown
	}
	return judgeOne(ctx, f.system, n)
}

func judgeOne(ctx context.Context, family analyze.System, n *analyze.Node) *analyze.Node {
	clusters, err := family.Judge(ctx, []*analyze.Node{n}, analyze.Options{})
	if err != nil || len(clusters) != 1 || len(clusters[0].Nodes) != 1 { // a host in several clusters has several positions
		return &analyze.Node{Position: analyze.Position{Bound: analyze.None}}
	}
	return clusters[0].Nodes[0]
}
