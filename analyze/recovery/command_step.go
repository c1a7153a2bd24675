package recovery

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// withStep completes a command that says where and when it runs. It has a Work if a script can run it, or ask for it.
func withStep(c analyze.Command, s *step.Step) analyze.Command {
	c.Spec = *s
	c.Run, c.Does, c.Why = s.Code.Line, s.Heading.Text, s.Reason
	c.Check, c.Changes = s.Traits.Has(step.Decides), s.Traits.Has(step.ChangesNode)
	c.Block = documentBlock(s.Block)

	if c.Work != nil {
		c.Work.Helps = s.Kind == step.Define
	}
	return c
}

// withCode is withStep for a command that no action has made, such as a precondition. It brings its own words.
func withCode(c analyze.Command, effect step.Effect, code shell.Code) analyze.Command {
	s := &step.Step{Kind: step.Run, Effect: effect, Traits: step.Decides.If(c.Check), Heading: step.Heading{Text: c.Does}, Reason: c.Why}
	setCode(s, code)
	return withStep(c, s)
}

// withTask is withCode for what only a person can do.
func withTask(c analyze.Command, effect step.Effect, task string) analyze.Command {
	return withCode(c, effect, shell.Cmd(analyze.Task(task)))
}

// documentBlock returns a block in the form that JSON and plan files have.
func documentBlock(b *step.Block) *analyze.Block {
	if b == nil {
		return nil
	}

	code := func(c step.Clause) string { return c.Code }
	messages := func(clauses []step.Clause) []string {
		if !b.HasOwnMessages(clauses) {
			return nil
		}
		return lists.Map(clauses, func(c step.Clause) string { return c.Message })
	}
	return &analyze.Block{
		Within: b.Within, Variables: lists.Map(b.Variables, code), Directory: b.Directory,
		Guards: lists.Map(b.Guards, code), Refusals: messages(b.Guards), Pending: b.Pending,
		Backups: b.Backups, SetsAside: b.SetsAside, Actions: lists.Map(b.Actions, code), Failures: messages(b.Actions),
		Checks: lists.Map(b.Checks, code), Failure: b.Failure, Merges: b.Merges,
	}
}
