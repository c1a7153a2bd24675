package checks

import (
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkRollForward reports that caches or binary logs hold the transactions that only damaged nodes have committed.
func checkRollForward(g *state.Group) check.Problems {
	r := g.RollForward
	if r == nil {
		return nil
	}
	return check.Problems{check.New("LWG130", "", r.Source.EventEvidence(r.Last),
		"%s %s ahead of every intact node, but damaged. %s is intact at %s, and the files of %s hold every seqno from there to %s: %s. "+
			"They can be replayed on %[3]s.%[8]s",
		prose.Join(state.Names(r.Damaged)), prose.Verb(len(r.Damaged), "is", "are"), r.Base.Name(), prose.Seqno(r.First-1), r.Source.Name(), prose.Number(r.Last), r.Tally,
		prose.If(!r.IsOffered(), " %s.", state.NoReplayPlan))}
}
