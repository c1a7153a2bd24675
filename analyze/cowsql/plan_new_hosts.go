package cowsql

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// directoryName turns an address into a name that every file system and scp accept.
var directoryName = strings.NewReplacer(":", "-", "[", "", "]", "", "/", "-", `\`, "-")

// isRestoredOnNewHost reports whether a lost server gets a directory that is made from the files of base.
func (g *group) isRestoredOnNewHost(base *member, s cowsql.Server) bool {
	hasAddress := slices.ContainsFunc(slices.Collect(maps.Keys(g.options.Addresses)), func(name string) bool { return g.isCalled(s, name) })
	return hasAddress && g.declaredLost(s) && base.canStandForOthers()
}

// canStandForOthers reports whether members differ only in files that a plan can write. Those of Incus, LXD,
// microcluster and Kubernetes also have certificates, keys or settings that the other members do not hold.
func (m *member) canStandForOthers() bool {
	l := m.Layout
	hasDaemonState := l.LocalDB != nil || l.Daemon != nil || len(l.TrustStore) > 0 || m.isIncusOrLXD()
	return !hasDaemonState && len(m.keys()) == 0 && l.NodeID.At.File == ""
}

// standIn returns a member for a server whose own directory is not used. It has the files of m under the identity of the server.
func (m *member) standIn(s cowsql.Server, name string) *member {
	files := *m.model
	files.ID = s.ID
	files.Node = &analyze.Node{
		Name: name, Path: m.Node.Path, Host: m.Node.Host, BackupSet: m.Node.BackupSet,
		Identity: analyze.Identity{ID: strconv.FormatUint(s.ID, 10), Address: s.Address},
	}
	return &member{model: &files, Server: &s, Original: m}
}

// inputName is the node that the member's files are read from.
func (m *member) inputName() string { return cmp.Or(m.Original, m).name() }

// targetMembership returns the members that the operator asked for. Each directory is named after its address, which is
// where cowsql-demo opens it (cowsql/go-cowsql docs/restore-db.md B.2).
func (g *group) targetMembership(base *member) *membership {
	next := &membership{}
	for _, t := range g.options.Target {
		s := cowsql.Server{ID: t.ID, Address: t.Address, Role: logRole(hostlayout.Role(t.Role))}
		next.Servers = append(next.Servers, s)
		next.Targets = append(next.Targets, target{base.standIn(s, s.Address), s})
	}
	return next
}

// movedDemoMembers returns the target for --address, if every member's directory is named after its old address.
func (g *group) movedDemoMembers() (members []analyze.TargetMember) {
	for _, s := range g.reference.Servers {
		m := g.owner(s)
		if m == nil || path.Base(m.Node.Path) != s.Address || !m.canStandForOthers() {
			return nil
		}
		role, _ := hostlayout.RoleFromLog(uint8(s.Role))
		members = append(members, analyze.TargetMember{ID: s.ID, Address: g.addressNow(s), Role: uint8(role)})
	}
	return members
}

// wordTarget gives a plan for a target membership its title and its tasks. The new directories need no installation.
func (g *group) wordTarget(p *draft, targets []target) {
	p.Title = plan.Title{
		Before: []string{"write a directory for each new member from " + plan.NodeLabel(p.Base)}, After: []string{startAll(len(targets))},
	}
	p.Actions = lists.Map(targets, func(t target) recovery.Action {
		from := t.member.outputPath(t.member.Data)
		task := fmt.Sprintf("Start your application on OUT/%s, at the address %s. For cowsql-demo, that is --dir OUT/ --db %[2]s.", from, t.server.Address)
		task += prose.If(len(targets) > 1, " Start all new members within a few seconds.")
		return do.Run{Needs: from, Text: analyze.Task(task)}.With(step.Starts).On(t.member.host())
	})
	p.Never = append(p.Never, []analyze.Command{{Why: "run a server on one of the old directories: stop them all first"}}...)
	for i, n := range p.Nodes {
		if n.Name != p.Base {
			p.Nodes[i].Fate = analyze.FateUnused
		}
	}
}

func refuseTarget(base *member) plan.Draft {
	d := plan.Ask("cannot-reconfigure", "--cluster-yaml does not apply to "+base.Layout.Name+", whose members have keys or settings of their own. "+
		"Use --address and --lost", "no node can be started yet")
	d.Sought = true
	return d
}
