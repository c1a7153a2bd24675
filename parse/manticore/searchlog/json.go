package searchlog

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// The node types of the server's binary JSON (sphinxjson.h ESphJsonType).
const (
	jsonEnd = iota
	jsonInt32
	jsonInt64
	jsonDouble
	jsonString
	jsonStrings
	jsonInt32s
	jsonInt64s
	jsonDoubles
	jsonMixed
	jsonObject
	jsonTrue
	jsonFalse
	jsonNull
)

// maxDepth bounds the recursion into JSON values and conditions.
const maxDepth = 10000

// A jsonDecoder follows sphinxjson.cpp sphJsonFindFirst and sphJsonFieldFormat.
type jsonDecoder struct {
	reader
	out strings.Builder
}

func decodeJSON(data []byte) (JSON, error) {
	if len(data) == 0 {
		return "", nil
	}
	d := &jsonDecoder{reader: reader{data: data}}
	if bloomFilter := d.fixed(4); bloomFilter != 0 {
		d.members(0)
	} else if kind := d.fixed(1); kind != jsonEnd {
		d.node(kind, 0)
	} else {
		d.out.WriteString("{}")
	}
	return JSON(d.out.String()), d.err
}

// length follows sphinxjson.h sphJsonUnpackInt.
func (d *jsonDecoder) length() uint64 {
	n := d.fixed(1)
	if n >= 252 {
		return d.fixed(n - 250)
	}
	return n
}

func (d *jsonDecoder) node(kind uint64, depth int) {
	if depth > maxDepth {
		d.fail(errMalformed)
	}
	switch kind {
	case jsonInt32:
		d.out.WriteString(strconv.Itoa(int(int32(d.fixed(4)))))
	case jsonInt64:
		d.out.WriteString(strconv.FormatInt(int64(d.fixed(8)), 10))
	case jsonDouble:
		d.out.WriteString(formatFloat(math.Float64frombits(d.fixed(8)), 64))
	case jsonString:
		d.quoted()
	case jsonStrings:
		d.length() // in bytes
		d.elements(d.quoted)
	case jsonInt32s, jsonInt64s, jsonDoubles:
		d.elements(func() { d.node(kind-jsonInt32s+jsonInt32, depth+1) })
	case jsonMixed:
		d.length()
		d.elements(func() { d.node(d.fixed(1), depth+1) })
	case jsonObject:
		d.length()
		d.fixed(4) // Bloom filter
		d.members(depth)
	case jsonTrue, jsonFalse:
		d.out.WriteString(strconv.FormatBool(kind == jsonTrue))
	case jsonNull:
		d.out.WriteString("null")
	default:
		d.fail(errMalformed)
	}
}

func (d *jsonDecoder) elements(element func()) {
	d.out.WriteByte('[')
	for i := range d.repeat(d.length()) {
		if i > 0 {
			d.out.WriteByte(',')
		}
		element()
	}
	d.out.WriteByte(']')
}

func (d *jsonDecoder) members(depth int) {
	d.out.WriteByte('{')
	for kind, separator := d.fixed(1), ""; kind != jsonEnd; kind, separator = d.fixed(1), "," {
		d.out.WriteString(separator)
		d.quoted()
		d.out.WriteByte(':')
		d.node(kind, depth+1)
	}
	d.out.WriteByte('}')
}

// quoted keeps bytes that are not UTF-8, as the server does. encoding/json would replace them.
func (d *jsonDecoder) quoted() {
	d.out.WriteByte('"')
	for _, b := range d.take(d.length(), 1) {
		switch {
		case b == '"' || b == '\\':
			d.out.Write([]byte{'\\', b})
		case b < ' ':
			fmt.Fprintf(&d.out, `\u%04x`, b)
		default:
			d.out.WriteByte(b)
		}
	}
	d.out.WriteByte('"')
}
