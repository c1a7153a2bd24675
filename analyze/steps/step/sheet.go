package step

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Sheet writes the blocks of one procedure for people, and collects the functions that they call. The zero Sheet is empty.
type Sheet struct{ functions []shell.Definition }

// Definitions returns the functions of the blocks so far.
func (s *Sheet) Definitions() string {
	return strings.Join(lists.Map(s.functions, func(f shell.Definition) string { return f.Code }), "\n")
}

// Write returns what a person pastes for neighbouring blocks. Without the definitions it changes nothing.
func (s *Sheet) Write(blocks []*Block) string {
	first, clauses := blocks[0], merged(blocks)
	statements := lists.Map(clauses, Clause.statement)
	hasState := first.Directory != "" || firstMessage(statements) != "" ||
		slices.ContainsFunc(blocks, func(b *Block) bool { return len(b.Variables)+len(b.SetsAside) > 0 })
	inline := UntilFailure(statements, hasState).Block()

	// Another shell lacks the functions. It gets the block as an argument, because its standard input may carry files.
	if first.Within != "" {
		return first.Within + " sh -c \"$(cat <<'END'\n" + inline + "\nEND\n)\""
	}

	draft := Sheet{slices.Clone(s.functions)}
	if hasState {
		draft.define(dieFunction)
	}
	clauses = draft.withCalls(withEntryJoined(clauses, first.Directory))

	// The first call shows that the definitions are there, so no change may precede it.
	if lists.First(clauses, func(c Clause) bool { return c.Call != "" || !c.IsTest }).Call == "" {
		return inline
	}

	*s = draft
	if !hasState {
		return chainOf(lists.Map(clauses, Clause.statement)).Block()
	}
	return shell.Compact(chainWithMessages(clauses)).Block()
}

var inDirectory = Exiting(shell.Func{Name: "in_dir", Body: func(dir ...string) shell.Code {
	return shell.And(shell.Cmd("cd "+dir[0]), shell.Cmd("[ -w . ]"))
}}, shell.Say("die", NeedsRoot))

// withEntryJoined makes one call of the change of directory and the test of access.
func withEntryJoined(clauses []Clause, dir string) []Clause {
	cd := slices.IndexFunc(clauses, func(c Clause) bool { return c.Assigns == "" })
	if dir == "" || cd+1 == len(clauses) || !clauses[cd+1].TestsAccess {
		return clauses
	}

	entry := Statement{Code: inDirectory.Call(dir), IsTest: true}.Clause()
	entry.Exits = true
	return slices.Replace(clauses, cd, cd+2, entry)
}

// withCalls puts the calls in the place of their code, as far as the sheet can have their functions.
func (s *Sheet) withCalls(clauses []Clause) (out []Clause) {
	for _, c := range clauses {
		switch {
		case c.Defines != "" && s.define(shell.Definition{Name: c.Defines, Code: c.Code}):
			continue
		case c.Call != "" && s.define(c.Functions...):
			c.Code = c.Call
		default:
			c.Call, c.Exits = "", false
		}
		out = append(out, c)
	}
	return out
}

// define fails if a name has another body already, as when the options of two hosts differ.
func (s *Sheet) define(functions ...shell.Definition) bool {
	for _, f := range functions {
		at := slices.IndexFunc(s.functions, func(known shell.Definition) bool { return known.Name == f.Name })
		if at < 0 {
			s.functions = append(s.functions, f)
		} else if s.functions[at] != f {
			return false
		}
	}
	return true
}

// chainWithMessages joins all clauses with &&, one on each line. So a step also ends where a function is missing, be it die itself.
// The message of the last command ends the chain, and a clause with another one has braces.
func chainWithMessages(clauses []Clause) shell.Code {
	var ending shell.Code
	for _, c := range lists.Where(clauses, func(c Clause) bool { return !c.Exits }) {
		ending = c.statement().Die()
	}

	lines := lists.Map(clauses, func(c Clause) string {
		if s := c.statement(); !c.Exits && s.Die() != ending {
			return "{ " + shell.Hang(shell.Or(s.Code, s.Die()).Block()) + "; }"
		}
		return c.Code
	})
	return asCode(strings.Join(lines, " &&\n") + prose.If(!ending.IsEmpty(), " ||\n%s", ending.Block()))
}
