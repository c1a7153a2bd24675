package tables

import (
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/parse/mysql/btree"
)

// A Row is one committed row. It is valid only during the call that receives it.
type Row struct {
	ID RowID

	lsn       uint64 // of its page
	table     *Table
	positions []int
	values    []btree.Value
}

// A RowID is the same in every scan of a table. It has the numbers of the partition, the page and the row in it.
type RowID uint64

// Value returns a value as InnoDB stores it, nil for NULL.
func (r *Row) Value(c Column) []byte { return r.values[r.positions[c.Stored]].Bytes }

// AppendSQL appends the values of columns as a list of literals in parentheses.
func (r *Row) AppendSQL(out []byte, columns []Column) (_ []byte, err error) {
	separator := byte('(')
	for i := range columns { // AppendTuple would cost a call for each value, a tenth of a dump
		out, separator = append(out, separator), ','
		if stored := r.values[r.positions[columns[i].Stored]].Bytes; stored == nil {
			out = append(out, "NULL"...)
		} else if out, err = columns[i].AppendSQL(out, stored); err != nil {
			return nil, err
		}
	}

	if len(columns) == 0 {
		out = append(out, '(')
	}
	return append(out, ')'), nil
}

// AppendTuple is Row.AppendSQL for any source of stored values.
func AppendTuple(out []byte, columns []Column, value func(Column) []byte) (_ []byte, err error) {
	out = append(out, '(')
	for i, c := range columns {
		if i > 0 {
			out = append(out, ',')
		}
		if stored := value(c); stored == nil {
			out = append(out, "NULL"...)
		} else if out, err = c.AppendSQL(out, stored); err != nil {
			return nil, err
		}
	}
	return append(out, ')'), nil
}

// AppendKey appends the key in one line, such as "id=7". It also works for a row whose other values are lost.
func (r *Row) AppendKey(out []byte) []byte {
	if len(r.table.key) == 0 {
		return strconv.AppendUint(append(out, "DB_ROW_ID="...), r.values[0].Number(), 10)
	}
	for i, part := range r.table.key {
		if i > 0 {
			out = append(out, ',')
		}
		out = append(append(out, part.Name...), '=')
		if literal, err := part.AppendSQL(out, r.values[i].Bytes); err == nil {
			out = literal
		} else {
			out = fmt.Appendf(out, "X'%x'", r.values[i].Bytes)
		}
	}
	return out
}
