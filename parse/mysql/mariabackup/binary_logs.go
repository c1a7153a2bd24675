package mariabackup

import (
	"cmp"
	"context"
	"io"
	"io/fs"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/ibb"
)

// CheckBinaryLogs returns the first damaged page of each .ibb file. The tool copies these logs without checking their pages
// (MariaDB/server extra/mariabackup/common_engine.cc process_binlog_job). The error is about reading.
func (a *Assembly) CheckBinaryLogs(ctx context.Context) (found []parse.Damage, _ error) {
	entries, err := fs.ReadDir(a.fsys, ".")
	if err != nil {
		return nil, err
	}

	for _, entry := range entries {
		if ibb.NumberOf(entry.Name()) < 0 {
			continue
		}
		damage, err := a.checkBinaryLog(entry.Name())
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return found, err
		}
		if damage != nil {
			found = append(found, *damage)
		}
	}
	return found, nil
}

func (a *Assembly) checkBinaryLog(name string) (*parse.Damage, error) {
	f, err := openFile(a.fsys, name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return ibb.CheckPages(io.NewSectionReader(f, 0, f.size), name)
}
