package source

import (
	"archive/tar"
	"bytes"
	"io"
	"slices"
	"strconv"
	"strings"
)

// archive/tar fills the holes of a sparse member with zeros and keeps their map to itself, so the map is read again here.
// The formats are those of its readOldGNUSparseMap and readGNUSparseMap1x0.
const (
	sparseNumber     = 12  // bytes of an offset or a length in a GNU header
	sparseInHeader   = 386 // where the first four pairs are
	sparseExtended   = 482 // the flag that a block with more pairs follows
	sparseInBlock    = 504 // bytes of pairs in such a block, before its own flag
	maxSparseHeaders = 2 << 20
)

// sparseInPlace returns the content of a sparse member of a plain archive. headers are the blocks that precede its
// data, which begins at start. ok is false for a map that is not understood: the member is unpacked then.
func sparseInPlace(h *tar.Header, headers []byte, whole *extent, start int64) (x extent, ok bool) {
	stored, pairs := sparseMap(h, headers)
	if len(pairs) == 0 || len(pairs)%2 != 0 || stored > whole.size-start {
		return extent{}, false
	}

	content := new(scattered)
	var end, used int64
	for pair := range slices.Chunk(pairs, 2) {
		offset, length := pair[0], pair[1]
		if offset < end || length < 0 || length > h.Size-offset {
			return extent{}, false
		}
		content.put(segment{offset: end, length: offset - end, from: noData{}})
		content.put(segment{offset: offset, length: length, from: whole, base: start + used})
		end, used = offset+length, used+length
	}
	content.put(segment{offset: end, length: h.Size - end, from: noData{}})

	// The map has to account for exactly the bytes that the archive has for the member.
	return extent{parts: content, size: h.Size}, used == stored
}

// sparseMap returns the bytes of data that a member has in the archive, and their offsets and lengths in the file. An invalid number is -1.
func sparseMap(h *tar.Header, headers []byte) (stored int64, pairs []int64) {
	const offSize = 124
	at := len(headers) - tarBlock
	for at >= 0 && !isTarHeader(headers[at:][:tarBlock]) {
		at -= tarBlock
	}
	if at < 0 {
		return 0, nil
	}
	header, rest := headers[at:][:tarBlock], headers[at+tarBlock:]
	stored = tarNumber(header[offSize:][:sparseNumber])

	if h.Typeflag == tar.TypeGNUSparse {
		pairs = appendSparseNumbers(nil, header[sparseInHeader:sparseExtended])
		for block := range slices.Chunk(rest, tarBlock) {
			pairs = appendSparseNumbers(pairs, block[:sparseInBlock])
		}
		return stored, pairs
	}

	// PAX 1.0 has lines before the data: the number of pairs, and then the pairs.
	if size := h.PAXRecords["size"]; size != "" {
		stored = parseNumber(size, 10)
	}
	for line := range strings.FieldsSeq(string(bytes.TrimRight(rest, "\x00"))) {
		pairs = append(pairs, parseNumber(line, 10))
	}
	if len(pairs) == 0 || pairs[0] != int64(len(pairs)/2) {
		return 0, nil
	}
	return stored - int64(len(rest)), pairs[1:]
}

func appendSparseNumbers(numbers []int64, fields []byte) []int64 {
	for ; len(fields) > 0 && fields[0] != 0; fields = fields[sparseNumber:] {
		numbers = append(numbers, tarNumber(fields[:sparseNumber]))
	}
	return numbers
}

// tarNumber decodes an octal field, or the binary one that GNU tar writes from 8 GiB on.
func tarNumber(field []byte) (n int64) {
	digits, isBinary := bytes.CutPrefix(field, []byte{0x80, 0, 0, 0, 0})
	if !isBinary {
		return parseNumber(string(bytes.Trim(field, " \x00")), 8)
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

// headersBefore returns the whole blocks that archive/tar has read for the current member, nil if they cannot be read again.
func headersBefore(s *source, whole io.ReaderAt) []byte {
	headers := make([]byte, min(s.read, maxSparseHeaders)/tarBlock*tarBlock)
	if n, _ := whole.ReadAt(headers, s.offset-int64(len(headers))); n < len(headers) {
		return nil
	}
	return headers
}
