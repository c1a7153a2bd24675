package analyze

import "slices"

// plansAndFallbacks returns all plans whose loss statements the gate completes.
func (c *Cluster) plansAndFallbacks() (plans []*Plan) {
	for i := range c.Plans {
		p := &c.Plans[i]
		plans = append(plans, p)
		for k := range p.Procedure.Fallbacks {
			plans = append(plans, &p.Procedure.Fallbacks[k])
		}
	}
	return plans
}

// dropCostlierFallbacks keeps the fallbacks that the consent to their plan covers.
func (c *Cluster) dropCostlierFallbacks() {
	for i := range c.Plans {
		p := &c.Plans[i]
		p.Procedure.Fallbacks = slices.DeleteFunc(p.Procedure.Fallbacks, func(f Plan) bool { return !f.LosesNoMoreThan(p) })
	}
}

// LosesNoMoreThan reports whether another plan states each loss, doubt and condition of this one.
func (p *Plan) LosesNoMoreThan(other *Plan) bool {
	isNewLoss := func(l Loss) bool { return !slices.Contains(other.Loses, l) }
	isNewDoubt := func(x Premise) bool {
		return !x.Holds() && !slices.ContainsFunc(other.Basis, x.isSameStatement)
	}
	return !slices.ContainsFunc(p.Loses, isNewLoss) && !slices.ContainsFunc(p.Basis, isNewDoubt)
}

func (p Premise) isSameStatement(q Premise) bool {
	isSameClaim := p.ID == q.ID && p.Subject == q.Subject
	return isSameClaim && p.Support == q.Support && p.Text == q.Text && p.Risk == q.Risk
}

// WithFallbacksOf returns a copy of the cluster whose plans are the fallbacks of one plan. It shares them with that plan.
func (c *Cluster) WithFallbacksOf(p *Plan) *Cluster {
	out := *c
	out.Plans = p.Procedure.Fallbacks
	return &out
}
