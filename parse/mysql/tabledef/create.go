package tabledef

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/parse/mysql/charset"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A statementWriter builds CREATE TABLE in the order of sql/sql_show.cc show_create_table_ex, and keeps the first error.
type statementWriter struct {
	*Table
	strings.Builder
	items int
	err   error
}

// selfContainedEngines need no other table or server.
var selfContainedEngines = []string{innoDB, "MyISAM", "Aria", "MEMORY", "CSV"}

// CreateStatement returns CREATE TABLE, without the database and the semicolon.
func (t *Table) CreateStatement() (string, error) {
	d := t.definition
	switch {
	case !slices.Contains(selfContainedEngines, t.Engine):
		return "", fmt.Errorf("its engine is %q", t.Engine)
	case t.Unsupported != nil:
		return "", t.Unsupported
	case !sqltext.IsPlain([]byte(t.Database), sqltext.Unicode): // the client parses USE itself
		return "", sqltext.ErrUnsafe
	case t.IsVersioned && !t.Columns[d.SystemTime.End].isTimestamp():
		return "", errors.New("it is versioned by transaction IDs, which SQL cannot restore")
	}
	w := &statementWriter{Table: t}
	w.add("CREATE TABLE ", QuoteName(t.Name), " ", t.givenSQL)
	if t.givenSQL == "" {
		w.body()
	}
	if w.fail(sqltext.CheckClause(w.String())); w.err != nil {
		return "", w.err
	}
	return w.String(), nil
}

func (w *statementWriter) body() {
	d := w.definition
	w.add("(")
	for i := range w.Columns {
		if c := &w.Columns[i]; !c.field.IsHidden {
			w.column(c)
		}
	}
	if p := d.ApplicationTime; p != nil {
		w.period(QuoteName(p.Name), p)
	}
	for i := range d.Indexes {
		w.index(&d.Indexes[i])
	}
	if p := d.SystemTime; p != nil && !d.Fields[p.Start].IsHidden {
		w.period("SYSTEM_TIME", p)
	}
	w.constraints()
	w.tableOptions()
}

func (w *statementWriter) fail(err error) { w.err = cmp.Or(w.err, err) }

func (w *statementWriter) add(parts ...string) {
	for _, part := range parts {
		w.WriteString(part)
	}
}

func (w *statementWriter) addIf(condition bool, parts ...string) {
	if condition {
		w.add(parts...)
	}
}

// item starts the next line in the parentheses.
func (w *statementWriter) item(parts ...string) {
	w.addIf(w.items > 0, ",")
	w.add("\n  ")
	w.add(parts...)
	w.items++
}

// fragment adds SQL from the file between two strings, unless it is empty.
func (w *statementWriter) fragment(before, sql, after string) {
	if w.IsMySQL && strings.ContainsRune(sql, '\ufffd') { // the JSON decoder has replaced bytes
		w.fail(errors.New("an expression in its definition is not UTF-8"))
	}
	if sql != "" {
		w.fail(sqltext.CheckClause(sql))
		w.add(before, sql, after)
	}
}

func (w *statementWriter) options(options []string, comment string) {
	for _, option := range options {
		w.fragment(" ", option, "")
	}
	w.addIf(comment != "", " COMMENT ", sqltext.Quote(comment))
}

func (w *statementWriter) period(name string, p *frm.Period) {
	w.item("PERIOD FOR ", name, " ", nameList(w.Columns[p.Start].Name, w.Columns[p.End].Name))
}

func nameList(names ...string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = QuoteName(name)
	}
	return "(" + strings.Join(quoted, ", ") + ")"
}

func (w *statementWriter) index(x *frm.Index) {
	w.item(string(x.Kind))
	w.addIf(x.Kind != frm.PrimaryIndex, " ", QuoteName(x.Name))
	parts, separator, end := x.Parts, " (", ")"
	if period := w.definition.ApplicationTime; x.HasPeriod && period != nil {
		parts, end = parts[:len(parts)-2], ","+QuoteName(period.Name)+" WITHOUT OVERLAPS)"
	}
	isOrdered := x.IsUnique() || x.Kind == frm.PlainIndex
	for _, p := range parts {
		switch c := &w.Columns[p.Column]; {
		case !c.field.IsHidden:
			w.add(separator, QuoteName(c.Name))
			w.addIf(isOrdered && c.prefixBytes(p) > 0, fmt.Sprintf("(%d)", p.Length/c.collation.MaxBytes))
		case c.field.Generation != "": // a functional index
			w.fragment(separator+"(", c.field.Generation, ")")
		default:
			continue
		}
		w.addIf(isOrdered && p.IsDescending, " DESC")
		separator = ","
	}
	w.add(end)
	w.addIf(x.Parser != "", " WITH PARSER ", QuoteName(x.Parser))
	w.options(x.Options, x.Comment)
}

func (w *statementWriter) constraints() {
	for _, k := range w.ForeignKeys {
		w.item("CONSTRAINT ", QuoteName(k.Name), " FOREIGN KEY ", nameList(k.Columns...), " REFERENCES ")
		w.addIf(k.ParentDatabase != "" && k.ParentDatabase != w.Database, QuoteName(k.ParentDatabase), ".")
		w.add(QuoteName(k.ParentTable), " ", nameList(k.ParentColumns...))
		w.fragment(" ON DELETE ", k.OnDelete, "")
		w.fragment(" ON UPDATE ", k.OnUpdate, "")
	}
	for _, check := range w.definition.Checks {
		if period := w.definition.ApplicationTime; period == nil || period.Constraint != check.Name {
			w.item("CONSTRAINT ", QuoteName(check.Name))
			w.fragment(" CHECK (", check.Expression, ")")
			w.addIf(check.IsNotEnforced, " NOT ENFORCED")
		}
	}
}

func (w *statementWriter) tableOptions() {
	d := w.definition
	collation, isKnown := charset.ByID(d.Collation, w.IsMySQL)
	if !isKnown {
		w.fail(fmt.Errorf("it has the unknown collation %d", d.Collation))
	}
	w.add("\n) ENGINE=", w.Engine)
	w.addIf(w.AutoIncrement > 1, fmt.Sprint(" AUTO_INCREMENT=", w.nextAutoIncrement()))
	w.add(" DEFAULT CHARSET=", collation.Charset)
	w.addIf(!collation.IsBinary(), " COLLATE=", collation.Name)
	w.options(d.Options, d.Comment)
	w.addIf(w.IsVersioned, " WITH SYSTEM VERSIONING")
	if w.IsPartitioned && !strings.HasPrefix(d.Partitioning, "PARTITION BY ") {
		w.fail(sqltext.ErrUnsafe)
	}
	w.fragment("\n", withStartAsTime(d.Partitioning), "")
}

// nextAutoIncrement marks a counter beyond its column's range as the server does (ha_innodb.cc innobase_next_autoinc).
func (t *Table) nextAutoIncrement() uint64 {
	for _, c := range t.Columns {
		bits := 8 * c.size
		if c.encoding == signedInteger {
			bits--
		}
		if c.IsAutoIncrement && c.logged.IsInteger() && (t.AutoIncrement-1)>>bits != 0 {
			return math.MaxUint64
		}
	}
	return t.AutoIncrement
}

var intervalStart = regexp.MustCompile(`^(PARTITION BY SYSTEM_TIME .* STARTS )(\d{1,10})\b`)

// withStartAsTime replaces the seconds since 1970, which the server accepts only in a .frm file.
func withStartAsTime(partitioning string) string {
	match := intervalStart.FindStringSubmatch(partitioning)
	if match == nil {
		return partitioning
	}
	seconds, _ := strconv.ParseInt(match[2], 10, 64) // the pattern admits only numbers
	return match[1] + "TIMESTAMP'" + time.Unix(seconds, 0).UTC().Format(time.DateTime) + "'" + partitioning[len(match[0]):]
}
