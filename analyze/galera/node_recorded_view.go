package galera

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A server with Galera 4 replaces the rows of mysql.wsrep_cluster and mysql.wsrep_cluster_members in one transaction whenever it commits a
// primary view (MariaDB/server sql/wsrep_schema.cc Wsrep_schema::store_view). They outlast a clean stop, a wrapped cache and a rotated log.

// readRecordedView reads the last view from the tables, unless the cache or the log has that view too. It reports whether it has found one.
func (m *model) readRecordedView(rows analyze.RowReader) bool {
	isKnown := m.Recorded != nil || m.viewAt(m.Span.Floor.LastProven()) != nil
	if rows.SystemRows == nil || isKnown || !m.hasReadableRows() {
		return false
	}
	found := rows.SystemRows(m.Node, "wsrep_cluster", "wsrep_cluster_members")
	if found == nil || len(found[0]) != 1 {
		return false
	}
	m.Recorded = recordedView(found[0][0], found[1], m.Layout.DataFile("mysql/wsrep_cluster_members.ibd"))
	return m.Recorded != nil
}

// hasReadableRows reports whether the tables are at hand, and are those of the node's position.
func (m *model) hasReadableRows() bool {
	// Containers that are started after a stop under the zero UUID wait for a cluster, and have not opened their tables.
	awaitsAfterStop := m.isWaiting() && m.clean() && m.stoppedUnnamed()
	isUnopened := !m.Node.Observed.Running || awaitsAfterStop
	isAtRest := isUnopened && !m.Node.Observed.IsUp() && m.Backup == nil
	hasTables := m.Condition.usable() || m.Condition == inconsistent
	return m.Late != nil && isAtRest && hasTables && !m.Engine.IsEncrypted()
}

// recordedView returns nil for rows that no server writes.
func recordedView(cluster analyze.Row, members []analyze.Row, file string) *ondisk.Sighting {
	history, isUUID := galera.ParseUUID(cluster["cluster_uuid"])
	seqno, err := strconv.ParseUint(cluster["view_seqno"], 10, 63)
	if !isUUID || err != nil || len(members) == 0 {
		return nil
	}

	view := &ondisk.Sighting{UUID: history, Seqno: seqno, Source: parse.Span{File: file}}
	view.Primary = true
	for _, row := range members {
		process, isUUID := galera.ParseUUID(row["node_uuid"])
		if !isUUID || row["cluster_uuid"] != cluster["cluster_uuid"] {
			return nil
		}
		view.Members = append(view.Members, ondisk.Peer{UUID: process, Name: row["node_name"], Address: row["node_incoming_address"]})
	}
	slices.SortStableFunc(view.Members, func(a, b ondisk.Peer) int { return cmp.Compare(a.UUID.String(), b.UUID.String()) })
	return view
}

// recorded returns the last view as the tables have it, nil if they were not read or are of another history.
func (m *model) recorded() *ondisk.Sighting {
	if m.Recorded == nil || m.Recorded.UUID != m.UUID || len(m.Recorded.Members) == 0 {
		return nil
	}
	return m.Recorded
}

// knownViews returns all views that name members, the recorded one last. Unlike those of a cache or a log, they need not be consecutive.
func (m *model) knownViews() []ondisk.Sighting {
	if m.Recorded == nil {
		return m.Sightings
	}
	return append(slices.Clip(m.Sightings), *m.Recorded)
}
