// Package tables finds the tables of a MariaDB or MySQL data directory, and reads their committed rows.
package tables

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/innodict"
	"github.com/lastwrite/lastwrite/parse/mysql/sdi"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A Catalog lists the tables of a node.
type Catalog struct {
	Node     string
	Snapshot *innodb.Snapshot
	Entries  []*Entry // sorted by name
	Doubts   []string // why the definitions or rows of any table may be wrong
	// IsUnverified means that there are only table files, and nothing shows whether the server had written all changes to them.
	IsUnverified bool

	storage    *galera.Storage
	byName     map[[2]string]*Entry
	bySpace    map[uint32]string // file names; nil until they are needed
	isMySQL    bool              // MySQL 8
	dictionary *mysqlDictionary  // of MySQL 8, nil without mysql.ibd
	views      []string          // their .frm files
	unfinished []string          // the .frm files of interrupted schema changes
}

// An Entry is a table that is not open yet.
type Entry struct {
	Database, Table string // the database of a single .ibd file of MariaDB is ""

	definition  func() (*tabledef.Table, error)
	places      []place
	engineFiles []string // of another engine than InnoDB
	id          uint64   // in the dictionary of MySQL 8, 0 if it is not known
}

// A place is where a table or one partition is stored.
type place struct {
	file     string // the usual name; "" if only the space id is known
	listed   *innodict.Table
	mysql    *tabledef.Storage
	isOrphan bool // the dictionary is readable and does not list it
}

// Name returns database.table.
func (e *Entry) Name() string { return strings.TrimPrefix(e.Database+"."+e.Table, ".") }

// Open lists the tables of a data directory.
func Open(ctx context.Context, node string, s *galera.Storage) (*Catalog, error) {
	c := newCatalog(node, s)
	if s.IsMySQL || c.hasOnlySDI() {
		c.addMySQL(ctx)
		if s.IsMySQL {
			c.dictionary = c.readMySQLDictionary(ctx)
		} else {
			c.Doubts = append(c.Doubts, "mysql.ibd is missing, so a table whose file is missing too cannot be named")
		}
	} else {
		dictionary, err := innodict.Read(ctx, s.Snapshot)
		if err != nil {
			c.Doubts = append(c.Doubts, fmt.Sprintf("InnoDB's dictionary is unreadable, so foreign keys and the tables in ibdata1 are missing (%s)", err))
		}
		c.addMariaDB(dictionary)
		c.addInterrupted()
		c.addEngineFiles()
	}
	for _, link := range s.Absent {
		c.refuse(frm.NameOfFile(link), "*", errors.New("the database is a link to a directory that was not provided"))
	}
	return c.sorted(), ctx.Err()
}

// OpenFiles lists the tables in .ibd and .frm files that are not in a data directory.
func OpenFiles(ctx context.Context, node string, fsys fs.FS, names []string, keys galera.KeyFiles) (*Catalog, error) {
	s := &galera.Storage{Snapshot: &innodb.Snapshot{}, FS: fsys, Files: map[string]string{}}
	s.KeyFiles = func() [][]byte { return keys }
	for _, name := range names {
		short := path.Join(path.Base(path.Dir(name)), path.Base(name))
		if other := s.Files[short]; other != "" {
			return nil, fmt.Errorf("%s and %s belong to the same table; pass one of their directories", other, name)
		}
		s.Files[short] = name
	}
	c := newCatalog(node, s)
	c.addFiles(ctx)
	if !c.isMySQL {
		c.addEngineFiles()
	}
	c.IsUnverified = true
	return c.sorted(), ctx.Err()
}

// addFiles lists the tables without InnoDB's dictionary.
func (c *Catalog) addFiles(ctx context.Context) {
	if c.hasOnlySDI() {
		c.addMySQL(ctx)
	} else {
		c.addMariaDB(nil)
	}
}

// hasOnlySDI reports whether the definitions are those of MySQL 8.
func (c *Catalog) hasOnlySDI() bool {
	isMySQL := func(name string) bool { return c.formatOf(name).MySQL }
	return len(c.files(".frm")) == 0 && (len(c.files(".sdi")) > 0 || slices.ContainsFunc(c.files(".ibd"), isMySQL))
}

func newCatalog(node string, s *galera.Storage) *Catalog {
	return &Catalog{Node: node, Snapshot: s.Snapshot, Doubts: slices.Clone(s.Doubts), storage: s, byName: map[[2]string]*Entry{}}
}

// Compare orders entries by name.
func (e *Entry) Compare(other *Entry) int {
	return cmp.Or(cmp.Compare(e.Database, other.Database), cmp.Compare(e.Table, other.Table))
}

func (c *Catalog) sorted() *Catalog {
	c.Entries = slices.SortedFunc(maps.Values(c.byName), (*Entry).Compare)
	return c
}

// Find returns the table of that name, nil if there is none.
func (c *Catalog) Find(database, table string) *Entry { return c.byName[[2]string{database, table}] }

func (c *Catalog) entry(database, table string) *Entry {
	e := c.Find(database, table)
	if e == nil {
		e = &Entry{Database: database, Table: table}
		c.byName[[2]string{database, table}] = e
	}
	return e
}

func (c *Catalog) refuse(database, table string, reason error) {
	c.entry(database, table).definition = func() (*tabledef.Table, error) { return nil, reason }
}

// HasDefinition reports whether a file defines the table, readable or not.
func (e *Entry) HasDefinition() bool { return e.definition != nil }

// Definition returns the definition of a table without opening its tablespaces.
func (e *Entry) Definition() (*tabledef.Table, error) {
	if e.definition == nil && len(e.engineFiles) > 0 {
		return nil, fmt.Errorf("its .frm file is missing; its rows are in %s", e.engineFiles[0])
	}
	if e.definition == nil {
		return nil, errors.New("its .frm file is missing; pass its CREATE TABLE statement with --definition")
	}
	d, err := e.definition()
	if err != nil {
		return nil, err
	}
	d.Database, d.Name = e.Database, e.Table
	if len(e.places) > 0 && e.places[0].listed != nil {
		d.ForeignKeys = foreignKeys(e.places[0].listed.ForeignKeys)
	}
	return d, nil
}

// Databases returns the databases that the dictionary or a file db.opt shows, sorted. They need not have a table.
func (c *Catalog) Databases() (names []string) {
	if c.dictionary != nil {
		names = slices.Collect(maps.Keys(c.dictionary.collations))
	}
	for _, file := range c.files(".opt") {
		if dir, base := path.Split(file); dir != "" && base == "db.opt" {
			names = append(names, frm.NameOfFile(path.Clean(dir)))
		}
	}

	names = slices.DeleteFunc(names, func(name string) bool { return name == "information_schema" }) // only MySQL's dictionary lists it
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// CreateDatabase returns the statement that creates a database unless it exists.
func (c *Catalog) CreateDatabase(name string) string {
	if c.dictionary != nil {
		return tabledef.CreateDatabase(name, c.dictionary.collations[name])
	}
	options, _ := c.readSmall(frm.FileName(name) + "/db.opt") // without it the server uses its defaults too
	return tabledef.CreateDatabase(name, tabledef.DatabaseCollation(options))
}

// files returns the names with an extension in the data directory and its databases, sorted.
func (c *Catalog) files(extension string) (names []string) {
	for name := range c.storage.Files {
		isHidden := strings.HasPrefix(name, ".") || strings.Contains(name, "/.") // .sst, and the ._ files of macOS
		if path.Ext(name) == extension && strings.Count(name, "/") <= 1 && !isHidden {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// fileOf returns the name of a table's file.
func fileOf(database, table, extension string) string {
	return path.Join(frm.FileName(database), frm.FileName(table)+extension)
}

func (c *Catalog) readSmall(name string) ([]byte, error) {
	if c.storage.Files[name] == "" {
		return nil, fmt.Errorf("%s is missing", name)
	}
	f, err := c.storage.FS.Open(c.storage.Files[name])
	if err != nil {
		return nil, err
	}
	defer f.Close()

	var content bytes.Buffer
	if info, err := f.Stat(); err == nil { // one read, instead of several that grow
		content.Grow(int(min(uint64(info.Size()), sdi.MaxSize)) + bytes.MinRead)
	}
	_, err = content.ReadFrom(io.LimitReader(f, sdi.MaxSize))
	return content.Bytes(), err
}

// openRaw opens a file for reading at any offset.
func (c *Catalog) openRaw(name string) (innodb.File, *tableFile, error) {
	if c.storage.Files[name] == "" {
		return innodb.File{}, nil, fmt.Errorf("%s is missing", name)
	}
	f := &tableFile{fsys: c.storage.FS, name: c.storage.Files[name]}
	if err := f.open(); err != nil {
		return innodb.File{}, nil, err
	}
	return innodb.File{Name: name, At: f, Size: f.size}, f, nil
}

// openFile opens a tablespace. A file that is not there counts as empty, since the redo log may create it.
func (c *Catalog) openFile(name string, id uint32) (*innodb.Tablespace, *tableFile, error) {
	return c.openIn(c.Snapshot, name, id)
}

func (c *Catalog) openIn(s *innodb.Snapshot, name string, id uint32) (*innodb.Tablespace, *tableFile, error) {
	if c.storage.Files[name] == "" {
		space, err := s.Tablespace(innodb.File{Name: name, At: bytes.NewReader(nil)}, id)
		if err != nil {
			return nil, nil, fmt.Errorf("%s is missing", cmp.Or(name, fmt.Sprintf("the file of tablespace %d", id)))
		}
		return space, nil, nil
	}
	file, closer, err := c.openRaw(name)
	if err != nil {
		return nil, nil, err
	}
	space, err := s.Tablespace(file, id)
	if err != nil {
		closer.Close()
		return nil, nil, err
	}
	return space, closer, nil
}

// formatOf returns the zero value for a file that is no tablespace.
func (c *Catalog) formatOf(name string) innodb.Space {
	space, file, err := c.openFile(name, innodb.NoID)
	if err != nil {
		return innodb.Space{}
	}
	defer file.Close()
	return space.Format()
}

// openSpace opens the tablespace with an id. Its file has another name after an interrupted RENAME, and in
// a backup during which the table was renamed or rebuilt (MariaDB extra/mariabackup/xtrabackup.cc backup_fix_ddl).
func (c *Catalog) openSpace(name string, id uint32) (*innodb.Tablespace, *tableFile, error) {
	if id == 0 && c.Snapshot.System() != nil {
		return c.Snapshot.System(), nil, nil
	}
	space, file, err := c.openFile(name, id)
	if id == innodb.NoID || err == nil && space.Format().ID == id {
		return space, file, err
	}
	if err == nil {
		file.Close()
		err = fmt.Errorf("%s is the file of another table", name)
	}
	if c.bySpace == nil {
		c.bySpace = map[uint32]string{}
		for _, other := range slices.Concat(c.files(".ibd"), c.files(".new")) {
			c.bySpace[c.formatOf(other).ID] = other
		}
	}
	if space, file, otherErr := c.openFile(c.bySpace[id], id); otherErr == nil {
		return space, file, nil
	}
	return nil, nil, err
}
