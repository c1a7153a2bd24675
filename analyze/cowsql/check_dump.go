package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// checkDumpAtLogEnd reports a lone member whose log has no gap, and whose db.bin has pages
// that no entry wrote. The repaired directory takes db.bin as its snapshot.
func checkDumpAtLogEnd(g *parting, m *member) check.Problems {
	if len(m.Log.Holes) > 0 || g.dumpOf(m, m.Log).Index == 0 {
		return nil
	}
	text := "A closed segment is missing before the open segments. At startup the server silently assigns its indexes to other entries and applies " +
		"their pages to the wrong state: rows disappear, and the database may be corrupted."
	if !m.Log.openEntries() {
		text = "The last closed segments are missing. The server would silently serve the older state, and its next shutdown would overwrite db.bin, " +
			"the last copy."
	}
	return check.Problems{m.raftDamage("LWC024", m.whole(m.dumpName(), "has changes that are not in the log"),
		"%s db.bin is the database as of the last clean shutdown, and the plan continues from it.", text)}
}

// checkNewerDump reports a db.bin with rows that neither the log of its own member nor
// that of the base has.
func checkNewerDump(g *group, w *member) check.Problems {
	d := g.newerDump(w)
	if d == nil || w.isMalformed() { // checkMalformedLogs reports that
		return nil
	}
	tables := prose.Join(d.Tables[:min(len(d.Tables), 4)]) + prose.If(len(d.Tables) > 4, " (and %d more)", len(d.Tables)-4)
	risk := prose.Either(d.usesSavedDump(), ". If you have given up those rows, delete that copy",
		", and its next shutdown would overwrite db.bin, the last copy")
	p := check.New("LWC090", "", d.whole(d.dumpName(), "higher ids in "+prose.Count(len(d.Tables), "table")),
		"%s of %s has rows that are not in the log, in %s: segments were deleted or lost. "+
			"The server would silently serve the older state%s.", d.dumpName(), d.name(), tables, risk)
	return check.Problems{p.With(needsDump).On(d.name()).LossUnknown("db.bin of " + d.name() + " has writes that are not in the log")}
}

// A newerDump is a member whose db.bin is ahead of the logs.
type newerDump struct {
	*member
	Tables     []string // in which it is ahead
	IsComplete bool     // it provably has all that the logs have
}

// newerDump returns the newest db.bin that is ahead of the directory made from w, nil if none is.
func (g *group) newerDump(w *member) *newerDump {
	if w.isMalformed() { // the ids of a malformed database prove nothing
		if m := g.newestIntactDump(w); m != nil {
			return &newerDump{member: m}
		}
		return nil
	}

	kept, known := g.lastIDsOf(w)
	_, since := w.beforeStart()
	canRollBack := since > 0 && g.isSoleVoter()
	isOffered := w.Best != nil && (w.Best.Dump != nil || canRollBack && !g.rollbackLacksDump(w)) // by the repair of a lone member
	if !known || isOffered && len(g.serving) == 0 {
		return nil
	}
	ahead := lists.Where(g.members, func(m *member) bool {
		if m.isMalformed() {
			isOnSameSide := m.isStarted() && m.Wrong == "" && !g.divided(m, w)
			return isOnSameSide && m.isOnlyDumpIntact() && m.hasDumpAheadOf(kept) && len(g.serving) == 0
		}
		isEndUnusable := g.isSoleVoter() && m.Log.Floating != ""
		return m.isStarted() && m.hasDumpAheadOf(kept) && (isEndUnusable || m.hasDumpAheadOf(m.Database.Log))
	})
	best := rank.Top(ahead, compareDumps)
	if best == nil {
		return nil
	}
	// A clean stop writes db.bin and closes the open segments. So if w has none, and its
	// own db.bin is ahead too, it has not run since its log was cut.
	isOfLastStop := len(w.open) == 0 && !w.usesSavedDump()
	hasNotRunSince := kept != nil && w.Best.Lost == 0 && isOfLastStop && slices.Contains(ahead, w)
	dumped := best.Database.Dump
	othersHaveMore := slices.ContainsFunc(ahead, func(m *member) bool { return len(tablesAhead(m.Database.Dump, dumped)) > 0 })
	return &newerDump{best, tablesAhead(dumped, kept), hasNotRunSince && !othersHaveMore && len(tablesAhead(kept, dumped)) == 0}
}

// rollbackLacksDump reports whether the state before the last start cannot be restored, or ends before a db.bin whose place in the log is not proven.
func (g *group) rollbackLacksDump(w *member) bool {
	if !w.isDumpAheadOfLog() {
		return false
	}
	_, before, _ := g.rolledBackMember(w)
	if before == nil {
		return true
	}
	if before.Best.Dump != nil || before.Best.Lost == 0 {
		return false
	}
	tables, damage, err := before.tables(before.Best.End, sequence)
	return err == nil && len(damage) == 0 && len(tablesAhead(w.Database.Dump, lastIDs(tables))) > 0
}

// lastIDsOf returns the last ids in the database of the directory made from w. known is
// false if no member's log could be applied that far.
func (g *group) lastIDsOf(w *member) (ids map[string]int64, known bool) {
	if w.Best == nil {
		return nil, g.newest() == nil
	}
	if g.isSoleVoter() && !w.hasData(w.Best) {
		return nil, true
	}
	if g.isSoleVoter() && w.Log.Floating != "" && w.isIncusOrLXD() && !w.Kept {
		tables, damage, err := w.tables(w.Best.End, sequence)
		return lastIDs(tables), tables != nil && err == nil && len(damage) == 0
	}
	m := lists.First(g.members, func(m *member) bool {
		reaches := m.Database != nil && m.Database.Log != nil && min(m.Database.Index, m.Node.Position.Index) == w.Best.End
		return reaches && m.Log.Floating == "" && len(g.relation(m, w).Diffs) == 0
	})
	if m == nil {
		return nil, false
	}
	return m.Database.Log, true
}

func (m *member) hasDumpAheadOf(ids map[string]int64) bool {
	return m.Database != nil && len(tablesAhead(m.Database.Dump, ids)) > 0
}
