package state

import (
	"cmp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// DumpName returns the file that the analysis uses as the dump: db.bin, or a copy that a stop has made of it.
func (m *Model) DumpName() string {
	if m.Database == nil {
		return GlobalDatabase
	}
	return cmp.Or(m.Database.SavedDump, GlobalDatabase)
}

// UsesSavedDump reports whether the daemon has run and stopped since the dump was written.
func (m *Model) UsesSavedDump() bool { return m.DumpName() != GlobalDatabase }

func isSavedDump(f *ondisk.File) bool {
	checksum, ok := strings.CutPrefix(f.Name.File, recovery.SavedDumpPrefix)
	return ok && checksum != "" && strings.Trim(checksum, "0123456789") == ""
}

// chooseDump puts a saved copy in the place of db.bin if a stop has replaced it with something worse. Ids never
// decrease, so the copies of a healthy server are never chosen.
func (m *Model) chooseDump(state *DatabaseState) error {
	saved := lists.Where(m.Files, isSavedDump)
	if len(saved) == 0 {
		return nil
	}
	best, err := m.intactDumpIDs(GlobalDatabase)
	if err != nil {
		return err
	}

	for _, f := range saved {
		ids, err := m.intactDumpIDs(f.Name.File)
		if err != nil {
			return err
		}

		// An old copy must not hide writes that neither it nor the log has.
		hidesWrites := len(TablesAhead(best, ids)) > 0 && len(TablesAhead(best, state.Log)) > 0
		if len(TablesAhead(ids, best)) > 0 && !hidesWrites {
			best = ids
			state.SavedDump, state.Dump = f.Name.File, ids
		}
	}
	return nil
}

// intactDumpIDs returns the last ids in a dump, nil if it is missing or malformed.
func (m *Model) intactDumpIDs(name string) (map[string]int64, error) {
	main, wal, err := m.readDumpFile(name)
	return intactIDs(main, wal), err
}

// intactIDs returns the last ids in a database, nil unless it passes SQLite's check.
func intactIDs(main, wal []byte) map[string]int64 {
	pages, err := sqlite.Checkpointed(main, wal)
	if err != nil {
		return nil
	}
	tables, _ := sqlite.ReadTables(GlobalDatabase, pages, nil, Sequence) // without them there are no ids
	return LastIDs(tables)
}
