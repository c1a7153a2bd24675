package state

import (
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// listingMargin is how long before the facts of a host its files may have been listed, with the difference of the clocks.
const listingMargin = time.Minute

// TableFilesOnlyOn lists a file for each table or view of the applications that m has and other lacks.
func (g *Comparison) TableFilesOnlyOn(m, other *Model) []string {
	// A copy may have been made without the tables, and the releases of MySQL and MariaDB name their files differently.
	hasDefinitions := m.HasSystemFile(".frm") && other.HasSystemFile(".frm")
	hasDictionaries := m.Has(m.Layout.DataFile("mysql.ibd")) && other.Has(other.Layout.DataFile("mysql.ibd"))
	if !hasDefinitions && !hasDictionaries {
		return nil
	}

	return lists.Where(slices.Sorted(maps.Keys(g.Sizes[m])), func(file string) bool {
		_, isShared := g.Sizes[other][file]
		isTable := hasDefinitions && path.Ext(file) == ".frm" || !hasDefinitions && path.Ext(file) == ".ibd"
		if isShared || !isTable {
			return false
		}
		return strings.Count(file, "/") == 1 && ondisk.HoldsRows(file) && !other.BehindLink(file)
	})
}

// LackedBeside returns the files of tables that peer has, and that m is proven to lack although it should have them.
func (g *Comparison) LackedBeside(m, peer *Model) []string {
	files := g.TableFilesOnlyOn(peer, m)
	if len(files) == 0 || !g.wereListedWithOneSchema(m, peer) {
		return nil
	}
	return files
}

// HaveOtherTables reports whether one of two nodes is proven to lack a table of the other.
func (g *Comparison) HaveOtherTables(a, b *Model) bool {
	return len(g.LackedBeside(a, b))+len(g.LackedBeside(b, a)) > 0
}

// wereListedWithOneSchema reports whether the gcaches rule out a schema change between the listings of two nodes, of which one may be down.
// The positions alone do not: a running server advances between the listing of its files and the reading of its position.
func (g *Comparison) wereListedWithOneSchema(a, b *Model) bool {
	if a.UUID != b.UUID || a.IsChangingSchema() || b.IsChangingSchema() || g.Conflict(a, b) {
		return false
	}

	first, last := min(a.Span.Floor.FirstUnproven(), b.Span.Floor.FirstUnproven()), uint64(0)
	for _, m := range []*Model{a, b} {
		if !m.Span.Known || !m.CacheFits() {
			return false
		}
		last = max(last, m.Cache.Last) // a cache is read after the listing

		if m.IsUp() {
			since, isCovered := m.firstSeqnoSince(m.Node.Observed.Facts.ReadAt().Add(-listingMargin))
			if !isCovered || m.Node.Observed.Facts.ReadAt().IsZero() {
				return false
			}
			first = min(first, since)
		}
	}

	// The table of a CREATE TABLE ... SELECT comes in a write set of rows.
	isBetween := func(seqno int64) bool { return seqno >= 0 && uint64(seqno) >= first }
	between := g.Itemise(a, first, last)
	return between.Schema+between.Unknown == 0 && !slices.ContainsFunc(slices.Concat(a.Cache.CreateSelects, b.Cache.CreateSelects), isBetween)
}

// firstSeqnoSince returns the lowest seqno that may have been written at or after a moment, and whether the cache reaches back that far.
func (m *Model) firstSeqnoSince(moment time.Time) (first uint64, isCovered bool) {
	// A cache without writes, as after the SST of an idle cluster, has all that the server has applied since its start.
	if m.Cache.Activity == nil {
		return m.Cache.First, time.Duration(m.Node.Observed.Reply().Uptime)*time.Second > listingMargin
	}

	first = m.Cache.Last + 1
	m.eachCachedWrite(func(seqno uint64, at time.Time) {
		if at.Before(moment) {
			isCovered = true
		} else {
			first = min(first, seqno)
		}
	})
	return first, isCovered
}

// CachedPeriod returns the time between the first and the last write that the node can send as an IST, 0 if that is unknown.
func (m *Model) CachedPeriod() time.Duration {
	if !m.CacheFits() {
		return 0
	}

	var oldest, newest time.Time
	from := m.Serves(m.Cache.Last)
	m.eachCachedWrite(func(seqno uint64, at time.Time) {
		if seqno < from {
			return
		}
		if oldest.IsZero() || at.Before(oldest) {
			oldest = at
		}
		if at.After(newest) {
			newest = at
		}
	})
	return newest.Sub(oldest)
}

// eachCachedWrite visits the write sets in the gapless range of the cache, with the time of their statements.
func (m *Model) eachCachedWrite(visit func(seqno uint64, at time.Time)) {
	if m.Cache.Activity == nil {
		return
	}
	m.Cache.Activity.Each(func(seqno, seconds int64, _ []uint64) {
		if seqno > 0 && uint64(seqno) >= m.Cache.First {
			visit(uint64(seqno), time.Unix(seconds, 0))
		}
	})
}
