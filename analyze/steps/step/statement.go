package step

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// The messages that have a meaning for the layout of a step.
const (
	AnalyzeAgain = "analyze again" // the default
	NeedsRoot    = "no such directory, or not root (sudo -i)"
	IsDone       = "this step is done already"
)

// dieFunction ends a subshell with a message. Its default is the message of a test of the files.
var dieFunction = shell.Definition{Name: "die", Code: `die() { echo "STOP: ${*:-the data has changed, or cannot be tested: analyze again}"; exit 1; }`}

// A Statement is a guard or a command, with what its failure prints after "STOP: ".
type Statement struct {
	Code    shell.Code
	Message string // "" for that of the step
	IsTest  bool   // it changes nothing
}

// Die returns the command that prints the message, and ends the step.
func (s Statement) Die() shell.Code {
	switch {
	case cmp.Or(s.Message, AnalyzeAgain) != AnalyzeAgain:
		return shell.Say("die", s.Message)
	case s.IsTest:
		return shell.Cmd("die")
	}
	return shell.Say("die", "this step failed: "+AnalyzeAgain)
}

// UntilFailure returns code that stands alone. It runs statements until one fails, and prints its message.
// hasState says that they change the directory or a variable.
func UntilFailure(all []Statement, hasState bool) shell.Code {
	all = lists.Where(all, func(s Statement) bool { return !s.Code.IsEmpty() })
	message := firstMessage(all)

	code := chainOf(all)
	switch {
	case slices.ContainsFunc(all, func(s Statement) bool { return cmp.Or(s.Message, message) != message }):
		code = withOwnMessages(all)
	case hasState:
		code = OrStop(shell.Subshell(code), message)
	default:
		code = OrStop(code, message)
	}

	// Neighbours share an equal message, so even the structure of the code depends on the words.
	return code.SilentAs(chainOf(all)).Inline()
}

func withOwnMessages(all []Statement) shell.Code {
	lines := []shell.Code{shell.Cmd(dieFunction.Code)}
	for len(all) > 0 {
		first := all[0]
		end := slices.IndexFunc(all, func(s Statement) bool { return s.Die() != first.Die() || s.IsTest != first.IsTest })
		if end < 0 {
			end = len(all)
		}

		lines = append(lines, shell.OrFilled(chainOf(all[:end]), first.Die()))
		all = all[end:]
	}
	return shell.Compact(shell.Seq(lines...))
}

func chainOf(all []Statement) shell.Code {
	return shell.And(lists.Map(all, func(s Statement) shell.Code { return s.Code })...)
}

func firstMessage(all []Statement) string {
	return lists.First(all, func(s Statement) bool { return s.Message != "" }).Message
}

// OrStop prints a message, if there is one, when code fails: tests print nothing themselves.
func OrStop(code shell.Code, message string) shell.Code {
	if message == "" {
		return code
	}
	return shell.Or(code, shell.Group(shell.Fail("STOP: "+message)))
}

// Exiting returns a function that runs die if its body fails, so that its calls need no message.
func Exiting(f shell.Func, die shell.Code) shell.Func {
	return shell.Func{Name: f.Name, Body: func(args ...string) shell.Code { return shell.Or(f.Body(args...), die) }}
}
