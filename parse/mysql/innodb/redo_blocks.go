package innodb

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// A log of blocks: MySQL, and MariaDB before 10.8. A block has 512 bytes
// (MariaDB 10.5 storage/innobase/include/log0log.h, MySQL
// storage/innobase/include/log0types.h).
const (
	blockNumber   = 0   // u32, LSN/512 + 1 modulo 2^30; the first bit is a flag
	blockLength   = 4   // u16, bytes in use with the header; a full block has 512
	blockFirstMtr = 6   // u16, offset of the first mini-transaction that begins here, 0: none
	blockEpoch    = 8   // u32, since MySQL 8.0.30: how often blockNumber has begun again, and 1
	blockHeader   = 12  // after it the payload
	blockKey      = 504 // u32 version of the key, if the log is encrypted (MariaDB 10.4 to 10.7)
	blockSum      = 508 // u32 CRC-32C

	blockEncrypted = 0x8000 // in blockLength, MySQL 8.0: the payload is encrypted

	checkpointLSN     = 8
	checkpointOffset  = 16
	checkpointNonce   = 36 // and what follows: of an encrypted log of MariaDB
	checkpointMessage = 40
	checkpointEnd     = 496 // u64 LSN of the record of the checkpoint, 0: not known (MariaDB 10.2 to 10.7)
)

// group finds the checkpoint in the first of the files of a log (MariaDB 10.5
// storage/innobase/log/log0recv.cc recv_find_max_checkpoint, MySQL 8.0.29 the
// same).
func (l *Log) group(files []File, head []byte) (g ring, d *parse.Damage, message string) {
	size := uint64(files[0].Size)
	var best, offset uint64
	found := false
	for _, at := range []int{blockSize, 3 * blockSize} {
		b := head[at : at+blockSize]
		no, where := binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[checkpointOffset:])
		inFiles := where >= blockFirst+blockHeader && where < size*uint64(len(files))
		if !blockHolds(b) || !inFiles || found && no < best {
			continue
		}
		best, offset, found, l.number = no, where, true, no
		l.Checkpoint = binary.BigEndian.Uint64(b[checkpointLSN:])
		l.CheckpointEnd = max(l.Checkpoint, binary.BigEndian.Uint64(b[checkpointEnd:]))
		l.nonce, l.message = b[checkpointNonce:][:4], b[checkpointMessage:][:16]
	}
	if !found {
		d, message = l.noCheckpoint(blockSize, 3*blockSize)
		return g, d, message
	}
	before := blockFirst * (1 + offset/size) // headers of files
	if offset%size < blockFirst || l.Checkpoint < offset-before || (l.Checkpoint^offset)%blockSize != 0 {
		return g, &parse.Damage{Span: parse.Span{File: l.File, Offset: blockSize, Length: 2 * blockSize, Field: "redo.checkpoint.offset"}, Kind: parse.BadValue,
			Want: fmt.Sprintf("the offset of LSN %d", l.Checkpoint), Got: fmt.Sprint(offset)}, ""
	}
	var extents []extent
	for _, f := range files {
		extents = append(extents, extent{f, blockFirst, (size - blockFirst) / blockSize * blockSize})
	}
	g = newRing(l.Checkpoint-(offset-before), extents...)
	l.Pending = g.follows(l.Checkpoint)
	return g, nil, ""
}

// follows reports whether the block of a checkpoint goes on after it. It does
// even if the server had written all pages and was killed; after a shutdown it
// does not. Later releases look at that alone (MariaDB
// storage/innobase/log/log0recv.cc recv_log_recover_10_4 and
// recv_log_recover_10_5, MySQL recv_verify_log_is_clean_pre_8_0_30).
func (g ring) follows(checkpoint uint64) bool {
	f, at, _ := g.locate(checkpoint)
	b := make([]byte, blockHeader)
	if readFull(f, b, at-int64(checkpoint%blockSize)) != nil {
		return false // whoever reads the records meets the same error
	}
	return uint64(binary.BigEndian.Uint16(b[blockLength:])) != checkpoint%blockSize
}

// numbered reads the log of MySQL 8.0.30 and later: files that each begin at
// the LSN in their header (storage/innobase/log/log0files_io.cc). Every file
// may have checkpoints; the greatest LSN counts. message is what the server says
// if files are missing.
func (l *Log) numbered(files []File) (g ring, d *parse.Damage, message string, err error) {
	var parts []beginning
	full := map[uint64]bool{} // by the LSN that a file begins at
	for _, f := range files {
		if f.Size < blockFirst+blockSize {
			continue
		}
		head := make([]byte, blockFirst)
		if err := readFull(f, head, 0); err != nil {
			return g, nil, "", err
		}
		for _, at := range []int{blockSize, 3 * blockSize} {
			if b := head[at : at+blockSize]; blockHolds(b) {
				l.Checkpoint = max(l.Checkpoint, binary.BigEndian.Uint64(b[checkpointLSN:]))
			}
		}
		if first := binary.BigEndian.Uint64(head[headerLSN:]); blockHolds(head) && first%blockSize == 0 {
			parts = append(parts, beginning{extent{f, blockFirst, uint64(f.Size-blockFirst) / blockSize * blockSize}, first})
			full[first] = binary.BigEndian.Uint32(head[headerMakerN:])&headerFull != 0
		}
	}
	l.CheckpointEnd = l.Checkpoint
	if l.Checkpoint == 0 {
		d, _ = l.noCheckpoint(blockSize, 3*blockSize)
		return g, d, "No valid checkpoint found (corrupted redo log). You can try --innodb-force-recovery=6 as a last resort.", nil
	}
	g, ok := chain(parts, l.Checkpoint)
	if !ok {
		return g, &parse.Damage{Span: parse.Span{File: l.File, Field: "redo.checkpoint"}, Kind: parse.Truncated,
			Want: fmt.Sprintf("a file with LSN %d", l.Checkpoint), Got: "none"}, "", nil
	}
	return g, nil, missingFile(parts, full), nil
}

// missingFile is what the server says to a hole between the files of a log,
// and to a newest file that is full: another one came
// after it. "": nothing is missing (MySQL
// storage/innobase/log/log0files_finder.cc log_files_find_and_analyze).
func missingFile(files []beginning, full map[uint64]bool) string {
	slices.SortFunc(files, func(a, b beginning) int { return cmp.Compare(a.lsn, b.lsn) })
	for i, f := range files[1:] {
		if end := files[i].lsn + files[i].length; f.lsn != end {
			n, _ := strconv.Atoi(strings.TrimPrefix(path.Base(files[i].file.Name), "#ib_redo"))
			return fmt.Sprintf("Missing redo log file ./#innodb_redo/#ib_redo%d (with start_lsn = %d).", n+1, end)
		}
	}
	if full[files[len(files)-1].lsn] {
		return "Found existing redo log files, but at least one is missing. It is unknown if recovery could reach physically consistent state. Please consider restoring from backup or providing --innodb-force-recovery > 0."
	}
	return ""
}

func blockHolds(b []byte) bool { return crc(b[:blockSum]) == binary.BigEndian.Uint32(b[blockSum:]) }

// numberOf is log_block_convert_lsn_to_no.
func numberOf(lsn uint64) uint32 { return uint32(lsn/blockSize)&0x3fffffff + 1 }

// A blockScanner reads a log of blocks, whose payload is mini-transactions.
type blockScanner struct {
	current mtr     // returned by next
	raw     *window // in front of the next block
	records language
	key     *cipherKey // nil: the blocks are plain
	payload int        // offset at which the payload of a block ends
	buf     []byte     // payload that is not used yet
	at      int
	lsn     uint64 // of buf[at]
	read    uint64 // LSN up to which blocks are read
	epochs  bool   // blocks have an epoch
	epoch   uint32 // of the last block, 0: none yet
	ended   bool   // no further block
	why     Stop
	resync  bool   // the next block has to tell where a mini-transaction begins
	synced  uint64 // the block at which sync stopped last
}

// newBlockScanner returns a scanner from the checkpoint on. That of MySQL may
// are inside a mini-transaction: there it begins with the first that begins
// in the block (log0recv.cc recv_scan_log_recs).
func newBlockScanner(g ring, l Log, checkpoint uint64, buf []byte) *blockScanner {
	aligned := checkpoint - checkpoint%blockSize
	s := &blockScanner{raw: newWindow(g, aligned, buf), records: l.version.records, key: l.key, lsn: checkpoint, read: aligned}
	_, s.resync = s.records.(logical)
	s.epochs, s.payload = l.version.framing == numbered, blockSum
	if l.key != nil && l.Format != FormatMySQL57 && l.Format != FormatMariaDB3 {
		s.payload = blockKey
	}
	if checkpoint%blockSize < blockHeader {
		s.lsn = aligned + blockHeader
	}
	return s
}

// after returns the LSN of the byte n bytes of payload after s.lsn (log0recv.cc
// recv_calc_lsn_on_data_add).
func (s *blockScanner) after(n int) uint64 {
	size := uint64(s.payload - blockHeader)
	return s.lsn + uint64(n) + (uint64(n)+s.lsn%blockSize-blockHeader)/size*(blockSize-size)
}

func (s *blockScanner) stop() (uint64, Stop) { return s.lsn, s.why }

// cut: a file that was cut short ends with a block of another lap after it,
// as any other does.
func (s *blockScanner) cut() bool { return false }

func (s *blockScanner) next() (m *mtr, ok bool, err error) {
	for {
		b := s.buf[s.at:]
		records, size := s.records.split(b)
		if size > 0 {
			if end := s.after(size); end <= s.read {
				m = &s.current
				m.start, m.end, m.records = s.lsn, end, b[:records]
				s.at += size
				s.lsn = m.end
				return m, true, nil
			}
		}
		if size < 0 || len(b) > maxPending {
			s.why = StopShape
			return m, false, nil
		}
		if s.ended {
			return m, false, nil
		}
		if err := s.fill(); err != nil {
			return m, false, err
		}
	}
}

// maxPending is how many bytes of payload may wait for the end of their
// mini-transaction; that of MySQL has no limit but the log buffer.
const maxPending = 16 << 20

// fill appends the payload of the next blocks.
func (s *blockScanner) fill() error {
	s.buf = append(s.buf[:0], s.buf[s.at:]...)
	s.at = 0
	for range 2048 {
		b, err := s.block()
		if err != nil || s.ended {
			return err
		}
		used := int(binary.BigEndian.Uint16(b[blockLength:]))
		from := blockHeader
		if s.read < s.lsn {
			from = int(s.lsn % blockSize)
		}
		if s.resync {
			first := int(binary.BigEndian.Uint16(b[blockFirstMtr:]))
			if first < blockHeader || first >= s.payload {
				if used < blockSize {
					s.ended, s.why = true, StopBlock
					return nil
				}
				s.read += blockSize
				s.lsn = s.read + blockHeader
				s.raw.skip(blockSize)
				continue
			}
			from, s.resync = first, false
			s.lsn = s.read + uint64(first)
		}
		if to := min(used, s.payload); from < to {
			s.buf = append(s.buf, b[from:to]...)
		}
		s.read += uint64(used)
		s.raw.skip(blockSize)
		if used < blockSize {
			s.ended, s.why = true, StopBlock
			return nil
		}
	}
	return nil
}

// block returns the next block, or ends the log.
func (s *blockScanner) block() ([]byte, error) {
	for len(s.raw.bytes()) < blockSize {
		if grown, err := s.raw.more(); err != nil {
			return nil, err
		} else if !grown {
			s.ended, s.why = true, StopLap
			return nil, nil
		}
	}
	b := s.raw.bytes()[:blockSize]
	holds := blockHolds(b)
	if s.key != nil {
		b = s.key.decryptBlock(b, s.payload, s.raw.lsn)
	}
	used, epoch := binary.BigEndian.Uint16(b[blockLength:]), binary.BigEndian.Uint32(b[blockEpoch:])
	switch {
	case binary.BigEndian.Uint32(b[blockNumber:])&^flagEncrypted != numberOf(s.raw.lsn):
		s.ended, s.why = true, StopSequence
	case !holds:
		s.ended, s.why = true, StopSum
	case s.epochs && s.epoch != 0 && epoch-s.epoch > 1: // left from before the last recovery
		s.ended, s.why = true, StopSequence
	case used&blockEncrypted != 0:
		s.ended, s.why = true, StopEncrypted
	case used < blockHeader || used != blockSize && int(used) > s.payload:
		s.ended, s.why = true, StopShape
	}
	s.epoch = epoch
	return b, nil
}

// beyond looks for blocks of this lap after the end.
func (s *blockScanner) beyond(ctx context.Context) (bool, error) {
	if s.why != StopSequence && s.why != StopSum {
		return false, nil
	}
	for {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		if len(s.raw.bytes()) < blockSize {
			if grown, err := s.raw.more(); err != nil || !grown {
				return false, err
			}
			continue
		}
		s.raw.skip(blockSize)
		if len(s.raw.bytes()) < blockSize {
			continue
		}
		s.ended = false
		if _, err := s.block(); err != nil {
			return false, err
		}
		if !s.ended {
			s.buf, s.at, s.resync = s.buf[:0], 0, true
			s.read, s.lsn = s.raw.lsn, s.raw.lsn+blockHeader
			return true, nil
		}
	}
}
