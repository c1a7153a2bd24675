package ondisk

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// Assemble puts the log files in the order of the index and sums them up.
func (m *Model) Assemble() {
	m.link()
	m.Large, m.xids = map[uint64]bool{}, map[uint64]uint64{}
	v, listed := &m.Log, m.Listed()
	if n := len(listed); n > 0 {
		v.LastFile = listed[n-1]
	}
	var previous uint64 // last index so far
	strict := true
	for _, l := range listed {
		if l.Readable() {
			m.follow(l, v.LastFile, &previous, &strict)
		} else {
			v.Holes = append(v.Holes, Hole{File: l.Path, At: l.At, Seen: true})
			strict = false
		}
	}
	m.fillHoles()
	for _, l := range m.Chain {
		if l.Listed || !l.Readable() || l.Log.Entries == 0 {
			continue
		}
		if l.Log.First <= v.Index+1 && l.Log.Server.Index > v.Index {
			v.UnlistedLast = max(v.UnlistedLast, l.Log.Server.Index)
		}
	}
}

// Listed are the files that the index names.
func (m *Model) Listed() []*Link {
	return lists.Where(m.Chain, func(l *Link) bool { return l.Listed })
}

// Readable reports whether a file is there and says which entry comes first.
func (l *Link) Readable() bool { return !l.Missing && l.Log != nil && l.Log.HasFirst }

// follow adds one file to the verdict.
func (m *Model) follow(l, last *Link, previous *uint64, strict *bool) {
	v, log := &m.Log, l.Log
	if v.First == 0 {
		v.First = log.First
		v.Index, v.StrictIndex, v.Complete = log.First-1, log.First-1, log.First-1
	} else if *previous != 0 && log.First != *previous+1 {
		b := m.Bridge(*previous+1, log.First-1)
		if b != nil {
			b.Bridge = true
			m.Runs = append(m.Runs, b.Ledger.Runs...)
		}
		v.Holes = append(v.Holes, Hole{Bridged: b != nil, First: *previous + 1, Last: log.First - 1, File: l.Path, At: parse.Span{File: l.Path, Offset: 189, Length: 31, Field: "first-index"}})
		*strict = *strict && log.First <= *previous+1
	}
	for _, g := range log.Gaps {
		if g.Want != log.First || log.Entries == 0 || g.Got > g.Want {
			v.Holes = append(v.Holes, Hole{First: g.Want, Last: g.Got - 1, File: l.Path, At: g.Span})
		}
	}
	scan := log.Server
	if scan.Index == 0 && !scan.InLarge {
		scan.Index = log.First - 1
	}
	v.Index = scan.Index
	if scan.Term != 0 {
		v.Term = scan.Term
	}
	if scan.Complete != 0 {
		v.Complete = scan.Complete
	}
	if *strict {
		v.StrictIndex = max(v.StrictIndex, log.Strict.Index)
		if log.Strict.Term != 0 {
			v.StrictTerm = log.Strict.Term
		}
		*strict = log.BadEvents == 0 && log.Server.Malformed == ""
	}
	if l.Ledger != nil {
		m.Runs = append(m.Runs, l.Ledger.Runs...)
		m.Bad = append(m.Bad, l.Ledger.Bad...)
		maps.Copy(m.Large, l.Ledger.Large)
		if l.Ledger.Ends > 0 {
			v.Complete = max(v.Complete, l.Ledger.Ends)
		}
		maps.Copy(m.xids, l.Ledger.XIDs)
		v.HasEntries = v.HasEntries || len(l.Ledger.Runs) > 0
	}
	v.BehindCount += log.Behind
	if log.Behind > 0 {
		v.BehindFirst = cmp.Or(v.BehindFirst, log.BehindFirst)
		v.BehindLast = max(v.BehindLast, log.BehindLast)
	}
	*previous = max(scan.Index, log.LastIndex)
	if l == last {
		v.InUse = log.InUse
		if scan.End < l.Size && scan.Malformed == "" {
			v.Cut = &cut{File: l.Path, From: scan.End, To: l.Size, Open: scan.Open}
		}
	}
}

// Bridge returns the file that is not listed and holds exactly the entries of
// a hole, nil if there is none.
func (m *Model) Bridge(first, last uint64) *Link {
	return lists.First(m.Chain, func(l *Link) bool {
		if l.Listed || l.Log == nil || l.Ledger == nil || len(l.Ledger.Bad) > 0 {
			return false
		}
		return l.Log.First == first && l.Log.LastIndex == last && l.Log.Entries == int64(last-first+1)
	})
}

// fillHoles says which entries were in files that are missing.
func (m *Model) fillHoles() {
	previous := uint64(0)
	for _, l := range m.Listed() {
		if l.Readable() {
			previous = max(l.Log.LastIndex, l.Log.First-1)
			continue
		}
		at := slices.IndexFunc(m.Log.Holes, func(h Hole) bool { return h.File == l.Path })
		if at >= 0 && previous != 0 {
			m.Log.Holes[at].First = previous + 1
			if next := m.Next(l); next != nil && next.Log.First > previous+1 {
				m.Log.Holes[at].Last = next.Log.First - 1
			}
		}
	}
	// A missing file explains the gap before the next one.
	m.Log.Holes = slices.DeleteFunc(m.Log.Holes, func(h Hole) bool {
		return !h.Seen && h.First != 0 && slices.ContainsFunc(m.Log.Holes, func(o Hole) bool { return o.Seen && o.First == h.First && o.Last == h.Last })
	})
}

// Next is the next listed file that can be read, nil if there is none.
func (m *Model) Next(from *Link) *Link {
	return lists.First(m.Chain[slices.Index(m.Chain, from)+1:], func(l *Link) bool { return l.Listed && l.Readable() })
}

// Inside reports whether a hole has entries after it.
func (h Hole) Inside(v *Verdict) bool { return h.Last != 0 && h.Last < v.Index }

// link makes the list of the files.
func (m *Model) link() {
	listed := map[string]bool{}
	for _, e := range m.Index.Entries {
		name := path.Join(m.LogDir, e.Base())
		if !e.Absolute() {
			name = path.Join(m.Data, strings.ReplaceAll(e.Path, `\`, "/"))
			if _, ok := m.Sizes[name]; !ok {
				name = path.Join(m.LogDir, e.Base())
			}
		}
		size, ok := m.Sizes[name]
		_, number := binlog.SplitName(e.Base())
		m.Chain = append(m.Chain, &Link{Path: name, Line: e.Path, At: e.Span, Listed: true, Missing: !ok, Size: size, Number: number, LogEvidence: m.Logs[name]})
		listed[name] = true
	}
	var rest []*Link
	for name, size := range m.Sizes {
		base, number := binlog.SplitName(path.Base(name))
		if path.Dir(name) == m.LogDir && base == m.Base && number > 0 && !listed[name] {
			rest = append(rest, &Link{Path: name, Size: size, Number: number, LogEvidence: m.Logs[name]})
		}
	}
	slices.SortFunc(rest, func(a, b *Link) int { return cmp.Or(cmp.Compare(a.Number, b.Number), cmp.Compare(a.Path, b.Path)) })
	if len(m.Index.Entries) == 0 {
		for _, l := range rest { // what the list would hold
			l.Listed = true
		}
	}
	m.Chain = append(m.Chain, rest...)
}

// A Run is entries of one term in a row.
type Run struct {
	Term    uint64   `json:"term"`
	First   uint64   `json:"first"`
	Digests []uint64 `json:"digests"`
}

func (r *Run) Last() uint64 { return r.First + uint64(len(r.Digests)) - 1 }

// A BadEntry is an entry with a wrong checksum in it.
type BadEntry struct {
	EntryFacts
	End int64 `json:"end"` // of the entry
}

// A ledger is what is kept of the entries of one log file: eight bytes each.
type ledger struct {
	Runs   []Run             `json:"runs"`
	Bad    []BadEntry        `json:"bad"`
	Large  map[uint64]bool   `json:"large"`  // entries that hold a large event
	Behind []Run             `json:"behind"` // after damage
	XIDs   map[uint64]uint64 `json:"xi_ds"`
	Term   uint64            `json:"term"` // of XIDs: only those of the last term matter
	Last   wesql.Entry       `json:"last"`
	Ends   uint64            `json:"ends"` // last entry that ends a transaction
	Turns  []wesql.Entry     `json:"turns,omitempty"`
}

// maxTurns is how many of the newest turns are kept of a file: entries with which
// a leader begins its term, and changes of the members.
const maxTurns = 64

const maxBad = 1024

// maxXIDs is how many of the newest transaction numbers are kept; no engine has
// as many prepared.
const maxXIDs = 1 << 16

func newLedger() *ledger { return &ledger{Large: map[uint64]bool{}, XIDs: map[uint64]uint64{}} }

func (l *ledger) add(file string, e *wesql.Entry) {
	if !e.Complete {
		return
	}
	if e.Behind {
		l.Behind = appendRun(l.Behind, e)
		return
	}
	if e.Change != nil || e.Empty && e.EndsTransaction() && e.Term != l.Last.Term {
		l.Turns = append(l.Turns[max(len(l.Turns)-maxTurns+1, 0):], *e)
	}
	l.Runs = appendRun(l.Runs, e)
	l.Last = *e
	if e.EndsTransaction() {
		l.Ends = e.Index
	}
	if e.Bad != 0 && len(l.Bad) < maxBad {
		l.Bad = append(l.Bad, BadEntry{EntryFacts{e.Index, e.Term, file, e.Offset}, e.End})
	}
	if e.Flag&wesql.FlagBlobEnd != 0 {
		l.Large[e.Index] = true
	}
	if e.Term > l.Term {
		clear(l.XIDs)
		l.Term = e.Term
	}
	if e.HasXID {
		l.XIDs[e.XID] = e.Index
		if len(l.XIDs) > 2*maxXIDs {
			for x, at := range l.XIDs {
				if at+maxXIDs < e.Index {
					delete(l.XIDs, x)
				}
			}
		}
	}
}

func appendRun(runs []Run, e *wesql.Entry) []Run {
	if n := len(runs) - 1; n >= 0 && runs[n].Term == e.Term && runs[n].Last()+1 == e.Index {
		runs[n].Digests = append(runs[n].Digests, e.Digest)
		return runs
	}
	return append(runs, Run{e.Term, e.Index, []uint64{e.Digest}})
}

func (m *Model) Changes() []*wesql.Change {
	return analyze.Gather(m.Listed(), func(l *Link) []*wesql.Change {
		if l.Log == nil {
			return nil
		}
		return l.Log.Changes
	})
}

func (m *Model) TermAt(index uint64) (uint64, bool) {
	r := lists.First(m.Runs, func(r Run) bool { return r.First <= index && index <= r.Last() })
	return r.Term, len(r.Digests) > 0
}

// Held are the indexes of the entries in the log.
func (m *Model) Held() []analyze.Interval {
	var all []analyze.Interval
	for i := range m.Runs {
		all = append(all, analyze.Interval{First: m.Runs[i].First, Last: m.Runs[i].Last()})
	}
	return Merge(all)
}

// Merge sorts intervals and joins those that touch.
func Merge(all []analyze.Interval) (out []analyze.Interval) {
	slices.SortFunc(all, func(a, b analyze.Interval) int { return cmp.Compare(a.First, b.First) })
	for _, s := range all {
		if n := len(out) - 1; n >= 0 && s.First <= out[n].Last+1 {
			out[n].Last = max(out[n].Last, s.Last)
		} else {
			out = append(out, s)
		}
	}
	return out
}

// Headless reports whether the files with which the log began are missing,
// which is not the same as purged.
func (m *Model) Headless() bool {
	if m.Layout == LayoutStore {
		return len(m.Store.Missing) > 0 && (m.Store.First == 0 || m.Store.Missing[0].Last < m.Store.First)
	}
	i := slices.IndexFunc(m.Chain, func(l *Link) bool { return l.Listed })
	return i >= 0 && m.Chain[i].Missing
}

// Explained reports whether an entry differs for a reason that is known.
func (m *Model) Explained(index uint64) bool {
	return m.Large[index] || slices.ContainsFunc(m.Bad, func(e BadEntry) bool { return e.Index == index })
}

// TermsFrom lists the terms of the entries from an index on.
func (m *Model) TermsFrom(index uint64) []uint64 {
	return lists.Distinct(lists.Where(m.Runs, func(r Run) bool { return r.Last() >= index }), func(r Run) uint64 { return r.Term })
}

// Place is where an entry is in a file of the log.
func (l *Link) Place(e *wesql.Entry) parse.Span {
	return parse.Span{File: l.Path, Offset: e.Offset, Length: e.End - e.Offset, Field: fmt.Sprintf("entry[%d]", e.Index)}
}
