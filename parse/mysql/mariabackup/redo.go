package mariabackup

import (
	"context"
	"io/fs"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// LogName returns the file with the redo log that the tool copied.
func (r *Record) LogName() string {
	if r.IsXtraBackup {
		return innodb.CopiedLog
	}
	return RedoLog
}

// logSizeDefects compares the size of the log with last_lsn. --prepare accepts a log that ends earlier, and
// the last transactions are then lost (measured with MariaDB 10.11).
func (r *Record) logSizeDefects(fsys fs.FS) []Defect {
	const blockSize = 512
	name := r.LogName()
	switch size := sizeOf(fsys, name); {
	case size <= 0:
		return defect(Unpreparable, name, "the redo log (%s) is missing or empty", name)
	case r.log.isLinear && r.log.firstLSN > r.LastLSN:
		return defect(Inconsistent, name, "the redo log (%s) begins at LSN %d, after last_lsn %d, so the files are not of one backup",
			name, r.log.firstLSN, r.LastLSN)
	case r.log.isLinear:
		return r.logEndDefects(r.log.firstLSN + uint64(max(size-linearLogStart, 0)))
	case uint64(size)+blockSize < r.LastLSN-min(r.ToLSN, r.LastLSN):
		return defect(Inconsistent, name, "the redo log (%s) is too short to reach last_lsn %d, so transactions are missing", name, r.LastLSN)
	}
	return nil
}

// LogDefects completes Defects with damage inside the redo log. reached is the LSN up to which the caller has followed
// the log, or 0; the log is read only if that is before last_lsn.
func (r *Record) LogDefects(ctx context.Context, fsys fs.FS, reached uint64) []Defect {
	if r.IsPrepared() || reached >= r.LastLSN {
		return nil
	}
	f, err := openFile(fsys, r.LogName())
	if err != nil {
		return nil // the analysis lists unreadable files
	}
	defer f.Close()
	file := innodb.File{Name: r.LogName(), At: f, Size: f.size}
	if r.IsXtraBackup {
		if end, err := innodb.CopiedLogEnd(ctx, file); err == nil {
			return r.logEndDefects(end)
		}
	} else if r.log.isLinear { // in older formats, last_lsn may be inside a mini-transaction
		if log, _, _, err := innodb.ReadLog(ctx, []innodb.File{file}, func([]byte) {}); err == nil && !log.Encrypted && log.End > 0 {
			return r.logEndDefects(log.End)
		}
	}
	return nil
}

func (r *Record) logEndDefects(end uint64) []Defect {
	switch name := r.LogName(); {
	case end == 0:
		return defect(Unpreparable, name, "the header of the redo log (%s) is damaged", name)
	case end < r.LastLSN:
		return defect(Inconsistent, name, "the redo log (%s) ends at LSN %d, before last_lsn %d, so transactions are missing", name, end, r.LastLSN)
	}
	return nil
}
