package recovery

import (
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// A Sheet writes the blocks of one procedure for people. Their guards have names, and are defined once.
// The zero Sheet is empty.
type Sheet struct{ functions []function }

type function struct{ name, definition string }

// Definitions returns the functions of the blocks so far, "" if they need none. Pasting them runs nothing.
func (s *Sheet) Definitions() string {
	return strings.Join(lists.Map(s.functions, func(f function) string { return f.definition }), "\n")
}

// Block returns what a person pastes for one group of Blocks. Without the definitions it changes nothing.
func (s *Sheet) Block(group ...analyze.Command) string {
	first := group[0].Block
	if first == nil || first.Within != "" || group[0].Task() != "" { // another shell would not have the functions
		return inline(group)
	}

	draft := Sheet{slices.Clone(s.functions)}
	all := withEntryJoined(blockClauses(lists.Map(group, func(c analyze.Command) *analyze.Block { return c.Block })))
	hasMessages := firstMessage(all) != ""
	if hasMessages {
		draft.define("die", dieFunction)
	}
	parts := analyze.Gather(all, draft.abbreviate)

	// The first call shows that the definitions are there, so no change may precede it.
	at := slices.IndexFunc(parts, func(p typedClause) bool { return p.isCall || !p.isTest })
	if at < 0 || !parts[at].isCall {
		return inline(group)
	}

	*s = draft
	if !hasMessages && first.Directory == "" && len(first.Variables) == 0 {
		return chained(parts).Block()
	}
	s.define("die", dieFunction)
	return statements(parts).Block()
}

// A typedClause is a clause, or the call that stands for it.
type typedClause struct {
	clause
	isCall     bool
	endsItself bool // the function prints the message, and exits
}

// withEntryJoined makes one clause of the change of directory and the test of access.
func withEntryJoined(all []clause) []clause {
	at := slices.IndexFunc(all, func(c clause) bool { return strings.HasPrefix(c.code.Line(), "cd ") })
	if at < 0 || at+1 == len(all) || all[at+1].message != needsRoot {
		return all
	}
	all[at+1].code = shell.AndFilled(all[at].code, all[at+1].code)
	return slices.Delete(all, at, at+1)
}

// preparation splits the copy of db.bin from the stop, and a staged copy from its rename. The latter ones stay in the step.
var preparation = regexp.MustCompile(`(?s)^(\{ .*?\n\}|new=.*"\$new") &&\n(.*)$`)

// abbreviate defines the function that stands for a clause, if there is one.
func (s *Sheet) abbreviate(c clause) []typedClause {
	// One function serves all steps, so its message must fit a server that the plan has started too.
	if strings.HasPrefix(c.message, serverRuns) {
		c.message = serverRuns + ", or its state is unknown: check the host and the stop step"
	}

	code := c.code.Block()
	withMessage := code + " ||\n" + c.die().Block()
	if call, ok := s.call(namedGuards, withMessage); ok {
		return []typedClause{{clause{code: call, isTest: true}, true, true}}
	}
	if call, ok := s.call(namedRecoveries, withMessage); ok {
		return []typedClause{{clause{code: call}, true, true}}
	}
	if strings.HasPrefix(code, "as_server() (") && s.define("as_server", code) {
		return nil
	}
	if call, ok := s.call(namedCommands, code); ok {
		c.code = call
		return []typedClause{{clause: c, isCall: true}}
	}

	if parts := preparation.FindStringSubmatch(code); parts != nil {
		if call, ok := s.call(namedCommands, parts[1]); ok {
			c.code = shell.And(call, asCode(parts[2]))
			return []typedClause{{clause: c, isCall: true}}
		}
	}
	return []typedClause{{clause: c}}
}

func (s *Sheet) call(templates []shell.Template, code string) (shell.Code, bool) {
	for _, t := range templates {
		if definition, call, ok := t.Apply(code); ok && s.define(t.Name, definition) {
			return call, true
		}
	}
	return shell.Code{}, false
}

// define fails if the name has another body already, as when the options of two hosts differ.
func (s *Sheet) define(name, definition string) bool {
	if at := slices.IndexFunc(s.functions, func(f function) bool { return f.name == name }); at >= 0 {
		words := func(code string) []string { return strings.Fields(strings.ReplaceAll(code, "\\\n", "")) }
		return slices.Equal(words(s.functions[at].definition), words(definition))
	}
	s.functions = append(s.functions, function{name, definition})
	return true
}

// statements returns a subshell that ends at the first failure. Neighbours with one message are one statement.
func statements(parts []typedClause) shell.Code {
	var all []shell.Code
	hasDie := false
	for len(parts) > 0 {
		end, die := firstStatement(parts)

		// Until a call has succeeded, die itself may be missing.
		ending := shell.Or(die, shell.Cmd(prose.If(!hasDie && end < len(parts), "exit")))
		all = append(all, shell.OrFilled(chained(parts[:end]), ending))
		hasDie = hasDie || slices.ContainsFunc(parts[:end], func(p typedClause) bool { return p.endsItself })
		parts = parts[end:]
	}
	return shell.Compact(shell.Seq(all...))
}

// firstStatement returns how many clauses can share one call of die. Only the last statement can lack one.
func firstStatement(parts []typedClause) (count int, die shell.Code) {
	for i, p := range parts {
		switch {
		case p.endsItself && (p.isTest || die.IsEmpty()):
		case p.endsItself, !die.IsEmpty() && p.die() != die:
			return i, die
		default:
			die = p.die()
		}
	}
	return len(parts), die
}

// chained lets each command begin a line. Tests share theirs.
func chained(parts []typedClause) shell.Code {
	var lines []shell.Code
	for i, p := range parts {
		if last := len(lines) - 1; i > 0 && (p.isTest || p.isPrecaution) {
			lines[last] = shell.AndFilled(lines[last], p.code)
		} else {
			lines = append(lines, p.code)
		}
	}
	return shell.And(lines...)
}
