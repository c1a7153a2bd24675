package state

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// SiblingEvidence is what a bundle holds of another state of a node's database, such as global.bak.
type SiblingEvidence struct {
	Data     string                   `json:"data"`
	Files    map[string]*FileEvidence `json:"files"`
	Layout   *hostlayout.Application  `json:"layout"`
	Versions []Version                `json:"versions,omitempty"`
	Database *DatabaseState           `json:"database,omitempty"`
	Summary  SourceSummary            `json:"summary,omitempty,omitzero"`
	Pages    *PageDigests             `json:"page_digests,omitempty"`
}

// A SourceSummary has the conclusions from the rows of one directory of a single server. A bundle has it instead of the rows.
type SourceSummary struct {
	Holds        []analyze.ObjectCount `json:"holds,omitempty"`     // after its first plan
	LogHolds     []analyze.ObjectCount `json:"log_holds,omitempty"` // without db.bin
	DumpHolds    []analyze.ObjectCount `json:"dump_holds,omitempty"`
	IsUnused     bool                  `json:"unused,omitempty"`
	Origin       uint64                `json:"origin,omitempty"`      // as in inventory.Inventory
	Supersedes   []string              `json:"supersedes,omitempty"`  // the siblings whose writes it has
	HasObjectsOf []string              `json:"has_objects,omitempty"` // those whose objects it has, perhaps with other content
	Losses       []analyze.ObjectLoss  `json:"losses,omitempty"`      // of its plans, without names

	Dumps            []DumpEvidence         `json:"dumps,omitempty"`
	IsSegmentMissing bool                   `json:"segment_missing,omitempty"` // the pages show that, before the open segments
	Integrity        Integrity              `json:"integrity,omitempty" redact:"keep"`
	Malformed        *MalformedLog          `json:"malformed,omitempty"`
	Usage            *analyze.DatabaseUsage `json:"usage,omitempty"`      // without the names of keys
	Found            []FoundState           `json:"found,omitempty"`      // the states of the search that add to its other plans, the best one first
	IdleSince        []uint64               `json:"idle_since,omitempty"` // indexes from which the daemon wrote only its own state

	Unsearched prose.Text `json:"unsearched,omitempty" redact:"keep"` // the limit of the search that the files exceed
}

// ForgetComparisons removes what an earlier comparison of the sources has recorded.
func (s *SourceSummary) ForgetComparisons() {
	s.IsUnused, s.Origin = false, 0
	s.Supersedes, s.HasObjectsOf, s.Losses, s.Usage = nil, nil, nil, nil
}

func (r *Reading) AddSibling(data string) *Reading {
	c := analyze.Candidate{Dir: r.Candidate.Dir, Data: data, Product: r.Candidate.Product, Layout: r.Candidate.Layout}

	s := &Reading{Name: r.Name, Dir: r.Dir, Candidate: c, Options: r.Options, Files: map[string]*ondisk.File{}}
	r.siblings = append(r.siblings, s)
	return s
}

// finishSiblings gives a model its siblings.
func (r *Reading) finishSiblings(ctx context.Context, m *Model) error {
	var errs []error
	r.siblings = lists.Where(r.siblings, func(s *Reading) bool {
		s.decidedProduct = r.decidedProduct
		n, err := s.Finish(ctx)
		errs = append(errs, err)
		if n != nil {
			sibling := n.Model.(*Model)
			sibling.Destination = m.Home()
			m.Siblings = append(m.Siblings, sibling)
			m.Node.Names = append(m.Node.Names, n.Names...)
		}
		return n != nil
	})
	return errors.Join(errs...)
}

func (m *Model) WithSiblings() []*Model { return append([]*Model{m}, m.Siblings...) }

// ShareHost gives the nodes of the siblings what the run has observed of their host.
func (m *Model) ShareHost() {
	for _, s := range m.Siblings {
		n := *m.Node
		n.Model = s
		n.Identity = s.Node.Identity
		n.Position = s.Node.Position
		n.Start = s.Node.Start
		n.Facts = s.Node.Facts
		n.Damage = s.Node.Damage
		n.Empty = s.Node.Empty
		*s.Node = n
	}
}

// Represent makes a sibling the directory that the node of the report describes.
func (m *Model) Represent(n *analyze.Node) {
	former := n.Model.(*Model)
	if former == m {
		return
	}
	m.Siblings = lists.Where(former.WithSiblings(), func(s *Model) bool { return s != m })
	former.Siblings = nil
	former.Node = new(*n)
	*n = *m.Node
	m.Node = n
}

// Home is where the program looks for the raft directory, relative to the node's root: people rename it.
func (m *Model) Home() string {
	parent := path.Dir(m.Data)
	switch {
	case m.Destination != "":
		return m.Destination
	case m.Layout.Stale:
	case m.IsIncusOrLXD() && m.Layout.Home != parent:
		return path.Join(m.Layout.Home, "database/global")
	case m.IsIncusOrLXD():
		return path.Join(parent, "global")
	case m.Layout.Product == hostlayout.MicroK8s && m.Data != ".":
		return path.Join(parent, "backend")
	case m.Data != "." && hostlayout.HasNamedDatabase(m.Layout.Product):
		return analyze.OriginalPath(m.Data)
	}
	return m.Data
}

// Relocated returns the path of a file once the raft directory is at another path. local.db moves with it.
func (m *Model) Relocated(file, raftDir string) string {
	if rest, ok := strings.CutPrefix(file+"/", m.Data+"/"); ok && m.Data != "." {
		return path.Join(raftDir, rest)
	}
	if m.IsIncusOrLXD() && file != "." && path.Dir(file) == path.Dir(m.Data) {
		return path.Join(path.Dir(raftDir), path.Base(file))
	}
	return file
}

func (m *Model) IsBackup() bool { return m.Node.BackupSet != nil }

// IsInPlace reports whether this is the directory that the server opens.
func (m *Model) IsInPlace() bool { return m.Home() == m.Data && !m.IsBackup() }

// IsOldCopy reports whether the server is known to have continued after this directory was copied.
func (m *Model) IsOldCopy() bool {
	isRevision := m.Layout.Product == hostlayout.MicroK8s && path.Dir(m.Data) != path.Dir(m.Home())
	return m.IsBackup() || isRevision || path.Base(m.Data) == "global.bak"
}

// IsLeftover reports whether an earlier recovery has given the directory this role.
func (m *Model) IsLeftover(role hostlayout.Leftover) bool {
	actual, _ := hostlayout.LeftoverOf(m.Data)
	return actual == role && (!m.IsBackup() || m.Destination != "") // the name of a backup itself says nothing
}

// leftoverDirectories returns what earlier recoveries have left next to the directory that the server opens.
func (m *Model) leftoverDirectories() *analyze.Leftovers {
	if m.Data == "." {
		return m.Node.Observed.Leftovers
	}
	isOriginal := func(s *Model) bool {
		return s.IsLeftover(hostlayout.SetAside) && path.Dir(s.Data) == path.Dir(m.Home())
	}
	name := func(s *Model) analyze.Leftover { return analyze.Leftover{Name: path.Base(s.Data)} }
	return &analyze.Leftovers{Others: lists.Map(lists.Where(m.Siblings, isOriginal), name)}
}

// SourceName tells the directory from the other sources of its server.
func (m *Model) SourceName() string {
	name := m.Data
	if path.Dir(m.Data) == path.Dir(m.Home()) {
		name = path.Base(m.Data)
	}
	switch {
	case name == ".", m.IsBackup() && m.Home() == m.Data:
		return m.Node.Name
	case m.IsBackup():
		return path.Join(m.Node.Name, name)
	}
	return name
}

// Modified returns the time of the newest of these files, the zero time if none has one.
func (m *Model) Modified(files ...*ondisk.File) (newest time.Time) {
	for _, f := range files {
		if info, err := fs.Stat(m.FS, m.Path(f.Name.File)); err == nil && info.ModTime().After(newest) {
			newest = info.ModTime()
		}
	}
	return newest.UTC()
}

// LastWritten returns the time of the end of the log.
func (m *Model) LastWritten() time.Time {
	files := slices.Concat(m.Open, m.Closed[max(0, len(m.Closed)-1):])
	return m.Modified(append(files, lists.Map(m.Pairs, func(s *ondisk.Snapshot) *ondisk.File { return s.Data })...)...)
}

// HasPeers reports whether the log or the application's files name other members.
func (m *Model) HasPeers() bool {
	_, c := m.Configuration()
	return c != nil && len(c.Servers) > 1 || len(m.Layout.listed()) > 1 || m.Layout.Join
}

// HasWrites reports whether the directory has more than member lists.
func (m *Model) HasWrites() bool { return len(m.Pairs) > 0 || m.Log.CommandsIn(1, m.Log.End) > 0 }

// FillGapsFromSiblings lets the directories of one host complete each other's logs.
func (m *Model) FillGapsFromSiblings() error {
	all := m.WithSiblings()
	for _, borrower := range all {
		for _, lender := range lists.Where(all, func(other *Model) bool { return other != borrower }) {
			if err := borrower.borrowSegments(lender); err != nil {
				return err
			}
		}
	}
	return nil
}

// borrowSegments adds the intact closed segments of a sibling with the same history that fill gaps in the log.
func (m *Model) borrowSegments(lender *Model) (err error) {
	next := uint64(1)
	if s := m.NewestState(); s != nil {
		next = s.Index + 1
	}
	gap := m.Log.ContiguousFrom(next) + 1
	if gap > m.Log.End {
		return nil
	}
	if r := Compare(m.Log, lender.Log); len(r.Diffs) > 0 || r.Commands < provenCommands {
		return nil
	}
	last := m.lastIndexFrom(m.Log, lender)
	for _, f := range lender.Closed {
		isIntact := f.Begins == 0 && f.Healed == nil && isWhole(f)
		if !isIntact || f.Name.Last < gap || f.Name.First > m.Log.End || m.Log.ContiguousFrom(f.Name.First) >= f.Name.Last {
			continue
		}
		if f.Name.Last > last || m.mayBeOfLaterRun(lender, f) {
			continue
		}
		borrowed := *f
		borrowed.Name = nameOf(Relative(m.Data, lender.Path(f.Name.File)))
		borrowed.Borrowed = true
		m.Moved = append(m.Moved, &borrowed)
	}
	slices.SortFunc(m.Moved, func(a, b *ondisk.File) int { return cmp.Compare(a.Name.File, b.Name.File) })
	m.readLog()
	m.Node.Position = m.position()
	if !m.Kept {
		m.Versions, m.Database, err = m.readGlobalDatabase()
	}
	return err
}

// copySpread is how far apart the times of files may be that one copy command wrote.
const copySpread = time.Minute

// mayBeOfLaterRun reports whether a sibling may have written a segment after the two directories parted. A single server
// keeps its term, so a run on a shortened log reuses the indexes, and equal entries before the gap prove nothing.
func (m *Model) mayBeOfLaterRun(lender *Model, segment *ondisk.File) bool {
	name := segment.Name
	after := Relation{From: name.Last + 1, To: min(m.Log.End, lender.Log.End)}
	after.Compare(m.Log, lender.Log)
	if after.Commands >= provenCommands {
		return false
	}
	hasOtherBounds := func(own *ondisk.File) bool {
		overlaps := own.Name.First <= name.Last && name.First <= own.Name.Last
		return overlaps && (own.Name.First != name.First || own.Name.Last != name.Last)
	}
	isRepairOfLender := func(s *ondisk.Snapshot) bool {
		return s.IsImported() && s.Index < name.First && m.File(s.Data.Name.File) == nil
	}
	isNewer := lender.Modified(segment).After(m.LastWritten().Add(copySpread))
	return isNewer || slices.ContainsFunc(m.Closed, hasOtherBounds) || slices.ContainsFunc(lender.Pairs, isRepairOfLender)
}

// FirstWriteNotIn returns the first index at which a directory may have an acknowledged write that a later log lacks, 0 if it has none.
func (m *Model) FirstWriteNotIn(later *Model) (first uint64) {
	r := compareData(m, later)
	for _, d := range r.Diffs {
		if m.isRefutedBy(later, d.First) {
			return 0
		}
		walkBoth(m.Log, later.Log, d.First, d.Last, func(index uint64, own, theirs ondisk.Digest) {
			// The later log's digests may no longer reach back to settle a skip. Its own show that the entry has left nothing in the database.
			isSettledSkip := theirs.Type == cowsql.Change && m.isOverwritten(index)
			if first == 0 && own.Type == cowsql.Command && !own.SameContent(theirs) && !isSettledSkip { // a repair gives equal entries a new term
				first = index
			}
		})
		if first > 0 {
			return first
		}
	}

	next := later.Node.Position.Index + 1
	if s := m.NewestState(); m.Log.CommandsIn(next, m.Log.End) > 0 || s != nil && s.Index >= next {
		return next
	}
	return 0
}

// isRefutedBy reports whether Raft itself has replaced the entries from an index on, so that they were never committed.
// That holds only for a leader which the same voters have elected, and so not across a recovery.
func (m *Model) isRefutedBy(later *Model, index uint64) bool {
	theirs, _, _ := later.Log.At(index)
	hasRecovery := func(h *ondisk.History) bool {
		return slices.ContainsFunc(h.Artificial, func(a ondisk.Artificial) bool { return a.Sure && a.Index >= index })
	}
	return theirs.Term > m.Log.EndTerm && (&Member{Model: m}).Committed() < index && !hasRecovery(m.Log) && !hasRecovery(later.Log)
}

// HasWritesOf reports whether a directory that a recovery has left next to this one is an earlier state of it.
func (m *Model) HasWritesOf(leftover *analyze.Node) bool {
	other, ok := leftover.Model.(*Model)
	if !ok || leftover.Position.Bound != analyze.Exact || other.FirstWriteNotIn(m) > 0 {
		return false
	}

	// Logs without a common entry are of one history only if the leftover has never committed by itself.
	isOutgrown := m.Log.First > other.Log.End && m.sameServer(other) && !(&Member{Model: other}).MayHaveRunAlone()
	return isOutgrown || Compare(other.Log, m.Log).Commands > 0
}
