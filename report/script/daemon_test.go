//go:build unix

package script

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

const afterItsStart = "\nphase=started started=yes; observe; classify; echo $seen $reaction"

func TestAStartingIncusGetsNoSQL(t *testing.T) {
	const node = `units=incus.service protocol=incus ask_sql=true ask_members='incus cluster list'
systemctl() { case $3 in Id) echo Id=incus.service ;; ActiveState) echo activating ;; SubState) echo start-post ;; MainPID) echo "$pid" ;; esac; }
`
	for daemon, want := range map[string]string{
		"pid=7; incus() { false; }": "starting wait",
		"pid=7; incus() { true; }":  "serving done",
		"pid=0; incus() { true; }":  "starting retry",
	} {
		_, out := runEngine(t, onSystemd("cowsql"), node+daemon+afterItsStart)
		assert.Equal(t, want, out, daemon)
	}
}

func TestASnapServesOnlyWithAnAnswer(t *testing.T) {
	const node = `snap_name=microk8s ask_running='snap services microk8s' protocol=snap_client
snap() { say Service 'db enabled active'; }
systemctl() { say "ActiveState=${active:-active}" NRestarts=5; }
`
	uses := engineFeatures("cowsql", []analyze.Site{{Probe: &analyze.Probe{Running: "snap", Protocol: "snap_client"}}})
	for daemon, want := range map[string]string{
		"ask_sql=true":                    "serving done",
		"ask_sql=false":                   "isolated wait",
		"ask_sql=false active=failed":     "isolated retry",
		"ask_sql=false restarts_before=3": "isolated halt",

		"ask_sql=false restarts_before=3 expected_members=3 snap_name=microceph.daemon": "isolated wait",
	} {
		_, out := runEngine(t, uses, node+daemon+afterItsStart)
		assert.Equal(t, want, out, daemon)
	}
}

func TestASnapThatStaysDisabledIsNamed(t *testing.T) {
	uses := engineFeatures("cowsql", []analyze.Site{{Probe: &analyze.Probe{Running: "snap", Protocol: "snap_client"}}})
	const node = "snap_name=lxd ask_running='snap services lxd'; " +
		"snap() { say Service 'lxd.user-daemon disabled inactive' \"lxd.daemon $state_of active\"; }\n"

	_, out := runEngine(t, uses, node+"state_of=disabled; note_disabled_snap")
	assert.Contains(t, out, "snap start --enable lxd")
	_, out = runEngine(t, uses, node+"state_of=enabled; note_disabled_snap")
	assert.Empty(t, out)
}

func TestTheEndOfADaemonExplainsOnlyFilesWithoutEntries(t *testing.T) {
	const node = `data=. analyzed=$(say '0 db.bin' '0 metadata1' '0 open-1' "$(head -c 16384 /dev/zero | sha256sum | cut -c 1-64) open-2"); `
	for setting, want := range map[string]string{
		"true":                          "db.bin metadata1 open-1 open-2",
		"phase=stopped":                 "metadata1 open-1 open-2",
		"lacked_quorum=yes":             "metadata1 open-1",
		"lacked_quorum=yes; : >005-009": "metadata1 open-1 open-2",
		"lacked_quorum=yes; : >open-2":  "metadata1 open-1 open-2",
	} {
		_, out := runEngine(t, onSystemd("cowsql"), node+setting+"; echo $(changed_files)")
		assert.Equal(t, want, out, setting)
	}
}
