package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/hosttest"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
)

type mocks = map[string]string

// The answers that several rows share.
const (
	unitAnswer = `case $* in *Id*) echo Id=mariadb.service ;; *ActiveState*) either ActiveState=inactive ActiveState=active ;; esac`
	snapAnswer = `echo Service Startup Current Notes; echo x.a enabled inactive -
		if [ "$LC_MESSAGES" = C ]; then either 'x.b enabled inactive -' 'x.b enabled active -'; else either 'x.b an inaktiv -' 'x.b an aktiv -'; fi`
	engineAnswer   = `case $2 in -aq) echo c1 ;; *) either '' db ;; esac`
	podAnswer      = `case $2 in pvc) echo persistentvolumeclaim/data-db-1 ;; pod) either '' 'db-1 0: True' ;; *) echo wsrep_cluster_status Primary ;; esac`
	openFiles      = `echo /proc/7/fd:; either 'lrwx 0 -> /dev/null' "lrwx 3 -> $(cd -P data && pwd)/ibdata1"`
	spaceAnswer    = `echo Filesystem; either '/dev/x 9 9 999999 1% /' '/dev/x 9 9 0 100% /'`
	transferAnswer = `echo State Recv-Q; either '' 'ESTAB users:(rsync,pid=7)'`
)

func testOf(guards ...recovery.Guard) string {
	return shell.And(lists.Map(guards, recovery.Guard.Test)...).Block()
}

func unless(refusals ...recovery.Refusal) string {
	return recovery.UnlessRefused(shell.Cmd("true"), refusals...).Block()
}

func guardHostOf(product, dir, kind string) *recovery.Host {
	h := recovery.NewHost("db", product, dir, kind, "")
	h.Data = "data"
	return h
}

func typedGuards() []guardCase {
	return slices.Concat(serverGuards(), fileGuardCases(), containerGuards(), podGuards(), restoreGuards())
}

func serverGuards() []guardCase {
	stopped := func(h *recovery.Host, programs mocks) guardCase {
		const covers = "guard:StoppedGuard guard:unusedGuard systemd:Stopped snap:Stopped container:Stopped kubernetes:Stopped"
		return guardCase{covers: covers, code: testOf(h.StoppedGuard("")), mocks: programs}
	}
	mariadb, percona := guardHostOf("mariadb", "db", ""), guardHostOf("percona-xtradb-cluster", "db", "")
	percona.SetServerArguments([]string{"--datadir=/srv/db"})
	withInitScript := guardHostOf("percona-xtradb-cluster", "db", "")
	withInitScript.Service.UseInitScript(true)

	stuckStop := mariadb.Code(recovery.UnlessJoining(recovery.Action{Op: recovery.Stop, Host: mariadb}, &analyze.Observation{})).Block()
	recovers := recovery.Action{Op: recovery.Recover, Path: "data/grastate.dat", Position: &recovery.PositionRecovery{History: "aa", AtLeast: 7}}
	cases := []guardCase{
		stopped(mariadb, mocks{"systemctl": unitAnswer}),
		stopped(mariadb, mocks{"systemctl": "either LoadState=loaded LoadState=not-found; echo ActiveState=inactive"}),
		stopped(percona, mocks{"systemctl": "[ $4 = mysql@bootstrap ] || HARM=; " + unitAnswer}),
		stopped(withInitScript, mocks{"systemctl": "echo ActiveState=inactive", "ls": openFiles}),
		stopped(guardHostOf("mariadb", "db", "docker"), mocks{"docker": "either false true"}),
		{
			covers: "stop:AfterSavingDump", code: guardHostOf("lxd", "db", "").AfterSavingDump(recovery.Action{}, shell.Cmd("true")).Block(),
			mocks: mocks{"snap": snapAnswer}, // db.bin cannot be copied, so only a stopped daemon passes
		},
		{covers: "stop:UnlessJoining stop:stopLine", code: stuckStop, mocks: mocks{"systemctl": "either activating active", "ss": "echo State"}},
		{covers: "stop:transferTest", code: stuckStop, mocks: mocks{"systemctl": "echo activating", "ss": transferAnswer}},
		{covers: "hosttest:WhileStarting", code: hosttest.WhileStarting("db", shell.Cmd("true")).Block(), mocks: mocks{"systemctl": "either failed active"}},
		{
			covers: "pacemaker:stop", code: "pcs() { :; }\n" + guardHostOf("mariadb", "db", "pacemaker").Code(recovery.Action{Op: recovery.Stop}).Block(),
			mocks: mocks{"crm_resource": "either 'resource galera is NOT running' 'resource galera is running on: n1 Promoted'"},
		},
		{
			covers: "percona:RequireBootstrapArguments percona:afterBootRefusal", code: unless(percona.RequireBootstrapArguments()...),
			mocks:    mocks{"systemctl": "echo ExecStart=mysqld", "cat": `either 'EXTRA_ARGS="--datadir=/srv/db"' 'EXTRA_ARGS="--datadir=/srv/db2"'`},
			unneeded: "systemctl",
		},
		{
			covers: "position:readSeqno position:requireSeqno", code: strings.ReplaceAll(mariadb.Code(recovers).Block(), shell.FindServers, ":"),
			files: "echo 'seqno: -1' >data/grastate.dat",
			mocks: mocks{"mariadbd": "either 'Recovered position: aa:7' 'Recovered position: aa:6'", "date": "echo 1"},

			unneeded: "date",                   // it only names the backup
			isAnswer: "cp/empty cp/unexpected", // its status is the result
		},
		{
			covers: "confirm:awaitMembers", code: "seq() { echo 1; }\n" + awaitMembers(shell.Cmd("mariadb"), 3).Block(),
			mocks: mocks{"mariadb": "either 'wsrep_cluster_size 3' 'wsrep_cluster_size 2'"},
		},
		{
			covers: "checks:tableRead checks:ReadAllTables", code: mariadb.Code(mariadb.ReadAllTables("", "")).Block(),
			mocks:    mocks{"mariadb": `either 'a.t\t7' 'a.t\tNULL'`},
			isAnswer: "awk/empty awk/unexpected", // its status is the verdict
		},
		{covers: "work:Says", code: mariadb.Says(recovery.Synced)[0], mocks: mocks{"mariadb": `either 'x\tSynced' 'x\tJoined'`}},
	}

	// A new environment gets its row by itself.
	all := mocks{"systemctl": unitAnswer, "snap": snapAnswer, "docker": engineAnswer, "podman": engineAnswer, "kubectl": podAnswer, "ls": openFiles}
	for _, kind := range recovery.Kinds() {
		h := guardHostOf("mariadb", "docker/volumes/db/_data", kind)
		h.Service.Snap = "x"
		cases = append(cases, stopped(h, all))
	}
	return cases
}

// identityOf returns the test that tells the node with the first value from the others.
func identityOf(identity recovery.Guard, values ...string) recovery.Guard {
	nodes := lists.Map(values, func(value string) *recovery.NodeState {
		identity.Value = value
		return &recovery.NodeState{Analyzed: []recovery.Guard{identity}}
	})
	test, _ := recovery.IdentityTest(identity, nodes[:1], nodes[1:])
	return test
}

func fileGuardCases() []guardCase {
	onFile := func(covers, contents string, guards ...recovery.Guard) guardCase {
		return guardCase{covers: covers, code: testOf(guards...), files: "either " + contents + " >f"}
	}
	inDirectory := func(covers, names string, g recovery.Guard) guardCase {
		return guardCase{covers: covers, code: testOf(g), files: "cd data && touch $(either " + names + ")"}
	}

	const digestOfB = "0263" // of the line "b"
	byDigest := onFile("identity:IdentityTest", "a b", identityOf(recovery.Guard{About: recovery.AboutNode, File: "f", IsDigest: true}, "ffff", digestOfB))
	byDigest.isAnswer = "head/unexpected" // a file may have any content that is not another node's

	copied := []analyze.Step{{Op: analyze.Copy, Node: "n", File: "f", Parts: []analyze.Part{{Node: "n"}}}}
	ofCopy := recovery.CopyGuards("n", "data", "n", copied, []recovery.Guard{{About: recovery.AboutNode, File: "data/f", Value: digestOfB, IsDigest: true}})
	logEnd := recovery.HasNoEntryAfter("data", 2, "open-1", "1-2", 9)
	results := func(a recovery.Action) []recovery.Guard {
		return recovery.Action{Path: "f", Guards: a.AllResults()}.GuardsWithPaths()
	}
	return []guardCase{
		onFile("precondition:HasValue", "'k: 1' 'k: 2'", recovery.HasValue("f", "k", "1")),
		onFile("precondition:HasNumber", "'k: 1' 'k: 2'", recovery.HasNumber("f", "k", 1, 3)),
		onFile("precondition:HasText", "a b", recovery.HasText("f", "a")),
		onFile("precondition:LacksNumber", "k: 'k: 2'", recovery.LacksNumber("f", "k")),
		onFile("precondition:HasSize", "a ab", recovery.HasSize("f", 2)),
		onFile("precondition:HasOption", "a=1 b=1", recovery.Action{Path: "f", Guards: []recovery.Guard{recovery.HasOption([]string{"a"})}}.GuardsWithPaths()...),
		onFile("position:HasSeqno", "'seqno: 1' 'seqno: -1'", recovery.HasSeqno("f")),
		onFile("guard:LacksMatch", "a b", recovery.LacksMatch("f", "b")),
		onFile("guard:HasLines", "a b", recovery.HasLines("f", []string{"a"})...),
		onFile("guard:AllResults", "a b", results(recovery.Action{Op: recovery.CutLine, Text: "b"})...),
		onFile("identity:IdentityTest", "'k: a' 'k: b'", identityOf(recovery.HasIdentity("f", "k", ""), "a", "b")),
		onFile("identity:IdentityTest", "ka kb", identityOf(recovery.HasSetting("f", "k", ""), "a", strings.Repeat("b", 80))),
		byDigest,
		inDirectory("precondition:HasSegments", "1-2 3-4", recovery.HasSegments("data", []string{"1-2"}, 0)),
		inDirectory("precondition:HasSegments", "db.bin 3-4", recovery.HasSegments("data", nil, 0)),
		{covers: "guard:HasNoEntryAfter", code: testOf(logEnd[0]), files: "cd data && touch metadata1 $(either 1-2 1-3)"},
		{covers: "guard:HasNoEntryAfter", code: testOf(logEnd[1]), files: "either 12345678 123456789 >data/open-1"},
		inDirectory("placement:HasNoData", "ca.pem ibdata1", recovery.Guard{Code: recovery.HasNoData("data")}),
		{covers: "placement:CopyGuards", code: testOf(ofCopy...), files: "mkdir -p OUT/n && either b a >OUT/n/f"},
		{covers: "precondition:HasNoTermAfter", code: testOf(recovery.HasNoTermAfter("data", 10)), files: "{ head -c 16 /dev/zero; either '' z; } >data/metadata1"},
		{covers: "running_host:hostNameTest", code: testOf(identityOf(recovery.HasHostName(nil), "a", "b")), mocks: mocks{"uname": "either a b"}},
		{covers: "hosttest:HasFreeSpace", code: hosttest.HasFreeSpace("data", 5, "full").Block(), mocks: mocks{"df": spaceAnswer}},
		onFile("hosttest:LacksLine", "a b", recovery.Guard{Code: hosttest.LacksLine("f", "b")}),
		inDirectory("hosttest:HasOnly", "my.cnf ibdata1", recovery.Guard{Code: hosttest.HasOnly("data", "my.cnf")}),
		{covers: "hosttest:HasData", code: hosttest.HasData("f", 0, 2).Block(), files: `either ab '\0\0' >f`},
	}
}

func containerGuards() []guardCase {
	const volume = "docker/volumes/db/_data"
	inspected := func(covers, answers string, refusals ...recovery.Refusal) guardCase {
		return guardCase{covers: covers, code: unless(refusals...), mocks: mocks{"docker": "either " + answers}}
	}
	joins := func(product, kind string) []recovery.Refusal {
		return recovery.OnDocker.JoinGuards(guardHostOf(product, volume, kind), "c1")
	}

	anonymous := guardHostOf("mariadb", "docker/volumes/"+strings.Repeat("ab", 32)+"/_data", "")
	return []guardCase{
		inspected("container:OnlyContainer", "c1 'c1 c2'", recovery.OnDocker.OnlyContainer(guardHostOf("mariadb", volume, ""))),
		inspected("container_start:JoinGuards", `{} '{"Cmd":["--wsrep-new-cluster"]}'`, joins("mariadb", "kolla")...),
		inspected("container_start:JoinGuards", `{} '{"Env":["CLUSTER_NAME=a"]}'`, joins("percona-xtradb-cluster", "")...),
		inspected("container_login:RequirePassword", `{} '{"Env":["MARIADB_RANDOM_ROOT_PASSWORD=1"]}'`, recovery.RequirePassword(shell.Cmd("docker inspect"))),
		inspected("container_login:RequireOwnContainer", `'{"PODMAN_SYSTEMD_UNIT":"podman-compose@a"} removed=false' '{"PODMAN_SYSTEMD_UNIT":"db"} removed=false'`,
			recovery.OnDocker.RequireOwnContainer()),
		{
			covers: "container:Stop", code: "xargs() { :; }\n" + recovery.OnDocker.Stop(anonymous, "").Block(),
			mocks: mocks{"docker": "case $1 in ps) echo c1 ;; *) either false true ;; esac"},
		},
		{
			covers: "container_target:DescribeOld", mocks: mocks{"docker": "either image=db ''"},
			code: `compose() { echo c1; }; xargs() { shift; "$@"; }; ` + shell.And(recovery.DescribeService("db"), recovery.DescribeOld("db")).Block(),
		},
		{
			covers: "container_target:HasAllVariables", code: recovery.HasAllVariables(shell.Cmd("docker compose")).Block(),
			mocks:    mocks{"docker": "either '' 'The X variable is not set' >&2"},
			isAnswer: "docker/empty docker/unexpected", // config -q prints only warnings, of any kind
		},
	}
}

func podGuards() []guardCase {
	asked := func(covers string, code shell.Code, kubectl string) guardCase {
		return guardCase{covers: covers, code: code.Block(), mocks: mocks{"kubectl": kubectl}}
	}
	pod, managed := guardHostOf("mariadb", "data-db-0", ""), guardHostOf("mariadb", "storage-db-1", "")
	steps := []recovery.Instruction{{Action: recovery.Action{Host: pod}}}
	beside := &recovery.Session{All: steps, Alike: steps, Survivors: []*recovery.Host{guardHostOf("mariadb", "data-db-1", "")}}
	set := func(size, start string) string {
		return "case $* in *whenScaled*) echo Retain ;; get*) either " + size + " ;; *dry-run*) either " + start + " ;; esac"
	}

	return []guardCase{
		asked("kubernetes:RetainingClaims", pod.RetainingClaims(shell.Cmd("true")), "either ' StatefulSet' 'Delete StatefulSet'"),
		asked("container_start:PodsJoin", pod.PodsJoin(), `either '[{}]' '[{"args":["--wsrep-new-cluster"]}]'`),
		asked("operator_mariadb:Pause", shell.Seq(shell.Cmd("seq() { echo 1; }"), recovery.MariadbOperator{}.Pause(managed, beside)),
			"either MariaDBSuspended MariaDBRecovering"),
		asked("operator_mariadb:AwaitReadyMajority", shell.Seq(shell.Cmd("n=3; seq() { echo 1; }"), managed.AwaitReadyMajority()), "either 2 1"),
		asked("operator_mariadb:IsKnownToOperator", managed.IsKnownToOperator(), "either MariaDBGaleraConfigured MariaDBReady"),
		asked("operator:settingWarning", managed.ListLeftovers().Between(`[ -z "$(`, `)" ]`), "either MariaDB MariaDBdb-1"),
		asked("survivors:StopBeside", recovery.AllOf(pod.StopBeside(beside)), set("+2 +3", "1 1")),
		asked("survivors:StopBeside", recovery.AllOf(pod.StopBeside(beside)), set("+2 +2", "1 ''")),
		asked("survivors:readPodRange", recovery.AllOf(pod.StartBeside(beside)), set("1+1 +", "")),
	}
}

func restoreGuards() []guardCase {
	h := guardHostOf("mariadb", "db", "")
	h.Standalone = true
	r := restore.Restore{Host: h, Set: &analyze.BackupSet{Databases: []string{"shop"}}, Release: [2]int{11, 8}, Bytes: 4096}.Run()
	const shortcuts = `DATA=data; timeout() { shift; "$@"; }; option() { echo data; }; systemctl() { echo ActiveState=active; }` + "\n"

	inContainer := recovery.NewHost("db", "mariadb", "docker/volumes/db/_data", "", "")
	return []guardCase{
		{
			covers: "check:RequireRelease", code: testOf(r.RequireRelease("mariadbd", shell.Cmd("mariadbd --version"))),
			mocks: mocks{"mariadbd": "either 'Ver 11.8.9' 'Ver 10.11.9'"},
		},
		{
			covers: "upgrade:NeedsUpgrade", code: "if " + r.NeedsUpgrade().Block() + "; then false; fi", // it passes if the upgrade is skipped
			mocks: mocks{"mariadbd": "either 'Ver 11.8.9' 'Ver 12.3.3'"},
		},
		{covers: "check:RequireSpace", code: testOf(r.RequireSpace()...), mocks: mocks{"df": spaceAnswer}},
		{covers: "check:RequireNoOtherDatabase", code: shortcuts + testOf(r.RequireNoOtherDatabase()), files: "d=data/$(either shop crm); mkdir $d; : >$d/t.frm"},
		{
			covers: "check:RequireOptions", code: testOf(r.RequireOptions(r.First)[:2]...),
			mocks:    mocks{"my_print_defaults": "either --wsrep_on=OFF --wsrep_on=ON"},
			isAnswer: "my_print_defaults/empty my_print_defaults/unexpected", // a host need not have any option that is asked for
		},
		{
			covers: "directory:RequireDataDirectory directory:requireServedDirectory", code: shortcuts + testOf(r.RequireDataDirectory(r.First)...),
			mocks: mocks{"mariadb": `either "$ROOT/data/" "$ROOT/bin/"`}, unneeded: "paste grep sed",
		},
		{
			covers: "container:RequireContainer", code: testOf(restore.RequireContainer(inContainer)),
			mocks: mocks{"docker": "either '" + inContainer.Data + " " + recovery.ImageDataDir + "' '" + inContainer.Data + " /backup'"},
		},
		{
			covers: "restore:ConfirmStandalone", code: r.ConfirmStandalone().Code.Block(),
			files: "mkdir " + r.First.Work + " && : >" + r.First.Marker(recovery.MarkerInstalled), mocks: mocks{"mariadb": "either data bin"},
		},
	}
}
