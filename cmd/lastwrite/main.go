// Command lastwrite tells from copied data directories which node of a dead
// database cluster wrote last, what stops each node from starting, and what is
// lost with each choice.
package main

import (
	"os"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/crash"
)

func main() {
	defer crash.Exit()

	env := invocation.System()
	command.LimitMemory(env)
	os.Exit(command.Main(os.Args[1:], env))
}
