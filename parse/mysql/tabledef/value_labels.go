package tabledef

import (
	"math/bits"
	"regexp"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

var simpleLabel = regexp.MustCompile(`^[A-Za-z]([\w ./-]*\w)?$`)

func (c *Column) setLabelledType() {
	labels := c.field.Labels
	switch c.encoding = labelled; {
	case c.field.Type == rowlog.Enum:
		c.size = (bits.Len(uint(len(labels))) + 7) / 8
	case len(labels) <= 32:
		c.size = (len(labels) + 7) / 8
	default: // with duplicates there can be more than 64
		c.size = 8
	}
	// A label may look like a number, or equal another one. The Roman collations equate I with J and U with V.
	distinct := map[string]bool{}
	for _, label := range labels {
		if simpleLabel.MatchString(label) {
			distinct[strings.ToLower(label)] = true
		}
	}
	c.usesLabels = len(distinct) == len(labels) && c.quoting != sqltext.Opaque && !strings.Contains(c.collation.Name, "_roman_")
}

func (c *Column) appendLabelledSQL(out []byte, n uint64) (_ []byte, ok bool) {
	quoted, ok := c.appendLabels(append(out, '\''), n)
	if c.usesLabels {
		return append(quoted, '\''), ok
	}
	return strconv.AppendUint(out, n, 10), ok
}

// appendLabels appends the text of an ENUM or SET value in the column's character set.
func (c *Column) appendLabels(out []byte, n uint64) (_ []byte, ok bool) {
	labels := c.field.Labels
	if c.field.Type == rowlog.Enum {
		if n == 0 || n > uint64(len(labels)) { // 0 stands for a value that was not in the list
			return out, n == 0
		}
		return append(out, labels[n-1]...), true
	}
	if bits.Len64(n) > len(labels) {
		return out, false
	}
	for n != 0 {
		out = append(out, labels[bits.TrailingZeros64(n)]...)
		if n &= n - 1; n != 0 {
			out = append(out, c.collation.ASCII(',')...)
		}
	}
	return out, true
}
