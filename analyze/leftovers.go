package analyze

import (
	"cmp"
	"context"
	"encoding/json"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// Aside is what recovery commands add to the name of a directory or file that
// they set aside. By it a second recovery knows the leftovers of the first; they
// are numbered and never overwritten.
const Aside = ".before-recovery"

// stagedSuffix ends the name of a complete copy that waits to replace a directory.
const stagedSuffix = ".recovery-staged"

// leftoverSuffix matches what the steps add to the name of a directory, and the directories that they make within a mounted volume.
var leftoverSuffix = regexp.MustCompile(`/?(\.before-recovery(-\w+|\.~\d+~)?|\.recovery-staged|\.incoming-\w{6})`)

// OriginalPath returns a slash-separated path without what the steps of a recovery have added to it.
func OriginalPath(name string) string { return leftoverSuffix.ReplaceAllString(name, "") }

// IsSetAsideByRestore reports whether the work directory of a restore is next to an original, and is not older than its last change.
// The family then decides between the restore and the old data. The marker is recovery.MarkerEmptied.
func IsSetAsideByRestore(fsys fs.FS, dir string) bool {
	home, isOriginal := strings.CutSuffix(dir, Aside)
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

// Leftovers are the directories that earlier recoveries have left on the host of a node.
type Leftovers struct {
	// Suffix is not empty if the node was read from such a directory, because the server's own has no database. It ends that name.
	Suffix string `json:"suffix,omitempty" redact:"keep"`
	// Home is the server's own directory behind any link, if it was seen on its host.
	Home string `json:"home,omitempty"`
	// IsHomeOccupied says that a start has left files there, which were read and hold no data.
	IsHomeOccupied bool       `json:"home_occupied,omitempty"`
	Others         []Leftover `json:"others,omitempty"`
}

// A Leftover is a directory that an earlier recovery has left, and that is no node.
type Leftover struct {
	Name     string   `json:"name"`
	Position Position `json:"position"` // known if it could be read
	// IsRedundant says that it has no data, or none that its node lacks.
	IsRedundant bool `json:"redundant,omitempty"`
}

// HasData reports whether the node's data is in a leftover, where its server does not look. l may be nil.
func (l *Leftovers) HasData() bool { return l != nil && l.Suffix != "" }

// HoldsNoData reports whether a node has at most the files that a start on an empty directory makes.
func (n *Node) HoldsNoData() bool {
	model, ok := n.Model.(EmptinessWitness)
	return n.Empty || ok && model.HoldsNoData()
}

// holdsNoTables is HoldsNoData, or that only state files and caches are left.
func (n *Node) holdsNoTables() bool {
	model, ok := n.Model.(EmptinessWitness)
	return n.HoldsNoData() || ok && model.HoldsNoTables()
}

// hasWritesOf reports whether the node's family has compared it with a leftover, and found that to be an ancestor.
func (n *Node) hasWritesOf(leftover *Node) bool {
	model, ok := n.Model.(LeftoverComparer)
	return ok && model.HasWritesOf(leftover)
}

// A LeftoverReader is a System that weighs the leftovers next to some of its directories itself.
type LeftoverReader interface{ ReadsLeftovers(Candidate) bool }

func (f *found) readsLeftovers() bool {
	family, ok := f.system.(LeftoverReader)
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
	return lists.First([]string{Aside, stagedSuffix}, func(suffix string) bool { return name != suffix && strings.HasSuffix(name, suffix) })
}

// groupLeftovers leaves one node for each data directory of a host: that directory, else its original, else its staged replacement.
func (r *run) groupLeftovers() {
	type home struct{ system, path string }
	homeOf := func(f *found) home { return home{f.system.Name(), OriginalPath(r.pathOf(f))} }
	isLeftover := func(f *found) bool { return homeOf(f).path != r.pathOf(f) }
	directories := lists.Where(r.all, func(f *found) bool { return f.stored == nil && f.excerpt == nil })
	owners := map[home]*found{}
	for _, suffix := range []string{stagedSuffix, Aside, ""} {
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

func (r *run) openReading(f *found) (Reading, error) {
	dir, err := fs.Sub(r.sources[f.source].FS(), f.candidate.Dir)
	if err != nil {
		return nil, err
	}
	candidate := f.candidate
	candidate.Path = path.Join(r.sources[f.source].Path(), candidate.Dir)

	// Only a directory in use can become a donor, so leftovers get none of the time.
	options := r.options.of(f.system)
	if slices.Contains(r.all, f) {
		options.PageBudget = options.PageBudget.forNode(r.sources[f.source], f.candidate)
	}
	if backups, ok := r.sources[f.source].(BackupSource); ok {
		set := backups.BackupSetOf(path.Join(candidate.Dir, candidate.Data))
		options.Deep = options.Deep || set != nil && set.IsRejected
	}
	return f.system.Open(f.name, dir, candidate, options)
}

// chooseDirectory returns the directory that stands for a host, with its observed node. That is the original of the last recovery
// if the server's own directory has no data and is not in use.
func (r *run) chooseDirectory(ctx context.Context, f *found, n *Node) (*found, *Node) {
	n.Observed = r.observe(f)
	if f.stored != nil {
		return f, n
	}
	leftovers := *cmp.Or(n.Observed.Leftovers, &Leftovers{})
	if f.readsLeftovers() {
		leftovers = Leftovers{}
	} else {
		leftovers.Suffix = r.standInSuffix(f)
	}

	var unlisted []unlistedLeftover
	if !f.readsLeftovers() {
		unlisted = r.unlistedLeftovers(ctx, f, leftovers.Others)
	}
	own := &Node{}
	if len(f.leftovers)+len(unlisted) > 0 {
		own = r.judgeAlone(ctx, f)
	}
	leftovers.Others = nil
	add := func(name string, alone *Node) {
		isRedundant := alone.holdsNoTables() || alone.Position.Bound == Exact && alone.Position == own.Position || own.hasWritesOf(alone)
		leftovers.Others = append(leftovers.Others, Leftover{Name: name, Position: alone.Position, IsRedundant: isRedundant})
	}

	for _, other := range unlisted {
		if alone := r.judgeUnlisted(ctx, f, other); alone != nil {
			add(other.name, alone)
		}
	}

	isVacant := !leftovers.HasData() && !n.Observed.Running && own.HoldsNoData()
	for _, other := range f.leftovers {
		node, err := other.reading.Finish(ctx)
		alone := &Node{Position: Position{Bound: None}}
		isRead := node != nil && err == nil
		if isRead {
			alone = r.judgeAlone(ctx, other)
		}
		switch {
		case isVacant && isRead && r.standInSuffix(other) == Aside && !alone.HoldsNoData():
			other.logs = f.logs
			f, n = other, node
			n.Observed = r.observe(f)
			leftovers.Suffix = Aside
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
func (r *run) judgeAlone(ctx context.Context, f *found) *Node {
	unknown := &Node{Position: Position{Bound: None}}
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

func judgeOne(ctx context.Context, family System, n *Node) *Node {
	clusters, err := family.Judge(ctx, []*Node{n}, Options{})
	if err != nil || len(clusters) != 1 || len(clusters[0].Nodes) != 1 { // a host in several clusters has several positions
		return &Node{Position: Position{Bound: None}}
	}
	return clusters[0].Nodes[0]
}
