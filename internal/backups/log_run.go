package backups

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A logRun is the logs that one server has written under one name, without a reset. They are in the order of their numbers,
// and those with the same number are copies of each other.
type logRun []*Log

// last returns any copy of the last log.
func (r logRun) last() *Log { return r[len(r)-1] }

func (r logRun) has(name string) bool {
	return slices.ContainsFunc(r, func(l *Log) bool { return l.Name == name })
}

func (r logRun) isLive() bool {
	return slices.ContainsFunc(r, func(l *Log) bool { return !l.isArchived })
}

func (r logRun) serverID() uint32 {
	for _, l := range slices.Backward(r) {
		if l.hasHeader {
			return l.serverID
		}
	}
	return 0
}

func compareNumber(l *Log, number int64) int { return cmp.Compare(l.number, number) }

// copiesOf returns the copies of the log with a number.
func (r logRun) copiesOf(number int64) logRun {
	from, _ := slices.BinarySearchFunc(r, number, compareNumber)
	to, _ := slices.BinarySearchFunc(r, number+1, compareNumber)
	return r[from:to:to]
}

// furthest is the choice among copies for all commands. It returns the one that reaches furthest, nil if the run lacks that log.
func (r logRun) furthest(ctx context.Context, number int64) *Log {
	copies := r.copiesOf(number)
	if len(copies) <= 1 {
		return cmp.Or(copies...)
	}

	// The order spares the reading of most copies. Among equal ones it prefers a file that no server writes to.
	copies = slices.SortedStableFunc(slices.Values(copies), func(a, b *Log) int {
		return cmp.Or(
			cmp.Compare(len(a.compressions), len(b.compressions)),
			cmp.Compare(b.storedSize, a.storedSize),
			rank.Int(b.isArchived)-rank.Int(a.isArchived),
			cmp.Compare(b.Path, a.Path),
		)
	})

	best := copies[0]
	for _, l := range copies[1:] {
		reached := best.ending(ctx)
		if reached.isClosed && reached.isIntact() {
			break
		}

		isShorter := l.storedSize < reached.offset || l.storedSize == reached.offset && reached.isIntact() && !reached.isInUse
		if len(l.compressions) == 0 && isShorter {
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

// named returns the furthest copy of a log, nil if the run lacks it.
func (r logRun) named(ctx context.Context, name string) *Log {
	if l := lists.First(r, func(l *Log) bool { return l.Name == name }); l != nil {
		return r.furthest(ctx, l.number)
	}
	return nil
}

// from yields the furthest copy of each log from a number on. A copy is chosen only when its turn has come.
func (r logRun) from(ctx context.Context, number int64) iter.Seq[*Log] {
	return func(yield func(*Log) bool) {
		for i, l := range r {
			isNew := i == 0 || l.number != r[i-1].number
			if isNew && l.number >= number && !yield(r.furthest(ctx, l.number)) {
				return
			}
		}
	}
}

// lastEvent returns the time up to which the run is known to have lasted.
func (r logRun) lastEvent(ctx context.Context) time.Time {
	l := r.furthest(ctx, r.last().number)
	return cmp.Or(l.ending(ctx).lastEvent, l.Created)
}

// written returns the logs that have a transaction.
func (r logRun) written() logRun {
	return lists.Where(r, func(l *Log) bool { return l.firstAuthor != 0 })
}

// isReplica reports whether the last log with a transaction begins with one of another server.
func (r logRun) isReplica() bool {
	written := r.written()
	return len(written) > 0 && written.last().firstAuthor != written.last().serverID
}

// A logEnd is how far the transactions of a run go.
type logEnd struct {
	reach    reach
	gtid     string    // of the last transaction, "" if it is not known
	time     time.Time // of that
	at       Offset    // its end
	isIntact bool
}

// end reads the last log that has a transaction.
func (r logRun) end(ctx context.Context) logEnd {
	number := r.last().number
	if written := r.written(); len(written) > 0 {
		number = written.last().number
	}
	l := r.furthest(ctx, number)
	how := l.ending(ctx)

	end := logEnd{reach: reachOf(how.state, how.set), time: how.last.Time, at: Offset{l.Name, how.last.End}}
	end.isIntact = how.isIntact() && r.last().hasHeader
	if how.last.End > 0 { // the set of a log that has tagged GTIDs is not read
		end.reach.add(how.last)
	}

	later := reachOf(r.last().before, r.last().previous)
	if !later.exceeds(end.reach) {
		end.gtid = how.last.GTIDText()
		return end
	}
	for key, number := range later { // a log is missing
		end.reach[key] = number
	}
	return end
}
