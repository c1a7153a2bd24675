package state

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// MissesWritesOf reports whether o lacks what m wrote without replication: it took
// no full state transfer since, as far as its log covers the time.
func (g *Comparison) MissesWritesOf(o, m *Model) bool {
	return m.loggedWritesBypass(o) && !g.refutesOwnWrites(m, o)
}

// WroteAloneWithoutEffect reports whether the rows refute what the log of a node says about writes that another one lacks.
func (g *Comparison) WroteAloneWithoutEffect(m *Model) bool {
	return !g.WroteAlone(m) && slices.ContainsFunc(g.Usable(), m.loggedWritesBypass)
}

// refutesOwnWrites reports whether nothing remains of what m committed without replication, or o has it too. A log shows only that it committed.
func (g *Comparison) refutesOwnWrites(m, o *Model) bool {
	return (g.HasNoOwnRows(m, o) || g.OnlyLacksWriteSets(o, m)) && len(m.OwnRows(o)) == 0
}

// loggedWritesBypass is MissesWritesOf by the logs alone.
func (m *Model) loggedWritesBypass(o *Model) bool {
	u := m.Log.Unreplicated
	if u == nil || o == m || !o.Condition.Usable() || o.UUID != m.UUID {
		return false
	}
	return !u.Rejoined || !o.Log.Since.IsZero() && o.Log.Since.Before(u.Time) && o.Log.Copied.Before(u.Time)
}

// WroteAlone reports whether a node holds writes that were not replicated and that
// others lack. Of a node that joined the others again nothing is said without them.
func (g *Comparison) WroteAlone(m *Model) bool {
	if m.Log.Unreplicated == nil || m.Arbitrator || !m.Condition.Usable() {
		return false
	}
	others := lists.Where(g.Usable(), func(o *Model) bool { return o != m && o.UUID == m.UUID })
	return len(others) == 0 && !m.Log.Unreplicated.Rejoined || slices.ContainsFunc(others, func(o *Model) bool { return g.MissesWritesOf(o, m) })
}

// Apart reports whether one of two nodes wrote what the other lacks, although their
// positions do not show it.
func (g *Comparison) Apart(a, b *Model) bool { return g.MissesWritesOf(a, b) || g.MissesWritesOf(b, a) }

// StrayWrites says why writes without replication leave the choice to a person, ""
// if they do not: several nodes have some, or others went on meanwhile.
func (g *Comparison) StrayWrites(list []*Model) string {
	stray := lists.Where(list, g.WroteAlone)
	if len(stray) > 1 {
		return fmt.Sprintf("%s each ran without replication, and no node has all the writes. You must choose one.", prose.Join(Names(stray)))
	}
	for _, m := range stray {
		for _, o := range list {
			if !g.MissesWritesOf(o, m) || g.Reach[m].Floor.Covers(g.Reach[o].Ceiling) {
				continue
			}
			if t := g.Itemise(o, g.Reach[m].Floor.FirstUnproven(), max(g.Reach[o].Last(), g.Reach[m].Floor.FirstUnproven())); t.MayHold() {
				return fmt.Sprintf("%s %s without replication, and %s committed transactions that %s does not have. "+
					"You must choose one.", m.Name(), m.Log.Unreplicated.Wrote(), o.Name(), m.Name())
			}
		}
	}
	return ""
}

// withOwnWrites prefers the node that wrote without replication to the best ones. It may
// have a lower seqno: strayWrites has established that it lacks no transaction of theirs.
func (g *Comparison) withOwnWrites(best []*Model) []*Model {
	if own := lists.Where(best, g.WroteAlone); len(own) > 0 {
		return own
	}
	for _, m := range g.Usable() {
		missedByAll := !slices.ContainsFunc(best, func(o *Model) bool { return !g.MissesWritesOf(o, m) })
		if missedByAll && !m.HasLostData() && !m.Stuck() {
			return []*Model{m}
		}
	}
	return best
}

// StrayLoss is what is given up of m if the cluster goes on from another node.
func (m *Model) StrayLoss() analyze.Loss {
	return analyze.Loss{Node: m.Name(), Text: "its writes without replication (" + m.Log.Unreplicated.Amount() + "), which no other node has", Unextractable: true}
}

// MayDiverge reports whether the rows of a node may differ from what its position says.
func (g *Comparison) MayDiverge(m *Model) bool {
	peers := lists.Where(g.Usable(), func(o *Model) bool { return o != m })
	agreesWithAll := len(peers) > 0 && !slices.ContainsFunc(peers, func(o *Model) bool { return !g.HasNoOwnRows(m, o) })
	hasOpenVote := (m.MayBeVotedOut() || len(m.Rejected) > 0) && !agreesWithAll
	hasOwnChanges := hasOpenVote || m.Problems.Has(OtherTables)
	return hasOwnChanges || g.WroteAlone(m) || m.ServesAlone() || g.HasOtherRows(m)
}

// HasNoOwnRows reports whether a comparison of all tables has shown that m has the data of base, apart from missed write sets.
func (g *Comparison) HasNoOwnRows(m, base *Model) bool {
	return g.HaveSameData(m, base) || g.OnlyLacksWriteSets(m, base)
}
