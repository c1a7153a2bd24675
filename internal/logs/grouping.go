package logs

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Runs sorts logs into runs, the oldest first. It goes by their first events, and reads a log to its end only where those leave a doubt.
func Runs(ctx context.Context, logs []*Log) (all []Run) {
	byFolder := map[string][]*Log{}
	for _, l := range logs {
		key := l.series + "\x00" + l.job
		byFolder[key] = append(byFolder[key], l)
	}
	for _, folder := range slices.Sorted(maps.Keys(byFolder)) {
		all = append(all, runsInFolder(ctx, byFolder[folder])...)
	}

	// Unrelated servers often have the same log name and ID, and an archive may keep several runs. So a proof decides first,
	// and the newest run before an older one.
	byAge := func(a, b Run) int { return a[0].Created.Compare(b[0].Created) }
	slices.SortStableFunc(all, func(a, b Run) int { return byAge(b, a) })
	all = joinRuns(all, func(a, b Run) bool { return a.fitsWith(ctx, b) && a.touches(ctx, b) })
	all = joinRuns(all, func(a, b Run) bool { return a.fitsWith(ctx, b) })

	slices.SortStableFunc(all, byAge)
	return all
}

func joinRuns(runs []Run, belongTogether func(a, b Run) bool) (joined []Run) {
	for _, r := range runs {
		at := slices.IndexFunc(joined, func(other Run) bool { return belongTogether(r, other) })
		if at < 0 {
			joined = append(joined, r)
		} else {
			joined[at] = sortedByNumber(slices.Concat(joined[at], r))
		}
	}
	return joined
}

func sortedByNumber(logs []*Log) Run {
	return slices.SortedStableFunc(slices.Values(logs), func(a, b *Log) int {
		return cmp.Or(
			cmp.Compare(a.number, b.number),
			rank.Int(a.HasHeader)-rank.Int(b.HasHeader),
			cmp.Compare(a.Size, b.Size),
		)
	})
}

// runsInFolder takes logs with the same name.
func runsInFolder(ctx context.Context, logs []*Log) (all []Run) {
	logs = slices.SortedStableFunc(slices.Values(logs), func(a, b *Log) int {
		return cmp.Or(
			cmp.Compare(a.number, b.number),
			rank.Int(b.HasHeader)-rank.Int(a.HasHeader),
			cmp.Compare(a.StartedAt, b.StartedAt),
			cmp.Compare(a.Path, b.Path),
		)
	})

	for _, l := range logs {
		if at := runOf(ctx, l, all); at >= 0 {
			all[at] = append(all[at], l)
		} else {
			all = append(all, Run{l})
		}
	}

	for i, r := range all {
		all[i] = sortedByNumber(r)
	}
	return all
}

// runOf returns the index of the run that a log belongs to, or -1. No run has a higher number yet.
func runOf(ctx context.Context, l *Log, all []Run) int {
	var possible, adjacent []int
	for i, r := range all {
		last := r.Last()
		if last.number == l.number && (!l.HasHeader || !last.HasHeader || l.IsCopyOf(last)) {
			return i
		}

		// A directory's next log is its server's, even if that has got a new ID, or if the beginning of the log is damaged.
		mayBeOfServer := r.ServerID() == l.ServerID || last.Directory() == l.Directory() || !l.HasHeader || !last.HasHeader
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
				rank.Int(all[a].ServerID() == l.ServerID)-rank.Int(all[b].ServerID() == l.ServerID),
				all[a].Last().Created.Compare(all[b].Last().Created),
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
func (r Run) borders(other Run, visit func(earlier Run, previous, l *Log)) {
	isOwn := map[*Log]bool{}
	for _, l := range r {
		isOwn[l] = true
	}

	both := sortedByNumber(lists.Where(slices.Concat(r, other), func(l *Log) bool { return l.HasHeader }))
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
func (r Run) fitsWith(ctx context.Context, other Run) bool {
	if !r.Last().IsOfSeries(other.Last()) {
		return false
	}

	fits := true
	r.borders(other, func(earlier Run, previous, l *Log) {
		switch {
		case !fits:
		case l.number == previous.number:
			fits = l.IsCopyOf(previous)
		case l.ServerID != previous.ServerID:
			fits = false
		case !previous.mayPrecede(l): // the clock may have been set back
			fits = l.number == previous.number+1 && earlier.furthest(ctx, previous.number).isContinuedBy(ctx, l)
		}
	})
	return fits
}

// touches reports whether two runs that fit have a log in common, or one continues the other.
func (r Run) touches(ctx context.Context, other Run) (touches bool) {
	r.borders(other, func(_ Run, previous, l *Log) { touches = touches || l.number == previous.number })
	r.borders(other, func(earlier Run, previous, l *Log) {
		touches = touches || l.number == previous.number+1 && earlier.furthest(ctx, previous.number).isContinuedBy(ctx, l)
	})
	return touches
}

// isRestartOf reports whether a run is the next one of a server. Nothing in the logs names a host, so this takes the same ID and
// product, a place that suggests it, and that the two did not write at the same time.
func (r Run) isRestartOf(ctx context.Context, earlier Run) bool {
	first, last := r[0], earlier.Last()
	isSameProduct := (first.State == nil) == (last.State == nil)
	if first.Created.IsZero() || first.ServerID != earlier.ServerID() || !isSameProduct {
		return false
	}

	folders := lists.Distinct(earlier, func(l *Log) string { return l.job })
	isBeside := slices.ContainsFunc(r, func(l *Log) bool { return slices.Contains(folders, l.job) })
	if !isBeside && (!r.IsLive() || earlier.IsLive()) {
		return false
	}

	// A new name begins with the first number. Without that log, it is more likely another server's.
	if !first.IsOfSeries(last) && !r.BeginsWithFirstLog() {
		return false
	}
	return !earlier.LastEvent(ctx).After(first.Created)
}
