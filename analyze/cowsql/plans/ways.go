package plans

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// Drafts returns the recovery plans, the one to take first.
func Drafts(g *state.Group) []plan.Draft {
	if len(g.Serving) > 0 {
		return admitUncheckedDatabase(g, servingDrafts(g))
	}
	if ask, ok := askForProperNames(g); ok {
		return []plan.Draft{ask}
	}
	var out []plan.Draft
	add := func(p plan.Draft, ok bool) {
		if ok && !slices.ContainsFunc(out, func(q plan.Draft) bool { return q.ID == p.ID }) {
			out = append(out, withMissingSegment(g, p))
		}
	}
	add(askForLinkTargets(g))
	var moved []*state.Member
	if g.Reference != nil {
		moved = halfMoved(g)
		if len(g.Options.Addresses)+len(g.Options.Target) == 0 {
			g.Options.Target = targetInNames(g)
		}
		if len(g.Options.Addresses) > 0 && len(g.Options.Target) == 0 {
			g.Options.Target = movedDemoMembers(g)
		}
		g.Options.Addresses = movedHosts(g)
	}
	base := cmp.Or(g.Member(g.Verdict.Recommended), g.Newest(), g.RefNode)
	if len(g.Options.Target) > 0 && base != nil && !canStandForOthers(base) {
		return append(out, refuseTarget(base))
	}
	if f := g.Options.Database; f != nil && base != nil {
		d := draftFromOperator(g, base, f)
		comparePools(g, &d)
		return append(out, d)
	}
	if g.Torn != nil {
		out = draftSegmentChoices(g, g.Torn)
	}
	if g.Verdict.Decided {
		if len(g.Options.Addresses) == 0 && !g.RebuildsAllMembers() { // members find each other where the log says
			w := g.Member(g.Verdict.Recommended)
			add(draftRepairInPlace(g, w))
			if back, idle, ok := draftRollback(g, w); ok && len(out) == 1 {
				out = chooseBack(w, out[0], back, idle)
			} else if len(out) == 1 && out[0].Title.Opening() == "" && len(droppedLosses(w)) > 0 && w.Best.Dump == nil {
				tellDropped(&out[0], droppedSentence(w), storageAdvice(w))
			}
		}
		add(draftNewMembership(g, g.Member(g.Verdict.Recommended)))
	}
	isForked, leads := g.ForkReason() != "", g.LeadsSide()
	var followers []*state.Member // of the first member of their side
	for _, m := range g.Members {
		undecided := !g.Verdict.Decided && g.Torn == nil
		given := m.TakesPart() || len(g.Members) == 1 && m.Node.Member != "no"
		switch {
		case !undecided || !given || m.Node.Position.Index == 0:
		case !isForked || m.Best != nil && leads(m):
			add(draftContinue(g, m))
		default:
			followers = append(followers, m)
		}
		if m.Name() == g.Options.Choose {
			add(draftContinue(g, m))
		}
		if m.Layout.OldLog && m.Node.Position.Index == 0 {
			add(AskToUpgrade(m.Name()), true)
		}
	}
	for _, m := range followers {
		p, ok := draftContinue(g, m)
		p.Secondary = len(out) > 0
		add(p, ok)
	}
	switch {
	case base == nil, !g.Verdict.Decided && base.Best != nil:
	case base.IsMalformed():
		out = withIntactDump(g, out, base)
	default:
		out = withDump(g, out, base)
	}
	out = withFoundStates(g, out)
	if len(out) > 0 && base != nil && base.IsMalformed() {
		warnOfMalformedStart(&out[0])
	}
	if len(out) == 0 {
		add(askForFirstSegment(g))
	}
	for _, name := range slices.Sorted(maps.Keys(g.Options.Members)) {
		if len(out) > 0 && g.Member(name) != nil && g.Member(name).Node.Identity.Source != "--id" {
			out[0].Warnings = append(out[0].Warnings, fmt.Sprintf("--id %s=%s has no effect: "+
				"no member of this cluster has that name.", name, g.Options.Members[name]))
		}
	}
	if len(moved) > 0 && len(out) > 0 {
		out[0].Title.Tell("An earlier recovery has installed new addresses on " + prose.Join(state.Names(moved)) + ". These steps continue it")
	}
	if len(out) > 0 {
		out[0].AskFirst = askForSide(g)
		warnOfNames(g, &out[0])
		warnOfProduct(g, &out[0])
	}
	if base != nil && base.RunsShort {
		adaptToRunningServer(base, out)
	}
	if slices.ContainsFunc(g.Members, func(m *state.Member) bool { return m.Layout.Etcd }) {
		for i := range out {
			out[i].Title.Suffix += ". lastwrite did not check etcd, which holds the Kubernetes objects"
			out[i].Conditions = append(out[i].Conditions, "etcd is intact")
		}
	}
	for i := range out {
		comparePools(g, &out[i])
	}
	return admitUncheckedDatabase(g, out)
}

// warnOfProduct says how to get the steps of MicroK8s, if only a guess has chosen those of Canonical Kubernetes.
func warnOfProduct(g *state.Group, d *plan.Draft) {
	isGuessed := func(m *state.Member) bool {
		return m.Layout.Product == hostlayout.K8sDqlite && len(hostlayout.Alternatives(m.Layout.Product, m.Layout.Note)) > 0
	}
	if len(d.Actions) > 0 && len(lists.Where(g.Members, isGuessed)) == len(g.Members) {
		d.Title.Suffix += ". The steps are for the snap k8s. For MicroK8s, analyze again with --system microk8s"
	}
}

// Subject returns the proofs without which no plan discards a node. A directory that is not in the newest configuration counts
// as a former member: its log or its lists tie it to this cluster, and no plan gives it other data.
func Subject(g *state.Group) plan.Subject {
	canReplace := func(node, base string) bool {
		m := g.Member(node)
		if m == nil || m.Best == nil || g.Member(base) == nil || m.Compare(g.Member(base)) <= 0 { // Raft never committed the later entries of an older term
			return false
		}
		d, ok := draftContinue(g, m)
		return ok && d.KeepsAllOfBase()
	}
	members := state.Names(g.Members)
	if g.Destination != nil { // it has the history of the backup, or none of its own
		members = append(members, g.Destination.Name())
	}
	servers := lists.Map(g.Members, func(m *state.Member) *analyze.Node { return m.Node })
	return plan.Subject{Members: members, Servers: servers, IsUndecided: !g.Verdict.Decided, IsChosen: g.Options.Choose != "", CanReplace: canReplace}
}

// server is the implementation that the nodes of the cluster run: what the
// files of one of them point to, those of w first.
func server(g *state.Group, w *state.Member) string {
	known := lists.First(append([]*state.Member{w}, g.Members...), func(m *state.Member) bool { return !m.Assumed })
	return cmp.Or(known, w).Default.Name
}

// addDirectory adds the steps for one output directory: the raft files of the
// mending, and the application's own files of the node itself. With a next
// membership the lists of members are written again. It returns the files of the
// application that it rewrites.
func addDirectory(g *state.Group, p *plan.Draft, m *state.Member, dir *repairedDirectory, next *membership) (written []string) {
	p.Steps = slices.Grow(p.Steps, len(dir.Steps))
	for _, s := range dir.Steps {
		s.Node, s.File = m.Name(), path.Join(m.Data, s.File)
		p.Steps = append(p.Steps, s)
	}
	written = applicationFiles(g, p, m, next)
	for _, f := range m.HostFiles() {
		isCorrupt := checks.HasBrokenSettings(m) && checks.IsStandaloneDaemon(g) && strings.HasPrefix(f, checks.SettingsFile(m)) // the daemon creates a new one
		if !slices.Contains(written, f) && !isCorrupt {
			p.Steps = append(p.Steps, copyOf(m, f))
		}
	}
	if next == nil {
		p.Promise = append(p.Promise, analyze.Promise{Node: m.Name(), Term: dir.EndTerm, Index: dir.End})
	}
	return written
}

// AskToUpgrade is for the database of LXD 3.14 and older. The conversion needs the db.bin that
// the old release writes (canonical/lxd 4.0 lxd/cluster/migrate.go MigrateToDqlite10).
func AskToUpgrade(node string) plan.Draft {
	d := plan.Ask("upgrade-lxd", "First downgrade LXD to your previous version or to 3.14. "+
		"Restore the database's .bak files, start LXD, and stop it cleanly. Then upgrade to LXD 4.0, which converts the database.",
		"lastwrite does not read the database of LXD 3.14 and older")
	d.Base, d.Losses = node, []analyze.Loss{{Node: node, Text: "unknown: lastwrite does not read this database", Unknown: true}}
	return d
}
