package analyze

import (
	"cmp"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// HasSettledLeftover reports whether a finished script has set this very directory aside, and so has stated what it has.
func (n *Node) HasSettledLeftover(l Leftover) bool {
	// After an unfinished script, it may have the only copy of writes.
	mayBeItsOwn := func(r nodestate.Record) bool {
		return r.Finished.IsZero() && slices.ContainsFunc(r.Aside, l.mayHaveBeen)
	}
	if n.HoldsNoData() || slices.ContainsFunc(n.records(), mayBeItsOwn) {
		return false
	}
	return slices.Contains(n.recordedLeftovers(), l.Name)
}

// recordedLeftovers returns at most one leftover for each directory in the record of a finished script. Typed steps leave no record.
func (n *Node) recordedLeftovers() (names []string) {
	records := n.finishedRecords()
	slices.SortStableFunc(records, func(a, b nodestate.Record) int { return a.Begun.Compare(b.Begun) })

	for _, r := range records {
		for _, dir := range r.Aside {
			if l, ok := n.leftoverFrom(r, dir, names); ok && l.fitsPosition(r) && n.isTraceable(l, r, dir) {
				names = append(names, l.Name)
			}
		}
	}
	return names
}

// firstTimeSuffix separates the counters at the end of a name from Unix times.
const firstTimeSuffix = 1_000_000_000

// leftoverFrom returns the present name of a directory that a script has set aside. The next recovery has appended its time or a
// counter to it, so it is the first that was renamed after that script, or else the one that still has the name.
func (n *Node) leftoverFrom(r nodestate.Record, dir string, taken []string) (Leftover, bool) {
	candidates := lists.Where(n.Observed.Leftovers.Others, func(l Leftover) bool {
		suffix := l.suffixAfter(dir)
		if suffix < firstTimeSuffix { // a counter tells only the order
			return l.mayHaveBeen(dir) && !slices.Contains(taken, l.Name)
		}
		return l.mayHaveBeen(dir) && suffix > r.Finished.Unix()
	})

	if len(candidates) == 0 {
		return Leftover{}, false
	}
	return slices.MinFunc(candidates, func(a, b Leftover) int { return cmp.Compare(a.suffixAfter(dir), b.suffixAfter(dir)) }), true
}

func (l Leftover) mayHaveBeen(dir string) bool {
	return strings.HasPrefix(path.Base(l.Name), path.Base(dir))
}

// suffixAfter returns the number that follows the name of dir in that of the leftover. Without one, it is the youngest.
func (l Leftover) suffixAfter(dir string) int64 {
	number, err := strconv.ParseInt(strings.Trim(strings.TrimPrefix(path.Base(l.Name), path.Base(dir)), "-.~"), 10, 64)
	if err != nil {
		return math.MaxInt64
	}
	return number
}

// isTraceable reports whether more than the order of the names links a renamed leftover to a script: its cluster UUID, or the record
// of the script that renamed it. Steps without a record have renamed it otherwise, and those may as well have made it.
func (n *Node) isTraceable(l Leftover, r nodestate.Record, dir string) bool {
	suffix := l.suffixAfter(dir)
	if suffix == math.MaxInt64 || !nodestate.IsUUID(l.Position.History) {
		return true
	}

	hasItsHistory := l.Position.History == cmp.Or(asidePosition(r).History, r.History)
	renamed := time.Unix(suffix, 0)
	return hasItsHistory || n.ranScriptBetween(renamed, renamed)
}

func asidePosition(r nodestate.Record) nodestate.AsidePosition {
	return lists.First(r.AsidePositions, func(p nodestate.AsidePosition) bool { return p.Node == r.Node })
}

// fitsPosition reports whether the leftover has nothing beyond what the script's plan has seen. If it does, somebody has
// removed the script's directory, and other steps have used the name again.
func (l Leftover) fitsPosition(r nodestate.Record) bool {
	seen := asidePosition(r)
	if seen.History == "" || !nodestate.IsUUID(l.Position.History) {
		return true
	}
	return l.Position.History == seen.History && (seen.Last == 0 || l.Position.Index <= seen.Last)
}
