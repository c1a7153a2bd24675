package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// checkStalled reports the Primary nodes that cannot commit. Those that only wait for one of them are left out.
func checkStalled(g *state.Group) (found check.Problems) {
	stalled := lists.Where(g.Nodes, func(m *state.Model) bool { return m.Node.Observed.CommitBlocker() != nil })
	causes := lists.Where(stalled, func(m *state.Model) bool { return m.Node.Observed.CommitBlocker().ID != nodestate.PausedByPeer })
	if len(causes) == 0 {
		causes = stalled[:min(len(stalled), 1)]
	}
	for _, m := range causes {
		blocker := m.Node.Observed.CommitBlocker()
		lead := fmt.Sprintf("%s cannot commit because %s.", m.Name(), blocker.Clause)
		p := check.New("LWG183", m.Name(), m.ServerEvidence(), "It cannot commit because %s. One such member stops all nodes.", blocker.Clause).
			Harmless("commits wait, and none is acknowledged")
		p.Lead = lead
		p.Remedy = blocker.Fix
		found = append(found, p)
	}
	return found
}
