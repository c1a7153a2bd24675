package plans

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/checks"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A begin is who begins which cluster.
type begin map[*state.Group]*state.Member

// Plans offers ways out. The clusters of the same hosts are started together:
// each of their directories is written once, for all clusters that it is in.
func Plans(g *state.Group, all []*state.Group) []analyze.Plan {
	neighbours := neighbours(g, all)
	withoutSteps := func(o *state.Group) []*state.Member { return o.MembersBelow(analyze.StepsRemain) }
	if newer := analyze.Gather(neighbours, withoutSteps); len(newer) > 0 {
		return plan.Build(plan.AskForNewerProgram(lists.Distinct(newer, (*state.Member).NodeName)))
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
	if ask, ok := askForReleaseOfLogs(g.Maxima...); ok && g.Options.Choose == "" {
		return plan.Build(ask)
	}
	hasCompleteNode := slices.ContainsFunc(g.Maxima, func(m *state.Member) bool { return !m.Problems.Has(state.UnservedTable | state.IncompleteTable) })
	for _, m := range g.Members {
		isLocal := func(name string) bool {
			return !slices.ContainsFunc(m.Host.Parts, func(p *ondisk.Part) bool { return slices.Contains(p.Entry.Tables, name) })
		}
		hasOnlyCopy := !hasCompleteNode && slices.Contains(g.Maxima, m) || slices.ContainsFunc(m.Host.TablesToRewind(), isLocal)
		if kill, ok := askToKill(m.Host); ok && hasOnlyCopy {
			return plan.Build(kill)
		}
	}
	if add, ok := askToAddTable(g); ok {
		return plan.Build(add)
	}
	var out []plan.Draft
	offer := func(w *state.Member) bool { // reports whether the plan is among out
		if w == nil || !canBeBase(w) {
			return false
		}
		p, ok := draftFrom(g, w, neighbours)
		if ok && !slices.ContainsFunc(out, func(q plan.Draft) bool { return q.ID == p.ID }) {
			out = append(out, p)
		}
		return ok
	}
	if g.Verdict.Decided {
		w := g.Member(g.Verdict.Recommended)
		if w.Problems.Has(state.UnservedTable) {
			_ = slices.ContainsFunc(serving(g), offer)
		}
		if !offer(w) && len(out) == 0 {
			_ = slices.ContainsFunc(byRank(g), offer)
		}
		// An incomplete table would replace the complete ones, so that takes --choose.
		if newest := g.Recommended(g.Maxima); !w.LacksDocuments() && newest.LacksDocuments() && !newest.Problems.Has(state.IncompleteTable) {
			offer(newest) // it gives up a whole table for the latest transactions of the others
		}
		slices.SortStableFunc(out, bySmallerLoss)
	} else {
		var offered []*state.Member
		staleLast := func(a, b *state.Member) int {
			return cmp.Or(len(a.Host.StaleLogs(a.Tables))-len(b.Host.StaleLogs(b.Tables)), state.CompareIdentities(a, b))
		}
		for _, m := range slices.SortedFunc(slices.Values(g.Maxima), staleLast) {
			equal := func(o *state.Member) bool { r := g.Relate(o, m); return r.OK && r.Order == 0 }
			if !slices.ContainsFunc(offered, equal) && offer(m) {
				offered = append(offered, m)
			}
		}
		for i := range out {
			out[i].AskFirst = askAboutUnsharedTables(offered)
		}
		slices.SortStableFunc(out, bySmallerLoss)
	}
	for _, c := range g.Components() { // keeping a serving side is a choice even if it is behind
		if c.HasQuorum && !slices.ContainsFunc(out, func(d plan.Draft) bool { return slices.Contains(state.Names(c.Members), d.Base) }) {
			offer(slices.MinFunc(c.Members, state.CompareIdentities))
		}
	}
	if g.Options.Choose != "" {
		offer(g.Member(g.Options.Choose))
	}
	for _, d := range out {
		if kill, ok := askToKeepTablesInCluster(g.Member(d.Base)); ok {
			return plan.Build(kill)
		}
		bases, isRunning := basesWith(g, g.Member(d.Base), neighbours).running(neighbours)
		if !isRunning || !g.Verdict.Decided || !mayBePartitioned(g, bases[g]) {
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
	return subject(g, neighbours).Build(out...)
}

// subject returns the proofs without which no plan discards a node. Each of the members has the state directory of this cluster, or lists it.
func subject(g *state.Group, neighbours []*state.Group) plan.Subject {
	canReplace := func(node, _ string) bool {
		m := g.Member(node)
		switch {
		case m.Problems.Has(state.UnservedTable | state.IncompleteTable | check.BlocksStart):
			return false
		case !canBeBase(m): // --choose ranks a member with an invalidated state. One that a plan has reset has no cache
			return m.Entry != nil && m.Cache != nil && len(g.Maxima) > 0 && g.HasUncountedLead(m)
		}
		d, ok := draftFrom(g, m, neighbours)
		return ok && d.KeepsAllOfBase()
	}
	servers := lists.Map(g.Members, func(m *state.Member) *analyze.Node { return m.Host.Node })
	return plan.Subject{Members: state.Names(g.Members), Servers: servers, IsUndecided: !g.Verdict.Decided, IsChosen: g.Options.Choose != "", CanReplace: canReplace}
}

// canBeBase reports whether a member has a valid state, and a manticore.json that lists the cluster or that a plan writes again.
func canBeBase(m *state.Member) bool { return m.Counts && (m.Entry != nil || m.Host.Broken()) }

// basesWith continues this cluster from a member, and its neighbours from their most advanced ones.
func basesWith(g *state.Group, base *state.Member, neighbours []*state.Group) begin {
	b := begin{g: base}
	for _, o := range neighbours {
		if o != g && o.Verdict.Decided {
			b[o] = o.Member(o.Verdict.Recommended)
		}
	}
	return b
}

// draftFrom keeps the transactions of a member. It bootstraps only if no running server has them.
func draftFrom(g *state.Group, base *state.Member, neighbours []*state.Group) (plan.Draft, bool) {
	if rebuild, ok := draftRebuild(g, base); ok {
		return rebuild, true
	}
	bases := basesWith(g, base, neighbours)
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
func serving(g *state.Group) []*state.Member {
	return lists.Where(byRank(g), func(m *state.Member) bool { return !m.Problems.Has(state.UnservedTable | state.IncompleteTable) })
}

func byRank(g *state.Group) []*state.Member {
	return slices.Concat(g.Ranks(g.Counted())...)
}

// neighbours returns the clusters that are tied to this one by hosts, itself
// among them.
func neighbours(g *state.Group, all []*state.Group) []*state.Group {
	out := []*state.Group{g}
	for i := 0; i < len(out); i++ {
		for _, o := range all {
			if !slices.Contains(out, o) && slices.ContainsFunc(o.Members, func(m *state.Member) bool {
				n := out[i].MemberOn(m.Host)
				return m.Entry != nil && n != nil && n.Entry != nil
			}) {
				out = append(out, o)
			}
		}
	}
	slices.SortFunc(out, func(a, b *state.Group) int { return slices.Index(all, a) - slices.Index(all, b) })
	return out
}

// Never is what must not be done before w, the node to begin with, serves; nil
// for before anything is decided.
func Never(g *state.Group, w *state.Member) []analyze.Command {
	if !checks.OrderMatters(g) {
		return []analyze.Command{}
	}
	finding, why := "LWM046", "the node could bootstrap itself with a new cluster UUID"
	if last, lacks := checks.Behind(g); checks.OnlyErases(g) {
		finding, why = "LWM064", "the cluster would stay down, and the node could erase its position"
	} else if last != nil {
		why = fmt.Sprintf("the node could bootstrap itself, and cluster %q would lose up to %s", g.Name, prose.Count(lacks, "transaction"))
	}
	within := ""
	if w != nil {
		within = "before " + w.NodeName() + " is up"
	}
	others := lists.Where(checks.Asking(g), func(m *state.Member) bool { return m != w })
	hosts := lists.Map(others, func(m *state.Member) *recovery.Host { return m.Host.OnHost() })
	forbidden := recovery.Commands(do.OnEach(hosts, do.Start{Within: within, Why: why + " (" + finding + ")"}))
	for i := range forbidden {
		forbidden[i].Finding = finding
	}
	return forbidden
}
