package restore

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// A Restore takes a backup of MariaDB or MySQL to running servers.
type Restore struct {
	Set     *analyze.BackupSet
	Host    *recovery.Host   // receives the backup; Standalone without Galera
	Others  []*recovery.Host // receive it by SST
	Point   string           // tells the backup from others
	Release [2]int           // of the server that was backed up, zero if it is not known
	Bytes   int64            // of the data
	Seqno   uint64           // at which the new cluster starts
	Fixes   []recovery.Action

	// Unanalyzed names the hosts of which no files were provided. The steps ask them for their data directories.
	Unanalyzed []string
	// HasUnnamedMembers says that the last of Others stands for any number of nodes.
	HasUnnamedMembers bool

	directories []DumpDirectory // instead of the file of Set.Dump
}

// A restoreRun is a Restore with the places of its files in the work directory.
type restoreRun struct {
	Restore
	staging *Staging
	First   restoreHost
	joiners []restoreHost
	backups []string // the full backup, then its increments
	logs    []string
	dump    string

	stagedDirectories []string
	tally             Tally // of a rehearsal

	keepsHistory bool // another plan takes the backup for one of its nodes
	isRehearsal  bool // it runs in a private directory, and knows no option file
}

// A restoreHost is a host with its work directory. If only the host knows its data directory, Data is a symbolic link in there.
type restoreHost struct {
	*recovery.Host
	Work      string
	usualData string // Data as the analysis assumes it
}

func (h restoreHost) isLinked() bool { return h.Data != h.usualData }

func (h restoreHost) Marker(name string) string { return path.Join(h.Work, name) }

func (r Restore) Run() *restoreRun {
	run := &restoreRun{Restore: r, staging: NewStaging(r.Host, fmt.Sprint(r.Point, r.Set.Transactions, r.Set.Stop))}
	run.First = run.place(r.Host)
	run.joiners = lists.Map(r.Others, run.place)
	run.backups = lists.Map(r.Set.Backups, func(b analyze.KeptBackup) string { return run.staging.Add(b.KeptFile) })
	for _, d := range r.directories {
		run.dump, run.stagedDirectories = directoriesOfDump, append(run.stagedDirectories, run.staging.addSQL(d.KeptFile))
	}
	if r.Set.Dump != nil && run.dump == "" {
		run.dump = run.staging.addSQL(r.Set.Dump.KeptFile)
	}
	run.logs = lists.Map(r.Set.Logs, run.staging.addLog)
	for _, f := range r.Set.Neighbours {
		run.staging.addLog(f)
	}
	run.staging.mayGrow = r.Set.EndsInOpenLog || len(r.Set.Neighbours) > 0
	return run
}

func (r *restoreRun) place(original *recovery.Host) restoreHost {
	h := *original
	placed := restoreHost{Host: &h, Work: recovery.WorkDirectory(original, r.staging.id), usualData: h.Data}
	if slices.Contains(r.Unanalyzed, h.Node) && hasPrograms(&h) {
		h.Data = placed.Marker(recovery.DataLink)
	}
	if r.isMariaDB() || original == r.Host { // an SST by XtraBackup spares no name, and the first node receives none
		h.Spared = "lost+found"
	}
	if h.Standalone {
		h.Service.Joined = recovery.Said{}
	}
	return placed
}

// Preparation returns the actions that need no stopped server, for a backup that another plan installs with Installation.
func (r Restore) Preparation() []recovery.Action {
	run := r.Run()
	run.keepsHistory = true
	return run.preparation()
}

func (r *restoreRun) preparation() []recovery.Action {
	var actions []recovery.Action
	if r.HasCommands() {
		actions = lists.Map(r.hosts(), r.checkHost)
	} else {
		actions = []recovery.Action{r.step(r.First, step.Edits, "create a work directory", "", r.createWorkDirectory(r.First), markChecked)}
	}
	send := r.staging.Actions(r.Bytes)
	send[len(send)-1].Restore = r.work(r.First, r.staging.Marker())
	if w := send[len(send)-1].Restore; w != nil {
		w.Send = r.staging.send().Block()
	}
	return slices.Concat(actions, send, []recovery.Action{r.prepare()})
}

// Installation replaces the data of Host, whose server is stopped, with the backup. It ends with writeState, which
// expects the files in Host.Data.
func (r Restore) Installation(writeState recovery.Action) []recovery.Action {
	run := r.Run()
	run.keepsHistory = true
	if !r.HasCommands() {
		return []recovery.Action{run.installByHand(), writeState}
	}
	writeState.Guards = append(writeState.Guards, recovery.Exists(run.First.Marker(recovery.MarkerInstalled)))
	return append(run.empty(run.hosts()), run.install(), writeState)
}

// Actions returns all steps, up to the check of the restored point on every server.
func (r Restore) Actions() []recovery.Action {
	run := r.Run()
	if !r.HasCommands() {
		return append(run.preparation(), run.finishByHand()...)
	}
	return slices.Concat(run.preparation(), run.stop(), run.empty(run.hosts()), []recovery.Action{run.install()}, r.Fixes, run.replay(), run.start())
}

// HasCommands reports whether every step is a command. That needs a shell that sees the server's files, and can run its programs.
func (r Restore) HasCommands() bool { return hasPrograms(r.Host) || imageEngine(r.Host) != "" }

func hasPrograms(h *recovery.Host) bool { return h.Environment().HasPrograms(h) }

func (r *restoreRun) hosts() []restoreHost { return append([]restoreHost{r.First}, r.joiners...) }

func (r *restoreRun) isMariaDB() bool { return r.Host.Product == "mariadb" }

func (r *restoreRun) isBefore(major, minor int) bool {
	return r.Release != [2]int{} && slices.Compare(r.Release[:], []int{major, minor}) < 0
}

// program chooses between the name since MariaDB 10.5 and that of MySQL.
func (r *restoreRun) program(mariadb, mysql string) string {
	return prose.Either(r.isMariaDB() && !r.isBefore(10, 5), mariadb, mysql)
}

// hasSQL reports whether a private server runs before the real one. A node of Galera can end its prepared transactions itself.
func (r *restoreRun) hasSQL() bool {
	endsPrepared := r.Set.Prepared > 0 && r.Host.Standalone
	return r.dump != "" || len(r.logs) > 0 || endsPrepared || r.isRehearsal
}

// lastMarker is the file that exists once the data directory has the promised point.
func (r *restoreRun) lastMarker() string {
	return prose.Either(r.hasSQL(), recovery.MarkerReplayed, recovery.MarkerInstalled)
}

// work tells a script what a step leaves on a host. It is nil in the plans that have no script.
func (r *restoreRun) work(h restoreHost, marker string) *analyze.RestoreWork {
	if r.keepsHistory || !r.HasCommands() {
		return nil
	}
	return &analyze.RestoreWork{ID: r.staging.id, Directory: h.Work, Marker: marker, LastMarker: r.lastMarker()}
}

// step is a block that ends at its first failure, and then prints stop.
func (r *restoreRun) step(h restoreHost, effect step.Effect, does, stop string, code ...shell.Code) recovery.Action {
	return recovery.Action{Host: h.Host, Does: does, Code: shell.And(code...), Failure: stop, Restore: r.work(h, "")}.RunWith(effect)
}

// stage is a step in the work directory. It runs after the one that leaves the marker after, and only until it has succeeded once.
func (r *restoreRun) stage(h restoreHost, after, done, stop string, code ...shell.Code) recovery.Action {
	enter := shell.And(recovery.Commandf("cd %s", h.Work), recovery.Commandf("[ -e %s ] && [ ! -e %s ]", after, done), shell.Cmd(prose.If(r.HasCommands(), ". ./paths")))
	last := len(code) - 1
	a := r.step(h, step.Edits, "", stop, enter, shell.And(code[:last]...), shell.And(code[last], recovery.Commandf("touch %s", done)))
	a.Restore = r.work(h, done)
	return a
}

func (r *restoreRun) stop() []recovery.Action {
	stop := recovery.Action{Op: recovery.Stop, Does: "stop the service: the downtime begins", InTurn: true, Failure: outOfOrder,
		Why: "only if all steps so far have succeeded" + prose.If(!r.Host.Standalone, ". Stop any arbitrator too")}
	var actions []recovery.Action
	for _, h := range append(slices.Clone(r.joiners), r.First) {
		stop.Host = h.Host
		stop.Guards = nil
		if r.Host.IsPackaged() || imageEngine(r.Host) != "" {
			stop.Guards = []recovery.Guard{recovery.Exists(h.Marker(prose.Either(h == r.First, recovery.MarkerReady, recovery.MarkerChecked))), recovery.IsMissing(h.Marker(recovery.MarkerEmptied))}
		}
		actions = append(actions, stop)
	}
	return actions
}

func (r *restoreRun) start() []recovery.Action {
	first := recovery.Action{Op: recovery.Start, Host: r.First.Host, Guards: []recovery.Guard{recovery.Exists(r.First.Marker(r.lastMarker()))}, Failure: outOfOrder}
	switch {
	case r.Host.Standalone && r.Host.Bare(): // only the confirmation waits for its server
		return append([]recovery.Action{first, r.ConfirmStandalone()}, r.readRestoredTables()...)
	case r.Host.Standalone:
		return slices.Concat([]recovery.Action{first}, r.readRestoredTables(), []recovery.Action{r.ConfirmStandalone()})
	}
	first.Op = recovery.Bootstrap
	first.Does = "bootstrap"
	first.Why = "do this once, and on this node only"
	actions := []recovery.Action{first}
	if r.Host.Bare() { // its start does not wait
		actions = append(actions, recovery.Action{Op: recovery.Check, Host: r.First.Host, Later: true, Text: recovery.Synced.Query, Expect: recovery.Synced, Why: "check that it prints Synced"})
	}
	actions = append(actions, r.readRestoredTables()...)
	for _, h := range r.joiners {
		actions = append(actions, recovery.Action{Op: recovery.Start, Host: h.Host, Later: true, Why: "one node at a time: each receives an SST. Start any arbitrator last"})
	}
	actions = append(actions, recovery.Action{Op: recovery.Settle, Host: r.First.Host, Later: true, Why: "once the others are Synced, return to the normal start configuration"})
	return append(actions, lists.Map(r.hosts(), r.confirmMember)...)
}

// readRestoredTables returns the test of a physical backup's pages: the server starts without reading them, and an SST would spread their damage.
// The tables of an SQL dump have just been written by the server itself.
func (r *restoreRun) readRestoredTables() []recovery.Action {
	if r.Set.Dump != nil {
		return nil
	}

	otherwise := prose.Either(len(r.joiners) > 0, "Start no other node, and keep all old data", "Keep the old data") + ". An older backup may be intact"
	read := r.First.ReadAllTables("a start reads few of the restored pages", otherwise)
	read.Later = true
	return []recovery.Action{read}
}

var memberStatus = recovery.SQL("SHOW STATUS LIKE %s", "wsrep%_sta%")

func (r *restoreRun) confirmMember(h restoreHost) recovery.Action {
	count := shell.Cmd(recovery.Line("grep -cE %s", `(local_state_uuid\s`+r.staging.id+`|\sPrimary|\sSynced)`))
	a := r.confirm(h, "only a complete restore has a cluster UUID that starts with "+r.staging.id,
		shell.Pipe(h.Environment().Ask(h.Host, memberStatus), count, shell.Cmd("grep -qx 3")))
	a.Restore.Confirms = &analyze.Target{Members: len(r.hosts())}
	if r.HasUnnamedMembers {
		a.Restore.Confirms.Members--
	}
	return a
}

func (r *restoreRun) ConfirmStandalone() recovery.Action {
	h := r.First
	ask := h.Environment().Ask(h.Host, "SELECT @@datadir")
	isUp := ask.Between(`[ "$(`, recovery.Line(`)" -ef %s ]`, h.Data))
	if h.Bare() { // its start does not wait, and it has other paths
		isUp = recovery.Patiently(ask, imageEngine(h.Host)+" logs")
	}
	a := r.confirm(h, "only a complete restore leaves the file "+r.lastMarker(), recovery.Commandf("[ -e %s ]", h.Marker(r.lastMarker())), isUp)
	a.IsTest = true
	return a
}

func (r *restoreRun) confirm(h restoreHost, proof string, tests ...shell.Code) recovery.Action {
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
		Hosts: lists.Map(append([]*recovery.Host{r.Host}, r.Others...), func(h *recovery.Host) string { return h.Node }),

		LeftOutCount: r.Set.LeftOutCount, Databases: r.Set.Databases, Removes: r.Set.Removes, Destructive: r.Set.Destructive,

		Source: analyze.RestoreSource{Set: r.Set, Product: r.Host.Product, Release: r.Release, Bytes: r.Bytes},
	}
	s.Time, s.Position = r.Set.Point()
	if d := r.Set.Dump; d != nil && d.LacksRoutines {
		s.Lacks = "any stored routines: the dump was made without --routines"
	}
	if r.HasCommands() {
		data := prose.Either(slices.Contains(r.Unanalyzed, r.Host.Node) || len(r.Others) > 0, "DATADIR", path.Clean(r.Host.Data))
		s.Keeps = prose.Either(s.IsCluster, "each node's", "the") + " old data, as " + data + recovery.Aside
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

func (r *restoreRun) task(effect step.Effect, text string) recovery.Action {
	return recovery.Action{Host: r.Host, Text: analyze.Task(text)}.RunWith(effect)
}

func (r *restoreRun) installByHand() recovery.Action {
	if r.dump != "" {
		return r.task(step.Saves|step.MayReplace, "Keep the old volume, and let the server initialize an empty one.")
	}
	return r.task(step.Saves|step.MayReplace,
		"Keep the old volume. Copy the content of "+r.staging.Dir+"/data into an empty one, owned by the server's user.")
}

// finishByHand is for pods, snaps and containers that a deployment tool manages.
func (r *restoreRun) finishByHand() []recovery.Action {
	isCluster := !r.Host.Standalone
	actions := []recovery.Action{
		r.task(step.Stops, "Stop the server."+prose.If(isCluster, " Stop all other nodes too, keep their old volumes, and give them empty ones.")),
		r.installByHand(),
	}
	if r.hasSQL() && r.Set.Prepared > 0 {
		actions = append(actions, r.task(step.Commits, "Run the server once with "+strings.Join(r.replayOptions(), " ")+" "+r.preparedOption()+
			", and an empty input. It ends the prepared transactions of the backup, and exits."))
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

// NoOthers is what has to be true where no file tells who the members were.
const NoOthers = "the cluster had no other members"

// Only says whose entries or transactions are meant, after their number.
func Only(nodes []string) string {
	return fmt.Sprintf(" that only %s %s", prose.Join(nodes), prose.Verb(len(nodes), "has", "have"))
}
