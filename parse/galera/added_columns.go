package galera

import (
	"encoding/binary"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// An AddedColumn is a column that a replicated ALTER TABLE adds. The names are in lower case.
type AddedColumn struct{ Database, Table, Column string }

// maxAddedColumns is how many of them are kept of one cache.
const maxAddedColumns = 4096

// addedColumns takes the start of a query event that binlog.ParseQuery has accepted. It misses the later clauses of a long statement.
func addedColumns(body []byte, database string) (added []AddedColumn) {
	const offDatabaseLength, offStatusLength, postHeader = 8, 11, 13
	start := postHeader + int(binary.LittleEndian.Uint16(body[offStatusLength:])) + int(body[offDatabaseLength]) + 1
	text := string(body[start:])

	statement := ddl.Parse(text, database)
	if statement.Kind != "TABLE" || len(statement.Targets) == 0 {
		return nil
	}

	table := statement.Targets[0]
	for _, column := range ddl.AddedColumns(text) {
		added = append(added, AddedColumn{table.Database, table.Object, column})
	}
	return added
}
