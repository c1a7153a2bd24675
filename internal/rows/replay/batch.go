package replay

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A statement costs far more than a row, and an undo keeps its rows locked until it commits. So consecutive changes of the same
// kind share their statements. Each row is still compared, and updates keep their order.

// The limits of a batch. The server tests each row against the conditions of all others.
const (
	MaxBatchRows  = 64
	maxBatchBytes = 64 << 10
)

type batchForm int

const (
	columnUpdates batchForm = iota
	columnEvents
	plainDeletes
	entireRowEvents
)

// A batchKind is what the rows of a batch have in common.
type batchKind struct {
	form     batchForm
	table    *Table
	tableMap *binlog.Event
	flags    uint16 // the server takes them from the first event of a statement
	detail   string // the assigned columns, or the operation
}

// An entireRow is an event with one update or delete.
type entireRow struct {
	event *binlog.Event
	old   []rowlog.Value
}

// A Batch collects the changes of an undo. It must be flushed before anything else is written to its script.
type Batch struct {
	sql     *SQL
	maxRows int

	batchKind
	reversals []*ColumnReversal
	rows      []entireRow
	children  []Child
	isChanged map[string]bool // by Table.Identity
	bytes     int
}

// NewBatch returns a batch whose statements change at most maxRows rows.
func (s *SQL) NewBatch(maxRows int) *Batch {
	return &Batch{sql: s, maxRows: maxRows, isChanged: map[string]bool{}}
}

// makeRoom starts another batch for a row that this one has changed: all rows are compared before the first change.
func (b *Batch) makeRoom(kind batchKind, identity string, bytes int) {
	isFull := len(b.reversals)+len(b.rows) >= b.maxRows || b.bytes+bytes > maxBatchBytes
	lacksIndex := kind.form != entireRowEvents && !kind.table.hasPrimaryKey // see source
	if kind != b.batchKind || b.isChanged[identity] || isFull || lacksIndex {
		b.Flush()
	}
	b.batchKind, b.isChanged[identity] = kind, true
	b.bytes += bytes
}

// Reverse adds a reversal. The script fails if one of its columns has another value.
func (b *Batch) Reverse(r *ColumnReversal) {
	b.makeRoom(r.batchKind, r.key, r.bytes)
	b.reversals = append(b.reversals, r)
}

// Change adds an event with one update or delete of an entire row, and keeps it. The script fails if a row of children refers to that row.
// Deletes are in no order, so the caller flushes between those of a table that refers to itself.
func (b *Batch) Change(t *Table, tableMap, e *binlog.Event, children []Child) {
	s := b.sql
	rows, count, err := s.render(t, e)
	c := s.change.Clone()
	kind := batchKind{entireRowEvents, t, tableMap, rows.Flags, fmt.Sprint(rows.Operation)}
	isAlone := err != nil || count != 1 || t.isSequence || t.lacksOldValues(rows.Operation, &c)
	if s.builder.inexact == "" {
		kind.form = plainDeletes
		isAlone = isAlone || rows.Operation != rowlog.Delete || rows.Flags&rowlog.NoForeignKeyChecks != 0
	}
	if isAlone {
		b.Flush()
	}

	b.makeRoom(kind, t.Identity(c.Before), len(e.Body)+len(s.builder.text))
	b.rows, b.children = append(b.rows, entireRow{e, c.Before}), children
	b.isChanged[t.Identity(c.After)] = true
	if isAlone {
		b.Flush()
	}
}

// Flush writes the collected changes.
func (b *Batch) Flush() {
	if len(b.reversals)+len(b.rows) == 0 {
		return
	}

	s := b.sql
	s.begin()
	oldRows := lists.Map(b.rows, func(r entireRow) []rowlog.Value { return r.old })
	for _, child := range b.children {
		s.requireNoChildren(b.table, oldRows, child)
	}

	switch {
	case b.form == columnUpdates:
		s.scratch = appendUpdate(s.scratch[:0], b.reversals)
		s.changeRows(s.scratch, len(b.reversals))
	case b.form == columnEvents:
		s.reverseByEvents(b.reversals)
	case len(b.rows) == 1:
		s.Rows(b.table, b.tableMap, b.rows[0].event)
	case b.form == plainDeletes:
		conditions := anyOf(lists.Map(oldRows, b.table.oldRow))
		s.scratch = appendAll(s.scratch[:0], "DELETE FROM ", b.table.name, " USING ", b.table.source(len(oldRows)), "\n  WHERE ", conditions)
		s.changeRows(s.scratch, len(oldRows))
	default:
		b.writeEvents(oldRows)
	}

	b.reversals, b.rows, b.children, b.bytes = b.reversals[:0], nil, nil, 0
	clear(b.isChanged)
}

func (b *Batch) writeEvents(oldRows [][]rowlog.Value) {
	s := b.sql
	events := lists.Map(b.rows, func(r entireRow) *binlog.Event { return r.event })
	for _, e := range events {
		_, _, _ = s.render(b.table, e) // Change has decoded it
		s.commentRows()
	}

	s.requireOldRows(b.table, oldRows...)
	s.rowEvent(b.table, b.tableMap, events...)
}

// changeRows writes a statement that has to change a number of rows.
func (s *SQL) changeRows(statement []byte, count int) {
	s.w.WriteString(s.label)
	s.w.Write(statement)
	s.w.WriteString(";\n")
	if count == 1 {
		s.w.WriteString("EXECUTE " + expectOneRow + ";\n")
	} else {
		fmt.Fprintf(s.w, "SET @found = ROW_COUNT() = %d; EXECUTE %s;\n", count, expectFound)
	}
}

const orElse = "\n  OR "

// anyOf joins conditions that have no OR outside of parentheses.
func anyOf(conditions []string) string { return strings.Join(conditions, orElse) }

// source names the table in a search for a number of keys. With outdated statistics, the server would read and lock
// the whole table for each batch (measured with MariaDB 10.11).
func (t *Table) source(keys int) string {
	if keys == 1 {
		return t.name
	}
	return t.name + " FORCE INDEX (PRIMARY)"
}
