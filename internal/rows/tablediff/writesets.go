package tablediff

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Gap is what lies between the positions of two nodes.
type Gap struct {
	Ahead        int               // the side with the higher seqno
	Transactions *handback.Request // nil if there are none, or if the nodes have different histories
	Text         prose.Text
	IsUnknown    bool // a node has no position
}

// GapBetween compares the positions that InnoDB has stored. The caches and binary logs of all nodes can supply the transactions.
func GapBetween(sides [2]*tables.Catalog, nodes [2]*analyze.Node, all []*analyze.Node) Gap {
	var g Gap
	if sides[1].Snapshot.Position.Seqno > sides[0].Snapshot.Position.Seqno {
		g.Ahead = 1
	}
	older, newer := sides[1-g.Ahead].Snapshot.Position, sides[g.Ahead].Snapshot.Position
	r, _ := handback.NewRequest(nodes[g.Ahead], nodes[1-g.Ahead], all)
	_, fork := r.Node.Index.LastShared(cmp.Or(r.NotIn, r.Node).Index)
	switch {
	case older.UUID.IsZero() || older.Seqno < 0:
		g.Text, g.IsUnknown = sides[1-g.Ahead].Node+" has no Galera position, so no write set can explain a difference.", true
	case older.UUID != newer.UUID:
		g.Text = "The nodes have different cluster UUIDs, so no write set can explain a difference."
	case older.Seqno == newer.Seqno:
		g.Text = fmt.Sprintf("Both nodes are at %s.", prose.Seqno(newer.Seqno))
	default:
		r.From.Seqno, r.To.Seqno, g.Transactions = older.Seqno+1, newer.Seqno, &r
		g.Text = fmt.Sprintf("Only %s has applied %s.", sides[g.Ahead].Node, prose.Range("seqno", r.From.Seqno, r.To.Seqno))
	}
	if older.UUID == newer.UUID && fork > 0 && fork <= older.Seqno {
		g.Text += fmt.Sprintf(" Their write sets differ at %s already.", prose.Seqno(fork))
	}
	return g
}

// writeSets adds the row images of the gap to a comparison, and notes the changes that they do not show.
type writeSets struct {
	*comparison
	cascades *cascades
	numbers  map[*tables.Entry]uint32 // of the tables whose rows differ, by the entry of the side that is behind, if it has one
	// The last seqno of a statement, by the name of what it may have changed.
	statements       map[ddl.Name]int64 // the definition or the rows of a table or database
	rowStatements    map[ddl.Name]int64 // their rows
	removals         map[ddl.Name]int64 // the name of a table, or its existence
	objectStatements map[ddl.Name]int64 // a view, trigger, routine or event
	isBehind         map[ddl.Name]bool  // the tables of the side that is behind
	unknown          string
	buffer           []byte
}

func readWriteSets(ctx context.Context, c *comparison) (*writeSets, error) {
	w := &writeSets{
		comparison: c, cascades: &cascades{}, numbers: map[*tables.Entry]uint32{}, statements: map[ddl.Name]int64{},
		rowStatements: map[ddl.Name]int64{}, removals: map[ddl.Name]int64{}, objectStatements: map[ddl.Name]int64{},
	}
	w.unknown = cmp.Or(prose.If(c.Gap.IsUnknown, "the position of a node is unknown"), c.Sides[0].PositionDoubt(), c.Sides[1].PositionDoubt())
	differs := slices.ContainsFunc(c.tables, func(t *Table) bool { return t.differs != nil || t.Schema != "" }) ||
		slices.ContainsFunc(c.objects, func(o *Object) bool { return o.History == analyze.Diverged })
	if c.Gap.Transactions == nil || !differs {
		return w, nil
	}
	w.isBehind = map[ddl.Name]bool{}
	for _, e := range c.behind().Entries {
		w.isBehind[ddl.NewName(e.Database, e.Table)] = true
	}
	w.cascades = newCascades(c)
	if err := w.cascades.follow(ctx); err != nil {
		return nil, err
	}
	for number, t := range c.tables {
		if t.differs != nil {
			w.numbers[cmp.Or(t.entries[1-c.Gap.Ahead], t.entries[c.Gap.Ahead])] = uint32(number)
		}
		for side := range c.Sides {
			if err := w.cascades.markStoredRows(ctx, uint32(number), side); err != nil {
				return nil, err
			}
		}
	}
	return w, handback.VisitChanges(ctx, *c.Gap.Transactions, w)
}

func (w *writeSets) Statement(st *ddl.Statement, changed []ddl.Name, seqno int64) {
	mayReplace := st.OnTables.Has(ddl.Created) && !st.OnlyCreates
	isRemoval := st.IsAboutTables() && (st.OnTables.Has(ddl.Dropped, ddl.Renamed) || mayReplace)
	for _, name := range changed {
		isNoOp := st.OnlyCreates && w.isBehind[name] && w.removals[name] == 0
		if !isNoOp && st.Kind != "TRIGGER" {
			w.statements[name] = seqno
		}
		if !st.KeepsRows {
			w.rowStatements[name] = seqno
		}
		if isRemoval {
			w.removals[name] = seqno
		}
	}
	for _, name := range st.Targets {
		if st.IsStoredProgram() || st.Kind == "VIEW" || isRemoval {
			w.objectStatements[name] = seqno
		}
	}
}

func (w *writeSets) Unknown(reason string) { w.unknown = cmp.Or(w.unknown, reason) }

func (w *writeSets) Row(m *rowlog.TableMap, change *rowlog.Change) {
	e := cmp.Or(w.behind().Find(m.Database, m.Table), w.Sides[w.Gap.Ahead].Find(m.Database, m.Table))
	before, after := imagesOf(change)
	if number, differs := w.numbers[e]; differs && (!w.addImage(e, beforeImage, before) || !w.addImage(e, afterImage, after)) {
		w.tables[number].Undecided = "its row images in the write sets cannot be compared with its rows"
	}
}

func (w *writeSets) addImage(e *tables.Entry, from origin, m image) bool {
	codec := w.tables[w.numbers[e]].codec
	isPartial := !codec.definition.IsComplete(m)
	switch {
	case len(m) == 0:
		return true
	case slices.ContainsFunc(codec.key, m.lacks), isPartial && len(codec.key) == 0:
		return false
	case isPartial, w.cascades.reachesRow(e, m.value):
		from = unverified
	}
	d, buffer, err := w.digestOf(codec, w.buffer, m.value)
	if w.buffer = buffer; err == nil {
		w.add(w.numbers[e], from, d)
	}
	return err == nil
}

// qualify says why the remaining differences of a table do not prove a divergence.
func (w *writeSets) qualify(t *Table) {
	e := cmp.Or(t.entries[1-w.Gap.Ahead], t.entries[w.Gap.Ahead])
	last := func(seqnos map[ddl.Name]int64) int64 {
		return max(seqnos[ddl.NewName(e.Database, e.Table)], seqnos[ddl.NewName(e.Database, "")])
	}
	isNew := t.entries[1-w.Gap.Ahead] == nil
	if t.Schema != "" && last(w.statements) > 0 {
		t.Schema = ""
		t.ChangedAt = last(w.statements)
	}
	switch {
	case t.ChangedAt > 0 && t.entries[w.Gap.Ahead] == nil:
		t.IsDropped = true
	case t.ChangedAt > 0 && !t.areRowsCompared && !t.IsSequence:
		t.Undecided = fmt.Sprintf("a statement at %s changes its columns, so its rows cannot be compared", prose.Seqno(t.ChangedAt))
	case t.Differences() == 0 && t.Schema == "":
		t.Undecided = ""
	case last(w.rowStatements) > 0 && t.Schema == "":
		t.ChangedAt = last(w.rowStatements)
		t.Undecided = fmt.Sprintf("a statement at %s may have changed its rows", prose.Seqno(t.ChangedAt))
	case w.unknown != "":
		t.Undecided = w.unknown
	case t.Schema != "":
	case t.codec.definition.IsVersioned:
		t.Undecided = "it is system-versioned, and the nodes may have different times in its history"
	case w.cascades.isInexact(e), len(t.codec.key) == 0 && w.cascades.reachesTable(e), (isNew || t.ChangedAt > 0) && t.hasForeignKeys:
		t.Undecided = "a foreign key may have cascaded into it, which write sets do not record"
	}
}
