package pipeline

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// plansAndFallbacks returns all plans whose loss statements the gate completes.
func plansAndFallbacks(c *analyze.Cluster) (plans []*analyze.Plan) {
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
func dropCostlierFallbacks(c *analyze.Cluster) {
	for i := range c.Plans {
		p := &c.Plans[i]
		p.Procedure.Fallbacks = slices.DeleteFunc(p.Procedure.Fallbacks, func(f analyze.Plan) bool { return !f.LosesNoMoreThan(p) })
	}
}
