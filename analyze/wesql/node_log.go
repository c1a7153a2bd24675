package wesql

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/binlog"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// assemble puts the log files in the order of the index and sums them up.
func (m *model) assemble() {
	m.link()
	m.large, m.xids = map[uint64]bool{}, map[uint64]uint64{}
	v, listed := &m.log, m.listed()
	if n := len(listed); n > 0 {
		v.LastFile = listed[n-1]
	}
	var previous uint64 // last index so far
	strict := true
	for _, l := range listed {
		if l.readable() {
			m.follow(l, v.LastFile, &previous, &strict)
		} else {
			v.Holes = append(v.Holes, hole{File: l.Path, At: l.At, Seen: true})
			strict = false
		}
	}
	m.fillHoles()
	for _, l := range m.Chain {
		if l.Listed || !l.readable() || l.Log.Entries == 0 {
			continue
		}
		if l.Log.First <= v.Index+1 && l.Log.Server.Index > v.Index {
			v.UnlistedLast = max(v.UnlistedLast, l.Log.Server.Index)
		}
	}
}

// listed are the files that the index names.
func (m *model) listed() []*link {
	return lists.Where(m.Chain, func(l *link) bool { return l.Listed })
}

// readable reports whether a file is there and says which entry comes first.
func (l *link) readable() bool { return !l.Missing && l.Log != nil && l.Log.HasFirst }

// follow adds one file to the verdict.
func (m *model) follow(l, last *link, previous *uint64, strict *bool) {
	v, log := &m.log, l.Log
	if v.First == 0 {
		v.First = log.First
		v.Index, v.StrictIndex, v.Complete = log.First-1, log.First-1, log.First-1
	} else if *previous != 0 && log.First != *previous+1 {
		b := m.bridge(*previous+1, log.First-1)
		if b != nil {
			b.Bridge = true
			m.runs = append(m.runs, b.Ledger.Runs...)
		}
		v.Holes = append(v.Holes, hole{Bridged: b != nil, First: *previous + 1, Last: log.First - 1, File: l.Path, At: parse.Span{File: l.Path, Offset: 189, Length: 31, Field: "first-index"}})
		*strict = *strict && log.First <= *previous+1
	}
	for _, g := range log.Gaps {
		if g.Want != log.First || log.Entries == 0 || g.Got > g.Want {
			v.Holes = append(v.Holes, hole{First: g.Want, Last: g.Got - 1, File: l.Path, At: g.Span})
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
		m.runs = append(m.runs, l.Ledger.Runs...)
		m.bad = append(m.bad, l.Ledger.Bad...)
		maps.Copy(m.large, l.Ledger.Large)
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

// bridge returns the file that is not listed and holds exactly the entries of
// a hole, nil if there is none.
func (m *model) bridge(first, last uint64) *link {
	return lists.First(m.Chain, func(l *link) bool {
		if l.Listed || l.Log == nil || l.Ledger == nil || len(l.Ledger.Bad) > 0 {
			return false
		}
		return l.Log.First == first && l.Log.LastIndex == last && l.Log.Entries == int64(last-first+1)
	})
}

// fillHoles says which entries were in files that are missing.
func (m *model) fillHoles() {
	previous := uint64(0)
	for _, l := range m.listed() {
		if l.readable() {
			previous = max(l.Log.LastIndex, l.Log.First-1)
			continue
		}
		at := slices.IndexFunc(m.log.Holes, func(h hole) bool { return h.File == l.Path })
		if at >= 0 && previous != 0 {
			m.log.Holes[at].First = previous + 1
			if next := m.next(l); next != nil && next.Log.First > previous+1 {
				m.log.Holes[at].Last = next.Log.First - 1
			}
		}
	}
	// A missing file explains the gap before the next one.
	m.log.Holes = slices.DeleteFunc(m.log.Holes, func(h hole) bool {
		return !h.Seen && h.First != 0 && slices.ContainsFunc(m.log.Holes, func(o hole) bool { return o.Seen && o.First == h.First && o.Last == h.Last })
	})
}

// next is the next listed file that can be read, nil if there is none.
func (m *model) next(from *link) *link {
	return lists.First(m.Chain[slices.Index(m.Chain, from)+1:], func(l *link) bool { return l.Listed && l.readable() })
}

// inside reports whether a hole has entries after it.
func (h hole) inside(v *verdict) bool { return h.Last != 0 && h.Last < v.Index }

// link makes the list of the files.
func (m *model) link() {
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
		m.Chain = append(m.Chain, &link{Path: name, Line: e.Path, At: e.Span, Listed: true, Missing: !ok, Size: size, Number: number, LogEvidence: m.Logs[name]})
		listed[name] = true
	}
	var rest []*link
	for name, size := range m.Sizes {
		base, number := binlog.SplitName(path.Base(name))
		if path.Dir(name) == m.LogDir && base == m.Base && number > 0 && !listed[name] {
			rest = append(rest, &link{Path: name, Size: size, Number: number, LogEvidence: m.Logs[name]})
		}
	}
	slices.SortFunc(rest, func(a, b *link) int { return cmp.Or(cmp.Compare(a.Number, b.Number), cmp.Compare(a.Path, b.Path)) })
	if len(m.Index.Entries) == 0 {
		for _, l := range rest { // what the list would hold
			l.Listed = true
		}
	}
	m.Chain = append(m.Chain, rest...)
}

// A run is entries of one term in a row.
type run struct {
	Term    uint64   `json:"term"`
	First   uint64   `json:"first"`
	Digests []uint64 `json:"digests"`
}

func (r *run) last() uint64 { return r.First + uint64(len(r.Digests)) - 1 }

// A badEntry is an entry with a wrong checksum in it.
type badEntry struct {
	EntryFacts
	End int64 `json:"end"` // of the entry
}

// A ledger is what is kept of the entries of one log file: eight bytes each.
type ledger struct {
	Runs   []run             `json:"runs"`
	Bad    []badEntry        `json:"bad"`
	Large  map[uint64]bool   `json:"large"`  // entries that hold a large event
	Behind []run             `json:"behind"` // after damage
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
		l.Bad = append(l.Bad, badEntry{EntryFacts{e.Index, e.Term, file, e.Offset}, e.End})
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

func appendRun(runs []run, e *wesql.Entry) []run {
	if n := len(runs) - 1; n >= 0 && runs[n].Term == e.Term && runs[n].last()+1 == e.Index {
		runs[n].Digests = append(runs[n].Digests, e.Digest)
		return runs
	}
	return append(runs, run{e.Term, e.Index, []uint64{e.Digest}})
}

func (m *model) changes() []*wesql.Change {
	return analyze.Gather(m.listed(), func(l *link) []*wesql.Change {
		if l.Log == nil {
			return nil
		}
		return l.Log.Changes
	})
}

func (m *model) termAt(index uint64) (uint64, bool) {
	r := lists.First(m.runs, func(r run) bool { return r.First <= index && index <= r.last() })
	return r.Term, len(r.Digests) > 0
}

// held are the indexes of the entries in the log.
func (m *model) held() []analyze.Interval {
	var all []analyze.Interval
	for i := range m.runs {
		all = append(all, analyze.Interval{First: m.runs[i].First, Last: m.runs[i].last()})
	}
	return merge(all)
}

// merge sorts intervals and joins those that touch.
func merge(all []analyze.Interval) (out []analyze.Interval) {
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

// headless reports whether the files with which the log began are missing,
// which is not the same as purged.
func (m *model) headless() bool {
	if m.Layout == layoutStore {
		return len(m.Store.Missing) > 0 && (m.Store.First == 0 || m.Store.Missing[0].Last < m.Store.First)
	}
	i := slices.IndexFunc(m.Chain, func(l *link) bool { return l.Listed })
	return i >= 0 && m.Chain[i].Missing
}

// explained reports whether an entry differs for a reason that is known.
func (m *model) explained(index uint64) bool {
	return m.large[index] || slices.ContainsFunc(m.bad, func(e badEntry) bool { return e.Index == index })
}

// termsFrom lists the terms of the entries from an index on.
func (m *model) termsFrom(index uint64) []uint64 {
	return lists.Distinct(lists.Where(m.runs, func(r run) bool { return r.last() >= index }), func(r run) uint64 { return r.Term })
}

// place is where an entry is in a file of the log.
func (l *link) place(e *wesql.Entry) parse.Span {
	return parse.Span{File: l.Path, Offset: e.Offset, Length: e.End - e.Offset, Field: fmt.Sprintf("entry[%d]", e.Index)}
}
