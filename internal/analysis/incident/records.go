package incident

import (
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// describeRuns tells what scripts have done, "" if there were none.
func describeRuns(runs []nodestate.Record) string {
	return prose.Paragraph(lists.Map(runs, func(r nodestate.Record) string {
		end := "finished"
		if r.Finished.IsZero() {
			isSuccessor := func(o nodestate.Record) bool { return o.Begun.After(r.Begun) && !o.Finished.IsZero() }
			end = prose.Either(slices.ContainsFunc(runs, isSuccessor), "a later one has superseded it", "has not finished")
		}

		return prose.Paragraph(
			fmt.Sprintf("recover.sh began at %s UTC to continue from %s (plan %s), and %s.",
				r.Begun.Format(time.DateTime), r.Base, r.Plan, end),
			prose.If(len(r.Lost) > 0, "It declared %s lost.", prose.Join(r.Lost)),
			prose.If(r.IsReplayPending, "Its replay of %s has not ended.", prose.Count(r.Replay, "transaction")),
			prose.If(len(r.Aside) > 0, "It set aside %s.", prose.Join(prose.Shortened(r.Aside))))
	})...)
}

// runsAfter returns the scripts that have run since an outage, also if the servers were restarted after them.
func runsAfter(c *analyze.Cluster, outages []analyze.Outage) []nodestate.Record {
	runs := analyze.CurrentRecoveries(c.Nodes)
	var last time.Time
	for _, o := range outages {
		// In an unknown zone, a script too many only adds its loss to the summary.
		if at := timeOf(c.Nodes, o).Earliest(); at.After(last) {
			last = at
		}
	}
	if later := analyze.RecoveriesSince(c.Nodes, last); !last.IsZero() && len(later) > len(runs) {
		return later
	}
	return runs
}
