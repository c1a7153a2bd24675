package tablediff

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/murmur3"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
	"github.com/lastwrite/lastwrite/internal/format/frm"
)

// accountTables have MariaDB's accounts and privileges. Their rows are compared without the times, which each node takes from its own clock.
var accountTables = []string{"global_priv", "db", "tables_priv", "columns_priv", "procs_priv", "roles_mapping"}

// Reader lets the analysis read rows. A node that cannot be read exactly gives it nothing, and then keeps the answer that its other files allow.
func Reader(ctx context.Context) analyze.RowReader {
	return analyze.RowReader{
		SystemRows: func(n *analyze.Node, names ...string) (rows [][]analyze.Row) {
			withExactCatalog(ctx, n, func(c *tables.Catalog) { rows = systemRows(ctx, c, names) })
			return rows
		},
		Digests: func(n *analyze.Node) (digests *analyze.RowDigests) {
			withExactCatalog(ctx, n, func(c *tables.Catalog) { digests = digestsOf(ctx, c) })
			return digests
		},
	}
}

// withExactCatalog calls a function unless the rows may differ from those of the node's position.
func withExactCatalog(ctx context.Context, n *analyze.Node, use func(*tables.Catalog)) {
	storage, err := galera.OpenStorage(ctx, n)
	if err != nil || storage == nil {
		return
	}
	defer storage.Close()
	if storage.NeedsKey || storage.Unrecovered != "" {
		return
	}
	if c, err := tables.Open(ctx, n.Name, storage); err == nil && len(c.Doubts) == 0 && c.PositionDoubt() == "" {
		use(c)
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

func digestsOf(ctx context.Context, c *tables.Catalog) *analyze.RowDigests {
	selection := tables.NewSelection(nil)
	d := &analyze.RowDigests{Tables: map[string]analyze.TableDigest{}, IsComplete: true}
	definitions, areKnown := otherDefinitions(ctx, c, selection)
	for _, e := range selection.Filter(c.Entries) {
		definition, err := e.Definition()
		if err != nil {
			d.IsComplete, areKnown = false, false
			continue
		}
		statement, err := definition.CreateStatement()
		definitions = append(definitions, e.Name()+statement)
		areKnown = areKnown && err == nil

		// Galera replicates the rows of no other engine, and each node caches values of its own in a sequence.
		if !strings.EqualFold(definition.Engine, "InnoDB") || definition.IsSequence {
			continue
		}
		if digest, ok := digestOfTable(ctx, c, e); ok {
			d.Tables[frm.FileName(e.Database)+"/"+frm.FileName(e.Table)+".ibd"] = digest
		} else {
			d.IsComplete = false
		}
	}

	if areKnown {
		d.Definitions = murmur3.StringSum64(strings.Join(definitions, "\x00"))
	}
	return d
}

func digestOfTable(ctx context.Context, c *tables.Catalog, e *tables.Entry) (sum analyze.TableDigest, isExact bool) {
	t, err := c.Open(ctx, e)
	if err != nil {
		return sum, false
	}
	defer t.Close()
	columns := lists.Map(newCodec(t).columns, func(c tables.Column) string { return fmt.Sprint(c.Name, " ", c.Type) })
	sum.Columns = murmur3.StringSum64(strings.Join(columns, "\x00"))

	quiet := comparison{Request: Request{Progress: func(string) Progress { return noProgress{} }}}
	result, err := quiet.digest(ctx, t, nil, func(d digest) { sum.Sum += d.row })
	if err != nil {
		return sum, false
	}
	sum.Rows = result.Rows
	return sum, len(result.Losses)+len(result.Doubts) == 0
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

type noProgress struct{}

func (noProgress) Start(int64) {}
func (noProgress) Add(int64)   {}
func (noProgress) Done()       {}
