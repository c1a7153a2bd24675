package incident

import (
	"fmt"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
)

// describeRuns tells what scripts have done, "" if there were none.
func describeRuns(runs []nodestate.Record) string {
	return joinSentences(lists.Map(runs, func(r nodestate.Record) string {
		return joinSentences(
			fmt.Sprintf("recover.sh began at %s UTC to continue from %s (plan %s), and %s.",
				r.Begun.Format(time.DateTime), r.Base, r.Plan, prose.Either(r.Finished.IsZero(), "has not finished", "finished")),
			prose.If(len(r.Lost) > 0, "It declared %s lost.", prose.Join(r.Lost)),
			prose.If(r.IsReplayPending, "Its replay of %s has not ended.", prose.Count(r.Replay, "transaction")),
			prose.If(len(r.Aside) > 0, "It set aside %s.", prose.Join(shortened(r.Aside))))
	})...)
}

// acceptedLosses returns the losses that scripts have announced.
func acceptedLosses(runs []nodestate.Record) []analyze.Losses {
	lossy := lists.Where(runs, func(r nodestate.Record) bool { return r.Loss != "" })
	return lists.Distinct(lossy, func(r nodestate.Record) analyze.Losses {
		return analyze.Losses{Text: r.Loss, Kind: analyze.LossKind(r.LossKind), Amount: r.LossAmount}.Upgraded()
	})
}

// withAcceptedLosses puts the losses of earlier scripts before a loss statement that does not have them yet.
// The statement may be empty.
func withAcceptedLosses(runs []nodestate.Record, statement analyze.Losses) analyze.Losses {
	own := statement.Upgraded()
	var clauses []string
	for _, loss := range acceptedLosses(runs) {
		clause := "the recovery accepted that " + loss.Text
		if _, caveat, _ := strings.Cut(loss.Text, loss.Amount); loss.Kind == analyze.LosesData {
			clause = "the recovery gave up " + loss.Amount + caveat
		}
		isSameLoss := loss.Text == own.Text || loss.Kind == analyze.LosesData && loss.Amount == own.Amount
		if isRepeated := strings.Contains(own.Text+";", clause+";"); !isSameLoss && !isRepeated {
			clauses = append(clauses, clause)
		}
	}
	switch {
	case len(clauses) == 0:
		return statement
	case own.Kind == analyze.LosesNothing:
		clauses = append(clauses, "no further data is lost"+own.Caveat)
	case own.Kind == analyze.LosesData:
		clauses = append(clauses, "this plan "+own.Text)
	case own.Text != "":
		clauses = append(clauses, own.Text)
	}
	return analyze.Losses{Kind: analyze.LossUnstated, Entries: own.Entries, Text: strings.Join(clauses, "; ")}
}

// onlyAcceptedLosses words the losses of earlier scripts, "" if they had none.
func onlyAcceptedLosses(runs []nodestate.Record) string {
	return withAcceptedLosses(runs, analyze.Losses{}).Text
}

// addAcceptedLosses completes the loss statement of an answer, so that a recovery with a loss never looks lossless.
func addAcceptedLosses(c *analyze.Cluster) {
	c.Answer.Loses = withAcceptedLosses(analyze.CurrentRecoveries(c.Nodes), c.Answer.Loses)
}

// runsAfter returns the scripts that have run since an outage, also if the servers were restarted after them.
func runsAfter(c *analyze.Cluster, outages []analyze.Outage) []nodestate.Record {
	runs := analyze.CurrentRecoveries(c.Nodes)
	var last time.Time
	for _, o := range outages {
		if at, err := time.Parse(time.RFC3339, o.Time); err == nil && at.After(last) {
			last = at
		}
	}
	if later := analyze.RecoveriesSince(c.Nodes, last); !last.IsZero() && len(later) > len(runs) {
		return later
	}
	return runs
}
