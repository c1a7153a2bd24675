package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// ErrNotLoaded omits SQLite's message, which can quote a row.
var ErrNotLoaded = errors.New("SQLite refuses one of its statements")

// Load returns the database that the statements of a dump make in memory.
func Load(dump string, pageSize int) (image []byte, err error) {
	db, err := sql.Open("sqlite", "file::memory:?"+untrustedOptions)
	if err != nil {
		return nil, err
	}
	defer db.Close()

	ctx, cancel := context.WithTimeout(context.Background(), timeFor(int64(len(dump))))
	defer cancel()
	c, err := db.Conn(ctx)
	if err != nil {
		return nil, err
	}
	defer c.Close()

	// Without ATTACH, no statement reaches a file.
	if _, err := sqlite.Limit(c, sqlite3.SQLITE_LIMIT_ATTACHED, 0); err != nil {
		return nil, err
	}
	settings := fmt.Sprintf("PRAGMA query_only(0); PRAGMA page_size = %d; PRAGMA max_page_count = %d;\n", pageSize, MaxSize/pageSize)
	if _, err := c.ExecContext(ctx, settings+dump); err != nil {
		return nil, ErrNotLoaded
	}
	return serialize(c)
}

// serialize returns the database of a connection in memory.
func serialize(c *sql.Conn) (image []byte, err error) {
	err = c.Raw(func(driver any) (err error) {
		serializer, ok := driver.(interface{ Serialize() ([]byte, error) })
		if !ok {
			return errors.ErrUnsupported
		}
		image, err = serializer.Serialize()
		return err
	})
	return image, err
}
