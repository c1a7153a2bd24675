package manticore

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// draftFates gives each member of a cluster that continues from base its fate. dirs are the
// directories that the plan writes, running the hosts that it leaves alone.
func draftFates(g *group, base *member, dirs []*directory, running []*host) plan.Draft {
	d := plan.Draft{Base: base.name(), Problems: g.allProblems(), Restores: rewritten, Premises: g.premises(base)}
	d.Uncounted = staleLogSaves(g, base)
	if base.zeroed() {
		d.Doubts = append(d.Doubts, base.name()+" may have been inconsistent, or in the middle of a schema change")
	}
	cached, isCached := g.surviving()
	if isCached = isCached && cached.member != base; isCached {
		d.Losses = []analyze.Loss{{
			Node: cached.member.name(), Entries: cached.count(), From: uint64(cached.first), To: uint64(cached.last),
			Text: prose.Range("write set", cached.first, cached.last) + ", which only its galera.cache " +
				prose.Either(g.seqnos.IsEstimate, "is known to contain", "contains"),
			Select: analyze.SelectSalvage,
		}}
	}
	d.Nodes = []plan.Node{{Name: base.name(), Fate: analyze.FateKept}}
	if dir := directoryOf(dirs, base.Host); dir != nil {
		d.Nodes[0].Losses, d.Nodes[0].Restores = dir.short(base), unservedTable
		if slices.ContainsFunc(base.Host.staleLogs(base.Tables), func(l *logFile) bool { return !base.Host.canSetAside(l) }) {
			d.Doubts = append(d.Doubts, "the start of "+base.name()+" replays a binlog of its earlier history (LWM052)")
		}
	}
	for _, m := range lists.Where(g.members, func(m *member) bool { return m != base }) {
		n := plan.Node{Name: m.name(), Fate: analyze.FateKept, Comparison: compareWithBase(g, m, base), Restores: replacedByTransfer}
		switch dir := directoryOf(dirs, m.Host); {
		case slices.Contains(running, m.Host):
			n.Comparison = plan.Ancestor(g.sharedHistory(m, base))
			n.Restores = 0
		case dir == nil:
			n.Fate = analyze.FateUnused
		case dir.needsReset(g, m):
			n.Fate = analyze.FateReset
			if g.isTestedAfterStop(m) {
				text := "the steps end before they reset " + m.name() + " if it has committed anything since"
				d.Premises = append(d.Premises, analyze.LatestState.Of(m.name()).Shown(text, m.positionEvidence()))
			}
		case m.UUID != base.UUID:
			n.Fate = analyze.FateResynced
		}
		if n.Comparison.Relation == plan.Forked && m.Member != "no" && !g.isForkLocated(m, base) && !g.isLeadCounted(m, base) {
			d.Doubts = append(d.Doubts, fmt.Sprintf("the files do not show %s the nodes diverged", prose.Either(g.relate(m, base).Diverged, "where", "whether")))
		}
		isCounted := isCached && m.Cache != nil && m.Cache.Last <= cached.last && !m.Problems.Has(blocksVerdict)
		if isCounted || m.Member == "no" && n.Fate == analyze.FateUnused {
			n.Restores |= check.MayBeAhead
		}
		d.Nodes = append(d.Nodes, n)
	}
	return d
}

func compareWithBase(g *group, m, base *member) plan.Comparison {
	r, losses := g.relate(base, m), ownLosses(g, m, base)
	isUnread := func(name string) bool { t := m.Host.Tables[name]; return t != nil && !t.Known }
	switch {
	case m.Member == "no" && !r.Foreign: // its local writes stay in its directory
		return plan.Ancestor(g.sharedHistory(m, base))
	case r.MayHaveForked:
		return plan.Comparison{Relation: plan.Forked, Losses: losses}
	case r.OK && len(losses) == 0 && (r.Order >= 0 || !m.Counts):
		return plan.Ancestor(g.sharedHistory(m, base))
	case r.OK:
		return plan.Comparison{Relation: plan.Ahead, Losses: losses}
	case len(losses) == 0 && (r.Truncate != "" || slices.ContainsFunc(m.Tables, isUnread)):
		return plan.Comparison{Relation: plan.NotCompared}
	case len(m.Tables) == 0 && len(losses) == 0:
		return plan.Ancestor(g.sharedHistory(m, base))
	}
	return plan.Comparison{Relation: plan.Forked, Losses: losses}
}

// ownLosses returns the transactions that m has and base lacks. It counts write sets where TIDs give too
// few on any node: TIDs miss truncations, and both sides of a fork have used the same ones.
func ownLosses(g *group, m, base *member) []analyze.Loss {
	own, ok := g.suffix(m, base)
	if !ok || !slices.ContainsFunc(g.counted(), func(o *member) bool { return exceedsTIDs(g, o, base) }) {
		return tableLosses(g, m, base)
	}
	loss := analyze.Loss{Node: m.name(), Entries: uint64(m.applied(own.first, own.last)), From: uint64(own.first), To: uint64(own.last)}
	tables := lists.Where(m.Tables, func(name string) bool { return m.wrote(name, own) })
	loss.Text = prose.Range("write set", own.first, own.last) + prose.If(len(tables) > 0, ", with changes to %s", prose.Join(tables))
	for _, o := range g.members[:slices.Index(g.members, m)] {
		if other, ok := g.suffix(o, base); ok && o.UUID == m.UUID && g.relate(o, m).OK {
			loss.Uncounted = max(loss.Uncounted, uint64(m.applied(max(own.first, other.first), min(own.last, other.last))))
		}
	}
	return []analyze.Loss{loss}
}

func exceedsTIDs(g *group, m, base *member) bool {
	own, ok := g.suffix(m, base)
	if !ok {
		return false
	}
	var byTID uint64
	for _, l := range tableLosses(g, m, base) {
		byTID += l.Entries
	}
	return uint64(m.applied(own.first, own.last)) > byTID
}

// tableLosses returns the transactions in the tables of m that base lacks.
func tableLosses(g *group, m, base *member) (losses []analyze.Loss) {
	r := g.relate(base, m)
	if m.Counts && r.OK && r.Order >= 0 {
		return nil
	}
	for _, name := range union(m.Tables, base.Tables) {
		t := m.Host.Tables[name]
		if t == nil || !t.Known {
			continue
		}
		if r.Foreign {
			text := fmt.Sprintf("the rows that exist only in its table %s, which cannot be counted because the histories differ", name)
			losses = append(losses, analyze.Loss{Node: m.name(), Text: text})
			continue
		}
		from := g.alone(m, base, name)
		if t.Whole < from {
			continue
		}
		var counted int64 // in the loss of an earlier member of the same history
		for _, o := range g.members[:slices.Index(g.members, m)] {
			if o != base && o.Counts && g.relate(o, m).OK {
				counted = max(counted, min(o.Host.held(name), t.Whole)-max(from, g.alone(o, base, name))+1)
			}
		}
		text := fmt.Sprintf("%s of table %s%s", prose.Range("transaction", from, t.Whole), name, m.Host.documents(name, from, t.Whole))
		losses = append(losses, analyze.Loss{Node: m.name(), Entries: uint64(t.Whole - from + 1), Text: text, Uncounted: uint64(counted)})
	}
	return losses
}
