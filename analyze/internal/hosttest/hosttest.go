// Package hosttest has the tests in the shell that families put into steps of their own. They are here so that
// the table of TestGuardsFailClosed in package recovery can run them. Callers quote all words.
package hosttest

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// HasFreeSpace holds if the file system of a directory has so many MiB free. Only a measured lack of space prints the shortage.
func HasFreeSpace(dir string, mib uint64, shortage string) shell.Code {
	show := shell.SayWords("echo", `"$((free / 1024)) MiB are free"`)
	isEnough := step.OrStop(shell.Cmd(fmt.Sprintf(`[ "$free" -ge %d ]`, mib<<10)), shortage)
	return shell.Subshell(shell.If(step.MeasureSpace(dir), shell.Seq(show, isEnough), shell.Fail("STOP: "+step.SpaceUnknown)))
}

// HasData holds if a range of a file has a byte other than zero.
func HasData(file string, offset, length int64) shell.Code {
	return shell.Pipe(shell.Cmd(fmt.Sprintf("od -An -j%d -N%d %s", offset, length, file)), shell.Cmd("grep -q '^[ 0]*[1-7]'"))
}

// WhileStarting runs code if a unit has not completed its start, and nothing if it is down. Any other answer fails.
func WhileStarting(unit string, code shell.Code) shell.Code {
	return shell.Case("$(systemctl is-active "+unit+")",
		shell.Branch{Pattern: "*activating", Code: code},
		shell.Branch{Pattern: "inactive | failed"},
		shell.Branch{Pattern: "*", Code: shell.SayWords("! echo", "STOP: analyze again")})
}

// LacksLine holds if no line of a file matches an extended regular expression, and prints those that do.
func LacksLine(file, pattern string) shell.Code {
	return shell.Or(shell.Pipe(shell.Cmd("grep -cE", pattern, file), shell.Cmd("grep -qx 0")),
		shell.Group(shell.Seq(shell.Cmd("grep -E", pattern, file), shell.Cmd("false"))))
}

// HasOnly holds if a directory is missing, or has at most the file with this name.
func HasOnly(dir, name string) shell.Code {
	return shell.Or(shell.Cmd("[ ! -e "+dir+" ]"), shell.Pipe(shell.Cmd("ls -a "+dir), shell.Cmd("grep -vxF "+name), shell.Cmd("paste -sd/ - | grep -qxF ./..")))
}
