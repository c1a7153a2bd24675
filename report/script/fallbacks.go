package script

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// fallbacks returns the bootstraps that this script can run in the place of its joint start.
func (r *Recovery) fallbacks() []analyze.Plan {
	sites := Sites(r.Plan)
	isKnown := func(s analyze.Site) bool {
		return slices.ContainsFunc(sites, func(known analyze.Site) bool { return known.Node == s.Node })
	}
	return lists.Where(r.Plan.Procedure.Fallbacks, func(p analyze.Plan) bool {
		return !inPods(sites) && answer.NoScript(&p) == "" && !answer.TakesCopies(&p) && every(Sites(&p), isKnown)
	})
}

// asFallback returns the recovery of the same nodes by one of those plans.
func (r *Recovery) asFallback(p *analyze.Plan) *Recovery {
	fallback := *r
	fallback.Plan, fallback.Incident, fallback.isFallback = p, r.FallbackIncidents[p.Base], true
	return &fallback
}
