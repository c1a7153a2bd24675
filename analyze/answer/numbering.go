package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// Numbered returns a copy of commands in which each has the number of its step. Nothing else assigns these numbers.
func Numbered(commands []analyze.Command) []analyze.Command {
	commands = slices.Clone(commands)
	number := 0
	for i := range commands {
		if i == 0 || !Joins(&commands[i], &commands[i-1]) {
			number++
		}
		commands[i].Step = number
	}
	return commands
}

// Joins reports whether a command belongs to the step of the one before it. On several hosts, no server is started or stopped
// before all of them are ready.
func Joins(c, last *analyze.Command) bool {
	isSamePlace := slices.Equal(c.Hosts(), last.Hosts()) && c.Later == last.Later && c.Remote == last.Remote
	isSameWork := serverWork(c) == serverWork(last) && (serverWork(c) == analyze.Untouched || c.Why == last.Why)
	isSeparate := c.Check || last.Check || last.Preliminary
	return isSamePlace && !isSeparate && (len(c.Hosts()) < 2 || isSameWork)
}

func serverWork(c *analyze.Command) analyze.ServerWork {
	if c.Work == nil {
		return analyze.Untouched
	}
	return c.Server()
}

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
