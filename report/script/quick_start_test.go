//go:build unix

package script

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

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
