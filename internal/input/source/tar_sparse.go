package source

import (
	"archive/tar"
	"bytes"
	"io"
	"strings"
)

// Fields of GNU's own sparse format (GNU tar src/tar.h oldgnu_header and sparse_header).
const (
	sparseInHeader = 386 // where the first four pieces are
	sparseExtended = 482 // the flag that a block with more pieces follows
	sparseInBlock  = 504 // bytes of pieces in such a block, before its own flag
)

// maxSparsePieces bounds the memory for one member. With a hole in each page, it is a table of 256 GiB.
const maxSparsePieces = 1 << 24

var errManyHoles = limitError("a sparse member has more than 16 million holes")

// A sparsePiece is a range of a sparse file that the archive stores.
type sparsePiece struct{ offset, length int64 }

// emptySparseMap returns the block that ends the sparse map of a member for archive/tar, if it looks for one.
func emptySparseMap(memberType byte) []byte {
	block := make([]byte, tarBlock)
	if memberType != tar.TypeGNUSparse {
		copy(block, "0\n")
	}
	return block
}

// readSparseMap reads the pieces of a member in any of GNU tar's formats (its manual, "Sparse Formats").
func (m *tarMember) readSparseMap(r io.Reader, header []byte) (err error) {
	m.isSparse = true
	switch {
	case m.Typeflag == tar.TypeGNUSparse:
		err = m.readGNUMap(r, header)
	case m.PAXRecords["GNU.sparse.major"] == "1" && m.PAXRecords["GNU.sparse.minor"] == "0":
		err = m.readPAXMap(r)
	case m.PAXRecords["GNU.sparse.map"] != "": // archive/tar gives version 0.0 this record of 0.1
		err = m.addNumbers(strings.Split(m.PAXRecords["GNU.sparse.map"], ","))
	default:
		m.isSparse = false
		return nil
	}
	if err != nil {
		return unexpectedEOF(err)
	}

	// Any other sum would take the bytes of a neighbor for those of this member.
	unaccounted := m.stored
	for _, p := range m.pieces {
		unaccounted -= p.length
	}
	if unaccounted != 0 {
		return tar.ErrHeader
	}
	return nil
}

// readGNUMap reads the pieces in the header, and in the blocks between it and the data.
func (m *tarMember) readGNUMap(r io.Reader, header []byte) error {
	fields, hasMore := header[sparseInHeader:sparseExtended], header[sparseExtended] != 0
	for {
		for ; len(fields) > 0 && fields[0] != 0; fields = fields[2*tarNumberSize:] {
			if err := m.addPiece(tarNumber(fields), tarNumber(fields[tarNumberSize:])); err != nil {
				return err
			}
		}
		if !hasMore {
			return nil
		}

		block, err := readTarBlock(r)
		if err != nil {
			return err
		}
		fields, hasMore = block[:sparseInBlock], block[sparseInBlock] != 0
	}
}

// readPAXMap reads the lines at the start of the data: the number of pieces, and then the offset and the length of each.
func (m *tarMember) readPAXMap(r io.Reader) error {
	var rest []byte
	count, err := m.readMapLine(r, &rest)
	for ; err == nil && count > 0; count-- {
		var offset, length int64
		if offset, err = m.readMapLine(r, &rest); err != nil {
			break
		}
		if length, err = m.readMapLine(r, &rest); err != nil {
			break
		}
		err = m.addPiece(offset, length)
	}
	return err
}

// readMapLine returns the next number of a PAX map. rest is the unused part of the blocks read so far.
func (m *tarMember) readMapLine(r io.Reader, rest *[]byte) (int64, error) {
	for bytes.IndexByte(*rest, '\n') < 0 {
		if len(*rest) >= tarBlock || m.stored < tarBlock {
			return 0, tar.ErrHeader
		}
		block, err := readTarBlock(r)
		if err != nil {
			return 0, err
		}
		*rest = append(*rest, block...)
		m.stored -= tarBlock
	}

	line, after, _ := bytes.Cut(*rest, []byte("\n"))
	*rest = after
	if n := parseNumber(string(line), 10); n >= 0 {
		return n, nil
	}
	return 0, tar.ErrHeader
}

func (m *tarMember) addNumbers(numbers []string) error {
	for ; len(numbers) >= 2; numbers = numbers[2:] {
		if err := m.addPiece(parseNumber(numbers[0], 10), parseNumber(numbers[1], 10)); err != nil {
			return err
		}
	}
	return nil
}

func (m *tarMember) addPiece(offset, length int64) error {
	var end int64
	if n := len(m.pieces); n > 0 {
		end = m.pieces[n-1].offset + m.pieces[n-1].length
	}

	switch {
	case offset < end || offset > m.Size || length < 0 || length > m.Size-offset:
		return tar.ErrHeader
	case len(m.pieces) == maxSparsePieces:
		return errManyHoles
	}
	m.pieces = append(m.pieces, sparsePiece{offset, length})
	return nil
}

// sparseContent returns a sparse member with its holes. Its pieces are stored one after the other, from base on.
func (m *tarMember) sparseContent(from io.ReaderAt, base int64) *scattered {
	content := &scattered{segments: make([]segment, 0, 2*len(m.pieces)+1)}
	var end int64
	for _, p := range m.pieces {
		content.put(segment{offset: end, length: p.offset - end, from: noData{}})
		content.put(segment{offset: p.offset, length: p.length, from: from, base: base})
		end, base = p.offset+p.length, base+p.length
	}
	content.put(segment{offset: end, length: m.Size - end, from: noData{}})
	return content
}

// inOrder serves a stream to a caller that reads each byte once, in order.
type inOrder struct{ stream io.Reader }

func (s inOrder) ReadAt(p []byte, _ int64) (int, error) {
	n, err := io.ReadFull(s.stream, p)
	return n, unexpectedEOF(err)
}
