package phrase

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/step"
)

// leftoversOf returns the sentences on the temporary settings of the first step. Each says how to remove one, so that an operator who
// stops early knows. A hold needs none: it is what the heading says, and it protects a recovery that is unfinished.
func leftoversOf(steps []Step) string {
	var sentences []string
	for _, c := range steps[0].Commands {
		for _, left := range lists.Where(step.Of(c).Leaves, func(l step.Leftover) bool { return !l.IsHold }) {
			removes := func(c analyze.Command) bool { return slices.ContainsFunc(step.Of(c).Removes, left.Is) }
			at := slices.IndexFunc(steps, func(other Step) bool { return slices.ContainsFunc(other.Commands, removes) })

			text := "This leaves " + left.Setting + " on " + left.Owner
			switch {
			case at > 0:
				sentences = append(sentences, text+" until step "+steps[at].Label()+", even if you stop early.")
			case at < 0:
				sentences = append(sentences, text+". Once all nodes may start, remove it with `"+left.Remedy+"`.")
			}
		}
	}
	return strings.Join(distinct(sentences), " ")
}
