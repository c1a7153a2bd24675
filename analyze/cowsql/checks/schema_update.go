package checks

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// A schema update copies a table T into T_new or T_copy with stricter constraints, or adds an index. Its
// error follows "failed to apply update N" (lxc/incus internal/server/db/cluster/update.go,
// internal/server/db/schema/schema.go ensureUpdatesAreApplied).
var (
	scannedNull      = regexp.MustCompile(`apply update \d+: .*Scan error on column index \d+, name \\*"([a-z_]+)\\*": converting NULL to string`)
	notNullFailed    = regexp.MustCompile(`apply update \d+: .*NOT NULL constraint failed: ([a-z_]+)\.([a-z_]+)`)
	uniqueFailed     = regexp.MustCompile(`apply update \d+: (.*UNIQUE constraint failed.*)`)
	foreignKeyFailed = regexp.MustCompile(`apply update \d+: .*FOREIGN KEY constraint failed`)

	identifier      = regexp.MustCompile(`[a-z_]+`) // the daemons have no other names
	qualifiedColumn = regexp.MustCompile(`([a-z_]+)\.([a-z_]+)`)
	copySuffix      = regexp.MustCompile(`_(?:new|copy)$`)
)

// rejectedRows are the rows of one table at which a schema update stops.
type rejectedRows struct {
	table     string
	ids       []int64
	fault     string // follows "rows"
	statement string // that corrects them, "" if the operator has to choose
}

// maxListedIDs is the number of ids that a finding lists for a table.
const maxListedIDs = 8

func (r rejectedRows) String() string {
	more := prose.If(len(r.ids) > maxListedIDs, ", ...")
	return fmt.Sprintf("The table %s has %s %s (id %s%s).", r.table, prose.Count(len(r.ids), "row"), r.fault, idList(r.ids[:min(len(r.ids), maxListedIDs)]), more)
}

func idList(ids []int64) string {
	return strings.Join(lists.Map(ids, func(id int64) string { return fmt.Sprint(id) }), ", ")
}

func idsOf(rows []sqlite.Row) []int64 {
	return lists.Map(rows, func(row sqlite.Row) int64 {
		id, _ := row["id"].(int64)
		return id
	})
}

// A globalTables is the global database, with those of its tables whose names need no quoting.
type globalTables struct {
	image  []byte
	tables map[string][]sqlite.Row
}

func readGlobalTables(image []byte) globalTables {
	tables, _ := sqlite.ReadTables(state.GlobalDatabase, image, nil) // a damaged database has findings of its own
	maps.DeleteFunc(tables, func(name string, _ []sqlite.Row) bool { return identifier.FindString(name) != name })
	return globalTables{image, tables}
}

// rejectedBy returns the rows that fit the error of a schema update.
func (db globalTables) rejectedBy(line string) (found []rejectedRows) {
	if m := scannedNull.FindStringSubmatch(line); m != nil {
		for _, table := range slices.Sorted(maps.Keys(db.tables)) {
			found = append(found, db.nullRows(table, m[1]))
		}
	} else if m := notNullFailed.FindStringSubmatch(line); m != nil {
		found = append(found, db.nullRows(copySuffix.ReplaceAllString(m[1], ""), m[2]))
	} else if m := uniqueFailed.FindStringSubmatch(line); m != nil {
		for _, table := range db.tablesIn(m[1]) {
			found = append(found, db.duplicateRows(table, uniqueColumns(m[1], table))...)
		}
	} else if foreignKeyFailed.MatchString(line) {
		found = db.orphanedRows()
	}
	return lists.Where(found, func(r rejectedRows) bool { return len(r.ids) > 0 })
}

// nullRows returns the rows with NULL in a column. Only in a text column an empty value means the same.
func (db globalTables) nullRows(table, column string) rejectedRows {
	r := rejectedRows{table: table, fault: "with NULL in " + column}
	r.ids = idsOf(lists.Where(db.tables[table], func(row sqlite.Row) bool {
		value, ok := row[column]
		return ok && value == nil
	}))
	if len(r.ids) > 0 && sqlite.IsTextColumn(db.image, table, column) {
		r.statement = fmt.Sprintf("UPDATE %s SET %s = '' WHERE %[2]s IS NULL;", table, column)
	}
	return r
}

// uniqueColumns returns the columns of a table that SQLite's error names; none for an index on expressions.
func uniqueColumns(line, table string) []string {
	own := lists.Where(qualifiedColumn.FindAllStringSubmatch(line, -1), func(m []string) bool { return copySuffix.ReplaceAllString(m[1], "") == table })
	return lists.Map(own, func(m []string) string { return m[2] })
}

// duplicateRows returns the rows that repeat an earlier one in all but the id, and those that repeat
// it only in the columns of a key.
func (db globalTables) duplicateRows(table string, key []string) []rejectedRows {
	var copies, conflicts []sqlite.Row
	contents, keys := map[string]bool{}, map[string]sqlite.Row{}
	for _, row := range db.tables[table] {
		withoutID := maps.Clone(row)
		delete(withoutID, "id")
		content := fmt.Sprintf("%#v", withoutID) // with sorted keys
		keyValues := fmt.Sprintf("%#v", lists.Map(key, func(column string) any { return row[column] }))
		switch first, isKnown := keys[keyValues]; {
		case contents[content]:
			copies = append(copies, row)
		case isKnown && len(key) > 0:
			conflicts = append(conflicts, first, row)
		default:
			keys[keyValues] = row
		}
		contents[content] = true
	}
	exact := rejectedRows{table: table, ids: idsOf(copies), fault: "with the content of an earlier row"}
	if statement := deleteRows(table, exact.ids); len(copies) > 0 && db.changesOnly(statement, table) {
		exact.statement = statement
	}
	conflictIDs := slices.Compact(slices.Sorted(slices.Values(idsOf(conflicts))))
	return []rejectedRows{exact, {table: table, ids: conflictIDs, fault: "with the same " + prose.Join(key)}}
}

// changesOnly reports whether a statement leaves the number of rows in all other tables as it is.
func (db globalTables) changesOnly(statement, table string) bool {
	others := lists.Where(slices.Sorted(maps.Keys(db.tables)), func(name string) bool { return name != table })
	after, err := sqlite.Try(db.image, []string{statement}, others...)
	return err == nil && !slices.ContainsFunc(others, func(name string) bool { return len(after[name]) != len(db.tables[name]) })
}

// orphanedRows returns the rows whose parent was deleted. A table that is named after its parent holds
// parts of it, such as its configuration, which the daemon cannot reach. An instance without its
// project is no such part.
func (db globalTables) orphanedRows() (found []rejectedRows) {
	for _, v := range sqlite.ForeignKeyViolations(sqlite.ImageOf(db.image)) {
		if _, ok := db.tables[v.Table]; !ok {
			continue
		}
		r := rejectedRows{table: v.Table, ids: v.RowIDs, fault: "of deleted " + v.Parent}
		if strings.HasPrefix(v.Table, v.Parent+"_") {
			r.statement = deleteRows(v.Table, v.RowIDs)
		}
		found = append(found, r)
	}
	return found
}

func deleteRows(table string, ids []int64) string {
	return fmt.Sprintf("DELETE FROM %s WHERE rowid IN (%s);", table, idList(ids))
}

// withRejectedRows adds the rows at which a schema update stopped to its problem. It adds a patch
// if all of them can be corrected without a choice.
func withRejectedRows(m *state.Member, p check.Problem, w *state.Member) check.Problem {
	image, _, err := w.Image(state.AtEnd)
	if err != nil || image == nil {
		return p
	}
	rejected := readGlobalTables(image).rejectedBy(m.Node.Observed.Last.Error)
	if len(rejected) == 0 {
		return p
	}
	rows := strings.Join(lists.Map(rejected, rejectedRows.String), " ")
	p.Detail += " " + rows
	p.Lead += " " + rows
	statements := lists.Map(rejected, func(r rejectedRows) string { return r.statement })
	if _, err := sqlite.Try(image, statements); err != nil || slices.Contains(statements, "") {
		return p.Titled("Correct these rows")
	}
	return p.Titled("Patch these rows").FixedBy(patchActions(m, statements, triedPatch)...)
}
