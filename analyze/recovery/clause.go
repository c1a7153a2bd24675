package recovery

import (
	"cmp"
	"slices"
	"strings"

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
	codeOf := func(c clause) shell.Code { return c.code }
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
		return printing("die", c.message)
	case c.isTest:
		return shell.Cmd("die")
	}
	return printing("die", "this step failed: "+analyzeAgain)
}

// orStop prints a message, if there is one, when code fails: tests print nothing themselves.
func orStop(code shell.Code, message string) shell.Code {
	if message == "" {
		return code
	}
	return shell.Or(code, shell.Group(fail("STOP: "+message)))
}

// fail prints a message, and fails.
func fail(message string) shell.Code { return shell.Seq(printing("echo", message), shell.Cmd("false")) }

// printing passes a message to a command. A long message is one word for each sentence.
func printing(program, message string) shell.Code {
	if line := program + " " + Quote(message); len(line) <= shell.Width {
		return shell.Cmd(line)
	}
	sentences := lists.Map(strings.SplitAfter(message, ". "), func(s string) string { return Quote(strings.TrimSpace(s)) })
	return shell.Cmd(program + " " + sentences[0]).With(sentences[1:]...)
}
