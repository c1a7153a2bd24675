package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// An SST replaces the tables. If the cluster UUID stays, the provider only truncates the cache at the new position
// (gcache/src/GCache_seqno.cpp seqno_reset), and keeps write sets that the tables no longer have (measured with MariaDB 10.11).

// An overwrite is an SST from another branch of the node's history.
type overwrite struct {
	Cached   ondisk.Tally // the write sets of the lost branch that the cache still has, up to the position of the SST
	Donor    *Model       // a node of the other branch
	Evidence []analyze.Evidence
}

// LastSST returns the position of the node's last full state transfer, 0 if its files show none.
func (m *Model) LastSST() (seqno uint64, evidence []analyze.Evidence) {
	if s := m.Log.LastSST; s != nil && s.UUID == m.UUID && s.Seqno > 0 {
		seqno = uint64(s.Seqno)
		evidence = m.At(s.Span, s.Quote)
	}
	for _, t := range m.Transfers {
		if t.UUID == m.UUID && t.Seqno > int64(seqno) {
			seqno = uint64(t.Seqno)
			evidence = m.Whole(t.File, "the position of a state transfer")
		}
	}
	return seqno, evidence
}

// FormerEnd returns the position that the node had before it was overwritten, 0 if no log shows it.
func (m *Model) FormerEnd() uint64 {
	if s := m.Log.AbortedAhead; s != nil && s.Seqno >= int64(m.Overwritten.Cached.Last) {
		return uint64(s.Seqno)
	}
	return 0
}

// FindOverwrites removes from the caches what the tables no longer have, and reports whether there was any.
func (g *Comparison) FindOverwrites() bool {
	found := map[*Model]*overwrite{}
	for _, m := range lists.Where(g.Nodes, func(m *Model) bool { return m.Overwritten == nil && m.Backup == nil && m.CacheFits() }) {
		if o := g.overwriteOf(m); o != nil {
			found[m] = o
		}
	}
	for _, m := range g.Nodes {
		if o := found[m]; o != nil {
			m.forgetLostBranch(o)
		}
	}
	return len(found) > 0
}

// overwriteOf returns nil unless m received an SST as a member of another node's view, and its cache has something else at that view's seqno.
func (g *Comparison) overwriteOf(m *Model) *overwrite {
	seqno, evidence := m.LastSST()
	for _, o := range g.Nodes {
		if found := g.overwriteAt(m, o, seqno, evidence); found != nil {
			return found
		}
	}

	// An IST begins before the view in which the node joins, and an SST in it. The position that an SST logs can be
	// later: that of the view in which a second node joins.
	for _, o := range g.Nodes {
		logged := seqno
		seqno := lastDifference(m, o, g.Relation(m, o))
		if m.Log.Covers(m.UUID, seqno) && logged < seqno { // the log would show that SST
			continue
		}
		if view := o.ViewAt(seqno); view != nil && o.CacheFits() && view.Source.File == o.Cache.File {
			if found := g.overwriteAt(m, o, seqno, m.EventEvidence(seqno)); found != nil {
				return found
			}
		}
	}
	return nil
}

// overwriteAt returns what an SST at a seqno has taken from m, nil unless o is a witness of it.
func (g *Comparison) overwriteAt(m, o *Model, seqno uint64, evidence []analyze.Evidence) *overwrite {
	first := g.Relation(m, o).Diverge
	view := o.ViewAt(seqno)
	isAfterFork := first > 0 && view != nil && view.Seqno >= first
	if !isAfterFork || !m.Span.Floor.Reaches(seqno) || !slices.ContainsFunc(view.Members, m.Is) {
		return nil
	}
	own, isCached := m.Cache.At(view.Seqno)
	other, isShared := o.Cache.At(view.Seqno)
	if isCached && (own.Type() == galera.WriteSetAction || isShared && own.Digest != other.Digest) {
		return &overwrite{Cached: m.Cache.Tally(first, seqno), Donor: o, Evidence: append(evidence, WitnessedView{view, o}.Evidence()...)}
	}
	return nil
}

// forgetLostBranch leaves the node with the write sets and views that its tables have.
func (m *Model) forgetLostBranch(o *overwrite) {
	first, last := o.Cached.First, o.Cached.Last
	kept := *m.Cache
	kept.Index = kept.Index.Without(func(e galera.Entry) bool { return first <= uint64(e.Seqno) && uint64(e.Seqno) <= last })
	kept.Answers = lists.Where(kept.Answers, func(a galera.Answer) bool { return uint64(a.Seqno) < first })
	m.Overwritten = o
	m.WholeCache = cmp.Or(m.WholeCache, m.Cache)
	m.Cache = &kept
	m.Sightings = lists.Where(m.Sightings, func(s ondisk.Sighting) bool {
		isCachedLater := s.Seqno > last && s.Source.File == kept.File
		donors := o.Donor.ViewAt(s.Seqno)
		isDonors := donors != nil && donors.Seqno == s.Seqno && SharesRun(donors.Processes(), s.Processes())
		return s.UUID != m.UUID || s.Seqno < first || isCachedLater || isDonors
	})
}

// KeeperOfLostBranch returns a usable node whose tables still have all that the SST has taken from m, nil if there is none.
func (g *Comparison) KeeperOfLostBranch(m *Model) *Model {
	lost := m.Overwritten.Cached
	return lists.First(g.Usable(), func(o *Model) bool {
		if !o.CacheFits() || o.UUID != m.UUID || !o.Span.Floor.Reaches(max(m.FormerEnd(), lost.Last)) {
			return false
		}
		equal, different := o.Cache.Index.Compare(m.WholeCache.Index, int64(lost.First), int64(lost.Last))
		return equal > 0 && different == 0
	})
}
