package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkIgnoredFiles reports the files that the loader skips or deletes.
func checkIgnoredFiles(g *state.Parting, m *state.Member) (found check.Problems) {
	temporary := lists.Where(m.Files, func(f *ondisk.File) bool { return f.Name.Kind == cowsql.KindTemporary })
	tmp := analyze.Gather(temporary, func(f *ondisk.File) []analyze.Evidence { return m.QuoteFile(f.Name.File, "") })
	for _, l := range m.Log.Leftovers {
		found = append(found, ignoredSegment(g, m, l)...)
	}
	for _, l := range m.AcceptedQuarantines {
		p := check.New("LWC027", m.Name(), m.QuoteFile(l.File.Name.File, prose.Count(l.Entries, "readable entry")), "%s", state.QuarantineSentence(l))
		p.Settle(state.QuarantineEvent(l, m.Node))
		found = append(found, p.With(check.OutsideData))
	}
	for _, f := range m.GivenUpSegments() {
		p := check.New("LWC019", m.Name(), m.QuoteFile(f.Name.File, prose.Count(f.Content().Len(), "readable entry")),
			"An earlier recovery set aside %s, and the log continues without it. Do not rename it back.", f.Name.File)
		p.Severity = analyze.Info
		found = append(found, p.With(check.OutsideData))
	}
	for _, f := range m.Closed {
		if n := f.Content(); f.Begins > 0 && f.Promised() == uint64(n.Len()) {
			why := "A segment has a wrong name, which places it before the log. Its pages were changed after all others"
			if f.Name.First == 1 {
				why = "A segment is named as the first of the log, but its entries are newer than the latest snapshot"
			}
			found = append(found, raftDamage(m, "LWC019", m.QuoteFile(f.Name.File, prose.Count(n.Len(), "valid entry")),
				"%s. Old releases gave the last segment such a name (canonical/raft issue 199). The server skips the segment, although "+
					"its %s %s at the end of the log.", why, prose.Count(n.Len(), "entry"), prose.Verb(n.Len(), "belongs", "belong")))
		}
	}
	if len(tmp) > 0 {
		found = append(found, check.New("LWC028", m.Name(), tmp,
			"A crash left %s. The server deletes such files at startup; their content was never part of the log.",
			prose.Count(len(tmp), "unfinished file")))
	}
	for _, d := range m.Dirs {
		if d == "database" && m.Data != "database" {
			found = append(found, check.New("LWC076", m.Name(), m.QuoteFile(d, "directory"),
				"dqlite once had an experimental disk mode that kept database pages in regular files. "+
					"If this node used it, the snapshots do not contain the database."))
		}
	}
	return found
}

// ignoredSegment says where a segment lies that the loader passes over, and
// what it is worth.
func ignoredSegment(g *state.Parting, m *state.Member, l ondisk.Leftover) (found check.Problems) {
	id, where := "LWC019", "The segment "+l.File.Name.File+" was moved or renamed, so the server skips it."
	if l.File.Borrowed {
		p := raftDamage(m, "LWC067", m.QuoteFile(l.File.Name.File, prose.Count(l.Entries, "readable entry")),
			"The segment %s supplies %s for a gap in the log.", m.Path(l.File.Name.File), prose.Count(l.Used, "entry"))
		return check.Problems{p}
	}
	switch l.File.Name.Kind {
	case cowsql.KindCorrupt:
		id, where = "LWC027", state.QuarantineSentence(l)
	case cowsql.KindIgnored:
		where = "An index in the name has more than 16 digits, so the server ignores the file."
	default: // the first screen shows only this sentence
		if l.Surplus > 0 {
			where = fmt.Sprintf("The segment %s was moved or renamed, so the server skips %s that %s not in the log.",
				l.File.Name.File, prose.Count(l.Surplus, "entry"), prose.Verb(l.Surplus, "is", "are"))
		}
	}
	worth := fmt.Sprintf(" Of its %s that can be read, ", prose.Count(l.Entries, "entry"))
	snapshot := m.NewestSnapshot()
	isCovered := snapshot != nil && snapshot.Sound() && l.File.Name.Last > 0 && l.File.Name.Last <= snapshot.Index
	isObsolete := isCovered && l.Surplus == 0 && m.Node.Start.Outcome == analyze.Clean
	dropped := lists.First(m.DroppedSegments(), func(d state.DroppedSegment) bool { return d.File == l.File })
	if dropped.Unreadable > 0 {
		where = fmt.Sprintf("An earlier start quarantined the damaged segment %s, and so dropped %s.",
			l.File.Name.Of, prose.Count(l.File.Name.Last-dropped.First+1, "entry"))
		isObsolete = false
	}
	switch {
	case l.Entries == 0:
		worth = " None of its entries is readable."
	case isObsolete:
		worth = " The latest snapshot covers its entries, so the file is not needed."
	case l.Used > 0:
		worth += fmt.Sprintf("%d %s missing from the log: the plan restores %s.", l.Used, prose.Verb(l.Used, "is", "are"), prose.Verb(l.Used, "it", "them"))
	case l.Surplus == 0:
		worth += "all are also in the log, so the file is not needed."
	case l.Conflict > 0:
		worth += fmt.Sprintf(
			"%d cannot be added to the present log: from index %s on, it continued with other entries. "+
				"Keep the file; lastwrite inspect lists its entries.", l.Surplus, prose.Number(l.Conflict))
	default:
		worth += fmt.Sprintf("%d cannot be restored: the preceding entries are missing, or their indexes are unknown.", l.Surplus)
	}
	found = append(found, raftDamage(m, id, m.QuoteFile(l.File.Name.File, prose.Count(l.Entries, "readable entry")), "%s%s", where, worth))
	if slices.Contains(m.QuarantinedByOnlyVoter(), l) {
		found[0].Report(state.QuarantineEvent(l, m.Node))
	}
	switch {
	case m.IsUnreadableOpenSegment(l):
		found[0] = found[0].LossUnknown("an earlier start quarantined " + l.File.Name.Of + ", and none of its entries can be read").Earlier()
		found[0].Effects = 0 // no rebuild brings them back
	case dropped.Unreadable == 0 && (isObsolete || l.Surplus == 0 && l.Used == 0):
		found[0].Severity = analyze.Info
	}
	return found
}
