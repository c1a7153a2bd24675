package shell

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestFormsSurviveComposition(t *testing.T) {
	has := Func{Name: "has", Body: func(w ...string) Code { return Cmd("grep -q", w[0], w[1]) }}
	build := func(message string) Code { return If(And(has.Call("a", "'b c'"), Cmd("true")), Fail(message), Code{}) }
	code := build("it is there")

	assert.Equal(t, "if grep -q a 'b c' && true; then echo 'it is there'; false; fi", code.Line())
	assert.Equal(t, "if has a 'b c' && true; then echo 'it is there'; false; fi", code.Named().Line())
	assert.Equal(t, []Definition{{"has", `has() { grep -q "$1" "$2"; }`}}, code.Functions())
	assert.True(t, map[Code]bool{code: true}[build("it is there")], "guards are compared with ==")

	assert.Equal(t, InShell(code).Silent(), InShell(build("other words")).Silent())
	assert.Contains(t, code.Silent(), "grep -q a")

	for _, elsewhere := range []Code{InShell(code), Via("sudo", has.Call("a", "b"))} {
		assert.Equal(t, elsewhere.Line(), elsewhere.Named().Line(), "another process has no functions")
	}
}
