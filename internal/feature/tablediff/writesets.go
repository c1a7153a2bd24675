package tablediff

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/handback"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
	"github.com/lastwrite/lastwrite/internal/format/ddl"
	"github.com/lastwrite/lastwrite/internal/format/rowlog"
	"github.com/lastwrite/lastwrite/internal/format/tabledef"
)

// A Gap is what lies between the positions of two nodes.
type Gap struct {
	Ahead        int               // the side with the higher seqno
	Transactions *handback.Request // nil if there are none, or if the nodes have different histories
	Text         string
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
		g.Text = fmt.Sprintf("Both nodes are at seqno %s.", prose.Seqno(newer.Seqno))
	default:
		r.From.Seqno, r.To.Seqno, g.Transactions = older.Seqno+1, newer.Seqno, &r
		g.Text = fmt.Sprintf("Only %s has applied %s.", sides[g.Ahead].Node, prose.Range("seqno", r.From.Seqno, r.To.Seqno))
	}
	if older.UUID == newer.UUID && fork > 0 && fork <= older.Seqno {
		g.Text += fmt.Sprintf(" Their write sets differ at seqno %s already.", prose.Seqno(fork))
	}
	return g
}

// writeSets adds the row images of the gap to a comparison, and notes the changes that they do not show.
type writeSets struct {
	*comparison
	numbers        map[[2]string]uint32 // of the tables whose rows differ
	removals       map[[2]string]removal
	statements     map[ddl.Name]int64
	unknown        string
	buffer, stored []byte
}

// A removal says how a table lost values that a foreign key may have referred to.
type removal struct{ byDelete, byUpdate bool }

func newWriteSets(c *comparison) *writeSets {
	w := &writeSets{comparison: c, numbers: map[[2]string]uint32{}, removals: map[[2]string]removal{}, statements: map[ddl.Name]int64{}, stored: []byte{}}
	for number, t := range c.tables {
		if t.differs != nil {
			w.numbers[[2]string{t.entries[0].Database, t.entries[0].Table}] = uint32(number)
		}
	}
	w.unknown = prose.If(c.Gap.IsUnknown, "the position of a node is unknown")
	return w
}

func (w *writeSets) Statement(target ddl.Name, seqno int64) { w.statements[target] = seqno }

func (w *writeSets) Unknown(reason string) { w.unknown = cmp.Or(w.unknown, reason) }

func (w *writeSets) Row(m *rowlog.TableMap, change *rowlog.Change) {
	name := [2]string{m.Database, m.Table}
	if r := w.removals[name]; len(change.Before) > 0 {
		w.removals[name] = removal{r.byDelete || len(change.After) == 0, r.byUpdate || len(change.After) > 0}
	}
	number, differs := w.numbers[name]
	if !differs {
		return
	}
	for i := range min(len(change.Before), len(change.After)) {
		if change.After[i].Absent {
			change.After[i] = change.Before[i]
		}
	}
	if !w.addImage(number, beforeImage, change.Before) || !w.addImage(number, afterImage, change.After) {
		w.tables[number].Undecided = "its row images in the write sets cannot be compared with its rows"
	}
}

func (w *writeSets) addImage(table uint32, from origin, image []rowlog.Value) bool {
	codec := w.tables[table].codec
	lacks := func(c tables.Column) bool { return c.Ordinal >= len(image) || image[c.Ordinal].Absent }
	value := func(c tables.Column) []byte {
		if image[c.Ordinal].Null {
			return nil
		}
		w.stored = c.AppendStored(w.stored[:0], image[c.Ordinal].Bytes)
		return w.stored
	}
	var d digest
	var err error
	switch isPartial := slices.ContainsFunc(codec.columns, lacks); {
	case len(image) == 0:
		return true
	case slices.ContainsFunc(codec.key, lacks), isPartial && len(codec.key) == 0:
		return false
	case isPartial:
		from = partialImage
		d.key, w.buffer, err = hashTuple(w.buffer, codec.key, value)
	default:
		d, w.buffer, err = codec.digest(w.buffer, value)
	}
	if err == nil {
		w.add(table, from, d)
	}
	return err == nil
}

// qualify says why the remaining differences of a table do not prove a divergence.
func (w *writeSets) qualify(t *Table) {
	e := cmp.Or(t.entries[0], t.entries[1])
	changedAt := max(w.statements[ddl.NewName(e.Database, e.Table)], w.statements[ddl.NewName(e.Database, "")])
	switch {
	case t.Differences() == 0 && t.Schema == "":
		t.Undecided = ""
	case changedAt > 0:
		t.ChangedAt = changedAt
	case w.unknown != "":
		t.Undecided = w.unknown
	case t.Schema != "":
	case t.codec.definition.IsVersioned:
		t.Undecided = "it is system-versioned, and the nodes may have different times in its history"
	case w.mayCascade(t.codec.definition, map[*tables.Entry]bool{}):
		t.Undecided = "a foreign key may have cascaded into it, which write sets do not record"
	}
}

// mayCascade reports whether a change of a parent table in the gap can have changed rows of a table.
func (w *writeSets) mayCascade(d *tabledef.Table, visited map[*tables.Entry]bool) bool {
	changesRows := func(action string) bool { return action == "CASCADE" || action == "SET NULL" }
	return slices.ContainsFunc(d.ForeignKeys, func(k tabledef.ForeignKey) bool {
		onDelete, onUpdate := changesRows(k.OnDelete), changesRows(k.OnUpdate)
		if r := w.removals[[2]string{k.ParentDatabase, k.ParentTable}]; onDelete && r.byDelete || onUpdate && r.byUpdate {
			return true
		}
		e := w.Sides[0].Find(k.ParentDatabase, k.ParentTable)
		if !onDelete && !onUpdate || e == nil || visited[e] {
			return false
		}
		visited[e] = true
		parent, err := e.Definition()
		return err != nil || w.mayCascade(parent, visited)
	})
}
