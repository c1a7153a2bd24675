package answer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// lossyRuns returns the scripts that have announced a loss.
func lossyRuns(runs []nodestate.Record) []nodestate.Record {
	return lists.Where(runs, func(r nodestate.Record) bool { return r.Loss != "" })
}

// isStatedBy reports whether a statement has all that a script has announced. Equal amounts can be different losses.
func isStatedBy(run nodestate.Record, statement analyze.Losses) bool {
	if len(run.LossKeys) == 0 || len(statement.Keys) == 0 {
		return analyze.RecordedLosses(run).IsSameWithoutKeys(statement)
	}

	for _, key := range run.LossKeys {
		// A loss without a range or an event is the same only while the script has not finished with that node.
		isComparable := key.IsIdentified() || key.Cause == nodestate.LossDoubt || run.Finished.IsZero()
		if !isComparable || !slices.ContainsFunc(statement.Keys, func(stated analyze.LossKey) bool { return isSameKey(key, stated) }) {
			return false
		}
	}
	return true
}

// isSameKey ignores the node of a recorded key if its host has shown no record.
func isSameKey(recorded, stated analyze.LossKey) bool {
	if stated.Number != 0 { // it is recorded too
		stated.Node = cmp.Or(stated.Node, recorded.Node)
	}
	recorded.Node, recorded.Number = cmp.Or(recorded.Node, stated.Node), stated.Number
	return recorded == stated
}

// distinctLosses returns the scripts whose loss neither a statement nor a later script has. One that resumes a recovery announces its loss again.
func distinctLosses(runs []nodestate.Record, statement analyze.Losses) (distinct []nodestate.Record) {
	stated := []analyze.Losses{statement}
	for _, run := range slices.Backward(lossyRuns(runs)) {
		if !slices.ContainsFunc(stated, func(l analyze.Losses) bool { return isStatedBy(run, l) }) {
			stated, distinct = append(stated, analyze.RecordedLosses(run)), append(distinct, run)
		}
	}
	slices.Reverse(distinct)
	return distinct
}

// endedCount returns how many of the scripts, oldest first, have finished or have been superseded by one that has.
func endedCount(runs []nodestate.Record) int {
	for i, run := range slices.Backward(runs) {
		if !run.Finished.IsZero() {
			return i + 1
		}
	}
	return 0
}

// UnfinishedRuns returns the scripts of the recovery that is still under way.
func UnfinishedRuns(c *analyze.Cluster) []nodestate.Record {
	runs := analyze.CurrentRecoveries(c.Nodes)
	return runs[endedCount(runs):]
}

func gaveUp(amount string) string {
	return strings.Replace("gave up "+amount, "gave up up to ", "gave up at most ", 1)
}

// withEarlierLosses keeps a recovery with a loss from looking lossless. Until it has finished, that loss is part of the statement.
func withEarlierLosses(c *analyze.Cluster, statement analyze.Losses) analyze.Losses {
	all := withAcceptedLosses(UnfinishedRuns(c), statement)
	all.Settled = settledLosses(c, statement)
	return all
}

// LossesToAccept is the statement of a plan's script. It leaves out the losses of unfinished scripts, which have their own records.
func LossesToAccept(c *analyze.Cluster, p *analyze.Plan) analyze.Losses {
	own := LossesOf(c, p)
	own.Settled = settledLosses(c, own)
	return own
}

// withAcceptedLosses puts the losses of earlier scripts before a loss statement that does not have them yet.
// The statement may be empty.
func withAcceptedLosses(runs []nodestate.Record, statement analyze.Losses) analyze.Losses {
	own := statement.Upgraded()
	stated := []analyze.Losses{own}
	var clauses []string
	for _, run := range distinctLosses(runs, own) {
		loss := analyze.RecordedLosses(run)
		stated = append(stated, loss)

		// Equal amounts add up, but one doubt that two scripts had about different nodes reads the same.
		if doubt := "the recovery accepted that " + loss.Text; loss.Kind == analyze.LosesData {
			clauses = append(clauses, "the recovery "+gaveUp(loss.Amount)+loss.Caveat)
		} else if !slices.Contains(clauses, doubt) {
			clauses = append(clauses, doubt)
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
	keys := analyze.Gather(stated, func(l analyze.Losses) []analyze.LossKey { return l.Keys })
	return analyze.Losses{Kind: analyze.LossUnstated, Entries: own.Entries, Text: strings.Join(clauses, "; "), Keys: keys, Notes: own.Notes}
}

// AcceptedLosses words the losses of earlier scripts, "" if they had none.
func AcceptedLosses(runs []nodestate.Record) string {
	return withAcceptedLosses(runs, analyze.Losses{}).Text
}

// An Outcome is what is known about the losses of a recovery that has taken place.
type Outcome struct {
	Planned         analyze.Losses     // the statement of the earlier report
	Plans           []string           // the IDs of that report's plans
	Runs            []nodestate.Record // of the scripts since the outage
	WasDecidedLater bool               // the earlier report left the choice of a plan open
	WasCompared     bool               // the entries that the plan keeps were found, not only their position
}

// Losses corrects the planned losses by the records of the scripts that have run.
func (o Outcome) Losses() analyze.Losses {
	actual := analyze.Losses{Entries: o.Planned.Entries}
	stated := o.Planned.Upgraded()
	for _, run := range o.Runs {
		if run.EqualRows != "" && slices.Contains(o.Plans, run.Plan) { // its comparison has refuted the doubt of the report
			stated = analyze.Losses{Text: run.EqualRows, Kind: analyze.LosesNothing}
		}
	}

	isAdded := func(run nodestate.Record) bool { return !isStatedBy(run, stated) }
	switch accepted := lossyRuns(o.Runs); {
	case o.WasDecidedLater && len(accepted) > 0: // the script has the loss of the choice
		actual.Text = AcceptedLosses(o.Runs)
	case slices.ContainsFunc(accepted, isAdded):
		actual.Text = prose.Either(stated.Kind == analyze.LosesNothing, AcceptedLosses(o.Runs), withAcceptedLosses(o.Runs, stated).Text)
	case !o.WasCompared:
		actual.Text = "if the plan was followed: " + stated.Text
	default:
		actual.Text = stated.Text
		actual.Known = o.Planned.Known
	}
	return actual
}

// LossesAfterEqualRows returns what is left of a plan's statement once a comparison of rows has refuted its doubts. Its conditions stay.
func LossesAfterEqualRows(c *analyze.Cluster, p *analyze.Plan) string {
	rest := *p
	rest.Basis = lists.Where(p.Basis, func(x analyze.Premise) bool { return x.Support != analyze.Unsupported })
	rest.SumUpBasis()
	return "before the stop, all nodes had equal rows in their InnoDB tables" + prose.If(rest.Provided != "", "; %s", wholeLoss(c, &rest).Text)
}

// StoredLosses returns the loss statement of an earlier report.
func StoredLosses(l previous.Losses) analyze.Losses {
	return analyze.Losses{Known: l.Known, Entries: uint64(l.Entries), Text: l.Text, Kind: l.Kind, Amount: l.Amount}
}

// StoredPlanLosses sums up a plan of an earlier report, which has no statement of its own.
func StoredPlanLosses(p *previous.Plan) (l analyze.Losses) {
	texts := lists.Map(p.Loses, func(x previous.Loss) string { return prose.If(x.Node != "", "%s: ", x.Node) + x.Text })
	for _, x := range p.Loses {
		l.Entries = max(l.Entries, uint64(x.Entries)) // nodes of one side hold the same entries
	}
	l.Text = prose.Either(len(texts) == 0, "the plan lists no loss", "discarded on "+strings.Join(texts, "; "))
	return l
}

// UnconfirmedLosses is the statement about a cluster in which the data that a plan keeps was not found.
func UnconfirmedLosses() analyze.Losses {
	return analyze.Losses{Text: "data loss unknown: nothing proves that the earlier data is in the cluster"}
}
