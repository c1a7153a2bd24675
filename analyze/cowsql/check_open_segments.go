package cowsql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkOpenSegments examines the content of the open segments, and whether the indexes of their entries are proven.
func checkOpenSegments(g *parting, m *member) (found check.Problems) {
	open := m.open
	for i, f := range open {
		if f.Segment != nil {
			found = append(found, g.openDamage(m, f, open[i+1:])...)
		}
	}
	if n := m.Log.Lifted; n > 0 {
		found = append(found, m.raftDamage("LWC024", nil,
			"A start puts the entries of the open segments %s too low: a closed segment is missing before them, as another node's log shows. "+
				"Pages are then applied to the wrong state: rows vanish and the database can be corrupt.", prose.Count(n, "index")))
	}
	if m.Log.Floating != "" {
		id := "LWC024"
		if m.Log.EndsEarly {
			id = "LWC029"
		}
		if m.Log.First == 1 && m.newestSnapshot() == nil && len(m.sorted) == 0 {
			id = "LWC026"
		}
		var evidence []analyze.Evidence
		for _, f := range open {
			if f.Segment != nil && f.Segment.Len() > 0 {
				evidence = append(evidence, m.at(f.Name.File, 8, f.Segment.End-8, "", prose.Count(f.Segment.Len(), "entry"))...)
			}
		}
		text := "Open segments do not hold the index of their first entry, so the loader goes on counting and puts every entry at a wrong index, " +
			"with no message. Pages are then applied to the wrong state: rows vanish and the database can be corrupt. " +
			"Do not start it as it is: look for the missing file first."
		found = append(found, m.raftDamage(id, evidence, "The indexes are not proven: %s. %s", m.Log.Floating, text).With(check.BlocksStart|check.NeedsResync))
	}
	return found
}

func (g *parting) openDamage(m *member, f *file, later []*file) (found check.Problems) {
	seg, name := f.Segment, f.Name.File
	batches, entries := islands(seg)
	switch {
	case seg.Stop == cowsql.EndOfFile, seg.Stop == cowsql.EmptyFile:
		return nil
	case seg.AllZero:
		return append(found, g.zeroedSegment(m, f, later)...)
	case seg.Stop == cowsql.ShortFile || seg.Stop.Cut():
		crash := "and refuses to start with an I/O error."
		if seg.Len() > 0 {
			crash = "and, because complete batches come before the cut, cowsql and dqlite crash with SIGSEGV instead of printing a message."
		}
		return append(found, m.raftDamage("LWC023", m.damage(seg.Damage),
			"The file ends inside batch %d, at byte %d: the copy stopped early. "+
				"The loader does not cut it back %s What comes before the cut is good, %s up to index %s: cutting the file to %d bytes is enough.",
			seg.Batches+1, seg.Size, crash, prose.Count(seg.Len(), "entry"), prose.Number(m.endOf(name)), seg.End))
	case seg.Stop == cowsql.BadFormat:
		also := ""
		if len(later) > 0 {
			also = " and every open segment after it"
		}
		return append(found, m.raftDamage("LWC025", m.damage(seg.Damage),
			"The format word is overwritten and there is data after it. "+
				"A start renames this file%s to corrupt-* and goes on without the entries in it, with no message. %s with %s can still be read.",
			also, prose.Count(batches, "valid batch"), prose.Count(entries, "entry")))
	}
	if seg.Stop == cowsql.BadType {
		return append(found, m.raftDamage("LWC064", m.damage(seg.Damage),
			"Batch %d at byte %d has an entry of a type that does not exist, under good checksums. "+
				"The loader does not cut the file there: it refuses, or crashes if batches come before it. %s before it %s good.",
			seg.Batches+1, seg.StopAt, prose.Count(seg.Len(), "entry"), prose.Verb(seg.Len(), "is", "are")))
	}
	found = append(found, g.foreignText(m, seg)...)
	if seg.NonZero < 0 {
		return found // the normal end of an open segment
	}
	if entries == 0 {
		return append(found, check.New("LWC021", m.name(), m.damage(seg.Damage),
			"After the last good batch, at byte %d, there is an unfinished one: a write that the crash interrupted. A start cuts it off. "+
				"It was never acknowledged by this node.", seg.StopAt))
	}
	missing := ""
	for _, h := range m.Log.Holes {
		if h.File == name {
			missing = fmt.Sprintf(" Lost here: %s; %s.", prose.Range("index", h.First, h.Last), g.elsewhere(m, h.First, h.Last))
		}
	}
	return append(found, m.raftDamage("LWC020", m.damage(seg.Damage),
		"Batch %d at byte %d is damaged. After it %s with %s can be read. "+
			"A start silently cuts the file at the damage and discards what follows: the log ends at index %s.%s",
		seg.Batches+1, seg.StopAt, prose.Count(batches, "batch"), prose.Count(entries, "entry"), prose.Number(m.endOf(name)), missing))
}

// endOf returns the last index before the first damage in a file.
func (m *model) endOf(name string) uint64 {
	i := slices.IndexFunc(m.Log.Stretches, func(s stretch) bool { return s.File == name })
	if i < 0 {
		return m.Load.LastIndex
	}
	return m.Log.Stretches[i].last()
}

// zeroedSegment speaks of a zeroed open segment only if the node may have lost
// something: prepared segments are zero by nature.
func (g *parting) zeroedSegment(m *member, f *file, later []*file) check.Problems {
	if m.isSpare() || f.Name.Counter != 1 || slices.ContainsFunc(later, func(l *file) bool { return l.Segment != nil && !l.Segment.AllZero }) {
		return nil
	}
	var ahead []string
	for _, o := range g.members {
		if o != m && o.compare(m) > 0 && o.Wrong == "" {
			ahead = append(ahead, fmt.Sprintf("%s by %d", o.name(), o.Node.Position.Index-min(o.Node.Position.Index, m.Node.Position.Index)))
		}
	}
	if len(ahead) == 0 {
		return nil
	}
	p := check.New("LWC022", m.name(), m.at(f.Name.File, 0, f.Size, "", "zero bytes only"),
		"The file for what this node wrote since its last start holds only zeros, and other nodes are ahead (%s entries). "+
			"Either nothing was written, or a power failure or a bad copy emptied the file. "+
			"A start deletes it, and the node goes on from index %s and can vote.", strings.Join(ahead, ", "), prose.Number(m.Load.LastIndex))
	if m.isEmptyStandby() || m.Node.Position.Index > 0 && !g.mayDecideElection(m) { // as after any crash during a start
		p.Severity = analyze.Info
	}
	return check.Problems{p}
}

// mayDecideElection reports whether a member that lost its last entries could help to
// elect a leader that lacks a transaction: one that is not on a majority without it.
func (g *parting) mayDecideElection(m *member) bool {
	if g.reference == nil {
		return true
	}
	if m.Server != nil && !isVoter(*m.Server) {
		return false
	}
	return slices.ContainsFunc(g.members, func(o *member) bool {
		for index := o.Log.End; index > m.Node.Position.Index; index-- {
			if d, _, ok := o.Log.at(index); !ok || d.Type == cowsql.Command {
				return !ok || len(g.holders(index, d)) <= g.reference.Voters()/2
			}
		}
		return false
	})
}
