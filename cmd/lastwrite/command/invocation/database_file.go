package invocation

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/internal/rows/rebuild"
	"github.com/lastwrite/lastwrite/parse/compression"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlitedump"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// readDatabaseFile reads the value of --database: an SQLite file, an SQL dump of Incus or LXD, or the output of extract. It is nil without the flag.
func readDatabaseFile(path string) (*analyze.DatabaseFile, error) {
	if path == "" {
		return nil, nil
	}

	read := readOneDatabase
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		read = readDatabases
	}
	f, err := read(path)
	if err != nil {
		return nil, Usage("--database: %v", err)
	}
	return f, nil
}

// readDatabases takes the SQLite files of a directory.
func readDatabases(dir string) (*analyze.DatabaseFile, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}

	all := &analyze.DatabaseFile{Name: filepath.Base(dir), Files: map[string]*analyze.DatabaseFile{}}
	for _, e := range entries {
		name, err := url.PathUnescape(strings.TrimSuffix(e.Name(), rebuild.UnsafeSuffix))
		if err != nil || !e.Type().IsRegular() || !isSQLiteFile(filepath.Join(dir, e.Name())) {
			continue // the plan names each database that it does not find
		}
		if all.Files[name] != nil {
			return nil, fmt.Errorf("%s has two files for the database %s", dir, name)
		}
		if all.Files[name], err = readOneDatabase(filepath.Join(dir, e.Name())); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func isSQLiteFile(path string) bool {
	head, _ := readUpTo(path, sqlite.HeaderSize) // an unreadable file is none
	_, damage := sqlite.ReadHeader(head, "", 0)
	return len(damage) == 0
}

func readUpTo(path string, size int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, size))
}

// readOneDatabase reads a file with the WAL next to it.
func readOneDatabase(path string) (*analyze.DatabaseFile, error) {
	const tooLarge = sqlite.MaxSize + 1 // the analysis refuses such a file
	main, err := readUpTo(path, tooLarge)
	if err != nil {
		return nil, err
	}
	if compression.Of(main) != "" {
		content, err := compression.RemoveFrom(main)
		if err == nil {
			main, err = io.ReadAll(io.LimitReader(content, tooLarge))
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}

	f := &analyze.DatabaseFile{Name: filepath.Base(path), Main: main}
	if sqlitedump.Recognize(main[:min(len(main), 4096)]) {
		if f.Main, err = loadDump(main); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		return f, nil
	}

	if f.WAL, err = readUpTo(path+"-wal", tooLarge); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if journal, err := os.Stat(path + "-journal"); err == nil && journal.Size() > 0 {
		return nil, fmt.Errorf("%s has an unfinished transaction; open and close it with sqlite3 first", path)
	}
	return f, nil
}

func loadDump(text []byte) ([]byte, error) {
	// SQLite would load the statements before the end of a truncated dump.
	if s, err := sqlitedump.Read(bytes.NewReader(text)); err != nil || !s.IsComplete || s.BrokenLine > 0 {
		return nil, errors.New("the SQL dump is incomplete or damaged; lastwrite verify says where")
	}

	// The servers end no statement with CR. If ssh -t or Windows did, the lines within values, such as keys, have it too.
	sql := string(plain.DecodedBytes(text))
	if strings.Contains(sql, "\nBEGIN TRANSACTION;\r\n") {
		sql = strings.ReplaceAll(sql, "\r\n", "\n")
	}
	return sqlite.Load(sql, ondisk.ServerPage)
}
