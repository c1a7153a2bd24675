package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/checks"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// draftFates gives each member of a cluster that continues from base its fate. dirs are the
// directories that the plan writes, running the hosts that it leaves alone.
func draftFates(g *state.Group, base *state.Member, dirs []*directory, running []*ondisk.Host) plan.Draft {
	d := plan.Draft{Base: base.NodeName(), Problems: checks.AllProblems(g), Restores: state.Rewritten, Premises: premises(g, base)}
	d.Uncounted = staleLogSaves(g, base)
	if base.Zeroed() {
		d.Doubts = append(d.Doubts, base.NodeName()+" may have been inconsistent, or in the middle of a schema change")
	}
	cached, isCached := g.Surviving()
	if isCached = isCached && cached.Member != base; isCached {
		d.Losses = []analyze.Loss{{
			Node: cached.Member.NodeName(), Entries: cached.Count(), From: uint64(cached.First), To: uint64(cached.Last),
			Text: prose.Range("write set", cached.First, cached.Last) + ", which only its galera.cache " +
				prose.Either(g.Seqnos.IsEstimate, "is known to contain", "contains"),
			Select: analyze.SelectSalvage,
		}}
	}
	d.Nodes = []plan.Node{{Name: base.NodeName(), Fate: analyze.FateKept}}
	if dir := directoryOf(dirs, base.Host); dir != nil {
		d.Nodes[0].Losses, d.Nodes[0].Restores = dir.short(base), state.UnservedTable
		if slices.ContainsFunc(base.Host.StaleLogs(base.Tables), func(l *ondisk.LogFile) bool { return !base.Host.CanSetAside(l) }) {
			d.Doubts = append(d.Doubts, "the start of "+base.NodeName()+" replays a binlog of its earlier history (LWM052)")
		}
	}
	for _, m := range lists.Where(g.Members, func(m *state.Member) bool { return m != base }) {
		n := plan.Node{Name: m.NodeName(), Fate: analyze.FateKept, Comparison: CompareWithBase(g, m, base), Restores: state.ReplacedByTransfer}
		switch dir := directoryOf(dirs, m.Host); {
		case slices.Contains(running, m.Host):
			n.Comparison = plan.Ancestor(sharedHistory(g, m, base))
			n.Restores = 0
		case dir == nil:
			n.Fate = analyze.FateUnused
		case dir.needsReset(g, m):
			n.Fate = analyze.FateReset
			if isTestedAfterStop(g, m) {
				text := "the steps end before they reset " + m.NodeName() + " if it has committed anything since"
				d.Premises = append(d.Premises, analyze.LatestState.Of(m.NodeName()).Shown(text, positionEvidence(m)))
			}
		case m.UUID != base.UUID:
			n.Fate = analyze.FateResynced
		}
		if n.Comparison.Relation == plan.Forked && m.Member != "no" && !g.IsForkLocated(m, base) && !g.IsLeadCounted(m, base) {
			d.Doubts = append(d.Doubts, fmt.Sprintf("the files do not show %s the nodes diverged", prose.Either(g.Relate(m, base).Diverged, "where", "whether")))
		}
		isCounted := isCached && m.Cache != nil && m.Cache.Last <= cached.Last && !m.Problems.Has(state.BlocksVerdict)
		if isCounted || m.Member == "no" && n.Fate == analyze.FateUnused {
			n.Restores |= check.MayBeAhead
		}
		d.Nodes = append(d.Nodes, n)
	}
	return d
}

func CompareWithBase(g *state.Group, m, base *state.Member) plan.Comparison {
	r, losses := g.Relate(base, m), ownLosses(g, m, base)
	isUnread := func(name string) bool { t := m.Host.Tables[name]; return t != nil && !t.Known }
	switch {
	case m.Member == "no" && !r.Foreign: // its local writes stay in its directory
		return plan.Ancestor(sharedHistory(g, m, base))
	case r.MayHaveForked:
		return plan.Comparison{Relation: plan.Forked, Losses: losses}
	case r.OK && len(losses) == 0 && (r.Order >= 0 || !m.Counts):
		return plan.Ancestor(sharedHistory(g, m, base))
	case r.OK:
		return plan.Comparison{Relation: plan.Ahead, Losses: losses}
	case len(losses) == 0 && (r.Truncate != "" || slices.ContainsFunc(m.Tables, isUnread)):
		return plan.Comparison{Relation: plan.NotCompared}
	case len(m.Tables) == 0 && len(losses) == 0:
		return plan.Ancestor(sharedHistory(g, m, base))
	}
	return plan.Comparison{Relation: plan.Forked, Losses: losses}
}

// ownLosses returns the transactions that m has and base lacks. It counts write sets where TIDs give too
// few on any node: TIDs miss truncations, and both sides of a fork have used the same ones.
func ownLosses(g *state.Group, m, base *state.Member) []analyze.Loss {
	own, ok := g.Suffix(m, base)
	if !ok || !slices.ContainsFunc(g.Counted(), func(o *state.Member) bool { return exceedsTIDs(g, o, base) }) {
		return tableLosses(g, m, base)
	}
	loss := analyze.Loss{Node: m.NodeName(), Entries: uint64(m.Applied(own.First, own.Last)), From: uint64(own.First), To: uint64(own.Last)}
	tables := lists.Where(m.Tables, func(name string) bool { return m.Wrote(name, own) })
	loss.Text = prose.Range("write set", own.First, own.Last) + prose.If(len(tables) > 0, ", with changes to %s", prose.Join(tables))
	for _, o := range g.Members[:slices.Index(g.Members, m)] {
		if other, ok := g.Suffix(o, base); ok && o.UUID == m.UUID && g.Relate(o, m).OK {
			loss.Uncounted = max(loss.Uncounted, uint64(m.Applied(max(own.First, other.First), min(own.Last, other.Last))))
		}
	}
	return []analyze.Loss{loss}
}

func exceedsTIDs(g *state.Group, m, base *state.Member) bool {
	own, ok := g.Suffix(m, base)
	if !ok {
		return false
	}
	var byTID uint64
	for _, l := range tableLosses(g, m, base) {
		byTID += l.Entries
	}
	return uint64(m.Applied(own.First, own.Last)) > byTID || g.MayHaveOwnFiles(m, base)
}

// hasEarlierTwin reports whether the loss of an earlier member counts the last command with table files that m has applied.
func hasEarlierTwin(g *state.Group, m, base *state.Member) bool {
	return slices.ContainsFunc(g.Members[:slices.Index(g.Members, m)], func(o *state.Member) bool {
		return o != base && o.Counts && o.Revision() == m.Revision() && g.Relate(o, m).OK
	})
}

// tableLosses returns the transactions in the tables of m that base lacks.
func tableLosses(g *state.Group, m, base *state.Member) (losses []analyze.Loss) {
	r := g.Relate(base, m)
	if m.Counts && r.OK && r.Order >= 0 {
		return nil
	}
	if !r.Foreign && g.MayHaveOwnFiles(m, base) {
		text := fmt.Sprintf("the bulk import or ALTER CLUSTER of %s", prose.Seqno(m.Entry.FilesSeqno))
		losses = append(losses, analyze.Loss{Node: m.NodeName(), Entries: 1, Text: text, Uncounted: uint64(rank.Int(hasEarlierTwin(g, m, base)))})
	}
	for _, name := range state.Union(m.Tables, base.Tables) {
		t := m.Host.Tables[name]
		if t == nil || !t.Known {
			continue
		}
		if r.Foreign {
			text := fmt.Sprintf("the rows that exist only in its table %s, which cannot be counted because the histories differ", name)
			losses = append(losses, analyze.Loss{Node: m.NodeName(), Text: text})
			continue
		}
		from := g.Alone(m, base, name)
		if t.Whole < from {
			continue
		}
		var counted int64 // in the loss of an earlier member of the same history
		for _, o := range g.Members[:slices.Index(g.Members, m)] {
			if o != base && o.Counts && g.Relate(o, m).OK {
				counted = max(counted, min(o.Host.Held(name), t.Whole)-max(from, g.Alone(o, base, name))+1)
			}
		}
		text := fmt.Sprintf("%s of table %s%s", prose.Range("transaction", from, t.Whole), name, m.Host.Documents(name, from, t.Whole))
		losses = append(losses, analyze.Loss{Node: m.NodeName(), Entries: uint64(t.Whole - from + 1), Text: text, Uncounted: uint64(counted)})
	}
	return losses
}
