package tablediff

import (
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// An image is a row in a write set. It is empty before an insert and after a delete.
type image []rowlog.Value

// imagesOf completes the after image of an update with the columns that it leaves unchanged.
func imagesOf(change *rowlog.Change) (before, after image) {
	for i := range min(len(change.Before), len(change.After)) {
		if change.After[i].Absent {
			change.After[i] = change.Before[i]
		}
	}
	return change.Before, change.After
}

func (m image) lacks(c tables.Column) bool { return c.Ordinal >= len(m) || m[c.Ordinal].Absent }

// value returns a value as InnoDB stores it, nil if it is NULL or absent.
func (m image) value(c tables.Column) []byte {
	if m.lacks(c) || m[c.Ordinal].Null {
		return nil
	}
	return c.AppendStored([]byte{}, m[c.Ordinal].Bytes)
}
