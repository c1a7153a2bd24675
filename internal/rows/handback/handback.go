// Package handback extracts the transactions that one Galera node has and another
// lacks from write-set caches, binary logs and GRA files, and writes them as a
// binary log and as SQL.
//
// The replay files hold only what can be applied as it is. A transaction goes to
// the withheld files if it follows a gap, was not committed, or is not shown to be
// independent of the other side of a split brain. Every seqno of the range is accounted for in the
// Summary.
//
// The other families have one function each: WriteRows, WriteTail and WriteDocuments.
package handback

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Bound is one end of a selection: a seqno, a time, or the start of a transaction in a binary log. The zero value is no bound.
type Bound struct {
	Seqno    int64
	Time     time.Time
	Position logs.Offset
	GTID     string    // as it was typed, if it may be one. Whoever has the logs replaces it by Position and In
	In       *logs.Log // after a reset, the server uses each position again
}

// A Request selects transactions.
type Request struct {
	Node     *node.Sources
	NotIn    *node.Sources   // nil: From and To alone select
	All      []*node.Sources // whose files may fill gaps
	From, To Bound
	Skip     []int64 // the transactions at which earlier replays have stopped
	Progress Progress
	// IncludesRolledBack adds the transactions within the bounds that a vote has rolled back on Node itself. It is for a request without NotIn.
	IncludesRolledBack bool
}

// A Progress is told how many bytes there are to read, and how many were read.
type Progress interface {
	Start(total int64)
	Add(n int64)
}

// errUnrelated is the remedy where the positions of two nodes cannot be compared.
var errUnrelated = errors.New("select the transactions with --from and --to instead of --not-in")

// An Extraction is a selection whose schema changes and conflicts are known.
type Extraction struct {
	files    files
	decoder  *decoder
	lost     *side
	kept     *side // nil without Request.NotIn
	progress Progress

	span
	committed  int64  // transactions after it are withheld
	unsafe     string // why all are withheld, "" if they are not
	fork       *fork  // nil unless the kept side has transactions of its own
	skips      *skips // nil without Request.Skip
	difference int64  // the first seqno at which the caches differ, 0 if they do not
	contained  int64  // the kept side has the transactions up to here, except the rejected ones
	notes      []string
}

// Open makes the selection. The caller closes the result.
func Open(ctx context.Context, r Request) (_ *Extraction, err error) {
	x := &Extraction{decoder: newDecoder(), progress: r.Progress}
	x.decoder.mysql = r.Node.IsMySQL // its schema changes may come without a format description
	defer func() {
		if err != nil {
			x.Close()
		}
	}()
	if x.lost, err = x.newSide(ctx, r.Node, r.All); err != nil {
		return nil, err
	}
	x.lost.changes.isOnlySide = r.NotIn == nil
	if r.IncludesRolledBack {
		x.lost.rejected = slices.Concat(x.lost.rejected, r.Node.RolledBack)
	}
	x.span, x.committed = span{x.lost.nextCached(1), x.lost.received()}, r.Node.Upper
	if r.NotIn != nil {
		if err := x.subtract(ctx, &r); err != nil {
			return nil, err
		}
	} else if x.first == math.MaxInt64 || r.From.Seqno > 0 {
		x.first = max(r.From.Seqno, 1)
	}
	if err := x.survey(ctx, &r); err != nil {
		return x, err
	}

	if len(r.Skip) > 0 {
		x.first = max(x.first, slices.Max(r.Skip))
	}
	if x.fork != nil {
		err = x.prepareFork(ctx)
	}
	if err == nil && len(r.Skip) > 0 {
		err = x.prepareSkips(ctx, r.Skip)
	}
	return x, err
}

// isShared reports whether both nodes have committed a transaction after a vote, or after their histories parted. An IST joins such nodes
// without an error. It remains a write of the kept side, with which others can conflict.
func (x *Extraction) isShared(t *transaction) bool {
	switch {
	case x.lost.isRejected(t.seqno):
		return false
	case t.seqno <= x.contained:
		return true
	case x.difference == 0 || t.seqno <= x.difference:
		return false
	}
	e, isCached := x.lost.node.Index.Find(t.seqno)
	return isCached && x.kept.node.HasCommitted(e)
}

// Close closes the input files.
func (x *Extraction) Close() { x.files.close() }

func (x *Extraction) newSide(ctx context.Context, n *node.Sources, all []*node.Sources) (*side, error) {
	h, err := newHistory(n, all, &x.files, x.decoder)
	return &side{history: h, own: newNodeTables(ctx, n)}, err
}

// subtract starts the selection after the last seqno that both nodes share.
func (x *Extraction) subtract(ctx context.Context, r *Request) (err error) {
	a, b := r.Node, r.NotIn
	switch {
	case !b.HasPosition || b.History.IsZero():
		return fmt.Errorf("%s has no position: %w", b.Name, errUnrelated)
	case a.History != b.History:
		return fmt.Errorf("%s and %s have different cluster UUIDs, so their seqnos do not compare: %w", a.Name, b.Name, errUnrelated)
	}
	if x.kept, err = x.newSide(ctx, b, r.All); err != nil {
		return err
	}
	base := b.Lower
	shared, difference := a.Index.LastShared(b.Index)
	x.difference = difference
	switch {
	case difference > 0 && shared > 0:
		base = min(base, shared)
	case difference > 0:
		base = min(base, x.first-1)
		x.unsafe = "the caches do not reach back to the start of the split brain"
	case a.Forks[b.Name] > 0:
		base = min(base, int64(a.Forks[b.Name])-1)
		x.unsafe = "the caches do not reach back to the start of the split brain"
	case shared == 0:
		x.note("The caches of %s and %s have no seqno in common, so a split brain cannot be excluded.", a.Name, b.Name)
	}
	x.first, x.lost.other, x.lost.shared = base+1, x.kept, base
	x.noteRunningSides()
	if b.Defect != "" {
		x.note("Do not replay on %s before you have read its findings: %s.", b.Name, prose.Clause(b.Defect))
	}
	if len(b.Holes) > 0 {
		x.note("A start of %s loses %s, below its position. Extract them with --from and --to.", b.Name, prose.Places("seqno", b.Holes))
	}
	if err := x.surveyKept(ctx, r); err != nil {
		return err
	}

	// The position of the kept node counts the seqnos that a vote has rolled back, so the selection starts before it.
	x.lost.rejected = lists.Where(a.Rejected, func(seqno uint64) bool { return !slices.Contains(b.Rejected, seqno) })
	if len(x.lost.rejected) > 0 && int64(x.lost.rejected[0]) <= base {
		x.first, x.contained = int64(x.lost.rejected[0]), base
	}
	return nil
}

// surveyKept reads what the kept node has after the shared history.
func (x *Extraction) surveyKept(ctx context.Context, r *Request) error {
	b := r.NotIn
	_, differs := r.Node.Index.FirstDifference(b.Index)
	return x.kept.walk(ctx, x.first, x.kept.received(), func(rec *record) error {
		x.kept.changes.add(rec)
		hasData := rec.first <= b.Upper && (rec.kind == applied || rec.kind == gap)
		switch {
		case !hasData, r.Node.Forks[b.Name] > 0:
		case differs:
			x.fork = &fork{first: x.first}
		case r.From.Seqno == 0:
			x.unsafe = fmt.Sprintf("%s may already have %s; pass --from with the seqno after the position that it reports once it runs",
				b.Name, prose.Range("seqno", b.Lower+1, b.Upper))
		}
		return nil
	})
}

// survey finds the schema changes of the lost side, and applies the bounds.
func (x *Extraction) survey(ctx context.Context, r *Request) error {
	if x.progress != nil {
		x.progress.Start(2 * x.lost.bytes(x.first, x.last))
		x.lost.progress = x.progress.Add
	}
	selected, started := x.span, r.From.Time.IsZero()
	x.lost.onlyStatements = r.From.Time.IsZero() && r.To.Time.IsZero()
	defer func() { x.lost.onlyStatements = false }()
	// The files of the node have the definitions of its position, which may be before the selection.
	err := x.lost.walk(ctx, min(x.first, r.Node.Lower+1), x.last, func(rec *record) error {
		if x.lost.changes.add(rec); rec.kind != applied || rec.first < x.first {
			return nil
		}
		at := time.Unix(int64(rec.transaction.time), 0)
		if started = started || !at.Before(r.From.Time); !started {
			selected.first = rec.first + 1
		}
		if !r.To.Time.IsZero() && at.After(r.To.Time) {
			selected.last = min(selected.last, rec.first-1)
		}
		return nil
	})
	x.first, x.last = max(selected.first, r.From.Seqno), selected.last
	if r.To.Seqno > 0 { // the operator vouches for what the node received and did not commit
		x.last, x.committed = r.To.Seqno, r.To.Seqno
	}
	return err
}

func (x *Extraction) note(format string, args ...any) {
	x.notes = append(x.notes, fmt.Sprintf(format, args...))
}
