package sqlite

import (
	"context"
	"database/sql"
	"errors"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// The results of CheckIntegrity. They omit SQLite's messages, which can quote the schema.
var (
	ErrMalformed   = errors.New("PRAGMA integrity_check fails")
	ErrTooLarge    = errors.New("the database is too large")
	ErrNoDatabase  = errors.New("no page is one of SQLite")
	ErrUnsupported = errors.New("SQLite cannot complete its check") // as with a collation that only the application has
)

// CheckIntegrity checks the database that a sequence of writes leaves in an empty image, unless that has more than maxSize bytes of pages.
func CheckIntegrity(ctx context.Context, m *Image, writes Writes, maxSize int64) error {
	defer m.Close()
	var size int64
	err := writes(func(number uint64, page []byte) {
		if !m.has(int64(number)) {
			size += int64(len(page))
		}
		if size <= maxSize {
			m.Put(number, page)
		}
	})

	switch {
	case err != nil:
		return err
	case size > maxSize, size > MaxPages*int64(m.PageSize()):
		return ErrTooLarge
	}
	return m.check(ctx)
}

// check runs PRAGMA integrity_check, without CHECK constraints. Unlike quick_check, it finds a table and an index that are of different moments.
func (m *Image) check(ctx context.Context) error {
	var result string
	err := ErrNoDatabase
	if m.hasTreePage() {
		err = m.query(ctx, func(ctx context.Context, c *sql.Conn) error {
			return c.QueryRowContext(ctx, "PRAGMA integrity_check(1)").Scan(&result)
		})
	}

	switch {
	case m.Err() != nil: // that says nothing about the database
		return m.Err()
	case errors.Is(err, ErrMalformed), errors.Is(err, ErrNoDatabase):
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

// hasTreePage reports whether some page is a valid part of a table or an index.
func (m *Image) hasTreePage() bool {
	for number := int64(1); number <= m.Pages(); number++ {
		if _, _, ok := m.nodeAt(number); ok {
			return true
		}
	}
	return false
}
