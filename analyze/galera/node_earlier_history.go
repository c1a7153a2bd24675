package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A node that joins a new cluster UUID can keep write sets of the old one in its gcache. Only the preamble and the views name a
// history, so a scan takes them for the newest write sets of the new one (measured with MariaDB 11.8).

// forgetEarlierHistory removes them from the cache. The checks for overwritten nodes decide whether any of them was lost.
func (m *model) forgetEarlierHistory() {
	first, isFound := earlierHistoryStart(m.Cache)
	if !isFound {
		return
	}

	kept := *m.Cache
	kept.Index = kept.Index.Without(func(e galera.Entry) bool { return e.Seqno >= first })
	kept.Answers = lists.Where(kept.Answers, func(a galera.Answer) bool { return a.Seqno < first })
	kept.First, kept.Last = 0, 0 // the provider recovers only the last range
	if kept.Index.Len() == 0 {
		kept.Activity = nil
	}

	m.WholeCache, m.Cache = m.Cache, &kept
}

// earlierHistoryStart returns the start of the last gapless range of a cache, if all views in that range have another cluster UUID.
func earlierHistoryStart(c *ondisk.Cache) (seqno int64, ok bool) {
	if c == nil || c.Last == 0 || c.UUID.IsZero() {
		return 0, false
	}

	// A plan can name a history that had the zero UUID, and keeps its seqnos.
	mayBePresent := func(view galera.Change) bool { return view.Group == c.UUID || view.Group.IsZero() }
	views := lists.Where(c.Changes, func(view galera.Change) bool { return view.Seqno >= int64(c.First) })
	return int64(c.First), len(views) > 0 && !slices.ContainsFunc(views, mayBePresent)
}
