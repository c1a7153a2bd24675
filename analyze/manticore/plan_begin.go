package manticore

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// A begin is who begins which cluster.
type begin map[*group]*member

// plans offers ways out. The clusters of the same hosts are started together:
// each of their directories is written once, for all clusters that it is in.
func (g *group) plans(all []*group) []analyze.Plan {
	neighbours := g.neighbours(all)
	withoutSteps := func(o *group) []*member { return o.membersBelow(analyze.StepsRemain) }
	if newer := analyze.Gather(neighbours, withoutSteps); len(newer) > 0 {
		return plan.Build(plan.AskForNewerProgram(lists.Distinct(newer, (*member).name)))
	}
	if stop, ok := askToStop(g); ok {
		return plan.Build(stop)
	}
	if stop, ok := askToStopForRebuild(g); ok {
		return plan.Build(stop)
	}
	if wait, ok := askToWait(g); ok {
		return plan.Build(wait)
	}
	hasCompleteNode := slices.ContainsFunc(g.maxima, func(m *member) bool { return !m.Problems.Has(unservedTable | incompleteTable) })
	for _, m := range g.members {
		isLocal := func(name string) bool {
			return !slices.ContainsFunc(m.Host.Parts, func(p *part) bool { return slices.Contains(p.Entry.Tables, name) })
		}
		hasOnlyCopy := !hasCompleteNode && slices.Contains(g.maxima, m) || slices.ContainsFunc(m.Host.tablesToRewind(), isLocal)
		if kill, ok := askToKill(m.Host); ok && hasOnlyCopy {
			return plan.Build(kill)
		}
	}
	if add, ok := askToAddTable(g); ok {
		return plan.Build(add)
	}
	var out []plan.Draft
	offer := func(w *member) bool { // reports whether the plan is among out
		if w == nil || !w.canBeBase() {
			return false
		}
		p, ok := draftFrom(g, w, neighbours)
		if ok && !slices.ContainsFunc(out, func(q plan.Draft) bool { return q.ID == p.ID }) {
			out = append(out, p)
		}
		return ok
	}
	if g.verdict.Decided {
		w := g.member(g.verdict.Recommended)
		if w.Problems.Has(unservedTable) {
			_ = slices.ContainsFunc(g.serving(), offer)
		}
		if !offer(w) && len(out) == 0 {
			_ = slices.ContainsFunc(g.byRank(), offer)
		}
		// An incomplete table would replace the complete ones, so that takes --choose.
		if newest := g.recommended(g.maxima); !w.lacksDocuments() && newest.lacksDocuments() && !newest.Problems.Has(incompleteTable) {
			offer(newest) // it gives up a whole table for the latest transactions of the others
		}
		slices.SortStableFunc(out, bySmallerLoss)
	} else {
		var offered []*member
		staleLast := func(a, b *member) int {
			return cmp.Or(len(a.Host.staleLogs(a.Tables))-len(b.Host.staleLogs(b.Tables)), compareIdentities(a, b))
		}
		for _, m := range slices.SortedFunc(slices.Values(g.maxima), staleLast) {
			equal := func(o *member) bool { r := g.relate(o, m); return r.OK && r.Order == 0 }
			if !slices.ContainsFunc(offered, equal) && offer(m) {
				offered = append(offered, m)
			}
		}
		for i := range out {
			out[i].AskFirst = askAboutUnsharedTables(offered)
		}
		slices.SortStableFunc(out, bySmallerLoss)
	}
	for _, c := range g.components() { // keeping a serving side is a choice even if it is behind
		if c.hasQuorum && !slices.ContainsFunc(out, func(d plan.Draft) bool { return slices.Contains(names(c.members), d.Base) }) {
			offer(slices.MinFunc(c.members, compareIdentities))
		}
	}
	if g.options.Choose != "" {
		offer(g.member(g.options.Choose))
	}
	for _, d := range out {
		if kill, ok := askToKeepTablesInCluster(g.member(d.Base)); ok {
			return plan.Build(kill)
		}
		bases, isRunning := g.basesWith(g.member(d.Base), neighbours).running(neighbours)
		if !isRunning || !g.verdict.Decided || !g.mayBePartitioned(bases[g]) {
			continue
		}
		if forced, ok := draftJoin(g, bases, neighbours, true); ok && forced.ID != d.ID {
			forced.Secondary = true
			out = append(out, forced)
		}
	}
	if p, ok := askForRegistry(g); ok && len(out) == 0 {
		out = append(out, p)
	}
	if p, ok := askToRecreate(g); ok && len(out) == 0 {
		out = append(out, p)
	}
	if p, ok := askWhetherDeleted(g); ok && len(out) == 0 {
		out = append(out, p)
	}
	return g.subject(neighbours).Build(out...)
}

// subject returns the proofs without which no plan discards a node. Each of the members has the state directory of this cluster, or lists it.
func (g *group) subject(neighbours []*group) plan.Subject {
	canReplace := func(node, _ string) bool {
		m := g.member(node)
		switch {
		case m.Problems.Has(unservedTable | incompleteTable | check.BlocksStart):
			return false
		case !m.canBeBase(): // --choose ranks a member with an invalidated state. One that a plan has reset has no cache
			return m.Entry != nil && m.Cache != nil && len(g.maxima) > 0 && g.hasUncountedLead(m)
		}
		d, ok := draftFrom(g, m, neighbours)
		return ok && d.KeepsAllOfBase()
	}
	servers := lists.Map(g.members, func(m *member) *analyze.Node { return m.Host.Node })
	return plan.Subject{Members: names(g.members), Servers: servers, IsUndecided: !g.verdict.Decided, IsChosen: g.options.Choose != "", CanReplace: canReplace}
}

// canBeBase reports whether a member has a valid state, and a manticore.json that lists the cluster or that a plan writes again.
func (m *member) canBeBase() bool { return m.Counts && (m.Entry != nil || m.Host.broken()) }

// basesWith continues this cluster from a member, and its neighbours from their most advanced ones.
func (g *group) basesWith(base *member, neighbours []*group) begin {
	b := begin{g: base}
	for _, o := range neighbours {
		if o != g && o.verdict.Decided {
			b[o] = o.member(o.verdict.Recommended)
		}
	}
	return b
}

// draftFrom keeps the transactions of a member. It bootstraps only if no running server has them.
func draftFrom(g *group, base *member, neighbours []*group) (plan.Draft, bool) {
	if rebuild, ok := draftRebuild(g, base); ok {
		return rebuild, true
	}
	bases := g.basesWith(base, neighbours)
	if running, ok := bases.running(neighbours); ok {
		return draftJoin(g, running, neighbours, false)
	}
	return draftBootstrap(g, bases, neighbours)
}

func bySmallerLoss(a, b plan.Draft) int { return cmp.Compare(weight(a), weight(b)) }

// weight is how many entries a plan loses. What was not counted weighs more
// than any number.
func weight(p plan.Draft) (n uint64) {
	for _, l := range p.KnownLosses() {
		if l.Entries == 0 {
			return math.MaxUint64
		}
		n += l.Entries
	}
	return n
}

// serving returns the members whose tables a start all serves, in the order of
// the ranking.
func (g *group) serving() []*member {
	return lists.Where(g.byRank(), func(m *member) bool { return !m.Problems.Has(unservedTable | incompleteTable) })
}

func (g *group) byRank() []*member {
	return slices.Concat(g.ranks(g.counted())...)
}

// neighbours returns the clusters that are tied to this one by hosts, itself
// among them.
func (g *group) neighbours(all []*group) []*group {
	out := []*group{g}
	for i := 0; i < len(out); i++ {
		for _, o := range all {
			if !slices.Contains(out, o) && slices.ContainsFunc(o.members, func(m *member) bool {
				n := out[i].memberOn(m.Host)
				return m.Entry != nil && n != nil && n.Entry != nil
			}) {
				out = append(out, o)
			}
		}
	}
	slices.SortFunc(out, func(a, b *group) int { return slices.Index(all, a) - slices.Index(all, b) })
	return out
}

// never is what must not be done before w, the node to begin with, serves; nil
// for before anything is decided.
func (g *group) never(w *member) []analyze.Command {
	if !g.orderMatters() {
		return []analyze.Command{}
	}
	why := "the node could bootstrap itself with a new cluster UUID"
	if last, lacks := g.behind(); last != nil {
		why = fmt.Sprintf("the node could bootstrap itself, and cluster %q would lose up to %s", g.name, prose.Count(lacks, "transaction"))
	}
	within := ""
	if w != nil {
		within = "before " + w.name() + " is up"
	}
	others := lists.Where(g.asking(), func(m *member) bool { return m != w })
	hosts := lists.Map(others, func(m *member) *recovery.Host { return m.Host.onHost() })
	forbidden := recovery.Commands(do.OnEach(hosts, do.Start{Within: within, Why: why + " (LWM046)"}))
	for i := range forbidden {
		forbidden[i].Finding = "LWM046"
	}
	return forbidden
}
