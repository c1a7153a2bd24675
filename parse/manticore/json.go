package manticore

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/parse"
)

// Limits of the JSON reader. The server writes a handful of levels; what goes
// beyond is hostile or foreign.
const (
	jsonMaxDepth  = 64
	jsonMaxValues = 1 << 18
	jsonMaxText   = 4096 // bytes kept of a key or a string
)

type jsonKind uint8

const (
	jsonNull jsonKind = iota
	jsonBool
	jsonNumber
	jsonString
	jsonArray
	jsonObject
)

// A jsonValue is a value with the place where it is. Strings are decoded
// and cut at jsonMaxText, numbers and words are as written.
type jsonValue struct {
	kind       jsonKind
	text       string
	start, end int64 // bytes of the value
	key        string
	children   []*jsonValue
}

// child returns the first member of that name: the server takes the first
// (src/sphinxjson.cpp Bson_c::ChildByName).
func (v *jsonValue) child(name string) *jsonValue {
	if v == nil || v.kind != jsonObject {
		return nil
	}
	for _, c := range v.children {
		if c.key == name {
			return c
		}
	}
	return nil
}

// elements returns those of the array that is the member of that name.
func (v *jsonValue) elements(name string) []*jsonValue {
	if list := v.child(name); list != nil {
		return list.children
	}
	return nil
}

func (v *jsonValue) integer() (int64, bool) {
	if v == nil || v.kind != jsonNumber {
		return 0, false
	}
	n, err := strconv.ParseInt(v.text, 10, 64)
	return n, err == nil
}

// span returns the place of the value.
func (v *jsonValue) span(file, field string) parse.Span {
	return parse.Span{File: file, Offset: v.start, Length: v.end - v.start, Field: field}
}

// A jsonReader reads one JSON text. It accepts what the server's own reader
// accepts beyond the standard: unquoted names and single quotes
// (src/sphinxjson.y, src/sphinxjson.l).
type jsonReader struct {
	file   string
	in     *bufio.Reader
	pos    int64
	values int
	damage *parse.Damage
	err    error // of reading
	keep   func(depth int, key string) bool
}

// readJSON reads one value and what follows it. A value for which keep is
// false is read and not stored. The value is nil if the text holds none.
func readJSON(in io.Reader, file string, keep func(depth int, key string) bool) (*jsonValue, *parse.Damage, error) {
	r := &jsonReader{file: file, in: bufio.NewReader(in), keep: keep}
	c, ok := r.space()
	if !ok {
		return nil, r.damage, r.err
	}
	v := r.value(c, 0, true)
	if r.damage == nil && r.err == nil {
		if c, ok := r.space(); ok && c != 0 {
			r.fail(r.pos, parse.Trailing, "the end of the text", quoted(c))
		}
	}
	return v, r.damage, r.err
}

func quoted(c byte) string { return strconv.QuoteToASCII(string(rune(c))) }

func (r *jsonReader) fail(at int64, kind parse.Kind, want, got string) {
	if r.damage == nil && r.err == nil {
		r.damage = &parse.Damage{Span: parse.Span{File: r.file, Offset: at}, Kind: kind, Want: want, Got: got}
	}
}

func (r *jsonReader) ok() bool { return r.damage == nil && r.err == nil }

// next returns the next byte; false at the end.
func (r *jsonReader) next() (byte, bool) {
	if !r.ok() {
		return 0, false
	}
	c, err := r.in.ReadByte()
	if err != nil {
		if !errors.Is(err, io.EOF) {
			r.err = err
		}
		return 0, false
	}
	r.pos++
	return c, true
}

func (r *jsonReader) back() {
	if r.in.UnreadByte() == nil {
		r.pos--
	}
}

// space skips blanks and returns the byte after them without consuming it.
func (r *jsonReader) space() (byte, bool) {
	for {
		c, ok := r.next()
		if !ok {
			return 0, false
		}
		if c != ' ' && c != '\t' && c != '\n' && c != '\r' {
			r.back()
			return c, true
		}
	}
}

func (r *jsonReader) cut(want string) {
	r.fail(r.pos, parse.Truncated, want, "the end of the file")
}

// value reads the value that begins with c. It returns nil if nothing is to be
// stored.
func (r *jsonReader) value(c byte, depth int, store bool) *jsonValue {
	v := &jsonValue{start: r.pos}
	if store {
		r.values++
	}
	switch {
	case r.values > jsonMaxValues:
		r.fail(r.pos, parse.BadValue, fmt.Sprintf("at most %d values", jsonMaxValues), "more")
	case depth > jsonMaxDepth:
		r.fail(r.pos, parse.BadValue, fmt.Sprintf("at most %d levels", jsonMaxDepth), "more")
	case c == '{':
		v.kind = jsonObject
		r.children(v, '}', depth, store)
	case c == '[':
		v.kind = jsonArray
		r.children(v, ']', depth, store)
	case c == '"' || c == '\'':
		v.kind = jsonString
		v.text, _ = r.text(store)
	default:
		v.text = r.word()
		_, err := strconv.ParseFloat(v.text, 64)
		switch {
		case v.text == "true" || v.text == "false":
			v.kind = jsonBool
		case v.text == "null":
		case c != '-' && (c < '0' || c > '9'):
			r.fail(v.start, parse.BadText, "a value", quoted(c))
		case errors.Is(err, strconv.ErrSyntax):
			r.fail(v.start, parse.BadText, "a number", strconv.QuoteToASCII(v.text))
		default:
			v.kind = jsonNumber
		}
	}
	v.end = r.pos
	if !store {
		return nil
	}
	return v
}

// children reads what is between brackets: the members of an object, or the
// elements of an array.
func (r *jsonReader) children(v *jsonValue, closing byte, depth int, store bool) {
	r.next()
	for first := true; ; first = false {
		c, ok := r.space()
		if ok && c == closing && first {
			r.next()
			return
		}
		key := ""
		if ok && v.kind == jsonObject {
			if key, ok = r.name(c); !ok {
				return
			}
			c, ok = r.space()
		}
		if !ok {
			r.cut(fmt.Sprintf("a value or '%c'", closing))
			return
		}
		if m := r.value(c, depth+1, store && r.keep(depth+1, key)); m != nil {
			m.key = key
			v.children = append(v.children, m)
		}
		if c, ok = r.space(); ok && c == ',' {
			r.next()
			continue
		}
		r.expect(closing)
		return
	}
}

// name reads the name of a member and the colon after it.
func (r *jsonReader) name(c byte) (key string, ok bool) {
	at := r.pos
	if c == '"' || c == '\'' {
		key, ok = r.text(true)
	} else if key = r.word(); key != "" {
		ok = true
	} else {
		r.fail(at, parse.BadText, "a name", quoted(c))
	}
	return key, ok && r.expect(':')
}

func (r *jsonReader) expect(want byte) bool {
	c, ok := r.space()
	switch {
	case !ok:
		r.cut(fmt.Sprintf("'%c'", want))
		return false
	case c != want:
		r.fail(r.pos, parse.BadText, fmt.Sprintf("'%c'", want), quoted(c))
		return false
	}
	r.next()
	return true
}

// word reads a number, a literal or an unquoted name.
func (r *jsonReader) word() string {
	var out []byte
	for {
		c, ok := r.next()
		if !ok {
			return string(out)
		}
		switch {
		case c >= '0' && c <= '9', c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c == '_', c == '-', c == '+', c == '.':
			if len(out) < 64 {
				out = append(out, c)
			}
		default:
			r.back()
			return string(out)
		}
	}
}

// text reads a quoted string. ok is false if it does not end.
func (r *jsonReader) text(store bool) (string, bool) {
	quote, _ := r.next()
	var out []byte
	add := func(b ...byte) {
		if store && len(out) < jsonMaxText {
			out = append(out, b...)
		}
	}
	for {
		c, ok := r.next()
		switch {
		case !ok:
			r.cut("the end of a string")
			return string(out), false
		case c == quote:
			return string(out), true
		case c != '\\':
			add(c)
			continue
		}
		if c, ok = r.next(); !ok {
			r.cut("the end of a string")
			return string(out), false
		}
		switch c {
		case 'n':
			add('\n')
		case 't':
			add('\t')
		case 'r':
			add('\r')
		case 'b':
			add('\b')
		case 'f':
			add('\f')
		case 'u':
			add(utf8.AppendRune(nil, r.escape())...)
		default:
			add(c)
		}
	}
}

// escape reads what is after \u, and a second half if it needs one.
func (r *jsonReader) escape() rune {
	high, ok := r.hex4()
	if !ok || !utf16.IsSurrogate(high) {
		return high
	}
	if ahead, err := r.in.Peek(2); err != nil || ahead[0] != '\\' || ahead[1] != 'u' {
		return utf8.RuneError
	}
	r.next()
	r.next()
	low, _ := r.hex4()
	return utf16.DecodeRune(high, low)
}

func (r *jsonReader) hex4() (rune, bool) {
	var digits [4]byte
	for i := range digits {
		c, ok := r.next()
		if !ok {
			return utf8.RuneError, false
		}
		digits[i] = c
	}
	n, err := strconv.ParseUint(string(digits[:]), 16, 16)
	if err != nil {
		r.fail(r.pos-4, parse.BadText, "four hexadecimal digits", strconv.QuoteToASCII(string(digits[:])))
		return utf8.RuneError, false
	}
	return rune(n), true
}
