package cowsql

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// plans offers ways out, the one to take first.
func (g *group) plans() []analyze.Plan {
	var out []analyze.Plan
	add := func(p analyze.Plan, ok bool) {
		if ok && !slices.ContainsFunc(out, func(q analyze.Plan) bool { return q.ID == p.ID }) {
			out = append(out, g.askForLost(p))
		}
	}
	add(g.planFollowLinks())
	if g.reference != nil {
		g.options.Addresses = g.movedHosts()
	}
	base := cmp.Or(g.member(g.verdict.Recommended), g.newest(), g.refNode)
	if f := g.options.Database; f != nil && base != nil {
		return append(out, g.planFromOperator(base, f))
	}
	if g.torn != nil {
		out = g.plansForTwice(g.torn)
	}
	if g.verdict.Decided {
		if len(g.options.Addresses) == 0 { // members find each other where the log says
			w := g.member(g.verdict.Recommended)
			add(g.planMend(w))
			if back, idle, ok := g.planTakeBack(w); ok && len(out) == 1 {
				out = w.chooseBack(out[0], back, idle)
			}
		}
		add(g.planContinue(g.member(g.verdict.Recommended)))
	}
	isForked, leads := g.forkReason() != "", g.leadsSide()
	var followers []*member // of the first member of their side
	for _, m := range g.members {
		undecided := !g.verdict.Decided && g.torn == nil
		given := m.takesPart() || len(g.members) == 1 && m.Node.Member != "no"
		switch {
		case !undecided || !given || m.Node.Position.Index == 0:
		case !isForked || m.Best != nil && leads(m):
			add(g.planContinue(m))
		default:
			followers = append(followers, m)
		}
		if m.name() == g.options.Choose {
			add(g.planContinue(m))
		}
		if m.Layout.OldLog && m.Node.Position.Index == 0 {
			add(upgradePlan(m.name(), names(g.members)), true)
		}
	}
	for _, m := range followers {
		p, ok := g.planContinue(m)
		p.Secondary = len(out) > 0
		add(p, ok)
	}
	if base != nil && (g.verdict.Decided || base.Best == nil) {
		out = g.withDump(out, base)
	}
	if len(out) == 0 {
		add(g.planFindBeginning())
	}
	for _, name := range slices.Sorted(maps.Keys(g.options.Members)) {
		if len(out) > 0 && g.member(name) != nil && g.member(name).Node.Identity.Source != "--id" {
			out[0].Warnings = append(out[0].Warnings, fmt.Sprintf("--id %s=%s has no effect: "+
				"no member of this cluster has that name.", name, g.options.Members[name]))
		}
	}
	if len(out) > 0 {
		out[0].AskFirst = g.askForSide()
		g.warnOfUnhandled(&out[0])
	}
	if slices.ContainsFunc(g.members, func(m *member) bool { return m.Layout.Etcd }) {
		for i := range out {
			endTitle(&out[i], ". lastwrite did not check etcd, which holds the Kubernetes objects")
		}
	}
	return out
}

// server is the implementation that the nodes of the cluster run: what the
// files of one of them point to, those of w first.
func (g *group) server(w *member) string {
	known := lists.First(append([]*member{w}, g.members...), func(m *member) bool { return !m.Assumed })
	return cmp.Or(known, w).Default.Name
}

// A fix is what one member needs before it starts.
type fix struct {
	*member
	From  *member           // whose data it gets, nil if it keeps its own
	Whole bool              // the whole directory is replaced
	Edits []edit            // else these changes are enough
	Fixes []recovery.Action // of its problems
	Lists []correction
}

func (f fix) needed() bool {
	return f.Whole || len(f.Edits)+len(f.Fixes)+len(f.Lists) > 0 || f.home() != f.Data
}

// planMend keeps every node's own directory and mends what stops or harms it:
// the cluster comes back as it was, without a new configuration.
func (g *group) planMend(w *member) (analyze.Plan, bool) {
	if w.leftOthers(g.members) {
		return analyze.Plan{}, false
	}
	p := g.newDraft("mend", w)
	if len(g.members) == 1 && path.Base(w.Data) == "global.bak" {
		p.Unproven = "global.bak may be a copy that the daemon made before an update"
	}
	voters := 0
	whole := 0 // voters that hold all that w has
	var fixes []fix
	for _, m := range g.members {
		switch {
		case m.waitsToJoin() && m.Server == nil: // it needs nothing but the others
			p.Proof.Kept = append(p.Proof.Kept, m.name())
			p.started[m.name()] = treatment{member: m}
		case m.Layout.Link != "": // its data is not here, which is no reason to replace it
			p.Proof.Kept = append(p.Proof.Kept, m.name())
			p.started[m.name()] = treatment{member: m}
			fixes = append(fixes, fix{member: m})
			voters++
		case !m.takesPart():
			p.Steps = append(p.Steps, analyze.Step{Op: analyze.LeaveOut, Node: m.name(), File: ".", Because: g.whyNoTarget(m)})
			g.discard(p, m, w.Best)
		default:
			f, dir, ok := g.mendMember(p, m)
			if !ok {
				return p.Plan, false
			}
			fixes = append(fixes, f)
			if m.Server == nil || m.Server.Role == cowsql.Voter {
				voters++
				whole += rank.Int(dir.EndTerm == w.Best.EndTerm && dir.End == w.Best.End)
			}
		}
	}
	need := 1
	if g.reference != nil {
		need = g.reference.Voters()/2 + 1
	}
	if voters < need {
		return p.Plan, false
	}
	if unnamed := g.sameIdentity(); len(unnamed) > 0 && !slices.ContainsFunc(unnamed, func(m *member) bool { return m.ID != 0 }) {
		return g.planIdentities(p.Plan, fixes), true
	}
	if !w.hasData(w.Best) {
		return g.planCopyAgain(p.Plan, w), true
	}
	recovery.CountOnce(p.Loses, g.oneSide)
	g.word(p, fixes)
	p.Never = g.traps(p, fixes)
	if g.verdict.Provisional {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%s %s not provided. A member that is ahead wins the election "+
			"when it returns.", prose.Join(g.verdict.Missing), prose.Verb(len(g.verdict.Missing), "was", "were")))
	}
	if c, ok := g.commit(w); ok && whole < need && c.Possible < w.Best.End {
		n := w.Best.End - c.Possible
		p.Warnings = append(p.Warnings, fmt.Sprintf("Whether %s of %s survive%s depends on the election; no client received an acknowledgement for %s. "+
			"The plan continue-from-%s keeps %s.",
			prose.Range("index", c.Possible+1, w.Best.End), w.name(), prose.Verb(n, "s", ""), prose.Verb(n, "it", "them"), w.name(), prose.Verb(n, "it", "them")))
	}
	g.protectAbsent(p)
	return g.finish(p), true
}

// mendMember adds the repair of one member to the plan: of its own directory where
// that keeps all that it had, else a copy of the base's.
func (g *group) mendMember(p *draft, m *member) (f fix, dir *repairedDirectory, ok bool) {
	w := p.base
	f = fix{member: m, Fixes: fixActions(m.Problems), Lists: g.corrections(m)}
	dir, ok = g.repairDirectory(m, 0)
	falls := ok && (dir.End < m.Node.Position.Index || g.setAside(m) > 0 && dir.End < w.Best.End) // short of what it had
	unfit := !ok || falls || p.byNode[m.name()].Has(check.NeedsResync)
	// A spare needs no data, unless its own log would let it stand for election with outdated voters.
	isCutShort, isOtherSpare := ok && dir.End < m.Node.Position.Index, m != w && m.isSpare()
	mayElect := isOtherSpare && (isCutShort || g.votesOfThePast(m) || p.byNode[m.name()].Has(check.NeedsResync))
	unfit = unfit || mayElect
	needsNoData := m.isSpare() && !mayElect || m.isEmptyStandby()
	if m != w && !needsNoData && unfit {
		if dir, ok = g.repairDirectory(w, 0); !ok {
			return f, nil, false
		}
		f.From, f.Whole = w, true
		dir.Steps = slices.DeleteFunc(dir.Steps, func(s analyze.Step) bool { return s.Op == analyze.LeaveOut })
	}
	dir = cmp.Or(dir, &repairedDirectory{}) // of a member without data
	dir.metadata(m, g.highestTerm(), f.Whole)
	switch {
	case needsNoData:
		f.Whole = slices.ContainsFunc(m.Problems.With(needsRebuild), isError)
	case !f.Whole:
		f.Edits, ok = m.edits(dir)
		f.Whole = !ok
	}
	written := g.addDirectory(&p.Plan, m, dir, nil)
	written = append(written, lists.Map(f.Lists, func(c correction) string { return c.For })...)
	p.started[m.name()] = treatment{member: m, Rebuilt: f.Whole || !needsNoData, Replaced: f.Whole, Rewritten: written}
	if f.From != nil {
		g.discard(p, m, &dir.mending)
	} else {
		g.keep(p, m, &dir.mending)
		if m.Conflict > 0 { // raft cuts it off by itself
			g.addLoss(&p.Plan, m, span{m.Conflict, m.Log.End})
		}
	}
	return f, dir, true
}

// traps are starts that would come up without complaint and lose what the plan
// keeps.
func (g *group) traps(p *draft, fixes []fix) []analyze.Command {
	w := p.base
	var out []recovery.Action
	trap := func(m *member, within, why string) {
		out = append(out, recovery.Action{Op: recovery.Start, Host: m.host(), Within: within, Why: why})
	}
	var others []*member // voters that elect a leader without w
	mended := false
	for _, f := range fixes {
		switch {
		case f.member == w:
			mended = f.needed()
		case f.From != nil:
			if never := lists.First(p.byNode[f.name()], func(x check.Problem) bool { return x.Never != nil }).Never; never != nil {
				out = append(out, recovery.Each([]*recovery.Host{f.host()}, *never)...)
			}
		case f.needed() || f.Best == nil:
		case f.Server != nil && isVoter(*f.Server) && f.keepsMore(w) < 0:
			others = append(others, f.member)
		}
	}
	if mended && g.reference != nil && len(others) > g.reference.Voters()/2 {
		best := slices.MaxFunc(others, (*member).keepsMore)
		for _, m := range others {
			trap(m, "before "+w.name()+" is repaired", fmt.Sprintf("that node has up to %s more", prose.Count(w.Best.End-min(w.Best.End, best.Best.End), "entry")))
		}
	}
	for _, m := range g.members {
		if m.Node.Member == "no" {
			trap(m, "", "a member that was removed from the cluster must stay down")
		}
	}
	return recovery.Commands(out)
}

// votesOfThePast reports whether a spare still has the log of a time when it was a
// voter, and could be elected with the votes of others who have such a log. Whoever
// knows a newer entry does not vote for it.
func (g *group) votesOfThePast(m *member) bool {
	c := m.votesIn()
	if c == nil || len(c.Servers) == 1 {
		return false
	}
	same := lists.Where(g.members, func(o *member) bool {
		return o.Copy == "" && o.votesIn() != nil && o.compare(m) <= 0 &&
			slices.ContainsFunc(c.Servers, func(s cowsql.Server) bool { return s.ID == o.ID && isVoter(s) })
	})
	return len(same) > c.Voters()/2
}

// addDirectory adds the steps for one output directory: the raft files of the
// mending, and the application's own files of the node itself. With a next
// membership the lists of members are written again. It returns the files of the
// application that it rewrites.
func (g *group) addDirectory(p *analyze.Plan, m *member, dir *repairedDirectory, next *membership) (written []string) {
	p.Steps = slices.Grow(p.Steps, len(dir.Steps))
	for _, s := range dir.Steps {
		s.Node, s.File = m.name(), path.Join(m.Data, s.File)
		p.Steps = append(p.Steps, s)
	}
	written = g.applicationFiles(p, m, next)
	for _, f := range m.hostFiles() {
		if !slices.Contains(written, f) {
			p.Steps = append(p.Steps, m.copyOf(f))
		}
	}
	if next == nil {
		p.Promise = append(p.Promise, analyze.Promise{Node: m.name(), Term: dir.EndTerm, Index: dir.End})
	}
	return written
}

// upgradePlan is the way out for the database of LXD 3.14 and older. It changes
// none of all the nodes of the cluster. The conversion needs the db.bin that the old
// release writes (canonical/lxd 4.0 lxd/cluster/migrate.go MigrateToDqlite10).
func upgradePlan(node string, all []string) analyze.Plan {
	return analyze.Plan{
		ID: "upgrade-lxd", Kind: analyze.Wait, Base: node,
		Title: "First downgrade LXD to your previous version or to 3.14. " +
			"Restore the database's .bak files, start LXD, and stop it cleanly. Then upgrade to LXD 4.0, which converts the database.",
		Loses:    []analyze.Loss{{Node: node, Text: "unknown: lastwrite does not read this database"}},
		Unproven: "lastwrite does not read the database of LXD 3.14 and older",
		Proof:    analyze.Proof{Kept: all, Handled: []analyze.FindingRef{{ID: "LWC068", Node: node}}},
	}
}
