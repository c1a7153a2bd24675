//go:build unix

package script

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

const recoveringUnit = `units=mariadb.service unit_recovers=yes bootstrap='' analyzed_position=ab-12:49 self=db1
systemctl() { say InvocationID=1; }
journalctl() { say "$journal"; }
journal='WSREP: Recovered position ab-12:49'
`

func TestTheUnitRecoversOnlyFilesThatAreAsAnalyzed(t *testing.T) {
	for change, isLeft := range map[string]bool{
		"true":                      true,
		"unit_recovers=no":          false,
		"bootstrap=1":               false,
		`: >"$state.unconfirmed"`:   false,
		`say 1 >"$state.rewritten"`: false,
		"journal=''":                false,
	} {
		status, _ := runEngine(t, onSystemd("galera"), recoveringUnit+"mkdir notes; state=$PWD/notes; "+change+"; leave_recovery_to_unit")
		assert.Equal(t, isLeft, status == 0, change)
	}
}

func TestThePositionOfTheUnitIsTestedAfterItsStart(t *testing.T) {
	for line, want := range map[string]int{
		"WSREP: Recovered position ab-12:49":  0,
		"WSREP: Recovered position ab-12:48":  4,
		"WSREP: Recovered position: cd-34:49": 4,
		"the journal was rotated":             0,
	} {
		status, out := runEngine(t, onSystemd("galera"), recoveringUnit+"leave_recovery_to_unit; journal='"+line+"'; confirm_start_position")
		assert.Equal(t, want, status, out)
	}
}

func TestOnlyADaemonWithoutAQuorumIsKilledAtOnce(t *testing.T) {
	const node = `relay='' was_starting=no
services() { say incus.service; }
systemctl() { case $1 in show) say "$3=active" ;; *) say "ran $1" ;; esac; }
`
	for daemon, isKilled := range map[string]bool{
		"lacked_quorum=yes seen=isolated": true,
		"lacked_quorum=no seen=isolated":  false,
		"lacked_quorum=yes seen=serving":  false,
		"lacked_quorum=yes seen=silent":   false,
	} {
		_, out := runEngine(t, onSystemd("cowsql"), node+daemon+"; stop_hung_units")
		if isKilled {
			assert.Contains(t, out, "ran stop\nran kill", daemon)
		} else {
			assert.Empty(t, out, daemon)
		}
	}
}
