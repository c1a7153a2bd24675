package sdi

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"io"
)

// The layout is that of mysql/mysql-server utilities/ibd2sdi.cc.
const (
	pageTypeAt, spaceFlagsAt, levelAt = 24, 54, 64
	pageData, infimum, supremum       = 38, 99, 112
	indexPage, blobPage               = 17853, 18 // FIL_PAGE_SDI, FIL_PAGE_SDI_BLOB

	// In a record: the kind of object, its ID, the compressed length, and the zlib data.
	tableObject, idAt, lengthAt, dataAt = 1, 4, 29, 33
	deleteMarked, storedOffPage         = 0x20, 0xc0
	blobReference                       = 20
)

// A tablespace is an uncompressed .ibd file.
type tablespace struct {
	r        io.ReaderAt
	pageSize int
}

// FromTablespace returns the JSON and the dictionary ID of the table in a file-per-table
// tablespace. It does not read compressed or encrypted pages.
func FromTablespace(r io.ReaderAt) (text []byte, id uint64, err error) {
	var head [spaceFlagsAt + 4]byte
	if _, err := r.ReadAt(head[:], 0); err != nil {
		return nil, 0, ErrMalformed
	}
	const hasSDI, compressed = 1 << 14, 15 << 1
	flags, t := binary.BigEndian.Uint32(head[spaceFlagsAt:]), tablespace{r, 16 << 10}
	if shift := flags >> 6 & 15; shift != 0 {
		t.pageSize = 512 << shift
	}
	if flags&hasSDI == 0 || flags&compressed != 0 || t.pageSize < 4<<10 || t.pageSize > 64<<10 {
		return nil, 0, ErrMalformed
	}
	// The two records of such a tablespace fit into the root.
	const spaceHeader = 8
	root := t.page(RootPage(t.page(0, spaceHeader), t.pageSize), indexPage)
	if root == nil || binary.BigEndian.Uint16(root[levelAt:]) != 0 {
		return nil, 0, ErrMalformed
	}
	at := infimum
	for range t.pageSize / dataAt {
		at = (at + int(binary.BigEndian.Uint16(root[at-2:]))) % t.pageSize
		if at <= supremum || at+dataAt+blobReference > t.pageSize {
			break
		}
		if root[at-5]&deleteMarked == 0 && binary.BigEndian.Uint32(root[at:]) == tableObject {
			text, err = Inflate(t.field(root, at))
			return text, binary.BigEndian.Uint64(root[at+idAt:]), err
		}
	}
	return nil, 0, ErrMalformed
}

// page returns nil unless the page can be read and has that type.
func (t tablespace) page(number uint32, kind uint16) []byte {
	b := make([]byte, t.pageSize)
	if n, _ := t.r.ReadAt(b, int64(number)*int64(t.pageSize)); n < len(b) || binary.BigEndian.Uint16(b[pageTypeAt:]) != kind {
		return nil
	}
	return b
}

// RootPage reads the pointer that follows the extent descriptors and the encryption key in
// the first page (storage/innobase/include/fsp0fsp.ic fsp_header_get_sdi_offset).
func RootPage(first []byte, logicalPageSize int) uint32 {
	const descriptorsAt, encryptionInfo = 150, 115
	extent := max(1<<20/logicalPageSize, 64) // pages
	at := descriptorsAt + (24+extent/4)*(len(first)/extent) + encryptionInfo
	if at+8 > len(first) {
		return 0
	}
	return binary.BigEndian.Uint32(first[at+4:])
}

// field returns the compressed data of a record, which is in a chain of other pages if it is long.
func (t tablespace) field(page []byte, at int) []byte {
	length, data := int(binary.BigEndian.Uint32(page[at+lengthAt:])), page[at+dataAt:]
	if page[at-6]&storedOffPage != storedOffPage {
		return data // the zlib stream has its own end
	}
	var out []byte
	for next := binary.BigEndian.Uint32(data[4:]); len(out) < min(length, MaxSize); {
		blob := t.page(next, blobPage)
		if blob == nil {
			break
		}
		part := blob[pageData+8:]
		size := binary.BigEndian.Uint32(blob[pageData:])
		if size == 0 || uint64(size) > uint64(len(part)) {
			break
		}
		out, next = append(out, part[:size]...), binary.BigEndian.Uint32(blob[pageData+4:])
	}
	return out
}

// Inflate returns the JSON in the data of a record.
func Inflate(data []byte) ([]byte, error) {
	z, err := zlib.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, ErrMalformed
	}
	text, err := io.ReadAll(io.LimitReader(z, MaxSize))
	if err != nil {
		return nil, ErrMalformed
	}
	return text, nil
}
