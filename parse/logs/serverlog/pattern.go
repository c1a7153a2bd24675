package serverlog

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// maxText is how much of a text field is kept.
const maxText = 200

// A capture holds what the verbs of a pattern matched.
type capture struct {
	p          [2]Position
	d          [6]int64
	s          [6]string
	np, nd, ns int
	rest       []byte // after the pattern
}

// match compares a message with a pattern, which has literal text and
//
//	%p  uuid:seqno        %u  a uuid, as a Position without seqno
//	%d  a decimal number  %s  text up to the next literal, or the end
//
// What follows the pattern does not matter. It returns nil if they do not
// match.
func match(pattern string, message []byte) *capture {
	if c := new(capture); c.match(pattern, message) {
		return c
	}
	return nil
}

// match fills the capture. It returns false if the message doesn't match.
func (c *capture) match(pattern string, message []byte) bool {
	for i := range len(pattern) { // most patterns differ in their first characters
		if pattern[i] == '%' {
			break
		}
		if i == len(message) || pattern[i] != message[i] {
			return false
		}
	}
	*c = capture{}
	for {
		literal, rest, verb := strings.Cut(pattern, "%")
		if len(message) < len(literal) || string(message[:len(literal)]) != literal {
			return false
		}
		message = message[len(literal):]
		if !verb {
			c.rest = message
			return true
		}
		var ok bool
		pattern = rest[1:]
		if message, ok = c.take(rest[0], pattern, message); !ok {
			return false
		}
	}
}

// take matches one verb and returns what is left.
func (c *capture) take(verb byte, pattern string, message []byte) ([]byte, bool) {
	switch verb {
	case 'p':
		p, rest, ok := position(message)
		if !ok {
			return nil, false
		}
		c.p[c.np] = p
		c.np++
		return rest, true
	case 'u':
		uuid, rest, ok := uuid(message)
		if !ok {
			return nil, false
		}
		c.p[c.np] = Position{Set: true, UUID: uuid, Seqno: -1}
		c.np++
		return rest, true
	case 'd':
		n, rest, ok := number(message)
		if !ok {
			return nil, false
		}
		c.d[c.nd] = n
		c.nd++
		return rest, true
	}
	literal, _, _ := strings.Cut(pattern, "%")
	end := len(message)
	if literal != "" {
		if end = bytes.Index(message, []byte(literal)); end < 0 {
			return nil, false
		}
	}
	c.s[c.ns] = clean(message[:end])
	c.ns++
	return message[end:], true
}

// clean is text without blanks around it, not too long.
func clean(b []byte) string {
	b = bytes.TrimSpace(b)
	return strings.ToValidUTF8(string(b[:min(len(b), maxText)]), "\uFFFD")
}

// number reads a decimal number.
func number(b []byte) (int64, []byte, bool) {
	end := 0
	if end < len(b) && b[end] == '-' {
		end++
	}
	for end < len(b) && end < 21 && b[end] >= '0' && b[end] <= '9' {
		end++
	}
	n, err := strconv.ParseInt(string(b[:end]), 10, 64)
	return n, b[end:], err == nil
}

// uuid reads 36 characters of a UUID.
func uuid(b []byte) (string, []byte, bool) {
	u, ok := parse.ReadUUID(string(b[:min(len(b), 36)]))
	if !ok {
		return "", b, false
	}
	return parse.UUID(u), b[36:], true
}

// position reads uuid:seqno.
func position(b []byte) (p Position, rest []byte, ok bool) {
	if p.UUID, rest, ok = uuid(b); !ok || len(rest) == 0 || rest[0] != ':' {
		return Position{}, b, false
	}
	if p.Seqno, rest, ok = number(rest[1:]); !ok {
		return Position{}, b, false
	}
	p.Set = true
	return p, rest, true
}
