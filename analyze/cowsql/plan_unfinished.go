package cowsql

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// nameUnfinishedRecovery begins the title of a draft with the trace of a recovery that stopped halfway on a host, and reports whether
// there is one. used is the directory that the draft continues from, one of the host's directories.
func nameUnfinishedRecovery(d *plan.Draft, used *model, directories []*model) bool {
	staged := lists.First(directories, func(m *model) bool { return m.isLeftover(hostlayout.Staged) })
	isDamagedSince := slices.ContainsFunc(directories, func(m *model) bool { return m.isInPlace() && m.hasWrites() && !m.Load.starts() })
	var trace string
	switch {
	case used.isLeftover(hostlayout.SetAside) && !isDamagedSince:
		trace = "the database is in " + used.sourceName()
	case staged != nil && d.Kind != analyze.Begin && d.Kind != analyze.Fine:
		trace = "it did not install " + staged.sourceName()
	default:
		return false
	}
	d.Title.Tell(fmt.Sprintf("An earlier recovery of %s is unfinished: %s", prose.Name(used.Node.Name), trace))
	return true
}

// doubtOriginals makes the loss of a cluster's draft conditional if a recovery has set aside writes that the base lacks.
func doubtOriginals(d *plan.Draft, members []*member) {
	base := lists.First(members, func(m *member) bool { return m.name() == d.Base })
	if base == nil || len(d.Nodes) == 0 || base.Node.Observed.IsUp() {
		return
	}
	for _, m := range members {
		for _, original := range lists.Where(m.Siblings, func(s *model) bool { return s.isLeftover(hostlayout.SetAside) }) {
			if index := original.firstWriteNotIn(base.model); index > 0 {
				condition := original.sourceName() + " on " + m.name() + " has no writes that you still need"
				premise := analyze.LatestState.Of("").Assumed(condition, (&member{model: original}).entryAt(index)...).Earlier()
				way := "export its writes from index " + prose.Number(index) + " on with lastwrite extract, and move it off the host"
				d.Premises = append(d.Premises, premise.EndedBy(way))

				return
			}
		}
	}
}
