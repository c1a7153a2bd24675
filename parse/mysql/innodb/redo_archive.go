package innodb

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/parse"
)

// archiveName matches the files of a log with innodb_log_archive=ON (MariaDB 13.0 storage/innobase/include/log0log.h LOG_ARCHIVE_NAME).
var archiveName = regexp.MustCompile(`^ib_([0-9a-f]{16})\.log$`)

// IsArchivedLog reports whether a name is that of a file of an archived redo log.
func IsArchivedLog(name string) bool { return archiveName.MatchString(path.Base(name)) }

// ArchivedLogsInUse is how many of the newest files a recovery can need: that of the checkpoint, that of its record, that of the end,
// and one that was created ahead.
const ArchivedLogsInUse = 4

// An encrypted file starts with this number, and the parameters of its key (log/log0crypt.cc log_crypt_write_header).
const (
	encryptedArchive = 1
	archiveKeyLength = 32
)

// archivedFiles returns the files that lead to the newest one without a gap, oldest first (log/log0recv.cc recv_sys_t::find_checkpoint).
func archivedFiles(files []File) (run []beginning) {
	for _, f := range files {
		match := archiveName.FindStringSubmatch(path.Base(f.Name))
		if match == nil || f.Size < minPhysLog { // a crash can leave the next file empty
			continue
		}
		lsn, _ := strconv.ParseUint(match[1], 16, 64) // 16 digits fit
		if lsn < physFirst || lsn > math.MaxInt64-uint64(f.Size) {
			continue
		}
		if n := len(run); n > 0 && run[n-1].lsn+run[n-1].length != lsn {
			run = nil
		}
		run = append(run, beginning{extent{f, physFirst, uint64(f.Size - physFirst)}, lsn})
	}
	return run
}

// isCircular reports whether a file has the header of ib_logfile0. A crash during a change of innodb_log_archive leaves it under the other name.
func isCircular(f File) (bool, error) {
	head := make([]byte, blockSize)
	err := readFull(f, head, 0)
	l := Log{Number: binary.BigEndian.Uint32(head)}
	l.identify(head)
	return l.Format != FormatUnknown && l.version.framing == unframed && crc(head[:headerSum]) == binary.BigEndian.Uint32(head[headerSum:]), err
}

// readArchive is readLog for the files of an archived log, sorted by name. It starts at the newest file that has a checkpoint.
func readArchive(files []File) (l Log, g ring, problem *parse.Damage, message string, err error) {
	newest := files[len(files)-1]
	if isRenamed, err := isCircular(newest); err != nil || isRenamed {
		return readHeaders([]File{newest})
	}

	run := archivedFiles(files)
	if len(run) > 0 {
		g, _ = chain(run, run[0].lsn)
		g.isLinear = true
	}
	for _, f := range slices.Backward(run) {
		l = Log{File: f.file.Name, Files: len(files), Format: FormatArchive, First: g.lsn, version: version{Format: FormatArchive, records: physical{}}}
		if err := l.findArchivedCheckpoint(f, g); err != nil || l.CheckpointEnd != 0 {
			return l, g, nil, "", err
		}
	}
	l = Log{File: newest.Name, Files: len(files), Format: FormatArchive}
	problem = &parse.Damage{Span: parse.Span{File: newest.Name, Length: min(newest.Size, physFirst), Field: "redo.checkpoint"},
		Kind: parse.BadValue, Want: "a checkpoint", Got: "none"}
	return l, ring{}, problem, fmt.Sprintf("InnoDB: Did not find any checkpoint after LSN=%d", g.lsn), nil
}

// findArchivedCheckpoint takes the last checkpoint before the first invalid one. The header is a list of the offsets of their records
// (log/log0recv.cc recv_sys_t::find_checkpoint_archived). The LSN of an encrypted one stays 0 until its key is known.
func (l *Log) findArchivedCheckpoint(f beginning, g ring) error {
	head := make([]byte, physFirst)
	if err := readFull(f.file, head, 0); err != nil {
		return err
	}
	if binary.BigEndian.Uint64(head) == encryptedArchive {
		l.Encrypted, l.message, l.nonce, head = true, head[8:24], head[24:28], head[archiveKeyLength:]
	}

	buf := make([]byte, windowLength(g))
	for slot := range slices.Chunk(head, 8) {
		offset := binary.BigEndian.Uint64(slot)
		at := f.lsn + offset - physFirst
		if offset < physFirst || offset >= uint64(f.file.Size) || at < l.CheckpointEnd {
			return nil
		}
		checkpoint, isFound, err := l.checkpointFrom(g, at, buf)
		if !isFound {
			return err
		}
		l.Checkpoint, l.CheckpointEnd = checkpoint, at
	}
	return nil
}

// checkpointFrom returns the LSN in the record of a checkpoint at or after an LSN. Only the names of changed files may precede it.
// An LSN outside of the files does not count: a recovery could not start there.
func (l *Log) checkpointFrom(g ring, at uint64, buf []byte) (checkpoint uint64, isFound bool, err error) {
	s := newPhysScanner(g, *l, at, buf)
	for {
		m, ok, err := s.next()
		if !ok {
			return 0, false, err
		}
		if l.opaque() && namesCheckpoint(m) {
			return 0, true, nil
		}
		for rs := (records{rest: m.records}); !l.opaque() && rs.next(); {
			if lsn, ok := checkpointAt(rs.record); ok {
				return lsn, g.lsn <= lsn && lsn <= at, nil
			}
		}
		if first := m.records[0] &^ recLength; first != fileModify && first != fileCheckpoint {
			return 0, false, nil
		}
	}
}

// unlockArchive is unlock for an archived log, whose checkpoint only the key reveals.
func (l *Log) unlockArchive(ctx context.Context, g ring, servers [][]byte) error {
	buf := make([]byte, windowLength(g))
	for _, server := range servers {
		trial := *l
		for _, trial.key = range deriveKeys(server, l.message, l.nonce) {
			checkpoint, isFound, err := trial.checkpointFrom(g, l.CheckpointEnd, buf)
			if err != nil {
				return err
			}
			if isFound {
				l.Checkpoint = checkpoint
				return l.unlock(ctx, g, [][]byte{server})
			}
		}
	}
	return nil
}

// mayHaveFormerLaps reports whether the file of an LSN may have been ib_logfile0. Its unused part then has old records,
// which nothing tells from new ones. Such a file is the first of an archive, unless that starts with the database.
func (g ring) mayHaveFormerLaps(lsn uint64) bool {
	return g.isLinear && g.lsn != physFirst && lsn-g.lsn < g.extents[0].length
}
