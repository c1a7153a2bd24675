package rowlog

import (
	"bytes"
	"compress/flate"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// Single returns an event like e, which r was parsed from, that has only the row c and ends its statement.
func (r *Rows) Single(e *binlog.Event, c *Change) binlog.Event {
	out := *e
	out.Body = slices.Concat(e.Body[:len(e.Body)-len(r.Images)], c.images[0], c.images[1])
	out.Body[6] |= EndOfStatement
	return out
}

// Inverse returns the event that reverses some rows of e, in the order of changes. Only generated columns may be absent.
func (r *Rows) Inverse(e *binlog.Event, changes []Change) binlog.Event {
	out := *e
	out.Body = bytes.Clone(e.Body[:len(e.Body)-len(r.Images)])
	out.Body[6] |= EndOfStatement
	switch r.Operation {
	case Insert:
		out.Type += binlog.DeleteRowsV1Type - binlog.WriteRowsV1Type
	case Delete:
		out.Type -= binlog.DeleteRowsV1Type - binlog.WriteRowsV1Type
	case Update:
		out.Body = slices.Concat(out.Body[:len(out.Body)-2*len(r.present[0])], r.present[1], r.present[0])
	}
	for _, c := range changes {
		out.Body = append(append(out.Body, c.images[1]...), c.images[0]...)
	}
	return out
}

// MinimalUpdate returns an event like the update e that finds a row by its key, and assigns some columns. image has the values of both.
func (r *Rows) MinimalUpdate(e *binlog.Event, m *TableMap, image []Value, key, assigned []int) binlog.Event {
	keyBits, keyImage := encodeImage(m, image, key)
	assignedBits, assignedImage := encodeImage(m, image, assigned)
	out := *e
	out.Body = slices.Concat(e.Body[:len(e.Body)-len(r.Images)-2*len(keyBits)], keyBits, assignedBits, keyImage, assignedImage)
	out.Body[6] |= EndOfStatement
	return out
}

// encodeImage returns the bitmap and the image of some columns.
func encodeImage(m *TableMap, image []Value, columns []int) (present, encoded []byte) {
	present = make([]byte, (len(image)+7)/8)
	encoded = make([]byte, (len(columns)+7)/8)
	for n, i := range slices.Sorted(slices.Values(columns)) {
		present[i/8] |= 1 << (i % 8)
		if image[i].Null {
			encoded[n/8] |= 1 << (n % 8)
			continue
		}
		for digit := 0; m.Columns[i].prefix && digit < m.Columns[i].size; digit++ {
			encoded = append(encoded, byte(len(image[i].Bytes)>>(8*digit)))
		}
		encoded = append(encoded, image[i].Bytes...)
	}
	return present, encoded
}

// Clone returns a change that stays valid as long as its event does.
func (c *Change) Clone() Change {
	return Change{slices.Clone(c.Before), slices.Clone(c.After), c.images}
}

// IsPartial reports whether an image lacks a column.
func (c *Change) IsPartial() bool {
	isAbsent := func(v Value) bool { return v.Absent }
	return slices.ContainsFunc(c.Before, isAbsent) || slices.ContainsFunc(c.After, isAbsent)
}

// WithText returns the query event e, which s was parsed from, with another statement.
func (s *Statement) WithText(e *binlog.Event, text []byte) binlog.Event {
	out := *e
	out.Body = slices.Concat(e.Body[:len(e.Body)-len(s.Text)], text)
	return out
}

// IsEndOfTime reports whether v, the end of system time, is that of a current row: the largest timestamp or transaction ID.
func (v Value) IsEndOfTime() bool {
	return len(v.Bytes) >= 4 && v.Bytes[0]&0x7f == 0x7f && string(v.Bytes[1:4]) == "\xff\xff\xff"
}

// Uncompress writes the content of a value of a compressed column. Its first byte is 0 if the rest is
// plain. Otherwise it has the size of the length that follows, and a flag for the absence of a zlib header.
func (v Value) Uncompress(w io.Writer) error {
	const noZlibHeader = 8
	c := cursor{b: v.Bytes}
	header := c.u8()
	if header == 0 {
		_, err := w.Write(c.b)
		return err
	}
	length := bigEndian(c.take(int(header & 7)))
	if header&noZlibHeader == 0 {
		c.take(2)
	}
	_, err := io.CopyN(w, flate.NewReader(bytes.NewReader(c.b)), int64(length))
	return err
}

// InDatabase returns the table map e, which m was parsed from, for a table of the same name in another database.
func (m *TableMap) InDatabase(e *binlog.Event, database string) binlog.Event {
	const nameAt = 8
	out := *e
	out.Body = slices.Concat(e.Body[:nameAt], []byte{byte(len(database))}, []byte(database), e.Body[nameAt+1+len(m.Database):])
	return out
}

// Clone returns a statement that outlives its event.
func (s *Statement) Clone() *Statement {
	out := *s
	out.Text = bytes.Clone(s.Text)
	out.status = bytes.Clone(s.status)
	return &out
}
