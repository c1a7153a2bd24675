package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// A Restore takes a backup of MariaDB or MySQL to running servers.
type Restore struct {
	Set     *analyze.BackupSet
	Host    *Host   // receives the backup; Standalone without Galera
	Others  []*Host // receive it by SST
	Point   string  // tells the backup from others
	Release [2]int  // of the server that was backed up, zero if it is not known
	Bytes   int64   // of the data
	Seqno   uint64  // at which the new cluster starts
	Fixes   []Action
}

// A restoreRun is a Restore with the places of its files in the work directory.
type restoreRun struct {
	Restore
	staging *Staging
	backups []string // the full backup, then its increments
	logs    []string
	dump    string
}

func (r Restore) run() *restoreRun {
	run := &restoreRun{Restore: r, staging: NewStaging(r.Host, fmt.Sprint(r.Point, r.Set.Transactions, r.Set.Stop))}
	run.backups = lists.Map(r.Set.Backups, func(b analyze.KeptBackup) string { return run.staging.Add(b.KeptFile) })
	if r.Set.Dump != nil {
		run.dump = run.staging.Add(r.Set.Dump.KeptFile)
	}
	run.logs = lists.Map(r.Set.Logs, run.staging.Add)
	return run
}

// Preparation returns the actions that need no stopped server.
func (r Restore) Preparation() []Action {
	run := r.run()
	work := slices.Concat(run.prepare(), run.writeSQL()) // they name their programs
	actions := run.staging.Actions(r.Bytes)
	if !run.isOnHost() {
		return append(actions, work...)
	}
	checks := lists.Map(append([]*Host{r.Host}, r.Others...), run.recordPaths)
	return slices.Concat(actions[:1], checks, actions[1:], work, []Action{run.checkFirstHost()}, lists.Map(r.Others, run.checkJoiner))
}

// Installation replaces the data of Host, whose server is stopped, with the backup. It ends with writeState, which
// expects the files in Host.Data.
func (r Restore) Installation(writeState Action) []Action {
	run := r.run()
	if !run.isOnHost() {
		return []Action{run.installByHand(), writeState}
	}
	isExpected := commandf(`[ "$DATA" -ef %s ]`, r.Host.Data)
	writeState.Guards = append(writeState.Guards, Exists(run.staging.Dir+"/installed"))
	return []Action{run.setAside(r.Host, isExpected), run.install(shell.Code{}), writeState}
}

// Actions returns all steps, up to the check of the restored point on every server.
func (r Restore) Actions() []Action {
	run := r.run()
	if !run.isOnHost() {
		return append(r.Preparation(), run.finishByHand()...)
	}
	all := append(slices.Clone(r.Others), r.Host)
	stop := Action{Op: Stop, Why: "only if all steps so far have succeeded. Do this even after a crash" + prose.If(!r.Host.Standalone, ", and stop any arbitrator")}
	if r.Host.IsPackaged() {
		stop.Guards = []Guard{Exists(run.staging.Dir + "/ready"), IsMissing(run.staging.Dir + "/emptied")}
	}
	actions := append(r.Preparation(), Each(all, stop)...)
	for _, h := range all {
		actions = append(actions, run.setAside(h, shell.Code{}))
	}
	if r.Host.Standalone {
		return slices.Concat(actions, []Action{run.install(shell.Code{})}, r.Fixes, run.replay(), run.startStandalone())
	}
	noBootstrap := run.writeState("00000000-0000-0000-0000-000000000000", "-1", "0")
	return slices.Concat(actions, []Action{run.install(noBootstrap)}, r.Fixes, run.replay(), run.startCluster())
}

// isOnHost reports whether the shell of the host has the server's files, options and programs.
func (r *restoreRun) isOnHost() bool { return r.Host.environment().hasPrograms(r.Host) }

func (r *restoreRun) isMariaDB() bool { return r.Host.product == "mariadb" }

func (r *restoreRun) isBefore(major, minor int) bool {
	return r.Release != [2]int{} && slices.Compare(r.Release[:], []int{major, minor}) < 0
}

// program chooses between the name since MariaDB 10.5 and that of MySQL.
func (r *restoreRun) program(mariadb, mysql string) string {
	return prose.Either(r.isMariaDB() && !r.isBefore(10, 5), mariadb, mysql)
}

func (r *restoreRun) hasSQL() bool { return r.dump != "" || len(r.logs) > 0 }

// lastMarker is the file that exists once the data directory has the promised point.
func (r *restoreRun) lastMarker() string { return prose.Either(r.hasSQL(), "replayed", "installed") }

func (r *restoreRun) promise() string { return cmp.Or(r.Set.Reaches, "the backup") }

// writeState takes texts that are safe in double quotes.
func (r *restoreRun) writeState(uuid, seqno, isSafe string) shell.Code {
	return shell.And(
		shell.Cmd(`printf '%s\n' 'version: 2.1' "uuid: `+uuid+`"`, `"seqno: `+seqno+`" "safe_to_bootstrap: `+isSafe+`" > "$STATE/grastate.dat"`),
		commandf(`chown %s "$STATE/grastate.dat"`, r.Host.Service.Owner))
}

// startCluster gives the restored data a new history, so that no old member can join by IST. The UUID starts with the ID of the
// point, and is written only after the replay: a member that shows it has the promised data. Its rest is random, because the
// same point may be restored twice.
func (r *restoreRun) startCluster() []Action {
	s := r.staging
	actions := []Action{
		restoreStep(r.Host, "give the cluster a new UUID", "a node that still has its old data then needs a full state transfer (SST)", outOfOrder,
			s.stage(r.lastMarker(), "named", loadPaths, r.isStopped(r.Host),
				shell.Cmd("uuid="+s.id+"$(cut -c 9- /proc/sys/kernel/random/uuid)"), r.writeState("$uuid", fmt.Sprint(r.Seqno), "1"))),
		{Op: Bootstrap, Host: r.Host, Why: "do this once, and on this node only"},
	}
	actions = append(actions, Each(r.Others, Action{Op: Start, Later: true, Why: "one node at a time: each receives an SST. Start any arbitrator last"})...)
	actions = append(actions, Action{Op: Settle, Host: r.Host, Later: true, Why: "once the others are Synced, return to the normal start configuration"})
	for _, h := range append([]*Host{r.Host}, r.Others...) {
		actions = append(actions, r.confirm(h, "only a complete restore has this UUID",
			shell.Cmd("status() { "+h.Service.Client+` -NBe "SHOW STATUS LIKE '$1'" | cut -f 2; }`),
			commandf("status wsrep_local_state_uuid | grep %s", "^"+s.id),
			shell.Cmd("status wsrep_cluster_status | grep -x Primary"),
			commandf(`[ "$(status wsrep_last_committed)" -ge %d ]`, r.Seqno)))
	}
	return actions
}

func (r *restoreRun) startStandalone() []Action {
	isComplete := Exists(r.staging.Dir + "/" + r.lastMarker())
	return []Action{
		{Op: Start, Host: r.Host, Guards: []Guard{isComplete}},
		r.confirm(r.Host, "only a complete restore leaves the file "+r.lastMarker(),
			commandf("cd %s", r.staging.Dir), commandf("[ -e %s ]", r.lastMarker()), loadPaths,
			shell.Cmd(`[ "$(`+r.Host.Service.Client+` -NBe 'SELECT @@datadir')" -ef "$DATA" ]`)),
	}
}

func (r *restoreRun) confirm(h *Host, proof string, tests ...shell.Code) Action {
	why := "confirm that the server has the data of " + r.promise() + ": " + proof + ". Then take a full backup into a new folder, and delete the work directory"
	a := restoreStep(h, "", why, "this server does not serve the restored data", append(tests, shell.Cmd("echo restored"))...)
	a.Decides = true
	a.Later = true
	return a
}

func (r *restoreRun) task(text string) Action {
	return Action{Op: Run, Host: r.Host, Text: analyze.Task(text)}
}

func (r *restoreRun) installByHand() Action {
	if r.dump != "" {
		return r.task("Keep the old volume, and let the server initialize an empty one.")
	}
	return r.task("Keep the old volume. Copy the content of " + r.staging.Dir + "/data into an empty one, owned by the server's user.")
}

// finishByHand is for containers and pods: a backup names neither them nor their volumes.
func (r *restoreRun) finishByHand() []Action {
	isCluster := !r.Host.Standalone
	actions := []Action{
		r.task("Stop the server." + prose.If(isCluster, " Stop all other nodes too, keep their old volumes, and give them empty ones.")),
		r.installByHand(),
	}
	if r.hasSQL() {
		actions = append(actions, r.task("Start the server with "+strings.Join(r.replayOptions(), " ")+". Pipe "+r.staging.Dir+"/replay.sql into "+
			r.Host.Service.Client+" "+replayClientOptions+". Continue only if that ends with status 0, and stop the server."))
	}
	if !isCluster {
		return append(actions, r.task("Start the server."))
	}
	return append(actions, r.task("Bootstrap this node. Without grastate.dat it gets a new cluster UUID. Start the other nodes one at a time, "+
		"and confirm that each has the same wsrep_local_state_uuid after its SST."))
}
