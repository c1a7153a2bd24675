package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// noDonorProblem describes the traces of a request for a state transfer that no member has answered.
func noDonorProblem(g *comparison, m *model) check.Problem {
	p := check.New("LWG184", m.name(), append(m.stateEvidence(), m.positionEvidence()...),
		"The server asked for a state transfer, and its log shows that it found no donor. The data is still its own, at %s of %s.", m.reach(), m.historyName()).
		With(check.NeedsStateFile)
	if len(g.providedArbitrators()) > 0 && !slices.ContainsFunc(g.nodes, (*model).isUp) {
		p.Lead = "The start finds no donor: the arbitrator has no data to send."
	}
	if m.SST == "" {
		return p
	}
	h := m.host()
	marker := m.on(h, m.SST)
	return p.FixedBy(do.Run{
		Path: marker, Makes: marker, Code: shell.Cmd(recovery.Line("rm -f %s", marker)),
		Results: []recovery.Guard{recovery.IsMissing(marker)}, Edits: "remove the empty SST marker", Why: "no transfer has begun",
	}.With(step.Edits).On(h))
}
