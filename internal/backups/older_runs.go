package backups

import (
	"cmp"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
)

const (
	// SmallHistory is the value of Options.ComparedBytes for all commands. Reading it takes seconds.
	SmallHistory = 256 << 20

	// maxOlderRuns is the number of additional runs of one job that are read because of their sizes.
	maxOlderRuns = 4
	// A run has to lose this share of its size, and this many bytes. Dates and counters alone change a compressed file by less.
	minDrop      = 0.0001
	minDropBytes = 128
	// unusualDrop is how many median deviations a drop has to be from the job's median change.
	unusualDrop = 4
)

// A runHistory is the runs of one job, read or not.
type runHistory struct {
	oldestFirst []*item
	olderRuns   int // that were read because of their sizes
}

// nextOlderRuns returns the unread runs that may have data which the newest of their job lacks.
func (f *Folder) nextOlderRuns() (items []*item) {
	for _, h := range f.histories {
		if f.Latest || f.ForRows && h.hasReadDumps() {
			items = append(items, f.olderRunsOf(h)...)
		}
	}

	for _, it := range items {
		it.isNeeded = true
	}
	return items
}

func (h *runHistory) hasReadDumps() bool {
	return slices.ContainsFunc(h.oldestFirst, func(it *item) bool {
		return slices.ContainsFunc(it.found, func(b *Backup) bool { return b.Summary != nil })
	})
}

// olderRunsOf returns all dumps if they are small. Otherwise it returns the oldest, and then each run before a drop in size.
func (f *Folder) olderRunsOf(h *runHistory) []*item {
	runs := lists.Where(h.fullRuns(), func(it *item) bool { return !it.date.IsBefore(f.Baseline) })
	unread := lists.Where(runs, func(it *item) bool { return !it.isOpen })
	if len(unread) == 0 {
		return nil
	}

	var size int64
	for _, it := range unread {
		size += it.size
	}
	if h.hasReadDumps() && f.affords(size) {
		return unread
	}
	if h.hasReadDumps() && (f.Latest || f.ForRestore) && !runs[0].isOpen {
		return runs[:1]
	}

	it := firstBeforeDrop(runs)
	if it == nil || h.olderRuns == maxOlderRuns {
		return nil
	}
	h.olderRuns++
	return []*item{it}
}

// affords reports whether some more stored bytes may be read for a comparison, and counts them.
func (f *Folder) affords(size int64) bool {
	if size > f.ComparedBytes-f.comparedBytes {
		return false
	}
	f.comparedBytes += size
	return true
}

// fullRuns returns the runs whose sizes can be compared, the oldest first.
func (h *runHistory) fullRuns() []*item {
	var sizeOfBase int64
	for _, it := range h.oldestFirst {
		if slices.ContainsFunc(it.found, func(b *Backup) bool { return b.Kind == Full && b.IsGood() }) {
			sizeOfBase = it.size
		}
	}

	return lists.Where(h.oldestFirst, func(it *item) bool {
		// Only its size tells an unopened increment from a full backup. A failed run must not hide the one before it.
		isUseless := it.isOpen && !slices.ContainsFunc(it.found, func(b *Backup) bool { return b.IsGood() && b.Kind != Incremental })
		return !isUseless && it.size > sizeOfBase/2
	})
}

// firstBeforeDrop returns the oldest unopened run after which the job has shrunk, nil if there is none.
func firstBeforeDrop(oldestFirst []*item) *item {
	if len(oldestFirst) < 2 {
		return nil
	}
	newest := oldestFirst[len(oldestFirst)-1]
	changes := sizeChanges(oldestFirst)
	usual, deviation := medianAndDeviation(changes)

	// A decline in many equal steps has no unusual one.
	largest := slices.MaxFunc(oldestFirst, func(a, b *item) int { return cmp.Compare(a.size, b.size) })
	hasDeclined := float64(newest.size) < float64(largest.size)*(1-largeShare)

	// The run before the first drop also has the data that later ones have lost, unless that is newer. So a cleanup
	// that recurs costs one run, and only a much deeper drop another.
	deepest := map[string]float64{} // by schedule
	for i, it := range oldestFirst[:len(changes)] {
		isDrop := changes[i] < min(-minDrop, -minDropBytes/float64(it.size), usual-unusualDrop*deviation, 2*deepest[it.schedule])
		if isDrop {
			deepest[it.schedule] = changes[i]
		}

		startsDecline := hasDeclined && it.size == largest.size && changes[i] < 0
		if (isDrop || startsDecline) && !it.isOpen {
			return it
		}
	}
	return nil
}

// sizeChanges returns by which share the successor of each run but the newest is larger. That is the next run with
// the same schedule, because a weekly one may hold more, or else the newest.
func sizeChanges(oldestFirst []*item) []float64 {
	last := len(oldestFirst) - 1
	changes := make([]float64, last)
	successors := map[string]*item{}
	for i, it := range slices.Backward(oldestFirst) {
		if i < last {
			changes[i] = float64(cmp.Or(successors[it.schedule], oldestFirst[last]).size)/float64(it.size) - 1
		}
		successors[it.schedule] = it
	}
	return changes
}

// medianAndDeviation returns the median, and the median distance from it. Of two middle values it takes the one that makes a drop stand out.
func medianAndDeviation(values []float64) (median, deviation float64) {
	median = slices.Sorted(slices.Values(values))[len(values)/2]
	distances := lists.Map(values, func(value float64) float64 { return math.Abs(value - median) })
	slices.Sort(distances)
	return median, distances[(len(values)-1)/2]
}
