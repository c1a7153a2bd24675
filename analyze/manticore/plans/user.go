package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// With authentication, the nodes of a cluster call each other as its replication user. A start replaces the user of manticore.json with
// that of a peer, and with none if the node list is empty (manticoresearch src/searchdreplication.cpp PrepareClusterStartupMode).
// Joiners then take that empty user and fail. Each node saves it, and its next start drops the cluster (ClusterDescOk).

const loginAdvice = "searchd requires a login: put that of an administrator into ~/.my.cnf on each node"

// replicationUser returns the user that the cluster needs, "" if it needs none or no member names it. That of base is the latest.
func replicationUser(g *state.Group, base *state.Member) string {
	named := lists.First(append([]*state.Member{base}, byRank(g)...), func(m *state.Member) bool { return m != nil && m.Entry != nil && m.Entry.User != "" })
	if named == nil {
		return ""
	}

	// Without authentication the user is whatever the client called itself, which is root in the manual. Another name counts too,
	// because a copy may leave auth.json out, and setting the user is harmless without authentication (SetClusterUserTOI).
	hasAuthFile := slices.ContainsFunc(g.Members, func(m *state.Member) bool { return m.Host.HasAuthFile() })
	if !hasAuthFile && named.Entry.User == "root" {
		return ""
	}
	return named.Entry.User
}

// keepsUserAtBootstrap reports whether the member was left alone, so that its start bootstraps without looking for a peer,
// or is of a release that keeps the user.
func keepsUserAtBootstrap(m *state.Member) bool {
	version := m.Host.Server.Version
	return m.Entry != nil && (m.SelfBootstraps(version) || m.Entry.User != "" && version.AtLeast(ondisk.KeepsUser))
}

// mayRunWithoutUser reports whether a running member was bootstrapped by a recovery that has not finished.
func mayRunWithoutUser(m *state.Member) bool {
	return m.Entry != nil && (m.Entry.User == "" || len(m.Entry.Nodes) == 0)
}

// restoreUser gives the running base its replication user. It must precede the start of any other node.
func restoreUser(g *state.Group, base *state.Member, on *recovery.Host) []recovery.Action {
	user := replicationUser(g, base)
	if user == "" {
		return nil
	}

	const why = "set the replication user, which the bootstrap has cleared. Until then no node can join, and a restart of this one drops the cluster"
	if !identifier.MatchString(g.Name) {
		task := analyze.Task("Set the user of the cluster with ALTER CLUSTER ... UPDATE user. Its name is in the old manticore.json.")
		return []recovery.Action{do.Run{Text: task, Why: why}.With(step.Commits).On(on)}
	}
	return []recovery.Action{do.Query{SQL: "ALTER CLUSTER " + g.Name + recovery.SQL(" UPDATE user %s", user), Why: why}.On(on)}
}

// lostUser returns the user that a cluster's entry must get back before the host starts, "" if it needs none.
func (d *directory) lostUser(c *manticore.Cluster) string {
	g := lists.First(d.groups, func(g *state.Group) bool { return g.Name == c.Name })
	if g == nil || c.User != "" || !d.host.HasAuthFile() {
		return ""
	}
	return replicationUser(g, d.begin[g])
}

// forgottenUserWarnings is for the running servers that the plan restarts. One that has failed to join has no user in its memory.
func (r *joinProcedure) forgottenUserWarnings(g *state.Group) (warnings []string) {
	for _, d := range r.dirs {
		if d.host.Node.Observed.Running && d.host.HasAuthFile() && g.MemberOn(d.host) != nil {
			warnings = append(warnings, fmt.Sprintf("Stop searchd on %s and collect again before you follow these steps. The stop may remove "+
				"the replication user from its manticore.json, and a start without it drops cluster %s.", d.host.Name, g.Name))
		}
	}
	return warnings
}
