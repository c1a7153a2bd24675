package recovery

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// StopStuck returns the stop of a server whose start has failed or hangs, and whose unit is still busy with it.
func StopStuck(h *Host) Action {
	return Action{Op: Stop, Host: h, Force: true, Why: "do this on this node only. A start that is stuck may ignore the stop, and is then killed"}
}

// UnlessJoining makes the stop of a Galera unit fail if the server has joined, or receives a transfer, since it was observed.
// The unit becomes active once the server has joined (MariaDB support-files/mariadb.service.in, Type=notify).
func UnlessJoining(stop Action, seen *analyze.Observation) Action {
	if !stop.Host.HasUnit() {
		return stop
	}
	facts := cmp.Or(seen.Facts, &nodestate.Facts{})
	ports := "sport = :4444"
	if awaitsSST := facts.Transfer != nil; !awaitsSST { // the donor connects for the IST even if the SST is stuck
		ports += " or sport = :4568"
	}
	stop.Code = shell.Cmd("ss -tnp " + ports + " | grep -q 'ESTAB.*pid='") // a connection that nobody has accepted has no process
	if facts.Transfer.IsConnected() {                                      // that of the failed start; only a new start counts
		stop.Code = shell.Group(shell.And(shell.Cmd(Line("systemctl is-active %s | grep -qx activating", stop.Host.Service.Unit)), stop.Code))
	}
	if facts.Manager == nil || facts.Manager.State != nodestate.Active {
		stop.Code = shell.Or(shell.Cmd(Line("systemctl -q is-active %s", stop.Host.Service.Unit)), stop.Code)
	}
	return stop
}

// stopLine completes the command that stops a unit.
func (s Service) stopLine(a instruction, stop string) shell.Code {
	line := shell.And(shell.Cmd(stop), shell.Cmd(s.StopBootstrap))
	if a.Force {
		line = s.forcedStop(stop)
	}
	if a.Code.IsEmpty() {
		return line
	}
	return guarded(line, refusal{when: a.Code, message: "STOP: it has joined or receives data; analyze again"})
}

// forcedStop kills a server that does not react to a stop. The instances of Incus and LXD must survive that.
func (s Service) forcedStop(stop string) shell.Code {
	kill := shell.Cmd("systemctl kill " + prose.If(s.Waits, "--kill-who=main ") + "-s KILL " + s.Unit)
	return shell.Or(shell.Cmd("timeout 20 "+stop), shell.Group(shell.Seq(kill, shell.Cmd(stop))))
}
