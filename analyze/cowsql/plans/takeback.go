package plans

import (
	"fmt"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// draftRollback goes back to what a lone member had before a start that went on
// without some of it, and gives up what was written since. Everybody restarts
// before asking for help, and every start of Incus or LXD writes something, so
// that what the start set aside can't follow any more. idle says that nothing but
// that was written.
func draftRollback(g *state.Group, w *state.Member) (p plan.Draft, idle, ok bool) {
	if !g.IsSoleVoter() {
		return p, false, false
	}
	back, changed, since := g.RolledBackMember(w)
	if changed == nil {
		return p, false, false
	}
	p, ok = draftRepairInPlace(back, changed)
	p.Strategy = "take-back"
	p.Origin = originBeforeStart(changed, since)
	p.ID, p.Title = "take-back", plan.Title{Before: []string{"roll " + plan.NodeLabel(w.Name()) + " back to the state before its last start"}}
	if idle = idleSince(w, since); idle {
		tellDropped(&p, droppedSentence(w), "")
		p.Title.Before = []string{fmt.Sprintf("restore the entries that %s had before its last start", plan.NodeLabel(w.Name()))}
		p.Title.After = []string{startAll(1)}
		p.Warnings = append(p.Warnings, "Since then the daemon has written only its own state.")
	} else {
		p.Losses, p.SameSide = lossOf(g, w, w, state.Span{First: since, Last: lastUnquarantined(w)}), nil // other entries under the same indexes
	}
	return p, idle, ok
}

// originBeforeStart returns what a rollback keeps: the log up to an index, and then the quarantined segments or db.bin.
func originBeforeStart(before *state.Member, since uint64) *audit.Origin {
	origin := &audit.Origin{Node: before.Name(), Source: audit.RaftLog, Index: since - 1}
	if before.Best == nil {
		return origin
	}

	origin.Through = before.Best.End
	origin.Index = min(origin.Index, origin.Through)
	if before.Best.Dump != nil {
		origin.Files = append(origin.Files, before.DumpName())
	}
	for _, f := range slices.Concat(before.Closed, before.Open) {
		isApplied := slices.ContainsFunc(before.Best.Chunks, func(c state.Chunk) bool { return c.From.File == f.Name.File })
		if f.Name.Kind == cowsql.KindCorrupt && (f.Name.First > 0 || isApplied) {
			origin.Files = append(origin.Files, f.Name.File)
		}
	}
	return origin
}

// lastUnquarantined returns the end of the log without the quarantined files that may follow it. A rollback restores those.
func lastUnquarantined(m *state.Member) uint64 {
	end := m.Log.End
	for _, s := range slices.Backward(m.Log.Stretches) {
		if f := m.File(s.File); f == nil || f.Name.Kind != cowsql.KindCorrupt {
			break
		}
		end = s.First - 1
	}
	return end
}

// idleSince reports whether the daemon of Incus or LXD wrote nothing from an index
// on but what it writes at every start.
func idleSince(m *state.Member, index uint64) bool {
	if isKnown := slices.Contains(m.Summary.IdleSince, index); isKnown || m.Kept || !m.IsIncusOrLXD() {
		return isKnown
	}
	before, ok := work(m, index-1)
	now, too := work(m, state.AtEnd)
	if !ok || !too || before != now {
		return false
	}
	m.Summary.IdleSince = append(m.Summary.IdleSince, index)
	return true
}

// work is what people keep in the global database, as of an index: all but the
// tables and values that the daemon writes by itself at every start.
func work(m *state.Member, to uint64) (text string, ok bool) {
	tables, damage, err := m.ReadTables(to)
	if err != nil || len(damage) > 0 || len(tables) == 0 {
		return "", false
	}
	var out strings.Builder
	for _, name := range slices.Sorted(maps.Keys(tables)) {
		switch {
		case slices.Contains([]string{"nodes", "operations", "warnings", state.Sequence}, name):
			continue
		case len(tables[name]) == sqlite.MaxRows: // there may be more
			return "", false
		}
		for _, row := range tables[name] {
			delete(row, "last_use_date")
			if key, _ := row["key"].(string); !strings.HasPrefix(key, "volatile.") {
				fmt.Fprintf(&out, "%s %#v\n", name, row)
			}
		}
	}
	return out.String(), true
}

// chooseBack puts the better of two plans for a lone member first: going back if
// nobody worked with it since. Otherwise the owner decides, if going back keeps
// more than was written since.
func chooseBack(m *state.Member, stay, back plan.Draft, idle bool) []plan.Draft {
	dumped := m.Dump != nil && m.Dump.Since > 0
	if dumped {
		stay.Title.Suffix += ", without the writes that only db.bin has"
		stay.Losses = append(stay.Losses, analyze.Loss{Node: m.Name(), Text: "the writes that only db.bin has", Unextractable: true})
	} else if dropped, ok := m.LastReusedSegment(); ok && dropped.Surplus > 0 && dropped.Unreadable > 0 {
		stay.Title.Suffix += fmt.Sprintf(", without the %s of its quarantined segment, of which %s can be read",
			prose.Count(dropped.Surplus+dropped.Unreadable, "entry"), prose.Number(dropped.Surplus))
	}
	switch {
	case idle:
		return []plan.Draft{back, stay}
	case dumped, lostEntries(&back) < lostEntries(&stay):
		offerChoice(&stay, &back)
	}
	return []plan.Draft{stay, back}
}

// lostEntries is how many entries a plan gives up, on all nodes.
func lostEntries(p *plan.Draft) (entries uint64) {
	for _, l := range p.KnownLosses() {
		entries += l.Entries
	}
	return entries
}
