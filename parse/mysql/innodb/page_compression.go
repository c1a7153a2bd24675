package innodb

import (
	"bytes"
	"compress/bzip2"
	"encoding/binary"
	"errors"
	"io"

	"github.com/anchore/go-lzo"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zlib"
	"github.com/mikelolasagasti/xz"
	"github.com/pierrec/lz4/v4"
)

// The algorithms of page compression (MariaDB storage/innobase/include/fsp0types.h). MySQL has the first two.
const (
	algorithmZlib = iota + 1
	algorithmLZ4
	algorithmLZO
	algorithmLZMA
	algorithmBzip2
	algorithmSnappy
)

// decompress reverses page compression in place, for a page that Check accepts (MariaDB
// storage/innobase/fil/fil0pagecompress.cc fil_page_decompress; for MySQL see Verdict.mysqlCompressed).
func (s Space) decompress(page []byte) error {
	ok := true
	switch kind := PageType(binary.BigEndian.Uint16(page[offType:])); {
	case s.FullCRC32 && kind&compressedPage != 0:
		ok = s.expandFullCRC32(page, int(kind&^compressedPage)<<8)
	case kind == TypePageCompressed:
		end := offData + 2 + int(binary.BigEndian.Uint16(page[offData:]))
		ok = end <= len(page) && expand(int(page[offSpaceID-1]), page[offData+2:end], page)
	case kind == TypeMySQLCompressed:
		const algorithm, originalType, size = 27, 28, 32
		end := offData + int(binary.BigEndian.Uint16(page[size:]))
		ok = end <= len(page) && expand(int(page[algorithm]), page[offData:end], page[offData:])
		copy(page[offType:offKeyVersion], page[originalType:])
		clear(page[offKeyVersion:offSpaceID])
		ok = ok && s.Check(page, binary.BigEndian.Uint32(page[offNumber:])).Good()
	}
	if !ok {
		return errors.New("it cannot be decompressed")
	}
	return nil
}

// expandFullCRC32 tries every algorithm if page 0, which names it, was unreadable.
func (s Space) expandFullCRC32(page []byte, size int) bool {
	named := int(s.Flags >> 5 & 7)
	for algorithm := algorithmZlib; algorithm <= algorithmSnappy; algorithm++ {
		end := size - 4
		if algorithm == algorithmLZ4 || algorithm == algorithmLZO || algorithm == algorithmSnappy {
			end-- // these need the exact length, whose low byte is stored before the checksum
			end -= int(-page[end])
		}
		if (named == 0 || named == algorithm) && end > offKeyVersion && expand(algorithm, page[offKeyVersion:end], page) {
			return true
		}
	}
	return false
}

// expand reports whether compressed fills all of target, which it may overlap. Otherwise target is unchanged.
func expand(algorithm int, compressed, target []byte) bool {
	out := make([]byte, len(target))
	var stream io.Reader
	var n int
	var err error
	switch algorithm {
	case algorithmZlib:
		stream, err = zlib.NewReader(bytes.NewReader(compressed))
	case algorithmLZMA:
		stream, err = xz.NewReader(bytes.NewReader(compressed), 0)
	case algorithmBzip2:
		stream = bzip2.NewReader(bytes.NewReader(compressed))
	case algorithmLZ4:
		n, err = lz4.UncompressBlock(compressed, out)
	case algorithmLZO:
		n, err = lzo.Decompress(compressed, out)
	case algorithmSnappy:
		if n, err = snappy.DecodedLen(compressed); n == len(out) {
			out, err = snappy.Decode(out, compressed)
		}
	}
	if stream != nil && err == nil {
		n, err = io.ReadFull(stream, out)
	}
	if algorithm == algorithmZlib && err == nil { // the end has the only checksum of a page without full_crc32
		_, err = io.Copy(io.Discard, io.LimitReader(stream, 1))
	}
	if err != nil || n != len(target) {
		return false
	}
	copy(target, out)
	return true
}
