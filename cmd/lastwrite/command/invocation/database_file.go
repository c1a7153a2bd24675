package invocation

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// readDatabaseFile reads the file of --database with the WAL next to it; nil without the flag.
func readDatabaseFile(path string) (*analyze.DatabaseFile, error) {
	if path == "" {
		return nil, nil
	}
	read := func(path string) ([]byte, error) {
		f, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		return io.ReadAll(io.LimitReader(f, sqlite.MaxSize+1)) // the analysis refuses a larger one
	}
	main, err := read(path)
	if err != nil {
		return nil, Usage("--database: %v", err)
	}
	wal, err := read(path + "-wal")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, Usage("--database: %v", err)
	}
	if journal, err := os.Stat(path + "-journal"); err == nil && journal.Size() > 0 {
		return nil, Usage("--database: %s has an unfinished transaction; open and close it with sqlite3 first", path)
	}
	return &analyze.DatabaseFile{Name: filepath.Base(path), Main: main, WAL: wal}, nil
}
