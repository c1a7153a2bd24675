package source

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"slices"
	"strconv"
)

const tarBlock = 512

// Fields of a header block (GNU tar src/tar.h posix_header).
const (
	tarSizeField  = 124
	tarTypeField  = 156
	tarNumberSize = 12
)

// maxTarHeaders bounds the long names and PAX records of one member. archive/tar accepts 1 MiB for each of the three kinds.
const maxTarHeaders = 3<<20 + 4*tarBlock

var errLongTarHeaders = limitError("the headers of a member exceed the limit of 1 MiB")

// A tarMember is the header of a member. The archive is positioned at its data.
type tarMember struct {
	*tar.Header
	stored   int64 // bytes of data in the archive, without padding
	isSparse bool
	pieces   []sparsePiece
}

// readTarMember reads the headers and the sparse map of the next member. It returns io.EOF after the mark of the archive's end.
//
// archive/tar decodes the headers, but gets no data: it refuses a sparse map above 1 MiB, and a table with page compression has a hole in each page.
func readTarMember(r io.Reader) (*tarMember, error) {
	headers, err := readTarHeaders(r)
	if err != nil {
		return nil, err
	}
	last := headers[len(headers)-tarBlock:]

	h, err := tar.NewReader(io.MultiReader(bytes.NewReader(headers), bytes.NewReader(emptySparseMap(last[tarTypeField])))).Next()
	switch {
	case errors.Is(err, tar.ErrFieldTooLong):
		return nil, errLongTarHeaders
	case err != nil && (h == nil || !errors.Is(err, tar.ErrInsecurePath)): // the index judges names
		return nil, err
	}

	m := &tarMember{Header: h, stored: storedSize(h, last)}
	if m.stored < 0 {
		return nil, tar.ErrHeader
	}
	return m, m.readSparseMap(r, last)
}

// readTarHeaders returns the header of a member, and before it those with its long names and PAX records.
func readTarHeaders(r io.Reader) ([]byte, error) {
	var headers bytes.Buffer
	for {
		block, err := readTarBlock(r)
		switch {
		case err == io.EOF && headers.Len() == 0:
			return nil, errEndMark
		case err != nil:
			return nil, unexpectedEOF(err)
		case isZeroBlock(block):
			return nil, readEndMark(r)
		}
		headers.Write(block)

		if !slices.Contains([]byte{tar.TypeXHeader, tar.TypeGNULongName, tar.TypeGNULongLink}, block[tarTypeField]) {
			return headers.Bytes(), nil
		}
		size := tarNumber(block[tarSizeField:])
		switch {
		case size < 0 || !isTarHeader(block):
			return nil, tar.ErrHeader
		case size > int64(maxTarHeaders-headers.Len()):
			return nil, errLongTarHeaders
		}
		if _, err := io.CopyN(&headers, r, size+tarPadding(size)); err != nil {
			return nil, unexpectedEOF(err)
		}
	}
}

// readEndMark reads what follows a block of zeros: a second one, or nothing.
func readEndMark(r io.Reader) error {
	block, err := readTarBlock(r)
	switch {
	case err != nil:
		return err
	case !isZeroBlock(block):
		return tar.ErrHeader
	}
	return io.EOF
}

// storedSize returns the number of bytes that follow a member's header, -1 if that is invalid. h.Size is the size with the holes.
func storedSize(h *tar.Header, block []byte) int64 {
	switch h.Typeflag {
	case tar.TypeLink, tar.TypeSymlink, tar.TypeChar, tar.TypeBlock, tar.TypeDir, tar.TypeFifo:
		return 0
	}
	if size := h.PAXRecords["size"]; size != "" && h.Typeflag != tar.TypeXGlobalHeader {
		return parseNumber(size, 10)
	}
	return tarNumber(block[tarSizeField:])
}

func readTarBlock(r io.Reader) ([]byte, error) {
	block := make([]byte, tarBlock)
	_, err := io.ReadFull(r, block)
	return block, err
}

func isZeroBlock(block []byte) bool { return len(bytes.TrimLeft(block, "\x00")) == 0 }

func tarPadding(size int64) int64 { return -size & (tarBlock - 1) }

func unexpectedEOF(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

// tarNumber decodes the octal field at the start of b, or the binary one that GNU tar writes from 8 GiB on. An invalid number is -1.
func tarNumber(b []byte) (n int64) {
	field := b[:tarNumberSize]
	digits, isBinary := bytes.CutPrefix(field, []byte{0x80, 0, 0, 0, 0})
	if !isBinary {
		return parseNumber("0"+string(bytes.Trim(field, " \x00")), 8)
	}
	for _, b := range digits {
		n = n<<8 | int64(b)
	}
	return n
}

func parseNumber(text string, base int) int64 {
	n, err := strconv.ParseInt(text, base, 64)
	if err != nil {
		return -1
	}
	return n
}
