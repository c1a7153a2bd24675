package sdi

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"io"
)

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
