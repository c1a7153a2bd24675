package checks

import (
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkDumpAtLogEnd reports a lone member whose log has no gap, and whose db.bin has pages
// that no entry wrote. The repaired directory takes db.bin as its snapshot.
func checkDumpAtLogEnd(g *state.Parting, m *state.Member) check.Problems {
	d := g.DumpOf(m, m.Log)
	if HasHiddenGap(m) {
		p := check.New("LWC024", m.Name(), m.QuoteFile(m.DumpName(), "has changes that are not in the log"),
			"A segment is missing before entry %s, and a start has given its indexes to later entries. db.bin still has its changes.", prose.Number(d.Hidden))
		return check.Problems{p.With(NeedsDump).LossUnknown("db.bin of " + m.Name() + " has writes that are not in the log")}
	}
	if len(m.Log.Holes) > 0 || d.Index == 0 {
		return nil
	}
	if r, _ := m.ReplayUpTo(state.AtEnd); r.Last < m.Log.End && m.Log.First > 2 { // the gap is before the log, and checkGaps reports it
		return nil
	}
	text := "A closed segment is missing before the open segments. At startup the server silently assigns its indexes to other entries and applies " +
		"their pages to the wrong state: rows disappear, and the database may be corrupted."
	if !m.Log.OpenEntries() {
		text = "The last closed segments are missing. The server would silently serve the older state, and its next shutdown would overwrite db.bin, " +
			"the last copy."
	}
	return check.Problems{raftDamage(m, "LWC024", m.QuoteFile(m.DumpName(), "has changes that are not in the log"),
		"%s db.bin is the database as of the last clean shutdown, and the plan continues from it.", text)}
}

// HasHiddenGap reports whether only db.bin shows that entries are missing between the closed segments of an intact database.
func HasHiddenGap(m *state.Member) bool {
	return m.Dump != nil && m.Dump.Hidden > 0 && m.Dump.Hidden <= m.Log.LastClosed() && !m.IsMalformed()
}

// checkNewerDump reports a db.bin with rows that neither the log of its own member nor
// that of the base has.
func checkNewerDump(g *state.Group, w *state.Member) check.Problems {
	d := NewerDump(g, w)
	if d == nil || w.IsMalformed() { // checkMalformedLogs reports that
		return nil
	}
	tables := prose.Join(d.Tables[:min(len(d.Tables), 4)]) + prose.If(len(d.Tables) > 4, " (and %d more)", len(d.Tables)-4)
	risk := prose.Either(d.UsesSavedDump(), ". If you have given up those rows, delete that copy",
		", and its next shutdown would overwrite db.bin, the last copy")
	p := check.New("LWC090", "", d.QuoteFile(d.DumpName(), "higher ids in "+prose.Count(len(d.Tables), "table")),
		"%s of %s has rows that are not in the log, in %s: segments were deleted or lost. "+
			"The server would silently serve the older state%s.", d.DumpName(), d.Name(), tables, risk)
	return check.Problems{p.With(NeedsDump).On(d.Name()).LossUnknown("db.bin of " + d.Name() + " has writes that are not in the log")}
}

// A newerDump is a member whose db.bin is ahead of the logs.
type newerDump struct {
	*state.Member
	Tables []string // in which it is ahead
}

// NewerDump returns the newest db.bin that is ahead of the directory made from w, nil if none is.
func NewerDump(g *state.Group, w *state.Member) *newerDump {
	if w.IsMalformed() { // the ids of a malformed database prove nothing
		if m := g.NewestIntactDump(w); m != nil {
			return &newerDump{Member: m}
		}
		return nil
	}

	kept, known := LastIDsOf(g, w)
	_, since := w.BeforeStart()
	canRollBack := since > 0 && g.IsSoleVoter()
	isOffered := w.Best != nil && (w.Best.Dump != nil || canRollBack && !rollbackLacksDump(g, w)) // by the repair of a lone member
	if !known || isOffered && len(g.Serving) == 0 {
		return nil
	}
	ahead := lists.Where(g.Members, func(m *state.Member) bool {
		if m.IsMalformed() {
			isOnSameSide := m.IsStarted() && m.Wrong == "" && !g.Divided(m, w)
			return isOnSameSide && m.IsOnlyDumpIntact() && HasDumpAheadOf(m, kept) && len(g.Serving) == 0
		}
		isEndUnusable := g.IsSoleVoter() && m.Log.Floating != ""
		return m.IsStarted() && HasDumpAheadOf(m, kept) && (isEndUnusable || HasDumpAheadOf(m, m.Database.Log))
	})
	best := rank.Top(ahead, state.CompareDumps)
	if best == nil {
		return nil
	}
	return &newerDump{best, state.TablesAhead(best.Database.Dump, kept)}
}

// rollbackLacksDump reports whether the state before the last start cannot be restored, or ends before a db.bin whose place in the log is not proven.
func rollbackLacksDump(g *state.Group, w *state.Member) bool {
	if !w.IsDumpAheadOfLog() {
		return false
	}
	_, before, _ := g.RolledBackMember(w)
	if before == nil {
		return true
	}
	if before.Best.Dump != nil || before.Best.Lost == 0 {
		return false
	}
	tables, damage, err := before.ReadTables(before.Best.End, state.Sequence)
	return err == nil && len(damage) == 0 && len(state.TablesAhead(w.Database.Dump, state.LastIDs(tables))) > 0
}

// LastIDsOf returns the last ids in the database of the directory made from w. known is
// false if no member's log could be applied that far.
func LastIDsOf(g *state.Group, w *state.Member) (ids map[string]int64, known bool) {
	if w.Best == nil {
		return nil, g.Newest() == nil
	}
	if g.IsSoleVoter() && !w.HasData(w.Best) {
		return nil, true
	}
	if g.IsSoleVoter() && w.Log.Floating != "" && w.IsIncusOrLXD() && !w.Kept {
		tables, damage, err := w.ReadTables(w.Best.End, state.Sequence)
		return state.LastIDs(tables), tables != nil && err == nil && len(damage) == 0
	}
	m := lists.First(g.Members, func(m *state.Member) bool {
		reaches := m.Database != nil && m.Database.Log != nil && min(m.Database.Index, m.Node.Position.Index) == w.Best.End
		return reaches && m.Log.Floating == "" && len(g.Relation(m, w).Diffs) == 0
	})
	if m == nil {
		return nil, false
	}
	return m.Database.Log, true
}

func HasDumpAheadOf(m *state.Member, ids map[string]int64) bool {
	return m.Database != nil && len(state.TablesAhead(m.Database.Dump, ids)) > 0
}
