package cowsql

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
	"github.com/lastwrite/lastwrite/parse/sqlite"
)

// DatabaseState is what the analysis needs of the global database of Incus or LXD. It
// has counters and no rows.
type DatabaseState struct {
	Index  uint64  `json:"index"`            // up to which the log could be applied
	Schema []int64 `json:"schema,omitempty"` // the versions in the table schema
	// Log and Dump have the last id of each table with AUTOINCREMENT, at Index and in
	// db.bin. They are nil if that database cannot be read.
	Log  map[string]int64 `json:"log,omitempty"`
	Dump map[string]int64 `json:"dump,omitempty"`
	// SavedDump is the copy of db.bin that stands for it, "" if none does. See chooseDump.
	SavedDump string `json:"saved_dump,omitempty"`
	// DumpSum is the contentSum of the dump, by which a later analysis recognizes a snapshot that was made of it.
	DumpSum uint64 `json:"dump_sum,omitempty"`
	// IsNewerDumpIntact says that the dump is ahead of the log, and passes SQLite's check.
	IsNewerDumpIntact bool `json:"newer_dump_intact,omitempty"`
}

// isIncusOrLXD reports whether the node has the global database of these daemons.
func (m *model) isIncusOrLXD() bool {
	return m.Layout.Product == hostlayout.Incus || m.Layout.Product == hostlayout.LXD
}

func (m *model) databaseNames() []string {
	if m.isIncusOrLXD() {
		return []string{globalDatabase}
	}
	return lists.Map(m.Node.Facts.(*Facts).Databases, func(d DatabaseFacts) string { return d.Name })
}

// readGlobalDatabase reads the global database as of the end of the log, and its dump.
func (m *model) readGlobalDatabase() ([]Version, *DatabaseState, error) {
	if !m.isIncusOrLXD() {
		return nil, nil, nil
	}
	image, reached, err := m.image(atEnd)
	if err != nil {
		return nil, nil, err
	}
	state := &DatabaseState{Index: reached}
	var tables map[string][]sqlite.Row
	if image != nil {
		var damage []parse.Damage // a damaged database has findings of its own
		if tables, damage = sqlite.ReadTables(globalDatabase, image, nil, "nodes", "certificates", "identities", "schema", sequence); len(damage) == 0 {
			state.Log, state.Schema = lastIDs(tables), schemaVersions(tables)
		}
	}
	main, wal, err := m.readDumpFile(globalDatabase)
	if main != nil {
		if dumped, damage := sqlite.ReadTables(globalDatabase, main, wal, sequence); len(damage) == 0 {
			state.Dump = lastIDs(dumped)
		}
	}

	err = errors.Join(err, m.chooseDump(state))
	if len(tablesAhead(state.Dump, state.Log)) > 0 {
		state.IsNewerDumpIntact = state.SavedDump != "" || intactIDs(main, wal) != nil
	}
	if state.Dump != nil {
		var d dump
		err = errors.Join(err, d.read(m.FS, m.path(cmp.Or(state.SavedDump, globalDatabase))))
		state.DumpSum = contentSum(d.Pages)
	}
	return versionsIn(tables), state, err
}

func (m *model) readDump() (main, wal []byte, err error) { return m.readDumpFile(m.dumpName()) }

// readDumpFile returns a dump and its WAL; nil if there is none, or it is too large.
func (m *model) readDumpFile(dump string) (main, wal []byte, err error) {
	read := func(name string) ([]byte, error) {
		info, err := fs.Stat(m.FS, m.path(name))
		switch {
		case m.file(name) == nil, err == nil && info.Size() > sqlite.MaxSize:
			return nil, nil
		case err != nil:
			return nil, err
		}
		return fs.ReadFile(m.FS, m.path(name))
	}
	main, err = read(dump)
	wal, walErr := read(dump + "-wal")
	if err = errors.Join(err, walErr); err != nil {
		return nil, nil, err
	}
	return main, wal, nil
}

// sequence is the table in which SQLite keeps the last ids that it gave to rows.
const sequence = "sqlite_sequence"

// lastIDs returns the table sqlite_sequence, nil if it is empty. An id never decreases, so it
// orders two states of one database.
func lastIDs(tables map[string][]sqlite.Row) map[string]int64 {
	if len(tables[sequence]) == 0 {
		return nil
	}
	out := map[string]int64{}
	for _, row := range tables[sequence] {
		name, _ := row["name"].(string)
		out[name], _ = row["seq"].(int64)
	}
	return out
}

// tablesAhead returns the tables, sorted, in which a has given out ids that b has not. An
// upgrade recreates tables with other counters, so a database with an older schema is
// ahead in none.
func tablesAhead(a, b map[string]int64) []string {
	if a["schema"] < b["schema"] {
		return nil
	}
	return lists.Where(slices.Sorted(maps.Keys(a)), func(table string) bool { return a[table] > b[table] })
}

func schemaVersions(tables map[string][]sqlite.Row) []int64 {
	return slices.Sorted(slices.Values(lists.Map(tables["schema"], func(row sqlite.Row) int64 {
		version, _ := row["version"].(int64)
		return version
	})))
}
