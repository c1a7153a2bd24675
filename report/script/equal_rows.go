package script

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// zeroUUIDFinding says that the members of a cluster may have different rows.
const zeroUUIDFinding = "LWG009"

// equalRowsSettings let the comparison before the first stop end the doubt of a plan, if no other doubt remains then.
func (r *Recovery) equalRowsSettings(s *schedule) []setting {
	if s.system != "galera" || inPods(s.members) {
		return nil
	}

	doubted, loss := "", ""
	if r.onlyDoubtsRows() {
		doubted = numbersWhere(s.members, func(site analyze.Site) bool { return r.comparesRowsOf(site.Node) })
		loss = answer.LossesAfterEqualRows(r.Cluster, r.Plan)
	}
	return []setting{
		{"doubted_nodes", doubted, "equal rows on them end the doubt about a loss"},
		{name: "loss_if_equal", value: r.text(loss)},
		{name: "incident_if_equal", value: r.incidentWith(loss)},
	}
}

func (r *Recovery) comparesRowsOf(node string) bool {
	return r.has(func(c analyze.Command) bool { return c.Spec.Traits.Has(step.ComparesRows) && isOn(c, node) })
}

func (r *Recovery) onlyDoubtsRows() bool {
	isLeftOut := func(f analyze.NodeFate) bool { return f.Fate != analyze.FateUnused && !r.comparesRowsOf(f.Node) }
	if len(r.Plan.Loses) > 0 || slices.ContainsFunc(r.Plan.Fates, isLeftOut) {
		return false
	}

	// A table that all nodes have lost leaves their rows equal. So do commits that none has flushed, but such a condition stays in the statement.
	isOtherError := func(f analyze.Finding) bool { return f.Severity == analyze.Error && f.ID != zeroUUIDFinding }
	isAboutRows := func(p analyze.Premise) bool {
		return r.comparesRowsOf(p.Subject) && (p.ID == analyze.FilesComplete || p.ID == analyze.InHistory)
	}
	doubts := lists.Where(r.Plan.Basis, func(p analyze.Premise) bool { return !p.Holds() && p.Support != analyze.Assumed })
	return len(doubts) > 0 && every(doubts, isAboutRows) && !slices.ContainsFunc(r.Cluster.Findings, isOtherError)
}

// incidentWith returns the paragraph for the ticket with another loss statement, "" without one.
func (r *Recovery) incidentWith(loss string) string {
	x := r.incident()
	if x == nil || loss == "" {
		return ""
	}
	return r.text(prose.Paragraph(x.BeforeLoss, prose.Ended(prose.Sentence(loss))))
}
