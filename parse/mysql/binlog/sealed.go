package binlog

import (
	"encoding/binary"
	"io"
)

// CommitsAfter counts the transactions that an encrypted log of MariaDB holds
// after offset, where an event begins. The length of an event is in clear,
// and no other event is as long as the one that ends a transaction
// (sql/log_event.cc Log_event_writer::encrypt_and_write).
func CommitsAfter(r io.ReaderAt, offset, size int64, checksum Checksum) (n int, err error) {
	const xidSize = 8
	commit := int64(HeaderSize + xidSize)
	if checksum == CRC32 {
		commit += checksumSize
	}
	var head [HeaderSize]byte
	for offset+HeaderSize <= size {
		if got, err := readSome(r, head[:], offset, size); err != nil || got < HeaderSize {
			return n, err
		}
		length := int64(binary.LittleEndian.Uint32(head[lengthAt:]))
		if length < HeaderSize || length > size-offset {
			break
		}
		if length == commit {
			n++
		}
		offset += length
	}
	return n, nil
}
