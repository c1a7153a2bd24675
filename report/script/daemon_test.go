//go:build unix

package script

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

const stopWithStatus = `
stop() { echo "stopped $1"; exit; }
failure_details() { :; }
`

func TestAStartingIncusGetsNoSQL(t *testing.T) {
	node := source("incus") + stopWithStatus + `units=incus.service protocol=incus ask_sql=true ask_members='incus cluster list' expected_members=1
systemctl() { case $3 in Id) echo incus.service ;; ActiveState) echo activating ;; SubState) echo start-post ;; MainPID) echo "$pid" ;; esac; }
`
	for daemon, want := range map[string]string{
		"pid=7; incus() { false; }": "starting",
		"pid=7; incus() { true; }":  "serving",
		"pid=0; incus() { true; }":  "starting stopped 1",
	} {
		assert.Equal(t, want, observation(t, node+daemon, "$seen $(require_daemon)"), daemon)
	}
}

func TestASnapServesOnlyWithAnAnswer(t *testing.T) {
	node := source("snap_client") + stopWithStatus + `ask_running='snap services microk8s' protocol=snap_client
snap() { echo active; }
systemctl() { say "ActiveState=${active:-active}" NRestarts=5; }
`
	for daemon, want := range map[string]string{
		"ask_sql=true":                     "serving",
		"ask_sql=false":                    "isolated",
		"ask_sql=false active=failed":      "isolated stopped 1",
		"ask_sql=false earlier_restarts=3": "isolated stopped 1",
	} {
		assert.Equal(t, want, observation(t, node+daemon, "$seen $(require_snap_daemon)"), daemon)
	}
}
