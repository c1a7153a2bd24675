package galera

import (
	"crypto/sha256"
	"fmt"

	"github.com/lastwrite/lastwrite/parse/galera"
)

// Containers start without recovering their position. If they restore their Primary Component after a crash, the cluster
// keeps its rows, and counts from 0 under the zero UUID (measured with MariaDB 11.8).

// unnamed reports whether the node served in a cluster that had restored itself
// while no member knew its position: its members count from zero, under the zero UUID.
func (m *model) unnamed() bool {
	e := m.Engine
	countsFromZero := e.UUID.IsZero() && e.Seqno >= 0
	if !e.Exact {
		countsFromZero = m.restoredWithoutHistory()
	}
	return countsFromZero && m.View != nil && m.View.Complete || m.stoppedUnnamed()
}

// restoredWithoutHistory reports whether the provider's own files show a restored view under the zero UUID.
// A schema change zeroes only grastate.dat, and leaves the UUID of the gcache (measured with MariaDB 11.8).
func (m *model) restoredWithoutHistory() bool {
	if m.State == nil || m.Cache == nil || m.View == nil {
		return false
	}
	return m.View.Bootstrap && m.State.UUID.IsZero() && m.Cache.UUID.IsZero()
}

// stoppedUnnamed reports whether a node has tables of applications, and was stopped under
// the zero UUID. No saved view links it to other nodes then.
func (m *model) stoppedUnnamed() bool {
	e := m.Engine
	// A plan writes the history key into grastate.dat, but only the bootstrap brings it to InnoDB.
	isUnnamed := m.State != nil && (m.State.UUID.IsZero() || isHistoryKey(m.State.UUID))
	withoutHistory := e.Exact && e.UUID.IsZero() && isUnnamed
	served := e.Seqno >= 0 || e.Clean && m.Log.Unfinished == nil
	return withoutHistory && served && m.View == nil && m.hasUserTables()
}

// historyKey tells the histories under the zero UUID apart. It is the same for the members of one saved view. Without
// a view it differs between nodes, because nothing proves that they have the same data.
//
// No file has this key, so reports show historyName instead. Only a plan that bootstraps the node makes it the new cluster UUID.
func (m *model) historyKey() (u galera.UUID) {
	origin := fmt.Sprintf("%s %d", m.name(), m.Engine.End)
	if !m.stoppedUnnamed() {
		origin = m.View.Representative.String()
	}

	sum := sha256.Sum256([]byte(origin))
	copy(u[:], sum[:])
	u[6], u[8] = u[6]&0x0f|0x80, u[8]&0x3f|0x80 // version 8 of RFC 9562, which has no timestamp
	return u
}

// isHistoryKey reports whether a plan has made a UUID. Servers make those of version 1 (galerautils/src/gu_uuid.c gu_uuid_generate).
func isHistoryKey(u galera.UUID) bool { return u[6]>>4 == 8 }

// historyName returns the UUID of the node's history as its files have it.
func (m *model) historyName() galera.UUID {
	if m.Engine != nil && m.unnamed() {
		return galera.UUID{}
	}
	return m.UUID
}
