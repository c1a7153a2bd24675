package isam

import (
	"encoding/binary"
	"fmt"
)

// The layout of aria_log_control is that of storage/maria/ma_control_file.c. Numbers are little-endian.
const (
	controlMagic     = "\xfe\xfe\x0c"
	offFixedPartSize = 20 // u16; the checkpoint follows the fixed part and a checksum
	checksumSize     = 4
	logPageSize      = 8192
)

// A Place is an LSN of the Aria log.
type Place struct {
	File   string // such as aria_log.00000001
	Page   int64  // offset of its page
	Offset int64  // of its record
}

// ReadCheckpoint returns the place where recovery begins, or false if aria_log_control names none.
func ReadCheckpoint(control []byte) (Place, bool) {
	if len(control) < offFixedPartSize+2 || string(control[:len(controlMagic)]) != controlMagic {
		return Place{}, false
	}
	at := int(binary.LittleEndian.Uint16(control[offFixedPartSize:])) + checksumSize
	if len(control) < at+lsnSize {
		return Place{}, false
	}
	checkpoint := readLSN(control[at:])
	return checkpoint, checkpoint.File != ""
}

// readLSN returns the zero value for an LSN that is in no log.
func readLSN(lsn []byte) Place {
	number := binary.LittleEndian.Uint32(lsn) & 0xffffff // three bytes, then the offset
	if number == 0 {
		return Place{}
	}
	offset := int64(binary.LittleEndian.Uint32(lsn[3:]))
	return Place{File: fmt.Sprintf("aria_log.%08d", number), Page: offset - offset%logPageSize, Offset: offset}
}

// IsBefore orders two places.
func (p Place) IsBefore(other Place) bool {
	return p.File < other.File || p.File == other.File && p.Offset < other.Offset
}
