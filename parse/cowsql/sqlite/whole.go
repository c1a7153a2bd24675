package sqlite

import (
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// MaxSize is the size in bytes of the largest database, with its WAL, that Checkpointed takes. SQLite changes none in memory
// that is larger (sqlite/sqlite src/sqliteInt.h SQLITE_MEMDB_DEFAULT_MAXSIZE).
const MaxSize = 1 << 30

// maxStatementTime ends statements that run the triggers or constraints of a hostile database.
const maxStatementTime = 30 * time.Second

// timeFor returns how long the statements on a database of a size may take.
func timeFor(size int64) time.Duration { return maxStatementTime * time.Duration(1+size/maxImage) }

// Checkpointed returns a database as one file in WAL mode, with the committed frames of
// its WAL. The error says why it is no intact database.
func Checkpointed(main, wal []byte) ([]byte, error) {
	if len(main) > MaxSize || len(wal) > MaxSize {
		return nil, fmt.Errorf("it is larger than %d MiB", MaxSize>>20)
	}
	image, damage := withWAL("", main, wal)
	if len(damage) > 0 {
		return nil, fmt.Errorf("its WAL is damaged: %s", damage[0].Quote())
	}
	h, damage := ReadHeader(image, "", 0)
	if len(damage) > 0 {
		return nil, errors.New("it has no valid SQLite header")
	}
	pages := len(image) / int(h.PageSize)
	if h.PagesValid() && int64(h.Pages) < int64(pages) {
		pages = int(h.Pages)
	}
	if pages == 0 || h.PagesValid() && int64(h.Pages) > int64(pages) {
		return nil, errors.New("it is truncated")
	}
	image = image[:pages*int(h.PageSize)]
	binary.BigEndian.PutUint32(image[28:], uint32(pages))
	binary.BigEndian.PutUint32(image[92:], h.ChangeCounter)
	err := fileOf(image).check(context.Background())
	image[18], image[19] = 2, 2
	return image, err
}

// Try executes statements on a copy of a database in memory, with foreign keys enforced,
// and returns the named tables as they are afterwards. Unlike ReadTables it runs the
// triggers and constraints of the database.
func Try(image []byte, statements []string, tables ...string) (map[string][]Row, error) {
	if len(image) < HeaderSize {
		return nil, errors.New("there is no database")
	}
	out := map[string][]Row{}
	return out, onCopy(image, func(ctx context.Context, c *sql.Conn) error {
		for _, statement := range append([]string{"PRAGMA query_only(0)", "PRAGMA foreign_keys(1)"}, statements...) {
			if _, err := c.ExecContext(ctx, statement); err != nil {
				return err
			}
		}
		for _, table := range tables {
			if err := readTable(c, table, out); err != nil {
				return err
			}
		}
		return nil
	})
}

// onCopy opens a copy of a database without a limit on the size of its values.
func onCopy(image []byte, use func(context.Context, *sql.Conn) error) error {
	image = append([]byte(nil), image...)
	image[18], image[19] = 1, 1 // a copy in memory has no WAL of its own
	ctx, cancel := context.WithTimeout(context.Background(), timeFor(int64(len(image))))
	defer cancel()
	return inMemory(image, func(c *sql.Conn) error {
		if _, err := sqlite.Limit(c, sqlite3.SQLITE_LIMIT_LENGTH, maxImage); err != nil {
			return err
		}
		return use(ctx, c)
	})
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
