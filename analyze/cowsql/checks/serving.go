package checks

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// ProblemsWhileServing returns the problems of a running member that a write during the analysis cannot have caused: those
// outside its Raft directory, and those in closed segments, which never change.
func ProblemsWhileServing(g *state.Parting, m *state.Member) check.Problems {
	found := m.Problems.With(check.OutsideData)
	for _, p := range checkClosedSegments(g, m) {
		p.Impact = analyze.Impact{}
		found = append(found, check.Problem{Finding: p.Finding}.Harmless("the running server has applied these entries, but may not start again"))
	}
	for _, p := range checkMalformedReplica(g, m) {
		p.Remedy = "Stop the daemon on " + m.Name() + " alone, and analyze again: the plan then replaces its data."
		found = append(found, check.Problem{Finding: p.Finding}.Harmless("another running member has an intact database"))
	}
	if g.IsSoleVoter() { // no leader sends it the entries again
		for _, l := range m.QuarantinedByOnlyVoter() {
			found = append(found, ignoredSegment(g, m, l)...)
		}
	}
	return found
}
