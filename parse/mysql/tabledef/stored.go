package tabledef

import "slices"

// AppendStored converts a value of a row event, other than NULL, to a form that AppendSQL renders like the stored value.
func (c *Column) AppendStored(out, logged []byte) []byte {
	start := len(out)
	out = append(out, logged...)
	if c.logged.IsString() && c.collation.IsBinary() { // row events omit the padding
		out = append(out, make([]byte, max(0, c.FixedSize-len(logged)))...)
	}
	value := out[start:]
	if !c.fits(value) {
		return out
	}
	if c.encoding == oldUUID || c.encoding == uuid && isSwappedWhenStored(value) {
		copy(value, slices.Concat(value[10:], value[8:10], value[6:8], value[4:6], value[:4]))
	}
	c.convertInteger(value)
	return out
}

// convertInteger changes a value of the server's record to InnoDB's format, if InnoDB takes it for an integer
// (storage/innobase/row/row0mysql.cc row_mysql_store_col_in_innobase_format).
func (c *Column) convertInteger(value []byte) {
	switch isOldInteger := c.encoding == oldTemporal && c.logged.Scale == 0; {
	case c.encoding == signedInteger, c.encoding == date, isOldInteger && !c.isTimestamp():
		slices.Reverse(value)
		value[0] ^= 0x80
	case c.logged.IsInteger(), c.encoding == labelled, isOldInteger:
		slices.Reverse(value)
	}
}

// isSwappedWhenStored follows plugin/type_uuid/sql_type_uuid.h mem_need_swap.
func isSwappedWhenStored(id []byte) bool { return id[6] > 0 && id[6] < 0x60 && id[8]&0x80 != 0 }
