package rowlog

import (
	"bytes"
	"fmt"
	"math/bits"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// An Operation is what a rows event does.
type Operation uint8

// The operations.
const (
	Insert Operation = iota
	Update
	Delete
)

// Flags of a rows event.
const (
	EndOfStatement     = 1 << 0
	NoForeignKeyChecks = 1 << 1
	NoUniqueChecks     = 1 << 2
	NoCheckConstraints = 1 << 7
)

// Rows is a rows event.
type Rows struct {
	Operation Operation
	Flags     uint16
	Images    []byte

	width   int
	present [2][]byte // the columns in the first image of a row, and in the second
	partial bool
}

// ParseRows reads the header of a rows event.
func ParseRows(e *binlog.Event) (Rows, error) {
	c := cursor{b: e.Body}
	c.take(6)
	r := Rows{Operation: Operation(e.Type - binlog.WriteRowsV1Type), Flags: c.u16(), partial: e.Type == binlog.PartialUpdateType}
	if e.IsMySQLRows() {
		r.Operation = Operation(e.Type - binlog.WriteRowsType)
		c.take(int(c.u16()) - 2)
	}
	if r.partial {
		r.Operation = Update
	}
	r.width = c.count()
	r.present[0] = c.take((r.width + 7) / 8)
	if r.Operation == Update {
		r.present[1] = c.take((r.width + 7) / 8)
	}
	if r.Images = c.b; c.short || !e.IsRows() {
		return r, malformed("rows event")
	}
	return r, nil
}

// A Value is one column of a row image.
type Value struct {
	Bytes  []byte // without a length prefix
	Null   bool
	Absent bool // not in the image: binlog_row_image is not FULL
}

// Equal reports whether both have the same bytes.
func (v Value) Equal(w Value) bool {
	return v.Null == w.Null && v.Absent == w.Absent && bytes.Equal(v.Bytes, w.Bytes)
}

// A Change is one changed row. Before is empty for an insert, After for a delete.
type Change struct {
	Before, After []Value

	images [2][]byte // as the event has them; only an update has a second
}

// Each decodes the rows into change, whose memory it reuses, and calls visit for each.
func (r *Rows) Each(m *TableMap, change *Change, visit func()) error {
	if r.width != len(m.Columns) || r.partial {
		return malformed("the row images do not fit the table map")
	}
	for c := (cursor{b: r.Images}); len(c.b) > 0; {
		change.Before, change.After = change.Before[:0], change.After[:0]
		first := c.b
		var err error
		if r.Operation == Insert {
			change.After, err = image(change.After, &c, m, r.present[0])
		} else {
			change.Before, err = image(change.Before, &c, m, r.present[0])
		}
		second := c.b
		if r.Operation == Update && err == nil {
			change.After, err = image(change.After, &c, m, r.present[1])
		}
		if err != nil {
			return err
		}
		if c.short || len(c.b) == len(first) {
			return malformed("truncated row image")
		}
		change.images = [2][]byte{first[:len(first)-len(second)], second[:len(second)-len(c.b)]}
		visit()
	}
	return nil
}

// Count returns the number of rows, 0 if they cannot be decoded. It reuses the memory of change.
func (r *Rows) Count(m *TableMap, change *Change) (n int64) {
	if r.Each(m, change, func() { n++ }) != nil {
		return 0
	}
	return n
}

func image(row []Value, c *cursor, m *TableMap, present []byte) ([]Value, error) {
	count := 0
	for i, b := range present {
		count += bits.OnesCount8(b & byte(1<<min(8, len(m.Columns)-8*i)-1))
	}
	nulls, n := c.take((count+7)/8), 0
	for i := 0; i < len(m.Columns) && !c.short; i++ {
		column := &m.Columns[i]
		v := Value{Absent: present[i/8]>>(i%8)&1 == 0}
		if !v.Absent {
			v.Null = nulls[n/8]>>(n%8)&1 != 0
			n++
		}
		switch {
		case v.Absent || v.Null:
		case column.size < 0:
			return row, malformed(fmt.Sprintf("column type %d", column.Type))
		case column.prefix:
			v.Bytes = c.take(int(c.uint(column.size)))
		default:
			v.Bytes = c.take(column.size)
		}
		row = append(row, v)
	}
	return row, nil
}
