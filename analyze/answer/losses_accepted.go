package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// acceptedLosses returns the losses that scripts have announced.
func acceptedLosses(runs []nodestate.Record) []analyze.Losses {
	lossy := lists.Where(runs, func(r nodestate.Record) bool { return r.Loss != "" })
	return lists.Map(lossy, func(r nodestate.Record) analyze.Losses {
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
		if isRepeated := strings.Contains(own.Text+";", clause+";"); !isSameLoss && !isRepeated && !slices.Contains(clauses, clause) {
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

// AcceptedLosses words the losses of earlier scripts, "" if they had none.
func AcceptedLosses(runs []nodestate.Record) string {
	return withAcceptedLosses(runs, analyze.Losses{}).Text
}

// An Outcome is what is known about the losses of a recovery that has taken place.
type Outcome struct {
	Planned         analyze.Losses     // the statement of the earlier report
	Runs            []nodestate.Record // of the scripts since the outage
	WasDecidedLater bool               // the earlier report left the choice of a plan open
	WasCompared     bool               // the entries that the plan keeps were found, not only their position
}

// Losses corrects the planned losses by the records of the scripts that have run.
func (o Outcome) Losses() analyze.Losses {
	actual := analyze.Losses{Entries: o.Planned.Entries}
	stated := analyze.Losses{Text: o.Planned.Text, Kind: o.Planned.Kind, Amount: o.Planned.Amount}.Upgraded()
	withAccepted := withAcceptedLosses(o.Runs, stated).Text
	switch {
	case o.WasDecidedLater && len(acceptedLosses(o.Runs)) > 0: // the script has the loss of the choice
		actual.Text = AcceptedLosses(o.Runs)
	case withAccepted != stated.Text:
		actual.Text = prose.Either(stated.Kind == analyze.LosesNothing, AcceptedLosses(o.Runs), withAccepted)
	case !o.WasCompared:
		actual.Text = "if the plan was followed: " + stated.Text
	default:
		actual.Text = stated.Text
		actual.Known = o.Planned.Known
	}
	return actual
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
