package logs

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Transaction is one event group of a log.
type Transaction struct {
	binlog.Transaction
	Log *Log // nil in the zero value

	database  DatabaseChange
	announced uint64 // see AnnounceUnlogged
}

// StartOffset returns the position of its first event.
func (x Transaction) StartOffset() Offset { return Offset{x.Log.Name, x.Start} }

// EndOffset returns the position after its last event.
func (x Transaction) EndOffset() Offset { return Offset{x.Log.Name, x.End} }

// walk shows the complete transactions of a log to visit, until that returns false.
func (l *Log) walk(ctx context.Context, visit func(Transaction) bool) (ending, error) {
	return l.walkEvents(ctx, func(*binlog.Event) {}, visit)
}

// walkEvents is walk, and shows each event to see first.
func (l *Log) walkEvents(ctx context.Context, see func(*binlog.Event), visit func(Transaction) bool) (ending, error) {
	return l.walkWith(ctx, noBodies, see, visit)
}

func (l *Log) walkWith(ctx context.Context, d depth, see func(*binlog.Event), visit func(Transaction) bool) (ending, error) {
	if err := l.unsupported(); err != nil {
		return ending{}, err
	}

	t := l.newTracker()
	isStopped := false
	s, err := l.events(ctx, d, func(e *binlog.Event) bool {
		see(e)
		isStopped = t.add(e) && !visit(t.end.last)
		return !isStopped
	})
	if err != nil {
		return ending{}, err
	}

	t.end.stop = s
	if !isStopped && s.err == nil {
		l.end = new(t.end)
	}
	return t.end, s.err
}

// Transactions yields those of consecutive logs, from the start of one on. It passes over what cannot be read, which Follow reports.
func (r Run) Transactions(ctx context.Context, first *Log) iter.Seq[Transaction] {
	return func(yield func(Transaction) bool) {
		goesOn := true
		for l := first; l != nil && goesOn; l = r.furthest(ctx, l.number+1) {
			_, _ = l.walk(ctx, func(x Transaction) bool {
				goesOn = yield(x)
				return goesOn
			})
		}
	}
}

// LastTransaction returns the last one of the newest log that has any, even if damage follows it. Its Log is nil if there is none.
func LastTransaction(ctx context.Context, logs []*Log) Transaction {
	newestFirst := func(a, b *Log) int { return cmp.Or(b.Created.Compare(a.Created), cmp.Compare(b.number, a.number)) }
	for _, l := range slices.SortedStableFunc(slices.Values(logs), newestFirst) {
		if last := l.ending(ctx).last; last.Log != nil {
			return last
		}
	}
	return Transaction{}
}

// A DatabaseChange is a statement that creates or drops a database.
type DatabaseChange struct {
	Name      string // "" for any other event
	IsDropped bool
}

func databaseChangeOf(e *binlog.Event) DatabaseChange {
	for _, effect := range slices.Backward(effectsOf(e)) { // CREATE OR REPLACE drops it first
		if effect.IsOfDatabase() && (effect.Kind == ddl.Created || effect.Kind == ddl.Dropped) {
			return DatabaseChange{effect.Table.Database, effect.Kind == ddl.Dropped}
		}
	}
	return DatabaseChange{}
}

// statementIn returns the statement of a query event, also of a compressed one. ok is false for any other event, and for one that controls a transaction.
func statementIn(e *binlog.Event) (s rowlog.Statement, ok bool) {
	if e.Type != binlog.QueryType && e.Type != binlog.QueryCompressedType {
		return s, false
	}

	plain := *e
	if rowlog.Uncompress(&plain) != nil {
		return s, false
	}
	s, err := rowlog.ParseStatement(&plain)
	control, _ := s.Control()
	return s, err == nil && control == rowlog.NoControl
}

func effectsOf(e *binlog.Event) ddl.EffectList {
	s, ok := statementIn(e)
	if !ok {
		return nil
	}
	return ddl.Effects(string(s.Text), s.Database)
}
