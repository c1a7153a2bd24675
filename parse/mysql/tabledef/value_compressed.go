package tabledef

import (
	"bytes"
	"io"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/zlib"
)

// uncompress reads a value of a COMPRESSED column (sql/field.cc Field_longstr::uncompress, sql/field_comp.cc uncompress_zlib).
// Its first byte has the method, a flag for a stream without the zlib wrapper, and the size of the original length.
func uncompress(stored []byte, maxSize int) (_ []byte, ok bool) {
	const zlibMethod, rawFlag = 8, 8
	if len(stored) == 0 || stored[0]>>4 == 0 {
		return stored[min(1, len(stored)):], true
	}
	start := 1 + int(stored[0]&7)
	if stored[0]>>4 != zlibMethod || start > len(stored) || bigEndian(stored[1:start]) > uint64(maxSize) {
		return nil, false
	}
	var r io.Reader = bytes.NewReader(stored[start:])
	var err error
	if stored[0]&rawFlag != 0 {
		r = flate.NewReader(r)
	} else if r, err = zlib.NewReader(r); err != nil {
		return nil, false
	}
	size := int64(bigEndian(stored[1:start]))
	content, err := io.ReadAll(io.LimitReader(r, size+1))
	return content, err == nil && int64(len(content)) == size
}
