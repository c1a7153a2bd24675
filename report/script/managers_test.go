//go:build unix

package script

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// statusOf runs code with the engine of Galera in pods or on hosts, and returns the exit status.
func statusOf(t *testing.T, place, code string) int {
	site := analyze.Site{Kind: "pacemaker", Probe: &analyze.Probe{Engine: "docker"}}
	if place == "pods" {
		site = analyze.Site{Volume: &analyze.Volume{}}
	}

	status, _ := runEngine(t, engineFeatures("galera", []analyze.Site{site}), "protocol=galera ask_sql=client forms=yes\n"+code)
	return status
}

func TestTheServerOfAReadyPodDecides(t *testing.T) {
	for client, status := range map[string]int{
		"! echo ERROR 2002": 0, "echo wsrep_cluster_status non-Primary": 0, "echo wsrep_cluster_status Primary": 4, "! echo Forbidden": 1,
	} {
		assert.Equal(t, status, statusOf(t, "pods", "client() { "+client+"; }; now='db-0 0: True' server='echo $now'; require_idle_pod"), client)
	}
}

func TestNoWaitForAServerThatKeepsExiting(t *testing.T) {
	const started = "observe() { :; }; phase=started started=yes seen=starting stage=; "
	for pod, status := range map[string]int{"db-0 1:Error False": 0, "db-0 4: False": 0, "db-0 3:Error False": 1, "db-0 12:CrashLoopBackOff False": 1} {
		assert.Equal(t, status, statusOf(t, "pods", started+"listed='"+pod+"'; check_member"), pod)
	}

	const engine = "engine=count; containers() { echo c; }; count() { echo $n; }; "
	for counts, status := range map[string]int{"7 7 8": 0, "0 1 2": 1} {
		assert.Equal(t, status, statusOf(t, "hosts", started+engine+"for n in "+counts+"; do check_member; done"), counts)
	}
}

func TestOnlyTheZeroUUIDIsStoppedWhileItServes(t *testing.T) {
	const zero = "history=00000000-0000-0000-0000-000000000000"
	for setting, status := range map[string]int{zero: 0, "history=": 0, "history=66e38578": 4, zero + " phase=stopped; touch settled": 4, zero + " first_stage=stop": 4} {
		assert.Equal(t, status, statusOf(t, "hosts", "observe() { :; }; server=ps first_stage=stop-serving seen=serving "+setting+"; check_member"), setting)
	}
}

func TestUnequalRowsNeedAnAnswerBeforeTheStop(t *testing.T) {
	const mocks = `called() { :; }; as_root() { [ "${2%% *}" != test ]; }; require_assumptions() { :; }; record_comparison() { :; }
require_yes() { exit 5; }; read_rows() { :; }; equal_tables=t; `
	for result, status := range map[string]int{":": 0, "differences=t": 5, "unfinished=t": 5, "equal_tables=": 5} {
		assert.Equal(t, status, statusOf(t, "hosts", mocks+result+"; require_equal_rows"), result)
	}
}

func TestPacemakerStartsOnlyForTheBootstrap(t *testing.T) {
	const off = `pcs() { :; }; crm_resource() { return 102; }; crm_node() { echo 1; }; systemctl() { echo LoadState=$unit; touch $1; }; `
	assert.Equal(t, 1, statusOf(t, "hosts", off+"unit=masked; require_manager"))
	assert.Zero(t, statusOf(t, "hosts", off+"unit=loaded; require_manager; [ ! -f start ] && how=forms && start_manager && [ -f start ]"))
}

func TestTheComparisonReplacesOnlyItsOwnStep(t *testing.T) {
	const plan = `require_equal_rows() { exit 0; }; stage_on() { exit 1; }; show_step() { :; }; select_step() { those=1; }; everyone=1 comparison_steps="1 3" `
	for step, status := range map[string]int{"1": 0, "2": 1, "3": 0} {
		assert.Equal(t, status, statusOf(t, "hosts", plan+"current="+step+"; step_everywhere"), step)
	}
}

func TestEveryExitNamesTheSuspension(t *testing.T) {
	pod := recovery.NewHost("db-1", "mariadb", "storage-db-1", "", "")
	site := recovery.Commands([]recovery.Action{{Op: recovery.Bootstrap, Host: pod}})[0].Work.Sites[0]
	setup := "ask_leftovers=" + recovery.Quote(site.Probe.Leftovers) + `
kubectl() { printf "MariaDB$suspend"; }
keep=$PWD id=x; mkdir -p x/pods; reach; `

	for _, end := range []string{"stop 4 refused", "begin_run; stop 1 failed", "begin_run; kill -TERM $$", "begin_run"} {
		for suspend, warns := range map[string]bool{"true": true, "false": false} {
			_, out := runEngine(t, engineFeatures("galera", []analyze.Site{site}), "exec 3</dev/null; suspend="+suspend+"\n"+setup+end)
			assert.Equal(t, warns, strings.Contains(out, " resume-operator"), "%s: %s", end, out)
		}
	}
}

func TestTheOperatorIsResumedOnlyBesideAServingPod(t *testing.T) {
	pod := recovery.NewHost("db-1", "mariadb", "storage-db-1", "", "")
	site := recovery.Commands([]recovery.Action{{Op: recovery.Bootstrap, Host: pod}})[0].Work.Sites[0]
	assert.Contains(t, site.Probe.ResumeOperator, `"suspend":false`)

	const setup = `state=$PWD me=1; locate() { :; }; observe() { :; }; trap 'ls handed-over' EXIT; `
	for settings, isResumed := range map[string]bool{
		"seen=serving operator_resumption=true":  true,
		"seen=serving operator_resumption=false": false,
		"seen=starting operator_resumption=true": false,
		"seen=serving operator_resumption=":      false,
	} {
		status, out := runEngine(t, engineFeatures("galera", []analyze.Site{site}), setup+settings+"; resume_operator")
		assert.Equal(t, isResumed, status == 0, settings)
		assert.Equal(t, isResumed, strings.HasSuffix(strings.TrimSpace(out), "\nhanded-over"), "%s: %s", settings, out)
	}
}

func TestAScriptSupersedesTheRunsThatItsAnalysisKnew(t *testing.T) {
	for known, isNamed := range map[string]bool{"": true, "ab": true, "cd ab12": false} {
		code := "other_run='sh /keep/recover-ab12.sh' superseded='" + known + "'; forget_superseded_run; show_other_run"
		_, out := runEngine(t, engineFeatures("galera", nil), code)
		assert.Equal(t, isNamed, strings.Contains(out, "ab12"), known)
	}
}

func TestUntestedStepsAreAskedOneByOne(t *testing.T) {
	const code = "show_plan() { :; }; show_other_run() { :; }; ask() { answer=''; }; stepwise=no loses=no; approve; asks_each"
	for settings, asks := range map[string]bool{"is_untested=yes yes=no": true, "is_untested=yes yes=yes": false, "is_untested=no yes=no": false} {
		status, out := runEngine(t, engineFeatures("galera", nil), settings+"; "+code)
		assert.Equal(t, asks, status == 0, settings)
		assert.Equal(t, asks, strings.Contains(out, "untested"), settings)
	}
}
