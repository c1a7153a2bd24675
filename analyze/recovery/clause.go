package recovery

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// A clause is one command of a step, with what its failure prints after "STOP: ".
type clause struct {
	code    shell.Code
	message string // "" for that of the step
	isTest  bool   // it changes nothing, and may share a line

	isPrecaution bool // it copies a file before its edit, or tests the result
}

func clauses(message string, codes ...shell.Code) []clause {
	present := lists.Where(codes, func(c shell.Code) bool { return !c.IsEmpty() })
	return lists.Map(present, func(c shell.Code) clause { return clause{code: c, message: message} })
}

// dieFunction ends a subshell with a message. Its default is the message of a test of the files.
const dieFunction = `die() { echo "STOP: ${*:-the data has changed since the analysis: analyze again}"; exit 1; }`

// hasOneMessage reports whether all failures of a step print the same.
func hasOneMessage(all []clause) bool {
	message := firstMessage(all)
	return !slices.ContainsFunc(all, func(c clause) bool { return cmp.Or(c.message, message) != message })
}

func firstMessage(all []clause) string {
	return lists.First(all, func(c clause) bool { return c.message != "" }).message
}

// untilFailure runs clauses until one fails, and prints its message. hasState says that they change the directory or a variable.
func untilFailure(all []clause, hasState bool) shell.Code {
	// Equal messages share a statement, so even the structure of the code depends on their words.
	return withMessages(all, hasState).SilentAs(shell.And(lists.Map(all, codeOf)...))
}

func codeOf(c clause) shell.Code { return c.code }

func withMessages(all []clause, hasState bool) shell.Code {
	if hasOneMessage(all) {
		code := shell.And(lists.Map(all, codeOf)...)
		if hasState {
			code = shell.Subshell(code)
		}
		return orStop(code, firstMessage(all))
	}
	statements := []shell.Code{shell.Cmd(dieFunction)}
	for len(all) > 0 {
		first := all[0]
		end := slices.IndexFunc(all, func(c clause) bool { return c.die() != first.die() || c.isTest != first.isTest })
		if end < 0 {
			end = len(all)
		}
		chain := shell.And(lists.Map(all[:end], codeOf)...)
		if first.isTest {
			chain = shell.AndFilled(lists.Map(all[:end], codeOf)...)
		}
		statements = append(statements, shell.OrFilled(chain, first.die()))
		all = all[end:]
	}
	return shell.Compact(shell.Seq(statements...))
}

// die returns the call of dieFunction for the clause.
func (c clause) die() shell.Code {
	switch {
	case cmp.Or(c.message, analyzeAgain) != analyzeAgain:
		return shell.Say("die", c.message)
	case c.isTest:
		return shell.Cmd("die")
	}
	return shell.Say("die", "this step failed: "+analyzeAgain)
}

// orStop prints a message, if there is one, when code fails: tests print nothing themselves.
func orStop(code shell.Code, message string) shell.Code {
	if message == "" {
		return code
	}
	return shell.Or(code, shell.Group(fail("STOP: "+message)))
}

// fail prints a message, and fails.
func fail(message string) shell.Code {
	return shell.Seq(shell.Say("echo", message), shell.Cmd("false"))
}
