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
	"github.com/lastwrite/lastwrite/kit/prose"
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
	main, err := openDatabase(path)
	if err != nil {
		return nil, err
	}

	f := &analyze.DatabaseFile{Name: filepath.Base(path), Main: main}
	if f.WAL, err = readUpTo(path+"-wal", sqlite.MaxSize+1); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	} else if len(f.WAL) > sqlite.MaxSize {
		return nil, fmt.Errorf("%s-wal is larger than %s; open and close the database with sqlite3 first", path, prose.Size(sqlite.MaxSize))
	}
	if journal, err := os.Stat(path + "-journal"); err == nil && journal.Size() > 0 {
		return nil, fmt.Errorf("%s has an unfinished transaction; open and close it with sqlite3 first", path)
	}
	return f, nil
}

// openDatabase leaves an ordinary SQLite file open, so that it may be larger than the memory. It reads all other forms.
func openDatabase(path string) (*io.SectionReader, error) {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && isSQLiteFile(path) {
		file, err := os.Open(path)
		return io.NewSectionReader(file, 0, info.Size()), err
	}

	main, err := readUpTo(path, sqlite.MaxSize+1)
	if err != nil {
		return nil, err
	}
	if compression.Of(main) != "" {
		var content io.Reader
		if content, err = compression.RemoveFrom(main); err == nil {
			main, err = io.ReadAll(io.LimitReader(content, sqlite.MaxSize+1))
		}
	}

	switch {
	case err != nil:
	case len(main) > sqlite.MaxSize:
		err = fmt.Errorf("it is larger than %s; pass it as an uncompressed SQLite file", prose.Size(sqlite.MaxSize))
	case sqlitedump.Recognize(main[:min(len(main), 4096)]):
		main, err = loadDump(main)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return io.NewSectionReader(bytes.NewReader(main), 0, int64(len(main))), nil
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
