package recovery

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/internal/shell"
)

// Each test here passes only on a positive answer. A query that fails, prints nothing or is translated proves no stop.

// stoppedGuard holds if the server neither runs nor starts.
func (h *Host) stoppedGuard(refusal string) Guard {
	g := Guard{about: aboutServer, refusal: refusal}
	switch {
	case h.HasUnit() && h.Service.StopBootstrap != "": // no unit shows a server that the init script has bootstrapped
		g.code = shell.And(h.isStopped(), (&composer{}).test(h.unusedGuard()))
	case !h.isStopped().IsEmpty():
		g.code = h.isStopped()
	case h.users() != "": // another engine, such as a rootless one, would list no container either
		isInUse := shell.Cmd(`[ -n "$(` + h.engine() + ` ps -aq && ` + h.engine() + ` images -q)" ]`)
		g.code = shell.And(listsNothing(shell.Cmd(h.users())), isInUse)
	case h.Remote(): // nor has another cluster or namespace the pod
		hasClaim := shell.Pipe(shell.Cmd(h.kubectl()+Line(" get pvc %s -o name", h.claim().volume())), shell.Cmd("grep -q ."))
		g.code = shell.And(listsNothing(shell.Cmd(h.kubectl()+Line(" get pod %s", h.claim().pod), "--ignore-not-found -o name")), hasClaim)
	case h.engine() != "":
		g.code = shell.Pipe(shell.Cmd(h.engine()+Line(" inspect -f '{{.State.Running}}' %s", containerName(h))), shell.Cmd("grep -qx false"))
	default:
		return h.unusedGuard()
	}
	return g
}

// unusedGuard holds if the list of open files has the headings of processes, and no file of the data directory.
func (h *Host) unusedGuard() Guard {
	return Guard{
		about: aboutServer, refusal: "a process has the data open: stop the server",
		before: `ls -l /proc/*/fd 2>/dev/null | grep -oF -e fd: -e "> $(cd -P `, file: cmp.Or(h.Live, h.Data), after: ` 2>&- && pwd || echo -)/"`,
		filter: shell.Cmd("uniq | paste -s - | grep -qx fd:"),
	}
}

// listsNothing holds if a query succeeds without output.
func listsNothing(query shell.Code) shell.Code {
	return shell.AndFilled(shell.Capture("up", query), shell.Cmd(`[ -z "$up" ]`))
}

// isStopped is the test of the host's service manager, empty if it has none.
func (h *Host) isStopped() shell.Code {
	switch {
	case h.HasUnit() && strings.Contains(h.Service.Sockets, bootstrapUnit):
		// A host without that unit shows it as inactive, which is right for this one.
		isNotBootstrapped := shell.Pipe(shell.Cmd("systemctl show -p ActiveState "+bootstrapUnit), shell.Cmd(isInactive))
		return shell.And(isUnitStopped(h.Service.Unit), isNotBootstrapped)
	case h.HasUnit():
		return isUnitStopped(h.Service.Unit)
	case h.traits().hasSnaps && h.Service.Snap != "":
		// snap translates the states by LC_MESSAGES or LANG, and ignores LC_ALL (canonical/snapd i18n/i18n.go, localeFromEnv).
		return shell.Pipe(shell.Cmd("LC_MESSAGES=C snap services "+h.Service.Snap), shell.Cmd(allServicesInactive))
	}
	return shell.Code{}
}

const (
	isInactive          = "grep -qE 'State=(inactive|failed)'"
	allServicesInactive = "awk 'NR > 1 { print $3 }' | uniq | paste -s - | grep -qx inactive"
)

// isUnitStopped fails for a unit that does not exist: it is inactive too, while the server may run under another one.
// is-active of old releases answers alike for an unloaded unit and a failed call (systemd src/systemctl/systemctl.c, check_one_unit).
func isUnitStopped(unit string) shell.Code {
	return shell.Pipe(shell.Cmd("systemctl show -p ActiveState "+unit+" -p LoadState"), shell.Cmd("paste -s - | grep -v not-found | "+isInactive))
}
