// Package isam reads the index headers of MyISAM and Aria tables, and aria_log_control.
//
// The layouts of the headers are those of MariaDB/server storage/myisam/mi_open.c (mi_state_info_write)
// and storage/maria/ma_open.c (_ma_state_info_write_sub). Numbers are big-endian.
package isam

import (
	"bytes"
	"encoding/binary"
)

// HeadSize is the number of bytes that ReadState needs.
const HeadSize = 105

const (
	myISAMMagic = "\xfe\xfe\x07\x01"
	ariaMagic   = "\xfe\xfe\x09\x03"

	offOpenCount     = 24
	offMyISAMFlags   = 26
	offAriaFlags     = 27 // the low byte of two
	offMyISAMLengths = 60 // the index file's, then the data file's
	offAriaLengths   = 89
	offAriaCreateLSN = 28 // zero unless the table is transactional
	offAriaHorizon   = 35 // is_of_horizon
	lsnSize          = 7

	// STATE_CRASHED and STATE_CRASHED_ON_REPAIR of storage/myisam/myisamdef.h and storage/maria/maria_def.h.
	crashedFlags = 2 | 4
)

// A State is what a server last recorded about the files of a table.
type State struct {
	IndexLength, DataLength uint64
	// Closed is false from the first change of the table until the server has flushed it.
	Closed bool
	// Crashed is set once the server has found damage, and during a repair.
	Crashed bool
	// Transactional is set for a table whose changes the Aria log recovers.
	Transactional bool
	// Written is the end of the Aria log when this state was written. It is zero after aria_chk has changed the table.
	Written Place
}

// ReadState decodes the head of an index file. It returns false for another format.
func ReadState(head []byte) (State, bool) {
	if len(head) < HeadSize {
		return State{}, false
	}
	s := State{Closed: binary.BigEndian.Uint16(head[offOpenCount:]) == 0}
	var lengths []byte
	switch string(head[:len(ariaMagic)]) {
	case myISAMMagic:
		lengths, s.Crashed = head[offMyISAMLengths:], head[offMyISAMFlags]&crashedFlags != 0
	case ariaMagic:
		lengths, s.Crashed = head[offAriaLengths:], head[offAriaFlags]&crashedFlags != 0
		s.Transactional = !bytes.Equal(head[offAriaCreateLSN:][:lsnSize], make([]byte, lsnSize))
		s.Written = readLSN(head[offAriaHorizon:])
	default:
		return State{}, false
	}
	s.IndexLength, s.DataLength = binary.BigEndian.Uint64(lengths), binary.BigEndian.Uint64(lengths[8:])
	return s, true
}
