package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkClosedSegments examines the names and the content of the closed segments.
func checkClosedSegments(g *state.Parting, m *state.Member) (found check.Problems) {
	var short []analyze.Evidence
	for _, f := range m.Closed {
		if f.Name.Short {
			short = append(short, m.QuoteFile(f.Name.File, "")...)
		}
		if f.Name.Last < f.Name.First {
			entries := 0
			if f.Segment != nil {
				entries = f.Segment.Len()
			}
			found = append(found, raftDamage(m, "LWC017", m.QuoteFile(f.Name.File, fmt.Sprintf("%d entries", entries)),
				"The range %s to %s is inverted. Old library versions left such files, which contain no entries. "+
					"cowsql quarantines it if it is the last segment and starts; dqlite 1.17 and later aborts. It can be removed without data loss.",
				prose.Number(f.Name.First), prose.Number(f.Name.Last)))
			continue
		}
		if f.Segment != nil {
			found = append(found, closedDamage(g, m, f, f == m.Sorted[len(m.Sorted)-1])...)
		}
	}
	if len(short) > 0 {
		found = append(found, check.New("LWC018", m.Name(), short,
			"%s %s a name with fewer than 16 digits per index. Old library versions wrote such names, and the server accepts them.",
			prose.Count(len(short), "segment"), prose.Verb(len(short), "has", "have")))
	}
	for _, o := range m.Log.Overlaps {
		found = append(found, overlappingSegments(g, m, o)...)
	}
	return found
}

func overlappingSegments(g *state.Parting, m *state.Member, o ondisk.Overlap) check.Problems {
	what := "The overlapping entries are identical"
	if o.Differ > 0 {
		what = "Their entries differ"
	} else if o.Tail > 0 {
		return check.Problems{raftDamage(m, "LWC016", append(m.QuoteFile(o.Kept, "kept"), m.QuoteFile(o.Left, prose.Count(o.Tail, "entry")+" more")...),
			"%s and %s start at the same index. %s, and %s has %s more. The node crashed while truncating its log at the leader's request. "+
				"The shorter file is the newer state; the extra entries conflict with a newer term and were never committed.",
			o.Kept, o.Left, what, o.Left, prose.Count(o.Tail, "entry"))}
	}
	return check.Problems{raftDamage(m, "LWC016", append(m.QuoteFile(o.Kept, "kept"), m.QuoteFile(o.Left, "")...),
		"%s and %s cover the same indexes. %s. The server does not expect an overlap, and reads both files in the order of their names.", o.Kept, o.Left, what)}
}

// islands sums up the valid batches after damage.
func islands(seg *cowsql.Segment) (batches, entries int) {
	for _, i := range seg.Islands {
		batches += i.Batches
		entries += i.Len()
	}
	return batches, entries
}

func closedDamage(g *state.Parting, m *state.Member, f *ondisk.File, last bool) (found check.Problems) {
	seg, n := f.Segment, f.Name
	if seg.Stop == cowsql.EndOfFile {
		want := f.Promised()
		if placed := f.Placed().Name; f.Begins > 0 && uint64(seg.Len()) != want {
			return append(found, raftDamage(m, "LWC015", m.QuoteFile(n.File, prose.Count(seg.Len(), "entry")),
				"The entry count is %d by the name, but %d in the file, which matches the name of another segment with the same fault: "+
					"their names were swapped. This file contains %s.", want, seg.Len(), prose.Range("index", placed.First, placed.Last)))
		}
		if uint64(seg.Len()) != want {
			aside := ""
			if last {
				aside = " At startup the server renames this file and all open segments to corrupt-* and continues without them."
			}
			found = append(found, raftDamage(m, "LWC015", m.QuoteFile(n.File, fmt.Sprintf("%d entries", seg.Len())),
				"The name implies %d entries, but the file contains %d, all with valid checksums. "+
					"It was truncated exactly between two batches, or renamed.%s",
				want, seg.Len(), aside))
		}
		return found
	}
	found = append(found, foreignText(g, m, seg)...)
	batches, entries := islands(seg)
	if seg.Run.Uneven {
		n := seg.Len() + entries
		return append(found, raftDamage(m, "LWC079", m.Damage(seg.Damage),
			"All %s can be read, but some payload lengths are not a multiple of 8. The file has padding after them, which the server does not expect. "+
				"The plan rewrites them with lengths that the server accepts.", prose.Count(n, "entry")))
	}
	behind := ""
	if entries > 0 {
		behind = fmt.Sprintf(" It is followed by %s with %s.", prose.Count(batches, "valid batch"), prose.Count(entries, "entry"))
	}
	before := fmt.Sprintf("The %s before it %s intact.", prose.Count(seg.Len(), "entry"), prose.Verb(seg.Len(), "is", "are"))
	if seg.Len() == 0 {
		before = "No batch before it is readable."
	}
	missing := ""
	for _, h := range m.Log.Holes {
		if h.File == n.File {
			missing += fmt.Sprintf(" Missing here: %s; %s.", prose.Range("index", h.First, h.Last), elsewhere(g, m, h.First, h.Last))
		}
	}
	where := fmt.Sprintf("Batch %d at byte %d", seg.Batches+1, seg.StopAt)
	if seg.Stop == cowsql.EmptyFile || seg.Stop == cowsql.ShortFile || seg.Stop == cowsql.BadFormat {
		where = "The start of the file"
	}
	switch {
	case seg.Stop == cowsql.BadType:
		found = append(found, raftDamage(m, "LWC064", m.Damage(seg.Damage),
			"%s has an entry of an invalid type, although its checksums are valid. "+
				"The server rejects it with a message that ends in \"starting at byte %d: \".%s%s", where, seg.StopAt, behind, missing))
	case seg.Stop.Cut():
		found = append(found, raftDamage(m, "LWC014", m.Damage(seg.Damage),
			"The file ends in the middle of a batch, because of an incomplete copy or a full disk. "+
				"%s The server reports an I/O error and refuses to start; automatic recovery does not apply.%s", before, missing))
	case last:
		found = append(found, raftDamage(m, "LWC013", m.Damage(seg.Damage),
			"%s is damaged. At startup the server silently renames this file and all open segments to corrupt-*, so the log falls back to "+
				"index %s. %s%s%s", where, prose.Number(n.First-1), before, behind, missing))
	default:
		found = append(found, raftDamage(m, "LWC012", m.Damage(seg.Damage),
			"%s is damaged, and this is not the last segment, so the node refuses to start. %s%s%s", where, before, behind, missing))
	}
	return found
}

// foreignText says so if a number is really foreign text.
func foreignText(g *state.Parting, m *state.Member, seg *cowsql.Segment) (found check.Problems) {
	_, format := parse.ASCII(seg.Format)
	_, count := parse.ASCII(seg.StopCount)
	if seg.Damage != nil && (format || count) {
		found = append(found, raftDamage(m, "LWC070", m.At(seg.File, seg.Damage.Offset, 8, seg.Damage.Field, "eight printable characters"),
			"A numeric field contains printable text: another program wrote into this file, or the file system mixed up blocks. "+
				"Check the disk for more damage."))
	}
	return found
}
