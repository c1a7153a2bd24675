package sqlite

import (
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/lastwrite/lastwrite/parse"
)

// MaxSize is the size in bytes of the largest database or WAL that is held in memory as a whole.
const MaxSize = 1 << 30

// Checkpointed returns a small database as one file in WAL mode, with the committed frames of
// its WAL. The error says why it is no intact database.
func Checkpointed(main, wal []byte) ([]byte, error) {
	image, damage := withWAL("", main, wal)
	if len(damage) > 0 {
		return nil, walError(damage)
	}

	m, err := ImageOf(image).Checked()
	if err != nil {
		return nil, err
	}
	image = image[:m.Size()]
	copy(image, m.Page(1)) // no other one has changed
	return image, nil
}

// Checked returns a copy of an intact database as a server loads it: in WAL mode, and without pages after its end.
// The error says why it is no intact database.
func (m *Image) Checked() (*Image, error) {
	h, damage := ReadHeader(m.Page(1), "", 0)
	switch {
	case m.Err() != nil:
		return nil, m.Err()
	case len(damage) > 0 || int(h.PageSize) != m.PageSize():
		return nil, errors.New("it has no valid SQLite header")
	case h.PagesValid() && int64(h.Pages) > m.Pages():
		return nil, errors.New("it is truncated")
	}

	checked := m.Clone()
	if h.PagesValid() {
		checked.resize(int(h.Pages))
	}
	checked.CountPagesInHeader()
	checked.change(1, func(first []byte) {
		binary.BigEndian.PutUint32(first[countedAtOffset:], h.ChangeCounter)
		first[writeVersionOffset], first[readVersionOffset] = 2, 2
	})
	return checked, checked.check(context.Background())
}

// ApplyWAL adds the committed frames of a WAL.
func (m *Image) ApplyWAL(wal []byte) error {
	isOfImage := true
	damage := eachCommit("", wal, func(pages map[uint32][]byte, count uint32, pageSize int) {
		isOfImage = isOfImage && pageSize == m.PageSize() && count <= MaxPages
		for number, page := range pages {
			m.Put(uint64(number), page)
		}
		m.resize(int(min(count, MaxPages)))
	})

	switch {
	case len(damage) > 0:
		return walError(damage)
	case !isOfImage:
		return errors.New("its WAL is that of another database")
	}
	return nil
}

func walError(damage []parse.Damage) error {
	return fmt.Errorf("its WAL is damaged: %s", damage[0].Quote())
}

// Try executes statements on a copy of a database in memory, with foreign keys enforced,
// and returns the named tables as they are afterwards. Unlike ReadTables it runs the
// triggers and constraints of the database.
func Try(image []byte, statements []string, tables ...string) (map[string][]Row, error) {
	if len(image) < HeaderSize {
		return nil, errors.New("there is no database")
	}
	out := map[string][]Row{}
	return out, ImageOf(image).edit(func(ctx context.Context, c *sql.Conn) error {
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
