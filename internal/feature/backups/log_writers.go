package backups

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// A writer is the logs of one server, by their name and its server_id, in the order of their numbers.
type writer []*Log

// writersOf sorts logs by server. Unrelated servers often have the same name and ID, so the logs of two folders are joined only if they fit together.
func writersOf(logs []*Log) (all []writer) {
	byFolder := map[string][]*Log{}
	byDirectory := groupBy(logs, (*Log).Directory)
	for _, dir := range slices.Sorted(maps.Keys(byDirectory)) {
		byFolder[withoutRun(dir)] = append(byFolder[withoutRun(dir)], byDirectory[dir]...)
	}

	for _, folder := range slices.Sorted(maps.Keys(byFolder)) {
		for _, w := range writersInFolder(byFolder[folder]) {
			if at := slices.IndexFunc(all, w.fitsWith); at >= 0 {
				all[at] = sortedByNumber(slices.Concat(all[at], w))
			} else {
				all = append(all, w)
			}
		}
	}
	return all
}

// fitsWith reports whether one server can have written the logs of two folders.
func (w writer) fitsWith(other writer) bool {
	if !w.last().IsOfSeries(other.last()) {
		return false
	}
	isOwn := map[*Log]bool{}
	for _, l := range w {
		isOwn[l] = true
	}

	fits := true
	both := sortedByNumber(lists.Where(slices.Concat(w, other), func(l *Log) bool { return !l.Created.IsZero() }))
	for i := 1; i < len(both); i++ {
		switch previous, l := both[i-1], both[i]; {
		case isOwn[previous] == isOwn[l]:
		case l.number == previous.number:
			fits = fits && l.isCopyOf(previous)
		default:
			fits = fits && l.serverID == previous.serverID && !l.Created.Before(previous.Created)
		}
	}
	return fits
}

func sortedByNumber(logs []*Log) []*Log {
	return slices.SortedStableFunc(slices.Values(logs), func(a, b *Log) int {
		return cmp.Or(cmp.Compare(a.series, b.series), cmp.Compare(a.number, b.number), cmp.Compare(a.storedSize, b.storedSize))
	})
}

func writersInFolder(logs []*Log) (all []writer) {
	logs = sortedByNumber(logs)
	for _, l := range logs {
		// A folder's next log is its server's, even if that has got a new ID, or if the beginning of the log is damaged.
		at := slices.IndexFunc(all, func(w writer) bool {
			return l.IsOfSeries(w.last()) && !l.Created.IsZero() && w.serverID() == l.serverID
		})
		if at < 0 {
			at = slices.IndexFunc(all, func(w writer) bool { return l.Follows(w.last()) && l.Directory() == w.last().Directory() })
		}
		if at < 0 && l.Created.IsZero() {
			at = slices.IndexFunc(all, func(w writer) bool { return l.IsOfSeries(w.last()) })
		}

		if at < 0 {
			all = append(all, writer{l})
		} else {
			all[at] = append(all[at], l)
		}
	}
	return all
}

func (w writer) last() *Log { return w[len(w)-1] }

func (w writer) serverID() uint32 {
	for _, l := range slices.Backward(w) {
		if !l.Created.IsZero() {
			return l.serverID
		}
	}
	return 0
}

func (w writer) from(first *Log) []*Log {
	return lists.Where(w, func(l *Log) bool { return l.number >= first.number })
}

func (w writer) has(name string) bool {
	return slices.ContainsFunc(w, func(l *Log) bool { return l.Name == name })
}

// isReplica reports whether the last log with a transaction begins with one of another server.
func (w writer) isReplica() bool {
	written := writer(lists.Where(w, func(l *Log) bool { return l.firstAuthor != 0 }))
	return len(written) > 0 && written.last().firstAuthor != written.last().serverID
}

// A logEnd is how far the logs of a writer go.
type logEnd struct {
	reach    reach
	gtid     string    // of the last transaction, "" if it is not known
	time     time.Time // of that
	isIntact bool
}

// end reads the last log that has a transaction.
func (w writer) end(ctx context.Context) logEnd {
	l := w.last()
	if written := writer(lists.Where(w, func(l *Log) bool { return l.firstAuthor != 0 })); len(written) > 0 {
		l = written.last()
	}

	end := logEnd{reach: reachOf(l.before, l.previous)}
	var last transaction
	how, err := l.walk(ctx, func(x transaction) bool {
		end.reach.add(x)
		last = x
		return true
	})
	endsEarly := how.isDamaged || how.isTruncated || how.isEncrypted
	end.isIntact = err == nil && !endsEarly && !w.last().Created.IsZero()
	end.time = last.time

	switch later := reachOf(w.last().before, w.last().previous); {
	case later.exceeds(end.reach): // a log is missing
		maps.Copy(end.reach, later)
	case last.hasGTID:
		end.gtid = last.gtid.String()
	case last.source.UUID != "":
		end.gtid = last.source.String()
	}
	return end
}
