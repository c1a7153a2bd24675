package cowsql

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkClosedSegments examines the names and the content of the closed segments.
func checkClosedSegments(g *parting, m *member) (found check.Problems) {
	var short []analyze.Evidence
	for _, f := range m.closed {
		if f.Name.Short {
			short = append(short, m.whole(f.Name.File, "")...)
		}
		if f.Name.Last < f.Name.First {
			entries := 0
			if f.Segment != nil {
				entries = f.Segment.Len()
			}
			found = append(found, m.raftDamage("LWC017", m.whole(f.Name.File, fmt.Sprintf("%d entries", entries)),
				"The range %s to %s is inverted: old library versions left such files, with no entry in them. "+
					"cowsql sets it aside when it is the last segment and starts; dqlite since 1.17 aborts on it. It can be left out without loss.",
				prose.Number(f.Name.First), prose.Number(f.Name.Last)))
			continue
		}
		if f.Segment != nil {
			found = append(found, g.closedDamage(m, f, f == m.sorted[len(m.sorted)-1])...)
		}
	}
	if len(short) > 0 {
		found = append(found, check.New("LWC018", m.name(), short,
			"%s %s numbers of fewer than 16 digits in the name. Old generations of the library wrote such names; the loader accepts them.",
			prose.Count(len(short), "segment"), prose.Verb(len(short), "has", "have")))
	}
	for _, o := range m.Log.Overlaps {
		found = append(found, g.overlappingSegments(m, o)...)
	}
	return found
}

func (g *parting) overlappingSegments(m *member, o overlap) check.Problems {
	what := "The common entries are the same"
	if o.Differ > 0 {
		what = "The common entries differ"
	} else if o.Tail > 0 {
		return check.Problems{m.raftDamage("LWC016", append(m.whole(o.Kept, "kept"), m.whole(o.Left, prose.Count(o.Tail, "entry")+" more")...),
			"%s and %s start at the same index. %s, and %s has %s more: a crash leaves this while the node cuts its log back at its leader's request. "+
				"The shorter file is the newer state; the surplus conflicts with a newer term and was never committed.",
			o.Kept, o.Left, what, o.Left, prose.Count(o.Tail, "entry"))}
	}
	return check.Problems{m.raftDamage("LWC016", append(m.whole(o.Kept, "kept"), m.whole(o.Left, "")...),
		"%s and %s hold the same indexes. %s. The loader has no rule for this and takes them in an order that depends on their names.", o.Kept, o.Left, what)}
}

// islands sums up the valid batches after damage.
func islands(seg *cowsql.Segment) (batches, entries int) {
	for _, i := range seg.Islands {
		batches += i.Batches
		entries += i.Len()
	}
	return batches, entries
}

func (g *parting) closedDamage(m *member, f *file, last bool) (found check.Problems) {
	seg, n := f.Segment, f.Name
	if seg.Stop == cowsql.EndOfFile {
		want := f.promised()
		if placed := f.placed().Name; f.Begins > 0 && uint64(seg.Len()) != want {
			return append(found, m.raftDamage("LWC015", m.whole(n.File, prose.Count(seg.Len(), "entry")),
				"The name promises %d entries and the file holds %d, as many as the name of another segment promises that has the same fault: "+
					"somebody exchanged their names. This one has %s.", want, seg.Len(), prose.Range("index", placed.First, placed.Last)))
		}
		if uint64(seg.Len()) != want {
			aside := ""
			if last {
				aside = " A start renames the whole file and all open segments to corrupt-* and goes on without them."
			}
			found = append(found, m.raftDamage("LWC015", m.whole(n.File, fmt.Sprintf("%d entries", seg.Len())),
				"The name promises %d entries and the file holds %d, all with good checksums: it was cut exactly between two batches, or renamed.%s",
				want, seg.Len(), aside))
		}
		return found
	}
	found = append(found, g.foreignText(m, seg)...)
	batches, entries := islands(seg)
	if seg.Run.Uneven {
		n := seg.Len() + entries
		return append(found, m.raftDamage("LWC079", m.damage(seg.Damage),
			"All %s can be read. But the length of some payloads is no multiple of 8. "+
				"The file has padding after them, and the loader looks for the next batch right after the payload. "+
				"A plan writes them with lengths that the loader understands.", prose.Count(n, "entry")))
	}
	behind := ""
	if entries > 0 {
		behind = fmt.Sprintf(" After it %s with %s can be read.", prose.Count(batches, "valid batch"), prose.Count(entries, "entry"))
	}
	before := fmt.Sprintf("The %s before it %s intact.", prose.Count(seg.Len(), "entry"), prose.Verb(seg.Len(), "is", "are"))
	if seg.Len() == 0 {
		before = "No batch can be read before it."
	}
	missing := ""
	for _, h := range m.Log.Holes {
		if h.File == n.File {
			missing += fmt.Sprintf(" Lost here: %s; %s.", prose.Range("index", h.First, h.Last), g.elsewhere(m, h.First, h.Last))
		}
	}
	where := fmt.Sprintf("Batch %d at byte %d", seg.Batches+1, seg.StopAt)
	if seg.Stop == cowsql.EmptyFile || seg.Stop == cowsql.ShortFile || seg.Stop == cowsql.BadFormat {
		where = "The beginning of the file"
	}
	switch {
	case seg.Stop == cowsql.BadType:
		found = append(found, m.raftDamage("LWC064", m.damage(seg.Damage),
			"%s has an entry of a type that does not exist, under good checksums. "+
				"The loader refuses it, and its message ends in \"starting at byte %d: \" with no text after it.%s%s", where, seg.StopAt, behind, missing))
	case seg.Stop.Cut():
		found = append(found, m.raftDamage("LWC014", m.damage(seg.Damage),
			"The file ends inside a batch: an incomplete copy, or a full disk. "+
				"%s The loader treats this as an I/O error and refuses; automatic recovery does not step in.%s", before, missing))
	case last:
		found = append(found, m.raftDamage("LWC013", m.damage(seg.Damage),
			"%s is damaged. A start renames the whole file and all open segments to corrupt-* and goes on without them, with no message: "+
				"the log falls back to index %s. %s%s%s", where, prose.Number(n.First-1), before, behind, missing))
	default:
		found = append(found, m.raftDamage("LWC012", m.damage(seg.Damage),
			"%s is damaged and the segment is not the last one, so the node refuses to start. %s%s%s", where, before, behind, missing))
	}
	return found
}

// foreignText says so if a number is really foreign text.
func (g *parting) foreignText(m *member, seg *cowsql.Segment) (found check.Problems) {
	_, format := parse.ASCII(seg.Format)
	_, count := parse.ASCII(seg.StopCount)
	if seg.Damage != nil && (format || count) {
		found = append(found, m.raftDamage("LWC070", m.at(seg.File, seg.Damage.Offset, 8, seg.Damage.Field, "eight printable characters"),
			"The bytes that should be a number are printable text: another program wrote into this file, or the file system mixed up blocks. "+
				"Look for more damage on the same disk."))
	}
	return found
}
