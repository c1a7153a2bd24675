package galera

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// findOverwrites removes from the caches what the tables no longer have, and reports whether there was any.
func (g *comparison) findOverwrites() bool {
	found := map[*model]*overwrite{}
	for _, m := range lists.Where(g.nodes, func(m *model) bool { return m.Overwritten == nil && m.Backup == nil && m.cacheFits() }) {
		if o := g.overwriteOf(m); o != nil {
			found[m] = o
		}
	}
	for _, m := range g.nodes {
		if o := found[m]; o != nil {
			m.forgetLostBranch(o)
		}
	}
	return len(found) > 0
}

// overwriteOf returns nil unless m received an SST as a member of another node's view, and its cache has something else at that view's seqno.
func (g *comparison) overwriteOf(m *model) *overwrite {
	seqno, evidence := m.lastSST()
	for _, o := range g.nodes {
		if found := g.overwriteAt(m, o, seqno, evidence); found != nil {
			return found
		}
	}

	// An IST begins before the view in which the node joins, and an SST in it. The position that an SST logs can be
	// later: that of the view in which a second node joins.
	for _, o := range g.nodes {
		logged := seqno
		seqno := lastDifference(m, o, g.relation(m, o))
		if m.Log.Covers(m.UUID, seqno) && logged < seqno { // the log would show that SST
			continue
		}
		if view := o.viewAt(seqno); view != nil && o.cacheFits() && view.Source.File == o.Cache.File {
			if found := g.overwriteAt(m, o, seqno, m.eventEvidence(seqno)); found != nil {
				return found
			}
		}
	}
	return nil
}

// overwriteAt returns what an SST at a seqno has taken from m, nil unless o is a witness of it.
func (g *comparison) overwriteAt(m, o *model, seqno uint64, evidence []analyze.Evidence) *overwrite {
	first := g.relation(m, o).Diverge
	view := o.viewAt(seqno)
	isAfterFork := first > 0 && view != nil && view.Seqno >= first
	if !isAfterFork || !m.Span.Floor.Reaches(seqno) || !slices.ContainsFunc(view.Members, m.is) {
		return nil
	}
	own, isCached := m.Cache.At(view.Seqno)
	other, isShared := o.Cache.At(view.Seqno)
	if isCached && (own.Type() == galera.WriteSetAction || isShared && own.Digest != other.Digest) {
		return &overwrite{Cached: m.Cache.Tally(first, seqno), Donor: o, Evidence: append(evidence, witnessedView{view, o}.evidence()...)}
	}
	return nil
}

// forgetLostBranch leaves the node with the write sets and views that its tables have.
func (m *model) forgetLostBranch(o *overwrite) {
	first, last := o.Cached.First, o.Cached.Last
	kept := *m.Cache
	kept.Index = kept.Index.Without(func(e galera.Entry) bool { return first <= uint64(e.Seqno) && uint64(e.Seqno) <= last })
	kept.Answers = lists.Where(kept.Answers, func(a galera.Answer) bool { return uint64(a.Seqno) < first })
	m.Overwritten = o
	m.WholeCache = cmp.Or(m.WholeCache, m.Cache)
	m.Cache = &kept
	m.Sightings = lists.Where(m.Sightings, func(s ondisk.Sighting) bool {
		isCachedLater := s.Seqno > last && s.Source.File == kept.File
		donors := o.Donor.viewAt(s.Seqno)
		isDonors := donors != nil && donors.Seqno == s.Seqno && sharesRun(donors.Processes(), s.Processes())
		return s.UUID != m.UUID || s.Seqno < first || isCachedLater || isDonors
	})
}

// keeperOfLostBranch returns a usable node whose tables still have all that the SST has taken from m, nil if there is none.
func (g *comparison) keeperOfLostBranch(m *model) *model {
	lost := m.Overwritten.Cached
	return lists.First(g.usable(), func(o *model) bool {
		if !o.cacheFits() || o.UUID != m.UUID || !o.Span.Floor.Reaches(max(m.formerEnd(), lost.Last)) {
			return false
		}
		equal, different := o.Cache.Index.Compare(m.WholeCache.Index, int64(lost.First), int64(lost.Last))
		return equal > 0 && different == 0
	})
}
