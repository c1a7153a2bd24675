package tablediff

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/murmur3"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// accountTables have MariaDB's accounts and privileges. Their rows are compared without the times, which each node takes from its own clock.
var accountTables = []string{"global_priv", "db", "tables_priv", "columns_priv", "procs_priv", "roles_mapping"}

// Reader lets the analysis read rows. A node that cannot be read exactly gives it nothing, and then keeps the answer that its other files allow.
func Reader(ctx context.Context) analyze.RowReader {
	return analyze.RowReader{
		SystemRows: func(n *analyze.Node, names ...string) (rows [][]analyze.Row) {
			withExactCatalog(ctx, n, func(c *tables.Catalog, _ *galera.Storage) { rows = systemRows(ctx, c, names) })
			return rows
		},
		Digests: func(n *analyze.Node) (digests *analyze.RowDigests) {
			withExactCatalog(ctx, n, func(c *tables.Catalog, s *galera.Storage) { digests = digestsOf(ctx, c, s) })
			return digests
		},
		ColumnDigests: func(n *analyze.Node, tablespace string) (digests map[string]uint64) {
			withExactCatalog(ctx, n, func(c *tables.Catalog, _ *galera.Storage) { digests = columnDigests(ctx, c, tablespace) })
			return digests
		},
		AcrossGap: func(nodes [2]*analyze.Node, all []*analyze.Node, tablespaces []string) map[string]analyze.TableResult {
			return acrossGap(ctx, nodes, all, tablespaces)
		},
	}
}

// withExactCatalog calls a function unless the rows may differ from those of the node's position.
func withExactCatalog(ctx context.Context, n *analyze.Node, use func(*tables.Catalog, *galera.Storage)) {
	storage, err := galera.OpenStorage(ctx, n)
	if err != nil || storage == nil {
		return
	}
	defer storage.Close()
	if storage.NeedsKey || storage.Unrecovered != "" {
		return
	}
	if c, err := tables.Open(ctx, n.Name, storage); err == nil && len(c.Doubts) == 0 && c.PositionDoubt() == "" {
		use(c, storage)
	}
}

func systemRows(ctx context.Context, c *tables.Catalog, names []string) (all [][]analyze.Row) {
	for _, name := range names {
		rows, ok := c.SmallTable(ctx, "mysql", name)
		if !ok {
			return nil
		}
		all = append(all, rows)
	}
	return all
}

func digestsOf(ctx context.Context, c *tables.Catalog, storage *galera.Storage) *analyze.RowDigests {
	storage.PrefetchBudget()
	selection := tables.NewSelection(nil)
	d := &analyze.RowDigests{
		Tables: map[string]analyze.TableDigest{}, Backfills: map[string]analyze.Backfill{}, KeyBackfills: map[string]analyze.Backfill{}, ListsCascaded: true,
	}
	definitions, areKnown := otherDefinitions(ctx, c, selection)
	for _, e := range selection.Filter(c.Entries) {
		file := tablespaceOf(e)
		definition, err := e.Definition()
		if err != nil {
			d.Unreadable = append(d.Unreadable, file)
			areKnown = false
			continue
		}
		statement, err := definition.CreateStatement()
		definitions = append(definitions, e.Name()+statement)
		areKnown = areKnown && err == nil

		// Galera replicates the rows of no other engine, and each node caches values of its own in a sequence.
		if !strings.EqualFold(definition.Engine, "InnoDB") || definition.IsSequence {
			continue
		}
		if !storage.IsInBudget(file) {
			d.Skipped = append(d.Skipped, file)
			continue
		}

		known := storage.DamagedFiles()
		if isExact := addTable(ctx, d, c, e, storage); isExact {
			continue
		}
		d.Unreadable = append(d.Unreadable, file)

		// The next start may discard the file of an interrupted schema change.
		isNewDamage := func(name string) bool { return !slices.Contains(known, name) && !storage.IsChanging(name) }
		d.Damaged = append(d.Damaged, lists.Where(storage.DamagedFiles(), isNewDamage)...)
	}

	d.IsComplete = len(d.Skipped)+len(d.Unreadable) == 0
	if areKnown {
		d.Definitions = murmur3.StringSum64(strings.Join(definitions, "\x00"))
	}
	return d
}

func tablespaceOf(e *tables.Entry) string {
	return frm.FileName(e.Database) + "/" + frm.FileName(e.Table) + ".ibd"
}

// addTable adds the digests of a table, if it can be read exactly.
func addTable(ctx context.Context, d *analyze.RowDigests, c *tables.Catalog, e *tables.Entry, storage *galera.Storage) (isExact bool) {
	t, err := c.Open(ctx, e)
	if err != nil {
		return false
	}
	defer t.Close()

	columns := newCodec(t).columns
	backfill, keyBackfill := backfillOf(t, storage, false), backfillOf(t, storage, true)
	if len(keyBackfill.added) == len(backfill.added) {
		keyBackfill.added = nil
	}
	sums, rows, isExact := sumHashes(ctx, t, 1+backfill.hashCount()+keyBackfill.hashCount(), func(out []byte, row *tables.Row) ([]byte, error) {
		hash, out, err := hashTuple(out, columns, row.Value)
		if err != nil {
			return out, err
		}
		if out, err = backfill.appendHashes(binary.LittleEndian.AppendUint64(out, hash), row); err != nil {
			return out, err
		}
		return keyBackfill.appendHashes(out, row)
	})
	if !isExact {
		return false
	}

	types := lists.Map(columns, func(c tables.Column) string { return fmt.Sprint(c.Name, " ", c.Type) })
	d.Tables[tablespaceOf(e)] = analyze.TableDigest{Columns: murmur3.StringSum64(strings.Join(types, "\x00")), Rows: rows, Sum: sums[0]}
	if t.Definition.IsVersioned || slices.ContainsFunc(t.Definition.ForeignKeys, changesChildRows) {
		d.Cascaded = append(d.Cascaded, tablespaceOf(e))
	}
	if len(backfill.added) > 0 {
		d.Backfills[tablespaceOf(e)] = backfill.digests(sums[1 : 1+backfill.hashCount()])
	}
	if len(keyBackfill.added) > 0 {
		d.KeyBackfills[tablespaceOf(e)] = keyBackfill.digests(sums[1+backfill.hashCount():])
	}
	return true
}

func backfillOf(t *tables.Table, storage *galera.Storage, withKey bool) backfill {
	return newBackfill(t, withKey, func(c tables.Column) bool {
		return t.IsAddedInstantly(c) || storage.WasAdded(t.Database, t.Table, c.Name)
	})
}

// otherDefinitions returns the views, triggers, routines, events and accounts, and whether the files show all of them.
func otherDefinitions(ctx context.Context, c *tables.Catalog, selection *tables.Selection) (definitions []string, areKnown bool) {
	areKnown = len(c.UnreadKinds()) == 0 && ctx.Err() == nil
	for _, o := range c.Objects(selection) {
		definitions = append(definitions, o.String()+o.Comparable())
		areKnown = areKnown && o.Err == nil
	}

	// After a crash, Aria's log may have changes that the files lack.
	for _, name := range append([]string{"proc", "event"}, accountTables...) {
		areKnown = areKnown && !c.IsInAriaLog("mysql", name)
	}
	for _, name := range accountTables {
		t, err := c.SystemTable(name)
		if err != nil {
			return nil, false
		}
		definitions = append(definitions, t.TimelessRows()...)
	}
	slices.Sort(definitions)
	return definitions, areKnown
}
