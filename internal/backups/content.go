package backups

import (
	"cmp"
	"context"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/mydumper"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// A catalog is what a backup holds.
type catalog struct {
	databases []string                    // sorted
	rows      map[sqldump.TableName]int64 // of each table of the application; 0 if they were not counted
	hasData   map[sqldump.TableName]bool  // of data files: the table has a file with rows, unlike a view
	// inDictionary has the InnoDB tables of MariaDB's data files. The verdict on those compares the files with InnoDB's dictionary.
	inDictionary map[sqldump.TableName]bool
	byShape      map[uint32][]sqldump.TableName // see tablesOfShape
}

func isApplicationDatabase(name string) bool { return !sqldump.IsSystemDatabase(name) }

func sortedTables(rows map[sqldump.TableName]int64) []sqldump.TableName {
	return slices.SortedFunc(maps.Keys(rows), func(a, b sqldump.TableName) int {
		return cmp.Or(cmp.Compare(a.Database, b.Database), cmp.Compare(a.Table, b.Table))
	})
}

// readHead returns what the first bytes of a dump, or the names of mydumper's files, state about its source.
func readHead(ctx context.Context, e *pathlist.Entry) (head sqldump.Head) {
	if e.IsDir {
		if d, err := mydumper.Read(e.In.FS(), e.Member); err == nil && !isTabDirectory(e.In.FS(), e.Member) {
			head.Database = lists.First(d.Databases, isApplicationDatabase)
		}
		return head
	}
	if e.DumpHead != nil && len(e.LaterParts) == 0 { // a first part may be shorter than a head
		return *e.DumpHead
	}
	_ = e.Read(ctx, func(content io.Reader, _ []string) error { // the verdict reports an error
		text, err := io.ReadAll(io.LimitReader(content, sqldump.HeadSize))
		head = sqldump.ReadHead(text)
		return err
	})
	return head
}

// dumpContent identifies the dumps of the same server and databases by one program. It is "" if the head names no database.
func dumpContent(h sqldump.Head) string {
	if h.Database == "" && !h.IsOfAll {
		return ""
	}
	return strings.Join([]string{"dump", string(h.Program), h.Host, h.Database}, "\x00")
}

// content identifies the server and the databases of a backup, "" if it does not state them. Physical backups
// of a cluster need none: they have its UUID.
func (b *Backup) content() string {
	if b.IsPhysical() && b.IsGood() && b.Verdict.History == "" {
		return "physical\x00" + strings.Join(b.catalog.databases, "\x00")
	}
	return dumpContent(b.head)
}

// databases returns the databases of the application that are known to be in a backup.
func (b *Backup) databases() []string {
	if b.catalog != nil {
		return lists.Where(b.catalog.databases, isApplicationDatabase)
	}
	return lists.Where([]string{cmp.Or(b.head.Database, b.head.FirstOfAll)}, func(name string) bool {
		return name != "" && isApplicationDatabase(name)
	})
}

// listEntry returns the catalog of a physical backup or a data directory, nil if it is of another family or cannot be read.
func listEntry(ctx context.Context, e *pathlist.Entry) *catalog {
	if e.System() != "galera" {
		return nil
	}
	return listDataDirectory(ctx, e)
}

// listDataDirectory returns nil if the directory cannot be read.
func listDataDirectory(ctx context.Context, e *pathlist.Entry) *catalog {
	files, err := e.In.Files(ctx)
	if err == nil {
		files, err = fs.Sub(files, e.DataDir())
	}
	if err != nil {
		return nil
	}
	return listTables(files)
}

func isDatabaseDirectory(e fs.DirEntry) bool {
	return e.IsDir() && isApplicationDatabase(e.Name()) && !strings.HasPrefix(e.Name(), "#")
}

var (
	dataSuffix   = regexp.MustCompile(`^(ibd|MYD|MAD)`)
	fulltextFile = regexp.MustCompile(`^(?i)fts_[[:xdigit:]]{16}_`)
)

// listTables returns the catalog of a physical backup, by the names of its files. An increment has a file for every table too.
func listTables(backup fs.FS) *catalog {
	c := &catalog{rows: map[sqldump.TableName]int64{}, hasData: map[sqldump.TableName]bool{}, inDictionary: map[sqldump.TableName]bool{}}
	for _, dir := range analyze.List(backup, ".") {
		if !isDatabaseDirectory(dir) {
			continue
		}
		files := analyze.List(backup, dir.Name())
		hasDefinitions := slices.ContainsFunc(files, func(file fs.DirEntry) bool { return path.Ext(file.Name()) == ".frm" })
		isDatabase := files.File("db.opt")
		for _, file := range files {
			stem, suffix, _ := strings.Cut(file.Name(), ".")
			table, _, _ := strings.Cut(stem, "#") // a partition follows it, and a temporary table starts with it
			if dataSuffix.MatchString(suffix) && !fulltextFile.MatchString(table) {
				c.hasData[sqldump.TableName{Database: dir.Name(), Table: table}] = true
			}
			if hasDefinitions && strings.HasPrefix(suffix, "ibd") {
				c.inDictionary[sqldump.TableName{Database: dir.Name(), Table: table}] = true
			}
			if table != "" && (suffix == "frm" || !hasDefinitions && strings.HasPrefix(suffix, "ibd")) {
				c.rows[sqldump.TableName{Database: dir.Name(), Table: table}] = 0
				isDatabase = true
			}
		}
		if isDatabase {
			c.databases = append(c.databases, dir.Name())
		}
	}
	return c
}

// KeptTables returns the tables of the application by the names that a server gives them, and the rows of a dump.
func (b *Backup) KeptTables() (tables []analyze.KeptTable) {
	if b.Summary != nil {
		for _, t := range sortedTables(b.Summary.Rows) {
			if !slices.Contains(b.Summary.Sequences, t) { // a dump sets its value in other ways than by a row
				tables = append(tables, analyze.KeptTable{Database: cmp.Or(b.defaultDatabase(), t.Database), Table: t.Table, Rows: b.Summary.Rows[t]})
			}
		}
		return tables
	}

	if b.catalog != nil {
		for _, t := range sortedTables(b.catalog.rows) {
			tables = append(tables, analyze.KeptTable{Database: frm.NameOfFile(t.Database), Table: frm.NameOfFile(t.Table)})
		}
	}
	return tables
}

// defaultDatabase returns where to load a dump that selects no database, "" for any other backup.
func (b *Backup) defaultDatabase() string {
	if b.Summary == nil || b.Summary.Databases > 0 {
		return ""
	}
	return cmp.Or(lists.First(b.Summary.DatabaseNames, isApplicationDatabase), "restored")
}
