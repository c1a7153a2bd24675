package state

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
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

// IsIncusOrLXD reports whether the node has the global database of these daemons.
func (m *Model) IsIncusOrLXD() bool {
	return m.Layout.Product == hostlayout.Incus || m.Layout.Product == hostlayout.LXD
}

func (m *Model) DatabaseNames() []string {
	if m.IsIncusOrLXD() {
		return []string{GlobalDatabase}
	}
	return lists.Map(m.Node.Facts.(*Facts).Databases, func(d DatabaseFacts) string { return d.Name })
}

// readGlobalDatabase reads the global database as of the end of the log, and its dump.
func (m *Model) readGlobalDatabase() ([]Version, *DatabaseState, error) {
	if !m.IsIncusOrLXD() {
		return nil, nil, nil
	}
	image, reached, err := m.Image(AtEnd)
	if err != nil {
		return nil, nil, err
	}
	state := &DatabaseState{Index: reached}
	var tables map[string][]sqlite.Row
	if image != nil {
		var damage []parse.Damage // a damaged database has findings of its own
		if tables, damage = sqlite.ReadTables(GlobalDatabase, image, nil, "nodes", "certificates", "identities", "schema", Sequence); len(damage) == 0 {
			state.Log, state.Schema = LastIDs(tables), SchemaVersions(tables)
		}
	}
	main, wal, err := m.readDumpFile(GlobalDatabase)
	if main != nil {
		if dumped, damage := sqlite.ReadTables(GlobalDatabase, main, wal, Sequence); len(damage) == 0 {
			state.Dump = LastIDs(dumped)
		}
	}

	err = errors.Join(err, m.chooseDump(state))
	if len(TablesAhead(state.Dump, state.Log)) > 0 {
		state.IsNewerDumpIntact = state.SavedDump != "" || intactIDs(main, wal) != nil
	}
	if state.Dump != nil {
		var d Dump
		err = errors.Join(err, d.read(m.FS, m.Path(cmp.Or(state.SavedDump, GlobalDatabase))))
		state.DumpSum = ContentSum(d.Pages)
	}
	return VersionsIn(tables), state, err
}

func (m *Model) ReadDump() (main, wal []byte, err error) { return m.readDumpFile(m.DumpName()) }

// readDumpFile returns a dump and its WAL; nil if there is none, or it is too large.
func (m *Model) readDumpFile(dump string) (main, wal []byte, err error) {
	read := func(name string) ([]byte, error) {
		info, err := fs.Stat(m.FS, m.Path(name))
		switch {
		case m.File(name) == nil, err == nil && info.Size() > MaxImage:
			return nil, nil
		case err != nil:
			return nil, err
		}
		return fs.ReadFile(m.FS, m.Path(name))
	}
	main, err = read(dump)
	wal, walErr := read(dump + "-wal")
	if err = errors.Join(err, walErr); err != nil {
		return nil, nil, err
	}
	return main, wal, nil
}

// Sequence is the table in which SQLite keeps the last ids that it gave to rows.
const Sequence = "sqlite_sequence"

// LastIDs returns the table sqlite_sequence, nil if it is empty. An id never decreases, so it
// orders two states of one database.
func LastIDs(tables map[string][]sqlite.Row) map[string]int64 {
	if len(tables[Sequence]) == 0 {
		return nil
	}
	out := map[string]int64{}
	for _, row := range tables[Sequence] {
		name, _ := row["name"].(string)
		out[name], _ = row["seq"].(int64)
	}
	return out
}

// TablesAhead returns the tables, sorted, in which a has given out ids that b has not. An
// upgrade recreates tables with other counters, so a database with an older schema is
// ahead in none.
func TablesAhead(a, b map[string]int64) []string {
	if a["schema"] < b["schema"] {
		return nil
	}
	return lists.Where(slices.Sorted(maps.Keys(a)), func(table string) bool { return a[table] > b[table] })
}

func SchemaVersions(tables map[string][]sqlite.Row) []int64 {
	return slices.Sorted(slices.Values(lists.Map(tables["schema"], func(row sqlite.Row) int64 {
		version, _ := row["version"].(int64)
		return version
	})))
}
