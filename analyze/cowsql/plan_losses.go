package cowsql

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// lostAlready describes entries that are known only from the name of a damaged segment.
const lostAlready = "already lost: none of the provided files contains them"

// keep records that the data of m stays in use, and which of its own entries are not in
// its new directory.
func (g *group) keep(p *draft, m *member, dir *mending) {
	var losses []analyze.Loss
	if dir.Lost > 0 {
		text := "in files that an earlier start quarantined, and whose preceding entries are missing"
		if dir.LostAt.First > 0 {
			text = m.content(dir.LostAt)
		} else if o, ok := m.Log.twice(); ok {
			text = fmt.Sprintf("in %s, which has different entries for the same indexes", o.Left)
		}
		loss := analyze.Loss{Node: m.name(), Entries: dir.Lost, From: dir.LostAt.First, To: dir.LostAt.Last, Text: text, LacksContent: m.Kept}
		losses = append(losses, m.withSalvage(loss))
	}
	if n := m.floatingUpTo(dir.End); n > 0 {
		losses = append(losses, m.withSalvage(analyze.Loss{Node: m.name(), Entries: n, Text: "in open segments whose indexes are not known"}))
	}
	if dir.Dump == nil {
		losses = append(losses, m.droppedLosses()...)
	}
	if m != p.base {
		losses = append(losses, m.unreadableLoss(p.base.Best.End)...)
	} else if dir.Gone > 0 && !m.countsAsDropped(dir) {
		losses = append(losses, analyze.Loss{
			Node: m.name(), Entries: dir.Gone, From: dir.GoneAt.First, To: dir.GoneAt.Last, Text: lostAlready, Unextractable: true, IsEarlier: true,
		})
	}
	if m.Conflict > 0 && !p.started[m.name()].NewMembership { // raft truncates this tail by itself
		losses = append(losses, g.lossOf(m, p.base, span{m.Conflict, m.Log.End})...)
	}
	// The election picks the newest log among the members that keep theirs.
	p.Nodes = append(p.Nodes, plan.Node{Name: m.name(), Fate: analyze.FateKept, Comparison: g.ancestor(m, p.base), Losses: losses})
}

// droppedLosses returns the unreadable entries of the segments that a sole voter has quarantined.
func (m *member) droppedLosses() (losses []analyze.Loss) {
	for _, d := range m.droppedSegments() {
		if d.Unreadable > 0 {
			text := "already lost: an earlier start quarantined the segment " + d.File.Name.Of + ", in which they cannot be read"
			losses = append(losses, analyze.Loss{Node: m.name(), Entries: d.Unreadable, Text: text, Unextractable: true, IsEarlier: true})
		}
	}
	return losses
}

// countsAsDropped reports whether the only gap after a directory is the rest of a dropped segment, which droppedLosses has in full.
func (m *member) countsAsDropped(dir *mending) bool {
	gap := dir.GoneAt
	isOnlyGap := dir.Gone == gap.Last-gap.First+1
	return dir.Dump == nil && isOnlyGap && slices.ContainsFunc(m.droppedSegments(), func(d droppedSegment) bool {
		return d.IsReused && d.Unreadable >= dir.Gone && d.First <= gap.First && gap.Last <= d.File.Name.Last
	})
}

// withSalvage completes a loss of entries that no start of m applies. extract --salvage applies
// those that have an index or are in an open segment.
func (m *member) withSalvage(l analyze.Loss) analyze.Loss {
	if l.From > 0 || m.hasUnprovenOpenEntries() {
		l.Select = analyze.SelectSalvage
	}
	l.Unextractable = l.Select == ""
	return l
}

// floatingUpTo counts the entries of open segments that only seem to be covered by a snapshot at end,
// because they were numbered from closed segments that end before it.
func (m *member) floatingUpTo(end uint64) (n uint64) {
	for _, s := range m.Log.Stretches {
		if m.Log.EndsEarly && cowsql.ParseName(s.File).Kind == cowsql.KindOpen && s.First <= end {
			n += min(s.last(), end) - s.First + 1
		}
	}
	return n
}

// discard records that m gets dir, the directory made from the base, or stays down.
func (g *group) discard(p *draft, m *member, dir *mending) {
	n := plan.Node{Name: m.name(), Fate: analyze.FateUnused, Comparison: g.compareWithBase(m, p.base, dir)}
	if _, isStarted := p.started[m.name()]; isStarted {
		n.Fate = analyze.FateRebuilt
	}
	p.Nodes = append(p.Nodes, n)
}

// compareWithBase returns the entries of m that dir, the directory made from base, lacks.
func (g *group) compareWithBase(m, base *member, dir *mending) plan.Comparison {
	if original := g.member(m.Copy); original != nil && m.compare(original) <= 0 && len(g.relation(m, original).Diffs) == 0 {
		return g.ancestor(m, original) // a prefix of a log that the plan accounts for
	}
	if g.followsLeaderOf(m, base) && len(g.relation(m, base).Diffs) == 0 {
		return g.ancestor(m, base)
	}
	var losses []analyze.Loss
	if m.unplacedLead(base) != "" {
		text := "entries whose indexes are unknown, and which " + base.name() + " does not have"
		losses = append(losses, m.withSalvage(analyze.Loss{Node: m.name(), Text: text}))
	}
	if m.Log.Floating == "" {
		losses = append(losses, g.lossesAgainst(m, base, dir)...)
	}
	if f := lists.First(g.forks, func(f fork) bool { return f.Kind == otherVoters && f.between(m, base) }); f.A != nil {
		return plan.Comparison{Relation: plan.Forked, Losses: g.lossOf(m, base, span{f.Diff.First, m.Node.Position.Index})}
	}
	switch losses = append(losses, m.unreadableLoss(dir.End)...); {
	case len(losses) == 0:
		return g.ancestor(m, base)
	case len(g.relation(m, base).Diffs) > 0:
		return plan.Comparison{Relation: plan.Forked, Losses: losses}
	}
	return plan.Comparison{Relation: plan.Ahead, Losses: losses}
}

// followsLeaderOf reports whether the entries of m after the end of base are no loss. The position of a running member is a lower
// bound, and its leader has every committed entry.
func (g *group) followsLeaderOf(m, base *member) bool {
	return slices.Contains(g.serving, base) && !m.mayHaveRunAlone() && m.takesPart()
}

// unreadableLoss returns the member's unreadable entries after end, the last index that the plan keeps.
func (m *member) unreadableLoss(end uint64) []analyze.Loss {
	tail, ok := m.unreadableTail()
	if !ok || tail.Last <= end || m.Conflict != 0 {
		return nil
	}
	first := max(tail.First, end+1)
	return []analyze.Loss{{Node: m.name(), Entries: tail.Last - first + 1, From: first, To: tail.Last, Text: lostAlready, Unextractable: true, IsEarlier: true}}
}

// lossesAgainst returns what m holds that the data of w does not.
func (g *group) lossesAgainst(m, w *member, dir *mending) (losses []analyze.Loss) {
	r := g.relation(m, w)
	from := dir.End + 1
	for _, d := range r.Diffs {
		switch {
		case d.First >= from:
		case m.hasRenumberedRun(w, d, dir.End):
		case d.Last < r.To: // equal entries follow
			losses = append(losses, g.lossOf(m, w, span{d.First, min(d.Last, from-1)})...)
		default:
			from = d.First
		}
	}
	if endsAlike := from == dir.End+1; endsAlike && g.followsLeaderOf(m, w) {
		return losses
	}
	return append(losses, g.lossOf(m, w, span{from, m.Node.Position.Index})...)
}

// lossOf returns the entries of m in a range as lost, also those that only its snapshot
// has. A gap in its log is no loss of this member.
func (g *group) lossOf(m, base *member, s span) []analyze.Loss {
	var n, inSnapshot uint64
	var held span
	if snap := m.newestState(); snap != nil && snap.Index >= s.First && s.First <= s.Last {
		held = span{s.First, min(snap.Index, s.Last)}
		n = held.Last - held.First + 1
		inSnapshot = n
	}
	for _, x := range m.Log.Stretches {
		if a, b := max(x.First, s.First), min(x.last(), s.Last); a <= b {
			if covered := min(b, held.Last); covered >= a {
				inSnapshot -= covered - a + 1
			}
			n += b - min(b, max(a-1, held.Last))
			held = span{cmp.Or(held.First, a), max(held.Last, b)}
		}
	}
	s = held
	if n == 0 || inSnapshot == 0 && m.Log.commandsIn(s.First, s.Last) == 0 { // no data
		return nil
	}
	text := m.content(s)
	if inSnapshot > 0 {
		text = fmt.Sprintf("%s in a snapshot only; in the log: %s", prose.Count(inSnapshot, "entry"), text)
	}
	stale := m.Conflict > 0 && s.First >= m.Conflict
	if stale {
		text += "; never committed"
	} else if c, ok := g.commit(g.newest()); ok && m == g.newest() && s.First > c.Possible {
		text += "; not on a majority, so no client received an acknowledgement"
	}
	loss := analyze.Loss{Node: m.name(), Entries: n, From: s.First, To: s.Last, Text: text, Uncommitted: stale, LacksContent: m.Kept}
	if m == base { // the plan returns to an earlier state of the node
		loss = m.withSalvage(loss)
	}
	return []analyze.Loss{loss}
}

// maxCounted bounds how much of the log is read again to count pages.
const maxCounted = 256 << 20

var errTooMuch = errors.New("too many to count")

// content sums up what the entries of a range change, by database.
func (m *member) content(s span) string {
	if m.Kept {
		return "not in bundle: transactions and pages were not counted"
	}
	transactions, pages := map[string]int{}, map[string]int{}
	var read int64
	err := View{m.model}.pages(s.First, s.Last, func(e EntryView, c cowsql.CommandBody) error {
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
