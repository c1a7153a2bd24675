package cowsql

import (
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// markMalformedMembers finds the members whose databases stay malformed, however their logs are repaired.
func (g *comparison) markMalformedMembers() {
	for _, m := range g.members {
		// A plan keeps misplaced open segments from being loaded: see missSegment and proveIndexes.
		// Those of a running server may have been read at different moments.
		isOpenUnproven := len(g.members) == 1 && len(m.Log.Holes) == 0 || m.Log.Floating != "" || m.Node.Observed.Running
		m.HasMalformedDatabase = m.failsCheck() && (!m.Summary.Malformed.IsOnlyInOpen || !isOpenUnproven)
	}
}

// failsCheck reports whether the result of checkIntegrity is bad, and still holds: a comparison may have given entries other indexes.
func (m *member) failsCheck() bool {
	found := m.Summary.Malformed
	if found == nil || m.IsBeforeStart {
		return false
	}
	r, _ := m.replayUpTo(atEnd)
	return r.last == found.At || r.last > found.At && !found.IsOnlyInOpen
}

// failsOnlyWithOpenSegments reports whether the database is malformed by entries whose places are not proven.
func (m *member) failsOnlyWithOpenSegments() bool { return m.failsCheck() && !m.isMalformed() }

func (m *member) isMalformed() bool { return m.HasMalformedDatabase }

// hasRenumberedTail reports whether a malformed log ends with entries that an intact one has under higher indexes.
// A start has closed its open segments in the place of a missing one. It has no writes of its own, so it is no side of a fork.
func (m *member) hasRenumberedTail(intact *member, r relation) bool {
	if r.Tail >= 0 || len(r.Diffs) != 1 || !m.failsCheck() || intact.Summary.Integrity != integrityPassed {
		return false
	}
	return m.hasEntriesOf(intact, span{r.Diffs[0].First, m.Log.End}, uint64(-r.Tail))
}

// hasRenumberedRun reports whether a run of a malformed log is also in the log of base, under higher indexes up to end.
// It is a renumbered tail after which the leader has sent further entries.
func (m *member) hasRenumberedRun(base *member, run span, end uint64) bool {
	if !m.failsCheck() {
		return false
	}

	for shift := uint64(1); run.Last+shift <= min(end, base.Log.End); shift++ {
		if _, _, ok := base.Log.at(run.First + shift); !ok { // the search ends at a gap, which may be of any length
			return false
		}
		if m.hasEntriesOf(base, run, shift) {
			return true
		}
	}
	return false
}

// hasEntriesOf reports whether each entry of a run equals the one that another log has at an index that is higher by shift.
func (m *member) hasEntriesOf(other *member, run span, shift uint64) bool {
	for index := run.First; index <= run.Last; index++ {
		ours, _, isOurs := m.Log.at(index)
		theirs, _, isTheirs := other.Log.at(index + shift)
		if !isOurs || !isTheirs || !ours.same(theirs) {
			return false
		}
	}
	return true
}

// isOnlyDumpIntact reports whether db.bin can replace a malformed database.
func (m *member) isOnlyDumpIntact() bool { return m.isMalformed() && m.Summary.Malformed.IsDumpIntact }

// intactPeer returns the most advanced member whose database can replace the malformed one of m, nil if there is none.
func (g *parting) intactPeer(m *member) *member {
	return rank.Top(lists.Where(g.members, func(o *member) bool {
		isIntact := o.Summary.Integrity == integrityPassed && o.Wrong == "" && o.takesPart() && !o.isSpare()
		// Between the sides of a fork the operator chooses, and an earlier state of m itself may keep more.
		isNoWorse := m.Wrong != "" || !g.divided(m, o) && o.Node.Position.Index >= m.Summary.Malformed.IntactAt
		// A member that is down lacks the writes that m still takes.
		isCurrent := o.Node.Observed.IsUp() || !m.Node.Observed.MayServe()
		return isIntact && isNoWorse && isCurrent
	}), (*member).compare)
}

// newestIntactDump returns the member with the newest intact db.bin among w and its malformed peers, nil if there is none.
func (g *parting) newestIntactDump(w *member) *member {
	return rank.Top(lists.Where(g.members, func(m *member) bool {
		isOnSameSide := m == w || m.isStarted() && !g.divided(m, w)
		return isOnSameSide && m.isOnlyDumpIntact() && m.Database != nil
	}), compareDumps)
}

func compareDumps(a, b *member) int {
	return len(tablesAhead(a.Database.Dump, b.Database.Dump)) - len(tablesAhead(b.Database.Dump, a.Database.Dump))
}
