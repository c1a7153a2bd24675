package innodb

import (
	"encoding/binary"
	"fmt"

	"github.com/lastwrite/lastwrite/parse"
)

// SizeField is the field of the damage of a file that is shorter than its first page states.
const SizeField = "page[0].fsp-header.size"

// BlankHeader is Damage.Got of a file whose first page is zero while others are not.
const BlankHeader = "zero bytes"

// MinFileSize returns the size that the file of the tablespace has at least. The server
// extends files in blocks of 4 KiB, so the last compressed pages of a smaller size may
// not exist yet (measured with MariaDB 10.11).
func (s Space) MinFileSize() int64 {
	const block = 4096
	stated := int64(s.Pages) * int64(s.Physical)
	if !s.MySQL && s.ID != 0 { // MariaDB rejects a file below four uncompressed pages (measured with 11.8); a blank header tells no page size
		stated = max(stated, 4*int64(s.Logical))
	}
	return stated - stated%block
}

// end looks at the file as a whole; part bytes follow its last whole page.
func (v *verifier) end(part int) {
	r := &v.result
	if size := v.offset + int64(part); v.zeros == size { // and nothing else
		if size < MinPageSize {
			v.damage(parse.Damage{Span: parse.Span{File: r.File, Field: pageField(0)}, Kind: parse.Truncated, Want: "a page", Got: fmt.Sprintf("%d bytes", size)})
		}
		return
	}
	if v.zeroStart && r.First == 0 {
		v.damage(parse.Damage{Span: parse.Span{File: r.File, Length: int64(r.Space.Physical), Field: pageField(0)}, Kind: parse.BadMagic,
			Want: "the header of a tablespace", Got: BlankHeader})
	}
	if part > 0 {
		v.damage(parse.Damage{
			Span: parse.Span{File: r.File, Offset: v.offset, Length: int64(part), Field: pageField(r.First + uint32(r.Pages))},
			Kind: parse.Truncated, Want: fmt.Sprintf("%d bytes", r.Space.Physical), Got: fmt.Sprint(part),
		})
	}
	if r.Space.ID != 0 && !r.Guessed && int64(r.Pages)*int64(r.Space.Physical) < r.Space.MinFileSize() {
		v.damage(parse.Damage{
			Span: parse.Span{File: r.File, Offset: v.offset, Field: SizeField},
			Kind: parse.Truncated, Want: fmt.Sprintf("%d pages", r.Space.Pages), Got: fmt.Sprint(r.Pages),
		})
	}
}

func pageField(number uint32) string { return fmt.Sprintf("page[%d]", number) }

// pageDamage says in the words of all parsers what is wrong with a page.
func pageDamage(file string, offset int64, page []byte, number uint32, v Verdict) parse.Damage {
	d := parse.Damage{
		Span: parse.Span{File: file, Offset: offset, Length: int64(len(page)), Field: pageField(number) + "." + string(v.Problem)},
		Want: fmt.Sprint(v.Want), Got: fmt.Sprint(v.Got),
	}
	switch v.Problem {
	case BadSum:
		d.Kind, d.Want, d.Got = parse.BadChecksum, fmt.Sprintf("%08x", v.Want), fmt.Sprintf("%08x", v.Got)
	case BadLength:
		d.Kind, d.Want = parse.BadValue, fmt.Sprintf("at most %d bytes", v.Want)
	default:
		d.Kind = parse.Mismatch
	}
	if n := zeroTail(page); n >= 512 && v.Kind == Bad {
		d.Note = fmt.Sprintf("zero bytes from byte %d of the page on", len(page)-n)
	}
	return d
}

// zeroTail is the number of zero bytes at the end of a page.
func zeroTail(page []byte) int {
	n := len(page)
	for n >= 8 && binary.BigEndian.Uint64(page[n-8:]) == 0 {
		n -= 8
	}
	for n > 0 && page[n-1] == 0 {
		n--
	}
	return len(page) - n
}
