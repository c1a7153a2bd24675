package sqlite

import (
	"maps"
	"slices"
)

// revisionTable is that of a Kubernetes datastore. Each change of a key is a new row, and a compaction later deletes the one
// before it (canonical/k8s-dqlite pkg/backend/sqlite). If only the gap had the new row, the object would vanish.
const revisionTable = "kine"

// keepLastRevisions puts back the last earlier row of each key whose later rows are all lost.
func (w *rowWriter) keepLastRevisions(t *mixedTable, gone map[int64]Cell, m *mixture) error {
	nameAt := slices.IndexFunc(t.columns, func(c storedColumn) bool { return c.name == "name" })
	if t.name != revisionTable || nameAt < 0 {
		return nil
	}

	const lastRevision = "SELECT max(id) AS id FROM " + revisionTable + " WHERE name = ?"
	for _, id := range slices.Backward(slices.Sorted(maps.Keys(gone))) {
		values := decodeRecord(m.earlier.recordOf(gone[id]))
		if len(values) <= nameAt {
			continue
		}
		if kept, err := query(w.conn, lastRevision, values[nameAt]); err != nil {
			return err
		} else if kept[0]["id"] != nil {
			continue
		}

		// The compaction has rewritten the key's page of the index. That has no later row if the key was deleted.
		for _, row := range m.latest.selectRows(lastRevision, values[nameAt]) {
			if later, _ := row["id"].(int64); later > id {
				_ = w.insert(t, id, values) // a row that is refused stays absent
			}
		}
	}
	return nil
}
