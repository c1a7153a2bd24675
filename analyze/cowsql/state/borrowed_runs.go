package state

import (
	"path"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/parse/cowsql/overlay"
)

// borrowRuns fills the gaps of a log after an index with the entries that other directories of the same history have.
func (m *Model) borrowRuns(log *overlay.Log, h *ondisk.History, donors []*Model, database string, after uint64) error {
	readOwn := log.Read
	holders := map[string]*Model{}
	log.Read = func(file string, page overlay.Page, content []byte) error {
		if holder := holders[file]; holder != nil {
			return holder.readPage(path.Base(file), page, content)
		}
		return readOwn(file, page, content)
	}

	for i, donor := range donors {
		if donor.Kept || hasPartialFrames(donor.Log) || !m.sharesHistory(h, donor) {
			continue
		}

		last := m.lastIndexFrom(h, donor)
		for _, offered := range donor.runsOf(donor.Log) {
			for at := 0; at < len(log.Runs); at++ {
				run, ok := partBefore(log.Runs, at, offered, after)
				if !ok || run.Last() > last {
					continue
				}

				var err error
				if run.Transactions, err = donor.transactionsOf(ondisk.Stretch(run.Stretch), database); err != nil {
					return err
				}
				run.File = path.Join(strconv.Itoa(i), run.File)
				holders[run.File] = donor

				// The donor's last entries may be of a leader that lost them, so the next own run stays unproven even if it is adjacent.
				log.Runs = slices.Insert(log.Runs, at, run)
				at++
			}
		}
	}
	return nil
}

// partBefore returns the entries of an offered run that are missing before one of some runs. ok is false if there are none,
// or if their terms do not fit between their neighbours: terms never decrease in one history (the Raft paper, 5.3).
func partBefore(runs []overlay.Run, at int, offered overlay.Run, after uint64) (part overlay.Run, ok bool) {
	hasIndexes := func(r overlay.Run) bool { return r.First > 0 && !r.IsUnproven }
	termAt := func(r overlay.Run, index uint64) uint64 { return ondisk.Stretch(r.Stretch).At(index).Term }

	next, earlierTerm := runs[at], uint64(0)
	if at > 0 {
		if !hasIndexes(runs[at-1]) {
			return part, false
		}
		after = runs[at-1].Last()
		earlierTerm = termAt(runs[at-1], after)
	}
	if !hasIndexes(offered) || !hasIndexes(next) {
		return part, false
	}

	first, last := max(offered.First, after+1), min(offered.Last(), next.First-1)
	if first > last || termAt(offered, first) < earlierTerm || termAt(offered, last) > termAt(next, next.First) {
		return part, false
	}

	part = offered
	part.First, part.From = first, offered.From+int(first-offered.First)
	part.To = part.From + int(last-first) + 1
	part.Follows = at > 0 && first == after+1
	return part, true
}
