package pipeline

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// addRemedies gives each doubt and condition of a plan the way to end it, unless its author has named a better one.
func addRemedies(p *analyze.Plan) {
	recovers := slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return !c.Check })
	for i, x := range p.Basis {
		isOpen := x.Support == analyze.Unsupported || x.Support == analyze.Assumed && !x.Standing
		if isOpen && x.ID != analyze.WitnessesAgree && len(p.Fates) > 0 { // a plan without fates is itself the request
			p.Basis[i].Remedy = cmp.Or(x.Remedy, usualRemedy(x, p.Base, recovers))
		}
	}
}

func usualRemedy(x analyze.Premise, base string, recovers bool) string {
	switch {
	case x.NeedsLookUp:
	case x.ID == analyze.MembersPresent:
		return "provide the directory of every member"
	case x.ID == analyze.InHistory && x.Subject != "" && base != "" && x.Subject != base:
		return "compare " + x.Subject + " with " + base + " (lastwrite diff)"
	}
	return prose.If(recovers, "after the recovery, ") + analyze.LookUpLastWrites
}
