package wesql

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// A Tail is the entries of one node's history that another node does not have.
type Tail struct {
	FS     fs.FS
	Data   string // the data directory in FS
	Ranges []analyze.Interval
	// Parts are the logs that hold Ranges, in the order of the entries. The rest of Ranges is in no log.
	Parts []TailPart
	// OpenStart says that the histories may have diverged before the first range.
	OpenStart bool
}

// A TailPart is a range of entries in the log of the node itself, or of a peer with the same history.
type TailPart struct {
	analyze.Interval
	Node string
	FS   fs.FS

	m *ondisk.Model
}

// TailOf returns the entries of x that y lacks, without those that y has purged. It includes those that x has purged.
func TailOf(x, y *analyze.Node) (*Tail, error) {
	a, isNode := x.Model.(*ondisk.Model)
	b, isOther := y.Model.(*ondisk.Model)
	g, judged := x.Judged.(*state.Group)
	if !isNode || !isOther || !judged || x.Judged != y.Judged {
		return nil, fmt.Errorf("%s and %s have no consensus log in common", x.Name, y.Name)
	}
	t := &Tail{FS: a.FS, Data: a.Data}
	for _, only := range lacks(a, b, g.Fork(a, b)) {
		if only.Why != "purged" {
			t.Ranges = append(t.Ranges, only.Interval)
		}
	}
	var first uint64
	if first, t.OpenStart = firstLacking(g, a, b); first <= a.Position().Index {
		t.Ranges = ondisk.Merge(append(t.Ranges, analyze.Interval{First: first, Last: a.Position().Index}))
	}
	missing := t.take(a, a.Held(), t.Ranges)
	for _, peer := range g.Nodes {
		unproven := []analyze.Interval{{First: sharedUpTo(g, a, peer) + 1, Last: math.MaxUint64}}
		missing = t.take(peer, analyze.Without(peer.Held(), unproven), missing)
	}
	slices.SortFunc(t.Parts, func(p, q TailPart) int { return cmp.Compare(p.First, q.First) })
	return t, nil
}

// take adds the missing entries that a log offers to the parts, and returns the others.
func (t *Tail) take(m *ondisk.Model, offered, missing []analyze.Interval) []analyze.Interval {
	rest := analyze.Without(missing, offered)
	for _, found := range analyze.Without(missing, rest) {
		t.Parts = append(t.Parts, TailPart{found, m.Name, m.FS, m})
	}
	return rest
}

// sharedUpTo returns the index up to which the log of peer is provably the history of m. By Raft's log
// matching, an equal entry proves all before it. So does a later entry of the same term, unless a node was forced to lead.
func sharedUpTo(g *state.Group, m, peer *ondisk.Model) uint64 {
	end, r := peer.Position(), g.Relate(m, peer)
	continuesTerm := slices.Contains(m.TermsFrom(end.Index+1), end.Term) && !slices.ContainsFunc(g.Nodes, (*ondisk.Model).Forced)
	switch f := g.Fork(m, peer); {
	case m == peer, f == nil && continuesTerm:
		return end.Index
	case f != nil:
		return min(r.LastEqual, f.Index-1)
	}
	return r.LastEqual
}

// firstLacking returns the first index of a's history that b lacks. Where a has purged the fork, a peer may still show it.
// isOpen says that the logs differ from their first common index on.
func firstLacking(g *state.Group, a, b *ondisk.Model) (first uint64, isOpen bool) {
	first = b.Position().Index + 1
	for _, witness := range g.Nodes {
		f := g.Fork(witness, b)
		if f == nil || f.Index > min(first, sharedUpTo(g, a, witness)) {
			continue
		}
		startsDifferent := f.Index > 1 && f.Index == g.Relate(witness, b).First
		first, isOpen = f.Index, startsDifferent && (isOpen || f.Index < first)
	}
	return first, isOpen
}

// Each visits all complete entries of the files that hold the part. The events of an entry start at offset in file.
func (p *TailPart) Each(ctx context.Context, visit func(e *wesql.Entry, file string, offset int64, checksums bool)) error {
	return eachEntry(p.m, ctx, []analyze.Interval{p.Interval}, visit)
}

func eachEntry(m *ondisk.Model, ctx context.Context, ranges []analyze.Interval, visit func(*wesql.Entry, string, int64, bool)) error {
	unchecked := map[string]bool{}
	for _, l := range m.Chain {
		unchecked[l.Path] = l.Log != nil && l.Log.Checksum == binlog.NoChecksum
	}
	return m.Entries(ctx, ranges, func(e *wesql.Entry, file string, at int64) { visit(e, file, at+e.Start-e.Offset, !unchecked[file]) })
}
