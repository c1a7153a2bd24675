package independence

import "github.com/lastwrite/lastwrite/parse/mysql/rowlog"

// canonical returns bytes that are equal for the values that a key may consider equal. They are valid
// until the next call. prefix is the number of indexed bytes, 0 for all.
func (t *Table) canonical(column int, v rowlog.Value, prefix int) []byte {
	c := &t.columns[column]
	d := &t.Definition.Logged[column]
	switch {
	case v.Null:
		return []byte{0xff}
	case c.IsInteger():
		t.scratch, _ = c.AppendNumber(t.scratch[:0], v, d.IsUnsigned)
		return t.scratch
	case !c.IsString() || c.Type == rowlog.Char && d.Plugin != "":
		return v.Bytes
	case prefix == c.Length:
		prefix = 0
	}
	return d.Fold(v.Bytes, prefix)
}
