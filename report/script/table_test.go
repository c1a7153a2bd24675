//go:build unix

package script

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/steps/statetable"
	"github.com/lastwrite/lastwrite/fixtures"
)

const engineMocks = `
state=$PWD stage=1 mode=go which=1 me=1 base=1 phase=untouched yes=yes started=no waited=0 is_watching=no
first_stage=stop started_stage=join stepwise=no lacked_quorum=no forming_stop=0 unit_seen=down synced=yes size=1 expected_members=1
limited() { eval "$2"; }
sleep() { :; }
nodes() { :; }
failure_details() { :; }
select_probe() { false; }
`

// runEngine runs code with the functions of an engine, and returns its status and its output.
func runEngine(t *testing.T, uses features, code string) (status int, out string) {
	fixtures.Linux(t)
	cmd := exec.CommandContext(t.Context(), "sh")
	cmd.Stdin = strings.NewReader(strings.TrimSuffix(assemble(uses), "main \"$@\"\n") + engineMocks + code)
	cmd.Dir = t.TempDir()
	said, _ := cmd.CombinedOutput()
	assert.NotContains(t, string(said), "not found")
	return cmd.ProcessState.ExitCode(), strings.TrimSpace(string(said))
}

// A dash is a refusal.
const expectedTable = `
stage        down    changed failed  looping open    starting receiving running silent  isolated serving foreign unknown
stop         proceed -       -       -       proceed proceed  -         proceed halt    -        -       -       proceed
stop-running proceed -       -       -       proceed proceed  -         proceed halt    proceed  -       -       proceed
stop-serving proceed -       -       -       proceed proceed  -         proceed halt    proceed  proceed -       proceed
replace      proceed -       -       -       proceed proceed  proceed   proceed proceed proceed  proceed -       proceed
change       proceed -       -       -       wait    -        -         -       -       -        -       -       proceed
start        proceed -       -       -       wait    proceed  proceed   proceed proceed proceed  done    -       proceed
form         proceed -       -       halt    wait    wait     wait      proceed wait    wait     done    -       proceed
join         retry   -       retry   halt    wait    wait     wait      proceed wait    wait     done    -       proceed
serve        -       -       -       -       proceed proceed  proceed   proceed proceed recheck  done    -       proceed
finished     -       -       -       -       -       -        -         proceed -       -        done    -       proceed
watch        proceed proceed proceed proceed proceed proceed  proceed   proceed proceed proceed  proceed -       proceed
lost         proceed proceed proceed proceed proceed proceed  proceed   proceed proceed proceed  proceed proceed proceed`

// Each cell has its action in Go, where the typed steps read it, and ends the script's check as that action demands.
func TestEveryCellOfTheStateTable(t *testing.T) {
	rows := strings.Split(strings.TrimSpace(strings.ReplaceAll(expectedTable, " - ", " refuse ")), "\n")
	states := strings.Fields(rows[0])[1:]
	require.Len(t, states, len(statetable.States()))
	require.Len(t, rows[1:], len(statetable.Stages()))

	code := `stage='' phase=started
observe() { looks=$((looks + 1)); }
find_stage() { node_stage=$cell_stage; }
refine_state() { node_state=$cell_state; }
has_unexplained_changes() { false; }
replan() { exit 4; }
is_held() { true; }
release_holds() { hold=released; }
cell() (
	cell_stage=$1 cell_state=$2 looks=0 hold=held
	trap 'echo "$cell_stage $cell_state $reaction $? $looks $hold" >&5' EXIT
	check_member
) 5>&1 >/dev/null 2>&1
`
	endings := map[string]string{
		"proceed": "0 1 held", "wait": "0 1 held", "retry": "0 1 held", "done": "0 1 released",
		"halt": "1 1 held", "refuse": "4 1 held", "recheck": "4 31 held",
	}

	var calls, want []string
	for _, row := range rows[1:] {
		cells := strings.Fields(row)
		for i, action := range cells[1:] {
			assert.EqualValues(t, action, statetable.Stage(cells[0]).On(statetable.State(states[i])), "%s %s", cells[0], states[i])
			calls = append(calls, fmt.Sprintf("cell %s %s\n", cells[0], states[i]))
			want = append(want, strings.Join([]string{cells[0], states[i], action, endings[action]}, " "))
		}
	}

	for _, system := range []string{"galera", "cowsql", "manticore", "wesql"} {
		_, out := runEngine(t, onSystemd(system), code+strings.Join(calls, ""))
		assert.Equal(t, want, strings.Split(out, "\n"), system)
	}
}

func TestStagesAndStatesOfAHost(t *testing.T) {
	const host = `units=db protocol=galera expected_history=a history=a expected_position=5 position=5 member_state=Synced
services() { :; }; overwritten() { :; }; changed_files() { printf %s "$changed"; }; has_no_writes_of_its_own() { true; }
`
	const waiting, started = "seen=starting unit_seen=starting ", "phase=started started=yes "
	for setting, want := range map[string]string{
		"seen=down": "stop down", "seen=starting": "stop open", waiting: "stop starting", waiting + "ask_transfer=true": "stop receiving",

		"seen=down changed=f restart_limit=5":                                  "stop changed",
		"seen=down changed=f restart_limit=5 active=failed":                    "stop changed",
		"seen=down changed=f restart_limit=5 active=inactive was_starting=yes": "stop changed",
		"seen=down changed=f restart_limit=5 active=failed was_starting=yes":   "stop down",
		"seen=starting changed=f restart_limit=5":                              "stop changed",
		"seen=silent changed=f restart_limit=5":                                "stop changed",
		waiting + "changed=f":                                                  "stop changed",
		waiting + "changed=f restart_limit=5":                                  "stop starting",
		"phase=stopped seen=down changed=f restart_limit=5; : >was-running":    "change changed",

		"first_stage=start seen=serving unit_seen=running": "start serving",
		"first_stage=start seen=serving":                   "start foreign",

		started + "seen=down":                                              "join down",
		started + "seen=down changed=f":                                    "join changed",
		started + "seen=down changed=f is_watching=yes":                    "join failed",
		started + "seen=down changed=f is_watching=yes started_stage=form": "form changed",
		started + "seen=down changed=f is_watching=yes; : >served-1":       "serve changed",
		started + "seen=serving position=4":                                "join foreign",
		started + "seen=serving history=b":                                 "join foreign",
		started + "seen=serving size=3 most_members=2":                     "join foreign",
		started + "seen=isolated member_state=Inconsistent":                "join foreign",
		started + "seen=serving; : >finished":                              "finished serving",
	} {
		_, out := runEngine(t, onSystemd("galera"), host+setting+"; classify; echo $node_stage $node_state")
		assert.Equal(t, want, out, setting)
	}
}

func TestAWaitLastsWhileThereIsProgress(t *testing.T) {
	const transfer = `how=starts data=data seen=starting run=.; mkdir data
for idle in locate observe check_members require_running latest_log_line; do eval "$idle() { :; }"; done
sleep() { echo >>"data/$file"; waited=$((waited + 600)); }
await '[ $waited -gt 9000 ]'`
	for file, want := range map[string]int{"orders.ibd": 0, "db1.err": 1, "metadata1": 1} {
		status, out := runEngine(t, onSystemd("galera"), "file="+file+" "+transfer)
		assert.Equal(t, want, status, out)
	}
}

func TestARepeatedCheckSeesEveryChange(t *testing.T) {
	const checked = `data=.; echo 1 >'a b'; : >c; analyzed=$(sha256sum 'a b' c); changed_files; [ -s checked ] || echo no note; `
	for change, want := range map[string]string{"true": "", "echo 2 >'a b'": "a b", "rm c": "c", "mv 'a b' c; : >'a b'": "a b c"} {
		_, out := runEngine(t, onSystemd("galera"), checked+change+"; changed_files >first; echo $(changed_files)")
		assert.Equal(t, want, out, change)
	}
}

func TestAFailedEditEndsByItsCause(t *testing.T) {
	const edit = `run=. stage=2 assumed=true command_kind=''; : >output
revert_edit() { :; }; failure_details() { :; }
`
	const recovers = "command_kind=recovers analyzed_position=a:1; echo >output WSREP: Recovered position: "
	for setting, want := range map[string]int{
		"true": 1, "assumed=false": 4, "command_kind=recovers assumed=false": 4,
		"command_kind=recovers": 8, recovers + "a:1": 1, recovers + "a:2": 4, recovers + "a:-1": 4, recovers + "b:1": 4,
	} {
		status, out := runEngine(t, onSystemd("galera"), edit+setting+"; edit_failed failed")
		assert.Equal(t, want, status, "%s: %s", setting, out)
	}
}
