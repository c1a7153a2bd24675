package plans

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// directoryName turns an address into a name that every file system and scp accept.
var directoryName = strings.NewReplacer(":", "-", "[", "", "]", "", "/", "-", `\`, "-")

// isRestoredOnNewHost reports whether a lost server gets a directory that is made from the files of base.
func isRestoredOnNewHost(g *state.Group, base *state.Member, s cowsql.Server) bool {
	hasAddress := slices.ContainsFunc(slices.Collect(maps.Keys(g.Options.Addresses)), func(name string) bool { return g.IsCalled(s, name) })
	return hasAddress && g.DeclaredLost(s) && canStandForOthers(base)
}

// canStandForOthers reports whether members differ only in files that a plan can write. Those of Incus, LXD,
// microcluster and Kubernetes also have certificates, keys or settings that the other members do not hold.
func canStandForOthers(m *state.Member) bool {
	l := m.Layout
	hasDaemonState := l.LocalDB != nil || l.Daemon != nil || len(l.TrustStore) > 0 || m.IsIncusOrLXD()
	return !hasDaemonState && len(keys(m)) == 0 && l.NodeID.At.File == ""
}

// standIn returns a member for a server whose own directory is not used. It has the files of m under the identity of the server.
func standIn(m *state.Member, s cowsql.Server, name string) *state.Member {
	files := *m.Model
	files.ID = s.ID
	files.Node = &analyze.Node{
		Name: name, Path: m.Node.Path, Host: m.Node.Host, BackupSet: m.Node.BackupSet,
		Identity: analyze.Identity{ID: strconv.FormatUint(s.ID, 10), Address: s.Address},
	}
	return &state.Member{Model: &files, Server: &s, Original: m}
}

// inputName is the node that the member's files are read from.
func inputName(m *state.Member) string { return cmp.Or(m.Original, m).Name() }

// targetMembership returns the members that the operator asked for. Each directory is named after its address, which is
// where cowsql-demo opens it (cowsql/go-cowsql docs/restore-db.md B.2).
func targetMembership(g *state.Group, base *state.Member) *membership {
	next := &membership{}
	for _, t := range g.Options.Target {
		s := cowsql.Server{ID: t.ID, Address: t.Address, Role: state.LogRole(hostlayout.Role(t.Role))}
		next.Servers = append(next.Servers, s)
		next.Targets = append(next.Targets, target{standIn(base, s, s.Address), s})
	}
	return next
}

// movedDemoMembers returns the target for --address, if every member's directory is named after its old address.
func movedDemoMembers(g *state.Group) (members []analyze.TargetMember) {
	for _, s := range g.Reference.Servers {
		m := g.Owner(s)
		if m == nil || path.Base(m.Node.Path) != s.Address || !canStandForOthers(m) {
			return nil
		}
		role, _ := hostlayout.RoleFromLog(uint8(s.Role))
		members = append(members, analyze.TargetMember{ID: s.ID, Address: addressNow(g, s), Role: uint8(role)})
	}
	return members
}

// wordTarget gives a plan for a target membership its title and its tasks. The new directories need no installation.
func wordTarget(g *state.Group, p *draft, targets []target) {
	p.Title = plan.Title{
		Before: []string{"write a directory for each new member from " + plan.NodeLabel(p.Base)}, After: []string{startAll(len(targets))},
	}
	p.Actions = lists.Map(targets, func(t target) recovery.Action {
		from := outputPath(t.member, t.member.Data)
		task := fmt.Sprintf("Start your application on OUT/%s, at the address %s. For cowsql-demo, that is --dir OUT/ --db %[2]s.", from, t.server.Address)
		task += prose.If(len(targets) > 1, " Start all new members within a few seconds.")
		return do.Run{Needs: from, Text: analyze.Task(task)}.With(step.Starts).On(t.member.Host())
	})
	p.Never = append(p.Never, []analyze.Command{{Why: "run a server on one of the old directories: stop them all first"}}...)
	for i, n := range p.Nodes {
		if n.Name != p.Base {
			p.Nodes[i].Fate = analyze.FateUnused
		}
	}
}

func refuseTarget(base *state.Member) plan.Draft {
	d := plan.Ask("cannot-reconfigure", "--cluster-yaml does not apply to "+base.Layout.Name+", whose members have keys or settings of their own. "+
		"Use --address and --lost", "no node can be started yet")
	d.Sought = true
	return d
}
