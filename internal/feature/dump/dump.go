// Package dump writes the definitions and rows of tables as SQL or as JSON lines.
package dump

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/feature/pointintime"
	"github.com/lastwrite/lastwrite/internal/feature/replay"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
	"github.com/lastwrite/lastwrite/internal/format/frm"
	"github.com/lastwrite/lastwrite/report/escape"
)

// A Format is the syntax of a dump, and the extension of its files.
type Format string

// The formats.
const (
	SQL   Format = "sql"
	JSONL Format = "jsonl"
)

// A Source is a node whose selected tables can be dumped.
type Source struct {
	Header Header
	Tables []Entry

	prologue, epilogue string // of each SQL file
	objects            []object
	copies, repairs    []string // commands for the tables of other engines

	sandbox         string                       // the first line of each SQL file
	collationOf     func(database string) string // as clauses, "" if it is not known
	isSQLDump       bool
	hasEntireServer bool // its input has all tables, views, triggers and routines
}

// A Header says which state of a node the rows are.
type Header struct {
	Node     string   `json:"node"`
	UUID     string   `json:"uuid,omitempty"`
	Seqno    *int64   `json:"seqno,omitempty"`
	Index    uint64   `json:"index,omitempty"` // of a Raft log
	Title    string   `json:"title"`           // the node and its position
	Notes    []string `json:"notes,omitempty"`
	Warnings []string `json:"warnings,omitempty"` // why any row may be wrong

	Source analyze.Provenance `json:"source,omitzero"` // of a backup

	IsUnverified bool `json:"-"` // nothing shows whether the files are current
}

// An Entry is a table that is not open yet.
type Entry struct {
	Database, Table string

	open        func(context.Context) (table, error) // the error is why it is skipped
	rowsLeftOut string                               // why only its definition is written
	describe    func() *pointintime.BackupTable      // nil for SQLite
	constraints []definition                         // follow all tables
}

// A definition is a statement, and the function that returns the SQL which runs one like it under its settings.
type definition struct {
	statement string
	script    func(statement string) string
}

// Name returns database.table.
func (e Entry) Name() string { return strings.TrimPrefix(e.Database+"."+e.Table, ".") }

type table interface {
	size() Size
	write(ctx context.Context, out *output, progress func(int64)) (*tables.Result, error)
	Close()
}

// A Size has the bytes of the pages with rows, and of the files with indexes and off-page values; 0 if the file is shared.
type Size struct{ Rows, Files int64 }

// Size opens the table. The error says why it cannot be dumped.
func (e Entry) Size(ctx context.Context) (Size, error) {
	t, err := e.open(ctx)
	if err != nil {
		return Size{}, err
	}
	defer t.Close()
	if e.rowsLeftOut != "" {
		return Size{}, errors.New("its engine is not InnoDB")
	}
	return t.size(), nil
}

// A Progress shows how far the current table is.
type Progress interface {
	Start(total int64)
	Add(n int64)
	Done()
}

// A Job writes the tables of a source.
type Job struct {
	*Source
	Format   Format
	Progress func(table string) Progress
}

// WriteStream writes all tables to w.
func (j Job) WriteStream(ctx context.Context, w io.Writer) (*Summary, error) {
	out := j.begin(w)
	summary, err := j.each(ctx, func(_ Entry, write func(*output) error) error { return write(out) })
	if err != nil {
		return nil, err
	}
	out.objects(j.settleObjects(summary))
	for _, outcome := range summary.Objects {
		if outcome.Skipped != "" {
			out.record("skipped_object", outcome, outcome.lines()...)
		}
	}
	for _, outcome := range summary.Tables {
		if outcome.Skipped != "" {
			out.record("skipped", outcome, outcome.Lines(0)...)
		}
	}
	if summary.Steps != nil {
		out.record("steps", summary.Steps, summary.Steps...)
	}
	return summary, j.end(out)
}

// WriteFiles writes one file for each table into dir, which loads by itself, and one for all other objects.
func (j Job) WriteFiles(ctx context.Context, dir string) (*Summary, error) {
	into := func(name string, write func(*output) error) error {
		f, err := j.create(dir, name)
		if err != nil {
			return err
		}
		out := j.begin(f)
		return cmp.Or(write(out), j.end(out), f.Sync(), f.Close())
	}
	summary, err := j.each(ctx, func(e Entry, write func(*output) error) error {
		return into(strings.TrimPrefix(frm.FileName(e.Database)+"."+frm.FileName(e.Table), "."), write)
	})
	if err != nil {
		return nil, err
	}
	objects := j.settleObjects(summary)
	if len(objects) == 0 {
		return summary, nil
	}
	summary.Header.Notes = append(slices.Clone(j.Header.Notes), fmt.Sprintf("Load %s.%s last: it has everything but the tables.", objectsFile, j.Format))
	return summary, into(objectsFile, func(out *output) error {
		out.objects(objects)
		return nil
	})
}

// create adds a digest to a name that is too long, or that differs from another only in case where the file system ignores that.
func (j Job) create(dir, name string) (*os.File, error) {
	const maxName = 200
	open := func(name string) (*os.File, error) {
		return os.OpenFile(filepath.Join(dir, name+"."+string(j.Format)), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	}
	if len(name) <= maxName {
		if f, err := open(name); !errors.Is(err, fs.ErrExist) {
			return f, err
		}
	}
	return open(fmt.Sprintf("%.*s-%.4x", maxName, name, sha256.Sum256([]byte(name))))
}

func (j Job) each(ctx context.Context, into func(Entry, func(*output) error) error) (*Summary, error) {
	summary := &Summary{Header: j.Header, Steps: j.steps()}
	for _, e := range j.Tables {
		outcome := Outcome{Table: e.Name(), Skipped: e.rowsLeftOut}
		var err error
		if t, reason := e.open(ctx); reason != nil {
			outcome.Skipped = reason.Error()
		} else {
			err = into(e, func(out *output) error { return j.writeTable(ctx, out, t, &outcome) })
			t.Close()
		}
		if err = cmp.Or(ctx.Err(), err); err != nil {
			return nil, fmt.Errorf("%s: %w", e.Name(), err)
		}
		summary.Tables = append(summary.Tables, outcome)
	}
	return summary, nil
}

func (j Job) writeTable(ctx context.Context, out *output, t table, outcome *Outcome) error {
	progress := j.Progress(outcome.Table)
	progress.Start(t.size().Rows)
	defer progress.Done()
	out.table = outcome.Table
	result, err := t.write(ctx, out, progress.Add)
	if err != nil {
		return err
	}
	outcome.isCreated = true
	if outcome.Skipped != "" {
		return nil
	}
	outcome.Rows, outcome.Losses, outcome.Warnings, outcome.Notes = result.Rows, result.Losses, result.Doubts, result.Notes
	outcome.Conflicts = result.Conflicts
	outcome.Partial = result.Partial
	outcome.Unverified = result.Unverified
	out.record("result", outcome, append(outcome.Lines(0), outcome.total())...)
	return nil
}

func (j Job) begin(w io.Writer) *output {
	out := &output{Writer: bufio.NewWriterSize(w, 64<<10), format: j.Format}
	header := struct {
		Schema string `json:"schema"`
		Header
	}{"lastwrite.dump/1", j.Header}
	out.sql("%s", j.sandbox)
	out.record("header", header, append([]string{"lastwrite dump of " + j.Header.Title}, j.Header.lines()...)...)
	out.sql("%s", j.prologue)
	return out
}

func (j Job) end(out *output) error {
	out.sql("%s", j.epilogue)
	out.record("end", true, "End of the dump.")
	return out.Flush()
}

// An output keeps its first error until it is flushed.
type output struct {
	*bufio.Writer
	format Format
	table  string // that is being written

	// These are set while a table is written for a later point, into a database that is selected already.
	relocate  func(statement string) string
	omitsRows bool
}

// use selects the database of a table, unless the table is built elsewhere.
func (o *output) use(statements string) {
	if o.relocate == nil {
		o.sql("\n%s", statements)
	}
}

// countError follows a statement that builds a table for a later point. That table is only published if none has failed.
func (o *output) countError() {
	if o.relocate != nil {
		o.sql("%s", replay.CountError)
	}
}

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
		fmt.Fprintf(o, format, args...)
	}
}

// record writes a JSON line with one key, or SQL comments.
func (o *output) record(key string, value any, comments ...string) {
	if o.format == JSONL {
		fmt.Fprintf(o, "%s\n", toJSON(map[string]any{key: value}))
	}
	for _, line := range comments {
		o.sql("-- %s\n", escape.Text(line))
	}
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
