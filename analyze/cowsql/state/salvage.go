package state

import (
	"cmp"
	"errors"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/overlay"
)

// A Salvage is the most that the files of a node give, intact or not.
type Salvage struct {
	Databases []Database
	Snapshot  *SnapshotView // its base, nil if that is db.bin or empty
	Dump      string        // the path of db.bin, if that is its base
	Stretches []ondisk.Stretch
	IsIntact  bool
	Doubts    []string // why it may be no state that ever was
}

// Salvage returns the latest state of the search. It is nil if the log needs no search, or if that has no state with its last entries.
func (v View) Salvage() (*Salvage, error) {
	m := v.M
	all, err := m.latestResults(func(s *search) *overlay.State {
		if s.Best != nil && s.Best.IsRebuilt {
			return s.Best
		}
		return s.Fullest
	})
	if all == nil {
		return nil, err
	}

	r := earliestOf(all)
	salvage := &Salvage{Databases: databasesOf(all), Snapshot: r.bases[r.state.Base].snapshot, Stretches: r.stretches(r.state), IsIntact: areIntact(all)}
	if !r.state.Base.HasIndex {
		salvage.Dump = m.Path(m.DumpName())
	}
	for _, r := range lists.Where(all, func(r result) bool { return !r.state.IsProven }) {
		if doubt := describeDoubt(r.state); !slices.Contains(salvage.Doubts, doubt) {
			salvage.Doubts = append(salvage.Doubts, doubt)
		}
	}
	return salvage, nil
}

func describeDoubt(s *overlay.State) string {
	if s.IsRebuilt {
		return "the rows of later pages were added to the last proven state; a row that only a missing entry wrote is outdated or absent"
	}
	return "later entries were laid over " + cmp.Or(s.Base.Name, "an empty database") + prose.If(s.IsReindexed, ", and the indexes were rebuilt") +
		prose.Either(s.IsIntact, "; a page that only a missing entry wrote is outdated", "; the result is malformed")
}

func areIntact(all []result) bool {
	return !slices.ContainsFunc(all, func(r result) bool { return !r.state.IsIntact })
}

// latestResults returns a state of each database from the node's own files. It is nil if the log needs no search or is beyond its
// limits, or if the latest state is a base that the last entries do not continue.
func (m *Model) latestResults(stateOf func(*search) *overlay.State) ([]result, error) {
	if m.hasWholeLog() {
		return nil, nil
	}

	searches, err := m.searchAll(m.Log, nil)
	lacksLastEntries := func(s *search) bool { return len(s.stretches(s.Fullest)) == 0 }
	if errors.Is(err, errNothingToSearch) || IsLimitOfSearch(err) || slices.ContainsFunc(searches, lacksLastEntries) {
		return nil, nil
	}
	return resultsOf(searches, stateOf), err
}
