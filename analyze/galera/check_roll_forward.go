package galera

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkRollForward reports that caches or binary logs hold the transactions that only damaged nodes have committed.
func checkRollForward(g *group) check.Problems {
	r := g.rollForward
	if r == nil {
		return nil
	}
	return check.Problems{check.New("LWG130", "", r.source.eventEvidence(r.Last),
		"%s %s ahead of every intact node, but damaged. %s is intact at %s, and the files of %s hold every seqno from there to %s: %s. "+
			"They can be replayed on %[3]s.%[8]s",
		prose.Join(names(r.damaged)), prose.Verb(len(r.damaged), "is", "are"), r.base.name(), prose.Seqno(r.First-1), r.source.name(), prose.Number(r.Last), r.Tally,
		prose.If(!r.isOffered(), " %s.", noReplayPlan))}
}
