package pipeline

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// addRemedies gives each doubt and condition of a plan the way to end it, unless its author has named a better one.
func addRemedies(p *analyze.Plan) {
	recovers := slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return !c.Check })
	for i, x := range p.Basis {
		isOpen := x.Support == analyze.Unsupported || x.Support == analyze.Assumed && !x.Standing
		if isOpen && x.ID != analyze.WitnessesAgree && len(p.Fates) > 0 { // a plan without fates is itself the request
			p.Basis[i].Remedy = cmp.Or(x.Remedy, usualRemedy(x, p.Base))
		}
		if p.Basis[i].Remedy == analyze.LookUpLastWrites && !recovers {
			p.Basis[i].Remedy = analyze.LookUpLastWritesNow
		}
	}
}

func usualRemedy(x analyze.Premise, base string) string {
	switch {
	case x.ID == analyze.MembersPresent:
		return "provide the directory of every member"
	case x.ID == analyze.InHistory && x.Subject != "" && base != "" && x.Subject != base:
		return "compare " + x.Subject + " with " + base + " (lastwrite diff)"
	}
	return analyze.LookUpLastWrites
}
