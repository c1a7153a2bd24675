package frm

import (
	"bytes"
	"strings"
)

// A reader returns zeros for what is outside of its bytes, and remembers that.
type reader struct {
	file      []byte
	at        int // the position of take and next
	malformed *bool
}

// over returns a reader of other bytes that shares the error state.
func (r *reader) over(b []byte) *reader { return &reader{file: b, malformed: r.malformed} }

// from returns a reader of the same bytes at another position.
func (r *reader) from(at int) *reader { return &reader{r.file, at, r.malformed} }

// require marks the file as malformed unless ok, which it returns.
func (r *reader) require(ok bool) bool {
	*r.malformed = *r.malformed || !ok
	return ok
}

func (r *reader) bytes(at, n int) []byte {
	if !r.require(at >= 0 && n >= 0 && n <= len(r.file)-at) {
		return nil
	}
	return r.file[at : at+n]
}

func (r *reader) number(at, n int) (v int) {
	for i, b := range r.bytes(at, n) {
		v |= int(b) << (8 * i)
	}
	return v
}

// has reports whether n more bytes can be read.
func (r *reader) has(n int) bool { return !*r.malformed && n <= len(r.file)-r.at }

func (r *reader) take(n int) []byte {
	r.at += n
	return r.bytes(r.at-n, n)
}

func (r *reader) next(n int) int {
	r.at += n
	return r.number(r.at-n, n)
}

// text reads a string after its length of n bytes.
func (r *reader) text(n int) string { return string(r.take(r.next(n))) }

// extraValue reads bytes after a length of one byte, or of a zero and two bytes.
func (r *reader) extraValue() []byte {
	if n := r.next(1); n > 0 {
		return r.take(n)
	}
	return r.take(r.next(2))
}

// terminated reads a string that ends with NUL.
func (r *reader) terminated() string {
	text, _, _ := bytes.Cut(r.bytes(r.at, len(r.file)-r.at), []byte{0})
	r.at += len(text) + 1
	return string(text)
}

// names reads a list whose first byte is its separator and that ends with NUL.
func (r *reader) names() []string {
	list := r.terminated()
	if len(list) < 2 {
		return nil
	}
	return strings.Split(list[1:len(list)-1], list[:1])
}
