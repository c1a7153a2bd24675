//go:build unix

package script

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"
)

// statusOf runs the parts of a Galera script with mocks, and returns the exit status.
func statusOf(t *testing.T, place, code string) int {
	uses := features{place: true, "galera": true, "forms": true, "listed_users": true, "protocol": true, "containers": place == "hosts"}
	uses["live_nodes"] = place == "hosts"
	text := ""
	for _, part := range []string{"engine", "steps", "server", "galera", "galera_hosts", "pacemaker", "live_nodes", place} {
		text += selectLines(source(part), uses)
	}

	const mocks = `
state=$PWD stage=1 which=1 me=1 base=1 protocol=galera ask_sql=client phase=untouched yes=yes started=no
limited() { eval "$2"; }
failure_details() { :; }
`
	cmd := exec.CommandContext(t.Context(), "sh", "-c", text+mocks+code)
	cmd.Dir = t.TempDir()
	out, _ := cmd.CombinedOutput()
	assert.NotContains(t, string(out), "not found")
	return cmd.ProcessState.ExitCode()
}

func TestTheServerOfAReadyPodDecides(t *testing.T) {
	for client, status := range map[string]int{
		"! echo ERROR 2002": 0, "echo wsrep_cluster_status non-Primary": 0, "echo wsrep_cluster_status Primary": 4, "! echo Forbidden": 1,
	} {
		assert.Equal(t, status, statusOf(t, "pods", "client() { "+client+"; }; now='db-0 0: True' server='echo $now'; require_idle_pod"), client)
	}
}

func TestNoWaitForAServerThatKeepsExiting(t *testing.T) {
	const started = "phase=started seen=starting; "
	for pod, status := range map[string]int{"db-0 1:Error False": 0, "db-0 4: False": 0, "db-0 3:Error False": 1, "db-0 12:CrashLoopBackOff False": 1} {
		assert.Equal(t, status, statusOf(t, "pods", started+"listed='"+pod+"'; reject_crashing_pod"), pod)
	}

	const engine = "engine=count; containers() { echo c; }; count() { echo $n; }; "
	for counts, status := range map[string]int{"7 7 8": 0, "0 1 2": 1} {
		assert.Equal(t, status, statusOf(t, "hosts", started+engine+"for n in "+counts+"; do reject_restart_loop; done"), counts)
	}
}

func TestOnlyTheZeroUUIDIsStoppedWhileItServes(t *testing.T) {
	const zero = "history=00000000-0000-0000-0000-000000000000"
	for setting, status := range map[string]int{zero: 0, "history=": 0, "history=66e38578": 4, zero + "; touch settled": 4, zero + " live_nodes=2": 4} {
		assert.Equal(t, status, statusOf(t, "hosts", "live_nodes=1 seen=serving "+setting+"; require_not_serving"), setting)
	}
}

func TestUnequalRowsNeedAnAnswerBeforeTheStop(t *testing.T) {
	const mocks = `called() { :; }; as_root() { [ "${2%% *}" != test ]; }; require_assumptions() { :; }; record_comparison() { :; }
require_yes() { exit 5; }; read_rows() { :; }; rows_summary='Rows compared'; `
	for result, status := range map[string]int{":": 0, "differences=t": 5, "unfinished=t": 5, "rows_summary='No rows'": 5} {
		assert.Equal(t, status, statusOf(t, "hosts", mocks+result+"; require_equal_rows"), result)
	}
}

func TestPacemakerStartsOnlyForTheBootstrap(t *testing.T) {
	const off = `pcs() { :; }; crm_resource() { return 102; }; crm_node() { echo 1; }; systemctl() { echo LoadState=$unit; touch $1; }; `
	assert.Equal(t, 1, statusOf(t, "hosts", off+"unit=masked; require_manager"))
	assert.Zero(t, statusOf(t, "hosts", off+"unit=loaded; require_manager; [ ! -f start ] && how=forms && start_manager && [ -f start ]"))
}

func TestTheComparisonReplacesOnlyItsOwnStep(t *testing.T) {
	const plan = `show_step() { mode=show mine=yes; at=1; run compares </dev/null; at=2; run stops </dev/null; }; shown=yes; `
	for stage, status := range map[string]int{"1": 0, "2": 1} {
		assert.Equal(t, status, statusOf(t, "hosts", plan+"stage="+stage+"; is_comparison_step"), stage)
	}
}
