// Package dump writes the definitions and rows of tables as SQL or as JSON lines.
package dump

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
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

	dialect            sqlout.Dialect
	prologue, epilogue string // of each SQL file
	objects            []object
	databases          []string // of its input, with or without tables

	sandbox         string                       // the first line of each SQL file
	collationOf     func(database string) string // as clauses, "" if it is not known
	isSQLDump       bool
	hasEntireServer bool // its input has all tables, views, triggers and routines
}

// A Header says which state of a node the rows are.
type Header struct {
	Node     string     `json:"node"`
	UUID     string     `json:"uuid,omitempty"`
	Seqno    *int64     `json:"seqno,omitempty"`
	Index    uint64     `json:"index,omitempty"` // of a Raft log
	Title    prose.Text `json:"title"`           // the node and its position
	Notes    []string   `json:"notes,omitempty"`
	Warnings []string   `json:"warnings,omitempty"` // why any row may be wrong

	Source analyze.Provenance `json:"source,omitzero"` // of a backup

	IsUnverified bool `json:"-"` // nothing shows whether the files are current
}

// An Entry is a table that is not open yet.
type Entry struct {
	Database, Table string

	open         func(context.Context) (table, error) // the error is why it is skipped
	rowsLeftOut  string                               // why only its definition is written
	copy, repair string                               // the commands that bring those rows
	describe     func() *pointintime.BackupTable      // nil for SQLite
	constraints  []definition                         // follow all tables
	isUnsafe     bool                                 // a client could misread its definition, so it cannot be opened
	position     logs.Offset                          // see SetPosition
	joinedFrom   string                               // the title of its dump, if Join has added it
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

	// CheckInput is called after the last row. An error says that the rows may be wrong, as after a change of their files.
	CheckInput func(context.Context) error
	// HasUnreadFiles is called then too.
	HasUnreadFiles func() bool

	Series *Series // nil unless other jobs write the other databases

	leftOut string // see firstLeftOut
}

// firstLeftOut names a definition that the SQL will lack, "" if there is none. Any account that may create objects can cause that.
// It is known before the first row, so the load stops while the server is unchanged, and can be repeated.
func firstLeftOut(entries []Entry, objects []object) string {
	if i := slices.IndexFunc(entries, func(e Entry) bool { return e.isUnsafe }); i >= 0 {
		return "table " + entries[i].Name()
	}
	if i := slices.IndexFunc(objects, func(o object) bool { return o.Skipped != "" }); i >= 0 {
		return objects[i].title()
	}
	return ""
}

// WriteStream writes all tables to w.
func (j Job) WriteStream(ctx context.Context, w io.Writer) (*Summary, error) {
	j.leftOut = firstLeftOut(j.Tables, j.objects)
	out := j.begin(w)
	out.requireDefiners(j.definersOf(j.objects))
	summary, err := j.each(ctx, func(_ Entry, _ *Outcome, write func(*output) error) error { return write(out) })
	if err != nil {
		return nil, out.abort(err)
	}
	out.objects(j.Series.hold(j.settleObjects(summary)))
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
	return summary, j.end(out, summary)
}

// WriteFiles writes one file for each table into dir, which loads by itself, and one for all other objects.
// That one is finished last, and fails if the dump lacks anything. So a load of all files fails then too.
func (j Job) WriteFiles(ctx context.Context, dir string) (*Summary, error) {
	j.leftOut = firstLeftOut(j.Tables, j.objects)
	lastFile, err := j.create(dir, objectsFile)
	if err != nil {
		return nil, err
	}
	defer lastFile.Close()
	last := j.begin(lastFile)
	if err := last.Flush(); err != nil {
		return nil, err
	}

	summary, err := j.each(ctx, func(e Entry, outcome *Outcome, write func(*output) error) error {
		return j.writeFile(dir, e, outcome, write)
	})
	if err != nil {
		return nil, err
	}

	summary.isSplit = true
	objects := j.Series.hold(j.settleObjects(summary))
	if len(objects) == 0 && (j.Format != SQL || summary.missing() == "") {
		return summary, cmp.Or(lastFile.Close(), os.Remove(lastFile.Name()))
	}
	summary.Header.Notes = append(slices.Clone(j.Header.Notes), fmt.Sprintf("Load %s.%s last: it has everything but the tables.", objectsFile, j.Format))
	last.requireDefiners(j.definersOf(objects))
	last.objects(objects)
	return summary, cmp.Or(j.end(last, summary), lastFile.Sync(), lastFile.Close())
}

func (j Job) writeFile(dir string, e Entry, outcome *Outcome, write func(*output) error) error {
	f, err := j.create(dir, strings.TrimPrefix(frm.FileName(e.Database)+"."+frm.FileName(e.Table), "."))
	if err != nil {
		return err
	}
	defer f.Close()

	out := j.begin(f)
	if err := write(out); err != nil {
		return err
	}
	return cmp.Or(j.end(out, &Summary{Header: j.Header, Tables: []Outcome{*outcome}}), f.Sync(), f.Close())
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

func (j Job) each(ctx context.Context, into func(Entry, *Outcome, func(*output) error) error) (*Summary, error) {
	summary := j.newSummary()
	summary.Steps = steps(j.Tables)
	for _, e := range j.Tables {
		outcome := Outcome{Table: e.Name(), Skipped: e.rowsLeftOut}
		var err error
		if t, reason := e.open(ctx); reason != nil {
			outcome.Skipped = reason.Error()
		} else {
			err = into(e, &outcome, func(out *output) error { return j.writeTable(ctx, out, t, &outcome) })
			t.Close()
		}
		if err = cmp.Or(ctx.Err(), err); err != nil {
			return nil, fmt.Errorf("%s: %w", e.Name(), err)
		}
		summary.Tables = append(summary.Tables, outcome)
	}

	summary.InputError = j.CheckInput(ctx)
	summary.hasUnreadFiles = j.HasUnreadFiles()
	return summary, ctx.Err()
}

func (j Job) newSummary() *Summary {
	return &Summary{Header: j.Header, refusesAtStart: j.leftOut != "", partialOption: prose.If(j.Format == SQL, "%s", j.dialect.PartialOption())}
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
	out.table, out.lastTable = "", outcome.Table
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
	out := newOutput(w, j.Format, j.dialect)
	header := struct {
		Schema string `json:"schema"`
		Header
	}{"lastwrite.dump/1", j.Header}
	out.sql("%s", j.sandbox)
	out.record("header", header, append([]string{"lastwrite dump of " + j.Header.Title}, j.Header.lines()...)...)
	out.sql("%s", j.prologue)
	if j.leftOut != "" {
		out.sql("%s", refusalOfLeftOut(j.dialect, j.leftOut))
	}
	return out
}

func refusalOfLeftOut(d sqlout.Dialect, first string) string {
	return d.RefuseAsPartial("what the summary names; first " + first)
}

// end finishes a file. The client's status is all that a script sees of a pipe, so the SQL fails if the summary has an omission.
func (j Job) end(out *output, summary *Summary) error {
	out.sql("%s%s", j.epilogue, prose.If(out.hasZoneChecks, "%s", failIfZoneUnknown))
	if j.Series.isStream() { // a failure here would keep the other databases from being loaded
		j.Series.missing = cmp.Or(j.Series.missing, summary.missing())
	} else {
		out.conclude(summary.missing())
	}
	return out.finish()
}
