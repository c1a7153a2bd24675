package tabledef

import (
	"fmt"
	"math"
	"time"

	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// oldTemporalSizes has the sizes by scale of the formats before MariaDB 10.1 (sql/sql_type.cc m_hires_bytes, m_sec_part_bytes).
var oldTemporalSizes = map[rowlog.ColumnType][]int{
	rowlog.OldTime: {3, 4, 4, 5, 5, 5, 6}, rowlog.OldDateTime: {8, 6, 6, 7, 7, 7, 8}, rowlog.OldTimestamp: {4, 5, 5, 6, 6, 7, 7},
}

// wholeWidth returns the display width of a temporal type up to its fraction.
func wholeWidth(t rowlog.ColumnType) int {
	if t == rowlog.Time || t == rowlog.OldTime {
		return len("-838:59:59.")
	}
	return len(time.DateTime + ".")
}

func (c *Column) setTemporalType() {
	c.logged.Scale = max(0, c.field.Length-wholeWidth(c.field.Type))
	if sizes, isOld := oldTemporalSizes[c.field.Type]; !isOld {
		c.encoding, c.size = temporal, c.logged.FixedSize()
	} else if c.logged.Scale < len(sizes) {
		c.encoding, c.size = oldTemporal, sizes[c.logged.Scale]
	}
}

func (c *Column) isTimestamp() bool {
	return c.field.Type == rowlog.Timestamp || c.field.Type == rowlog.OldTimestamp
}

// appendOldTemporal follows sql/field.cc: Field_time0, Field_datetime0 and Field_timestamp0, and the _hires classes for fractions.
func (c *Column) appendOldTemporal(out, stored []byte) []byte {
	const timeLayout, dateTimeLayout = "%02d:%02d:%02d", "%04d-%02d-%02d %02d:%02d:%02d"
	scale := c.logged.Scale
	unit, n := int64(math.Pow10(scale)), int64(bigEndian(stored))
	if scale == 0 && !c.isTimestamp() {
		n = signed(stored)
	} else if c.field.Type == rowlog.OldTime {
		n -= 839 * 3600 * unit
	}
	if n < 0 {
		out, n = append(out, '-'), -n
	}
	seconds, part := n/unit, n%unit
	switch days := seconds / 86400; {
	case c.isTimestamp() && n != 0:
		out, part = time.Unix(int64(bigEndian(stored[:4])), 0).UTC().AppendFormat(out, time.DateTime), int64(bigEndian(stored[4:]))
	case c.field.Type == rowlog.OldTime && scale == 0:
		out = fmt.Appendf(out, timeLayout, n/1e4, n/100%100, n%100)
	case c.field.Type == rowlog.OldTime:
		out = fmt.Appendf(out, timeLayout, seconds/3600, seconds/60%60, seconds%60)
	case scale == 0:
		out = fmt.Appendf(out, dateTimeLayout, n/1e10, n/1e8%100, n/1e6%100, n/1e4%100, n/100%100, n%100)
	default:
		out = fmt.Appendf(out, dateTimeLayout, days/32/13, days/32%13, days%32, seconds/3600%24, seconds/60%60, seconds%60)
	}
	if scale == 0 {
		return out
	}
	return fmt.Appendf(out, ".%0*d", scale, part)
}

// isEndOfTime reports whether a TIMESTAMP(6) is the row end of a current row: in 2038, or in 2106 since MariaDB 11.5.
func isEndOfTime(stored []byte) bool {
	return string(stored) == "\x7f\xff\xff\xff\x0f\x42\x3f" || string(stored) == "\xff\xff\xff\xff\x0f\x42\x3f"
}
