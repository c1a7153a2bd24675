package recovery

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// The released types Command and Work, and so the JSON, are views of a step. Only this file fills them from it.

var serverWorks = map[step.Kind]analyze.ServerWork{
	step.Stop: analyze.Stops, step.Hold: analyze.Stops, step.Bootstrap: analyze.Forms, step.Start: analyze.Starts, step.Restart: analyze.Starts,
}

// withStep completes a command that says where and when it runs. It has a Work if a script can run it, or ask for it.
func withStep(c analyze.Command, s *step.Step) analyze.Command {
	step.Attach(&c, s)
	c.Run, c.Does, c.Why = s.Code.Line, s.Heading.Text, s.Reason
	c.Check, c.Changes = s.Traits.Has(step.Decides), s.Traits.Has(step.ChangesNode)
	c.Block = releasedBlock(s.Block)

	if c.Work != nil {
		fillWork(c.Work, s)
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

func releasedBlock(b *step.Block) *analyze.Block {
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

func fillWork(w *analyze.Work, s *step.Step) {
	w.Server, w.EditsText, w.Helps = serverWorks[s.Kind], s.Kind == step.EditText, s.Kind == step.Define
	w.AlsoStarts = s.Reach.Starts

	o := s.Object
	w.Files, w.Preserves, w.Takes = o.Files, o.Preserves, o.Takes
	w.Argument, w.Sets, w.Writes = o.Argument, o.Sets, o.Writes
	if s.Traits.Has(step.Decides) {
		w.Reaches = o.Position
	}

	code := s.Code
	w.Script, w.Shown, w.Assumes, w.Repeat, w.Back = code.Script, code.Shown, code.Assumes, code.Repeat, code.Undo
	w.Waits, w.Until, w.AsksJoined = code.Waits, strings.Join(code.Waits, " && "), code.AsksJoined

	does, is := s.Effect.Has, s.Traits.Has
	w.Recovers, w.Promotes, w.ReadsTables = does(step.Recovers), does(step.Promotes), does(step.ReadsAllRows)
	w.IsHarmless = does(step.Prepares) || is(step.IsTest) || s.Kind == step.Check

	w.IsTest, w.IsCompared, w.ComparesRows, w.TestsSpace = is(step.IsTest), is(step.IsCompared), is(step.ComparesRows), is(step.TestsSpace)
	w.IsAdvice, w.NeedsServer, w.Slow, w.InTurn = is(step.IsAdvice), is(step.NeedsServer), is(step.IsSlow), is(step.InTurn)
	w.StopsServing, w.ReplacesPod, w.EndsReplay = is(step.StopsServing), is(step.ReplacesPod), is(step.EndsReplay)
	w.Moves, w.Reads = is(step.Moves), is(step.CopiesNode)
}
