//go:build unix

package script

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// observation runs observe after the settings and the mocks of a node, and returns a line that a shell expands.
func observation(t *testing.T, node, result string) string {
	const rest = `
units='' server='' ask_running='' protocol='' data='' engine='' which=1
say() { printf '%s\n' "$@"; }
limited() { eval "$2"; }
is_managed() { false; }
observe_processes() { :; }
select_probe() { false; }
refuses_login() { false; }
require_login() { :; }
`
	code := source("server") + source("systemd") + source("snap") + source("containers") + source("galera") + source("password") + rest + node + "\nobserve\necho " + result
	out, err := exec.CommandContext(t.Context(), "sh", "-c", code).Output()
	require.NoError(t, err)
	return strings.TrimSpace(string(out))
}

func TestAFailedQueryDoesNotCountAsDown(t *testing.T) {
	for setting, answer := range map[string]string{
		"units=mariadb; systemctl() ":      `case $3 in Id) echo Id=mariadb.service ;; ActiveState) echo ActiveState=inactive ;; esac`,
		"server='docker ps'; docker() ":    "true",
		"server='kubectl get'; kubectl() ": "true",
		"ask_running='snap list'; snap() ": "say Service 'db enabled inactive'",
	} {
		assert.Equal(t, "down", observation(t, setting+"{ "+answer+"; }", "$seen"), setting)
		assert.Equal(t, "silent", observation(t, setting+"{ false; }", "$seen"), setting)
	}
}

func TestAJoinerUnderTheZeroUUIDKnowsItsMembers(t *testing.T) {
	const node = `server='echo db1' protocol=galera ask_sql=status
status() { say 'wsrep_cluster_size 0' 'wsrep_cluster_status Primary' 'wsrep_local_state_comment Synced' 'wsrep_incoming_addresses a:0,b:0,c:0'; }`
	assert.Equal(t, "serving 3", observation(t, node, "$seen $size"))
}

// The refusal was recorded from the temporary server of the official image.
func TestOnlyAStartedJoinerMayRefuseTheLoginForAWhile(t *testing.T) {
	const node = `server='echo db-0' protocol=galera ask_sql=status yes=yes slept=0
sleep() { slept=$((slept + $1)); }
refuses_login() { [ "$query_result" -ne 0 ]; }
status() {
	[ $slept -ge $setup ] || ! say "ERROR 1045 (28000): Access denied for user 'root'@'localhost' (using password: YES)" || return
	say 'wsrep_cluster_size 3' 'wsrep_cluster_status Primary' 'wsrep_local_state_comment Synced'
}
`
	for settings, want := range map[string]string{
		"base=2 phase=started setup=6":   "serving 6",
		"base=2 phase=started setup=999": "silent 120",
		"base=1 phase=started setup=6":   "silent 0",
		"base=2 phase=untouched setup=6": "silent 0",
	} {
		assert.Equal(t, want, observation(t, node+settings, "$seen $slept"), settings)
	}
}
