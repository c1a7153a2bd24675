//go:build unix

package step

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

// A shell may have any of the functions from an earlier plan. Whichever are missing, a failed guard must end the step.
func TestStepEndsAtAFailedGuardWithAnyFunctions(t *testing.T) {
	named := func(name, body string) Clause {
		f := shell.Func{Name: name, Body: func(...string) shell.Code { return shell.Cmd(body) }}
		c := Statement{Code: shell.Cmd(body).CalledAs(Exiting(f, shell.Say("die", name))), Message: name, IsTest: true}.Clause()
		c.Exits = true
		return c
	}

	for want, guard := range map[string]Clause{
		"STOP: second\n": named("second", "false"),
		"STOP: inline\n": {Code: "false", Message: "inline", IsTest: true},
		"changed\n":      named("second", ":"),
	} {
		var sheet Sheet
		text := sheet.Write([]*Block{{Guards: []Clause{named("first", "true"), guard}, Actions: []Clause{{Code: "echo changed", Message: "failed"}}}})
		run := func(functions []shell.Definition) string {
			out, _ := exec.CommandContext(t.Context(), "sh", "-c", (&Sheet{functions}).Definitions()+"\n"+text).Output()
			return string(out)
		}

		assert.Equal(t, want, run(sheet.functions), text)
		assert.Empty(t, run(nil))
		for i, missing := range sheet.functions {
			isNeeded := missing != dieFunction || want != "changed\n"
			out := run(slices.Delete(slices.Clone(sheet.functions), i, i+1))
			assert.Equal(t, isNeeded, !strings.Contains(out, "changed"), "without %s:\n%s", missing.Name, text)
		}
	}
}
