package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkOpenSegments examines the content of the open segments, and whether the indexes of their entries are proven.
func checkOpenSegments(g *state.Parting, m *state.Member) (found check.Problems) {
	open := m.Open
	for i, f := range open {
		if f.Segment != nil {
			found = append(found, openDamage(g, m, f, open[i+1:])...)
		}
	}
	if n := m.Log.Lifted; n > 0 {
		found = append(found, raftDamage(m, "LWC024", nil,
			"The server would place the entries of the open segments %s too low: another node's log shows that a closed segment is missing before them. "+
				"Pages would be applied to the wrong state: rows disappear, and the database may be corrupted.", prose.Count(n, "index")))
	}
	for _, r := range m.Log.Repeats {
		found = append(found, repeatProblem(m, r))
	}
	if m.Log.Floating != "" {
		id := "LWC024"
		if m.Log.EndsEarly {
			id = "LWC029"
		}
		if m.Log.First == 1 && m.NewestSnapshot() == nil && len(m.Sorted) == 0 {
			id = "LWC026"
		}
		var evidence []analyze.Evidence
		for _, f := range open {
			if f.Segment != nil && f.Segment.Len() > 0 {
				evidence = append(evidence, m.At(f.Name.File, 8, f.Segment.End-8, "", prose.Count(f.Segment.Len(), "entry"))...)
			}
		}
		text := "Open segments do not record their first index, so the server silently loads every entry at the wrong index. " +
			"Pages would be applied to the wrong state: rows disappear, and the database may be corrupted. Do not start this node: " +
			"look for the missing file first."
		found = append(found, raftDamage(m, id, evidence, "The entry indexes are "+
			"uncertain: %s. %s", m.Log.Floating, text).With(check.BlocksStart|check.NeedsResync))
	}
	return found
}

func openDamage(g *state.Parting, m *state.Member, f *ondisk.File, later []*ondisk.File) (found check.Problems) {
	seg, name := f.Segment, f.Name.File
	batches, entries := islands(seg)
	switch {
	case seg.Stop == cowsql.EndOfFile, seg.Stop == cowsql.EmptyFile:
		return nil
	case seg.AllZero:
		return append(found, zeroedSegment(g, m, f, later)...)
	case seg.Stop == cowsql.ShortFile || seg.Stop.Cut():
		crash := "and refuses to start with an I/O error."
		if seg.Len() > 0 {
			crash = "and, because complete batches precede that point, cowsql and dqlite crash with SIGSEGV instead of printing an error."
		}
		return append(found, raftDamage(m, "LWC023", m.Damage(seg.Damage),
			"The file ends in the middle of batch %d, at byte %d: the copy is incomplete. "+
				"The server does not truncate it %s The earlier data is intact (%s, up to index %s), so truncating the file to %d bytes is enough.",
			seg.Batches+1, seg.Size, crash, prose.Count(seg.Len(), "entry"), prose.Number(endOf(m.Model, name)), seg.End))
	case seg.Stop == cowsql.BadFormat:
		also := ""
		if len(later) > 0 {
			also = " and all later open segments"
		}
		return append(found, raftDamage(m, "LWC025", m.Damage(seg.Damage),
			"The format field is overwritten, but data follows it. At startup the server silently renames this file%s to corrupt-* and continues "+
				"without those entries. Still readable: %s with %s.",
			also, prose.Count(batches, "valid batch"), prose.Count(entries, "entry")))
	}
	if seg.Stop == cowsql.BadType {
		return append(found, raftDamage(m, "LWC064", m.Damage(seg.Damage),
			"Batch %d at byte %d has an entry of an invalid type, although its checksums are valid. The server does not truncate the file there: "+
				"it refuses to start, or crashes if batches precede it. %s before it %s intact.",
			seg.Batches+1, seg.StopAt, prose.Count(seg.Len(), "entry"), prose.Verb(seg.Len(), "is", "are")))
	}
	found = append(found, foreignText(g, m, seg)...)
	if seg.NonZero < 0 {
		return found // the normal end of an open segment
	}
	if entries == 0 {
		return append(found, check.New("LWC021", m.Name(), m.Damage(seg.Damage),
			"The last valid batch is followed by a torn write at byte %d. The server truncates it at startup. "+
				"This node never acknowledged it, unless its disk ignores flushes.", seg.StopAt))
	}
	missing := ""
	for _, h := range m.Log.Holes {
		if h.File == name {
			missing = fmt.Sprintf(" Missing here: %s; %s.", prose.Range("index", h.First, h.Last), elsewhere(g, m, h.First, h.Last))
		}
	}
	return append(found, raftDamage(m, "LWC020", m.Damage(seg.Damage),
		"Batch %d at byte %d is damaged. It is followed by %s with %s. At startup the server silently truncates the file at the damage, so the log ends "+
			"at index %s.%s",
		seg.Batches+1, seg.StopAt, prose.Count(batches, "batch"), prose.Count(entries, "entry"), prose.Number(endOf(m.Model, name)), missing))
}

// endOf returns the last index before the first damage in a file.
func endOf(m *state.Model, name string) uint64 {
	i := slices.IndexFunc(m.Log.Stretches, func(s ondisk.Stretch) bool { return s.File == name })
	if i < 0 {
		return m.Load.LastIndex
	}
	return m.Log.Stretches[i].Last()
}

// zeroedSegment speaks of a zeroed open segment only if the node may have lost
// something: prepared segments are zero by nature.
func zeroedSegment(g *state.Parting, m *state.Member, f *ondisk.File, later []*ondisk.File) check.Problems {
	if m.IsSpare() || f.Name.Counter != 1 || slices.ContainsFunc(later, func(l *ondisk.File) bool { return l.Segment != nil && !l.Segment.AllZero }) {
		return nil
	}
	var ahead []string
	for _, o := range g.Members {
		if o != m && o.Compare(m) > 0 && o.Wrong == "" {
			ahead = append(ahead, fmt.Sprintf("%s by %d", o.Name(), o.Node.Position.Index-min(o.Node.Position.Index, m.Node.Position.Index)))
		}
	}
	if len(ahead) == 0 {
		return nil
	}
	p := check.New("LWC022", m.Name(), m.At(f.Name.File, 0, f.Size, "", "zero bytes only"),
		"The segment for this node's writes since its last start contains only zeros, and other nodes are ahead (%s entries). "+
			"Either nothing was written, or a power failure or a bad copy zeroed the file. The server deletes it; "+
			"the node then continues from index %s and can vote.", strings.Join(ahead, ", "), prose.Number(m.Load.LastIndex))
	if m.IsEmptyStandby() || m.Node.Position.Index > 0 && !mayDecideElection(g, m) { // as after any crash during a start
		p.Severity = analyze.Info
	}
	return check.Problems{p}
}

// mayDecideElection reports whether a member that lost its last entries could help to
// elect a leader that lacks a transaction: one that is not on a majority without it.
func mayDecideElection(g *state.Parting, m *state.Member) bool {
	if g.Reference == nil {
		return true
	}
	if m.Server != nil && !state.IsVoter(*m.Server) {
		return false
	}
	return slices.ContainsFunc(g.Members, func(o *state.Member) bool {
		for index := o.Log.End; index > m.Node.Position.Index; index-- {
			if d, _, ok := o.Log.At(index); !ok || d.Type == cowsql.Command {
				return !ok || len(g.Holders(index, d)) <= g.Reference.Voters()/2
			}
		}
		return false
	})
}

// repeatProblem describes an open segment that an old copy has brought back, as "cp -a OLD/* DIR" does.
func repeatProblem(m *state.Member, r ondisk.Repeat) check.Problem {
	entries := prose.Range("entry", r.First, r.Last)
	p := raftDamage(m, "LWC016", m.QuoteFile(r.File, "repeats "+entries),
		"%s is from an earlier copy of the directory: a closed segment has its content as %s. The server would silently apply it again, "+
			"over later writes: rows disappear, and the database may be corrupted.", r.File, entries).With(check.BlocksStart)
	p.Severity, p.Title = analyze.Error, "An open segment repeats a closed one"
	return p
}
