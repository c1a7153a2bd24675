package recovery

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/format/frm"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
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

	// Unanalyzed names the hosts of which no files were provided. The steps ask them for their data directories.
	Unanalyzed []string
	// HasUnnamedMembers says that the last of Others stands for any number of nodes.
	HasUnnamedMembers bool
}

// A restoreRun is a Restore with the places of its files in the work directory.
type restoreRun struct {
	Restore
	staging *Staging
	first   restoreHost
	joiners []restoreHost
	backups []string // the full backup, then its increments
	logs    []string
	dump    string

	keepsHistory bool // another plan takes the backup for one of its nodes
}

// A restoreHost is a host with its work directory. If only the host knows its data directory, Data is a symbolic link in there.
type restoreHost struct {
	*Host
	work      string
	usualData string // Data as the analysis assumes it
}

func (h restoreHost) isLinked() bool { return h.Data != h.usualData }

func (h restoreHost) marker(name string) string { return path.Join(h.work, name) }

func (r Restore) run() *restoreRun {
	run := &restoreRun{Restore: r, staging: NewStaging(r.Host, fmt.Sprint(r.Point, r.Set.Transactions, r.Set.Stop))}
	run.first = run.place(r.Host)
	run.joiners = lists.Map(r.Others, run.place)
	run.backups = lists.Map(r.Set.Backups, func(b analyze.KeptBackup) string { return run.staging.Add(b.KeptFile) })
	if r.Set.Dump != nil {
		run.dump = run.staging.addSQL(r.Set.Dump.KeptFile)
	}
	run.logs = lists.Map(r.Set.Logs, run.staging.addSQL)
	run.staging.mayGrow = r.Set.EndsInOpenLog
	return run
}

func (r *restoreRun) place(original *Host) restoreHost {
	h := *original
	placed := restoreHost{Host: &h, work: workDirectory(original, r.staging.id), usualData: h.Data}
	if slices.Contains(r.Unanalyzed, h.Node) && h.hasPrograms() {
		h.Data = placed.marker(dataLink)
	}
	if r.isMariaDB() || original == r.Host { // an SST by XtraBackup spares no name, and the first node receives none
		h.Spared = "lost+found"
	}
	if h.Standalone {
		h.Service.Joined = Said{}
	}
	return placed
}

// Preparation returns the actions that need no stopped server, for a backup that another plan installs with Installation.
func (r Restore) Preparation() []Action {
	run := r.run()
	run.keepsHistory = true
	return run.preparation()
}

func (r *restoreRun) preparation() []Action {
	var actions []Action
	if r.HasCommands() {
		actions = lists.Map(r.hosts(), r.checkHost)
	} else {
		actions = []Action{r.step(r.first, step.Edits, "create a work directory", "", r.createWorkDirectory(r.first), markChecked)}
	}
	send := r.staging.Actions(r.Bytes)
	send[len(send)-1].restore = r.work(r.first, r.staging.Marker())
	if w := send[len(send)-1].restore; w != nil {
		w.Send = r.staging.send().Block()
	}
	return slices.Concat(actions, send, []Action{r.prepare()})
}

// Installation replaces the data of Host, whose server is stopped, with the backup. It ends with writeState, which
// expects the files in Host.Data.
func (r Restore) Installation(writeState Action) []Action {
	run := r.run()
	run.keepsHistory = true
	if !r.HasCommands() {
		return []Action{run.installByHand(), writeState}
	}
	writeState.Guards = append(writeState.Guards, Exists(run.first.marker(MarkerInstalled)))
	return append(run.empty(run.hosts()), run.install(), writeState)
}

// Actions returns all steps, up to the check of the restored point on every server.
func (r Restore) Actions() []Action {
	run := r.run()
	if !r.HasCommands() {
		return append(run.preparation(), run.finishByHand()...)
	}
	return slices.Concat(run.preparation(), run.stop(), run.empty(run.hosts()), []Action{run.install()}, r.Fixes, run.replay(), run.start())
}

// HasCommands reports whether every step is a command. That needs a shell that sees the server's files, and can run its programs.
func (r Restore) HasCommands() bool { return r.Host.hasPrograms() || r.Host.imageEngine() != "" }

func (h *Host) hasPrograms() bool { return h.environment().hasPrograms(h) }

func (r *restoreRun) hosts() []restoreHost { return append([]restoreHost{r.first}, r.joiners...) }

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
func (r *restoreRun) lastMarker() string {
	return prose.Either(r.hasSQL(), MarkerReplayed, MarkerInstalled)
}

// work tells a script what a step leaves on a host. It is nil in the plans that have no script.
func (r *restoreRun) work(h restoreHost, marker string) *analyze.RestoreWork {
	if r.keepsHistory || !r.HasCommands() {
		return nil
	}
	return &analyze.RestoreWork{ID: r.staging.id, Directory: h.work, Marker: marker, LastMarker: r.lastMarker()}
}

// completesEmptying reports whether the action is pasted as one block with the rename of the data directory.
func (a Action) completesEmptying() bool {
	return a.restore != nil && a.restore.Marker == MarkerEmptied
}

// step is a block that ends at its first failure, and then prints stop.
func (r *restoreRun) step(h restoreHost, effect step.Effect, does, stop string, code ...shell.Code) Action {
	return Action{Host: h.Host, Does: does, Code: shell.And(code...), Failure: stop, restore: r.work(h, "")}.runWith(effect)
}

// stage is a step in the work directory. It runs after the one that leaves the marker after, and only until it has succeeded once.
func (r *restoreRun) stage(h restoreHost, after, done, stop string, code ...shell.Code) Action {
	enter := shell.And(commandf("cd %s", h.work), commandf("[ -e %s ] && [ ! -e %s ]", after, done), shell.Cmd(prose.If(r.HasCommands(), ". ./paths")))
	last := len(code) - 1
	a := r.step(h, step.Edits, "", stop, enter, shell.And(code[:last]...), shell.And(code[last], commandf("touch %s", done)))
	a.restore = r.work(h, done)
	return a
}

func (r *restoreRun) stop() []Action {
	stop := Action{Op: Stop, Does: "stop the service: the downtime begins", InTurn: true, Failure: outOfOrder,
		Why: "only if all steps so far have succeeded" + prose.If(!r.Host.Standalone, ". Stop any arbitrator too")}
	var actions []Action
	for _, h := range append(slices.Clone(r.joiners), r.first) {
		stop.Host = h.Host
		stop.Guards = nil
		if r.Host.IsPackaged() || r.Host.imageEngine() != "" {
			stop.Guards = []Guard{Exists(h.marker(prose.Either(h == r.first, MarkerReady, markerChecked))), IsMissing(h.marker(MarkerEmptied))}
		}
		actions = append(actions, stop)
	}
	return actions
}

func (r *restoreRun) start() []Action {
	first := Action{Op: Start, Host: r.first.Host, Guards: []Guard{Exists(r.first.marker(r.lastMarker()))}, Failure: outOfOrder}
	switch {
	case r.Host.Standalone && r.Host.Bare(): // only the confirmation waits for its server
		return append([]Action{first, r.confirmStandalone()}, r.readRestoredTables()...)
	case r.Host.Standalone:
		return slices.Concat([]Action{first}, r.readRestoredTables(), []Action{r.confirmStandalone()})
	}
	first.Op = Bootstrap
	first.Does = "bootstrap"
	first.Why = "do this once, and on this node only"
	actions := []Action{first}
	if r.Host.Bare() { // its start does not wait
		actions = append(actions, Action{Op: Check, Host: r.first.Host, Later: true, Text: synced.Query, Expect: synced, Why: "check that it prints Synced"})
	}
	actions = append(actions, r.readRestoredTables()...)
	for _, h := range r.joiners {
		actions = append(actions, Action{Op: Start, Host: h.Host, Later: true, Why: "one node at a time: each receives an SST. Start any arbitrator last"})
	}
	actions = append(actions, Action{Op: Settle, Host: r.first.Host, Later: true, Why: "once the others are Synced, return to the normal start configuration"})
	return append(actions, lists.Map(r.hosts(), r.confirmMember)...)
}

// readRestoredTables returns the test of a physical backup's pages: the server starts without reading them, and an SST would spread their damage.
// The tables of an SQL dump have just been written by the server itself.
func (r *restoreRun) readRestoredTables() []Action {
	if r.Set.Dump != nil {
		return nil
	}

	otherwise := prose.Either(len(r.joiners) > 0, "Start no other node, and keep all old data", "Keep the old data") + ". An older backup may be intact"
	read := r.first.ReadAllTables("a start reads few of the restored pages", otherwise)
	read.Later = true
	return []Action{read}
}

var memberStatus = SQL("SHOW STATUS LIKE %s", "wsrep%_sta%")

func (r *restoreRun) confirmMember(h restoreHost) Action {
	count := shell.Cmd(Line("grep -cE %s", `(local_state_uuid\s`+r.staging.id+`|\sPrimary|\sSynced)`))
	a := r.confirm(h, "only a complete restore has a cluster UUID that starts with "+r.staging.id,
		shell.Pipe(h.environment().ask(h.Host, memberStatus), count, shell.Cmd("grep -qx 3")))
	a.restore.Confirms = &analyze.Target{Members: len(r.hosts())}
	if r.HasUnnamedMembers {
		a.restore.Confirms.Members--
	}
	return a
}

func (r *restoreRun) confirmStandalone() Action {
	h := r.first
	ask := h.environment().ask(h.Host, "SELECT @@datadir")
	isUp := ask.Between(`[ "$(`, Line(`)" -ef %s ]`, h.Data))
	if h.Bare() { // its start does not wait, and it has other paths
		isUp = patiently(ask, h.imageEngine()+" logs")
	}
	a := r.confirm(h, "only a complete restore leaves the file "+r.lastMarker(), commandf("[ -e %s ]", h.marker(r.lastMarker())), isUp)
	a.IsTest = true
	return a
}

func (r *restoreRun) confirm(h restoreHost, proof string, tests ...shell.Code) Action {
	a := r.step(h, step.Reads, "confirm the restored point", "this server does not serve the restored data, or not yet",
		append(tests, shell.Cmd("echo restored"))...)
	a.Why = proof + ". Then take a full backup into a new folder"
	a.Decides = true
	a.Later = true
	return a
}

// Summary returns what the page of the restore shows.
func (r Restore) Summary() *analyze.RestoreSummary {
	s := &analyze.RestoreSummary{
		Point: r.Set.Reaches, IsCluster: !r.Host.Standalone, From: r.Set.Sources, LastIn: r.Set.LastIn, LeftOut: r.Set.LeftOut,
		Server: r.Set.Server, Backup: r.Set.Backup, Logs: r.Set.LogRange,
		Hosts: lists.Map(append([]*Host{r.Host}, r.Others...), func(h *Host) string { return h.Node }),

		LeftOutCount: r.Set.LeftOutCount, Databases: r.Set.Databases, Removes: r.Set.Removes,
	}
	if d := r.Set.Dump; d != nil && d.LacksRoutines {
		s.Lacks = "any stored routines: the dump was made without --routines"
	}
	if r.HasCommands() {
		data := prose.Either(slices.Contains(r.Unanalyzed, r.Host.Node) || len(r.Others) > 0, "DATADIR", path.Clean(r.Host.Data))
		s.Keeps = prose.Either(s.IsCluster, "each node's", "the") + " old data, as " + data + Aside
	}
	return s
}

// Names returns the databases and tables that the page and the steps name.
func (r Restore) Names() []analyze.Name {
	var names analyze.Names
	databases := slices.Concat(r.Set.Databases, r.Set.Removes)
	names.Add(analyze.DatabaseName, slices.Concat(databases, lists.Map(databases, frm.FileName))...)
	return slices.Concat(r.Set.Names, names.List)
}

func (r *restoreRun) task(effect step.Effect, text string) Action {
	return Action{Host: r.Host, Text: analyze.Task(text)}.runWith(effect)
}

func (r *restoreRun) installByHand() Action {
	if r.dump != "" {
		return r.task(step.Saves|step.MayReplace, "Keep the old volume, and let the server initialize an empty one.")
	}
	return r.task(step.Saves|step.MayReplace,
		"Keep the old volume. Copy the content of "+r.staging.Dir+"/data into an empty one, owned by the server's user.")
}

// finishByHand is for pods, snaps and containers that a deployment tool manages.
func (r *restoreRun) finishByHand() []Action {
	isCluster := !r.Host.Standalone
	actions := []Action{
		r.task(step.Stops, "Stop the server."+prose.If(isCluster, " Stop all other nodes too, keep their old volumes, and give them empty ones.")),
		r.installByHand(),
	}
	if r.hasSQL() {
		actions = append(actions, r.task(step.Commits, "Start the server with "+strings.Join(r.replayOptions(), " ")+
			". Pipe "+r.staging.Dir+"/replay.sql into "+
			r.Host.Service.Client+" "+r.replayClientOptions()+". Continue only if that ends with status 0, and stop the server."))
	}
	if !isCluster {
		return append(actions, r.task(step.Starts, "Start the server."))
	}
	return append(actions, r.task(step.Starts, "Bootstrap this node. Without grastate.dat it gets a new cluster UUID. Start the other nodes one at a time, "+
		"and confirm that each has the same wsrep_local_state_uuid after its SST."))
}
