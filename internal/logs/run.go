package logs

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Run is the logs that one server has written under one name, without a reset. They are in the order of their numbers,
// and those with the same number are copies of each other.
type Run []*Log

// Last returns any copy of the last log.
func (r Run) Last() *Log { return r[len(r)-1] }

// Has reports whether a log has that name.
func (r Run) Has(name string) bool {
	return slices.ContainsFunc(r, func(l *Log) bool { return l.Name == name })
}

// IsLive reports whether one of the logs is in a data directory.
func (r Run) IsLive() bool {
	return slices.ContainsFunc(r, func(l *Log) bool { return !l.IsArchived })
}

// ServerID returns that of the last readable log, 0 if there is none.
func (r Run) ServerID() uint32 {
	for _, l := range slices.Backward(r) {
		if l.HasHeader {
			return l.ServerID
		}
	}
	return 0
}

func compareNumber(l *Log, number int64) int { return cmp.Compare(l.number, number) }

// BeginsWithFirstLog reports whether the run has the log that a new server or a reset begins with.
func (r Run) BeginsWithFirstLog() bool { return r[0].number == r[0].format.firstNumber }

// GoesBeyond reports whether the run has a log with a higher number than that of a position.
func (r Run) GoesBeyond(o Offset) bool {
	_, number := splitName(o.Log)
	return r.Last().number > number
}

// LacksClosedLog reports whether a whole log lies between the run and a later position.
func (r Run) LacksClosedLog(o Offset) bool {
	_, number := splitName(o.Log)
	return number > r.Last().number+1
}

// Encloses reports whether the run has the log of a position. If that is the last, its file must reach so far.
func (r Run) Encloses(o Offset) bool {
	return r.Has(o.Log) && (r.Last().Name != o.Log || o.Bytes <= r.Last().Size)
}

// NextBegun returns the first log with a higher number that is not older, nil if there is none.
func (r Run) NextBegun(l *Log) *Log {
	return lists.First(r, func(other *Log) bool { return other.number > l.number && !other.Created.Before(l.Created) })
}

// CopiesOf returns all logs with the number of one.
func (r Run) CopiesOf(l *Log) Run { return r.copiesOf(l.number) }

// copiesOf returns the copies of the log with a number.
func (r Run) copiesOf(number int64) Run {
	from, _ := slices.BinarySearchFunc(r, number, compareNumber)
	to, _ := slices.BinarySearchFunc(r, number+1, compareNumber)
	return r[from:to:to]
}

// furthest is the choice among copies for all commands. It returns the one that reaches furthest, nil if the run lacks that log.
func (r Run) furthest(ctx context.Context, number int64) *Log {
	copies := r.copiesOf(number)
	if len(copies) <= 1 {
		return cmp.Or(copies...)
	}

	// The order spares the reading of most copies. Among equal ones it prefers a file that no server writes to.
	copies = slices.SortedStableFunc(slices.Values(copies), func(a, b *Log) int {
		return cmp.Or(
			cmp.Compare(len(a.Compressions), len(b.Compressions)),
			cmp.Compare(b.Size, a.Size),
			rank.Int(b.IsArchived)-rank.Int(a.IsArchived),
			cmp.Compare(b.Path, a.Path),
		)
	})

	best := copies[0]
	for _, l := range copies[1:] {
		reached := best.ending(ctx)
		if reached.isClosed && reached.isIntact() {
			break
		}

		isShorter := l.Size < reached.offset || l.Size == reached.offset && reached.isIntact() && !reached.isInUse
		if len(l.Compressions) == 0 && isShorter {
			continue
		}
		if compareEndings(l.ending(ctx), reached) > 0 {
			best = l
		}
	}
	return best
}

// compareEndings orders two copies of a log. Of equally long ones, one that its server has recovered is known to be whole.
func compareEndings(a, b *ending) int {
	return cmp.Or(
		cmp.Compare(a.offset, b.offset),
		rank.Int(a.isIntact())-rank.Int(b.isIntact()),
		rank.Int(b.isInUse)-rank.Int(a.isInUse),
	)
}

// Named returns the furthest copy of a log, nil if the run lacks it.
func (r Run) Named(ctx context.Context, name string) *Log {
	if l := lists.First(r, func(l *Log) bool { return l.Name == name }); l != nil {
		return r.furthest(ctx, l.number)
	}
	return nil
}

// All yields the furthest copy of each log.
func (r Run) All(ctx context.Context) iter.Seq[*Log] { return r.from(ctx, 0) }

// From is All, without the logs before one.
func (r Run) From(ctx context.Context, first *Log) iter.Seq[*Log] { return r.from(ctx, first.number) }

// from yields the furthest copy of each log from a number on. A copy is chosen only when its turn has come.
func (r Run) from(ctx context.Context, number int64) iter.Seq[*Log] {
	return func(yield func(*Log) bool) {
		for i, l := range r {
			isNew := i == 0 || l.number != r[i-1].number
			if isNew && l.number >= number && !yield(r.furthest(ctx, l.number)) {
				return
			}
		}
	}
}

// LastEvent returns the time up to which the run is known to have lasted.
func (r Run) LastEvent(ctx context.Context) time.Time {
	l := r.furthest(ctx, r.Last().number)
	return cmp.Or(l.ending(ctx).lastEvent, l.Created)
}

// Written returns the logs that have a transaction.
func (r Run) Written() Run {
	return lists.Where(r, func(l *Log) bool { return l.firstAuthor != 0 })
}

// IsReplica reports whether the last log with a transaction begins with one of another server.
func (r Run) IsReplica() bool {
	written := r.Written()
	return len(written) > 0 && written.Last().firstAuthor != written.Last().ServerID
}

// A RunEnd is how far the transactions of a run go.
type RunEnd struct {
	Reach    Reach
	GTID     string    // of the last transaction, "" if it is not known
	Time     time.Time // of that
	At       Offset    // its end
	IsIntact bool
}

// End reads the last log that has a transaction.
func (r Run) End(ctx context.Context) RunEnd {
	number := r.Last().number
	if written := r.Written(); len(written) > 0 {
		number = written.Last().number
	}
	l := r.furthest(ctx, number)
	how := l.ending(ctx)

	end := RunEnd{Reach: ReachOf(how.state, how.set), Time: how.last.Time, At: Offset{l.Name, how.last.End}}
	end.IsIntact = how.isIntact() && r.Last().HasHeader
	if how.last.End > 0 { // the set of a log that has tagged GTIDs is not read
		end.Reach.add(how.last)
	}

	later := ReachOf(r.Last().State, r.Last().Set)
	if !later.Exceeds(end.Reach) {
		end.GTID = how.last.GTIDText()
		return end
	}
	for key, number := range later { // a log is missing
		end.Reach[key] = number
	}
	return end
}

// Describe names the logs and their server.
func (r Run) Describe() string {
	return r[0].Name + prose.If(r.IsSeveral(), " to %s", r.Last().Name) + prose.If(r.ServerID() > 0, " of server_id %d", r.ServerID())
}

// IsSeveral reports whether the run has more than the copies of one log.
func (r Run) IsSeveral() bool { return r[0].Name != r.Last().Name }
