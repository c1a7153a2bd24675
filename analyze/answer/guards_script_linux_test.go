package answer

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/analyze/steps/tableread"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const scriptDir = "../../report/script/engine/"

// scriptState is that of a script before its first step.
const scriptState = `
state=. stage=1 mode=go which=1 me=1 all_nodes=1 phase=untouched started=no yes=yes expected_members=1 lacked_quorum=no
peer_check=yes space_check=yes
locate() { :; }; note() { :; }; select_probe() { false; }; limited() { line=$2; shift 2; eval "$line"; }
`

var partMarker = regexp.MustCompile(`(?m)^#\[if ([\w !|]+)\]\n(?s:.*?)^#\[end\]\n|^.* #\[([\w !|]+)\]\n`)

// scriptParts returns the code of recover.sh for some features, as package script selects it.
func scriptParts(t *testing.T, features string) (code string) {
	uses := strings.Fields("engine other_runs steps server files password protocol " + features)
	for _, part := range uses {
		text, err := os.ReadFile(scriptDir + part + ".sh")
		require.True(t, err == nil || part == "protocol", "%v", err)
		code += string(text)
	}

	holds := func(term string) bool {
		name, isNegated := strings.CutPrefix(term, "!")
		return slices.Contains(uses, name) != isNegated
	}
	fails := func(terms string) bool { return !slices.ContainsFunc(strings.Split(terms, "|"), holds) }
	for range 2 { // blocks, and then the lines in them
		code = partMarker.ReplaceAllStringFunc(code, func(lines string) string {
			m := partMarker.FindStringSubmatch(lines)
			return prose.If(!slices.ContainsFunc(strings.Fields(m[1]+m[2]), fails), "%s", strings.TrimPrefix(lines, "#[if "+m[1]+"]"))
		})
	}
	return code + step.SpaceFunction() + scriptState
}

func scriptGuards(t *testing.T) []guardCase {
	row := func(covers, features, code string, programs mocks) guardCase {
		return guardCase{covers: covers, code: scriptParts(t, features) + code, mocks: programs}
	}

	// These are the states in which the table lets a step stop the server, or change its files.
	const isIdle = `; observe; case $seen in down | starting | isolated | unknown) ;; *) false ;; esac`
	const isActive = `units=db ask_sql='client "$1"' ask_members=client protocol=x; observe_units() { seen=running unit_seen=running; }; unit_property() { :; }`
	const inContainer = `server='echo db' ask_sql=client protocol=galera`
	const noSocket = `either 'ERROR 2002' 'wsrep_cluster_status Primary\nwsrep_cluster_size 3'; [ "$HARM" ]`
	const noLeader = `either 'Error: no leader' 3; [ "$HARM" ]`
	docker := "engine=podman server=" + recovery.Quote(recovery.OnPodman.Users("db"))
	pod := "protocol=galera ask_sql='kubectl exec' server=" + recovery.Quote(guardHostOf("mariadb", "data-db-1", "").Volume().Server)

	alone := row("galera_hosts.sh:require_alone", "galera_hosts", `timeout() { shift; "$@"; }; units=db ask_peers=my_print_defaults; require_alone`,
		mocks{"my_print_defaults": "echo --wsrep_cluster_address=gcomm://n2", "bash": `[ "$HARM" ]`})
	alone.isAnswer = "bash/denied" // status 1 is a refused connection

	instance := row("systemd.sh:require_package_unit", "systemd", "units=db unit_dir=. data=/srv/db analyzed=yes; require_package_unit",
		mocks{"systemctl": "echo mariadb@a.service loaded active running", "my_print_defaults": "either --datadir=/srv/a --datadir=/srv/db"})
	instance.isAnswer = "systemctl/empty systemctl/unexpected" // it lists no instance

	unchanged := row("files.sh:unchanged", "", `data=data analyzed="$(read -r sum _ <sum; echo "$sum") f"; unchanged`, nil)
	unchanged.files, unchanged.unneeded = "echo a | sha256sum >sum; either a b >data/f", "grep"

	ownRestore := row("restore.sh:require_own_restore", "restore", "keep=. id=1; select_work() { work=.; }; require_own_restore", nil)
	ownRestore.files = `mkdir -p 2/1; : >emptied; : >2/1/edited; [ "$HARM" ] || : >2/1/finished`

	// Only the programs that compute digests are run. For the others it is enough that they exist.
	tools := row("files.sh:require_tools", "hosts", "require_tools", mocks{"sha256sum": `sha256sum | if [ -z "$HARM" ]; then cat; fi`})

	const isReadable = `either 'a.t\t7' 'a.t\tNULL'`
	readsTables := "called() { :; }; select_probe() { :; }; sh() { client; }; ask_sql=client read_tables_verdict=" + recovery.Quote(tableread.Verdict)
	newData := row("galera_unreadable.sh:require_new_data_readable", "galera_unreadable",
		readsTables+`; locate() { :; }; observe() { :; }; launched=1 replaced_nodes=1 seen=serving agreed_list='' earlier_originals=''
			require_new_data_readable`, mocks{"client": isReadable})
	marked := row("galera_unreadable.sh:require_readable_rows", "galera_unreadable differences",
		readsTables+"; rm() { :; }; : >unreadable-1; require_readable_rows", mocks{"client": isReadable})
	newData.isAnswer = "awk/empty awk/unexpected" // its status is the verdict
	marked.isAnswer = newData.isAnswer

	unmarked := row("galera_unreadable.sh:require_no_unreadable_table", "galera_unreadable", "called() { :; }; require_no_unreadable_table", nil)
	unmarked.files = `[ -z "$HARM" ] || : >unreadable-2`

	return []guardCase{
		alone, instance, unchanged, ownRestore, tools, newData, marked, unmarked,
		row("galera_pods.sh:require_analyzed_seqno", "galera_pods",
			`: >"$state.unconfirmed"; rm() { :; }; restore_files() { :; }; restart_limit=7; require_analyzed_seqno "$(server)"`, mocks{"server": "either 7 8"}),
		row("survey.sh:require_assumptions", "survey fields", `: >survey-1; scratch=.; there() { ssh; }; called() { :; }; sed() { :; }
			trap 'PATH=$UTILITIES rm -f surprises' EXIT; require_assumptions 1`, mocks{"ssh": `echo @field state down; [ -z "$HARM" ]`}),
		row("galera_joiners.sh:require_space", "pods galera_joiners", "data=data needed_mib=5; stop_alone() { exit 1; }; overwritten() { :; }\n"+
			"can_transfer_in_place() { false; }; require_space; startable", mocks{"df": spaceAnswer}), // as in ready_to_start
		row("server.sh:observe systemd.sh:observe_units", "hosts systemd", "units=db"+isIdle, mocks{"systemctl": unitAnswer}),
		row("snap.sh:observe_snap", "hosts snap", "ask_running='snap services x'"+isIdle, mocks{"snap": snapAnswer}),
		row("login.sh:observe_processes", "hosts login", "data=data"+isIdle, mocks{"ls": openFiles}),
		row("server.sh:list_users", "hosts containers", docker+"; observe; [ $seen = down ]", mocks{"podman": engineAnswer}),
		row("galera.sh:observe_server", "hosts systemd galera", isActive+isIdle,
			mocks{"client": "either 'wsrep_cluster_status non-Primary' 'wsrep_cluster_status Primary'"}),
		row("galera.sh:shows_no_server password.sh:require_login", "hosts containers galera", inContainer+isIdle, mocks{"client": noSocket}),
		row("galera.sh:shows_no_server", "hosts pacemaker galera", "list_users() { echo 7; }; protocol=galera ask_sql=client"+isIdle, mocks{"client": noSocket}),
		row("manticore.sh:observe_server", "hosts systemd manticore", isActive+isIdle,
			mocks{"client": `case $1 in *uptime*) echo uptime 5 ;; *) either '' 'cluster_name c\ncluster_c_status primary' ;; esac`}),
		row("incus.sh:observe_server", "hosts systemd incus", isActive+isIdle, mocks{"client": noLeader}),
		row("snap_client.sh:observe_server", "hosts systemd snap_client", isActive+isIdle, mocks{"client": noLeader}),
		row("pods.sh:require_idle_pod", "pods galera", pod+"; require_idle_pod", mocks{"kubectl": podAnswer}),
		row("pods.sh:require_idle_pod", "pods galera", inContainer+"; now='db-1 0: True' server='echo $now'; require_idle_pod", mocks{"client": noSocket}),
		row("steps.sh:require_unused", "hosts", "data=data; require_unused", mocks{"ls": openFiles}),
		row("steps.sh:require_unused", "hosts containers", docker+"; require_unused", mocks{"podman": engineAnswer}),
		row("steps.sh:require_unused", "pods galera", pod+"; require_unused", mocks{"kubectl": podAnswer}),
		row("host_states.sh:note_transfer", "galera host_states",
			"units=db seen=starting node_state=starting unit_seen=starting ask_transfer="+recovery.Quote(recovery.Role{System: "galera"}.NewTransferTest())+
				"; refine_state; [ $node_state = starting ]", mocks{"ss": transferAnswer}),
		row("files.sh:startable", "pods", "data=data; overwritten() { :; }; startable", mocks{"df": spaceAnswer}),
		row("login.sh:require_login_user", "login", "mysqld() { :; }; mysqladmin() { :; }; mysql() { :; }; require_login_user", mocks{"id": "either 1000 0"}),
		row("login.sh:require_login_user", "login", "mysqld() { :; }; mysqladmin() { :; }; mysql() { :; }; data=data; require_login_user",
			mocks{"id": `either "$(id -u)" 54321`}),
	}
}
