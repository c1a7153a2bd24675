package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"

	"github.com/lastwrite/lastwrite/analyze/rank"
)

// A TID counts the commits of one life of a table. A table that leaves the cluster and is added again may have been
// recreated, imported or altered meanwhile, and its files replace those of all members. ALTER CLUSTER DROP and ADD
// each raise cluster_epoch by one (src/searchdreplication.cpp ClusterAlterDrop, ClusterAlterAdd).

// mayBeReplaced reports whether two members of one history may have different lives of a table. Their TIDs and their binlog
// records then prove nothing, and cluster_epoch, the seqnos and the write sets order them.
func mayBeReplaced(a, b *Member, name string) bool {
	if orderWithoutEpoch(a, b) != 0 {
		return slices.Contains(a.tablesAlteredAfter(b), name) || slices.Contains(b.tablesAlteredAfter(a), name)
	}
	if a.Entry == nil || b.Entry == nil || a.UUID != b.UUID {
		return false
	}
	if haveOtherFiles(a, b) {
		return mayBeReplacedByFiles(a, b, name)
	}

	earlier, later := a, b
	if a.Entry.Epoch > b.Entry.Epoch {
		earlier, later = b, a
	}
	if earlier.Entry.Epoch == 0 || later.Entry.Epoch-earlier.Entry.Epoch < 2 {
		return false
	}
	return !later.keptTableSince(earlier, name)
}

// orderWithoutEpoch replaces the comparison of cluster_epoch where manticore.json has lost it. The later member
// has applied an ALTER CLUSTER after the last seqno of the other one. The result is 0 if no cache shows that.
func orderWithoutEpoch(a, b *Member) int {
	if a.UUID != b.UUID || !a.hasLostRevision() && !b.hasLostRevision() {
		return 0
	}
	return rank.Int(len(a.tablesAlteredAfter(b)) > 0) - rank.Int(len(b.tablesAlteredAfter(a)) > 0)
}

// hasLostRevision reports whether manticore.json is damaged before it, or an upgrade to 32 has dropped cluster_epoch.
func (m *Member) hasLostRevision() bool {
	return m.Revision().IsZero() && (m.Host.Broken() || m.Host.Server.Version.AtLeast(ondisk.HasFilesSeqno))
}

func (m *Member) tablesAlteredAfter(o *Member) (names []string) {
	since, isKnown := o.LastSeqno()
	applied, isExact := m.Exact(false)
	hasOwnCache := m.Cache != nil && m.Cache.UUID == m.UUID && m.Cache.WriteSets != nil
	if !isKnown || !isExact || !hasOwnCache {
		return nil
	}

	for name, seqno := range m.Cache.WriteSets.LastAlter {
		if _, isOwn := m.Cache.Own.Find(seqno); isOwn && since < seqno && seqno <= applied {
			names = append(names, name)
		}
	}
	return names
}

// HasEarlierLife reports whether the higher TID of a member that is behind belongs to a table that the other one has replaced.
func (c *comparison) HasEarlierLife(m, o *Member, name string) bool {
	r := c.Relate(m, o)
	return r.OK && r.Order < 0 && m.Host.Held(name) > o.Host.Held(name) && mayBeReplaced(m, o, name)
}

// HasReplacedTable reports whether the sums of the TIDs of two members are not comparable.
func HasReplacedTable(a, b *Member) bool {
	return slices.ContainsFunc(a.Tables, func(name string) bool { return mayBeReplaced(a, b, name) })
}

// keptTableSince reports whether the member's cache has each ALTER CLUSTER since the epoch of another member, and none names a table.
func (m *Member) keptTableSince(earlier *Member, name string) bool {
	last, isKnown := earlier.LastSeqno()
	if !isKnown || m.Cache == nil || m.Cache.WriteSets == nil {
		return false
	}

	// Each of these statements must have been decoded. Several that name one table leave that open.
	var seqnos []int64
	for _, seqno := range m.Cache.WriteSets.LastAlter {
		if _, isOwn := m.Cache.Own.Find(seqno); isOwn && seqno > last && !slices.Contains(seqnos, seqno) {
			seqnos = append(seqnos, seqno)
		}
	}
	return int64(len(seqnos)) == m.Entry.Epoch-earlier.Entry.Epoch && m.Cache.WriteSets.LastAlter[name] <= last
}
