package state

import (
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// markMalformedMembers finds the members whose databases stay malformed, however their logs are repaired.
func (g *comparison) markMalformedMembers() {
	for _, m := range g.Members {
		// A plan keeps misplaced open segments from being loaded: see missSegment and proveIndexes.
		// Those of a running server may have been read at different moments.
		isOpenUnproven := len(g.Members) == 1 && len(m.Log.Holes) == 0 || m.Log.Floating != "" || m.Node.Observed.Running
		m.HasMalformedDatabase = m.failsCheck() && (!m.Summary.Malformed.IsOnlyInOpen || !isOpenUnproven)
	}
}

// failsCheck reports whether the result of checkIntegrity is bad, and still holds: a comparison may have given entries other indexes.
func (m *Member) failsCheck() bool {
	found := m.Summary.Malformed
	if found == nil || m.IsBeforeStart {
		return false
	}
	r, _ := m.ReplayUpTo(AtEnd)
	return r.Last == found.At || r.Last > found.At && !found.IsOnlyInOpen
}

// FailsOnlyWithOpenSegments reports whether the database is malformed by entries whose places are not proven.
func (m *Member) FailsOnlyWithOpenSegments() bool { return m.failsCheck() && !m.IsMalformed() }

func (m *Member) IsMalformed() bool { return m.HasMalformedDatabase }

// hasRenumberedTail reports whether a malformed log ends with entries that an intact one has under higher indexes.
// A start has closed its open segments in the place of a missing one. It has no writes of its own, so it is no side of a fork.
func (m *Member) hasRenumberedTail(intact *Member, r Relation) bool {
	if r.Tail >= 0 || len(r.Diffs) != 1 || !m.failsCheck() || intact.Summary.Integrity != integrityPassed {
		return false
	}
	return m.hasEntriesOf(intact, Span{r.Diffs[0].First, m.Log.End}, uint64(-r.Tail))
}

// HasRenumberedRun reports whether a run of the log is also in that of base, under higher indexes up to end. A start has closed
// open segments in the place of a missing one, and the leader may have sent further entries since. The run has no writes of its own.
func (m *Member) HasRenumberedRun(base *Member, run Span, end uint64) bool {
	const maxTried = 64 // places with the same first entry; barriers are all alike

	first, _, ok := m.Log.At(run.First)
	if !ok || m.Log.CommandsIn(run.First, run.Last) == 0 {
		return false
	}
	tried := 0
	for _, s := range base.Log.Stretches {
		for index := max(s.First, run.First+1); index <= s.Last() && index+run.Last-run.First <= end && tried < maxTried; index++ {
			if !s.At(index).Same(first) {
				continue
			}
			if tried++; m.hasEntriesOf(base, run, index-run.First) {
				return true
			}
		}
	}
	return false
}

// hasEntriesOf reports whether each entry of a run equals the one that another log has at an index that is higher by shift.
func (m *Member) hasEntriesOf(other *Member, run Span, shift uint64) bool {
	for index := run.First; index <= run.Last; index++ {
		ours, _, isOurs := m.Log.At(index)
		theirs, _, isTheirs := other.Log.At(index + shift)
		if !isOurs || !isTheirs || !ours.Same(theirs) {
			return false
		}
	}
	return true
}

// IsOnlyDumpIntact reports whether db.bin can replace a malformed database.
func (m *Member) IsOnlyDumpIntact() bool { return m.IsMalformed() && m.Summary.Malformed.IsDumpIntact }

// IntactPeer returns the most advanced member whose database can replace the malformed one of m, nil if there is none.
func (g *Parting) IntactPeer(m *Member) *Member {
	return rank.Top(lists.Where(g.Members, func(o *Member) bool {
		isIntact := o.Summary.Integrity == integrityPassed && o.Wrong == "" && o.TakesPart() && !o.IsSpare()
		// Between the sides of a fork the operator chooses, and an earlier state of m itself may keep more.
		isNoWorse := m.Wrong != "" || !g.Divided(m, o) && o.Node.Position.Index >= m.Summary.Malformed.IntactAt
		// A member that is down lacks the writes that m still takes.
		isCurrent := o.Node.Observed.IsUp() || !m.Node.Observed.MayServe()
		return isIntact && isNoWorse && isCurrent
	}), (*Member).Compare)
}

// NewestIntactDump returns the member with the newest intact db.bin among w and its malformed peers, nil if there is none.
func (g *Parting) NewestIntactDump(w *Member) *Member {
	return rank.Top(lists.Where(g.Members, func(m *Member) bool {
		isOnSameSide := m == w || m.IsStarted() && !g.Divided(m, w)
		return isOnSameSide && m.IsOnlyDumpIntact() && m.Database != nil
	}), CompareDumps)
}

func CompareDumps(a, b *Member) int {
	return len(TablesAhead(a.Database.Dump, b.Database.Dump)) - len(TablesAhead(b.Database.Dump, a.Database.Dump))
}
