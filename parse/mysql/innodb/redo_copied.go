package innodb

import (
	"context"
	"encoding/binary"

	"github.com/lastwrite/lastwrite/parse"
)

// CopiedLog is the redo log in a backup of XtraBackup that is not prepared. It has the server's header with another creator, so
// the checksum of that block is wrong. Then come the blocks from that of the checkpoint on (percona/percona-xtrabackup
// storage/innobase/xtrabackup/src/redo_log.cc Redo_Log_Writer::write_header, Redo_Log_Reader::read_logfile).
const CopiedLog = "xtrabackup_logfile"

// copied finds the checkpoint at which a CopiedLog starts.
func (l *Log) copied(f File, head []byte) (ring, *parse.Damage) {
	if len(head) >= blockFirst+blockSize {
		first := binary.BigEndian.Uint32(head[blockFirst+blockNumber:]) &^ flagEncrypted
		for _, at := range []int{blockSize, 3 * blockSize} {
			if lsn := binary.BigEndian.Uint64(head[at+checkpointLSN:]); numberOf(lsn) == first && int64(lsn) > 0 {
				l.Checkpoint = max(l.Checkpoint, lsn)
			}
		}
	}
	if l.Checkpoint == 0 {
		damage, _ := l.noCheckpoint(blockSize, 3*blockSize)
		return ring{}, damage
	}
	l.CheckpointEnd = l.Checkpoint
	return newRing(l.Checkpoint-l.Checkpoint%blockSize, extent{f, blockFirst, uint64(f.Size-blockFirst) / blockSize * blockSize}), nil
}

// CopiedLogEnd returns the LSN after the last intact block of a CopiedLog, 0 if its header is damaged. It decodes no record.
func CopiedLogEnd(ctx context.Context, f File) (uint64, error) {
	const noChecksum = 0xdeadbeef // innodb_log_checksums=OFF
	_, g, damage, _, err := readLog([]File{f})
	if err != nil || damage != nil {
		return 0, err
	}
	w := newWindow(g, g.lsn, make([]byte, windowLength(g)))
	for ; ctx.Err() == nil; w.skip(blockSize) {
		if len(w.bytes()) < blockSize {
			if hasGrown, err := w.more(); !hasGrown {
				return w.lsn, err
			}
		}
		b := w.bytes()[:blockSize]
		sum := binary.BigEndian.Uint32(b[blockSum:])
		isEncrypted := binary.BigEndian.Uint16(b[blockLength:])&blockEncrypted != 0
		isIntact := blockHolds(b) || isEncrypted || sum == noChecksum || sum == oldBlockSum(b)
		if !isIntact || binary.BigEndian.Uint32(b[blockNumber:])&^flagEncrypted != numberOf(w.lsn) {
			break
		}
	}
	return w.lsn, ctx.Err()
}
