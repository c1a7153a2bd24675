package cowsql

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// drafts returns the recovery plans, the one to take first.
func (g *group) drafts() []plan.Draft {
	if len(g.serving) > 0 {
		return g.admitUncheckedDatabase(servingDrafts(g))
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
	var moved []*member
	if g.reference != nil {
		moved = g.halfMoved()
		if len(g.options.Addresses)+len(g.options.Target) == 0 {
			g.options.Target = g.targetInNames()
		}
		if len(g.options.Addresses) > 0 && len(g.options.Target) == 0 {
			g.options.Target = g.movedDemoMembers()
		}
		g.options.Addresses = g.movedHosts()
	}
	base := cmp.Or(g.member(g.verdict.Recommended), g.newest(), g.refNode)
	if len(g.options.Target) > 0 && base != nil && !base.canStandForOthers() {
		return append(out, refuseTarget(base))
	}
	if f := g.options.Database; f != nil && base != nil {
		return append(out, draftFromOperator(g, base, f))
	}
	if g.torn != nil {
		out = draftSegmentChoices(g, g.torn)
	}
	if g.verdict.Decided {
		if len(g.options.Addresses) == 0 && !g.rebuildsAllMembers() { // members find each other where the log says
			w := g.member(g.verdict.Recommended)
			add(draftRepairInPlace(g, w))
			if back, idle, ok := draftRollback(g, w); ok && len(out) == 1 {
				out = w.chooseBack(out[0], back, idle)
			} else if len(out) == 1 && out[0].Title.Lead == "" && len(w.droppedLosses()) > 0 && w.Best.Dump == nil {
				tellDropped(&out[0], w.droppedSentence(), w.storageAdvice())
			}
		}
		add(draftNewMembership(g, g.member(g.verdict.Recommended)))
	}
	isForked, leads := g.forkReason() != "", g.leadsSide()
	var followers []*member // of the first member of their side
	for _, m := range g.members {
		undecided := !g.verdict.Decided && g.torn == nil
		given := m.takesPart() || len(g.members) == 1 && m.Node.Member != "no"
		switch {
		case !undecided || !given || m.Node.Position.Index == 0:
		case !isForked || m.Best != nil && leads(m):
			add(draftContinue(g, m))
		default:
			followers = append(followers, m)
		}
		if m.name() == g.options.Choose {
			add(draftContinue(g, m))
		}
		if m.Layout.OldLog && m.Node.Position.Index == 0 {
			add(askToUpgrade(m.name()), true)
		}
	}
	for _, m := range followers {
		p, ok := draftContinue(g, m)
		p.Secondary = len(out) > 0
		add(p, ok)
	}
	switch {
	case base == nil, !g.verdict.Decided && base.Best != nil:
	case base.isMalformed():
		out = withIntactSource(g, out, base)
	default:
		out = withDump(g, out, base)
	}
	if len(out) == 0 {
		add(askForFirstSegment(g))
	}
	for _, name := range slices.Sorted(maps.Keys(g.options.Members)) {
		if len(out) > 0 && g.member(name) != nil && g.member(name).Node.Identity.Source != "--id" {
			out[0].Warnings = append(out[0].Warnings, fmt.Sprintf("--id %s=%s has no effect: "+
				"no member of this cluster has that name.", name, g.options.Members[name]))
		}
	}
	if len(moved) > 0 && len(out) > 0 {
		out[0].Title.Tell("An earlier recovery has installed new addresses on " + prose.Join(names(moved)) + ". These steps continue it")
	}
	if len(out) > 0 {
		out[0].AskFirst = g.askForSide()
		g.warnOfNames(&out[0])
		g.warnOfProduct(&out[0])
	}
	if base != nil && base.RunsShort {
		base.adaptToRunningServer(out)
	}
	if slices.ContainsFunc(g.members, func(m *member) bool { return m.Layout.Etcd }) {
		for i := range out {
			out[i].Title.Suffix += ". lastwrite did not check etcd, which holds the Kubernetes objects"
		}
	}
	return g.admitUncheckedDatabase(out)
}

// warnOfProduct says how to get the steps of MicroK8s, if only a guess has chosen those of Canonical Kubernetes.
func (g *group) warnOfProduct(d *plan.Draft) {
	isGuessed := func(m *member) bool {
		return m.Layout.Product == hostlayout.K8sDqlite && len(hostlayout.Alternatives(m.Layout.Product, m.Layout.Note)) > 0
	}
	if len(d.Actions) > 0 && len(lists.Where(g.members, isGuessed)) == len(g.members) {
		d.Title.Suffix += ". The steps are for the snap k8s. For MicroK8s, analyze again with --system microk8s"
	}
}

// subject returns the proofs without which no plan discards a node. A directory that is not in the newest configuration counts
// as a former member: its log or its lists tie it to this cluster, and no plan gives it other data.
func (g *group) subject() plan.Subject {
	canReplace := func(node, base string) bool {
		m := g.member(node)
		if m == nil || m.Best == nil || g.member(base) == nil || m.compare(g.member(base)) <= 0 { // Raft never committed the later entries of an older term
			return false
		}
		d, ok := draftContinue(g, m)
		return ok && d.KeepsAllOfBase()
	}
	members := names(g.members)
	if g.destination != nil { // it has the history of the backup, or none of its own
		members = append(members, g.destination.name())
	}
	servers := lists.Map(g.members, func(m *member) *analyze.Node { return m.Node })
	return plan.Subject{Members: members, Servers: servers, IsUndecided: !g.verdict.Decided, IsChosen: g.options.Choose != "", CanReplace: canReplace}
}

// server is the implementation that the nodes of the cluster run: what the
// files of one of them point to, those of w first.
func (g *group) server(w *member) string {
	known := lists.First(append([]*member{w}, g.members...), func(m *member) bool { return !m.Assumed })
	return cmp.Or(known, w).Default.Name
}

// addDirectory adds the steps for one output directory: the raft files of the
// mending, and the application's own files of the node itself. With a next
// membership the lists of members are written again. It returns the files of the
// application that it rewrites.
func (g *group) addDirectory(p *plan.Draft, m *member, dir *repairedDirectory, next *membership) (written []string) {
	p.Steps = slices.Grow(p.Steps, len(dir.Steps))
	for _, s := range dir.Steps {
		s.Node, s.File = m.name(), path.Join(m.Data, s.File)
		p.Steps = append(p.Steps, s)
	}
	written = g.applicationFiles(p, m, next)
	for _, f := range m.hostFiles() {
		isCorrupt := m.hasBrokenSettings() && g.isStandaloneDaemon() && strings.HasPrefix(f, m.settingsFile()) // the daemon creates a new one
		if !slices.Contains(written, f) && !isCorrupt {
			p.Steps = append(p.Steps, m.copyOf(f))
		}
	}
	if next == nil {
		p.Promise = append(p.Promise, analyze.Promise{Node: m.name(), Term: dir.EndTerm, Index: dir.End})
	}
	return written
}

// askToUpgrade is for the database of LXD 3.14 and older. The conversion needs the db.bin that
// the old release writes (canonical/lxd 4.0 lxd/cluster/migrate.go MigrateToDqlite10).
func askToUpgrade(node string) plan.Draft {
	d := plan.Ask("upgrade-lxd", "First downgrade LXD to your previous version or to 3.14. "+
		"Restore the database's .bak files, start LXD, and stop it cleanly. Then upgrade to LXD 4.0, which converts the database.",
		"lastwrite does not read the database of LXD 3.14 and older")
	d.Base, d.Losses = node, []analyze.Loss{{Node: node, Text: "unknown: lastwrite does not read this database", Unknown: true}}
	return d
}
