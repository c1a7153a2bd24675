package backups

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// runsOf sorts logs into runs, the oldest first. It goes by their first events, and reads a log to its end only where those leave a doubt.
func runsOf(ctx context.Context, logs []*Log) (all []logRun) {
	byFolder := groupBy(logs, func(l *Log) string { return l.series + "\x00" + l.folder() })
	for _, folder := range slices.Sorted(maps.Keys(byFolder)) {
		all = append(all, runsInFolder(ctx, byFolder[folder])...)
	}

	// Unrelated servers often have the same log name and ID, and an archive may keep several runs. So a proof decides first,
	// and the newest run before an older one.
	byAge := func(a, b logRun) int { return a[0].Created.Compare(b[0].Created) }
	slices.SortStableFunc(all, func(a, b logRun) int { return byAge(b, a) })
	all = joinRuns(all, func(a, b logRun) bool { return a.fitsWith(ctx, b) && a.touches(ctx, b) })
	all = joinRuns(all, func(a, b logRun) bool { return a.fitsWith(ctx, b) })

	slices.SortStableFunc(all, byAge)
	return all
}

func joinRuns(runs []logRun, belongTogether func(a, b logRun) bool) (joined []logRun) {
	for _, r := range runs {
		at := slices.IndexFunc(joined, func(other logRun) bool { return belongTogether(r, other) })
		if at < 0 {
			joined = append(joined, r)
		} else {
			joined[at] = sortedByNumber(slices.Concat(joined[at], r))
		}
	}
	return joined
}

// folder is the same for the directories of a job that differ in a date.
func (l *Log) folder() string {
	if l.undatedDirectory == "" {
		l.undatedDirectory = withoutRun(path.Dir(l.Place))
	}
	return l.undatedDirectory
}

func sortedByNumber(logs []*Log) logRun {
	return slices.SortedStableFunc(slices.Values(logs), func(a, b *Log) int {
		return cmp.Or(
			cmp.Compare(a.number, b.number),
			rank.Int(a.hasHeader)-rank.Int(b.hasHeader),
			cmp.Compare(a.storedSize, b.storedSize),
		)
	})
}

// runsInFolder takes logs with the same name.
func runsInFolder(ctx context.Context, logs []*Log) (all []logRun) {
	logs = slices.SortedStableFunc(slices.Values(logs), func(a, b *Log) int {
		return cmp.Or(
			cmp.Compare(a.number, b.number),
			rank.Int(b.hasHeader)-rank.Int(a.hasHeader),
			cmp.Compare(a.startedAt, b.startedAt),
			cmp.Compare(a.Path, b.Path),
		)
	})

	for _, l := range logs {
		if at := runOf(ctx, l, all); at >= 0 {
			all[at] = append(all[at], l)
		} else {
			all = append(all, logRun{l})
		}
	}

	for i, r := range all {
		all[i] = sortedByNumber(r)
	}
	return all
}

// runOf returns the index of the run that a log belongs to, or -1. No run has a higher number yet.
func runOf(ctx context.Context, l *Log, all []logRun) int {
	var possible, adjacent []int
	for i, r := range all {
		last := r.last()
		if last.number == l.number && (!l.hasHeader || !last.hasHeader || l.isCopyOf(last)) {
			return i
		}

		// A directory's next log is its server's, even if that has got a new ID, or if the beginning of the log is damaged.
		mayBeOfServer := r.serverID() == l.serverID || last.Directory() == l.Directory() || !l.hasHeader || !last.hasHeader
		if last.number < l.number && mayBeOfServer && last.mayPrecede(l) {
			possible = append(possible, i)
		}
		if last.number+1 == l.number {
			adjacent = append(adjacent, i)
		}
	}

	latest := -1
	if len(possible) > 0 {
		latest = slices.MaxFunc(possible, func(a, b int) int {
			return cmp.Or(
				rank.Int(all[a].serverID() == l.serverID)-rank.Int(all[b].serverID() == l.serverID),
				all[a].last().Created.Compare(all[b].last().Created),
			)
		})
	}
	if len(adjacent) == 1 && adjacent[0] == latest {
		return latest
	}

	for _, i := range adjacent {
		if all[i].furthest(ctx, l.number-1).isContinuedBy(ctx, l) {
			return i
		}
	}
	return latest
}

// borders calls visit with the neighbours in the common order of two runs that are of different ones.
func (r logRun) borders(other logRun, visit func(earlier logRun, previous, l *Log)) {
	isOwn := map[*Log]bool{}
	for _, l := range r {
		isOwn[l] = true
	}

	both := sortedByNumber(lists.Where(slices.Concat(r, other), func(l *Log) bool { return l.hasHeader }))
	for i := 1; i < len(both); i++ {
		switch previous, l := both[i-1], both[i]; {
		case isOwn[previous] == isOwn[l]:
		case isOwn[previous]:
			visit(r, previous, l)
		default:
			visit(other, previous, l)
		}
	}
}

// fitsWith reports whether the logs of two runs can be parts of one.
func (r logRun) fitsWith(ctx context.Context, other logRun) bool {
	if !r.last().IsOfSeries(other.last()) {
		return false
	}

	fits := true
	r.borders(other, func(earlier logRun, previous, l *Log) {
		switch {
		case !fits:
		case l.number == previous.number:
			fits = l.isCopyOf(previous)
		case l.serverID != previous.serverID:
			fits = false
		case !previous.mayPrecede(l): // the clock may have been set back
			fits = l.number == previous.number+1 && earlier.furthest(ctx, previous.number).isContinuedBy(ctx, l)
		}
	})
	return fits
}

// touches reports whether two runs that fit have a log in common, or one continues the other.
func (r logRun) touches(ctx context.Context, other logRun) (touches bool) {
	r.borders(other, func(_ logRun, previous, l *Log) { touches = touches || l.number == previous.number })
	r.borders(other, func(earlier logRun, previous, l *Log) {
		touches = touches || l.number == previous.number+1 && earlier.furthest(ctx, previous.number).isContinuedBy(ctx, l)
	})
	return touches
}

// isRestartOf reports whether a run is the next one of a server. Nothing in the logs names a host, so this takes the same ID and
// product, a place that suggests it, and that the two did not write at the same time.
func (r logRun) isRestartOf(ctx context.Context, earlier logRun) bool {
	first, last := r[0], earlier.last()
	isSameProduct := (first.before == nil) == (last.before == nil)
	if first.Created.IsZero() || first.serverID != earlier.serverID() || !isSameProduct {
		return false
	}

	folders := lists.Distinct(earlier, (*Log).folder)
	isBeside := slices.ContainsFunc(r, func(l *Log) bool { return slices.Contains(folders, l.folder()) })
	if !isBeside && (!r.isLive() || earlier.isLive()) {
		return false
	}

	// A new name begins with the number 1. Without that log, it is more likely another server's.
	if !first.IsOfSeries(last) && first.number != 1 {
		return false
	}
	return !earlier.lastEvent(ctx).After(first.Created)
}

// A Stretch is logs with consecutive numbers.
type Stretch struct {
	First, Last *Log
	Count       int
}

// Stretches groups the archived logs by run and number.
func (f *Folder) Stretches(ctx context.Context) (stretches []Stretch) {
	for _, r := range runsOf(ctx, f.Logs) {
		stretches = append(stretches, Stretch{First: r[0], Last: r[0], Count: 1})
		for _, l := range r {
			switch s := &stretches[len(stretches)-1]; {
			case l.number > s.Last.number+1:
				stretches = append(stretches, Stretch{First: l, Last: l, Count: 1})
			case l.number > s.Last.number:
				s.Last = l
				s.Count++
			}
		}
	}
	return stretches
}

// End returns the last moment that the stretch is known to cover, without reading a log.
func (s Stretch) End() time.Time {
	if s.Last.end == nil {
		return s.Last.Created
	}
	return laterOf(s.Last.Created, s.Last.end.last.Time)
}

// Has reports whether a log is one of the stretch.
func (s Stretch) Has(l *Log) bool {
	isInRange := s.First.number <= l.number && l.number <= s.Last.number
	isOfItsTime := s.First.mayPrecede(l) && (l.mayPrecede(s.Last) || l.isCopyOf(s.Last))
	return l.IsOfSeries(s.First) && isInRange && isOfItsTime
}
