package rowlog

import (
	"math"
	"strconv"
	"time"
)

// Unsigned returns the number in a value of an integer, Enum or Set column.
func (v Value) Unsigned() uint64 { return littleEndian(v.Bytes) }

// Signed returns the number in a value of a signed integer column.
func (v Value) Signed() int64 {
	shift := 64 - 8*min(8, len(v.Bytes))
	return int64(v.Unsigned()<<shift) >> shift
}

// IsInteger reports whether the column has one of the integer types.
func (c *Column) IsInteger() bool {
	return c.Type >= Tiny && c.Type <= Long || c.Type == LongLong || c.Type == Int24
}

// IsString reports whether the column holds uncompressed text or bytes.
func (c *Column) IsString() bool { return c.Type == Char || c.Type == VarChar || c.Type == Blob }

// AppendNumber appends the exact value of a numeric column. ok is false for other
// types, and for values that no SQL literal produces.
func (c *Column) AppendNumber(out []byte, v Value, unsigned bool) (_ []byte, ok bool) {
	if c.Type == Decimal {
		return c.appendDecimal(out, v.Bytes)
	}

	n := v.Unsigned()
	switch c.Type {
	case Tiny, Short, Int24, Long, LongLong:
		if !unsigned {
			return strconv.AppendInt(out, v.Signed(), 10), true
		}
		return strconv.AppendUint(out, n, 10), true
	case Enum: // 0 stands for a value that was not in the list
		return strconv.AppendUint(out, n, 10), n > 0
	case Set: // the server compares a set as a signed number
		return strconv.AppendUint(out, n, 10), n <= math.MaxInt64
	case Bit:
		return strconv.AppendUint(out, bigEndian(v.Bytes), 10), true
	case Year:
		if n > 0 {
			n += 1900
		}
		return strconv.AppendUint(out, n, 10), true
	case Float: // as a double, which is how the server compares it
		return appendDouble(out, float64(math.Float32frombits(uint32(n))))
	case Double:
		return appendDouble(out, math.Float64frombits(n))
	}
	return out, false
}

// appendDouble always writes an exponent: without one the literal is a decimal.
func appendDouble(out []byte, f float64) ([]byte, bool) {
	if size := math.Abs(f); size >= 1e-3 && size < 1e15 {
		return append(strconv.AppendFloat(out, f, 'f', -1, 64), "e0"...), true
	}
	negativeZero := f == 0 && math.Signbit(f)
	return strconv.AppendFloat(out, f, 'e', -1, 64), !negativeZero && !math.IsNaN(f) && !math.IsInf(f, 0)
}

// decimalSize returns the bytes that digits on one side of the point take: four for nine.
func decimalSize(digits int) int { return digits/9*4 + [...]int{0, 1, 1, 2, 2, 3, 3, 4, 4}[digits%9] }

var powersOfTen = [...]uint64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9}

// appendDecimal decodes big-endian groups of up to nine digits. The first bit is set
// in a positive number; all bits of a negative one are inverted.
func (c *Column) appendDecimal(out, b []byte) (_ []byte, ok bool) {
	negative, first, zero, ok := b[0]&0x80 == 0, true, true, true
	group := func(digits int) uint64 {
		size := decimalSize(digits)
		n := bigEndian(b[:size])
		if b = b[size:]; first {
			n, first = n^0x80<<(8*(size-1)), false
		}
		if negative {
			n ^= 1<<(8*size) - 1
		}
		ok, zero = ok && n < powersOfTen[digits], zero && n == 0
		return n
	}
	if negative {
		out = append(out, '-')
	}
	for left := c.Length - c.Scale; left > 0; {
		digits, leading := (left-1)%9+1, zero
		switch n := group(digits); {
		case !leading:
			out = appendPadded(out, n, digits)
		case n > 0:
			out = strconv.AppendUint(out, n, 10)
		}
		left -= digits
	}
	if zero {
		out = append(out, '0')
	}
	if c.Scale > 0 {
		out = append(out, '.')
	}
	for left := c.Scale; left > 0; left -= 9 {
		out = appendPadded(out, group(min(left, 9)), min(left, 9))
	}
	return out, ok && !(negative && zero)
}

func appendPadded(out []byte, n uint64, digits int) []byte {
	if digits == 2 && n < 100 {
		return append(out, '0'+byte(n/10), '0'+byte(n%10))
	}
	for ; digits > 1 && n < powersOfTen[digits-1]; digits-- {
		out = append(out, '0')
	}
	return strconv.AppendUint(out, n, 10)
}

// AppendTime appends the value of a Date, Time, DateTime or Timestamp column, the last
// in UTC. The text consists of digits, "-", ":", "." and " ".
func (c *Column) AppendTime(out []byte, v Value) (_ []byte, ok bool) {
	if c.Type == Date {
		n := v.Unsigned()
		return appendDate(out, n>>9, n>>5&15, n&31), true
	}
	fractionBits := 8 * ((c.Scale + 1) / 2)
	n := bigEndian(v.Bytes)
	if c.Type != Timestamp { // a signed number with an offset
		signed := int64(n - 1<<(8*len(v.Bytes)-1))
		if signed < 0 {
			out, signed = append(out, '-'), -signed
		}
		n = uint64(signed)
	}
	whole, fraction := n>>fractionBits, n&(1<<fractionBits-1)
	switch {
	case c.Type == Time:
		out = appendClock(out, whole>>12, whole>>6&63, whole&63)
	case c.Type == DateTime:
		out = append(appendDate(out, whole>>22/13, whole>>22%13, whole>>17&31), ' ')
		out = appendClock(out, whole>>12&31, whole>>6&63, whole&63)
	case n == 0:
		out = append(out, "0000-00-00 00:00:00"...)
	default:
		year, month, day := time.Unix(int64(whole), 0).UTC().Date()
		out = append(appendDate(out, uint64(year), uint64(month), uint64(day)), ' ')
		out = appendClock(out, whole/3600%24, whole/60%60, whole%60)
	}
	if c.Scale == 0 {
		return out, true
	}
	unit := powersOfTen[c.Scale%2] // an odd number of digits is stored with one more
	return appendPadded(append(out, '.'), fraction/unit, c.Scale), fraction%unit == 0 && fraction/unit < powersOfTen[c.Scale]
}

func appendDate(out []byte, year, month, day uint64) []byte {
	if year > 9999 {
		out = strconv.AppendUint(out, year, 10)
	} else {
		out = append(out, '0'+byte(year/1000), '0'+byte(year/100%10), '0'+byte(year/10%10), '0'+byte(year%10))
	}
	return appendPair(appendPair(out, '-', month), '-', day)
}

// appendPair appends a separator and a number below 100.
func appendPair(out []byte, separator byte, n uint64) []byte {
	return append(out, separator, '0'+byte(n)/10, '0'+byte(n)%10)
}

func appendClock(out []byte, hour, minute, second uint64) []byte {
	return appendPair(appendPair(appendPadded(out, hour, 2), ':', minute), ':', second)
}
