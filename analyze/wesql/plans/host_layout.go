package plans

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/hosttest"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// The paths of a new data node in WeSQL's manual, "Rebuild a WeSQL Cluster Data Node". The others extend the name of the data directory.
const (
	guideDataDir  = "mysql_data_leader"
	guideSocket   = "_tmp/mysqld.sock"
	guidePIDFile  = "_run/mysqld.pid"
	guideErrorLog = "_log/mysqld.err"
)

const packagedOptions = "/etc/my.cnf"

func hasNoUnit(h *recovery.Host) bool { return h.Service.Start != "" }

// withLogin prepares hosts without a unit. Their servers take the user and the environment of the shell. A script tests its own user instead.
func withLogin(d plan.Draft) plan.Draft {
	starts := lists.Where(d.Actions, func(a recovery.Action) bool {
		isPrepared := slices.ContainsFunc(d.Actions, func(b recovery.Action) bool { return b.Host == a.Host && preparesDirectory(b) })
		return hasNoUnit(a.Host) && !isPrepared && (a.Op == recovery.Start || a.Op == recovery.Bootstrap)
	})
	login := do.Run{Text: analyze.Task("Log in as the user that runs mysqld, and export any credentials of the object store.")}.With(step.Reads)
	logins := recovery.Commands(do.OnEach(lists.Map(starts, func(a recovery.Action) *recovery.Host { return a.Host }), login))
	for i := range logins {
		logins[i].Work.Helps = true
	}
	d.Preface = append(d.Preface, logins...)
	return d
}

// withGuideLayout gives a new node without a unit a directory of its own, next to that of the node whose host it resembles.
func withGuideLayout(g *state.Group, h *recovery.Host, name string) *recovery.Host {
	if !hasNoUnit(h) || slices.Contains(state.Names(g.Servers()), h.Node) {
		return h
	}
	dir := path.Join(path.Dir(h.Data), name)
	for slices.ContainsFunc(hosts(g.Servers()), func(o *recovery.Host) bool { return o.Data == dir && o.Address == h.Address }) {
		dir += "_new"
	}
	h.SetData(dir)
	ondisk.StartDirectly(h, recovery.Line(" -S %s", dir+guideSocket))
	return h
}

// preparesDirectory reports whether an action is that of prepareDirectory, which names the user of a new node itself.
func preparesDirectory(a recovery.Action) bool {
	return a.Op == recovery.Run && path.Base(a.To) == "my.cnf"
}

// prepareDirectory creates the directories and the option file of a new node without a unit. An option file that the operator has written stays.
func prepareDirectory(h *recovery.Host, file string, options []string) recovery.Action {
	isUnused := hosttest.HasOnly(recovery.Quote(h.Data), "my.cnf")
	write := shell.Cmd(`printf '%s\n'`).With(lists.Map(options, recovery.Quote)...).With("> " + recovery.Quote(file))
	return do.Run{
		Makes: file, Edits: "prepare my.cnf and the directories of the new node",
		Code: shell.And(
			isUnused,
			shell.Cmd(recovery.Line("mkdir -p -m 0700 %s", h.Data)),
			makeSideDirectories(h),
			shell.Or(shell.Cmd(recovery.Line("[ -e %s ]", file)), write)),
		Why:     "do this as the user that runs mysqld, with any credentials of the object store exported. An existing my.cnf stays",
		Failure: h.Data + " is not writable, or has files. Stop any server that uses it, and rename it",
	}.With(step.Edits).On(h)
}

// makeSideDirectories creates the directories for the socket, the PID file and the error log.
func makeSideDirectories(h *recovery.Host) shell.Code {
	dirs := lists.Map([]string{guideSocket, guidePIDFile, guideErrorLog}, func(file string) string { return recovery.Quote(path.Dir(h.Data + file)) })
	return shell.Cmd("mkdir -p").With(dirs...)
}

func backUpOptions(h *recovery.Host, file string) []recovery.Action {
	if h.Bare() {
		return nil
	}
	kept := file + recovery.Aside
	return []recovery.Action{do.Run{Makes: kept, Edits: "back up the option file, if there is one",
		Text: recovery.Line("[ ! -e %[1]s ] || cp -p %[1]s %[2]s-$(date +%%s)", file, kept)}.With(step.Edits).On(h)}
}

// initializesLogger reports whether an action fills the directory of a new logger. A data node is restored instead.
func initializesLogger(a recovery.Action) bool {
	return a.Op == recovery.Run && a.Host != nil && a.Path == path.Join(a.Host.Data, loggerDictionary)
}

const loggerDictionary = "mysql.ibd"

// startNewLogger configures, initializes and starts a logger on a host without data.
func startNewLogger(g *state.Group, h *recovery.Host, address string) []recovery.Action {
	options := []string{
		recovery.Line("--raft-replication-cluster-id=%s", g.ClusterID()), "--raft-replication-start-index=1",
		recovery.Line("--raft-replication-cluster-info=%s", address), "--raft-replication-learner-node=ON",
	}
	settings := strings.Split(strings.TrimSpace(loggerOptions(g, h)), "\n")

	file := packagedOptions
	out := slices.Concat(emptyDirectory(h), backUpOptions(h, file), []recovery.Action{do.Write{Path: file, Lines: settings}.On(h)})
	initialize := shell.Cmd("mysqld --initialize-insecure --user=mysql").With(options...)

	// --initialize needs an empty directory, so the option file goes there afterwards.
	if hasNoUnit(h) {
		file = path.Join(path.Dir(h.Data+guideSocket), "my.cnf")
		out = []recovery.Action{prepareDirectory(h, file, settings)}
		initialize = shell.And(
			shell.Cmd(recovery.Line("mysqld --defaults-file=%s --initialize-insecure", file)).With(options...),
			shell.Cmd(recovery.Line("cp %s %s", file, path.Join(h.Data, "my.cnf"))))
	}

	if slices.ContainsFunc(settings, placeholder.MatchString) {
		out = append(out, rejectPlaceholders(h, file))
	}
	fill := do.Run{Code: initialize, Path: path.Join(h.Data, loggerDictionary), Does: "initialize an empty logger as a learner"}.With(step.Edits)
	return append(out, fill.On(h), do.Start{}.On(h))
}

// hostOptions adds the port and the paths of a new node.
func hostOptions(g *state.Group, f *optionFile, h *recovery.Host) {
	f.set("datadir", prose.If(h.ServerPaths(), "%s", h.Data), "DATADIR")
	f.set("port", known(g, func(m *ondisk.Model) string { return clientPortAt(m, h.Node) }))
	if !hasNoUnit(h) {
		f.set("server_id", "SERVER_ID")
		f.set("socket", known(g, func(m *ondisk.Model) string { return m.Option("socket") }))
		return
	}
	if known(g, func(m *ondisk.Model) string { return m.Option("server_id") }) != "" {
		f.set("server_id", "SERVER_ID")
	}
	f.set("tmpdir", path.Dir(h.Data+guideSocket))
	f.set("socket", h.Data+guideSocket)
	f.set("pid_file", h.Data+guidePIDFile)
	f.set("log_error", h.Data+guideErrorLog)
}

// clientPortAt returns the port that has the same distance from the Raft port of an address as on this node, "" if the node sets none.
func clientPortAt(m *ondisk.Model, address string) string {
	portOf := func(address string) int {
		port, _ := strconv.ParseUint(address[strings.LastIndex(address, ":")+1:], 10, 16) // 0 if it has none
		return int(port)
	}
	client := portOf(m.Option("port"))
	port := client + portOf(address) - portOf(m.Own())
	if min(client, port, portOf(address), portOf(m.Own())) <= 0 {
		return m.Option("port")
	}
	return strconv.Itoa(port)
}
