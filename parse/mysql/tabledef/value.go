package tabledef

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"math"
	"strconv"

	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// AppendSQL appends an expression that stores the same value under Session and SessionSettings.
// stored is a whole value other than NULL, as InnoDB has it.
func (c *Column) AppendSQL(out, stored []byte) ([]byte, error) {
	if !c.fits(stored) {
		return out, c.invalid()
	}
	var result []byte
	var ok bool
	switch c.encoding {
	case text:
		// ADD COLUMN ... NOT NULL leaves empty geometries. Only NULL in an INSERT of several rows stores one.
		if len(stored) == 0 && c.logged.Type == rowlog.Geometry && !c.IsNullable {
			return append(out, "NULL"...), nil
		}
		if stored, ok = c.content(stored); ok {
			result = sqltext.AppendText(out, stored, c.quoting)
		}
	case labelled:
		result, ok = c.appendLabelledSQL(out, bigEndian(stored))
	case binaryJSON:
		result, ok = appendDocumentSQL(out, stored)
	default:
		if c.systemTime == rowEnd && isEndOfTime(stored) {
			return append(out, endOfTimeVariable...), nil
		}
		if c.encoding == year && stored[0] == 0 { // YEAR(2) takes the number for 2000
			return append(out, "'0000'"...), nil
		}
		result, ok = c.appendScalar(out, stored, '\'')
	}
	if !ok {
		return out, c.invalid()
	}
	return result, nil
}

// StringContent returns the bytes that AppendSQL would quote. It returns nil for an invalid value, and for a column that has no strings.
func (c *Column) StringContent(stored []byte) []byte {
	if c.encoding == text && c.fits(stored) {
		if content, ok := c.content(stored); ok {
			return content
		}
	}
	return nil
}

// Integer returns the value of an integer column. ok is false for any other column, and for a value that is invalid or too large.
func (c *Column) Integer(stored []byte) (n int64, ok bool) {
	switch {
	case !c.fits(stored), c.systemTime == rowEnd:
	case c.encoding == signedInteger:
		return signed(stored), true
	case c.encoding == unsignedInteger:
		n = int64(bigEndian(stored))
		return n, n >= 0
	}
	return 0, false
}

// AppendJSON is like AppendSQL. Byte strings, and text that cannot be converted to UTF-8, become {"base64":"..."}.
func (c *Column) AppendJSON(out, stored []byte) ([]byte, error) {
	if !c.fits(stored) {
		return out, c.invalid()
	}
	var result []byte
	var ok bool
	switch c.encoding {
	case text:
		stored, ok = c.content(stored)
		result = c.appendJSONText(out, stored)
	case labelled:
		stored, ok = c.appendLabels(nil, bigEndian(stored))
		result = c.appendJSONText(out, stored)
	case binaryJSON:
		result, _, ok = appendDocument(out, stored, false)
	default:
		result, ok = c.appendScalar(out, stored, '"')
		if c.encoding == fraction {
			result = bytes.TrimSuffix(result, []byte("e0"))
		}
	}
	if !ok {
		return out, c.invalid()
	}
	return result, nil
}

func (c *Column) fits(stored []byte) bool {
	if c.size > 0 {
		return len(stored) == c.size
	}
	return len(stored) <= c.maxSize
}

func (c *Column) invalid() error { return fmt.Errorf("column %q has an invalid value", c.Name) }

// appendScalar appends the values that SQL and JSON write alike, except for the quote.
func (c *Column) appendScalar(out, stored []byte, quote byte) (_ []byte, ok bool) {
	switch c.encoding {
	case signedInteger:
		return strconv.AppendInt(out, signed(stored), 10), true
	case unsignedInteger:
		return strconv.AppendUint(out, bigEndian(stored), 10), true
	case year, fraction:
		start := len(out)
		out, ok = c.logged.AppendNumber(out, rowlog.Value{Bytes: stored}, false)
		if !ok && len(bytes.Trim(out[start:], "-0.e+")) == 0 {
			return c.appendNegativeZero(out[:start], quote), true
		}
		return out, ok
	case date:
		out, ok = c.logged.AppendTime(append(out, quote), rowlog.Value{Bytes: []byte{stored[2], stored[1], stored[0] ^ 0x80}})
	case temporal:
		out, ok = c.logged.AppendTime(append(out, quote), rowlog.Value{Bytes: stored})
	case oldTemporal:
		out, ok = c.appendOldTemporal(append(out, quote), stored), true
	case address:
		out, ok = appendAddress(append(out, quote), stored), true
	case uuid, oldUUID:
		out, ok = appendUUID(append(out, quote), stored, c.encoding == oldUUID), true
	}
	return append(out, quote), ok
}

// appendNegativeZero uses an underflow for FLOAT, because MariaDB drops the sign of a zero that it is given.
func (c *Column) appendNegativeZero(out []byte, quote byte) []byte {
	if c.logged.Type == rowlog.Float && quote == '\'' {
		return strconv.AppendFloat(out, -math.SmallestNonzeroFloat32/4, 'e', 0, 64)
	}
	return append(out, "-0e0"...)
}

// content returns a string without its compression and padding.
func (c *Column) content(stored []byte) (_ []byte, ok bool) {
	switch {
	case c.field.IsCompressed:
		return uncompress(stored, c.maxSize)
	case len(c.padding) == 0:
		return stored, true
	case len(c.padding) == 1:
		return bytes.TrimRight(stored, " "), true
	}
	for bytes.HasSuffix(stored, c.padding) {
		stored = stored[:len(stored)-len(c.padding)]
	}
	return stored, true
}

func (c *Column) appendJSONText(out, b []byte) []byte {
	if decoded, ok := c.collation.Decode(b); ok {
		return appendJSONString(out, decoded)
	}
	return append(base64.StdEncoding.AppendEncode(append(out, `{"base64":"`...), b), `"}`...)
}

// appendJSONString quotes UTF-8 without allocating, which encoding/json cannot.
func appendJSONString(out, b []byte) []byte {
	const digits = "0123456789abcdef"
	out = append(out, '"')
	copied := 0
	for i, char := range b {
		if char >= ' ' && char != '"' && char != '\\' {
			continue
		}
		switch out, copied = append(out, b[copied:i]...), i+1; {
		case char == '\n':
			out = append(out, `\n`...)
		case char < ' ':
			out = append(out, '\\', 'u', '0', '0', digits[char>>4], digits[char&15])
		default:
			out = append(out, '\\', char)
		}
	}
	return append(append(out, b[copied:]...), '"')
}

func bigEndian(b []byte) (n uint64) {
	for _, digit := range b {
		n = n<<8 | uint64(digit)
	}
	return n
}

func signed(b []byte) int64 { return int64(bigEndian(b) - 1<<(8*len(b)-1)) }
