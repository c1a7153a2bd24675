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
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
	"github.com/lastwrite/lastwrite/parse/cowsql/overlay"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// A FoundState is a database that the search has made of a base and of entries. A bundle has it without its rows.
type FoundState struct {
	IsProven       bool `json:"proven,omitempty"`       // no page can be missing; otherwise it only passes SQLite's checks
	IsReindexed    bool `json:"reindexed,omitempty"`    // it passes them only with rebuilt indexes
	IsRebuilt      bool `json:"rebuilt,omitempty"`      // it is an earlier state with the rows of the later pages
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

	AbsentInstances int `json:"absent_instances,omitempty"` // with IsRebuilt: see absentInstances

	Inputs *StateInputs `json:"inputs,omitempty"` // nil in bundles before 0.39.0

	Databases []Database            `json:"-"`
	Objects   *appobjects.Inventory `json:"-"`
	// A rebuilt state lacks the Dropped objects of its pages. Those show the Doubted ones otherwise or not at all, and they may have old rows.
	Dropped, Doubted []appobjects.Object `json:"-"`
}

// A Database is an SQLite file in WAL mode, without a WAL.
type Database struct {
	Name  string
	Image *sqlite.Image
}

// StateInputs says which files of its member a state is made of.
type StateInputs struct {
	Index uint64   `json:"index"`           // the last entry of the member's present log that it has
	Files []string `json:"files,omitempty"` // db.bin, and the segments that have no place in that log
}

// errNothingToSearch says that a history has no database, or no base for one.
var errNothingToSearch = errors.New("there is nothing to search")

// The limits of the search.
var (
	errTooLargeToSearch = errors.New("a database is larger than " + prose.Size(sqlite.MaxPages*ondisk.ServerPage))
	errTooManyToSearch  = errors.New("the log has more than " + prose.Count(maxInventoried, "database"))
	errPartialFrames    = errors.New("the log has transactions of several entries")
)

// IsLimitOfSearch reports whether an error of FindStates is no fault of a file.
func IsLimitOfSearch(err error) bool {
	limits := []error{errTooLargeToSearch, errTooManyToSearch, errPartialFrames, parse.ErrTempFile}
	return slices.ContainsFunc(limits, func(limit error) bool { return errors.Is(err, limit) })
}

// A search is the result of laying one history on all bases of a database.
type search struct {
	overlay.Result
	database string
	log      *overlay.Log
	bases    map[*overlay.Base]origin

	hasSkippedBases bool
}

// A result is one state of a search.
type result struct {
	*search
	state *overlay.State
}

// resultsOf returns a state of each database, nil unless all have one.
func resultsOf(searches []*search, stateOf func(*search) *overlay.State) []result {
	all := lists.Map(searches, func(s *search) result { return result{s, stateOf(s)} })
	if slices.ContainsFunc(all, func(r result) bool { return r.state == nil }) {
		return nil
	}
	return all
}

// earliestOf returns the result that has the fewest entries. No more can be claimed for all databases.
func earliestOf(all []result) result {
	return slices.MinFunc(all, func(a, b result) int { return cmp.Compare(a.endOf(a.state), b.endOf(b.state)) })
}

// An origin is the file of a base.
type origin struct {
	holder   *Model
	snapshot *SnapshotView // nil for db.bin, and for the empty database
}

// FindStates returns the latest intact databases in the files of m, and the latest proven ones if those are others. Those of
// each history before a quarantine follow. donors are the directories whose snapshots, db.bin and entries may serve.
func (m *Member) FindStates(donors []*Model) (states []FoundState, err error) {
	for i, h := range append([]*ondisk.History{m.Log}, m.historiesBeforeStarts()...) {
		searches, err := m.searchAll(h, donors)
		if errors.Is(err, errNothingToSearch) {
			continue
		} else if err != nil {
			return states, err
		}

		best := resultsOf(searches, func(s *search) *overlay.State { return s.Best })
		proven := resultsOf(searches, func(s *search) *overlay.State { return s.Proven })
		for _, all := range slices.CompactFunc([][]result{best, proven}, slices.Equal) {
			if all == nil {
				continue
			}

			isRepairedLog := i == 0 && !slices.ContainsFunc(all, func(r result) bool { return !m.isRepairedLog(r.search, r.state) })
			if r := earliestOf(all); isRepairedLog || !m.isOwnState(r.search, r.state, i > 0) {
				continue
			}
			found := m.describe(all)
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
	return cowsql.ParseName(s.File).Kind == cowsql.KindCorrupt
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

// searchAll lays a history on the bases of m and of the donors, for each database.
func (m *Model) searchAll(h *ondisk.History, donors []*Model) (searches []*search, err error) {
	key := searchKey{h, h.Floating, len(donors)}
	if known := m.searched.searches[key]; known != nil {
		return known, nil
	}

	names := m.DatabaseNames()
	switch {
	case len(names) == 0:
		return nil, errNothingToSearch
	case len(names) > maxInventoried:
		return nil, errTooManyToSearch
	case hasPartialFrames(h):
		return nil, errPartialFrames
	}

	for _, name := range names {
		// A large snapshot costs seconds. An older one only serves if the newer one leads to no proven state.
		s, err := m.search(h, donors, name, false)
		if err == nil && s.hasSkippedBases && s.Proven == nil {
			s, err = m.search(h, donors, name, true)
		}
		if err != nil {
			return nil, err
		}
		searches = append(searches, s)
	}

	if m.searched.searches == nil {
		m.searched.searches = map[searchKey][]*search{}
	}
	m.searched.searches[key] = searches
	return searches, nil
}

// hasPartialFrames reports whether an overlay could apply the pages of a transaction that was never committed.
func hasPartialFrames(h *ondisk.History) bool {
	return slices.ContainsFunc(h.Stretches, func(s ondisk.Stretch) bool { return s.Run.Partial > 0 })
}

func (m *Model) search(h *ondisk.History, donors []*Model, database string, readsAll bool) (*search, error) {
	s := &search{database: database, bases: map[*overlay.Base]origin{}}
	bases, err := s.readBases(m, h, donors, readsAll)
	if err != nil {
		return nil, err
	}
	if len(bases) == 0 {
		return nil, errNothingToSearch
	}

	// No entry before the oldest snapshot can add to it. db.bin matters only if it is newer.
	oldest := uint64(AtEnd)
	for _, base := range lists.Where(bases, func(b *overlay.Base) bool { return b.HasIndex }) {
		oldest = min(oldest, base.Index)
	}
	if oldest == AtEnd {
		oldest = 0
	}
	if s.log, _, err = m.readRuns(h, database, oldest); err != nil {
		return nil, err
	}
	if err := m.borrowRuns(s.log, h, donors, database, oldest); err != nil {
		return nil, err
	}
	if s.log.OutgrowsLimit() {
		return nil, errTooLargeToSearch
	}
	s.Result, err = s.log.Search(bases)
	return s, err
}

// A searchCache has what costs a pass over the log.
type searchCache struct {
	transactions map[runKey][]overlay.Transaction
	searches     map[searchKey][]*search
	objects      map[[maxInventoried]*sqlite.Image]listedObjects
}

// A searchKey has what can change between two searches in one directory.
type searchKey struct {
	history  *ondisk.History
	floating string
	donors   int
}

// readBases returns the databases on which the entries of a history can lie.
func (s *search) readBases(m *Model, h *ondisk.History, donors []*Model, readsAll bool) (bases []*overlay.Base, err error) {
	add := func(base *overlay.Base, o origin) {
		bases = append(bases, base)
		s.bases[base] = o
	}

	// Entry 1 has no pages. Without a snapshot, later entries may still have rewritten all pages of a small database.
	if len(h.Stretches) > 0 && (h.First <= 2 || len(m.baseSnapshots(h)) == 0) {
		add(&overlay.Base{Image: m.newImage(), Index: min(h.First-1, 1), HasIndex: true}, origin{holder: m})
	}

	for _, holder := range append([]*Model{m}, donors...) {
		hasSameIndexes := holder == m || m.sharesHistory(h, holder)
		last := m.lastIndexFrom(h, holder) // the higher ids of another history would hide this one

		history := holder.Log
		if holder == m {
			history = h
		}
		for _, snapshot := range slices.Backward(holder.baseSnapshots(history)) {
			r := replay{m: holder, base: &snapshot, first: 1}
			isAsLate := func(b *overlay.Base) bool { return b.HasIndex && b.Index >= snapshot.Index }
			switch size := r.baseSize(s.database); {
			case snapshot.Index > last:
				continue
			case size > sqlite.MaxPages*ondisk.ServerPage:
				return nil, errTooLargeToSearch
			case size > MaxImage && !readsAll && slices.ContainsFunc(bases, isAsLate):
				s.hasSkippedBases = true
				continue
			}

			pages := m.newImage()
			if err := cmp.Or(r.putBase(s.database, pages.Put), pages.Err()); err != nil {
				return nil, err
			}
			name := holder.nameFor(m, path.Base(snapshot.File))
			add(&overlay.Base{Name: name, Image: pages, Index: snapshot.Index, HasIndex: hasSameIndexes}, origin{holder, &snapshot})
		}

		if max(holder.Log.End, holder.Node.Position.Index) > last {
			continue
		}
		if dump := holder.dumpAsBase(); dump != nil {
			dump.Name = holder.nameFor(m, holder.DumpName())
			add(dump, origin{holder: holder})
		}
	}
	return bases, nil
}

// sharesHistory reports whether a log of m and that of a donor give an index the same meaning. They must have no different entries,
// and enough equal ones or an equal snapshot.
func (m *Model) sharesHistory(h *ondisk.History, donor *Model) bool {
	hasTwin := func(own SnapshotView) bool {
		return slices.ContainsFunc(donor.baseSnapshots(donor.Log), func(s SnapshotView) bool { return areEqualSnapshots(own, s) })
	}
	r := Compare(h, donor.Log)
	return len(r.Diffs) == 0 && (r.Commands >= provenCommands || r.Commands == 0 && slices.ContainsFunc(m.baseSnapshots(h), hasTwin))
}

func areEqualSnapshots(a, b SnapshotView) bool {
	hasSamePages := func(x, y cowsql.DatabaseImage) bool {
		return len(x.PageCRC) > 0 && x.Name == y.Name && slices.Equal(x.PageCRC, y.PageCRC)
	}
	return a.Index == b.Index && a.Term == b.Term && slices.EqualFunc(a.Data.Databases, b.Data.Databases, hasSamePages)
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
	return &overlay.Base{Image: sqlite.ImageOf(pages), PrecedesStart: !m.HasPeers()}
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

// describe returns the intact states of all databases with their objects. Those are nil if they cannot be read.
func (m *Model) describe(all []result) FoundState {
	r := earliestOf(all)
	s, state := r.search, r.state
	found := FoundState{
		IsProven: true, Base: state.Base.Name, End: s.endOf(state), IsOnOwnLog: state.Base.HasIndex && s.bases[state.Base].holder == m,
		Databases: databasesOf(all), Inputs: m.inputsOf(s, state),
	}
	for _, stretch := range s.stretches(state) {
		found.Entries += stretch.To - stretch.From
	}
	found.Objects = IfComplete(m.objectsIn(found.Databases))
	found.Holds = m.CountObjects(found.Objects)

	fullest := lists.Map(all, func(r result) result { return result{r.search, r.Fullest} })
	for _, r := range all {
		found.Sum += ImageSum(r.state.Image)
		found.IsProven = found.IsProven && r.state.IsProven && r.endOf(r.state) == found.End // together they have to be of one moment
		found.IsReindexed = found.IsReindexed || r.state.IsReindexed
		found.IsRebuilt = found.IsRebuilt || r.state.IsRebuilt

		if r.log.TransactionsAfter(*r.state) > 0 && !found.HasLaterRest {
			found.HasLaterRest = !m.IsIncusOrLXD() || r.Fullest.Base != r.state.Base || !SameObjects(IfComplete(m.objectsIn(databasesOf(fullest))), found.Objects)
		}
	}
	if found.IsRebuilt && found.Objects != nil {
		readable, _ := m.objectsIn(databasesOf(fullest)) // it is known to be incomplete
		earlier, _ := m.objectsIn(databasesOf(lists.Map(all, func(r result) result { return result{r.search, cmp.Or(r.Proven, r.state)} })))
		found.Dropped = readable.NotIn(found.Objects)
		found.Doubted = lists.Where(slices.Concat(found.Objects.NotIn(readable), found.Objects.ChangedIn(readable), found.Objects.Bare), earlier.Has)
		found.AbsentInstances = absentInstances(earlier, found.Objects)
	}
	return found
}

// absentInstances counts the IDs that a later state has given to instances which it lacks. They may also have been deleted.
func absentInstances(earlier, later *appobjects.Inventory) int {
	added := lists.Where(later.NotIn(earlier), func(o appobjects.Object) bool { return o.Kind == appobjects.Instance })
	return max(0, int(later.LastIDs["instances"]-earlier.LastIDs["instances"])-len(added))
}

func databasesOf(all []result) []Database {
	return lists.Map(all, func(r result) Database { return Database{r.database, r.state.Image} })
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
		} else if m.File(run.File) != nil && !slices.Contains(inputs.Files, run.File) { // otherwise it is borrowed
			inputs.Files = append(inputs.Files, run.File)
		}
	}
	return inputs
}

// SameObjects reports whether two states were read, and have the same objects with the same content.
func SameObjects(a, b *appobjects.Inventory) bool {
	return a != nil && b != nil && len(a.Objects) == len(b.Objects) && len(a.NotIn(b))+len(a.ChangedIn(b)) == 0
}

// hasWholeLog reports whether a snapshot and the entries after it give all that the log has, and nothing shows that more is missing.
func (m *Model) hasWholeLog() bool {
	r, ok := m.ReplayUpTo(AtEnd)
	reachesEnd := ok && r.Last >= m.Log.Last && len(m.Log.Unplaced) == 0 && m.Log.Floating == ""
	return reachesEnd && m.Summary.Malformed == nil
}
