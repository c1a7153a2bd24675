package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// NameUnfinishedRecovery adds to the title of a draft the trace of a recovery that may have stopped halfway on a host, and reports whether
// there is one. used is the directory that the draft continues from, one of the host's directories.
func NameUnfinishedRecovery(d *plan.Draft, used *state.Model, directories []*state.Model) bool {
	staged := lists.First(directories, func(m *state.Model) bool { return m.IsLeftover(hostlayout.Staged) })
	isDamagedSince := slices.ContainsFunc(directories, func(m *state.Model) bool { return m.IsInPlace() && m.HasWrites() && !m.Load.Starts() })
	isSetAside := used.IsLeftover(hostlayout.SetAside) && !isDamagedSince
	var trace string
	switch {
	case isSetAside && slices.ContainsFunc(directories, hasOnlyFinishedScripts): // its directory may have been deleted long after that recovery
		tellState(d, fmt.Sprintf("The directory %s was set aside by an earlier recovery of %s", used.SourceName(), prose.Name(used.Node.Name)))
		return true
	case isSetAside:
		trace = "the database is in " + used.SourceName()
	case staged != nil && d.Kind != analyze.Begin && d.Kind != analyze.Fine:
		trace = "it did not install " + staged.SourceName()
	default:
		return false
	}
	tellState(d, fmt.Sprintf("An earlier recovery of %s is unfinished: %s", prose.Name(used.Node.Name), trace))
	return true
}

func hasOnlyFinishedScripts(m *state.Model) bool {
	return m.Node.Observed.Facts.HasOnlyFinishedScripts()
}

// DoubtOriginals makes the loss of a cluster's draft conditional if a recovery has set aside writes that the base lacks.
func DoubtOriginals(d *plan.Draft, members []*state.Member) {
	base := lists.First(members, func(m *state.Member) bool { return m.Name() == d.Base })
	if base == nil || len(d.Nodes) == 0 || base.Node.Observed.IsUp() {
		return
	}
	for _, m := range members {
		for _, original := range lists.Where(m.Siblings, func(s *state.Model) bool { return s.IsLeftover(hostlayout.SetAside) }) {
			if index := original.FirstWriteNotIn(base.Model); index > 0 {
				condition := original.SourceName() + " on " + m.Name() + " has no writes that you still need"
				premise := analyze.LatestState.Of("").Assumed(condition, (&state.Member{Model: original}).EntryAt(index)...).Earlier()
				way := "export its writes from index " + prose.Number(index) + " on with lastwrite extract, and move it off the host"
				d.Premises = append(d.Premises, premise.EndedBy(way))

				return
			}
		}
	}
}
