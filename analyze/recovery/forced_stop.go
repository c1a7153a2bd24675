package recovery

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/statetable"
)

// StopStuck returns the stop of a server whose start has failed or hangs, and whose unit is still busy with it.
func StopStuck(h *Host) Action {
	return Action{Op: Stop, Host: h, Force: true, Why: "do this on no other node. A start that is stuck may ignore the stop, and is then killed"}
}

// UnlessJoining makes the stop of a Galera unit fail if the server has joined, or receives a transfer, since it was observed.
// The unit becomes active once the server has joined (MariaDB support-files/mariadb.service.in, Type=notify).
func UnlessJoining(stop Action, seen *analyze.Observation) Action {
	if !stop.Host.HasUnit() {
		return stop
	}

	unit, facts := stop.Host.Service.Unit, cmp.Or(seen.Facts, &nodestate.Facts{})
	tests := map[statetable.State]shell.Code{statetable.Receiving: shell.Cmd(transferTest(facts))}
	if facts.Transfer.IsConnected() { // that of the failed start; only a new start counts
		isStarting := shell.Cmd(Line("! systemctl is-active %s | grep -qxE 'active|inactive|failed|deactivating'", unit))
		tests[statetable.Receiving] = shell.Group(shell.And(isStarting, tests[statetable.Receiving]))
	}
	if facts.Manager == nil || facts.Manager.State != nodestate.Active {
		tests[statetable.Serving] = shell.Cmd(Line("! systemctl is-active %s | grep -qxE 'inactive|failed|(de)?activating'", unit))
	}

	stop.Code = shell.Code{}
	for _, state := range statetable.States() {
		if test, isKnown := tests[state]; isKnown && statetable.StopRunning.Forbids(state) {
			stop.Code = shell.Or(test, stop.Code)
		}
	}
	return stop
}

// NewTransferTest returns a line that succeeds while a Galera host receives a transfer that the analysis did not see, "" if no line can tell.
// It also succeeds if ss does not answer.
func (r Role) NewTransferTest() string {
	facts := cmp.Or(r.Observed.Facts, &nodestate.Facts{})
	if r.system != "galera" || facts.Transfer.IsConnected() {
		return ""
	}
	return transferTest(facts)
}

func transferTest(facts *nodestate.Facts) string {
	ports := "sport = :4444"
	if awaitsSST := facts.Transfer != nil; !awaitsSST { // the donor connects for the IST even if the SST is stuck
		ports += " or sport = :4568"
	}

	// Only the heading may remain. A connection that no process has accepted has no pid.
	return "! ss -tnp " + ports + " | grep -E '^St|ESTAB.*pid=' | tail -1 | grep -q ^St"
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
	return guarded(line, refusal{when: a.Code, message: "STOP: it has joined or receives data, or a test failed; analyze again"})
}

// forcedStop kills a server that does not react to a stop. The instances of Incus and LXD must survive that.
func (s Service) forcedStop(stop string) shell.Code {
	kill := shell.Cmd("systemctl kill " + prose.If(s.Waits, "--kill-who=main ") + "-s KILL " + s.Unit)
	return shell.Or(shell.Cmd("timeout 20 "+stop), shell.Group(shell.Seq(kill, shell.Cmd(stop))))
}
