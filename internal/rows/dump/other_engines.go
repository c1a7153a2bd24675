package dump

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// An emptyTable is created without rows, so that views and triggers can refer to it.
type emptyTable struct {
	use, settings, create string
	notes                 []string
}

func (emptyTable) size() Size { return Size{} }

func (emptyTable) Close() {}

func (t emptyTable) write(_ context.Context, out *output, _ func(int64)) (*tables.Result, error) {
	out.use(t.use)
	out.sql("%s", t.settings)
	out.definition(t.create)
	return &tables.Result{Notes: t.notes}, nil
}

// addOtherEngine adds a table of MariaDB whose rows are in files that can be copied, or were only in memory.
func (s *Source) addOtherEngine(c *tables.Catalog, e *tables.Entry, d *tabledef.Table, create string) (isAdded bool) {
	if d.Engine == "InnoDB" || d.IsMySQL || tables.IsSystemDatabase(e.Database) {
		return false
	}
	files := e.EngineFiles()
	if files == nil && d.Engine != "MEMORY" {
		return false
	}
	before, after := d.SessionSettings()
	t := emptyTable{use: useDatabase(c, e.Database), settings: before, create: create + prose.If(after != "", ";\n%s", strings.TrimSuffix(after, ";\n"))}
	entry := Entry{Database: e.Database, Table: e.Table, describe: describeEntry(e)}
	if files == nil {
		t.notes = []string{"its engine is MEMORY, which keeps no rows in files"}
	} else {
		entry.rowsLeftOut = "its engine is " + d.Engine + ", so it is created empty; the steps below bring its rows"
		if d.Engine == "Aria" && c.IsInAriaLog(e.Database, e.Table) {
			entry.rowsLeftOut += ", without the last changes that only Aria's log has"
		}
		// The files exist after the load, and cp keeps their owner.
		name := tabledef.QuoteName(e.Database) + "." + tabledef.QuoteName(e.Table)
		entry.copy = recovery.Words(append([]string{"cp"}, files...)) + ` "$datadir"/` + recovery.Words([]string{path.Dir(files[0])})
		entry.repair = "mariadb -e " + recovery.Words([]string{"REPAIR LOCAL TABLE " + name})
	}
	entry.open = func(context.Context) (table, error) { return t, nil }
	s.Tables = append(s.Tables, entry)
	return true
}

// steps returns the commands that bring the rows of other engines to the new server, after a sentence.
func steps(entries []Entry) []string {
	copied := lists.Where(entries, func(e Entry) bool { return e.copy != "" })
	if len(copied) == 0 {
		return nil
	}
	start := []string{
		"After the load, and before applications connect, run this as root on each", "node, in a copy of the old data directory:",
		`datadir=$(mariadb -NBe 'SELECT @@datadir')`, `mariadb -e 'FLUSH LOCAL TABLES'`,
	}
	return slices.Concat(start, lists.Map(copied, func(e Entry) string { return e.copy }), lists.Map(copied, func(e Entry) string { return e.repair }))
}
