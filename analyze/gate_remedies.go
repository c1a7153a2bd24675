package analyze

import (
	"cmp"
	"slices"
)

// LookUpLastWrites ends every doubt about a loss, where no file can.
const LookUpLastWrites = "after the recovery, " + lookUpLastWritesNow

// lookUpLastWritesNow takes its place in a plan that recovers nothing.
const lookUpLastWritesNow = "look up the application's last acknowledged writes"

// addRemedies gives each doubt and condition of a plan the way to end it, unless its author has named a better one.
func (p *Plan) addRemedies() {
	recovers := slices.ContainsFunc(p.Commands, func(c Command) bool { return !c.Check })
	for i, x := range p.Basis {
		isOpen := x.Support == Unsupported || x.Support == Assumed && !x.Standing
		if isOpen && x.ID != WitnessesAgree && len(p.Fates) > 0 { // a plan without fates is itself the request
			p.Basis[i].Remedy = cmp.Or(x.Remedy, usualRemedy(x, p.Base))
		}
		if p.Basis[i].Remedy == LookUpLastWrites && !recovers {
			p.Basis[i].Remedy = lookUpLastWritesNow
		}
	}
}

func usualRemedy(x Premise, base string) string {
	switch {
	case x.ID == MembersPresent:
		return "provide the directory of every member"
	case x.ID == InHistory && x.Subject != "" && base != "" && x.Subject != base:
		return "compare " + x.Subject + " with " + base + " (lastwrite diff)"
	}
	return LookUpLastWrites
}

// Remedy returns the way to end the doubt or the condition that the loss statement names first, "" if it has none.
func (b Basis) Remedy() string {
	var general, assumed string
	for _, p := range b {
		switch {
		case p.Remedy == "":
		case p.Support == Assumed:
			assumed = cmp.Or(assumed, p.Remedy)
		case p.isGeneral:
			general = cmp.Or(general, p.Remedy)
		default:
			return p.Remedy
		}
	}
	return cmp.Or(general, assumed)
}
