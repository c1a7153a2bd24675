package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// adoptPreconditions makes a precondition part of a step that it would otherwise interrupt, if both are for the same host.
func adoptPreconditions(commands []analyze.Command) {
	for i := 1; i < len(commands); i++ {
		c, last := &commands[i], &commands[i-1]
		if c.Step != 0 || c.Check || c.Node != last.Node {
			continue
		}

		next := slices.IndexFunc(commands[i:], func(x analyze.Command) bool { return x.Step != 0 })
		if next > 0 && commands[i+next].Step == last.Step {
			c.Step = last.Step
		}
	}
}

// isIrreversible reports whether the data cannot be put back after a command. A crash recovery can roll back prepared transactions.
func isIrreversible(c analyze.Command) bool {
	if c.Work == nil {
		return false
	}
	return c.Spec.Effect.Has(step.Irreversible) || c.LetsServerWrite()
}
