package state

import (
	"cmp"
	"errors"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
	"github.com/lastwrite/lastwrite/parse/cowsql/overlay"
)

// A FoundState is a database that the search has made of a base and of entries. A bundle has it without its rows.
type FoundState struct {
	IsProven       bool `json:"proven,omitempty"`       // no page can be missing; otherwise it only passes SQLite's checks
	IsReindexed    bool `json:"reindexed,omitempty"`    // it passes them only with rebuilt indexes
	IsBeforeStart  bool `json:"before_start,omitempty"` // it has quarantined entries in the place of those that were written since
	HasLaterRest   bool `json:"later_rest,omitempty"`   // laid over it, the entries that it leaves out change objects, or cannot be read
	HasLaterWrites bool `json:"later_writes,omitempty"` // with IsBeforeStart: clients have written since that start
	IsSmaller      bool `json:"smaller,omitempty"`      // those writes have made at least as many objects as it brings back

	Base       string                `json:"base,omitempty"`    // the file below the entries, "" if there is none
	IsOnOwnLog bool                  `json:"own_log,omitempty"` // the base is a snapshot of the member, or empty
	Entries    int                   `json:"entries,omitempty"` // that lie over the base
	End        uint64                `json:"end,omitempty"`     // the last index that it has, as the files count
	Sum        uint64                `json:"sum"`               // its ContentSum
	Holds      []analyze.ObjectCount `json:"holds,omitempty"`

	Inputs *StateInputs `json:"inputs,omitempty"` // nil in bundles before 0.39.0

	Image   []byte                `json:"-"`
	Objects *appobjects.Inventory `json:"-"`
}

// StateInputs says which files of its member a state is made of.
type StateInputs struct {
	Index uint64   `json:"index"`           // the last entry of the member's present log that it has
	Files []string `json:"files,omitempty"` // db.bin, and the segments that have no place in that log
}

// errNotSearched says that no search is possible: a plan can install only one database, and has to hold it in memory.
var errNotSearched = errors.New("the databases cannot be searched")

// A search is the result of laying one history on all bases.
type search struct {
	overlay.Result
	log   *overlay.Log
	bases map[*overlay.Base]origin
}

// An origin is the file of a base.
type origin struct {
	holder   *Model
	snapshot *SnapshotView // nil for db.bin, and for the empty database
}

// FindStates returns the latest intact database in the files of m, and the latest proven one if that is another. Those of
// each history before a quarantine follow. donors are the directories whose snapshots and db.bin may serve as bases.
func (m *Member) FindStates(donors []*Model) (states []FoundState, err error) {
	for i, h := range append([]*ondisk.History{m.Log}, m.historiesBeforeStarts()...) {
		s, err := m.search(h, donors)
		if errors.Is(err, errNotSearched) {
			continue
		} else if err != nil {
			return nil, err
		}

		for _, best := range slices.Compact([]*overlay.State{s.Best, s.Proven}) {
			if best == nil || !m.isOwnState(s, best, i > 0) || i == 0 && m.isRepairedLog(s, best) {
				continue
			}
			found := m.describe(s, best)
			if found.Objects == nil {
				continue
			}
			if i > 0 {
				m.compareWithPresent(&found, h)
			}
			states = append(states, found)
		}
	}
	return states, nil
}

// isRepairedLog reports whether the repair of the log gives a state already.
func (m *Member) isRepairedLog(s *search, state *overlay.State) bool {
	isOwnLog := state.IsProven && state.Base.HasIndex && s.bases[state.Base].holder == m.Model
	return isOwnLog && m.Best != nil && !m.IsMalformed() && s.endOf(state) == m.Best.End
}

// stretches returns the entries of a state that lie over its base.
func (s *search) stretches(state *overlay.State) []ondisk.Stretch {
	return lists.Map(s.log.Stretches(*state), func(x overlay.Stretch) ondisk.Stretch { return ondisk.Stretch(x) })
}

// endOf returns the last index of a state, as the files count.
func (s *search) endOf(state *overlay.State) uint64 {
	end := state.Base.Index
	for _, run := range s.log.Runs[:state.End] {
		if run.First > 0 {
			end = max(end, run.Last())
		}
	}
	return end
}

// isOwnState is false for the base of another directory without entries of m, which is a source by itself,
// and for a state of a former history without a quarantined entry, which the present one has too.
func (m *Model) isOwnState(s *search, state *overlay.State, isFormer bool) bool {
	stretches := s.stretches(state)
	if isFormer {
		return slices.ContainsFunc(stretches, m.isQuarantined)
	}
	return s.bases[state.Base].holder == m || len(stretches) > 0
}

func (m *Model) isQuarantined(s ondisk.Stretch) bool {
	return m.File(s.File).Name.Kind == cowsql.KindCorrupt
}

// compareWithPresent records what a state of a former history lacks of the writes since the log parted from that.
func (m *Model) compareWithPresent(found *FoundState, former *ondisk.History) {
	found.IsBeforeStart, found.HasLaterWrites = true, true
	now, _ := m.SalvagedObjects()
	if now == nil {
		return
	}

	since := lists.First(former.Stretches, m.isQuarantined)
	if before, ok := m.ReplayUpTo(since.First - 1); ok {
		found.HasLaterWrites = !SameObjects(IfComplete(m.InventoryOf(before, nil)), now)
	}
	found.IsSmaller = found.HasLaterWrites && len(found.Objects.NotIn(now)) <= len(now.NotIn(found.Objects))
}

// search lays a history on the bases of m and of the donors.
func (m *Model) search(h *ondisk.History, donors []*Model) (*search, error) {
	key := searchKey{h, h.Floating, len(donors)}
	if known := m.searched.searches[key]; known != nil {
		return known, nil
	}

	// An overlay would apply the pages of transactions that were never committed.
	names := m.databaseNames()
	if len(names) != 1 || slices.ContainsFunc(h.Stretches, func(s ondisk.Stretch) bool { return s.Run.Partial > 0 }) {
		return nil, errNotSearched
	}
	s := &search{bases: map[*overlay.Base]origin{}}
	bases, err := s.readBases(m, h, donors, names[0])
	if err != nil {
		return nil, err
	}
	if len(bases) == 0 {
		return nil, errNotSearched
	}

	// No entry before the oldest snapshot can add to it. db.bin matters only if it is newer.
	oldest := uint64(AtEnd)
	for _, base := range lists.Where(bases, func(b *overlay.Base) bool { return b.HasIndex }) {
		oldest = min(oldest, base.Index)
	}
	if oldest == AtEnd {
		oldest = 0
	}
	if s.log, _, err = m.readRuns(h, names[0], oldest); err != nil {
		return nil, err
	}
	if s.log.OutgrowsMemory() {
		return nil, errNotSearched
	}
	if s.Result, err = s.log.Search(bases); err != nil {
		return nil, err
	}

	if m.searched.searches == nil {
		m.searched.searches = map[searchKey]*search{}
	}
	m.searched.searches[key] = s
	return s, nil
}

// A searchCache has what costs a pass over the log.
type searchCache struct {
	transactions map[runKey][]overlay.Transaction
	searches     map[searchKey]*search
}

// A searchKey has what can change between two searches in one directory.
type searchKey struct {
	history  *ondisk.History
	floating string
	donors   int
}

// readBases returns the databases on which the entries of a history can lie.
func (s *search) readBases(m *Model, h *ondisk.History, donors []*Model, database string) (bases []*overlay.Base, err error) {
	add := func(base *overlay.Base, o origin) {
		bases = append(bases, base)
		s.bases[base] = o
	}

	// Entry 1 has no pages. Without a snapshot, later entries may still have rewritten all pages of a small database.
	if len(h.Stretches) > 0 && (h.First <= 2 || len(m.baseSnapshots(h)) == 0) {
		add(&overlay.Base{Index: min(h.First-1, 1), HasIndex: true}, origin{holder: m})
	}

	for _, holder := range append([]*Model{m}, donors...) {
		r := Compare(h, holder.Log)
		hasSameIndexes := holder == m || r.Commands >= provenCommands && len(r.Diffs) == 0
		history := holder.Log
		if holder == m {
			history = h
		}
		for _, snapshot := range holder.baseSnapshots(history) {
			pages, err := replay{m: holder, base: &snapshot, first: 1}.image(database)
			if errors.Is(err, errTooLarge) {
				return nil, errNotSearched
			} else if err != nil {
				return nil, err
			}
			name := holder.nameFor(m, path.Base(snapshot.File))
			add(&overlay.Base{Name: name, Image: pages, Index: snapshot.Index, HasIndex: hasSameIndexes}, origin{holder, &snapshot})
		}

		if dump := holder.dumpAsBase(); dump != nil {
			dump.Name = holder.nameFor(m, holder.DumpName())
			add(dump, origin{holder: holder})
		}
	}
	return bases, nil
}

// baseSnapshots returns the two newest intact snapshots of a history. The older one serves if a start has made the newer one of a malformed database.
func (m *Model) baseSnapshots(h *ondisk.History) []SnapshotView {
	// A snapshot after a quarantine is of the history that the start has begun.
	end := uint64(AtEnd)
	if h != m.Log {
		end = lists.First(h.Stretches, m.isQuarantined).First
	}

	usable := lists.Where(View{m}.Snapshots(), func(s SnapshotView) bool { return s.Sound && s.Data != nil && s.Index < end })
	return usable[max(0, len(usable)-2):]
}

// dumpAsBase returns db.bin, nil if it is missing or malformed. Findings report that.
func (m *Model) dumpAsBase() *overlay.Base {
	if !m.IsIncusOrLXD() || m.File(m.DumpName()) == nil {
		return nil
	}
	pages, err := m.dumpImage()
	if err != nil {
		return nil
	}
	return &overlay.Base{Image: pages, PrecedesStart: !m.HasPeers()}
}

// nameFor returns what a file of m is called in the report on another directory.
func (m *Model) nameFor(reader *Model, file string) string {
	switch {
	case m == reader:
		return file
	case m.Node.Name != reader.Node.Name:
		return path.Join(m.Node.Name, file)
	}
	return path.Join(m.SourceName(), file)
}

// describe returns an intact state with its objects. They are nil if they cannot be read.
func (m *Model) describe(s *search, state *overlay.State) FoundState {
	pages := image(state.Image)
	found := FoundState{
		IsProven: state.IsProven, IsReindexed: state.IsReindexed, Base: state.Base.Name, End: s.endOf(state),
		IsOnOwnLog: state.Base.HasIndex && s.bases[state.Base].holder == m,
		Sum:        pages.ContentSum(), Image: pages, Objects: IfComplete(m.objectsIn(pages)),
	}
	for _, stretch := range s.stretches(state) {
		found.Entries += stretch.To - stretch.From
	}
	found.Holds = m.CountObjects(found.Objects)
	found.Inputs = m.inputsOf(s, state)

	if s.log.TransactionsAfter(*state) > 0 {
		found.HasLaterRest = !m.IsIncusOrLXD() || s.Fullest.Base != state.Base || !SameObjects(IfComplete(m.objectsIn(s.Fullest.Image)), found.Objects)
	}
	return found
}

// IsRestIdle reports whether the entries that a state leaves out are those of a start that lacked db.bin, and change no object.
// Entries that do not fit the member's own log prove nothing by that: they follow missing ones, which may be all that leads to their pages.
func (s *FoundState) IsRestIdle() bool { return !s.HasLaterRest && !s.IsOnOwnLog && s.Entries > 0 }

// inputsOf returns what a state has of the member's files. Its base stands for the entries before it.
func (m *Model) inputsOf(s *search, state *overlay.State) *StateInputs {
	inputs := &StateInputs{Index: state.Base.Index}
	if o := s.bases[state.Base]; o.holder == m && o.snapshot == nil && !state.Base.HasIndex {
		inputs.Files = append(inputs.Files, m.DumpName())
	}

	log, _ := m.numberedLog()
	for _, run := range s.log.Runs[:state.End] {
		if _, present, _ := log.At(run.First); run.First > 0 && present.File == run.File {
			inputs.Index = max(inputs.Index, run.Last())
		} else if !slices.Contains(inputs.Files, run.File) {
			inputs.Files = append(inputs.Files, run.File)
		}
	}
	return inputs
}

// objectsIn lists the objects of the only database, or a part of them with isComplete false.
func (m *Model) objectsIn(pages []byte) (objects *appobjects.Inventory, isComplete bool) {
	objects = appobjects.New()
	if m.IsIncusOrLXD() {
		return objects, objects.AddGlobal(pages) == nil
	}
	return objects, objects.Add(pages, "") == nil
}

// SameObjects reports whether two states were read, and have the same objects with the same content.
func SameObjects(a, b *appobjects.Inventory) bool {
	return a != nil && b != nil && len(a.Objects) == len(b.Objects) && len(a.NotIn(b))+len(a.ChangedIn(b)) == 0
}

// A Salvage is the most that the files of a node give, intact or not.
type Salvage struct {
	Database  string
	Image     []byte
	Snapshot  *SnapshotView // its base, nil if that is db.bin or empty
	Dump      string        // the path of db.bin, if that is its base
	Stretches []ondisk.Stretch
	IsIntact  bool
	Doubts    []string // why it may be no state that ever was
}

// Salvage returns the latest state of the search. It is nil if the log needs no search, or if that has no state with its last entries.
func (v View) Salvage() (*Salvage, error) {
	m := v.M
	if m.hasWholeLog() {
		return nil, nil
	}
	s, err := m.search(m.Log, nil)
	if errors.Is(err, errNotSearched) || err == nil && !s.hasLastEntries() {
		return nil, nil
	} else if err != nil {
		return nil, err
	}

	state := s.Fullest
	salvage := &Salvage{Database: m.databaseNames()[0], Image: state.Image, Snapshot: s.bases[state.Base].snapshot, Stretches: s.stretches(state)}
	salvage.IsIntact = state.IsIntact
	if !state.Base.HasIndex {
		salvage.Dump = m.Path(m.DumpName())
	}
	if !state.IsProven {
		base := cmp.Or(state.Base.Name, "an empty database")
		salvage.Doubts = append(salvage.Doubts, "later entries were laid over "+base+prose.If(state.IsReindexed, ", and the indexes were rebuilt")+
			"; a page that only a missing entry wrote is outdated")
	}
	return salvage, nil
}

// hasLastEntries is false if the latest state is a base that the last entries do not continue.
func (s *search) hasLastEntries() bool { return len(s.stretches(s.Fullest)) > 0 }

// hasWholeLog reports whether a snapshot and the entries after it give all that the log has, and nothing shows that more is missing.
func (m *Model) hasWholeLog() bool {
	r, ok := m.ReplayUpTo(AtEnd)
	reachesEnd := ok && r.Last >= m.Log.Last && len(m.Log.Unplaced) == 0 && m.Log.Floating == ""
	return reachesEnd && m.Summary.Malformed == nil
}
