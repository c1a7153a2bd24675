package cowsql

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// Incus and LXD keep in local.db, beside the database, who a member is and where the
// others are. Without it a daemon takes itself for a server alone, and does not come up
// with the data of a cluster.

// checkSettings reports the members that lost their settings.
func checkSettings(g *group, _ *member) (found check.Problems) {
	if g.isStandaloneDaemon() {
		return g.checkStandaloneSettings()
	}
	list := g.withoutSettings()
	title := "Restore local.db of " + prose.Join(names(list))
	for _, m := range list {
		found = append(found, g.lostSettings(m).FixedBy(g.settingsActions(m)...).Titled(title))
	}
	return found
}

// isStandaloneDaemon reports whether the log is that of Incus or LXD before any join, whose Raft address is "1".
func (g *group) isStandaloneDaemon() bool {
	return g.reference != nil && len(g.reference.Servers) == 1 && g.reference.Servers[0].Address == "1"
}

// checkStandaloneSettings reports a corrupt local.db of a standalone daemon, which starts without the file.
func (g *group) checkStandaloneSettings() (found check.Problems) {
	for _, m := range g.members {
		if m.isStarted() && m.hasBrokenSettings() {
			p := check.New("LWC087", m.name(), m.place(parse.Span{File: m.settingsFile()}, "is corrupt"),
				"local.db of %s is corrupt, which can prevent the daemon's start. The file holds only this server's own settings, "+
					"such as core.https_address. Set them again after the start.", m.name())
			found = append(found, p.FixedBy(m.setAsideFile(m.settingsFile(), "the daemon creates a new one")).Titled("Rename local.db of "+m.name()))
		}
	}
	return found
}

func (g *group) lostSettings(m *member) check.Problem {
	file := parse.Span{File: m.settingsFile()}
	if other := m.settingsOf(g.reference.Servers); other != nil {
		return check.New("LWC087", m.name(), m.place(file, other.Address),
			"local.db of %s belongs to another member, so the daemon would identify as %s. Its copy of the cluster database is not affected.",
			m.name(), other.Address)
	}
	if m.hasBrokenSettings() {
		return check.New("LWC087", m.name(), m.place(file, "is corrupt"),
			"local.db of %s is corrupt, which can prevent the daemon's start. The replicated database is not affected.", m.name())
	}
	state := "has no cluster settings"
	switch {
	case m.Layout.LocalDB == nil:
		state = "is missing"
	case m.Layout.LostSettings():
		state = "is empty or damaged"
	}
	return check.New("LWC087", m.name(), m.place(file, state),
		"local.db of %s %s, so the daemon would start as a standalone server and not join the others. Its copy of the cluster database is not affected.",
		m.name(), state)
}

// settingsActions give a member the settings of another one, with its own address. The
// daemon runs the statements in patch.local.sql before it reads them (lxc/incus
// internal/server/db/node/open.go EnsureSchema).
func (g *group) settingsActions(m *member) (out []recovery.Action) {
	const knows = "local.db stores the server's identity"
	h := m.host()
	file := m.live(h, m.settingsFile())
	task := func(text, why string) recovery.Action {
		return do.Run{Text: analyze.Task(text), Why: why}.With(step.Edits).On(h)
	}
	donor := g.withSettings()
	if m.settingsOf(g.reference.Servers) != nil {
		donor = m // all but the address is right
	}
	if donor == nil {
		return []recovery.Action{task("Restore "+file+" from a backup, or from local.db.bak in the same directory.", knows)}
	}
	if donor != m {
		out = append(out, task(fmt.Sprintf("Stop the service, and copy local.db of %s to %s.", donor.name(), file), knows+recovery.StopAdvice(m.Node)))
	}
	if m.Server == nil {
		rerun := fmt.Sprintf("Run lastwrite again with --id %s=ADDRESS to write this host's address into the file: %s.", m.name(), g.whoElse())
		return append(out, task(rerun, "otherwise it would identify as the other member"))
	}
	patch := path.Join(path.Dir(file), "patch.local.sql")
	for _, statement := range moveDaemon(donor.Layout.LocalDB, m.Server.Address) {
		out = append(out, do.Append{Why: knows, Path: patch, Lines: []string{statement + ";"}}.On(h))
	}
	return out
}

// withSettings returns a member with settings that others can take over, nil if there is none.
func (g *group) withSettings() *member {
	return lists.First(g.members, func(m *member) bool {
		return m.Layout.LocalDB != nil && len(m.Layout.LocalDB.Nodes) > 0 && !m.hasBrokenSettings()
	})
}

// withoutSettings are the members whose local.db says nothing, or is gone from a copy of the
// daemon's directory, or from where others have theirs. A server alone starts without it.
func (g *group) withoutSettings() []*member {
	if g.reference == nil {
		return nil
	}
	from := g.withSettings()
	return lists.Where(g.members, func(m *member) bool {
		unknown := m.ID == 0 && m.Copy == "" // the file would have told who it is
		if !m.isDaemon() || m.Layout.Stale || m.Server == nil && !unknown {
			return false
		}
		if m.hasBrokenSettings() || m.settingsOf(g.reference.Servers) != nil {
			return true
		}
		dir := path.Dir(m.Data)
		isLikePeer := from != nil && path.Base(dir) == path.Base(path.Dir(from.Data)) && !slices.Contains([]string{".", "/"}, dir)
		gone := m.Layout.LocalDB == nil && (isLikePeer || m.hasDaemonDirectory())
		return len(g.reference.Servers) > 1 && (gone || m.forgotSettings())
	})
}

// settingsOf is the other member whose local.db somebody copied to the host of m, nil if it
// is its own.
func (m *member) settingsOf(servers []cowsql.Server) *cowsql.Server {
	db := m.Layout.LocalDB
	if db == nil || m.Server == nil || db.ClusterAddress.V == m.Server.Address {
		return nil
	}
	i := slices.IndexFunc(servers, func(s cowsql.Server) bool { return s.Address == db.ClusterAddress.V })
	if i < 0 {
		return nil
	}
	return &servers[i]
}

func (m *member) hasBrokenSettings() bool {
	return m.Layout.HasCorruptLocalDB() || m.Layout.HasDamagedLocalDB()
}

// settingsFile is where the settings of a member are.
func (m *member) settingsFile() string { return path.Join(path.Dir(m.Data), "local.db") }

// moveDaemon are the statements on local.db after which Incus or LXD listens at
// a new address (lxc/incus internal/server/cluster/recover.go Reconfigure).
func moveDaemon(db *hostlayout.LocalDB, address string) []string {
	old, core := db.ClusterAddress.V, db.CoreAddress.V
	if old == "" || address == "" || old == address {
		return nil
	}
	host := func(a string) string { return a[:max(0, strings.LastIndexByte(a, ':'))] }
	out := []string{recovery.SQL("UPDATE config SET value = %s WHERE key = 'cluster.https_address'", address)}
	switch {
	case core == old:
		core = address
	case host(core) == host(old):
		core = host(address) + core[len(host(core)):]
	default: // it is for clients, or any address
		return out
	}
	return append(out, recovery.SQL("UPDATE config SET value = %s WHERE key = 'core.https_address'", core))
}
