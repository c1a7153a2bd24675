package checks

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// Incus and LXD keep in local.db, beside the database, who a member is and where the
// others are. Without it a daemon takes itself for a server alone, and does not come up
// with the data of a cluster.

// checkSettings reports the members that lost their settings.
func checkSettings(g *state.Group, _ *state.Member) (found check.Problems) {
	if IsStandaloneDaemon(g) {
		return checkStandaloneSettings(g)
	}
	list := WithoutSettings(g)
	title := "Restore local.db of " + prose.Join(state.Names(list))
	for _, m := range list {
		found = append(found, withSettingsLoss(lostSettings(g, m), m).FixedBy(settingsActions(g, m)...).Titled(title))
	}
	return found
}

// IsStandaloneDaemon reports whether the log is that of a single Incus or LXD server. That may be the only member of a cluster.
func IsStandaloneDaemon(g *state.Group) bool {
	// The rescued settings have the old address, so they do not fit a move.
	isOnlyMember := g.Reference != nil && len(g.Reference.Servers) == 1 && len(g.Members) == 1 && len(g.Options.Addresses) == 0
	return isOnlyMember || hasNeverJoined(g)
}

// hasNeverJoined reports whether the log has the Raft address of a daemon before clustering is enabled.
func hasNeverJoined(g *state.Group) bool {
	return g.Reference != nil && len(g.Reference.Servers) == 1 && g.Reference.Servers[0].Address == "1"
}

// checkStandaloneSettings reports a corrupt local.db of a single daemon, which needs no other member's file.
func checkStandaloneSettings(g *state.Group) (found check.Problems) {
	for _, m := range g.Members {
		if m.IsStarted() && HasBrokenSettings(m) {
			found = append(found, renewSettings(g, m))
		}
	}
	return found
}

// renewSettings lets a standalone daemon create another local.db, with the settings that are still readable.
func renewSettings(g *state.Group, m *state.Member) check.Problem {
	p := check.New("LWC087", m.Name(), m.Place(parse.Span{File: SettingsFile(m)}, "is corrupt"),
		"local.db of %s is corrupt, which can prevent the daemon's start. The file holds only this server's own settings.", m.Name())

	kept := rescuedSettings(m).List
	rename := setAsideFile(m, SettingsFile(m), "the daemon creates a new one")
	seed := patchSettings(m, SeedSettings(g, m), "the new local.db gets the settings that are still readable")
	title := "Rename local.db of " + m.Name() + prose.If(len(kept) > 0, " and keep its settings (%s)", settingNames(kept))
	return withSettingsLoss(p, m).FixedBy(append(seed, rename)...).Titled(title)
}

func lostSettings(g *state.Group, m *state.Member) check.Problem {
	file := parse.Span{File: SettingsFile(m)}
	if other := settingsOf(m, g.Reference.Servers); other != nil {
		return check.New("LWC087", m.Name(), m.Place(file, other.Address),
			"local.db of %s belongs to another member, so the daemon would identify as %s. Its copy of the cluster database is not affected.",
			m.Name(), other.Address)
	}
	if HasBrokenSettings(m) {
		return check.New("LWC087", m.Name(), m.Place(file, "is corrupt"),
			"local.db of %s is corrupt, which can prevent the daemon's start. The replicated database is not affected.", m.Name())
	}
	state := "has no cluster settings"
	switch {
	case m.Layout.LocalDB == nil:
		state = "is missing"
	case m.Layout.LostSettings():
		state = "is empty or damaged"
	}
	return check.New("LWC087", m.Name(), m.Place(file, state),
		"local.db of %s %s, so the daemon would start as a standalone server and not join the others. Its copy of the cluster database is not affected.",
		m.Name(), state)
}

// settingsActions give a member the settings of another one, with its own address.
func settingsActions(g *state.Group, m *state.Member) (out []recovery.Action) {
	const knows = "local.db stores the server's identity"
	h := m.Host()
	file := m.Live(h, SettingsFile(m))
	task := func(text, why string) recovery.Action {
		return do.Run{Text: analyze.Task(text), Why: why}.With(step.Edits).On(h)
	}
	donor := withSettings(g)
	if settingsOf(m, g.Reference.Servers) != nil {
		donor = m // all but the address is right
	}
	if donor == nil {
		return []recovery.Action{task("Restore "+file+" from a backup, or from local.db.bak in the same directory.", knows)}
	}
	if donor != m {
		out = append(out, task(fmt.Sprintf("Stop the service, and copy local.db of %s to %s.", donor.Name(), file), knows+recovery.StopAdvice(m.Node)))
	}
	if m.Server == nil {
		rerun := fmt.Sprintf("Run lastwrite again with --id %s=ADDRESS to write this host's address into the file: %s.", m.Name(), whoElse(g))
		return append(out, task(rerun, "otherwise it would identify as the other member"))
	}
	return append(out, patchSettings(m, adaptSettings(m, donor), knows)...)
}

// withSettings returns a member with settings that others can take over, nil if there is none.
func withSettings(g *state.Group) *state.Member {
	return lists.First(g.Members, func(m *state.Member) bool {
		return m.Layout.LocalDB != nil && len(m.Layout.LocalDB.Nodes) > 0 && !HasBrokenSettings(m)
	})
}

// WithoutSettings are the members whose local.db says nothing, or is gone from a copy of the
// daemon's directory, or from where others have theirs. A server alone starts without it.
func WithoutSettings(g *state.Group) []*state.Member {
	if g.Reference == nil {
		return nil
	}
	from := withSettings(g)
	return lists.Where(g.Members, func(m *state.Member) bool {
		unknown := m.ID == 0 && m.Copy == "" // the file would have told who it is
		if !m.IsDaemon() || m.Layout.Stale || m.Server == nil && !unknown {
			return false
		}
		if HasBrokenSettings(m) || settingsOf(m, g.Reference.Servers) != nil {
			return true
		}
		dir := path.Dir(m.Data)
		isLikePeer := from != nil && path.Base(dir) == path.Base(path.Dir(from.Data)) && !slices.Contains([]string{".", "/"}, dir)
		gone := m.Layout.LocalDB == nil && (isLikePeer || m.HasDaemonDirectory())
		return len(g.Reference.Servers) > 1 && (gone || m.ForgotSettings())
	})
}

// settingsOf is the other member whose local.db somebody copied to the host of m, nil if it
// is its own.
func settingsOf(m *state.Member, servers []cowsql.Server) *cowsql.Server {
	db := m.Layout.LocalDB
	if db == nil || m.Server == nil || db.ClusterEndpoint() == m.Server.Address {
		return nil
	}
	i := slices.IndexFunc(servers, func(s cowsql.Server) bool { return s.Address == db.ClusterEndpoint() })
	if i < 0 {
		return nil
	}
	return &servers[i]
}

func HasBrokenSettings(m *state.Member) bool {
	return m.Layout.HasCorruptLocalDB() || m.Layout.HasDamagedLocalDB()
}

// SettingsFile is where the settings of a member are.
func SettingsFile(m *state.Member) string { return path.Join(path.Dir(m.Data), "local.db") }
