package phrase

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// IsAnswered reports whether the answer lists all steps of a plan, so that a report need not repeat them.
func IsAnswered(c *analyze.Cluster, p *analyze.Plan) bool {
	shown := slices.Concat(c.Answer.Now, c.Answer.Then)
	isOmitted := func(step analyze.Command) bool {
		return !slices.ContainsFunc(shown, func(s analyze.Command) bool { return s.Node == step.Node && s.Run == step.Run })
	}
	return len(p.Commands) > 0 && p.ID == c.Plans[0].ID && !slices.ContainsFunc(p.Commands, isOmitted)
}

// AnswerSteps returns all steps of an answer. While something is to be decided or to be found,
// each command is an offer of its own, and no part of a step.
func AnswerSteps(a *analyze.Answer) []Step {
	list := slices.Concat(a.Now, a.Then)
	if a.Kind != analyze.Choose && a.Kind != analyze.Wait {
		return Sequence(list)
	}
	return lists.Map(list, func(c analyze.Command) Step { return Sequence([]analyze.Command{c})[0] })
}

// NumberedSteps returns the commands of an answer as one sequence, for a page. It calls no plain start of intact nodes a point
// of no return: nothing would have to be undone.
func NumberedSteps(c *analyze.Cluster) []Step {
	a := &c.Answer
	commands := slices.Concat(a.Now, a.Then)

	isIntact := !slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Start.Outcome != analyze.Clean })
	isLossless := a.Kind == analyze.Fine || a.Kind == analyze.Begin && a.Loses.Upgraded().Kind == analyze.LosesNothing
	bootstraps := c.Units.Seqnos && !c.IsSingleServer()
	if isIntact && isLossless && !bootstraps {
		commands = lists.Map(commands, undoable)
	}
	return Sequence(commands)
}

func undoable(c analyze.Command) analyze.Command {
	c.NoReturn = false
	return c
}
