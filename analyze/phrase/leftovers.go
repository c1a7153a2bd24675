package phrase

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// leftoversOf returns the sentences on the temporary settings of the first step. Each says how one is removed, so that an operator who
// stops early knows.
func leftoversOf(steps []Step) string {
	var sentences []string
	for _, c := range steps[0].Commands {
		for _, left := range lists.Where(c.Spec.Leaves, step.Leftover.IsNamed) {
			removes := func(c analyze.Command) bool { return slices.ContainsFunc(c.Spec.Removes, left.Is) }
			at := slices.IndexFunc(steps, func(other Step) bool { return slices.ContainsFunc(other.Commands, removes) })

			text := "This leaves " + left.Setting + " on " + left.Owner
			switch {
			case at > 0:
				sentences = append(sentences, text+" until step "+steps[at].Label()+", even if you stop early.")
			case at < 0 && left.Risk != "":
				sentences = append(sentences, handover(left)+".")
			case at < 0:
				sentences = append(sentences, text+". Once all nodes may start, remove it with `"+left.Remedy+"`.")
			}
		}
	}
	return strings.Join(distinct(sentences), " ")
}

// OfferReason returns the reason of one command of an undecided answer, with the dangerous settings that no later command removes.
func OfferReason(offers []analyze.Command, at int) string {
	sentences := []string{offers[at].Why}
	for _, left := range lists.Where(offers[at].Spec.Leaves, step.Leftover.IsNamed) {
		removes := func(c analyze.Command) bool { return slices.ContainsFunc(c.Spec.Removes, left.Is) }
		if left.Risk != "" && !slices.ContainsFunc(offers[at+1:], removes) {
			sentences = append(sentences, handover(left))
		}
	}
	return strings.TrimPrefix(strings.Join(distinct(sentences), ". "), ". ")
}

// handover names a dangerous setting that no step removes. The audit accepts that only from a plan that ends in a new analysis.
func handover(left step.Leftover) string {
	return "This leaves " + left.Setting + " on " + left.Owner + " for the next analysis. Until it is removed, " + prose.Clause(left.Risk)
}
