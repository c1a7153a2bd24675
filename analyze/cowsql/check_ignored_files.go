package cowsql

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkIgnoredFiles reports the files that the loader skips or deletes.
func checkIgnoredFiles(g *parting, m *member) (found check.Problems) {
	temporary := lists.Where(m.Files, func(f *file) bool { return f.Name.Kind == cowsql.KindTemporary })
	tmp := analyze.Gather(temporary, func(f *file) []analyze.Evidence { return m.whole(f.Name.File, "") })
	for _, l := range m.Log.Leftovers {
		found = append(found, g.ignoredSegment(m, l)...)
	}
	for _, f := range m.closed {
		if n := f.content(); f.Begins > 0 && f.promised() == uint64(n.Len()) {
			why := "The name puts this segment before the log, but its pages were changed after all others"
			if f.Name.First == 1 {
				why = "The name says that the log begins here, but its first entry is no configuration, " +
					"and its pages are those of a larger database than the newest snapshot holds"
			}
			found = append(found, m.raftDamage("LWC019", m.whole(f.Name.File, prose.Count(n.Len(), "valid entry")),
				"%s: old releases closed the newest segment under such a name (canonical/raft issue 199). "+
					"A start passes over it; %s %s to the end of the log.", why, prose.Count(n.Len(), "entry"), prose.Verb(n.Len(), "belongs", "belong")))
		}
	}
	if len(tmp) > 0 {
		found = append(found, check.New("LWC028", m.name(), tmp,
			"%s of a write that a crash interrupted. Every start deletes such files first; nothing in them was ever part of the log.",
			prose.Count(len(tmp), "unfinished file")))
	}
	for _, d := range m.Dirs {
		if d == "database" && m.Data != "database" {
			found = append(found, check.New("LWC076", m.name(), m.whole(d, "directory"),
				"dqlite once had an experimental disk mode that kept the database pages in real files. "+
					"If this node used it, the database is not in the snapshots."))
		}
	}
	return found
}

// ignoredSegment says where a segment lies that the loader passes over, and
// what it is worth.
func (g *parting) ignoredSegment(m *member, l leftover) (found check.Problems) {
	id, where := "LWC019", "Somebody moved or renamed this segment, so the loader passes over it."
	switch l.File.Name.Kind {
	case cowsql.KindCorrupt:
		id, where = "LWC027", "An earlier start renamed "+l.File.Name.Of+" because of damage, and no later one looks at it again."
	case cowsql.KindIgnored:
		where = "The name has more than 16 digits in a number, so the loader passes over the file as if it were not there."
	}
	worth := fmt.Sprintf(" Of its %s that can be read, ", prose.Count(l.Entries, "entry"))
	switch {
	case l.Entries == 0:
		worth = " No entry in it can be read."
	case l.Used > 0:
		worth += fmt.Sprintf("%d %s nowhere else in the log: a plan puts %s back.", l.Used, prose.Verb(l.Used, "is", "are"), prose.Verb(l.Used, "it", "them"))
	case l.Surplus == 0:
		worth += "the log has every one: the file is not needed."
	case l.Conflict > 0:
		worth += fmt.Sprintf(
			"%d cannot be put back: from index %s on the log went on with other entries. "+
				"If the data in them is missed, look at them with lastwrite inspect.", l.Surplus, prose.Number(l.Conflict))
	default:
		worth += fmt.Sprintf("%d cannot be put back: nothing leads up to them, or nothing tells their indexes.", l.Surplus)
	}
	found = append(found, m.raftDamage(id, m.whole(l.File.Name.File, prose.Count(l.Entries, "readable entry")), "%s%s", where, worth))
	if l.Surplus == 0 && l.Used == 0 {
		found[0].Severity = analyze.Info
	}
	return found
}
