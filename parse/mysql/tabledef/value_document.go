package tabledef

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// The types of MySQL's binary JSON (mysql/mysql-server sql-common/json_binary.h).
const (
	smallObject = iota
	largeObject
	smallArray
	largeArray
	jsonLiteral
	jsonInt16
	jsonUint16
	jsonInt32
	jsonUint32
	jsonInt64
	jsonUint64
	jsonDouble
	jsonString
	jsonOpaque = 15
)

// maxDocumentDepth is more than the server allows.
const maxDocumentDepth = 200

var scalarSizes = [256]uint64{jsonLiteral: 1, jsonInt16: 2, jsonUint16: 2, jsonInt32: 4, jsonUint32: 4, jsonInt64: 8, jsonUint64: 8, jsonDouble: 8}

// A documentWriter renders binary JSON as text, or as calls of JSON_OBJECT and JSON_ARRAY.
type documentWriter struct {
	out       []byte
	asCalls   bool
	isLossy   bool // parsing the text would change a type or a number
	isInvalid bool
	budget    uint64 // bytes that may still be read: offsets that overlap must not multiply the output
}

// appendDocumentSQL prefers text, and uses calls for a document with decimals, times or long doubles.
func appendDocumentSQL(out, stored []byte) (_ []byte, ok bool) {
	document, isLossy, ok := appendDocument(nil, stored, false)
	if !isLossy {
		return appendUTF8Literal(out, document), ok
	}
	out, _, ok = appendDocument(append(out, "JSON_EXTRACT(JSON_ARRAY("...), stored, true)
	return append(out, "),'$[0]')"...), ok
}

// appendUTF8Literal names the character set, because JSON rejects a hexadecimal literal without one.
func appendUTF8Literal(out, b []byte) []byte {
	return sqltext.AppendText(append(out, "_utf8mb4 "...), b, sqltext.Unicode)
}

func appendDocument(out, stored []byte, asCalls bool) (_ []byte, isLossy, ok bool) {
	if len(stored) == 0 { // the implicit default of a NOT NULL column
		return append(out, "null"...), false, true
	}
	w := documentWriter{out: out, asCalls: asCalls, budget: 2 * uint64(len(stored))}
	w.value(stored[0], stored[1:], 0)
	return w.out, w.isLossy, !w.isInvalid
}

// add appends the spelling for the writer's mode.
func (w *documentWriter) add(inText, inCalls string) {
	if w.asCalls {
		inText = inCalls
	}
	w.out = append(w.out, inText...)
}

func (w *documentWriter) read(b []byte, at, n uint64) []byte {
	if n > w.budget || at+n > uint64(len(b)) {
		w.isInvalid = true
		return nil
	}
	w.budget -= n
	return b[at : at+n]
}

func (w *documentWriter) number(b []byte, at, n uint64) uint64 {
	return rowlog.Value{Bytes: w.read(b, at, n)}.Unsigned()
}

// counted reads bytes after their length.
func (w *documentWriter) counted(b []byte) []byte {
	length, n := binary.Uvarint(b)
	w.isInvalid = w.isInvalid || n <= 0
	return w.read(b, uint64(max(n, 0)), length)
}

func (w *documentWriter) value(kind byte, b []byte, depth int) {
	scalar := rowlog.Value{Bytes: w.read(b, 0, scalarSizes[kind])}
	if w.isInvalid = w.isInvalid || len(b) == 0 || depth > maxDocumentDepth; w.isInvalid {
		return
	}
	switch kind {
	case smallObject, largeObject, smallArray, largeArray:
		w.container(kind, b, depth)
	case jsonLiteral:
		w.out, w.isInvalid = append(w.out, [...]string{"null", "true", "false"}[b[0]%3]...), b[0] > 2
	case jsonInt16, jsonInt32, jsonInt64:
		w.out = strconv.AppendInt(w.out, scalar.Signed(), 10)
	case jsonUint16, jsonUint32, jsonUint64:
		w.out = strconv.AppendUint(w.out, scalar.Unsigned(), 10)
	case jsonDouble:
		w.double(math.Float64frombits(scalar.Unsigned()))
	case jsonString:
		w.text(w.counted(b))
	case jsonOpaque:
		w.opaque(rowlog.ColumnType(b[0]), w.counted(b[1:]))
	default:
		w.isInvalid = true
	}
}

// container writes an object or array: a count, a size, the entries of the keys, and those of the values.
func (w *documentWriter) container(kind byte, b []byte, depth int) {
	width, isObject := uint64(2)<<(kind&1), kind <= largeObject
	count, keyAt, valueAt := w.number(b, 0, width), 2*width, 2*width
	if isObject {
		valueAt += count * (width + 2)
		w.add("{", "JSON_OBJECT(")
		defer w.add("}", ")")
	} else {
		w.add("[", "JSON_ARRAY(")
		defer w.add("]", ")")
	}
	for i := uint64(0); i < count && !w.isInvalid; i++ {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		if isObject {
			w.text(w.read(b, w.number(b, keyAt, width), w.number(b, keyAt+width, 2)))
			w.add(":", ",")
		}
		element, at := byte(w.number(b, valueAt, 1)), valueAt+1
		if size := scalarSizes[element]; size == 0 || size > width { // not inlined
			at = w.number(b, at, width)
		}
		w.value(element, b[min(at, uint64(len(b))):], depth+1)
		keyAt, valueAt = keyAt+width+2, valueAt+width+1
	}
}

func (w *documentWriter) text(b []byte) {
	if w.isInvalid = w.isInvalid || !utf8.Valid(b); w.asCalls {
		w.out = appendUTF8Literal(w.out, b)
	} else {
		w.out = appendJSONString(w.out, b)
	}
}

// double trusts the server's JSON parser only with short numbers: it can round others differently.
func (w *documentWriter) double(f float64) {
	w.isInvalid = math.IsNaN(f) || math.IsInf(f, 0)
	digits := strconv.AppendFloat(nil, f, 'f', -1, 64)
	if len(digits) > 14 || w.asCalls {
		w.out, w.isLossy = strconv.AppendFloat(w.out, f, 'e', -1, 64), true
	} else if w.out = append(w.out, digits...); !bytes.ContainsRune(digits, '.') {
		w.out = append(w.out, ".0"...)
	}
}

// opaque writes a value of an SQL type. Types other than decimals and times become the string that the server shows.
func (w *documentWriter) opaque(kind rowlog.ColumnType, b []byte) {
	switch w.isLossy = true; {
	case kind == rowlog.Decimal:
		w.decimal(b)
	case kind == rowlog.Date, oldTemporalSizes[kind] != nil:
		w.time(kind, int64(w.number(b, 0, 8)))
	case kind == rowlog.VarChar && w.asCalls:
		w.out = sqltext.AppendString(w.out, b, sqltext.Opaque)
	default:
		w.text(base64.StdEncoding.AppendEncode(fmt.Appendf(nil, "base64:type%d:", kind), b))
	}
}

func (w *documentWriter) decimal(b []byte) {
	c := rowlog.Column{Type: rowlog.Decimal, Length: int(w.number(b, 0, 1)), Scale: int(w.number(b, 1, 1))}
	if w.isInvalid = w.isInvalid || c.FixedSize() != len(b)-2; w.isInvalid {
		return
	}
	digits, ok := c.AppendNumber(nil, rowlog.Value{Bytes: b[2:]}, false)
	if w.out, w.isInvalid = append(w.out, digits...), !ok; c.Scale == 0 {
		w.add("", ".")
	}
}

// time writes a packed time, which is a DATETIME(6) or TIME(6) of the binary log without its offset.
func (w *documentWriter) time(kind rowlog.ColumnType, packed int64) {
	c, keyword := rowlog.Column{Type: rowlog.DateTime, Scale: 6}, "TIMESTAMP"
	if kind == rowlog.OldTime {
		c.Type, keyword = rowlog.Time, "TIME"
	}
	value, ok := c.AppendTime(nil, rowlog.Value{Bytes: binary.BigEndian.AppendUint64(nil, uint64(packed)+1<<63)})
	if kind == rowlog.Date {
		value, _, _ = bytes.Cut(value, []byte(" "))
		keyword = "DATE"
	}
	w.isInvalid = w.isInvalid || !ok
	w.add(`"`+string(value)+`"`, keyword+"'"+string(value)+"'")
}
