package checks

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// noDonorProblem describes the traces of a request for a state transfer that no member has answered.
func noDonorProblem(g *state.Comparison, m *state.Model) check.Problem {
	p := check.New("LWG184", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
		"The server asked for a state transfer, and its log shows that it found no donor. The data is still its own, at %s of %s.", m.Reach(), m.HistoryName()).
		With(check.NeedsStateFile)
	if len(g.ProvidedArbitrators()) > 0 && !slices.ContainsFunc(g.Nodes, (*state.Model).IsUp) {
		p.Lead = "The start finds no donor: the arbitrator has no data to send."
	}
	if m.SST == "" {
		return p
	}
	h := m.Host()
	marker := m.On(h, m.SST)
	return p.FixedBy(do.Run{
		Path: marker, Makes: marker, Code: shell.Cmd(recovery.Line("rm -f %s", marker)),
		Results: []recovery.Guard{recovery.IsMissing(marker)}, Edits: "remove the empty SST marker", Why: "no transfer has begun",
	}.With(step.Edits).On(h))
}
