package galera

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

func contained() plan.Comparison { return plan.Comparison{Relation: plan.Contained} }

// compareWithBase returns the writes of m that base lacks, whatever a plan does with m.
func compareWithBase(g *group, m, base *model) plan.Comparison {
	from := func(relation plan.Relation, first uint64) plan.Comparison {
		if first > m.Span.Lower {
			return plan.Comparison{Relation: relation}
		}
		return plan.Comparison{Relation: relation, Losses: []analyze.Loss{g.loss(m, first, m.Span.Lower)}}
	}
	r, reach := g.relation(m, base), g.reach[m]
	switch {
	case slices.Contains(g.up, m): // it keeps running, and its files are behind its server
		return contained()
	case !m.Condition.usable():
		return plan.Comparison{Relation: relateUnusable(g, m, base)}
	case m.UUID != base.UUID: // no comparison extracts them: uncountedWrites saves what its cache holds
		text := fmt.Sprintf("the writes in its own history %s that %s does not have", m.historyName(), base.name())
		return plan.Comparison{Relation: plan.Forked, Losses: []analyze.Loss{{Node: m.name(), Text: text, Unextractable: true}}}
	case g.conflict(m, base), r.Diverge > 0 && r.A.data() > 0:
		return from(plan.Forked, r.Diverge)
	case m.Span.Known && m.Span.Lower > base.Span.Lower && g.itemise(m, base.Span.Lower+1, m.Span.Lower).mayHold():
		return from(plan.Ahead, base.Span.Lower+1)
	case reach.Exact(), reach.Bounded && reach.Upper <= g.reach[base].Lower, slices.Contains(g.up, base):
		return contained()
	}
	return plan.Comparison{Relation: plan.Ahead}
}

// relateUnusable compares a directory that no plan continues from. It may have been taken for an
// interrupted SST by mistake, so InnoDB's position and the cache count whatever grastate.dat says.
func relateUnusable(g *group, m, base *model) plan.Relation {
	if m.isStandalone() {
		return plan.Forked
	}
	if m.hadOwnData() {
		if g.hasAllWritesOf(base, m) {
			return plan.Contained
		}
		return plan.Ahead
	}
	isJoiner := m.SST != "" || m.isEmptiedJoiner() || m.Log.Unfinished != nil
	if isJoiner && base.isPrimary() { // all that it has came from the cluster that still serves
		return plan.Contained
	}
	end, e := base.Span.Lower, m.Engine
	switch {
	case e.UUID.IsZero() || e.Seqno <= 0:
	case e.UUID != base.UUID, !isJoiner && g.relation(m, base).A.data() > 0 && g.relation(m, base).Diverge > 0:
		return plan.Forked
	case uint64(e.Seqno) > end && g.itemise(m, end+1, uint64(e.Seqno)).mayHold():
		return plan.Ahead
	}
	if isJoiner && base.cacheFits() { // a joiner commits nothing, and the base has received these too
		end = max(end, base.Cache.received())
	}
	if m.Cache != nil && m.Cache.UUID == base.UUID && m.Cache.tally(end+1, m.Cache.received()).data() > 0 {
		return plan.Ahead
	}
	return plan.Contained
}

// doubts says which members may hold transactions that w lacks.
func (g *group) doubts(w *model) (out []string) {
	for _, m := range g.usable() {
		if m.switchedOff() && m.Log.File == "" {
			out = append(out, m.name()+" may have written without replication: wsrep_on is off in its option file, and no error log was provided")
		}
		b := g.reach[m]
		noFurther := b.Bounded && b.Upper <= g.reach[w].Lower
		if m == w || m.UUID != w.UUID || b.Exact() || noFurther {
			continue
		}
		if b.Bounded {
			out = append(out, fmt.Sprintf("%s may have up to %s more", m.name(), prose.Count(b.Upper-g.reach[w].Lower, "transaction")))
		} else {
			out = append(out, m.name()+" may be ahead")
		}
	}
	if restored := g.restoredMembers(); len(restored) > 0 {
		who := prose.Join(peerNames(restored))
		isLive := slices.ContainsFunc(g.nodes, func(m *model) bool { return m.isUp() && slices.ContainsFunc(restored, m.is) })
		why := prose.Either(isLive, "the other nodes saw a later position than the files show", "you provided only an older backup or snapshot of "+who)
		out = append(out, who+" may have been ahead; "+why)
	} else if suspects := g.suspectedCopies(w); len(suspects) > 0 {
		out = append(out, fmt.Sprintf("%s did not leave the cluster last, and the directory of %s may be an older backup",
			w.name(), strings.Join(names(suspects), " or ")))
	}
	if why := g.unseen(); why != "" {
		out = append(out, why)
	}
	return out
}

// knowsMembers reports whether the files name the members of the cluster, or
// prove that w was the last of them.
func (g *group) knowsMembers(w *model) bool {
	if g.newestView() != nil || g.savedView() != nil {
		return true
	}
	return w.clean() && w.State != nil && w.State.SafeToBootstrap
}

// oneSide reports whether two nodes have the same write sets under the same
// seqnos.
func (g *group) oneSide(a, b string) bool {
	m, o := g.node(a), g.node(b)
	return m.UUID == o.UUID && !g.conflict(m, o)
}

// loss itemises seqnos that only m holds.
func (g *group) loss(m *model, first, last uint64) analyze.Loss {
	t := g.itemise(m, first, last)
	return analyze.Loss{Node: m.name(), Entries: last - first + 1, From: first, To: last, Text: t.String() +
		" that no node of the new cluster has", Uncounted: t.Views + t.Skipped}
}
