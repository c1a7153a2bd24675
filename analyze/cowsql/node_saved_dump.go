package cowsql

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/sqlite"
)

// dumpName returns the file that the analysis uses as the dump: db.bin, or a copy that a stop has made of it.
func (m *model) dumpName() string {
	if m.Database == nil {
		return globalDatabase
	}
	return cmp.Or(m.Database.SavedDump, globalDatabase)
}

// usesSavedDump reports whether the daemon has run and stopped since the dump was written.
func (m *model) usesSavedDump() bool { return m.dumpName() != globalDatabase }

func isSavedDump(f *file) bool {
	checksum, ok := strings.CutPrefix(f.Name.File, recovery.SavedDumpPrefix)
	return ok && checksum != "" && strings.Trim(checksum, "0123456789") == ""
}

// chooseDump puts a saved copy in the place of db.bin if a stop has replaced it with something worse. Ids never
// decrease, so the copies of a healthy server are never chosen.
func (m *model) chooseDump(state *DatabaseState) error {
	saved := lists.Where(m.Files, isSavedDump)
	if len(saved) == 0 {
		return nil
	}
	best, err := m.intactDumpIDs(globalDatabase)
	if err != nil {
		return err
	}

	for _, f := range saved {
		ids, err := m.intactDumpIDs(f.Name.File)
		if err != nil {
			return err
		}

		// An old copy must not hide writes that neither it nor the log has.
		hidesWrites := len(tablesAhead(best, ids)) > 0 && len(tablesAhead(best, state.Log)) > 0
		if len(tablesAhead(ids, best)) > 0 && !hidesWrites {
			best = ids
			state.SavedDump, state.Dump = f.Name.File, ids
		}
	}
	return nil
}

// intactDumpIDs returns the last ids in a dump, nil if it is missing or malformed.
func (m *model) intactDumpIDs(name string) (map[string]int64, error) {
	main, wal, err := m.readDumpFile(name)
	return intactIDs(main, wal), err
}

// intactIDs returns the last ids in a database, nil unless it passes SQLite's check.
func intactIDs(main, wal []byte) map[string]int64 {
	pages, err := sqlite.Checkpointed(main, wal)
	if err != nil {
		return nil
	}
	tables, _ := sqlite.ReadTables(globalDatabase, pages, nil, sequence) // without them there are no ids
	return lastIDs(tables)
}
