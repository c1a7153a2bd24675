package checks

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkStalled reports the Primary nodes that cannot commit. Those that only wait for one of them are left out.
func checkStalled(g *state.Group) (found check.Problems) {
	blockerOf := func(m *state.Model) *nodestate.Cause { return m.Node.Observed.CommitBlocker() }
	stalled := lists.Where(g.Nodes, func(m *state.Model) bool { return blockerOf(m) != nil })
	causes := lists.Where(stalled, func(m *state.Model) bool { return blockerOf(m).ID != nodestate.PausedByPeer })
	if len(causes) == 0 {
		causes = stalled[:min(len(stalled), 1)]
	}

	altering := lists.Where(causes, func(m *state.Model) bool { return blockerOf(m).ID == nodestate.ChangingSchema })
	for _, m := range causes {
		blocker := blockerOf(m)
		reach := prose.Either(m.Node.Observed.Reply().IsDesynced(), "The other nodes do not wait for it.", "One such member stops all nodes.")
		p := check.New("LWG183", m.Name(), m.ServerEvidence(), "It cannot commit because %s. %s", blocker.Clause, reach).
			Harmless("commits wait, and none is acknowledged")
		p.Lead, p.Remedy = fmt.Sprintf("%s cannot commit because %s.", m.Name(), blocker.Clause), blocker.Fix

		// All nodes execute the same statement, and were asked at different times.
		if slices.Contains(altering, m) {
			last := slices.MaxFunc(altering, compareSchemaChangeAge)
			p.Lead = fmt.Sprintf("%s cannot commit because %s.", prose.Join(state.Names(altering)), blockerOf(last).Clause)
		}
		found = append(found, p)
	}
	return found
}

func compareSchemaChangeAge(a, b *state.Model) int {
	return cmp.Compare(a.Node.Observed.SchemaChange.Seconds, b.Node.Observed.SchemaChange.Seconds)
}
