package state

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// The counters of all tables share the page of sqlite_sequence. So the first insert after a missing segment also brings the ids that
// this segment gave out, even if every page fits. An application may skip ids by itself, so this is proof only for Incus and LXD.

// operationsTable gets a row for each task, and several at every start. The transaction that inserts one never deletes it
// (lxc/incus internal/server/operations/linux.go registerDBOperation; canonical/lxd lxd/operations/db.go).
const operationsTable = "operations"

// An insertion is a transaction that writes sqlite_sequence.
type insertion struct {
	index         uint64
	pages         []uint64
	before, after map[string]int64 // the last ids
	database      image            // after it
}

// provesSkippedIDs says which ids the open segments count that no entry gave out, "" if there are none.
func (m *Model) provesSkippedIDs() (why string, err error) {
	if !m.IsIncusOrLXD() || hasPartialFrames(m.Log) {
		return "", nil
	}
	first, err := m.firstOpenInsertion()
	if first == nil {
		return "", err
	}

	for _, table := range slices.Sorted(maps.Keys(first.after)) {
		if first.skipsIDsOf(table) {
			return fmt.Sprintf("entry %s counts rows of the table %s that no entry inserted", prose.Number(first.index), table), nil
		}
	}
	return "", nil
}

// firstOpenInsertion returns the first insertion of the open segments, nil if there is none, or if it cannot be compared with the state before it.
func (m *Model) firstOpenInsertion() (*insertion, error) {
	closed := m.Log.LastClosed()
	if s := m.NewestSnapshot(); s != nil {
		closed = max(closed, s.Index)
	}
	database, reached, err := m.Image(closed)
	if err != nil || database == nil || reached != closed {
		return nil, err
	}

	root := sqlite.SequencePage(sqlite.ImageOf(database))
	lastIDs := func() map[string]int64 { return sqlite.SequenceIn(sqlite.ImageOf(database).Page(int64(root))) }
	if root == 0 || lastIDs() == nil {
		return nil, nil
	}

	found := &insertion{before: lastIDs()}
	schema := database.schemaCookie()
	errFound := errors.New("found")
	err = View{m}.Pages(closed+1, m.Log.Last, func(e EntryView, c cowsql.CommandBody) error {
		if c.Database != GlobalDatabase || c.PageSize != ondisk.ServerPage {
			return nil
		}
		for i, number := range c.Pages {
			database.put(number, c.Content[i*c.PageSize:(i+1)*c.PageSize])
		}
		if !slices.Contains(c.Pages, root) {
			return nil
		}
		found.index, found.pages = e.Index, slices.Clone(c.Pages)
		return errFound
	})
	if !errors.Is(err, errFound) {
		return nil, err
	}

	// An update of the schema renames tables, and sets their counters.
	if database.schemaCookie() != schema {
		return nil, nil
	}
	found.after, found.database = lastIDs(), database
	return found, nil
}

func (i image) schemaCookie() uint32 {
	header, _ := sqlite.ReadHeader(i, "", 0) // the integrity check reports damage
	return header.SchemaCookie
}

// skipsIDsOf reports whether the counter of a table has risen by more than the transaction explains.
func (t *insertion) skipsIDsOf(table string) bool {
	given := t.after[table] - t.before[table]
	if given <= 0 || countsWithoutRows(table) {
		return false
	}

	if table == operationsTable {
		tables, damage := sqlite.ReadTables(GlobalDatabase, t.database, nil, table)
		inserted := lists.Where(tables[table], func(row sqlite.Row) bool {
			id, _ := row["id"].(int64)
			return id > t.before[table]
		})
		return len(damage) == 0 && int64(len(inserted)) < given
	}

	// An insert writes a page of its table, even if the same transaction deletes the row again.
	leaves := sqlite.LeavesOf(sqlite.ImageOf(t.database), table)
	return leaves != nil && !slices.ContainsFunc(leaves, func(number uint64) bool { return slices.Contains(t.pages, number) })
}

// countsWithoutRows reports whether the daemon can raise the counter of a table without writing to it. The snapshots of volumes take their ids
// from that of storage_volumes, and INSERT OR IGNORE uses up an id (lxc/incus internal/server/db/storage_volume_snapshots.go and images.go;
// canonical/lxd lxd/patches.go).
func countsWithoutRows(table string) bool {
	return strings.HasPrefix(table, "storage_volumes") || table == "images_nodes" || table == "images_profiles"
}
