package tables

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/innodict"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// Definitions is the catalog of a node whose transactions are read. Its server may be running, and the
// directory may have only the definitions. InnoDB is recovered only where foreign keys or sequences need that.
type Definitions struct {
	*Catalog
	// Names has the databases, tables and views in their own case, by their name in lower case.
	Names map[ddl.Name]ddl.Name

	node     *galera.Sources
	triggers *triggerList // of MySQL 8, once it was needed
}

// A triggerList has the IDs of the tables with triggers.
type triggerList struct {
	tables  []uint64
	isKnown bool
}

// OpenDefinitions lists the tables of a node. One whose folder cannot be read counts as unknown.
func OpenDefinitions(ctx context.Context, node *galera.Sources) *Definitions {
	s := &galera.Storage{Snapshot: &innodb.Snapshot{}, FS: node.FS, Files: map[string]string{}}
	d := &Definitions{Catalog: newCatalog(node.Name, s), Names: map[ddl.Name]ddl.Name{}, node: node}
	add := func(database, table string) {
		d.Names[ddl.NewName(database, table)] = ddl.Name{Database: database, Object: table}
	}
	folders, _ := fs.ReadDir(node.FS, node.Data)
	for _, folder := range folders {
		files, err := fs.ReadDir(node.FS, path.Join(node.Data, folder.Name()))
		if err != nil {
			continue
		}
		add(frm.NameOfFile(folder.Name()), "")
		for _, file := range files {
			name := path.Join(folder.Name(), file.Name())
			s.Files[name] = path.Join(node.Data, name)
		}
	}
	d.addFiles(ctx)
	for _, e := range d.sorted().Entries {
		add(e.Database, e.Table)
	}
	for _, name := range d.views {
		add(frm.TableOfFile(name))
	}
	return d
}

// File returns the .frm file of a table or view, nil if it cannot be read.
func (d *Definitions) File(name ddl.Name) []byte {
	content, _ := d.readSmall(fileOf(d.Names[name].Database, d.Names[name].Object, ".frm"))
	return content
}

// HasTriggers reports whether a table has triggers, and whether the files show that.
func (d *Definitions) HasTriggers(e *Entry) (hasTriggers, isKnown bool) {
	if !d.isMySQL {
		return d.storage.Files[fileOf(e.Database, e.Table, ".TRG")] != "", true
	}
	if d.triggers == nil {
		d.triggers = &triggerList{}
		d.storage.Files["mysql.ibd"] = path.Join(d.node.Data, "mysql.ibd")
		if file, closer, err := d.openRaw("mysql.ibd"); err == nil { // row events need no list
			d.triggers.tables, d.triggers.isKnown, _ = innodb.TablesWithTriggers(file)
			closer.Close()
		}
	}
	return slices.Contains(d.triggers.tables, e.id), d.triggers.isKnown && e.id != 0
}

// ForeignKeys returns the foreign keys in the system tablespace. isCurrent is false if some may be missing.
// It tries the pages as they are first, so that a running server's redo log is not read into memory.
func (d *Definitions) ForeignKeys(ctx context.Context) (keys []ddl.ForeignKey, isCurrent bool, err error) {
	if d.node.OpenInnoDB == nil {
		return nil, false, nil
	}
	add := func(listed []*innodict.ForeignKey) {
		for i, k := range foreignKeys(listed) {
			database, table := frm.TableOfFile(listed[i].Child)
			keys = append(keys, tabledef.Constraints(database, table, []tabledef.ForeignKey{k})...)
		}
	}
	files, release := d.node.OpenInnoDB()
	defer release()
	stored, isCurrent, err := innodict.StoredForeignKeys(ctx, files)
	add(stored)
	if isCurrent || err != nil || d.isMySQL {
		return keys, isCurrent, err
	}
	d.withRecovered(ctx, func(c *Catalog) {
		isCurrent = len(c.Doubts) == 0
		for _, e := range c.Entries {
			if len(e.places) > 0 && e.places[0].listed != nil {
				add(e.places[0].listed.ForeignKeys)
			}
		}
	})
	return keys, isCurrent, ctx.Err()
}

// withRecovered calls use with the catalog after recovery, unless the files do not suffice for that.
func (d *Definitions) withRecovered(ctx context.Context, use func(*Catalog)) (isRecovered bool) {
	if d.node.OpenStorage == nil {
		return false
	}
	s, err := d.node.OpenStorage(ctx)
	if err != nil {
		return false
	}
	defer s.Close()
	if s.Unrecovered != "" {
		return false
	}
	c, err := Open(ctx, d.Node, s)
	if err == nil {
		use(c)
	}
	return err == nil
}

// SequenceRows returns the values in the only row of each of these sequences, as SQL. Those that cannot be read are missing.
func (d *Definitions) SequenceRows(ctx context.Context, names []ddl.Name) map[ddl.Name][]string {
	rows := map[ddl.Name][]string{}
	read := func(c *Catalog) {
		for _, name := range names {
			if row, err := c.onlyRow(ctx, d.Names[name]); err == nil {
				rows[name] = row
			}
		}
	}
	if len(names) > 0 && !d.withRecovered(ctx, read) {
		read(d.Catalog)
	}
	return rows
}

func (c *Catalog) onlyRow(ctx context.Context, name ddl.Name) (values []string, err error) {
	e := c.Find(name.Database, name.Object)
	if e == nil {
		return nil, fs.ErrNotExist
	}
	t, err := c.Open(ctx, e)
	if err != nil {
		return nil, err
	}
	defer t.Close()
	result, err := Scan{
		Encode: func(out []byte, row *Row) ([]byte, error) { return row.AppendSQL(out, t.Columns) },
		Write: func(chunk []byte) error {
			for value := range ddl.NewPhrase(string(chunk)).Group().Split(",") {
				values = append(values, value.SQL())
			}
			return nil
		},
		Progress: func(int64) {},
	}.Run(ctx, t)
	if err == nil && result.Rows != 1 {
		err = errors.New("it does not have exactly one row")
	}
	return values, err
}
