package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/mydumper"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// isTabDirectory tells the two kinds of directories with dumps apart.
func isTabDirectory(fsys fs.FS, dir string) bool {
	return !mydumper.Recognize(fsys, dir, analyze.List(fsys, dir))
}

// readDumpDirectory sums up the files of mydumper, or of mysqldump --tab.
func (b *Backup) readDumpDirectory(ctx context.Context) error {
	files, err := b.In.Files(ctx)
	if err != nil {
		return err
	}
	b.Summary.Rows = map[sqldump.TableName]int64{}
	defer b.Summary.Sort()
	if isTabDirectory(files, b.Member) {
		b.Layout = TabFiles
		return b.readTabFiles(ctx, analyze.List(files, b.Member))
	}
	b.Layout = MydumperFiles
	d, err := mydumper.Read(files, b.Member)
	if err != nil {
		return err
	}
	return b.readMydumperFiles(ctx, d)
}

// readFile passes the content of a file in the backup's directory to use, and names the file in an error.
func (b *Backup) readFile(ctx context.Context, name string, use func(io.Reader) error) error {
	err := (&pathlist.Entry{In: b.In, Member: path.Join(b.Member, name)}).Read(ctx, func(content io.Reader, _ []string) error { return use(content) })
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

func (b *Backup) addFault(text string) { b.Fault = cmp.Or(b.Fault, &pathlist.Defect{Text: text}) }

// AddQuotedNames adds the databases and tables that the fault and the listed files of a directory name, so that they can be redacted.
func (b *Backup) AddQuotedNames(names *analyze.Names) {
	quoted := strings.Join(slices.Concat(b.EmptyFiles, b.PrintedFiles), " ")
	if b.Fault != nil {
		quoted += " " + b.Fault.Text
	}

	for _, name := range b.filed {
		if name.Database != "" && strings.Contains(quoted, name.Database) {
			names.Add(analyze.DatabaseName, name.Database)
		}
		if name.Table != "" && strings.Contains(quoted, name.Table) {
			names.Add(analyze.TableName, name.Table)
		}
	}
}

// addRows counts the rows of a file.
func (b *Backup) addRows(table sqldump.TableName, rows int64) {
	if sqldump.IsSystemDatabase(table.Database) {
		b.Summary.System.Rows += rows
		return
	}
	b.Summary.Application.Rows += rows
	b.Summary.Rows[table] += rows
}

func (b *Backup) contentsOf(database string) *sqldump.Contents {
	if sqldump.IsSystemDatabase(database) {
		return &b.Summary.System
	}
	return &b.Summary.Application
}

// IsOfMydumper reports whether a dump that was read is a directory of that program.
func (b *Backup) IsOfMydumper() bool {
	return b.Layout == MydumperFiles || b.Layout == CountedMydumperFiles
}

// LoadOfDirectory says how a running server gets a dump that has its own files for each table.
const LoadOfDirectory = "on a spare server, load it with the script of lastwrite restore -o load.sh"

func (b *Backup) readTabFiles(ctx context.Context, listing analyze.Listing) error {
	s := b.Summary
	s.IsComplete = true
	names := map[string]bool{}
	for _, file := range listing {
		names[file.Name()] = true
	}

	var reader sqldump.TabReader
	for _, file := range listing {
		table, suffix, isDefinition := strings.Cut(file.Name(), ".sql")
		if !isDefinition {
			continue
		}
		b.filed = append(b.filed, sqldump.TableName{Table: table})
		rowFile := table + ".txt" + suffix
		var definition *sqldump.Summary
		var isPrinted bool
		err := b.readFile(ctx, file.Name(), func(content io.Reader) (err error) {
			definition, isPrinted, err = reader.ReadDefinition(content)
			isPrinted = isPrinted && !names[rowFile] // it has then overwritten the definition of a table
			if err == nil && (definition.Flaw.Kind != "" || !definition.IsComplete && !isPrinted) {
				return errors.New("it does not consist of whole statements up to its closing line")
			}
			return err
		})
		if err != nil {
			return err
		}
		if isPrinted {
			b.PrintedFiles = append(b.PrintedFiles, file.Name())
			s.Include(sqldump.Catalog{Definers: definition.Definers}, sqldump.TableName{})
			continue
		}

		if definition.Completed.Reading.After(s.Completed.Reading) {
			s.Completed = definition.Completed
		}
		s.Server = definition.Server
		name := sqldump.TableName{Table: definedTable(definition, table)}
		if len(definition.DatabaseNames) > 0 {
			s.DatabaseNames = definition.DatabaseNames
			name.Database = s.DatabaseNames[0]
		}
		s.Include(definition.Catalog, name)
		contents := b.contentsOf(name.Database)
		contents.Tables += definition.Application.Tables + definition.System.Tables
		if !names[rowFile] {
			if definition.Application.Tables > 0 { // a view has none
				b.addFault("the dump lacks " + rowFile + ", with the rows of that table")
			}
			continue
		}
		contents.Dumped++
		err = b.readFile(ctx, rowFile, func(content io.Reader) error {
			rows, isComplete, err := reader.ReadRows(name, content)
			b.addRows(name, rows)
			if err == nil && !isComplete {
				return errors.New("it ends inside a row")
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	reader.Summarize(s)
	return nil
}

// definedTable returns the table that a file creates, or else the name of the file. That name is encoded, and not always
// reversibly: mariadb-dump 10.11.19 can encode each byte of a UTF-8 name as a letter of latin1 (measured).
func definedTable(definition *sqldump.Summary, file string) string {
	if tables := sortedTables(definition.Rows); len(tables) == 1 {
		return tables[0].Table
	}
	return file
}

func (b *Backup) readMydumperFiles(ctx context.Context, d *mydumper.Dump) error {
	s := b.Summary
	s.Completed = d.Finished
	s.IsComplete = !d.Finished.IsZero()
	s.DatabaseNames = d.Databases
	s.HasUsers = slices.Contains(d.Databases, "mysql")
	if !s.IsComplete {
		return nil
	}

	s.LogFile, s.LogOffset = d.Position.File, d.Position.Offset
	if gtids := d.Position.GTIDs; strings.Contains(gtids, ":") {
		s.GTIDSet = gtids
	} else {
		s.GTIDs = binlog.ParseGTIDState(gtids).String()
	}

	for _, database := range d.Uncreated() {
		b.addFault("the dump lacks " + database + "-schema-create.sql, which creates that database")
	}

	found := map[sqldump.TableName]int64{}
	isUncounted := map[sqldump.TableName]bool{}
	columns := map[sqldump.TableName]sqldump.Columns{} // the file of a definition sorts before those of its rows
	for _, file := range d.Files {
		table := sqldump.TableName{Database: file.Database, Table: file.Table}
		b.filed = append(b.filed, table)
		if file.IsOrphan {
			b.addFault("the dump lacks the definition of the table in " + file.Name)
		}
		if !file.HasRows {
			if err := b.readDefinition(ctx, table, file, columns); err != nil {
				return err
			}
			continue
		}
		rows, isCounted, err := b.readChunk(ctx, table, file, columns[table])
		if err != nil {
			return err
		}
		b.contentsOf(file.Database).Dumped++
		b.addRows(table, rows)
		found[table] += rows
		isUncounted[table] = isUncounted[table] || !isCounted
	}
	for _, table := range sortedTables(d.Rows) {
		b.filed = append(b.filed, table)
		b.Layout = CountedMydumperFiles
		if stated := d.Rows[table]; found[table] < stated && !isUncounted[table] {
			b.addFault(fmt.Sprintf("the dump has %s of %s.%s, and its metadata states %s",
				prose.Count(found[table], "row"), table.Database, table.Table, prose.Number(stated)))
		}
	}
	return nil
}

func (b *Backup) readDefinition(ctx context.Context, table sqldump.TableName, file mydumper.File, columns map[sqldump.TableName]sqldump.Columns) error {
	if file.IsTable {
		b.contentsOf(file.Database).Tables++
		b.addRows(table, 0)
	}
	return b.readFile(ctx, file.Name, func(content io.Reader) error {
		catalog, defined, isWhole, err := mydumper.ReadDefinitions(content)
		if file.IsTable {
			columns[table] = defined
		} else { // it is the stand-in of a view, or a stored program creates it
			catalog.Shapes, catalog.Parents = nil, nil
			catalog.Inexact = lists.Where(catalog.Inexact, func(x sqldump.Inexactness) bool { return x.Kind == sqldump.MisspelledName })
		}
		b.Summary.Include(catalog, table)
		if err == nil && !isWhole && file.IsTable {
			return errors.New("it ends inside a statement")
		}
		return err
	})
}

// readChunk counts the rows of a file of mydumper. Those of a .dat file are not counted if they do not end with a newline.
func (b *Backup) readChunk(ctx context.Context, table sqldump.TableName, file mydumper.File,
	columns sqldump.Columns) (rows int64, isCounted bool, err error) {
	var s *sqldump.Summary
	err = b.readFile(ctx, file.Name, func(content io.Reader) (err error) {
		switch s, err = columns.ReadRows(content); {
		case err != nil:
			return err
		case s.IsTruncated, s.Size == 0 && sqldump.MydumperForm.EmptyTable != sqldump.EmptyFile:
			return errors.New("it ends inside a statement")
		case s.Flaw.Kind != "":
			return fmt.Errorf("line %d %s", s.Flaw.Line, s.Flaw.Kind)
		}
		return nil
	})
	if err != nil {
		return 0, false, err
	}

	b.Summary.Include(s.Catalog, table)
	for _, masked := range s.MaskedMembers {
		masked.Table = table
		b.Summary.MaskedMembers = append(b.Summary.MaskedMembers, masked)
	}

	switch {
	case s.Size == 0:
		b.EmptyFiles = append(b.EmptyFiles, file.Name)
		return 0, true, nil
	case !s.LoadsFiles:
		return s.Application.Rows + s.System.Rows, true, nil
	case file.DataFile == "":
		b.addFault("the dump lacks the .dat file that " + file.Name + " loads")
		return 0, false, nil
	}
	err = b.readFile(ctx, file.DataFile, func(content io.Reader) (err error) {
		rows, isCounted, err = sqldump.CountTextRows(content)
		return err
	})
	if !isCounted {
		rows = max(rows, 1)
	}
	return rows, isCounted, err
}
