// Package sdi reads table definitions from the serialized dictionary information of MySQL 8:
// JSON that InnoDB keeps in each tablespace, and other engines in a .sdi file.
package sdi

import (
	"errors"

	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// MaxSize is more than the definition of any table has.
const MaxSize = 16 << 20

// ErrMalformed means that a file has no readable definition of the table.
var ErrMalformed = errors.New("no table definition")

// Values of mysql/mysql-server sql/dd/types/column.h and index.h.
const (
	hiddenByEngine          = 2 // DB_ROW_ID, DB_TRX_ID, and columns that were dropped instantly
	hiddenBySQL             = 3 // the values of a functional index
	hiddenByUser            = 4
	primaryKey, uniqueIndex = 1, 2
)

// columnTypes maps enum_column_types to the types of a table map.
var columnTypes = map[int]rowlog.ColumnType{
	2: rowlog.Tiny, 3: rowlog.Short, 4: rowlog.Long, 5: rowlog.Float, 6: rowlog.Double, 9: rowlog.LongLong, 10: rowlog.Int24, 14: rowlog.Year,
	15: rowlog.Date, 16: rowlog.VarChar, 17: rowlog.Bit, 18: rowlog.Timestamp, 19: rowlog.DateTime, 20: rowlog.Time, 21: rowlog.Decimal,
	22: rowlog.Enum, 23: rowlog.Set, 24: rowlog.Blob, 25: rowlog.Blob, 26: rowlog.Blob, 27: rowlog.Blob, 29: rowlog.Char, 30: rowlog.Geometry,
	31: rowlog.JSON, 32: rowlog.Vector,
}

func (d *document) columnName(position int) string {
	if position < 0 || position >= len(d.Table.Columns) {
		return ""
	}
	return d.Table.Columns[position].Name
}
