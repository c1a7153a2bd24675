package tables

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/objectdef"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A counterKey names the AUTO_INCREMENT counter of a table or partition. The server ignores one of another version, because
// a schema change may have lowered it (mysql/mysql-server storage/innobase/dict/dict0dict.cc dict_table_apply_dynamic_metadata).
type counterKey struct{ tableID, version uint64 }

// readCounters reads the values that were used since each table's last schema change. The rows that had them may be deleted.
func (d *mysqlDictionary) readCounters(ctx context.Context) error {
	d.counters = map[counterKey]uint64{}
	var malformed error
	err := d.each(ctx, "innodb_dynamic_metadata", func(r objectdef.Row) {
		id, idErr := strconv.ParseUint(r["table_id"], 10, 64)
		version, versionErr := strconv.ParseUint(r["version"], 10, 64)
		used, ok := innodb.UsedAutoIncrement([]byte(r["metadata"]))
		if !ok || idErr != nil || versionErr != nil {
			malformed = errors.New("a row is malformed")
			return
		}
		d.counters[counterKey{id, version}] = used
	})
	return cmp.Or(err, malformed)
}

// usedAutoIncrement returns the highest value that MySQL has recorded for a table or partition, 0 if there is none.
func (d *mysqlDictionary) usedAutoIncrement(s *tabledef.Storage) uint64 {
	if d == nil || s == nil {
		return 0
	}
	return d.counters[counterKey{s.TableID, s.Version}]
}

// CounterDoubt says why the AUTO_INCREMENT of the definition may be too low, "" if nothing shows that. It does not concern the rows.
func (t *Table) CounterDoubt() string {
	d := t.catalog.dictionary
	if d == nil || d.counterErr == nil || t.Definition.AutoIncrement == 0 {
		return ""
	}
	return fmt.Sprintf("its AUTO_INCREMENT counter in %s is unreadable, so the IDs of deleted rows may be used again (%s)", dictionaryFile, d.counterErr)
}
