package checks

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkOutdatedSegments reports closed segments that all end before the loaded snapshot. The
// loader skips them if there is no open segment, but leaves the files, and after the next
// crash numbers the open segment from their end (cowsql/raft src/uv.c uvFilterSegments).
func checkOutdatedSegments(g *state.Parting, m *state.Member) check.Problems {
	s := m.Load.Snapshot
	isMisnumbered := m.Log.Floating != "" || m.Log.Lifted > 0 // checkOpenSegments reports that
	if s == nil || !m.Load.Starts() || isMisnumbered || !m.ClosedEndBefore(s.Index) {
		return nil
	}
	last := m.Closed[len(m.Closed)-1].Name
	p := raftDamage(m, "LWC101", m.QuoteFile(last.File, "last closed segment"),
		"The closed segments end at index %s, before the latest snapshot at index %s. The server starts, but after its next crash "+
			"it would load new entries at the wrong index. The plan removes these segments; the snapshot contains their data.",
		prose.Number(last.Last), prose.Number(s.Index))
	// Unless the snapshot came from a leader, the segments after it were deleted.
	if !slices.ContainsFunc(g.Members, func(o *state.Member) bool { return o != m && o.Log.End > s.Index }) {
		p = p.LossUnknown("the segments of " + m.Name() + " after its snapshot are missing")
	}
	return check.Problems{p}
}
