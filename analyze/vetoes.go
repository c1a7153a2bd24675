package analyze

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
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
	for i, result := range c.Audit.Plans {
		if len(result.Vetoes) > 0 {
			isVetoed = true
			c.reportVetoes(result)
			c.Plans[i].doubtByVeto(result.Vetoes[0].Reason)
		}
	}

	if isVetoed && len(c.Audit.Plans[0].Vetoes) > 0 && !c.Plans[0].Chosen {
		c.Plans = slices.Insert(c.Plans, 0, askAfterVeto(&c.Plans[0], c.Audit.Plans[0].Vetoes[0].Reason))
	}
	return isVetoed
}

func askAfterVeto(vetoed *Plan, reason string) Plan {
	title := "Your decision: lastwrite has vetoed its own plan, because " + reason + ". This is a bug in lastwrite. Compare the nodes first"
	title += prose.If(len(vetoed.Commands) > 0, ". To see the vetoed steps, add --plan %s", vetoed.ID)

	ask := RequestInstead(&Plan{ID: "vetoed"}, title, "the plan contradicts the evidence")
	ask.Never = []Command{{Why: "start, stop or empty a node before you have a copy of every data directory"}}
	return ask
}

func (c *Cluster) reportVetoes(result audit.Result) {
	reasons := lists.Map(result.Vetoes, func(v audit.Veto) string { return v.Reason + " (" + string(v.Rule) + ")" })
	var found Findings
	found.Add("LWX021", "", nil, "The audit has vetoed the plan %s: %s.", result.ID, prose.Join(reasons))
	c.Findings = append(c.Findings, found.Found...)
	SortFindings(c.Findings)
}

func (p *Plan) doubtByVeto(reason string) {
	doubt := audited.Of("").Unknown("the audit has vetoed this plan, because " + reason).EndedBy("follow the steps of lastwrite explain LWX021")
	p.Basis = append(slices.Clip(p.Basis), doubt)
	p.SumUpBasis()
	p.Procedure.Fallbacks = nil // they rest on the same judgement
}
