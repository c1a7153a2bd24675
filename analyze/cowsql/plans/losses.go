package plans

import (
	"cmp"
	"errors"
	"fmt"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// lostAlready describes entries that are known only from the name of a damaged segment.
const lostAlready = "already lost: none of the provided files contains them"

// keep records that the data of m stays in use, and which of its own entries are not in
// its new directory.
func keep(g *state.Group, p *draft, m *state.Member, dir *state.Mending) {
	var losses []analyze.Loss
	if dir.Lost > 0 {
		text := "in files that an earlier start quarantined, and whose preceding entries are missing"
		if dir.LostAt.First > 0 {
			text = content(m, dir.LostAt)
		} else if o, ok := m.Log.Twice(); ok {
			text = fmt.Sprintf("in %s, which has different entries for the same indexes", o.Left)
		}
		loss := analyze.Loss{Node: m.Name(), Entries: dir.Lost, From: dir.LostAt.First, To: dir.LostAt.Last, Text: text, LacksContent: m.Kept}
		if slices.ContainsFunc(m.QuarantinedByOnlyVoter(), func(l ondisk.Leftover) bool { return l.Surplus > l.Used }) {
			loss.Cause = nodestate.Quarantine
		}
		loss.IsMinimum = m.Log.Floating != "" && dir.Dump == nil && len(g.Members) == 1 // nothing counts the missing segment before them
		losses = append(losses, withSalvage(m, loss))
	}
	if n := floatingUpTo(m, dir.End); n > 0 {
		losses = append(losses, withSalvage(m, analyze.Loss{Node: m.Name(), Entries: n, Text: "in open segments whose indexes are not known"}))
	}
	if dir.Dump == nil {
		losses = append(losses, droppedLosses(m)...)
	} else {
		p.Origin = &audit.Origin{Node: m.Name(), Source: audit.Dump, Name: m.DumpName(), Index: dir.Dump.Index, IsContinued: true}
	}
	if m != p.base {
		losses = append(losses, unreadableLoss(m, p.base.Best.End)...)
	} else if dir.Gone > 0 && !countsAsDropped(m, dir) {
		losses = append(losses, analyze.Loss{
			Node: m.Name(), Entries: dir.Gone, From: dir.GoneAt.First, To: dir.GoneAt.Last, Text: lostAlready, Unextractable: true, IsEarlier: true,
		})
	}
	if m.Conflict > 0 && !p.started[m.Name()].NewMembership { // raft truncates this tail by itself
		losses = append(losses, lossOf(g, m, p.base, state.Span{First: m.Conflict, Last: m.Log.End})...)
	}
	// The election picks the newest log among the members that keep theirs.
	p.Nodes = append(p.Nodes, plan.Node{Name: m.Name(), Fate: analyze.FateKept, Comparison: ancestor(g, m, p.base), Losses: losses})
}

// droppedLosses returns the unreadable entries of the segments that a sole voter has quarantined.
func droppedLosses(m *state.Member) (losses []analyze.Loss) {
	for _, d := range m.DroppedSegments() {
		if d.Unreadable > 0 {
			text := "already lost: an earlier start quarantined the segment " + d.File.Name.Of + ", in which they cannot be read"
			losses = append(losses, analyze.Loss{Node: m.Name(), Entries: d.Unreadable, Text: text, Cause: nodestate.Quarantine, Unextractable: true, IsEarlier: true})
		}
	}
	return losses
}

// countsAsDropped reports whether the only gap after a directory is the rest of a dropped segment, which droppedLosses has in full.
func countsAsDropped(m *state.Member, dir *state.Mending) bool {
	gap := dir.GoneAt
	isOnlyGap := dir.Gone == gap.Last-gap.First+1
	return dir.Dump == nil && isOnlyGap && slices.ContainsFunc(m.DroppedSegments(), func(d state.DroppedSegment) bool {
		return d.IsReused && d.Unreadable >= dir.Gone && d.First <= gap.First && gap.Last <= d.File.Name.Last
	})
}

// withSalvage completes a loss of entries that no start of m applies. extract --salvage applies
// those that have an index or are in an open segment.
func withSalvage(m *state.Member, l analyze.Loss) analyze.Loss {
	if l.From > 0 || m.HasUnprovenOpenEntries() {
		l.Select = analyze.SelectSalvage
	}
	l.Unextractable = l.Select == ""
	return l
}

// floatingUpTo counts the entries of open segments that only seem to be covered by a snapshot at end,
// because they were numbered from closed segments that end before it.
func floatingUpTo(m *state.Member, end uint64) (n uint64) {
	for _, s := range m.Log.Stretches {
		if m.Log.EndsEarly && cowsql.ParseName(s.File).Kind == cowsql.KindOpen && s.First <= end {
			n += min(s.Last(), end) - s.First + 1
		}
	}
	return n
}

// discard records that m gets dir, the directory made from the base, or stays down.
func discard(g *state.Group, p *draft, m *state.Member, dir *state.Mending) {
	n := plan.Node{Name: m.Name(), Fate: analyze.FateUnused, Comparison: compareWithBase(g, m, p.base, dir)}
	if _, isStarted := p.started[m.Name()]; isStarted {
		n.Fate = analyze.FateRebuilt
	}
	p.Nodes = append(p.Nodes, n)
}

// compareWithBase returns the entries of m that dir, the directory made from base, lacks.
func compareWithBase(g *state.Group, m, base *state.Member, dir *state.Mending) plan.Comparison {
	if original := g.Member(m.Copy); original != nil && m.Compare(original) <= 0 && len(g.Relation(m, original).Diffs) == 0 {
		return ancestor(g, m, original) // a prefix of a log that the plan accounts for
	}
	if followsLeaderOf(g, m, base) && len(g.Relation(m, base).Diffs) == 0 {
		return ancestor(g, m, base)
	}
	var losses []analyze.Loss
	if m.UnplacedLead(base) != "" {
		text := "entries whose indexes are unknown, and which " + base.Name() + " does not have"
		losses = append(losses, withSalvage(m, analyze.Loss{Node: m.Name(), Text: text}))
	}
	if m.Log.Floating == "" {
		losses = append(losses, lossesAgainst(g, m, base, dir)...)
	}
	if f := lists.First(g.Forks, func(f state.Fork) bool { return f.Kind == state.OtherVoters && f.Between(m, base) }); f.A != nil {
		return plan.Comparison{Relation: plan.Forked, Losses: lossOf(g, m, base, state.Span{First: f.Diff.First, Last: m.Node.Position.Index})}
	}
	switch losses = append(losses, unreadableLoss(m, dir.End)...); {
	case len(losses) == 0:
		return ancestor(g, m, base)
	case len(g.Relation(m, base).Diffs) > 0:
		return plan.Comparison{Relation: plan.Forked, Losses: losses}
	}
	return plan.Comparison{Relation: plan.Ahead, Losses: losses}
}

// followsLeaderOf reports whether the entries of m after the end of base are no loss. The position of a running member is a lower
// bound, and its leader has every committed entry.
func followsLeaderOf(g *state.Group, m, base *state.Member) bool {
	return slices.Contains(g.Serving, base) && !m.MayHaveRunAlone() && m.TakesPart()
}

// unreadableLoss returns the member's unreadable entries after end, the last index that the plan keeps.
func unreadableLoss(m *state.Member, end uint64) []analyze.Loss {
	tail, ok := checks.UnreadableTail(m)
	if !ok || tail.Last <= end || m.Conflict != 0 {
		return nil
	}
	first := max(tail.First, end+1)
	return []analyze.Loss{{Node: m.Name(), Entries: tail.Last - first + 1, From: first, To: tail.Last, Text: lostAlready, Unextractable: true, IsEarlier: true}}
}

// lossesAgainst returns what m holds that the data of w does not.
func lossesAgainst(g *state.Group, m, w *state.Member, dir *state.Mending) (losses []analyze.Loss) {
	r := g.Relation(m, w)
	from := dir.End + 1
	for _, d := range r.Diffs {
		switch {
		case d.First >= from:
		case m.HasRenumberedRun(w, d, dir.End):
		case d.Last < r.To: // equal entries follow
			losses = append(losses, lossOf(g, m, w, state.Span{First: d.First, Last: min(d.Last, from-1)})...)
		default:
			from = d.First
		}
	}
	if endsAlike := from == dir.End+1; endsAlike && followsLeaderOf(g, m, w) {
		return losses
	}
	return append(losses, lossOf(g, m, w, state.Span{First: from, Last: m.Node.Position.Index})...)
}

// lossOf returns the entries of m in a range as lost, also those that only its snapshot
// has. A gap in its log is no loss of this member.
func lossOf(g *state.Group, m, base *state.Member, s state.Span) []analyze.Loss {
	var n, inSnapshot uint64
	var held state.Span
	if snap := m.NewestState(); snap != nil && snap.Index >= s.First && s.First <= s.Last {
		held = state.Span{First: s.First, Last: min(snap.Index, s.Last)}
		n = held.Last - held.First + 1
		inSnapshot = n
	}
	for _, x := range m.Log.Stretches {
		if a, b := max(x.First, s.First), min(x.Last(), s.Last); a <= b {
			if covered := min(b, held.Last); covered >= a {
				inSnapshot -= covered - a + 1
			}
			n += b - min(b, max(a-1, held.Last))
			held = state.Span{First: cmp.Or(held.First, a), Last: max(held.Last, b)}
		}
	}
	s = held
	if n == 0 || inSnapshot == 0 && m.Log.CommandsIn(s.First, s.Last) == 0 { // no data
		return nil
	}
	text := content(m, s)
	if inSnapshot > 0 {
		text = fmt.Sprintf("%s in a snapshot only; in the log: %s", prose.Count(inSnapshot, "entry"), text)
	}
	stale := m.Conflict > 0 && s.First >= m.Conflict
	if stale {
		text += "; never committed"
	} else if c, ok := g.Commit(g.Newest()); ok && m == g.Newest() && s.First > c.Possible {
		text += "; not on a majority, so no client received an acknowledgement"
	}
	loss := analyze.Loss{Node: m.Name(), Entries: n, From: s.First, To: s.Last, Text: text, Uncommitted: stale, LacksContent: m.Kept}
	if m == base { // the plan returns to an earlier state of the node
		loss = withSalvage(m, loss)
	}
	return []analyze.Loss{loss}
}

// maxCounted bounds how much of the log is read again to count pages.
const maxCounted = 256 << 20

var errTooMuch = errors.New("too many to count")

// content sums up what the entries of a range change, by database.
func content(m *state.Member, s state.Span) string {
	if m.Kept {
		return "not in bundle: transactions and pages were not counted"
	}
	transactions, pages := map[string]int{}, map[string]int{}
	var read int64
	err := state.View{M: m.Model}.Pages(s.First, s.Last, func(e state.EntryView, c cowsql.CommandBody) error {
		if read += int64(e.Size); read > maxCounted {
			return errTooMuch
		}
		transactions[c.Database]++
		pages[c.Database] += len(c.Pages)
		return nil
	})
	if err != nil {
		return "transactions and pages were not counted"
	}
	var out []string
	for _, name := range slices.Sorted(maps.Keys(transactions)) {
		out = append(out, fmt.Sprintf("%s with %s in database %q", prose.Count(transactions[name], "transaction"), prose.Count(pages[name], "page"), name))
	}
	if len(out) == 0 {
		return "no data"
	}
	return strings.Join(out, ", ")
}
