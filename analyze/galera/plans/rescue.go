package plans

import (
	"cmp"
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A rescue starts a server on data that the ordinary one refuses. It runs on
// copies, and on copies of all parts: one that finds its data directory in a copy
// and reads the rest of its paths from the option file writes to the original redo
// log (measured with MariaDB 10.11), and one that does not find the redo log makes
// an empty one.

// draftSalvage reads out what a server can still open of a directory that it
// refuses in the ordinary way.
func draftSalvage(g *state.Group, m *state.Model) (plan.Draft, bool) {
	if m.Engine.Refusal == "" && !ondisk.HasMixedFiles(m.Engine) {
		return plan.Draft{}, false
	}
	title := fmt.Sprintf("Look for a backup first. If there is none, dump the readable data of %s and load it into a new cluster", m.Name())
	why := "The server cannot open any of the complete directories, so no repaired copy can be written."
	lost := m.Engine.Refusal
	if ondisk.HasMixedFiles(m.Engine) {
		title = fmt.Sprintf("Look for the original files or a backup first. If there are none, dump the readable data of %s and load it into "+
			"a new cluster", m.Name())
		why = "The server may start on this directory, but the data files and the redo log are from different points in time, so its tables would be " +
			"inconsistent."
		lost = cmp.Or(lost, "the data files and the redo log do not belong together")
	}

	missing := ""
	if absent := m.Engine.Absent; len(absent) > 0 {
		missing = fmt.Sprintf("The data directory of %s is missing %s", m.Name(), ondisk.FileList(absent))
		title = fmt.Sprintf("First look for %s or a backup. If you find neither, dump the readable data of %s and load it into a new cluster",
			prose.Verb(len(absent), "that file", "those files"), m.Name())
	}

	p := plan.Ask("salvage-"+m.Name(), title, "only the dump will show how much is readable", SalvageActions(m)...)
	p.Strategy = "salvage"
	p.Title.TellMissing(missing)
	p.Base, p.Kind, p.Sought, p.Problems = m.Name(), analyze.Repair, true, g.Problems
	p.Nodes = lists.Map(g.All, func(o *state.Model) plan.Node { return plan.Node{Name: o.Name(), Fate: analyze.FateUnused} })
	p.Warnings = append(p.Warnings,
		why+" The latest consistent state is a backup, if there is one: look for it first.",
		"lastwrite dump reads the InnoDB tables without a server and continues after damaged pages. The steps also save other engines and routines.",
		"With innodb_force_recovery the server skips parts of crash recovery, so transactions may be missing, rolled back or incomplete. "+
			"Compare the dumps of all nodes.")
	p.Losses = append(p.Losses, analyze.Loss{Node: m.Name(), Unknown: true, Text: "unknown until the dump is compared: " + lost})
	return p, true
}

// SalvageActions copies a node and dumps what a server reads of the copy.
func SalvageActions(m *state.Model) []recovery.Action {
	const socket, lowest = "/tmp/salvage.sock", "if it does not start, increase innodb-force-recovery by one, up to 6"
	h := m.Host()
	run := func(why string, code shell.Code) recovery.Action {
		return do.Run{Code: code, Why: why}.With(step.Reads).On(h)
	}
	admin := "mysqladmin"
	if Dumper(m) == "mariadb-dump" {
		admin = "mariadb-admin"
	}
	ping := shell.Cmd(recovery.Line("%s --socket=%s --wait=60 ping", admin, socket))
	if h.ReadOnly("") != "" { // what a container prints goes into the dump, and it has the paths of the server
		ping = ping.With(">&2")
		h.Data = m.Layout.HostData()
	}
	dump := shell.Cmd(recovery.Line("%s --socket=%s --all-databases --routines --events", Dumper(m), socket))
	copies, server := salvageCommands(m, h, socket)
	to := recovery.Line("> %s", m.Name()+".sql")
	script := shell.And(copies, server.Between("{ ", " & }"), ping, dump)
	if inside := h.ReadOnly(script.Line()); inside != "" {
		return []recovery.Action{run("start a server in a separate container, with the original mounted read-only; "+lowest, shell.Layouts(inside, h.ReadOnly("\n"+script.Block())).With(to))}
	}
	var out []recovery.Action
	if h.Remote() {
		out = append(out, do.Run{Text: analyze.Task("Start a pod with this server's image and a snapshot of its volume mounted at " + h.Mount +
			", and run the remaining commands in it.")}.With(step.Reads).On(h))
	}
	return append(out,
		run("copy the entire data directory. Never work on the original", copies),
		run("start a temporary server on the copy; "+lowest, shell.Via(shell.FindServers, server).Between("", " &")),
		run("dump the data. If the dump fails, dump table by table", shell.And(ping, dump.With(to))))
}

// salvageCommands returns the line that copies all parts of a node, and the one that
// starts a server on the copies.
//
// The server gets no binary log, since the list of its files may name the
// originals. Without one it refuses prepared transactions, unless it is told what to do
// with them: a rollback lost one that a client had seen confirmed. The redo log names tables outside of the data directory by their whole
// paths: copies take the place of these, for this server alone. All of it was
// measured with MariaDB 10.11.
func salvageCommands(m *state.Model, h *recovery.Host, socket string) (copies, server shell.Code) {
	const end = ".salvage"
	data := h.Data + end
	var mounts []shell.Code
	copies = shell.Cmd("cp -aLT", recovery.Quote(h.Data), recovery.Quote(data))
	dirs := map[string]string{}
	for _, x := range m.Homes(h)[1:] {
		if x.Linked || len(x.Options) == 0 && tablesAt(m, x.Live) == 0 {
			continue // of a link the copy has what it leads to, and binary logs are not needed
		}
		copies = shell.And(copies, shell.Cmd("cp -aLT", recovery.Quote(x.Live), recovery.Quote(x.Live+end)))
		for _, option := range x.Options {
			dirs[option] = x.Live + end
		}
		if len(x.Options) == 0 {
			mounts = append(mounts, shell.Cmd("mount --bind", recovery.Quote(x.Live+end), recovery.Quote(x.Live)))
		}
	}
	program, places, more := "mariadbd", []string{"innodb-data-home-dir", "innodb-log-group-home-dir", "innodb-undo-directory", "aria-log-dir-path"}, " --tc-heuristic-recover=COMMIT"
	if ondisk.IsFromMySQL(m.Node.Product) {
		program, places, more = "mysqld", append(places[:3], "innodb-doublewrite-dir"), ""
	}
	parts := []string{recovery.Line("%s --user=mysql --datadir=%s", program, data)}
	for _, option := range places { // all of them: the host may have options that nobody gave
		parts = append(parts, recovery.Line("--%s=%s", option, cmp.Or(dirs[option], data)))
	}
	server = shell.Cmd(append(parts, "--skip-log-bin --skip-slave-start"+more, recovery.Line("--log-error=%s", data+"/salvage.err"),
		"--wsrep-on=OFF --wsrep-provider=none --skip-networking", recovery.Line("--socket=%s", socket), "--innodb-force-recovery=1")...)
	if len(mounts) > 0 {
		inside := shell.And(append(mounts, server.Between("exec ", ""))...)
		server = shell.Layouts(recovery.Line("unshare -m sh -c %s", inside.Line()), recovery.Line("unshare -m sh -c %s", inside.Block()))
	}
	return copies, server
}

// tablesAt counts the tables that were created with a directory of their own.
func tablesAt(m *state.Model, dir string) int {
	return len(lists.Where(m.Layout.Places, func(p ondisk.Place) bool { return path.Ext(p.Link) == ".isl" && path.Dir(p.Path) == dir }))
}
