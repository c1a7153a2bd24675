package sqldump

import (
	"bytes"
	"errors"
	"hash/crc32"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// batchSize is the length up to which statements share a batch. It bounds the index to a thousandth of a usual dump.
const batchSize = 256 << 10

// A batch is a range of a dump that begins and ends with an INSERT into one table. All its INSERT statements for that table have one session.
type batch struct {
	origin  // of the first statement, with the end of the last
	session Session
	rows    int64

	// isVerbatim means that the range is what Script gives for those statements, so that it needs no parsing.
	isVerbatim bool
}

func (t *Table) addRows(s *Statement) {
	t.Rows += s.Rows
	t.Bytes += s.Size

	if n := len(t.batches); n > 0 {
		if b := &t.batches[n-1]; s.end.offset-b.start.offset <= batchSize && s.Session == b.session {
			b.isVerbatim = b.isVerbatim && s.isRepeat && s.start.offset == b.end.offset+1
			b.end = s.end
			b.rows += s.Rows
			return
		}
	}
	t.batches = append(t.batches, batch{origin: s.origin, session: s.Session, rows: s.Rows, isVerbatim: s.delimiter == ";" && !s.isQualified})
}

// ErrChanged says that a dump does not match its index.
var ErrChanged = errors.New("the file changed while it was read")

// A RowReader reads a dump for the second time, forward only, to get the rows that its index lacks.
type RowReader struct {
	head   Head
	text   io.Reader
	offset int64
	buffer []byte
}

// NewRowReader takes the dump of an index from its beginning.
func (x *Index) NewRowReader(dump io.Reader) *RowReader {
	return &RowReader{head: x.Head, text: plain.Decoded(dump)}
}

// HasPassed reports whether the rows of a table need a new reader.
func (r *RowReader) HasPassed(t *Table) bool {
	return len(t.batches) > 0 && t.batches[0].start.offset < r.offset
}

// Read shows the INSERT statements of a table to visit. With mayJoin, one Statement can have several, and is only good for its Script.
func (r *RowReader) Read(t *Table, mayJoin bool, visit func(Statement) error) error {
	for _, b := range t.batches {
		text, err := r.readBatch(b)
		if err != nil {
			return err
		}

		var statements []Statement
		if b.isVerbatim && mayJoin {
			statements = []Statement{{Text: clientText(text, b.delimiter), Database: b.database, Rows: b.rows, Size: int64(len(text)), origin: b.origin}}
		} else if statements, err = r.split(b, text, t.TableName); err != nil {
			return err
		}

		for _, s := range statements {
			s.Session, s.Table = b.session, t.TableName
			if err := visit(s); err != nil {
				return err
			}
		}
	}
	return nil
}

// readBatch returns the text of a batch, which is valid until the next call.
func (r *RowReader) readBatch(b batch) ([]byte, error) {
	size := int(b.end.offset - b.start.offset)
	text := slices.Grow(r.buffer[:0], size)[:size]
	_, err := io.CopyN(io.Discard, r.text, b.start.offset-r.offset)
	if err == nil {
		_, err = io.ReadFull(r.text, text)
	}
	r.buffer, r.offset = text, b.end.offset

	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return nil, ErrChanged
	case err != nil:
		return nil, err
	case crc32.Update(b.start.sum, castagnoli, text) != b.end.sum: // other text at these offsets would go to the server unparsed
		return nil, ErrChanged
	}
	return text, nil
}

// split returns the statements of a batch that have rows of its table.
func (r *RowReader) split(b batch, text []byte, name TableName) (statements []Statement, _ error) {
	var inserts ddl.InsertReader
	var rows int64
	collect := func(s *Statement) {
		if s.Rows == 0 || s.Table != name {
			return
		}

		whole := clientText(text[s.start.offset:s.end.offset], s.delimiter)
		place, _ := inserts.Table(whole, s.Database)
		s.Text = place.Unqualified(whole)
		statements = append(statements, *s)
		rows += s.Rows
	}
	newParser(&Summary{Head: r.head, IsComplete: b.isAfterEnd}, b.syntax, newSplitter(collect)).readAll(bytes.NewReader(text))

	if rows != b.rows {
		return nil, ErrChanged
	}
	return statements, nil
}
