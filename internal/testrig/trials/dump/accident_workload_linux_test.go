//go:build trials

package dump

import (
	"database/sql"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// An application is a database with a schema that the trial does not know. Its statements are drawn from information_schema, and may fail.
type application struct {
	*testing.T
	*rand.Rand
	server  *server
	session *sql.Conn
	name    string
	tables  map[string][]*column
	written int // statements that succeeded
}

type column struct {
	name, kind, definition string // data_type and column_type
	length                 int
	isNullable, isKey      bool
	isCounter              bool
	parent, parentColumn   string
}

// describe reads the columns that a client can write.
func (a *application) describe() {
	a.tables = map[string][]*column{}
	const columns = `SELECT table_name, CONCAT_WS('|', column_name, data_type, IFNULL(character_maximum_length, 0), is_nullable, column_key, extra, column_type)
		FROM information_schema.columns WHERE table_schema = ? AND IFNULL(generation_expression, '') = '' ORDER BY table_name, ordinal_position`
	for _, row := range a.server.pairs(a.T, columns, a.name) {
		f := strings.SplitN(row[1], "|", 7)
		length, _ := strconv.Atoi(f[2])
		c := &column{name: f[0], kind: f[1], length: length, isNullable: f[3] == "YES", isKey: f[4] == "PRI", isCounter: f[5] == "auto_increment", definition: f[6]}
		a.tables[row[0]] = append(a.tables[row[0]], c)
	}
	for _, view := range a.server.pairs(a.T, "SHOW FULL TABLES IN "+a.name+" WHERE table_type = 'VIEW'") {
		delete(a.tables, view[0])
	}

	const keys = `SELECT table_name, CONCAT_WS('|', column_name, referenced_table_name, referenced_column_name)
		FROM information_schema.key_column_usage WHERE table_schema = ? AND referenced_table_name IS NOT NULL`
	for _, row := range a.server.pairs(a.T, keys, a.name) {
		f := strings.Split(row[1], "|")
		c := lists.First(a.tables[row[0]], func(c *column) bool { return c.name == f[0] })
		c.parent, c.parentColumn = f[1], f[2]
	}
}

func pick[T any](a *application, choices ...T) T { return choices[a.IntN(len(choices))] }

func (a *application) names() []string { return slices.Sorted(maps.Keys(a.tables)) }

func (a *application) children(table string) []string {
	return lists.Where(a.names(), func(name string) bool {
		return slices.ContainsFunc(a.tables[name], func(c *column) bool { return c.parent == table })
	})
}

func (a *application) run(statements ...string) (err error) {
	for _, statement := range statements {
		if _, err = a.session.ExecContext(a.Context(), statement); err == nil {
			a.written++
		}
	}
	return err
}

// existing returns the literal of a value that a column has, NULL if its table is empty.
func (a *application) existing(table, name string) string {
	query := fmt.Sprintf("SELECT QUOTE(%s) FROM %s ORDER BY CRC32(CONCAT(%[1]s, %[3]d)), 1 LIMIT 1", quote(name), quote(table), a.IntN(1000))
	literal := "NULL"
	_ = a.session.QueryRowContext(a.Context(), query).Scan(&literal) // there may be no row
	return literal
}

func (a *application) value(c *column) string {
	switch {
	case c.isNullable && a.IntN(6) == 0:
		return "NULL"
	case c.parent != "":
		return a.existing(c.parent, c.parentColumn)
	case c.kind == "enum" || c.kind == "set":
		return pick(a, strings.Split(strings.TrimSuffix(c.definition[len(c.kind)+1:], ")"), ",")...)
	case c.kind == "tinyint":
		return fmt.Sprint(a.IntN(100))
	case strings.HasSuffix(c.kind, "int"):
		return fmt.Sprint(1 + a.IntN(30000))
	case c.kind == "decimal" || c.kind == "double" || c.kind == "float":
		return fmt.Sprintf("%d.%d", a.IntN(9), a.IntN(100))
	case c.kind == "year":
		return fmt.Sprint(1990 + a.IntN(30))
	case strings.HasPrefix(c.kind, "date") || c.kind == "timestamp":
		return pick(a, "NOW()", fmt.Sprintf("'2024-03-%02d 01:30:00'", 1+a.IntN(28)), "NOW() + INTERVAL 1 DAY")
	case c.kind == "geometry":
		return "ST_GeomFromText('POINT(1 2)')"
	}
	text := strconv.FormatUint(a.Uint64(), 36)
	if c.length > 40 {
		text += pick(a, "", "", "", " Grüße", `\'; -- \\`, `a:1:{s:1:\"b\";}\r\n`, " "+a.name+".users")
	}
	return "'" + text[:min(len(text), max(c.length, 1))] + "'"
}

// spell writes the name of a table as the drivers and frameworks do.
func (a *application) spell(table string) string {
	return pick(a, quote(table), quote(table), quote(table), quote(a.name)+"."+quote(table))
}

func (a *application) insert(table string, rows int) string {
	columns := lists.Where(a.tables[table], func(c *column) bool { return !c.isCounter })
	var tuples []string
	for range rows {
		tuples = append(tuples, "("+strings.Join(lists.Map(columns, a.value), ", ")+")")
	}
	names := lists.Map(columns, func(c *column) string { return quote(c.name) })
	return " INTO " + a.spell(table) + " (" + strings.Join(names, ", ") + ") VALUES " + strings.Join(tuples, ", ")
}

// plainColumn prefers one that is in no key.
func (a *application) plainColumn(table string) *column {
	if plain := lists.Where(a.tables[table], func(c *column) bool { return !c.isKey && c.parent == "" }); len(plain) > 0 {
		return pick(a, plain...)
	}
	return pick(a, a.tables[table]...)
}

func (a *application) write(table string) {
	c, key := a.plainColumn(table), a.tables[table][0]
	name, assignment := a.spell(table), quote(c.name)+" = "+a.value(c)
	where := " WHERE " + quote(table) + "." + quote(key.name) + " = " + a.existing(table, key.name)
	reference := lists.First(a.tables[table], func(c *column) bool { return c.parent != "" && c.parent != table })

	switch n := a.IntN(100); {
	case n < 30:
		a.run("INSERT" + a.insert(table, 1+a.IntN(3)))
	case n < 55:
		a.run("UPDATE " + name + " SET " + assignment + where)
	case n < 65:
		a.run("DELETE FROM " + name + where)
	case n < 70:
		a.run("INSERT IGNORE" + a.insert(table, 2))
	case n < 74:
		a.run("REPLACE" + a.insert(table, 1))
	case n < 79:
		a.run("INSERT" + a.insert(table, 1) + " ON DUPLICATE KEY UPDATE " + assignment)
	case n < 82:
		a.run("SET @value = "+a.value(c), "UPDATE "+name+" SET "+quote(c.name)+" = @value"+where)
	case n < 85:
		a.run("DELETE FROM " + name + where + " LIMIT 1")
	case n < 87:
		a.run("UPDATE " + name + " SET " + quote(key.name) + " = " + a.value(key) + where)
	case n < 88:
		a.run(fmt.Sprintf("ALTER TABLE %s ADD added%d VARCHAR(50) DEFAULT 'new'", name, a.IntN(1000)))
	case n < 92 && reference != nil:
		a.run(fmt.Sprintf("UPDATE %s JOIN %s p ON p.%s = %s.%s SET %[4]s.%[6]s",
			name, a.spell(reference.parent), quote(reference.parentColumn), quote(table), quote(reference.name), assignment) + where)
	case n < 95 && reference != nil:
		a.run(fmt.Sprintf("DELETE FROM %s%s AND %s IN (SELECT %s FROM %s)",
			name, where, quote(reference.name), quote(reference.parentColumn), a.spell(reference.parent)))
	default:
		a.run("BEGIN", "INSERT"+a.insert(table, 1), "UPDATE "+name+" SET "+assignment+where, pick(a, "COMMIT", "COMMIT", "ROLLBACK"))
	}
}

// work writes to a table, its relatives, and others.
func (a *application) work(table string, statements int) {
	relatives := append(a.children(table), table)
	for _, c := range a.tables[table] {
		if c.parent != "" {
			relatives = append(relatives, c.parent)
		}
	}
	for range statements {
		a.write(pick(a, table, table, pick(a, relatives...), pick(a, a.names()...)))
	}
}

// fill needs several passes: a child only gets rows after its parents. The first has no checks, for tables that refer to each other.
func (a *application) fill() {
	for pass := range 5 {
		require.NoError(a, a.run(fmt.Sprint("SET foreign_key_checks = ", min(pass, 1)), "BEGIN"))
		for _, table := range a.names() {
			statement := "INSERT" + a.insert(table, 1+pass/3)
			if a.run(statement) != nil && pass == 0 {
				a.run("INSERT IGNORE" + strings.TrimPrefix(statement, "INSERT"))
			}
		}
		require.NoError(a, a.run("COMMIT"))
	}
}

// destroy returns the kind of the accident, and whether the table is left.
func (a *application) destroy(table string) (kind string, isLeft bool) {
	c := a.plainColumn(table)
	kind = pick(a, "DROP", "TRUNCATE", "DELETE", "DELETE", "UPDATE", "UPDATE", "DROP COLUMN")
	statement := map[string]string{
		"DROP": "DROP TABLE %s", "TRUNCATE": "TRUNCATE %s", "DELETE": "DELETE FROM %s", "UPDATE": "UPDATE %s SET " + quote(c.name) + " = " + a.value(c),
		"DROP COLUMN": "ALTER TABLE %s DROP " + quote(c.name),
	}[kind]
	statement = strings.Replace(statement, "%s", quote(table), 1)
	if a.run(statement) == nil {
		return kind, kind != "DROP"
	}

	defer a.run("SET foreign_key_checks = 1")
	if a.run("SET foreign_key_checks = 0", statement) != nil {
		return a.destroy(table)
	}
	return kind, kind != "DROP"
}

// writable returns the tables that accept a new row, of one and its children. It leaves no row behind.
func (a *application) writable(table string) []string {
	const attempts = 30
	return lists.Where(append(a.children(table), table), func(name string) (ok bool) {
		defer a.run("ROLLBACK")
		a.run("BEGIN")
		for i := 0; i < attempts && !ok; i++ {
			err := a.run("INSERT" + a.insert(name, 1))
			ok = err == nil || strings.Contains(err.Error(), "Duplicate entry") // a small table has few combinations of parents
			if err != nil && strings.Contains(err.Error(), "REFERENCES "+quote(table)) {
				return false
			}
		}
		return ok
	})
}
