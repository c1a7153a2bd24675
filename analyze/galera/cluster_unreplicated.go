package galera

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// missesWritesOf reports whether o lacks what m wrote without replication: it took
// no full state transfer since, as far as its log covers the time.
func (g *comparison) missesWritesOf(o, m *model) bool {
	u := m.Log.Unreplicated
	if u == nil || o == m || !o.Condition.usable() || o.UUID != m.UUID {
		return false
	}
	return !u.Rejoined || !o.Log.Since.IsZero() && o.Log.Since.Before(u.Time) && o.Log.Copied.Before(u.Time)
}

// wroteAlone reports whether a node holds writes that were not replicated and that
// others lack. Of a node that joined the others again nothing is said without them.
func (g *comparison) wroteAlone(m *model) bool {
	if m.Log.Unreplicated == nil || m.Arbitrator || !m.Condition.usable() {
		return false
	}
	others := lists.Where(g.usable(), func(o *model) bool { return o != m && o.UUID == m.UUID })
	return len(others) == 0 && !m.Log.Unreplicated.Rejoined || slices.ContainsFunc(others, func(o *model) bool { return g.missesWritesOf(o, m) })
}

// apart reports whether one of two nodes wrote what the other lacks, although their
// positions do not show it.
func (g *comparison) apart(a, b *model) bool { return g.missesWritesOf(a, b) || g.missesWritesOf(b, a) }

// strayWrites says why writes without replication leave the choice to a person, ""
// if they do not: several nodes have some, or others went on meanwhile.
func (g *comparison) strayWrites(list []*model) string {
	stray := lists.Where(list, g.wroteAlone)
	if len(stray) > 1 {
		return fmt.Sprintf("%s each ran without replication, and no node has all the writes. You must choose one.", prose.Join(names(stray)))
	}
	for _, m := range stray {
		for _, o := range list {
			if !g.missesWritesOf(o, m) || g.reach[m].Floor.Covers(g.reach[o].Ceiling) {
				continue
			}
			if t := g.itemise(o, g.reach[m].Floor.FirstUnproven(), max(g.reach[o].Last(), g.reach[m].Floor.FirstUnproven())); t.MayHold() {
				return fmt.Sprintf("%s %s without replication, and %s committed transactions that %s does not have. "+
					"You must choose one.", m.name(), m.Log.Unreplicated.Wrote(), o.name(), m.name())
			}
		}
	}
	return ""
}

// withOwnWrites prefers the node that wrote without replication to the best ones. It may
// have a lower seqno: strayWrites has established that it lacks no transaction of theirs.
func (g *comparison) withOwnWrites(best []*model) []*model {
	if own := lists.Where(best, g.wroteAlone); len(own) > 0 {
		return own
	}
	for _, m := range g.usable() {
		missedByAll := !slices.ContainsFunc(best, func(o *model) bool { return !g.missesWritesOf(o, m) })
		if missedByAll && !m.hasLostData() && !m.stuck() {
			return []*model{m}
		}
	}
	return best
}

// strayLoss is what is given up of m if the cluster goes on from another node.
func (m *model) strayLoss() analyze.Loss {
	return analyze.Loss{Node: m.name(), Text: "its writes without replication (" + m.Log.Unreplicated.Amount() + "), which no other node has", Unextractable: true}
}

// mayDiverge reports whether the rows of a node may differ from what its position says.
func (g *comparison) mayDiverge(m *model) bool {
	return m.mayBeVotedOut() || g.wroteAlone(m) || m.servesAlone() || g.hasOtherRows(m)
}
