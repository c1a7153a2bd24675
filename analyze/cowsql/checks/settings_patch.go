package checks

import (
	"net/netip"
	"path"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// The daemon runs the statements in patch.local.sql before it reads its settings, and then deletes that file
// (lxc/incus internal/server/db/node/open.go EnsureSchema).

const clusterAddressKey = "cluster.https_address"

func isClusterAddress(s hostlayout.Setting) bool { return s.Key == clusterAddressKey }

// PatchFile is where the statements for a member's settings are.
func PatchFile(m *state.Member) string {
	return path.Join(path.Dir(SettingsFile(m)), "patch.local.sql")
}

// rescuedSettings returns what is readable of a broken local.db.
func rescuedSettings(m *state.Member) hostlayout.Settings {
	if db := m.Layout.LocalDB; db != nil && db.Rescued != nil {
		return *db.Rescued
	}
	return hostlayout.Settings{}
}

// withSettingsLoss states what a new local.db lacks. Without core.https_address, the server's port stays closed.
func withSettingsLoss(p check.Problem, m *state.Member) check.Problem {
	rescued := rescuedSettings(m)
	if rescued.IsComplete {
		return p
	}

	what := "the settings in local.db, such as core.https_address"
	if len(rescued.List) > 0 {
		what = "any settings that are unreadable in local.db"
	}
	return p.Loses(analyze.Loss{Node: m.Name(), Cause: nodestate.LostSettings, Text: what, Brief: what})
}

func settingNames(settings []hostlayout.Setting) string {
	return prose.Join(lists.Map(settings, func(s hostlayout.Setting) string { return s.Key }))
}

// SeedSettings returns the patch for a single server whose daemon has yet to create its new local.db. The patch runs before
// the table config exists, so a trigger waits for the daemon's last statement, which records the version of the schema
// (lxc/incus internal/server/db/schema/schema.go Ensure and Dump). The trigger ends with that connection.
func SeedSettings(g *state.Group, m *state.Member) []string {
	rescued := rescuedSettings(m)
	inserts := lists.Map(rescued.List, insertSetting)

	// A member that was made a standalone server keeps its address in the log.
	hasLeftCluster := rescued.IsComplete && !slices.ContainsFunc(rescued.List, isClusterAddress)
	if !hasNeverJoined(g) && !hasLeftCluster {
		inserts = append(inserts, insertMember(g.Reference.Servers[0], m.NameOf(m.ID))...)
	}
	if len(inserts) == 0 {
		return nil
	}

	return slices.Concat([]string{
		"CREATE TABLE IF NOT EXISTS schema (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, " +
			"version INTEGER NOT NULL, updated_at DATETIME NOT NULL, UNIQUE (version));",
		"CREATE TEMP TRIGGER IF NOT EXISTS keep_settings AFTER INSERT ON schema BEGIN",
	}, inserts, []string{"END;"})
}

// adaptSettings returns the statements that turn the donor's local.db into that of m.
func adaptSettings(m, donor *state.Member) []string {
	own := slices.DeleteFunc(slices.Clone(rescuedSettings(m).List), isClusterAddress)
	moves := lists.Map(MoveDaemon(donor.Layout.LocalDB, m.Server.Address), func(statement string) string { return statement + ";" })
	if !rescuedSettings(m).IsComplete {
		return append(moves, lists.Map(own, insertSetting)...)
	}

	// The donor's volumes and addresses may not exist on this host.
	moves = append(moves, recovery.SQL("DELETE FROM config WHERE key <> %s;", clusterAddressKey))
	return append(moves, lists.Map(own, insertSetting)...)
}

func insertSetting(s hostlayout.Setting) string {
	return recovery.SQL("INSERT OR REPLACE INTO config (key, value) VALUES (%s, %s);", s.Key, s.Value)
}

// insertMember returns the statements by which a daemon knows that it is the only voter of a cluster
// (lxc/incus internal/server/node/raft.go DetermineRaftNode).
func insertMember(s cowsql.Server, name string) []string {
	return []string{
		insertSetting(hostlayout.Setting{Key: clusterAddressKey, Value: s.Address}),
		recovery.SQL("INSERT OR REPLACE INTO raft_nodes (id, address, name) VALUES (%s, %s, %s);", strconv.FormatUint(s.ID, 10), s.Address, name),
	}
}

// patchSettings returns the action that leaves statements for the next start, if there are any.
func patchSettings(m *state.Member, statements []string, why string) []recovery.Action {
	if len(statements) == 0 {
		return nil
	}
	h := m.Host()
	return []recovery.Action{do.Append{Why: why, Path: m.Live(h, PatchFile(m)), Lines: statements}.On(h)}
}

// MoveDaemon are the statements on local.db after which Incus or LXD listens at
// a new address (lxc/incus internal/server/cluster/recover.go Reconfigure).
func MoveDaemon(db *hostlayout.LocalDB, address string) []string {
	old, core := db.ClusterEndpoint(), db.CoreEndpoint()
	if old == "" || address == "" || old == address {
		return nil
	}
	out := []string{recovery.SQL("UPDATE config SET value = %s WHERE key = 'cluster.https_address'", address)}

	oldHost, oldPort := hostlayout.SplitAddress(old)
	coreHost, corePort := hostlayout.SplitAddress(core)
	newHost, _ := hostlayout.SplitAddress(address)
	switch {
	case core == "" || !isSameHost(coreHost, oldHost): // it is for clients, or any address
		return out
	case corePort == oldPort:
		core = address
	default:
		core = hostlayout.WithPort(newHost, corePort)
	}
	return append(out, recovery.SQL("UPDATE config SET value = %s WHERE key = 'core.https_address'", core))
}

// isSameHost also equates two spellings of one IPv6 address.
func isSameHost(a, b string) bool {
	ipA, errA := netip.ParseAddr(a)
	ipB, errB := netip.ParseAddr(b)
	return a == b || errA == nil && errB == nil && ipA == ipB
}
