package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// A refusal is a condition under which a command must not run.
type refusal struct {
	when    shell.Code // code that a shell finds true then, and also if it gets no answer
	show    string     // a line that prints the details, "" for none
	message string     // the cause and the remedy
}

// guarded runs code unless one of the refusals applies, and fails with
// its message otherwise. It is one compound command, so it can follow && as it is.
func guarded(code shell.Code, refusals ...refusal) shell.Code {
	for _, r := range slices.Backward(refusals) {
		code = shell.If(r.when, shell.Seq(shell.Cmd(r.show), fail(r.message)), code)
	}
	return code
}

// fail prints a message, and fails.
func fail(message string) shell.Code { return shell.Fail(message) }

func orStop(code shell.Code, message string) shell.Code { return step.OrStop(code, message) }
