package tables

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/parse/mysql/btree"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/objectdef"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

const dictionaryFile = "mysql.ibd"

// A mysqlDictionary has what only mysql.ibd knows: the objects other than tables, the collations of the databases, and the counters.
type mysqlDictionary struct {
	objects    []*objectdef.Object // in an order in which they can be created
	collations map[string]string
	counters   map[counterKey]uint64
	counterErr error // why some may be missing

	catalog   *Catalog          // of the tables in the file
	databases map[string]string // names by ID
	err       error             // why no object can be read
}

// readMySQLDictionary never fails: a kind of objects that cannot be read completely gets an object with the error.
func (c *Catalog) readMySQLDictionary(ctx context.Context) *mysqlDictionary {
	d := &mysqlDictionary{collations: map[string]string{}, catalog: newCatalog(c.Node, c.storage), databases: map[string]string{}}
	d.err = d.open(ctx)
	d.counterErr = d.readCounters(ctx)
	d.err = d.each(ctx, "schemata", func(r objectdef.Row) {
		d.databases[r["id"]] = r["name"]
		d.collations[r["name"]] = r.Collation("default_collation_id").Name
	})
	tableNames := map[string]string{}
	views := d.read(ctx, "tables", objectdef.View, func(r objectdef.Row) *objectdef.Object {
		if tableNames[r["id"]] = r["name"]; r["type"] != "VIEW" {
			return nil
		}
		return objectdef.MySQLView(r)
	})
	firingOrder := map[*objectdef.Object]int{}
	triggers := d.read(ctx, "triggers", objectdef.Trigger, func(r objectdef.Row) *objectdef.Object {
		o := objectdef.MySQLTrigger(r, tableNames[r["table_id"]])
		firingOrder[o], _ = strconv.Atoi(r["action_order"]) // the column is a number
		return o
	})
	slices.SortStableFunc(triggers, func(a, b *objectdef.Object) int { return cmp.Compare(firingOrder[a], firingOrder[b]) })
	routines := d.read(ctx, "routines", objectdef.Routine, objectdef.MySQLRoutine)
	d.objects = slices.Concat(routines, triggers, inOrderOfUse(views), d.read(ctx, "events", objectdef.Event, objectdef.MySQLEvent))
	return d
}

func (d *mysqlDictionary) open(ctx context.Context) error {
	space, file, err := d.catalog.openFile(dictionaryFile, innodb.NoID)
	if err != nil {
		return err
	}
	defer file.Close()
	d.catalog.bySpace = map[uint32]string{space.Format().ID: dictionaryFile}
	return d.catalog.addSDI(ctx, space)
}

// read returns the objects in a table of the dictionary, sorted by name. parse returns nil for a row that is none.
func (d *mysqlDictionary) read(ctx context.Context, table string, kind objectdef.Kind, parse func(objectdef.Row) *objectdef.Object) []*objectdef.Object {
	var objects []*objectdef.Object
	err := d.each(ctx, table, func(r objectdef.Row) {
		r["db"] = d.databases[r["schema_id"]]
		if o := parse(r); o != nil {
			objects = append(objects, o)
		}
	})
	slices.SortFunc(objects, func(a, b *objectdef.Object) int { return cmp.Compare(a.String(), b.String()) })
	if err != nil {
		objects = append(objects, &objectdef.Object{Kind: kind, Err: fmt.Errorf("%s cannot be read completely: %w", dictionaryFile, err)})
	}
	return objects
}

// each visits the rows of a table of the dictionary one at a time, in any order.
func (d *mysqlDictionary) each(ctx context.Context, table string, visit func(objectdef.Row)) error {
	e := d.catalog.Find("mysql", table)
	if d.err != nil || e == nil {
		return cmp.Or(d.err, fmt.Errorf("it has no table %s", table))
	}
	t, err := d.catalog.Open(ctx, e)
	if err != nil {
		return err
	}
	defer t.Close()
	var visiting sync.Mutex
	result, err := Scan{
		Encode: func(out []byte, row *Row) ([]byte, error) {
			texts := objectdef.Row{}
			for _, c := range t.Columns {
				texts[c.Name] = dictionaryText(c, row.Value(c))
			}
			visiting.Lock()
			defer visiting.Unlock()
			visit(texts)
			return out, nil
		},
		Progress: func(int64) {},
	}.Run(ctx, t)
	if err == nil && len(result.Losses) > 0 {
		return errors.New(result.Losses[0].Cause)
	}
	return err
}

// dictionaryText returns a stored value as an objectdef.Row has it.
func dictionaryText(c Column, stored []byte) string {
	number := btree.Value{Bytes: stored}.Number
	switch {
	case stored == nil:
		return ""
	case c.Type == rowlog.Enum && number() > 0 && number() <= uint64(len(c.Labels)):
		return c.Labels[number()-1]
	case c.Type == rowlog.Set:
		return strconv.FormatUint(number(), 10)
	case c.Type == rowlog.VarChar || c.Type == rowlog.Blob:
		return string(stored)
	}
	literal, _ := c.AppendSQL(nil, stored) // the statement is refused without it
	return strings.Trim(string(literal), "'")
}
