package dump

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// An output keeps its first error until it is flushed.
type output struct {
	*bufio.Writer
	format  Format
	dialect sqlout.Dialect
	script  *sqlout.Writer // nil unless the format is SQL

	table, lastTable string // that is being written, and the one before it
	hasZoneChecks    bool
	commented        int // the bytes of comments since the last statement

	// These are set while a table is written for a later point, into a database that is selected already.
	relocate  func(statement string) string
	omitsRows bool

	into string // the database for all tables, which exists; "" for their own
}

func newOutput(w io.Writer, f Format, d sqlout.Dialect) *output {
	if f != SQL {
		return &output{Writer: bufio.NewWriterSize(w, 64<<10), format: f}
	}
	script := sqlout.New(w, d)
	return &output{Writer: script.Writer, format: f, dialect: d, script: script}
}

// conclude writes the last lines. missing is why the load has to fail there, "" if it is complete.
func (o *output) conclude(missing string) {
	if missing == "" {
		o.record("end", true, "End of the dump.")
		return
	}

	o.record("end", true, "The dump is incomplete. To accept that, give the client "+o.dialect.PartialOption()+".")
	o.sql("%s", o.dialect.FailAsPartial(missing))
}

func (o *output) finish() error {
	if o.script == nil {
		return o.Flush()
	}
	return o.script.Finish()
}

// An UnfinishedError says that a dump has begun, and has not reached its end.
type UnfinishedError struct {
	Err error
	// Remains has sentences about the output so far, and about its load.
	Remains string
}

func (e *UnfinishedError) Error() string { return e.Err.Error() }

func (e *UnfinishedError) Unwrap() error { return e.Err }

// abort ends the output after an error, so that its load fails.
func (o *output) abort(cause error) error {
	where := "before the first table"
	if o.table != "" {
		where = "in " + o.table
	} else if o.lastTable != "" {
		where = "after " + o.lastTable
	}

	// A failed write is no news: either it is the cause, or the output fails without the rest.
	remains := "the output is incomplete: it ends " + where
	switch {
	case o.script == nil:
		_ = o.Flush()
		return &UnfinishedError{cause, remains}
	case !o.script.CanLoadPartly():
		remains += "; its load fails at the first line"
	case o.dialect == sqlout.SQLite:
		remains += "; its load fails, and commits nothing"
	default:
		remains += "; its load fails there\nthe server keeps what it has loaded" + prose.If(o.table != "", ", with only a part of %s", o.table) +
			"; drop those tables before you load again"
	}
	_ = o.script.Abort("the dump is incomplete: it ends " + where)
	return &UnfinishedError{cause, remains}
}

// use selects the database of a table, unless the table is built elsewhere.
func (o *output) use(statements string) {
	if o.into != "" {
		statements = "USE " + tabledef.QuoteName(o.into) + ";\n"
	}
	if o.relocate == nil {
		o.sql("\n%s", statements)
	}
}

// countError follows a statement that builds a table for a later point. That table is only published if none has failed.
func (o *output) countError() {
	if o.countsErrors() {
		o.sql("%s", replay.CountError)
	}
}

func (o *output) countsErrors() bool { return o.relocate != nil }

func (o *output) relocated(statement string) string {
	if o.relocate == nil {
		return statement
	}
	return o.relocate(statement)
}

func (o *output) writeChunk(chunk []byte) error {
	_, err := o.Write(chunk)
	return err
}

// sql writes text that only the SQL format has.
func (o *output) sql(format string, args ...any) {
	if o.format == SQL {
		if n, _ := fmt.Fprintf(o, format, args...); n > len("\n") {
			o.commented = 0
		}
	}
}

// comments writes lines that each start with "-- ". A stream can only be left failing within a statement, so one encloses many of them.
// The operator may turn the lines that start with a marker into statements; those must then be outside of it.
func (o *output) comments(lines []byte, marker string) error {
	if o.commented += len(lines); o.commented <= sqlout.MaxComments {
		return o.writeChunk(lines)
	}

	before, after := o.dialect.AroundComments()
	o.sql("%s%s", before, prose.If(marker != "", "%s", marker+after))
	err := o.writeChunk(lines)
	o.sql("%s%s", prose.If(marker != "", "%s", marker+before), after)
	return err
}

// record writes a JSON line with one key, or SQL comments.
func (o *output) record(key string, value any, comments ...string) {
	if o.format == JSONL {
		fmt.Fprintf(o, "%s\n", toJSON(map[string]any{key: value}))
		return
	}

	var lines bytes.Buffer
	for _, line := range comments {
		fmt.Fprintf(&lines, "-- %s\n", escape.Text(line))
	}
	_ = o.comments(lines.Bytes(), "") // finish reports it
}

func (o *output) definition(create string) {
	o.record("definition", map[string]string{"table": o.table, "sql": create})
	o.sql("%s;\n", o.relocated(create))
	o.countError()
}

// jsonPrefixes returns the start of a row's line, and the text before the value of each column. "}}" ends the line.
func (o *output) jsonPrefixes(key string, columns []string) (start string, prefixes []string) {
	separator := ""
	for _, name := range columns {
		prefixes, separator = append(prefixes, fmt.Sprintf("%s%s:", separator, toJSON(name))), ","
	}
	return fmt.Sprintf(`{"table":%s,%s:{`, toJSON(o.table), toJSON(key)), prefixes
}

func toJSON(value any) []byte {
	text, _ := json.Marshal(value) // strings and finite numbers always encode
	return text
}
