package plans

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// applicationFiles writes the member lists of the next membership and returns the
// files that it wrote.
func applicationFiles(g *state.Group, p *plan.Draft, m *state.Member, next *membership) (written []string) {
	written = seedSettings(g, p, m)
	if next == nil {
		for _, c := range corrections(g, m) {
			written = append(written, c.File)
			p.Steps = append(p.Steps, c.step(m))
		}
		return written
	}
	nodes := next.nodes()
	write := func(file string, parts ...analyze.Part) {
		op := analyze.Write
		if len(parts) > 1 {
			op = analyze.Assemble
		}
		written = append(written, file)
		p.Steps = append(p.Steps, analyze.Step{Op: op, Node: m.Name(), File: file, Because: "the members of the new configuration", Parts: parts})
	}
	l := m.Layout
	var files []string
	if l.Cluster != nil || l.Info != nil {
		files = append(files, m.Path("info.yaml"), m.Path("cluster.yaml"))
	}
	if l.ServerInfo != nil {
		files = append(files, l.ServerInfo.At.File)
	}
	if l.NodeID.Set && m.Original != nil {
		files = append(files, l.NodeID.At.File)
	}
	if l.NodeStore != nil {
		files = append(files, l.NodeStore.File)
	}
	for _, file := range files {
		if text := memberList(file, nodes, m.ID); text != "" {
			write(file, analyze.Part{Data: []byte(text)})
		}
	}
	if l.LocalDB != nil && len(l.LocalDB.Nodes) > 0 {
		written = append(written, raftNodes(g, p, m, nodes)...)
	}
	moveHost(g, m, nodes, write)
	return written
}

// seedSettings gives the copy of a single server the readable settings of the local.db that it leaves out.
func seedSettings(g *state.Group, p *plan.Draft, m *state.Member) (written []string) {
	if !checks.HasBrokenSettings(m) || !checks.IsStandaloneDaemon(g) {
		return nil
	}
	statements := checks.SeedSettings(g, m)
	if len(statements) == 0 {
		return nil
	}

	file := checks.PatchFile(m)
	s := analyze.Step{Op: analyze.Write, Node: m.Name(), File: file, Because: "the settings that local.db still has"}
	if slices.Contains(m.HostFiles(), file) {
		s.Op, s.Parts = analyze.Assemble, []analyze.Part{{Node: m.Name(), File: file, Length: -1}}
	}
	s.Parts = append(s.Parts, analyze.Part{Data: []byte("\n" + strings.Join(statements, "\n") + "\n")})
	p.Steps = append(p.Steps, s)
	return []string{file}
}

// raftNodes brings the table raft_nodes of local.db in line with the targets.
func raftNodes(g *state.Group, p *plan.Draft, m *state.Member, nodes []hostlayout.Node) []string {
	db := m.Layout.LocalDB
	for _, file := range state.LocalDB(db) {
		p.Steps = append(p.Steps, copyOf(m, file))
	}
	statements := []string{"DELETE FROM raft_nodes"}
	for _, n := range nodes {
		if n.ID.V == m.ID {
			statements = append(statements, checks.MoveDaemon(db, n.Address.V)...)
		}
		name := n.Name.V
		if i := slices.IndexFunc(db.Nodes, func(x hostlayout.Node) bool { return x.ID.V == n.ID.V }); i >= 0 {
			name = db.Nodes[i].Name.V
		}
		statements = append(statements, fmt.Sprintf("INSERT INTO raft_nodes (id, address, role, name) VALUES (%d, %s, %d, %s)",
			n.ID.V, recovery.SQL("%s", n.Address.V), uint8(n.Role.V), recovery.SQL("%s", name)))
	}
	p.Steps = append(p.Steps, analyze.Step{Op: analyze.SQL, Node: m.Name(), File: db.File, Because: "the members of the new configuration", SQL: statements})
	return state.LocalDB(db)
}

// copyOf takes a file of the member as it is.
func copyOf(m *state.Member, file string) analyze.Step {
	return analyze.Step{Op: analyze.Copy, Node: m.Name(), File: file, Parts: []analyze.Part{{Node: inputName(m), File: file, Length: -1}}}
}

// officialArchives adds the recovery tarball that LXD and microcluster members
// unpack by themselves at their next start. It takes the place of the directory, so
// it holds all that is in one but info.yaml, which each member writes for itself
// (canonical/lxd lxd/cluster/recover.go writeRecoveryTarball, canonical/microcluster
// internal/recover/recover.go createRecoveryTarball).
func officialArchives(g *state.Group, p *plan.Draft, w *state.Member, next *membership) {
	var file, list string
	var data []byte
	switch {
	case w.Layout.Product == hostlayout.LXD:
		file, list, data = "lxd_recovery_db.tar.gz", "raft_nodes.yaml", hostlayout.EncodeRaftNodes(next.knownToDaemons())
	case hostlayout.OnMicrocluster(w.Layout.Product):
		// The daemon looks for the certificate under the name.
		named := lists.Where(next.nodes(), func(n hostlayout.Node) bool { return n.Name.V != "" })
		file, list, data = "recovery_db.tar.gz", "recovery.yaml", hostlayout.EncodeRecovery(named)
	default:
		return
	}
	step := analyze.Step{Op: analyze.Archive, File: file, Because: "lets the daemon replace its database itself; " +
		"use either this archive or the directories"}
	for _, s := range p.Steps {
		dir, name := path.Split(s.File)
		if s.Node != w.Name() || s.Op == analyze.LeaveOut || path.Clean(dir) != path.Clean(w.Data) || name == "info.yaml" {
			continue
		}
		step.Members = append(step.Members, analyze.Member{Node: s.Node, File: s.File, Name: name})
	}
	step.Members = append(step.Members, analyze.Member{Name: list, Data: data})
	p.Steps = append(p.Steps, step)
}

// knownToDaemons adds the members that only the local.db of some node has, and gives
// all of them the names from there: a daemon of LXD refuses a list that lacks one of
// its own, or has it under another name (canonical/lxd lxd/cluster/recover.go
// DatabaseReplaceFromTarball).
func (next *membership) knownToDaemons() []hostlayout.Node {
	nodes := next.nodes()
	for _, t := range next.Targets {
		if t.member.Layout.LocalDB == nil {
			continue
		}
		for _, listed := range t.member.Layout.LocalDB.Nodes {
			i := slices.IndexFunc(nodes, func(n hostlayout.Node) bool { return n.ID.V == listed.ID.V })
			if i >= 0 {
				nodes[i].Name = listed.Name
				continue
			}
			// The daemon has to find it in the list; in the new cluster it has no vote.
			listed.Role = hostlayout.Value[hostlayout.Role]{V: hostlayout.Spare, Set: true}
			nodes = append(nodes, listed)
		}
	}
	return nodes
}

// startTogether starts one of so many members that wait for each other. A lone one needs no reason.
func startTogether(h *recovery.Host, members int) recovery.Action {
	why := prose.If(members > 1, "do this on all of these nodes within a few seconds")
	return do.Start{Order: analyze.AllTogether, Why: why}.On(h)
}

// inPlace are the commands that change no more on the hosts than is needed. out
// says that some of it has to come from what repair writes.
func inPlace(g *state.Group, fixes []fix) (all []recovery.Action, out bool) {
	var stop, change, start []recovery.Action
	for _, f := range fixes {
		h := f.Host()
		start = append(start, startTogether(h, len(fixes)))
		if !f.needed() {
			if needsRestart(g, f.Member) {
				stop = append(stop, do.Stop{Why: "a start does nothing while the unit still waits for the last one"}.On(h))
			} else if checks.HangsAlone(f.Member) {
				stop = append(stop, do.Stop{Why: "do this only if it still answers no query. A start does nothing while the daemon runs"}.On(h))
			}
			continue
		}
		stop = append(stop, do.Stop{Why: "the next steps change the data files"}.On(h))
		actions, ok := actions(f.Member, h, f.Edits)
		if !f.Whole && ok {
			change = append(change, putBack(f.Member, h)...)
		}
		change = append(change, f.Fixes...)
		for _, c := range f.Lists {
			change = append(change, c.actions(f.Member, h)...)
		}
		if f.Whole || !ok {
			actions = installDirectory(f.Member, h)
		}
		change = append(change, actions...)
		out = out || slices.ContainsFunc(actions, recovery.Action.Installs)
	}
	return slices.Concat(stop, change, start, startRest(g)), out
}

// startRest starts the standbys that need no change and were not provided. An absent spare gets no step: it neither votes nor
// replicates, and the configuration keeps retired hosts and failed joins in that role.
func startRest(g *state.Group) []recovery.Action {
	var out []recovery.Action
	for _, s := range g.Absent {
		if s.Role == cowsql.Standby && !slices.Contains(g.Standbys, s) && !g.IsLeftOut(s) {
			out = append(out, do.Start{Later: true,
				Why: "a member that was not analyzed catches up automatically"}.On(hostOf(g, s)))
		}
	}
	return out
}

// protectAbsent keeps a plan from destroying the newer entries of members that were not
// provided. A leader that loses a voter promotes a standby, and a spare in its place
// (canonical/go-dqlite app/roles.go Adjust), so the roles in an old log can be outdated.
func protectAbsent(g *state.Group, p *draft) {
	for _, s := range g.Standbys {
		start := do.Start{Within: "before its directory was analyzed",
			Why: "it may have the only copy of newer writes"}.On(hostOf(g, s))
		p.Never = append(p.Never, recovery.Commands([]recovery.Action{start})...)
	}
	p.Never = append(p.Never, forbidLeftOut(g)...)
	spares := g.Called(lists.Where(g.Absent, func(s cowsql.Server) bool { return s.Role == cowsql.Spare }))
	if n := len(spares); n > 0 && !g.VotersHoldAllCommitted() {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%s %s in the log of %s, and may have been promoted after its last entry. Analyze %s before you start %s.",
			prose.Join(spares), prose.Verb(n, "is a spare", "are spares"), p.Base, prose.Verb(n, "its directory", "their directories"),
			prose.Verb(n, "it", "them")))
	}
}

// forbidLeftOut keeps down the members that an earlier recovery left out, and that were not provided.
func forbidLeftOut(g *state.Group) []analyze.Command {
	hosts := lists.Map(append(lists.Where(g.Absent, g.IsLeftOut), g.RemovedMajority()...), func(s cowsql.Server) *recovery.Host { return hostOf(g, s) })
	return recovery.Commands(do.OnEach(hosts, do.Start{
		Within: "with its old directory", Why: "members that a recovery left out can elect a second leader",
	}))
}

// hostOf is where a server runs that was not given: on a host like the others.
func hostOf(g *state.Group, s cowsql.Server) *recovery.Host {
	like := g.Members[0]
	return recovery.NewHost(g.Called([]cowsql.Server{s})[0], like.Layout.Product, like.Node.Path, like.Node.Host, "")
}

// shutOut keeps servers from starting with their old directories that are no
// longer in the cluster, if there are so many that they would elect a leader of
// their own: two databases would then serve under the same name.
func shutOut(g *state.Group, dropped []cowsql.Server) []recovery.Action {
	var out []recovery.Action
	for _, s := range dropped {
		if s.Role != cowsql.Voter {
			continue
		}

		// recover.sh recognizes the host of a provided member by its files.
		h := hostOf(g, s)
		if m := g.Owner(s); m != nil {
			h = m.Host()
		}
		out = append(out, do.Disable{Later: true, Why: "do this as soon as the host is back. " +
			"With its old directory it would continue without the others"}.On(h))
	}
	if g.Reference == nil || len(out) <= g.Reference.Voters()/2 {
		return nil
	}
	return out
}

// replacement puts a file or directory that repair wrote in the place of the
// one on the host, with the keys that no copy holds.
func replacement(m *state.Member, h *recovery.Host, file, why string, isOnHost bool) []recovery.Action {
	const aboutOriginal = "keep it as a backup, and never start a server on it"
	live, from := m.Live(h, file), outputPath(m, file)
	hasOriginal := isOnHost && m.Original == nil

	switch {
	case file != m.Data && hasOriginal:
		return []recovery.Action{do.ReplaceFile{Path: live, From: from, AboutCopy: why, AboutOriginal: aboutOriginal}.On(h)}
	case file != m.Data:
		return []recovery.Action{do.Place{Path: live, From: from, Why: why}.On(h)}
	case hasOriginal:
		keys := lists.Map(keys(m), path.Base)
		return do.Replace(do.Directory{Host: h, Path: live, From: from, Keys: keys, AboutCopy: why, AboutOriginal: aboutOriginal})
	}

	out := []recovery.Action{do.PlaceTree{Path: live, From: from, Why: why}.On(h)}
	for _, key := range keys(m) {
		out = append(out, do.PutBack{Path: m.Live(h, key), Why: "the repaired copy has no private keys, and the server needs this one"}.On(h))
	}
	return out
}

// placement are the commands that put what repair wrote in the place of the
// hosts' own directories.
func placement(g *state.Group, p *draft, names []string) []recovery.Action {
	var stop, replace, start []recovery.Action
	for _, name := range names {
		m := p.started[name].Member
		h := m.Host()
		stop = append(stop, do.Stop{Why: "the next steps replace its data with the repaired copy"}.On(h))
		replace = append(replace, installDirectory(m, h)...)
		for _, t := range m.Layout.Tarballs {
			replace = append(replace, do.SetAside{
				Path: m.Live(h, t.File), Needs: outputPath(m, m.Data), Why: checks.ReplacesDatabase,
			}.On(h))
		}
		for _, a := range plan.Fixes(m.Problems.With(check.OutsideData), h) {
			if !slices.ContainsFunc(replace, func(b recovery.Action) bool { return setsAside(b, h, a.Path) }) {
				replace = append(replace, a)
			}
		}
		for _, s := range p.Steps {
			switch {
			case s.Node != name || m.IsBackup() || path.Dir(s.File) == path.Clean(m.Data):
			case s.Op == analyze.SQL:
				for _, file := range state.LocalDB(m.Layout.LocalDB)[1:] {
					replace = append(replace, do.SetAside{Path: m.Live(h, file), Needs: outputPath(m, s.File),
						Why: "it belongs to the original, and SQLite would apply it to the new file"}.On(h))
				}
				replace = append(replace, replacement(m, h, s.File, "it contains the daemon's member list", m.Has(s.File))...)
			case s.Op == analyze.Write || s.Op == analyze.Assemble:
				replace = append(replace, replacement(m, h, s.File, "it contains the members' new addresses", m.Has(s.File))...)
			}
		}
		start = append(start, startTogether(h, len(names)))
	}
	return slices.Concat(stop, replace, start, startRest(g))
}

// keys are the private keys in the raft directory: those that were seen, and
// the one that MicroK8s and Canonical Kubernetes always have there.
func keys(m *state.Member) []string {
	out := lists.Where(m.Layout.Keys, func(key string) bool { return path.Dir(key) == path.Clean(m.Data) })
	always := m.Path("cluster.key")
	if slices.Contains([]string{hostlayout.MicroK8s, hostlayout.K8sDqlite}, m.Layout.Product) && !slices.Contains(out, always) {
		out = append(out, always)
	}
	return out
}
