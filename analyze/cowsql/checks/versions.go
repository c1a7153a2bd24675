package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// checkVersions reports the members for which the daemons of all others wait.
func checkVersions(g *state.Group, w *state.Member) check.Problems {
	old, newest := outdated(w.Model)
	if len(old) == 0 {
		return nil
	}
	n, names := len(old), prose.Join(lists.Map(old, func(v state.Version) string { return v.Name }))
	said := prose.Join(lists.Map(old, func(v state.Version) string {
		return fmt.Sprintf("%s has schema %d and %d API extensions", v.Name, v.Schema, v.Extensions)
	}))
	p := check.New("LWC078", "", []analyze.Evidence{{Node: w.Name(), Quote: said}},
		"%s %s an older version than the others: %s, but the latest is schema %d with %d API extensions. The other daemons start and wait for %s. "+
			"Update %s before you start the cluster. No member can be removed while the daemons wait, so for a permanently lost member the plan updates "+
			"its version in the database.",
		names, prose.Verb(n, "has", "have"), said, newest.Schema, newest.Extensions, prose.Verb(n, "it", "them"), prose.Verb(n, "it", "them"))
	all := updates(g, w)
	return check.Problems{p.FixedBy(updateActions(w, all)...).Titled(updateTitle(all))}
}

// An update is what a member with an older version needs, so that the daemons of the
// others do not wait for it for ever.
type update struct {
	state.Version
	gone bool // nobody can start it again
}

// updates are the members whose version is older, w being the one whose data counts.
func updates(g *state.Group, w *state.Member) []update {
	var out []update
	lost := func(s cowsql.Server) bool { return g.DeclaredLost(s) || state.IsVoter(s) && !hasMajority(g) }
	old, _ := outdated(w.Model)
	for _, v := range old {
		gone := g.Reference != nil && slices.ContainsFunc(g.Reference.Servers, func(s cowsql.Server) bool {
			return s.Address == v.Address && g.Owner(s) == nil && lost(s)
		})
		out = append(out, update{v, gone || slices.Contains(g.Options.Lost, v.Name)})
	}
	return out
}

// hasMajority reports whether the given voters can elect a leader.
func hasMajority(g *state.Group) bool {
	given := lists.Where(g.Reference.Servers, func(s cowsql.Server) bool { return state.IsVoter(s) && g.Owner(s) != nil })
	return len(given) > g.Reference.Voters()/2
}

// updateTitle names the members that are updated.
func updateTitle(all []update) string {
	named := func(gone bool) string {
		return prose.Join(lists.Map(lists.Where(all, func(u update) bool { return u.gone == gone }), func(u update) string { return u.Name }))
	}
	if present := named(false); present != "" {
		return fmt.Sprintf("Update %s to the version of the other members", present)
	}
	return fmt.Sprintf("Mark %s as updated in the database", named(true))
}

// updateActions gives all members one version. For one that is permanently lost, the
// database of the base gets statements that the daemon runs before it compares versions
// (lxc/incus and canonical/lxd db/cluster/open.go EnsureSchema).
func updateActions(m *state.Member, all []update) (out []recovery.Action) {
	for _, u := range all {
		if !u.gone {
			h := recovery.NewHost(u.Name, m.Layout.Product, m.Node.Path, m.Node.Host, "")
			out = append(out, do.Run{Text: updateCommand(m.Layout.Product, h.Kind),
				Why: "update this member. The other members do not finish starting until all versions match"}.With(step.Edits).On(h))
			continue
		}
		h := m.Host()
		file := GlobalPatch(m)
		statement := recovery.SQL(
			"UPDATE nodes SET schema = (SELECT max(schema) FROM nodes), api_extensions = (SELECT max(api_extensions) FROM nodes) WHERE name = %s;", u.Name)
		code := shell.Cmd("echo", recovery.Quote(statement), recovery.Line(">> %s", file))
		out = append(out, do.Run{Code: code, Why: u.Name +
			" is permanently lost. Without this statement the daemons wait for its update"}.With(step.Edits).On(h))
	}
	return out
}

// updateCommand updates the program on a host, as far as a package tells how.
func updateCommand(product string, kind recovery.Kind) string {
	if product == hostlayout.LXD && kind.UsesSnaps() {
		return "snap refresh lxd"
	}
	return analyze.Task(recovery.Line("Update %s on this host to the version of the other members.", product))
}

// schemaCounts is the number of API extensions from which on Incus compares the
// schema alone: 6.0.2 has 418 and 6.4 has 412, the releases before them have 406 and
// fewer (lxc/incus internal/server/db/cluster/open.go checkClusterIsUpgradable,
// internal/version/api.go).
const schemaCounts = 412

// outdated are the members with an older version than the newest one, for which the
// daemons of the others wait.
func outdated(m *state.Model) (old []state.Version, newest state.Version) {
	for _, v := range m.Versions {
		newest.Schema, newest.Extensions = max(newest.Schema, v.Schema), max(newest.Extensions, v.Extensions)
	}
	schemaAlone := m.Layout.Product == hostlayout.Incus && newest.Extensions >= schemaCounts
	old = lists.Where(m.Versions, func(v state.Version) bool {
		return v.Schema < newest.Schema || !schemaAlone && v.Extensions < newest.Extensions
	})
	return old, newest
}
