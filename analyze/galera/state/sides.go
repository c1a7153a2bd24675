package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Sides returns the branches of a split brain, nil unless all nodes have one group UUID and the caches hold each branch whole.
func (g *Group) Sides() (out []analyze.ForkSide) {
	var tops []*Model // the most advanced node of each branch
	for _, h := range g.Histories {
		if h.UUID != g.Histories[0].UUID || len(g.Histories) < 2 {
			return nil
		}
		tops = append(tops, slices.MaxFunc(h.Nodes, g.Furthest))
	}
	for i, top := range tops {
		var first uint64
		for _, other := range tops {
			if g.Relation(top, other).HasRejoined || g.SharedAfterFork(top, other) > 0 { // they have not stayed apart
				return nil
			}
			if r := g.Relation(top, other); r.Diverge > 0 {
				first = min(cmp.Or(first, r.Diverge), r.Diverge)
			}
		}
		if first == 0 || !top.Span.Exact() || !top.Span.Floor.Reaches(first) || g.Itemise(top, first, top.Span.Last()).Unknown > 0 {
			return nil
		}
		own := lists.Where(g.Histories[i].Nodes, func(m *Model) bool { // an ancestor is in several branches, and on no side
			return m == top || len(lists.Where(g.Histories, func(h History) bool { return slices.Contains(h.Nodes, m) })) == 1
		})
		side := analyze.ForkSide{Nodes: Names(own), First: first, Last: top.Span.Last(), Transactions: g.Itemise(top, first, top.Span.Last()).Data()}
		describeSide(&side, top.Cache)
		out = append(out, side)
	}
	if len(tops) == 2 && tops[0].CacheFits() && tops[1].CacheFits() {
		g.countReplayable(&out[0], tops[0], tops[1])
		g.countReplayable(&out[1], tops[1], tops[0])
	}
	slices.SortStableFunc(out, func(a, b analyze.ForkSide) int { // not by name: a report with pseudonyms must have the same side A
		return cmp.Or(cmp.Compare(a.Last, b.Last), cmp.Compare(a.Transactions, b.Transactions), cmp.Compare(a.Since, b.Since), cmp.Compare(a.Until, b.Until))
	})
	return out
}

// WritingSides returns the Primary Components that take writes.
func (g *Group) WritingSides() [][]string {
	return analyze.FindWritingSides(NodesOf(g.Nodes), func(x, y *analyze.Node) bool {
		a, b := g.Node(x.Name), g.Node(y.Name)
		return g.RunsApart(a, b) && areInSeparateComponents(a, b)
	})
}

// areInSeparateComponents tells two Primary Components from one whose members have different rows, as after an IST across a fork.
func areInSeparateComponents(a, b *Model) bool {
	x, y := a.Node.Observed.Reply().Values, b.Node.Observed.Reply().Values
	if x["wsrep_cluster_state_uuid"] != y["wsrep_cluster_state_uuid"] || x["wsrep_cluster_size"] == "1" || y["wsrep_cluster_size"] == "1" {
		return true
	}
	return len(a.SavedProcesses()) > 0 && len(b.SavedProcesses()) > 0 && !SharesRun(a.SavedProcesses(), b.SavedProcesses())
}

// maxCompared is how many bytes of write sets a side may have for the analysis to look for conflicts.
const maxCompared = 256 << 20

// countReplayable counts the transactions of the side of top that conflict with nothing on other.
func (g *Group) countReplayable(side *analyze.ForkSide, top, other *Model) {
	if max(top.Cache.Tally(side.First, side.Last).Bytes, other.Cache.Tally(side.First, other.Span.Floor.LastProven()).Bytes) > maxCompared {
		return
	}
	found, ok := g.readReplay(top, other, 0, 0)
	side.Replayable, side.Compared = found.Transactions, ok && found.Obstacle == ""
}

// describeSide adds the tables and the times of a side's write sets. Bundles of earlier releases do not have them.
func describeSide(side *analyze.ForkSide, c *ondisk.Cache) {
	if c == nil || c.Activity == nil {
		return
	}
	var since, until int64
	counts := make([]uint64, len(c.Activity.Tables))
	c.Activity.Each(func(seqno, at int64, tables []uint64) {
		if uint64(seqno) < side.First || uint64(seqno) > side.Last {
			return
		}
		since, until = min(cmp.Or(since, at), at), max(until, at)
		for _, t := range tables {
			counts[t]++
		}
	})
	if since > 0 {
		side.Since, side.Until = time.Unix(since, 0).UTC().Format(time.RFC3339), time.Unix(until, 0).UTC().Format(time.RFC3339)
	}
	for i, t := range c.Activity.Tables {
		if counts[i] > 0 {
			side.Tables = append(side.Tables, analyze.TableCount{Database: t.Database, Table: t.Table, Transactions: counts[i]})
		}
	}
	slices.SortFunc(side.Tables, func(a, b analyze.TableCount) int {
		return cmp.Or(cmp.Compare(b.Transactions, a.Transactions), cmp.Compare(a.Database, b.Database), cmp.Compare(a.Table, b.Table))
	})
}
