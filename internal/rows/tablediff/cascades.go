package tablediff

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/murmur3"

	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// maxCascadeDepth is FK_MAX_CASCADE_DEL (MariaDB storage/innobase/include/dict0mem.h).
const maxCascadeDepth = 15

// A link is a foreign key with CASCADE or SET NULL. Write sets do not record what it does to child rows.
type link struct {
	number                 int
	columns, parentColumns []tables.Column
	onDelete, onUpdate     bool // it changes child rows
	deletes                bool

	changed   map[uint64]bool // the parent values that the gap has removed, and those that replaced them
	isInexact bool            // child rows may refer to other values: a collation ignores case, or an image lacks the columns
}

// cascades finds the rows that foreign keys may have changed in the gap.
type cascades struct {
	*comparison
	links             []*link
	ofChild, ofParent map[*tables.Entry][]*link // by the entries of the side that is behind
	hasGrown          bool
}

func newCascades(c *comparison) *cascades {
	x := &cascades{comparison: c, ofChild: map[*tables.Entry][]*link{}, ofParent: map[*tables.Entry][]*link{}}
	for _, child := range c.behind().Entries {
		if d, err := child.Definition(); err == nil {
			for _, k := range d.ForeignKeys {
				x.addLink(child, d, k)
			}
		}
	}
	return x
}

func changesRows(action string) bool { return action == "CASCADE" || action == "SET NULL" }

func changesChildRows(k tabledef.ForeignKey) bool {
	return changesRows(k.OnDelete) || changesRows(k.OnUpdate)
}

func (x *cascades) addLink(child *tables.Entry, d *tabledef.Table, k tabledef.ForeignKey) {
	l := &link{number: len(x.links), onDelete: changesRows(k.OnDelete), onUpdate: changesRows(k.OnUpdate), deletes: k.OnDelete == "CASCADE"}
	parent := x.behind().Find(k.ParentDatabase, k.ParentTable)
	if parent == nil || !l.onDelete && !l.onUpdate {
		return
	}
	if parentDefinition, err := parent.Definition(); err == nil {
		l.columns, l.parentColumns = columnsNamed(d, k.Columns), columnsNamed(parentDefinition, k.ParentColumns)
	}
	l.changed, l.isInexact = map[uint64]bool{}, len(l.columns)+len(l.parentColumns) < 2*len(k.Columns)
	x.links, x.ofChild[child] = append(x.links, l), append(x.ofChild[child], l)
	if !l.isInexact {
		x.ofParent[parent] = append(x.ofParent[parent], l)
	}
}

func columnsNamed(d *tabledef.Table, names []string) (columns []tables.Column) {
	stored := tables.StoredColumns(d)
	for _, name := range names {
		if at := slices.IndexFunc(stored, func(c tables.Column) bool { return strings.EqualFold(c.Name, name) }); at >= 0 {
			columns = append(columns, stored[at])
		}
	}
	return columns
}

// follow collects the changed values. Each round takes them at least one level further.
func (x *cascades) follow(ctx context.Context) error {
	x.hasGrown = len(x.links) > 0
	for depth := 0; depth <= maxCascadeDepth && x.hasGrown; depth++ {
		x.hasGrown = false
		if err := handback.VisitChanges(ctx, *x.Gap.Transactions, x); err != nil {
			return err
		}
		for _, e := range slices.SortedFunc(maps.Keys(x.ofParent), (*tables.Entry).Compare) {
			if err := x.followStoredRows(ctx, e); err != nil {
				return err
			}
		}
	}
	return nil
}

func (*cascades) Statement(*ddl.Statement, []ddl.Name, int64) {}
func (*cascades) Unknown(string)                              {}

func (x *cascades) Row(m *rowlog.TableMap, change *rowlog.Change) {
	e := x.behind().Find(m.Database, m.Table)
	before, after := imagesOf(change)
	for _, l := range x.ofParent[e] {
		isChanged := func(c tables.Column) bool { return !bytes.Equal(before.value(c), after.value(c)) }
		switch {
		case len(before) == 0:
		case len(after) == 0 && l.onDelete, len(after) > 0 && l.onUpdate && slices.ContainsFunc(l.parentColumns, isChanged):
			l.isInexact = l.isInexact || slices.ContainsFunc(l.parentColumns, before.lacks)
			x.addValue(l, referenced(l.parentColumns, before.value))
			x.addValue(l, referenced(l.parentColumns, after.value))
		}
	}
	x.passOn(e, after.value, x.addValue)
}

// referenced returns the literals of a foreign key's columns, nil if one is NULL.
func referenced(columns []tables.Column, value func(tables.Column) []byte) []byte {
	if slices.ContainsFunc(columns, func(c tables.Column) bool { return value(c) == nil }) {
		return nil
	}
	text, _ := tables.AppendTuple(nil, columns, value) // the comparison reports a row with a malformed value
	return text
}

func (x *cascades) addValue(l *link, text []byte) {
	if hash := murmur3.Sum64(text); len(text) > 0 && !l.changed[hash] {
		l.changed[hash], x.hasGrown = true, true
		l.isInexact = l.isInexact || len(bytes.Trim(text, "(),-0123456789")) > 0
	}
}

func (l *link) reaches(value func(tables.Column) []byte) bool {
	return len(l.changed) > 0 && l.changed[murmur3.Sum64(referenced(l.columns, value))]
}

// reachesRow reports whether a cascade may have changed a row of a table.
func (x *cascades) reachesRow(e *tables.Entry, value func(tables.Column) []byte) bool {
	return slices.ContainsFunc(x.ofChild[e], func(l *link) bool { return l.reaches(value) })
}

func (x *cascades) reachesTable(e *tables.Entry) bool {
	return slices.ContainsFunc(x.ofChild[e], func(l *link) bool { return len(l.changed) > 0 })
}

func (x *cascades) isInexact(e *tables.Entry) bool {
	return slices.ContainsFunc(x.ofChild[e], func(l *link) bool { return l.isInexact })
}

// feeds reports whether an update by l changes the values that next refers to.
func (l *link) feeds(next *link) bool {
	return slices.ContainsFunc(l.columns, func(c tables.Column) bool {
		return slices.ContainsFunc(next.parentColumns, func(parent tables.Column) bool { return parent.Ordinal == c.Ordinal })
	})
}

// passOn visits the values that a row loses for its own children, if a cascade reaches it.
func (x *cascades) passOn(e *tables.Entry, value func(tables.Column) []byte, visit func(*link, []byte)) {
	for _, next := range x.ofParent[e] {
		if slices.ContainsFunc(x.ofChild[e], func(l *link) bool { return (l.deletes || l.feeds(next)) && l.reaches(value) }) {
			visit(next, referenced(next.parentColumns, value))
		}
	}
}

func (x *cascades) followStoredRows(ctx context.Context, e *tables.Entry) error {
	var t *tables.Table
	var openErr error
	if x.reachesTable(e) {
		t, openErr = x.behind().Open(ctx, e)
	}
	for _, next := range x.ofParent[e] { // the new values of an update that continues are in no image
		continues := slices.ContainsFunc(x.ofChild[e], func(l *link) bool { return len(l.changed) > 0 && l.onUpdate && l.feeds(next) })
		if !next.isInexact && (openErr != nil || continues || x.isInexact(e)) {
			next.isInexact, x.hasGrown = true, true
		}
	}
	if t == nil {
		return ctx.Err()
	}
	defer t.Close()
	var found []byte // the scan reads the sets concurrently
	_, err := x.scan(ctx, t, tables.Scan{
		Encode: func(out []byte, row *tables.Row) ([]byte, error) {
			x.passOn(e, row.Value, func(next *link, text []byte) { out = appendNumbered(out, next.number, text) })
			return out, nil
		},
		Write: func(chunk []byte) error {
			found = append(found, chunk...)
			return nil
		},
	})
	eachNumbered(found, func(number int, text []byte) { x.addValue(x.links[number], text) })
	return err
}

// markStoredRows excuses the keys of the rows on one side that a cascade may have changed.
func (x *cascades) markStoredRows(ctx context.Context, number uint32, side int) error {
	t := x.tables[number]
	e := t.entries[1-x.Gap.Ahead]
	if !t.areRowsCompared || t.differs == nil || e == nil || !x.reachesTable(e) {
		return nil
	}
	open, err := x.Sides[side].Open(ctx, t.entries[side])
	if err != nil {
		return err
	}
	defer open.Close()
	own := map[string]tables.Column{} // dropped columns can give the sides different positions
	for _, c := range tables.StoredColumns(open.Definition) {
		own[c.Name] = c
	}
	isReached := func(row *tables.Row) bool {
		return x.reachesRow(e, func(c tables.Column) []byte { return row.Value(own[c.Name]) })
	}
	_, err = x.digest(ctx, open, isReached, func(d digest) { x.add(number, unverified, d) })
	return err
}
