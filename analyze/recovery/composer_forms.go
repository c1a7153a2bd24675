package recovery

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// outVariable has the path of a node's directory in the output of repair.
const outVariable = "out"

const needsOutput = "the output of repair is not in this directory"

// dated ends the name of an original.
const dated = step.Dated

// code returns the step as a command that stands alone.
func (s *composer) code() shell.Code {
	enter := part{Statement: step.Statement{Code: s.enter(), IsTest: true}}
	before := slices.Concat([]shell.Code{s.unlessDone()}, lists.Map(s.backups, step.BackUp), lists.Map(s.setsAside, step.SetAside))
	all := slices.Concat(s.entry(enter), s.guards, s.withFailure(slices.Concat(partsOf(before), s.actions, partsOf(s.checks))))

	hasState := s.dir != "" || !s.Code.IsEmpty() || s.fillsNewDirectory() || s.isBound
	return step.UntilFailure(lists.Map(all, func(p part) step.Statement { return p.Statement }), hasState)
}

// shown returns the commands without their guards, backups and checks.
func (s *composer) shown() shell.Code {
	all := codesOf(s.variables)
	if !s.startsServer() {
		all = append(all, s.enter())
	}

	actions := s.essence
	if actions == nil {
		actions = codesOf(s.actions)
	}
	return shell.And(slices.Concat(all, lists.Map(s.setsAside, step.SetAside), actions)...)
}

// assumed returns the guards whose failure needs a new analysis.
func (s *composer) assumed() shell.Code {
	tests := codesOf(lists.Where(s.guards, func(p part) bool { return p.Message == analyzeAgain }))
	if len(tests) == 0 || !s.Host.seesFiles() {
		return shell.Code{}
	}
	return shell.And(s.enter(), shell.And(tests...))
}

// block returns the step as data.
func (s *composer) block() *step.Block {
	clauses := func(parts []part) []step.Clause { return lists.Map(parts, part.clause) }
	isFileOperation := s.Op != Run && s.changes()
	return &step.Block{
		Variables: clauses(s.entry()), Directory: prose.If(s.dir != "", "%s", Quote(s.dir)),
		Guards: clauses(s.guards), Pending: s.pending().Operand().Block(),
		Backups: s.backups, SetsAside: s.setsAside,
		Actions: clauses(s.withFailure(s.actions)), Checks: clauses(s.withFailure(partsOf(s.checks))),
		Failure: s.failure(), Merges: isFileOperation || s.Op == Bootstrap && s.isBound || s.completesEmptying(),
	}
}

func (p part) clause() step.Clause {
	c := p.Clause()
	c.Exits, c.TestsAccess, c.Assigns, c.Defines = p.exits, p.testsAccess, p.assigns, p.defines
	return c
}

func (s *composer) enter() shell.Code { return shell.Cmd(prose.If(s.dir != "", "cd %s", Quote(s.dir))) }

// entry returns the assignments, and what else precedes the guards. They fail like the first guard.
func (s *composer) entry(more ...part) []part {
	return lists.Map(slices.Concat(s.variables, more), func(p part) part {
		if p.assigns == outVariable {
			p.Message = needsOutput
		} else if len(s.guards) > 0 {
			p.Message = s.guards[0].Message
		}
		return p
	})
}

// withFailure gives the step's message to the parts that have none.
func (s *composer) withFailure(parts []part) []part {
	return lists.Map(parts, func(p part) part {
		p.Message = cmp.Or(p.Message, s.failure())
		return p
	})
}

func partsOf(codes []shell.Code) []part {
	return lists.Map(codes, func(code shell.Code) part { return part{Statement: step.Statement{Code: code}} })
}

func codesOf(parts []part) []shell.Code {
	return lists.Map(parts, func(p part) shell.Code { return p.Code })
}
