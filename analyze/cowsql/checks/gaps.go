package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// checkGaps reports the entries that no segment holds.
func checkGaps(g *state.Parting, m *state.Member) (found check.Problems) {
	past := m.Load.PastSnapshot
	for _, h := range m.Log.Holes {
		if h.File != "" {
			continue // told with the damaged file
		}
		id, note := "LWC010", "The server needs a log without gaps, so it refuses to start."
		switch {
		case m.Load.Starts(), coveringSnapshot(m, h.Last) > 0:
			continue // before the newest snapshot, so the loader skips it
		case past:
			id, note = "LWC011", "The server fails with \"past last snapshot\"."
		}
		found = append(found, raftDamage(m, id, m.QuoteFile(cowsql.ClosedName(h.First, h.Last), "missing"),
			"%s %s missing: no segment contains %s. %s The entries after the gap are intact but cannot be applied. Other sources: %s.%s",
			prose.Sentence(prose.Range("index", h.First, h.Last)), prose.Verb(h.Last-h.First+1, "is", "are"), prose.Verb(h.Last-h.First+1, "it", "them"),
			note, elsewhere(g, m, h.First, h.Last), formerName(g, m, h)))
	}
	if newest := m.NewestSnapshot(); past && newest != nil && len(m.Log.Holes) == 0 && m.Log.First > newest.Index+1 {
		found = append(found, raftDamage(m, "LWC011", m.QuoteFile(m.Log.Stretches[0].File, m.Load.Message),
			"The latest readable snapshot ends at index %s, but the log starts at %s: %s %s missing. "+
				"The copy was taken from a running node, or a snapshot or segment was lost. Other sources: %s.",
			prose.Number(newest.Index), prose.Number(m.Log.First), prose.Range("index", newest.Index+1, m.Log.First-1),
			prose.Verb(m.Log.First-1-newest.Index, "is", "are"), elsewhere(g, m, newest.Index+1, m.Log.First-1)))
	}
	if newest := m.NewestSnapshot(); newest == nil && m.Log.First > 1 && !m.Load.Starts() {
		found = append(found, raftDamage(m, "LWC010", m.QuoteFile(cowsql.ClosedName(m.Log.First, m.Log.First), "first segment"),
			"The log starts at index %s and no usable snapshot precedes it, so the server expects index 1 and refuses to start. "+
				"Other sources of entries 1 to %s: %s.",
			prose.Number(m.Log.First), prose.Number(m.Log.First-1), elsewhere(g, m, 1, m.Log.First-1)))
	}
	return found
}

// formerName tells people who changed the name of the segment after a gap how to
// take that back.
func formerName(g *state.Parting, m *state.Member, h ondisk.Hole) string {
	if n := len(m.Closed); len(g.Members) > 1 || n == 0 || m.Closed[n-1].Name.First != h.Last+1 {
		return ""
	}
	after := m.Closed[len(m.Closed)-1]
	return fmt.Sprintf(" If %s was renamed by hand, its original name was %s: rename it in the copy and analyze again.",
		after.Name.File, cowsql.ClosedName(h.First, h.First+after.Promised()-1))
}

// elsewhere says where the entries of a range are that m lacks.
func elsewhere(g *state.Parting, m *state.Member, first, last uint64) string {
	whole := state.Names(lists.Where(g.Members, func(o *state.Member) bool {
		return o != m && o.Wrong == "" && o.Log.ContiguousFrom(first) >= last && o.Branch == m.Branch
	}))
	switch p := m.Layout.Product; {
	case last == 1 && g.FirstEntry() != nil: // every log begins with it
		return "none is needed, because it is a membership entry that the plan recreates"
	case coveringSnapshot(m, last) > 0:
		return fmt.Sprintf("the snapshot at index %s covers %s", prose.Number(coveringSnapshot(m, last)), prose.Verb(last-first+1, "it", "them"))
	case len(whole) > 0:
		return prose.Join(whole) + " " + prose.Verb(len(whole), "has", "have") + " " + prose.Verb(last-first+1, "it", "them")
	case len(g.Members) > 1:
		return "no other analyzed node has all of the entries"
	case m.Dump != nil && m.Dump.Index >= last:
		return m.DumpName() + " has the writes"
	case m.Kept && len(m.Summary.Dumps) == 0 && (p == hostlayout.Incus || p == hostlayout.LXD): // older bundles have no evidence on db.bin
		return "db.bin may have the data, but bundles do not include it, so analyze the directory itself"
	}
	return "no other segment of this directory has the entries"
}

// coveringSnapshot returns the index of the newest intact snapshot if the entries up to
// last are in it, else 0.
func coveringSnapshot(m *state.Member, last uint64) uint64 {
	for _, s := range slices.Backward(m.Pairs) {
		if s.Meta.Meta.Stop == cowsql.MetaGood && s.Sound() && s.Index >= last {
			return s.Index
		}
	}
	return 0
}
