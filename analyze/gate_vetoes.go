package analyze

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/audit"
)

// audited is the premise that a veto leaves unknown. Plans that pass do not list it.
const audited PremiseID = "audited"

// IsVetoed reports whether the audit has found that the plan contradicts the evidence. Its steps are then only for an operator who selects it.
func (p *Plan) IsVetoed() bool {
	return slices.ContainsFunc(p.Basis, func(x Premise) bool { return x.ID == audited })
}

// ApplyVetoes makes the loss of each plan that Cluster.Audit vetoes unknown, and puts a request for a decision before
// a vetoed default. It changes no operation, and reports whether there was a veto.
func (c *Cluster) ApplyVetoes() (isVetoed bool) {
	var ask []Plan
	for i, result := range c.Audit.Plans {
		if len(result.Vetoes) == 0 {
			continue
		}
		isVetoed = true
		reason := result.Vetoes[0].Reason
		c.reportVetoes(result)

		title := "lastwrite's audit has vetoed its own answer: " + reason + ". This is a bug in lastwrite"
		if i < len(c.Plans) {
			p := &c.Plans[i]
			p.doubtByVeto(reason)
			if i > 0 || p.Chosen {
				continue
			}
			title += ". Compare the nodes before you decide" + prose.If(len(p.Commands) > 0, ". To see the vetoed steps, add --plan %s", p.ID)
		}

		never := Command{Why: "start, stop or empty a node before you have a copy of every data directory"}
		ask = append(ask, request(&Plan{ID: "vetoed", Never: []Command{never}}, title, "the answer contradicts the evidence"))
	}

	c.Plans = slices.Insert(c.Plans, 0, ask...)
	return isVetoed
}

func (c *Cluster) reportVetoes(result audit.Result) {
	reasons := lists.Map(result.Vetoes, func(v audit.Veto) string { return v.Reason + " (" + string(v.Rule) + ")" })
	var found Findings
	found.Add("LWX021", "", nil, "The audit has vetoed %s: %s.", prose.Either(result.ID == "", "the loss statement", "the plan "+result.ID), prose.Join(reasons))
	c.Findings = append(c.Findings, found.Found...)
	SortFindings(c.Findings)
}

func (p *Plan) doubtByVeto(reason string) {
	doubt := audited.Of("").Unknown("the audit has vetoed this plan, because " + reason).EndedBy("follow the steps of lastwrite explain LWX021")
	p.Basis = append(slices.Clip(p.Basis), doubt)
	p.sumUpBasis()
}
