package recovery

import (
	"cmp"

	"github.com/lastwrite/lastwrite/internal/steps/shell"
)

// A test of a stop passes only on a positive answer. A query that fails, prints nothing or is translated proves no stop.

// notStopped is the message of such a function. It serves all steps, so it must fit a server that the plan has started too.
const notStopped = serverRuns + ", or its state is unknown: check the host and the stop step"

// stoppedGuard holds if the server neither runs nor starts.
func (h *Host) stoppedGuard(refusal string) Guard {
	g := h.environment().stopped(h)
	if g == (Guard{}) {
		return h.unusedGuard()
	}

	g.about, g.refusal = aboutServer, refusal
	return g
}

// isUnused takes a directory. The list of open files must have the headings of processes, and no file in there.
var isUnused = &check{name: "is_unused", refusal: openDataRefusal, body: func(dir ...string) shell.Code {
	list := shell.Cmd(`ls -l /proc/*/fd 2>/dev/null | grep -oF -e fd: -e "> $(cd -P`, dir[0]+` 2>&- && pwd || echo -)/"`)
	return shell.Pipe(list, shell.Cmd("uniq | paste -s - | grep -qx fd:"))
}}

func (h *Host) unusedGuard() Guard {
	return Guard{about: aboutServer, check: isUnused, args: arguments{theFile}, file: cmp.Or(h.Live, h.Data), refusal: isUnused.refusal}
}

// listsNothing holds if a query succeeds without output.
func listsNothing(query shell.Code) shell.Code {
	return shell.And(shell.Capture("up", query), shell.Cmd(`[ -z "$up" ]`))
}

const openDataRefusal = "a process has the data open, or that cannot be tested: stop the server"
