package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"io"
	"io/fs"
	"slices"
	"time"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
	"modernc.org/sqlite/vfs"
)

// The results of CheckIntegrity. They omit SQLite's messages, which can quote the schema.
var (
	ErrMalformed   = errors.New("PRAGMA integrity_check fails")
	ErrTooLarge    = errors.New("the database is too large")
	ErrNoDatabase  = errors.New("no page is one of SQLite")
	ErrUnsupported = errors.New("SQLite cannot complete its check") // as with a collation that only the application has
)

// CheckIntegrity runs PRAGMA integrity_check, without CHECK constraints, on the database that a sequence of writes leaves.
// Unlike quick_check, it finds a table and an index that are of different moments. It keeps up to maxSize bytes of pages in memory.
func CheckIntegrity(ctx context.Context, writes Writes, maxSize int64) error {
	file := &pageFile{pages: map[uint64][]byte{}, maxSize: maxSize}
	if err := writes(file.put); err != nil {
		return err
	}
	if file.isTooLarge {
		return ErrTooLarge
	}
	return file.check(ctx)
}

func (f *pageFile) check(ctx context.Context) error {
	if !f.hasTreePage() {
		return ErrNoDatabase
	}

	var result string
	err := f.query(ctx, func(ctx context.Context, c *sql.Conn) error {
		return c.QueryRowContext(ctx, "PRAGMA integrity_check(1)").Scan(&result)
	})
	switch {
	case errors.Is(err, ErrMalformed):
		return err
	case isCorruption(err), err == nil && result != "ok":
		return ErrMalformed
	case err != nil:
		return ErrUnsupported
	}
	return nil
}

func isCorruption(err error) bool {
	var e *sqlite.Error
	return errors.As(err, &e) && (e.Code()&0xff == sqlite3.SQLITE_CORRUPT || e.Code()&0xff == sqlite3.SQLITE_NOTADB)
}

// A pageFile has the last version of each page. SQLite reads it as the only file of a file system, which needs no second
// copy, and has no limit at 2 GiB. Pages that were never written are zero.
type pageFile struct {
	pages      map[uint64][]byte
	pageSize   int64
	highest    uint64
	maxSize    int64
	isTooLarge bool
}

func (f *pageFile) put(number uint64, page []byte) {
	if number == 0 || len(page) < minUsable || f.pageSize != 0 && f.pageSize != int64(len(page)) {
		return
	}
	f.pageSize = int64(len(page))
	if f.pages[number] == nil && int64(len(f.pages)) >= f.maxSize/f.pageSize {
		f.isTooLarge = true
		return
	}
	f.pages[number] = append(f.pages[number][:0], page...)
	f.highest = max(f.highest, number)
}

// hasTreePage reports whether some page is a valid part of a table or an index.
func (f *pageFile) hasTreePage() bool {
	for number, page := range f.pages {
		check, at := pageCheck{page: page, usable: len(page)}, 0
		if number == 1 {
			at = HeaderSize
		}
		if check.tree(at) == nil {
			return true
		}
	}
	return false
}

// fileOf returns a database in memory as a file, without a copy.
func fileOf(image []byte) *pageFile {
	f := &pageFile{pages: map[uint64][]byte{}}
	_ = WritesOf(image)(func(number uint64, page []byte) { // reading memory does not fail
		f.pages[number], f.pageSize, f.highest = page, int64(len(page)), number
	})
	return f
}

// query hands over a connection that can only read the file, for a limited time.
func (f *pageFile) query(ctx context.Context, use func(context.Context, *sql.Conn) error) error {
	if f.pages[1] == nil {
		return ErrMalformed
	}
	f.pages[1] = slices.Clone(f.pages[1])
	f.pages[1][18], f.pages[1][19] = 1, 1 // it has no WAL of its own

	name, registered, err := vfs.New(f)
	if err != nil {
		return err
	}
	defer registered.Close()

	db, err := sql.Open("sqlite", "file:"+f.Name()+"?vfs="+name+"&mode=ro&immutable=1&_pragma=ignore_check_constraints(1)&"+untrustedOptions)
	if err != nil {
		return err
	}
	defer db.Close()

	ctx, cancel := context.WithTimeout(ctx, timeFor(f.Size()))
	defer cancel()
	c, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer c.Close()
	if _, err := sqlite.Limit(c, sqlite3.SQLITE_LIMIT_LENGTH, maxImage); err != nil {
		return err
	}
	return use(ctx, c)
}

func (f *pageFile) ReadAt(b []byte, offset int64) (int, error) {
	clear(b)
	for done := int64(0); done < int64(len(b)); {
		at := offset + done
		if page := f.pages[uint64(at/f.pageSize)+1]; page != nil {
			copy(b[done:], page[at%f.pageSize:])
		}
		done += f.pageSize - at%f.pageSize
	}
	return len(b), nil
}

// Size is bounded by the pages that were written, because SQLite allocates by it.
func (f *pageFile) Size() int64 {
	return int64(min(f.highest, 2*uint64(len(f.pages))+1024)) * f.pageSize
}

func (*pageFile) Name() string       { return "database" }
func (*pageFile) Mode() fs.FileMode  { return 0o400 }
func (*pageFile) ModTime() time.Time { return time.Time{} }
func (*pageFile) IsDir() bool        { return false }
func (*pageFile) Sys() any           { return nil }

func (f *pageFile) Open(name string) (fs.File, error) {
	if name != f.Name() {
		return nil, fs.ErrNotExist
	}
	return openPageFile{io.NewSectionReader(f, 0, f.Size()), f}, nil
}

type openPageFile struct {
	*io.SectionReader
	info fs.FileInfo
}

func (f openPageFile) Stat() (fs.FileInfo, error) { return f.info, nil }
func (openPageFile) Close() error                 { return nil }
