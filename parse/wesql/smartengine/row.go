package smartengine

import (
	"encoding/binary"
	"fmt"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// Values of number_of_lines, the primary key of the tables' single rows
// (sql/consensus/consensus_info.cc, consensus_applier_info.cc of wesql/wesql).
const (
	infoLine    = 10
	applierLine = 3
)

// maxRow is the longest value that a row of the tables can have: three texts
// of 256, 6000 and 6000 characters of up to 3 bytes, and numbers.
const maxRow = 64 << 10

// An Applier is the row of mysql.consensus_applier_info.
type Applier struct {
	Workers    uint32
	ApplyIndex uint64 // Consensus_apply_index
}

// ParseInfo reads the value of a row of mysql.consensus_info. cluster_id is a
// VARCHAR, in older versions a BIGINT.
func ParseInfo(file string, base int64, value []byte) (wesql.Info, *parse.Damage) {
	out, damage := parseInfo(file, base, value, false)
	if damage != nil {
		if old, worse := parseInfo(file, base, value, true); worse == nil {
			return old, nil
		}
	}
	return out, damage
}

func parseInfo(file string, base int64, value []byte, numericID bool) (wesql.Info, *parse.Damage) {
	d := newDecoder(file, "consensus_info", base, value)
	var out wesql.Info
	nulls := rowHeader(d, 2)
	columns := out.Columns(new(uint64))
	for i, c := range columns {
		text, isText := c.To.(*string)
		switch {
		case nulls>>i&1 != 0:
		case !isText:
			*c.To.(*uint64) = d.U64(c.Name)
		case numericID && c.Name == "cluster_id":
			*text = fmt.Sprint(d.U64(c.Name))
		default:
			*text = string(d.Bytes(c.Name, int64(d.U16(c.Name+".length"))))
		}
	}
	if nulls>>len(columns) != 0 {
		d.FailAt("nulls", parse.BadValue, base+1, 2, "bits of 9 columns", fmt.Sprintf("%04x", nulls))
	}
	return out, rowEnd(d)
}

// ParseApplier reads the value of a row of mysql.consensus_applier_info.
func ParseApplier(file string, base int64, value []byte) (Applier, *parse.Damage) {
	d := newDecoder(file, "consensus_applier_info", base, value)
	var out Applier
	nulls := rowHeader(d, 1)
	if nulls > 1 {
		d.FailAt("nulls", parse.BadValue, base+1, 1, "one bit", fmt.Sprintf("%02x", nulls))
	}
	if nulls == 0 {
		out.Workers = d.U32("Number_of_workers")
	}
	out.ApplyIndex = d.U64("Consensus_apply_index")
	return out, rowEnd(d)
}

// ParseWorker returns the Consensus_apply_index of a row of
// mysql.consensus_applier_worker.
func ParseWorker(file string, base int64, value []byte) (index uint64, damage *parse.Damage) {
	d := newDecoder(file, "consensus_applier_worker", base, value)
	rowHeader(d, 0)
	if n := d.U32("Number_of_lines"); d.OK() && n != applierLine {
		d.FailAt("Number_of_lines", parse.BadValue, base+1, 4, fmt.Sprint(applierLine), fmt.Sprint(n))
	}
	index = d.U64("Consensus_apply_index")
	return index, rowEnd(d)
}

// rowHeader reads the header byte and the bitmap of NULL columns, first column
// lowest.
func rowHeader(d decoder, nullBytes int64) (nulls uint16) {
	if h := d.U8("header"); d.OK() && h != 0 {
		d.FailAt("header", parse.BadValue, d.Offset()-1, 1, "00, a row without instant columns", fmt.Sprintf("%02x", h))
	}
	for i, b := range d.Bytes("nulls", nullBytes) {
		nulls |= uint16(b) << (8 * i)
	}
	return nulls
}

func rowEnd(d decoder) *parse.Damage {
	if d.OK() && d.Left() > 0 {
		d.Fail("row", parse.Trailing, d.Left(), "the end of the row", fmt.Sprintf("%d more bytes", d.Left()))
	}
	return d.Damage()
}

// A rowKey is the key of a row with an INT UNSIGNED primary key.
type rowKey struct {
	subtable uint32
	line     uint32
}

// parseRowKey reads a user key: the big-endian id of the index and the
// primary key in memory-comparable form.
func parseRowKey(key []byte) (rowKey, bool) {
	if len(key) != 8 {
		return rowKey{}, false
	}
	return rowKey{binary.BigEndian.Uint32(key), binary.BigEndian.Uint32(key[4:])}, true
}

// A version is what one write left of a row.
type version struct {
	sequence uint64
	deleted  bool
	value    []byte // its own memory
	span     parse.Span
}

// looksRight reports whether a value of that length may belong to one of the
// three tables.
func (k rowKey) looksRight(length int64) bool {
	switch {
	case length > maxRow:
		return false
	case k.line == infoLine && length >= 3:
		return true
	case k.line == applierLine && (length == 14 || length == 10):
		return true
	}
	return length == 13
}

// maxRows is how many rows are followed: three tables with at most 1024
// workers, and what is mistaken for them.
const maxRows = 4096

// rows holds the newest version of each row.
type rows map[rowKey]version

func (r rows) put(k rowKey, v version) {
	have, ok := r[k]
	older := ok && have.sequence > v.sequence
	needless := !ok && (v.deleted || len(r) >= maxRows)
	if !older && !needless {
		r[k] = v
	}
}
