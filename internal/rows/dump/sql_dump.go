package dump

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// An sqlFile is an SQL dump. It is read once for its definitions, and once more for the rows.
type sqlFile struct {
	*sqldump.Index
	read func(use func(io.Reader) error) error

	rows *sqldump.RowReader // nil before the first rows
	stop func()             // closes the file of rows
}

// FromSQLDump returns the selected tables and objects of an SQL dump, and a function that closes it.
// If continuesInLogs is set, a table is only exact if it is consistent with the position that the dump states.
func FromSQLDump(ctx context.Context, b *backups.Backup, selection *tables.Selection, continuesInLogs bool) (_ *Source, closeFile func(), _ error) {
	f := &sqlFile{read: func(use func(io.Reader) error) error { return b.ReadContent(ctx, use) }, stop: func() {}}
	err := f.read(func(r io.Reader) (err error) {
		f.Index, err = sqldump.ReadIndex(r)
		return err
	})
	if f.Index == nil || ctx.Err() != nil {
		return nil, nil, cmp.Or(ctx.Err(), err)
	}
	if f.Program == "" && len(f.Tables) == 0 {
		return nil, nil, errors.New("it is no SQL dump of MariaDB or MySQL")
	}
	if b.Summary == nil {
		b.AdoptSummary(f.Summary)
	}

	s := &Source{Header: Header{Node: b.Name, Title: b.Path, Warnings: f.doubts(err)}, prologue: tabledef.Session, isSQLDump: true}
	s.collationOf = func(database string) string { return f.Collations[database] }
	s.sandbox = prose.If(f.IsSandboxed, "/*M!999999\\- enable the sandbox mode */\n")
	for _, t := range f.Tables {
		if selection.Has(t.Database, t.Table) {
			s.addDumpedTable(f, t, continuesInLogs)
		}
	}
	for _, o := range f.Definitions {
		if selection.Has(o.Name.Database, cmp.Or(o.Table, o.Name.Table)) {
			s.addDumpedObject(f, o)
		}
	}
	s.databases = f.DatabaseNames
	s.addEmptyDatabases(selection)
	if len(s.Tables) > 0 && s.Tables[0].Database == "" {
		s.Header.Notes = append(s.Header.Notes, "The dump names no database, so load this with mariadb DATABASE.")
	}
	return s, func() { f.stop() }, nil
}

// DefineDatabases takes the default collations that the source does not state from SQL with CREATE DATABASE statements.
func (s *Source) DefineDatabases(r io.Reader) error {
	defined, err := sqldump.ReadIndex(r)
	if err != nil {
		return err
	} else if defined == nil || len(defined.Collations) == 0 {
		return errors.New("it has no CREATE DATABASE, which is all that an SQL dump can lack")
	}

	own := s.collationOf
	s.collationOf = func(database string) string { return cmp.Or(own(database), defined.Collations[database]) }
	return nil
}

// doubts says why rows of any table may be missing or wrong. err has ended the reading.
func (f *sqlFile) doubts(err error) (doubts []string) {
	add := func(applies bool, format string, args ...any) {
		if applies {
			doubts = append(doubts, fmt.Sprintf(format, args...))
		}
	}
	add(err != nil, "the file is truncated or damaged after line %d (%v), so rows, keys or triggers may be missing", f.Lines, err)
	add(err == nil && !f.IsComplete && (!f.LacksEndMark || f.IsTruncated), "the dump ends early, in line %d, so rows, keys or triggers may be missing", f.Lines)
	add(f.Lines == 1 && len(f.Tables) == 0, "all of it is one line; if its lines end with CR alone, convert them to LF")
	add(f.Flaw.Kind != "", "line %d %s; rows may be missing", f.Flaw.Line, f.Flaw.Kind)
	add(f.UndefinedLine > 0, "line %d has rows of a table that the dump does not create; they are left out", f.UndefinedLine)
	add(f.LoadsFiles, "its LOAD DATA statements are left out, with the rows in their files")
	add(f.IsUTF16, "it was saved as UTF-16, which may have changed binary values and all characters outside of ASCII")
	add(f.Alteration.Kind != "", "binary values are destroyed: from line %d on, those of a column %s", f.Alteration.Line, f.Alteration.Kind)
	add(f.LossyCharset != "", "it was made with the character set %s, so question marks may stand for other characters", f.LossyCharset)
	return doubts
}

func (f *sqlFile) use(database string) string {
	return prose.If(database != "", "%s%s;\nUSE %s;\n", tabledef.CreateDatabase(database, ""), f.Collations[database], tabledef.QuoteName(database))
}

// checkDefinition refuses a definition that a client would not run as the server of the dump had it.
func checkDefinition(database string, create sqldump.Statement) error {
	if create.IsUnsafe {
		return sqltext.ErrUnsafe
	}
	return checkDatabase(database)
}

func checkDatabase(name string) error {
	if _, isPlain := sqltext.Identifier(name); !isPlain && name != "" { // the client parses USE itself
		return sqltext.ErrUnsafe
	}
	return nil
}

func definitionOf(s sqldump.Statement) definition {
	return definition{s.Text, func(text string) string {
		changed := s
		changed.Text = text
		return s.Session.Script() + changed.Script() + tabledef.Session
	}}
}

func (s *Source) addDumpedTable(f *sqlFile, t *sqldump.Table, continuesInLogs bool) {
	e := Entry{Database: t.Database, Table: t.Table, constraints: lists.Map(t.Constraints, definitionOf)}
	refusal := checkDefinition(t.Database, t.Create)
	e.isUnsafe = refusal != nil
	e.open = func(context.Context) (table, error) { return dumpedTable{t, f}, refusal }
	e.describe = func() *pointintime.BackupTable {
		described := &pointintime.BackupTable{Name: pointintime.Name{Database: t.Database, Object: t.Table}, Statements: []string{t.Create.Text}}
		described.IsSequence = ddl.Parse(t.Create.Text, "").Kind == "SEQUENCE"
		described.HasRoundedFloats = ddl.Keywords(t.Create.Text)["FLOAT"]
		generating := f.generatingDefinition(t)
		described.HasZoneColumns = generating != nil && !generating.RecomputesExactly()
		for _, c := range t.Constraints {
			described.Statements = append(described.Statements, c.Text)
		}
		switch engine := ddl.OtherEngine(t.Create.Text); {
		case !continuesInLogs:
		case t.Database == "":
			described.Fault = "the dump names no database, so its changes cannot be found in the logs"
		case engine != "":
			described.HasOtherEngine = true
			described.Fault = "its engine is " + engine + ", so its rows in the dump need not be those of the dump's position"
		}

		start, isID := ddl.RowStart(t.Create.Text)
		described.LacksHistory, described.IsVersionedByID = continuesInLogs && start != "" && !t.HasHistory, isID
		return described
	}
	s.Tables = append(s.Tables, e)
	for _, c := range e.constraints {
		outcome := ObjectOutcome{Kind: "foreign key", Name: e.Name()}
		s.objects = append(s.objects, object{ObjectOutcome: outcome, table: e.Name(), script: f.use(t.Database) + c.script(c.statement)})
	}
}

func (s *Source) addDumpedObject(f *sqlFile, o *sqldump.Definition) {
	d := definitionOf(o.Create)
	if strings.Contains(f.Server, "MariaDB") && ddl.Parse(d.statement, "").HasComments { // the client would remove them, or end the statement in one
		verbatim := d.script
		d.script = func(text string) string { return verbatim(fmt.Sprintf("EXECUTE IMMEDIATE X'%x'", text)) }
	}
	name := Entry{Database: o.Name.Database, Table: o.Name.Table}.Name()
	next := object{ObjectOutcome: ObjectOutcome{Kind: strings.ToLower(o.Kind), Name: name}, script: f.use(o.Name.Database) + d.script(d.statement)}
	if err := checkDefinition(o.Name.Database, o.Create); err != nil {
		next.Skipped = err.Error()
	}
	if o.Table != "" {
		next.table = Entry{Database: o.Name.Database, Table: o.Table}.Name()
	}
	next.described = &pointintime.Object{
		Kind: next.Kind, Name: pointintime.Name{Database: o.Name.Database, Object: o.Name.Table}, Table: o.Table,
		Create: d.statement, Script: d.script, Skipped: next.Skipped,
	}
	s.objects = append(s.objects, next)
}

// readRows shows the INSERT statements of a table to visit. It opens the file again if they are before those of the last table.
func (f *sqlFile) readRows(t *sqldump.Table, mayJoin bool, visit func(sqldump.Statement) error) error {
	if f.rows == nil || f.rows.HasPassed(t) {
		if err := f.reopen(); err != nil {
			return err
		}
	}
	return f.rows.Read(t, mayJoin, visit)
}

func (f *sqlFile) reopen() (err error) {
	f.stop()
	f.rows = nil

	// read only lends its reader, so it has to wait in a coroutine.
	next, stop := iter.Pull(func(yield func(io.Reader) bool) {
		err = f.read(func(r io.Reader) error {
			yield(r)
			return nil
		})
	})
	f.stop = stop
	if r, isOpen := next(); isOpen {
		f.rows = f.NewRowReader(r)
	}
	return err
}

type dumpedTable struct {
	*sqldump.Table
	file *sqlFile
}

func (t dumpedTable) size() Size { return Size{Rows: t.Bytes} }

func (dumpedTable) Close() {}

func (t dumpedTable) write(_ context.Context, out *output, progress func(int64)) (*tables.Result, error) {
	out.use(t.file.use(t.Database))
	var session *sqldump.Session
	write := func(s sqldump.Statement) error {
		if session == nil || *session != s.Session {
			session = new(s.Session)
			out.sql("%s", session.Script())
		}
		_, err := out.WriteString(s.Script())
		out.countError()
		return err
	}
	create := t.Create
	create.Text = out.relocated(create.Text)
	err := write(create)
	result := &tables.Result{}
	if err == nil && t.Rows > 0 && !out.omitsRows {
		refused := t.file.RefusedValues[t.TableName]
		mayJoin := len(refused) == 0 && !out.countsErrors() // both concern each statement
		err = t.file.readRows(t.Table, mayJoin, func(insert sqldump.Statement) error {
			result.Rows += insert.Rows
			progress(insert.Size)
			insert.Text = refused.Repair(insert.Text)
			if t.file.HasInvalidDates {
				insert.Session = insert.Session.WithInvalidDates()
			}
			return write(insert)
		})
	}
	for i := 0; i < len(t.Finish) && err == nil; i++ {
		err = write(t.Finish[i])
	}
	if t.IsRewritten {
		result.Doubts = []string{"another statement than INSERT changes it in the dump, and is left out"}
	}
	if slices.ContainsFunc(t.file.MaskedMembers, func(a sqldump.Alteration) bool { return a.Table == t.TableName }) && !out.omitsRows {
		result.Doubts = append(result.Doubts, "the load empties values that "+string(sqldump.LostMembers)+
			"; write the real members into CREATE TABLE in a copy of the dump")
	}
	if err != nil {
		return nil, err
	}

	out.sql("%s", tabledef.Session)
	if z := newZoneCheck(out, pointintime.Name{Database: t.Database, Object: t.Table.Table}, t.file.generatingDefinition(t.Table)); z != nil {
		z.requireZone()
		result.Notes = []string{z.note(false)}
	}
	return result, nil
}
