package handback

import (
	"bufio"
	"fmt"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/memo"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// WithheldRowsFile loads the withheld rows into WithheldDatabase, where they can be queried.
const (
	WithheldRowsFile = "withheld-rows.sql"
	WithheldDatabase = "lastwrite_withheld"
)

// withheldTables writes a table for each definition of each table that has withheld rows. It has no constraints.
type withheldTables struct {
	w            *bufio.Writer
	names        map[string]string // quoted, by the original name and the columns
	isTaken      map[string]bool
	plainColumns func(*tabledef.Table) string
	count        int64
}

func (o *outputs) newWithheldTables() (*withheldTables, error) {
	w, err := o.createSQL(WithheldRowsFile, sqlout.MySQL)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(w, "-- The withheld rows, as tables of a new database. It changes no table of an application.\n%sCREATE DATABASE %s;\nUSE %[2]s;\nSET autocommit = 0;\n",
		tabledef.Session, WithheldDatabase)
	return &withheldTables{w: w, names: map[string]string{}, isTaken: map[string]bool{}, plainColumns: memo.Func((*tabledef.Table).PlainColumns)}, nil
}

// A withheldTable writes the rows of one table map.
type withheldTable struct {
	*withheldTables
	name       string
	definition *tabledef.Table // nil if the columns have numbers
	rendered   *replay.Table
}

// table creates the table for a table map, unless that is done.
func (t *withheldTables) table(s *side, m *tableMap, seqno int64) withheldTable {
	out := withheldTable{withheldTables: t, rendered: s.table(m, seqno)}
	columns := ""
	if d := m.with.table; d != nil && d.Fits(m.TableMap) {
		if columns = t.plainColumns(d); columns != "" {
			out.definition = d
		}
	}
	for i := 0; out.definition == nil && i < len(m.Columns); i++ {
		columns += fmt.Sprintf(",\n  column_%d LONGBLOB", i+1)
	}
	if out.name = t.names[m.name+columns]; out.name == "" {
		out.name = t.newName(m)
		t.names[m.name+columns] = out.name
		fmt.Fprintf(t.w, "\nCREATE TABLE %s (\n  lastwrite_order BIGINT PRIMARY KEY, lastwrite_seqno BIGINT, lastwrite_operation VARCHAR(6) CHARSET ascii,\n"+
			"  lastwrite_image CHAR(3) CHARSET ascii, lastwrite_reason TEXT CHARSET utf8mb4%s\n) ENGINE=InnoDB;\n", out.name, columns)
	}
	return out
}

// newName returns DATABASE__TABLE, with a number if another table or definition has that name.
func (t *withheldTables) newName(m *tableMap) string {
	const longest = 48 // letters outside of ASCII take up to five bytes in a file name
	letters := []rune(m.Database + "__" + m.Table)
	base := strings.TrimRight(string(letters[:min(len(letters), longest)]), " ")
	if _, isPlain := sqltext.Identifier(base); !isPlain {
		base = "table"
	}
	name := base
	for n := 2; t.isTaken[strings.ToLower(name)]; n++ {
		name = base + "_" + strconv.Itoa(n)
	}
	t.isTaken[strings.ToLower(name)] = true
	return tabledef.QuoteName(name)
}

// add writes the old and the new image of a change, as far as it has them.
func (t withheldTable) add(seqno int64, operation rowlog.Operation, c *rowlog.Change, reason string) {
	for i, image := range [...][]rowlog.Value{c.Before, c.After} {
		if len(image) == 0 {
			continue
		}
		t.count++
		line := fmt.Appendf(t.w.AvailableBuffer(), "INSERT INTO %s VALUES (%d, %d, '%s', '%s', %s", t.name, t.count, seqno,
			[...]string{"insert", "update", "delete"}[operation], [...]string{"old", "new"}[i], sqltext.AppendText(nil, []byte(reason), sqltext.Unicode))
		if t.definition != nil {
			line = t.definition.AppendPlainValues(line, image)
		} else {
			line = t.rendered.AppendValues(line, image)
		}
		t.w.Write(append(line, ");\n"...))
		if t.count%1000 == 0 { // Galera limits the size of a transaction
			t.w.WriteString("COMMIT;\n")
		}
	}
}

// addTransaction writes all rows of a transaction that can be decoded.
func (t *withheldTables) addTransaction(s *side, tx *transaction, reason string) error {
	return s.decoder.events(tx, func(e *binlog.Event, m *tableMap) error {
		if m == nil {
			return nil
		}
		rows, _ := rowlog.ParseRows(e) // inspect has parsed it
		table := t.table(s, m, tx.seqno)
		if rows.Each(m.TableMap, &s.change, func() { table.add(tx.seqno, rows.Operation, &s.change, reason) }) != nil {
			fmt.Fprintf(t.w, "SELECT 'seqno %d has rows that cannot be decoded: see %s.sql' AS warning;\n", tx.seqno, WithheldFiles)
		}
		return nil
	})
}

// finish accepts nil.
func (t *withheldTables) finish() {
	if t != nil {
		t.w.WriteString("COMMIT;\n")
	}
}
