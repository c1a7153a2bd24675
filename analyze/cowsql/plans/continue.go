package plans

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// draftNewMembership gives one node's data to every member, with a new
// configuration entry in a new term: procedure B.2, corrected.
func draftNewMembership(g *state.Group, w *state.Member) (plan.Draft, bool) {
	term := g.RecoveryTerm()
	dir, ok := repairDirectory(&g.Parting, w, term)
	if !ok {
		return plan.Draft{}, false
	}
	d := newDraft(g, "continue-from-"+w.Name(), w)
	d.Strategy = "new-membership"
	return distribute(g, d, dir, term)
}

// distribute completes a plan that gives every member one directory, followed by a new
// configuration entry in a term.
func distribute(g *state.Group, p *draft, dir *repairedDirectory, term uint64) (plan.Draft, bool) {
	w := p.base
	next := nextMembership(g, w, dir)
	targets := next.Targets
	if len(targets) == 0 {
		return plan.Draft{}, false
	}
	p.targets = len(targets)
	names := lists.Map(targets, target.name)
	others := lists.Where(names, func(n string) bool { return n != w.Name() })
	with := "with the new membership"
	if len(g.Options.Addresses) > 0 {
		with = "with the new addresses"
	}
	p.Kind = analyze.Repair
	switch {
	case len(others) > 0:
		p.Title.After = []string{startAll(len(names)) + " " + with}
	case len(g.Options.Addresses) > 0 && len(next.Dropped) == 0:
		p.Title = plan.Title{Before: []string{"Write the new address of " + plan.NodeLabel(w.Name()) + " into its Raft log"}, After: []string{"start the node"}}
	default:
		p.Title.After = []string{"continue with " + w.Name() + " alone"}
	}
	index := dir.End + 1
	entry := analyze.Step{
		Op: analyze.Write, File: cowsql.ClosedName(index, index),
		Because: fmt.Sprintf("new configuration: %s, term %d", prose.Count(len(next.Servers), "server"), term),
		Parts:   []analyze.Part{{Data: cowsql.EncodeSegment(term, cowsql.Change, cowsql.Configuration{Servers: next.Servers}.Encode())}},
	}
	for _, t := range targets {
		d := *dir
		d.Steps = lists.Where(dir.Steps, func(s analyze.Step) bool { return s.Op != analyze.LeaveOut || t.member == w && s.File != entry.File })
		if t.server.Role == cowsql.Spare && !g.RebuildsAllMembers() { // an empty directory with the first ID would bootstrap
			d.Steps = nil
		} else {
			d.Steps = append(d.Steps, entry)
			p.Promise = append(p.Promise, analyze.Promise{Node: t.name(), Term: dir.EndTerm, Index: dir.End, Upper: &analyze.Bar{Term: term, Index: index}})
		}
		d.Steps = append(d.Steps, freshMetadata(term))
		written := addDirectory(g, &p.Draft, t.member, &d, next)
		p.started[t.name()] = treatment{Member: t.member, Rebuilt: true, Replaced: true, NewMembership: true, Rewritten: written}
	}
	slices.SortFunc(p.Promise, func(a, b analyze.Promise) int { return strings.Compare(a.Node, b.Node) })
	for _, m := range g.Members {
		if !slices.Contains(names, m.Name()) && !g.RebuildsAllMembers() {
			p.Steps = append(p.Steps, analyze.Step{Op: analyze.LeaveOut, Node: m.Name(), File: ".", Because: whyNoTarget(g, m)})
		}
	}
	if revoked := lists.Where(next.Dropped, w.HasRevoked); len(revoked) > 0 {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%s cannot be rebuilt from %s, whose database has no certificate for %s.",
			prose.Join(g.Called(revoked)), w.Name(), prose.Verb(len(revoked), "it", "them")))
	}
	p.Warnings = append(p.Warnings, partings(w, next.Dropped)...)
	if w.Node.Member == "no" {
		p.Warnings = append(p.Warnings, w.Name()+" was removed from the cluster. This plan makes it a member again, and undoes every later change of the membership.")
	}
	if g.Verdict.Provisional {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%s %s not provided. A member that is ahead loses its extra writes "+
			"with this plan.", prose.Join(g.Verdict.Missing), prose.Verb(len(g.Verdict.Missing), "was", "were")))
	}
	if len(dir.Donors) > 0 {
		p.Warnings = append(p.Warnings, fmt.Sprintf("Entries that are missing on %s are taken from %s, where the surrounding "+
			"entries match.", w.Name(), prose.Join(dir.Donors)))
	}
	if len(g.Members) > 1 || w.HasPeers() {
		p.Warnings = append(p.Warnings, dir.Fence.Warning())
	}
	keep(g, p, w, &dir.Mending)
	for _, m := range g.Members {
		if m != w {
			discard(g, p, m, &dir.Mending)
		}
	}
	if n := len(next.Removed); n > 0 {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%s %s not in the cluster that %s continued with, and its database does not list %s: "+
			"%s can rejoin only with an empty directory.",
			prose.Join(g.Called(next.Removed)), prose.Verb(n, "is", "are"), w.Name(), prose.Verb(n, "it", "them"), prose.Verb(n, "it", "they")))
	}
	leftOut := slices.Concat(next.Dropped, next.Removed, next.Moved)
	switch {
	case len(g.Options.Target) > 0:
		wordTarget(g, p, targets)
	case g.IsRestore():
		wordRestore(g, p, targets)
	default:
		p.Actions = placement(g, p, names)
		officialArchives(g, &p.Draft, w, next)
	}
	if _, isTarget := p.started[w.Name()]; !isTarget && g.RebuildsAllMembers() { // its data starts under other names
		p.started[w.Name()] = treatment{Member: w, Rebuilt: true, Replaced: true, NewMembership: true}
	}
	if masks := shutOut(g, leftOut); len(masks) > 0 {
		p.Actions = slices.Concat(p.Actions, revokeCertificates(w, leftOut), masks)
	}
	protectAbsent(g, p)
	return p.complete()
}

// oneSide reports whether two members have the same entries under the same
// indexes.
func oneSide(g *state.Group, a, b string) bool {
	return len(g.Relation(g.Member(a), g.Member(b)).Diffs) == 0
}

func whyNoTarget(g *state.Group, m *state.Member) string {
	switch {
	case m.Copy != "":
		return "LWC050"
	case m.IsHalfJoined:
		return "LWC055"
	case m.Node.Member == "no":
		return "LWC046"
	case m.ID == 0:
		return "its identity is unknown"
	}
	return "not in the new configuration"
}

// A target is a server of the new cluster with the directory that it is made
// from.
type target struct {
	member *state.Member
	server cowsql.Server
}

func (t target) name() string { return t.member.Name() }

// A membership is who belongs to a cluster that goes on from one node's data.
type membership struct {
	Targets []target        // servers that get a directory
	Servers []cowsql.Server // all
	Dropped []cowsql.Server // those that do not belong to it any more
	Removed []cowsql.Server // those that did not belong to it before
	Moved   []cowsql.Server // lost ones that are restored at another address, with their old one
}

// removal is the command that takes a lost member out of the lists of a product, ""
// where nobody knows one.
func removal(product, name string) string {
	switch product {
	case hostlayout.Incus:
		return recovery.Line("incus cluster remove --force %s", name)
	case hostlayout.LXD:
		return recovery.Line("lxc cluster remove --force %s", name)
	case hostlayout.Microceph:
		return recovery.Line("microceph cluster remove --force %s", name)
	case hostlayout.Microovn:
		return recovery.Line("microovn cluster remove --force %s", name)
	case hostlayout.Microcloud:
		return recovery.Line("microcloud remove --force %s", name)
	case hostlayout.K8sd:
		return recovery.Line("k8s remove-node --force %s", name)
	}
	return ""
}

// partings say what becomes of members that have no vote any more.
func partings(m *state.Member, dropped []cowsql.Server) []string {
	n := len(dropped)
	if n == 0 {
		return nil
	}
	listed := prose.Join(lists.Map(dropped, func(s cowsql.Server) string { return s.Address }))
	is, it := prose.Verb(n, "is", "are"), prose.Verb(n, "it", "them")
	names := lists.Map(dropped, func(s cowsql.Server) string { return cmp.Or(m.NameOf(s.ID), m.ListedAs(s.Address)) })
	spare := prose.Verb(n, "is a spare", "are spares")
	product := m.Layout.Product
	command := removal(product, names[0])
	switch {
	case staysListed(product) && command == "":
		return []string{fmt.Sprintf("%s %s from now on, without a vote, so that the remaining nodes have a quorum. "+
			"The daemons keep %s in their member lists until you remove %s.", listed, spare, it, it)}
	case staysListed(product):
		return []string{fmt.Sprintf("%s %s from now on, without a vote, so that the remaining nodes have a quorum. "+
			"Before such a host can rejoin, remove it: %s. That deletes its records from the database, so back them up first.", listed, spare, command)}
	}
	out := []string{fmt.Sprintf("%s %s no longer in the cluster: without %s the remaining nodes have a quorum. Add %s back later.", listed, is, it, it)}
	if product == hostlayout.Incus {
		out = append(out, fmt.Sprintf("%s still %s in the daemon's member list. Before such a host can rejoin, remove it: %s. "+
			"That deletes the records of its instances and volumes, so back them up first.",
			prose.Join(names), prose.Verb(n, "is", "are"), command))
	}
	return out
}

// staysListed reports whether the daemons of a product keep lost members in their
// lists until somebody removes them. They are spares then: LXD and microcluster take
// no list without them, and microcluster removes nobody from a cluster of one
// (canonical/lxd lxd/main_cluster.go validateNewConfig, canonical/microcluster
// internal/recover/recover.go ValidateMemberChanges, internal/rest/resources/cluster.go
// clusterMemberDelete).
func staysListed(product string) bool {
	return product == hostlayout.LXD || hostlayout.OnMicrocluster(product)
}

// nextMembership keeps the configuration in force as far as it can elect a
// leader: servers that were not given stay members, but voters only if those
// that were given are a majority. If no voter is left, the base becomes one.
func nextMembership(g *state.Group, w *state.Member, dir *repairedDirectory) *membership {
	if len(g.Options.Target) > 0 {
		return targetMembership(g, w)
	}
	out := &membership{}
	c := cmp.Or(w.OwnMembers, g.Reference)
	if w.Node.Member == "no" { // only --choose gets here: the cluster returns to the time before the removal
		_, c = w.Configuration()
	}
	if c == nil || len(c.Servers) == 0 {
		if c = dir.Config; c == nil {
			return out
		}
	}
	c, out.Removed = w.WithoutRemoved(c)
	owner := func(s cowsql.Server) *state.Member {
		if w.HasRevoked(s) {
			return nil
		}
		if g.IsRestore() && (w.ID == s.ID || !g.DeclaredLost(s)) {
			return standIn(cmp.Or(g.Owner(s), w), s, restoredName(g, s))
		}
		if w.ID == s.ID || w.ID == 0 && len(c.Servers) == 1 {
			return w
		}
		if g.Owner(s) == nil && isRestoredOnNewHost(g, w, s) {
			return standIn(w, s, directoryName.Replace(addressNow(g, s)))
		}
		return g.Owner(s)
	}
	given := len(lists.Where(c.Servers, func(s cowsql.Server) bool { return s.Role == cowsql.Voter && owner(s) != nil }))
	for _, s := range c.Servers {
		m := owner(s)
		cannotReturn := g.DeclaredLost(s) || w.HasRevoked(s)
		if m == nil && (cannotReturn || s.Role == cowsql.Voter && given <= c.Voters()/2) {
			out.Dropped = append(out.Dropped, s)
			if !staysListed(w.Layout.Product) {
				continue
			}
			s.Role = cowsql.Spare
		}
		if m != nil && m.Original != nil && g.DeclaredLost(s) && s.Address != addressNow(g, s) {
			out.Moved = append(out.Moved, s)
		}
		s.Address = addressNow(g, s)
		if m != nil {
			out.Targets = append(out.Targets, target{m, s})
		}
		out.Servers = append(out.Servers, s)
	}
	if given == 0 {
		for i, t := range out.Targets {
			if t.member == w || len(out.Targets) == 1 {
				out.Targets[i].server.Role = cowsql.Voter
				out.Servers[slices.Index(out.Servers, t.server)].Role = cowsql.Voter
			}
		}
	}
	return out
}

// nodes turns the membership into what the application's files list.
func (next *membership) nodes() []hostlayout.Node {
	var out []hostlayout.Node
	for _, s := range next.Servers {
		role, _ := hostlayout.RoleFromLog(uint8(s.Role))
		name := ""
		for _, t := range next.Targets {
			name = cmp.Or(name, t.member.MemberName(s.ID))
		}
		out = append(out, hostlayout.Node{
			ID:      hostlayout.Value[uint64]{V: s.ID, Set: true},
			Address: hostlayout.Value[string]{V: s.Address, Set: true},
			Role:    hostlayout.Value[hostlayout.Role]{V: role, Set: true},
			Name:    hostlayout.Value[string]{V: name, Set: true},
		})
	}
	return out
}
