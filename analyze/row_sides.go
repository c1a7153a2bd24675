package analyze

import (
	"maps"
	"math/bits"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A sideSet has one bit for each side of a difference whose rows a node may have. It is empty for a node that was not compared.
type sideSet uint64

func (s sideSet) isOne() bool { return bits.OnesCount64(uint64(s)) == 1 }

// A rowDifference is a table that a script has found different, with what full copies have changed since.
type rowDifference struct {
	nodestate.Difference
	script  string
	witness *Node // whose record has it
	sides   map[*Node]sideSet
}

// OpenDifferences returns the differences that the nodes may still have.
func OpenDifferences(nodes []*Node) (open []*rowDifference) {
	nodes = lists.Where(nodes, func(n *Node) bool { return n.Member != "no" && n.Role != "arbitrator" && !n.Observed.IsAuxiliary })

	var all []*rowDifference
	for _, n := range nodes {
		for _, r := range n.records() {
			for _, found := range r.Differences {
				d := &rowDifference{Difference: found, script: r.Script, witness: n}
				if !slices.ContainsFunc(all, func(o *rowDifference) bool { return o.script == d.script && o.is(found) }) {
					all = append(all, d)
				}
			}
		}
	}

	for _, d := range all {
		d.place(nodes)
		d.followRefills(nodes)
		if held := d.heldBy(nodes); held != 0 && !held.isOne() {
			open = append(open, d)
		}
	}
	return open
}

func (n *Node) records() []nodestate.Record {
	if n.Observed.Facts == nil {
		return nil
	}
	return lists.Where(n.Observed.Facts.Records, func(r nodestate.Record) bool { return r.System == n.System })
}

func (n *Node) recordOf(script string) nodestate.Record {
	return lists.First(n.records(), func(r nodestate.Record) bool { return r.Script == script })
}

func (d *rowDifference) is(other nodestate.Difference) bool {
	return d.Table == other.Table && slices.EqualFunc(d.Sides, other.Sides, slices.Equal)
}

func (d *rowDifference) heldBy(nodes []*Node) (held sideSet) {
	for _, n := range nodes {
		held |= d.sides[n]
	}
	return held
}

// place finds the side that each node had. One without a record of the script may be any compared node that no record claims.
func (d *rowDifference) place(nodes []*Node) {
	d.sides = map[*Node]sideSet{}

	var unclaimed sideSet
	for i, side := range d.Sides {
		for _, number := range side {
			if n := lists.First(nodes, func(n *Node) bool { return n.recordOf(d.script).Node == number }); n != nil {
				d.sides[n] = 1 << i
			} else {
				unclaimed |= 1 << i
			}
		}
	}

	for _, n := range nodes {
		if n.recordOf(d.script).Node == 0 {
			d.sides[n] = unclaimed
		}
	}
}

// A refill is a full copy to some nodes. Any of the others may have been the donor.
type refill struct {
	at    time.Time
	nodes []*Node
}

// followRefills gives each node that has had a full copy since the comparison the sides of its possible donors.
func (d *rowDifference) followRefills(nodes []*Node) {
	for _, r := range d.laterRefills(nodes) {
		donors := lists.Where(nodes, func(n *Node) bool { return !slices.Contains(r.nodes, n) })
		if len(donors) == 1 && d.sides[donors[0]] != 0 { // whichever rows it has, all have them now
			d.sides[donors[0]] = 1
		}

		copied := d.heldBy(donors)
		for _, n := range r.nodes {
			d.sides[n] = copied
		}
	}
}

// laterRefills returns those that the logs and the records show, oldest first.
func (d *rowDifference) laterRefills(nodes []*Node) (refills []refill) {
	byScript := map[string]refill{}
	for _, n := range nodes {
		found := d.foundOn(n)
		scripted := lists.Where(n.records(), func(r nodestate.Record) bool { return r.IsRefilled() && r.Begun.After(found) })
		for _, r := range scripted {
			byScript[r.Script] = refill{r.Finished, append(byScript[r.Script].nodes, n)}
		}

		at := n.Observed.refilledAt()
		isOfScript := func(r nodestate.Record) bool { return !at.Before(r.Begun) && !at.After(r.Finished) }
		if at.After(found) && !slices.ContainsFunc(scripted, isOfScript) {
			refills = append(refills, refill{at, []*Node{n}})
		}
	}

	for _, script := range slices.Sorted(maps.Keys(byScript)) {
		refills = append(refills, byScript[script])
	}
	slices.SortStableFunc(refills, func(a, b refill) int { return a.at.Compare(b.at) })
	return refills
}

// foundOn returns the time of the comparison, by the clock of a node if its own record has it.
func (d *rowDifference) foundOn(n *Node) time.Time {
	if own := lists.First(n.recordOf(d.script).Differences, d.is); !own.Found.IsZero() {
		return own.Found
	}
	return d.Found
}

// refilledAt returns when the log last shows a full copy to the node, in UTC. It is zero if that is unknown.
func (o *Observation) refilledAt() time.Time {
	if o.Facts == nil || o.Log == nil || o.Log.Refilled.IsZero() {
		return time.Time{}
	}

	if at, isKnown := o.RunTime(o.Log.Refilled).UTC(); isKnown {
		return at
	}
	if o.Facts.EngineTimes != nil && o.JoinedWithoutPosition() { // the log of a container can have an unknown time zone
		return o.Facts.EngineTimes.Started
	}
	return time.Time{}
}

// WasRefilledSince reports whether its log or a record shows that the node has received a full copy since an earlier collection of it.
func (n *Node) WasRefilledSince(earlier *Node) bool {
	if earlier.Observed.Facts == nil {
		return n.Observed.JoinedWithoutPosition()
	}

	since := earlier.Observed.Facts.ReadAt()
	isLater := func(r nodestate.Record) bool { return r.IsRefilled() && r.Finished.After(since) }
	return n.Observed.refilledAt().After(since) || slices.ContainsFunc(n.records(), isLater)
}
