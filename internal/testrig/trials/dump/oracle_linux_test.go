//go:build trials

package dump

import (
	"bytes"
	"cmp"
	"database/sql"
	"errors"
	"fmt"
	"hash/fnv"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A table is what a server says about one.
type table struct {
	Definition []byte // may be invalid UTF-8
	Checksum   string
	RowDigest  uint64
}

const listTables = "SELECT table_schema, table_name FROM information_schema.tables " +
	"WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') AND engine = 'InnoDB'"

// tables describes the InnoDB tables by DATABASE.TABLE.
func (s *server) tables(t *testing.T) map[string]table {
	t.Helper()
	tables := map[string]table{}
	for _, p := range s.pairs(t, listTables) {
		name := quote(p[0]) + "." + quote(p[1])
		definition, checksum := s.pairs(t, "SHOW CREATE TABLE "+name)[0][1], s.pairs(t, "CHECKSUM TABLE "+name+" EXTENDED")[0][1]
		tables[p[0]+"."+p[1]] = table{[]byte(definition), checksum, s.rowDigest(t, p[0], p[1], strings.Contains(definition, " WITH SYSTEM VERSIONING"))}
	}
	return tables
}

// dropUnreadable removes the tables that the server itself cannot read.
func (s *server) dropUnreadable(t *testing.T) {
	t.Helper()
	for _, p := range s.pairs(t, listTables) {
		name := quote(p[0]) + "." + quote(p[1])
		err := errors.Join(s.db.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM "+name).Scan(new(int)),
			s.db.QueryRowContext(t.Context(), "CHECKSUM TABLE "+name).Scan(new(string), new(string)))
		if err != nil && !s.recoverFromCrash(t, p[0]) {
			t.Logf("the server cannot read %s: %v", name, err)
			require.Empty(t, s.runEpisode(t, p[0], []string{"SET foreign_key_checks = 0", "DROP TABLE IF EXISTS " + name}))
		}
	}
}

// rowDigest sums a hash of the stored columns of each row. A prepared statement returns floating-point numbers exactly.
func (s *server) rowDigest(t *testing.T, database, name string, isVersioned bool) (sum uint64) {
	t.Helper()
	var columns []string
	for _, p := range s.pairs(t, "SELECT column_name, extra FROM information_schema.columns WHERE table_schema = ? AND table_name = ? ORDER BY ordinal_position",
		database, name) {
		if !strings.Contains(p[1], "VIRTUAL") {
			columns = append(columns, quote(p[0]))
		}
	}
	query := "SELECT " + cmp.Or(strings.Join(columns, ","), "1") + " FROM " + quote(database) + "." + quote(name)
	if isVersioned {
		query += " FOR SYSTEM_TIME ALL"
	}
	rows, err := s.db.QueryContext(t.Context(), query+" WHERE ?", 1)
	require.NoError(t, err, query)
	defer rows.Close()
	values := make([]sql.NullString, max(1, len(columns)))
	var targets []any
	for i := range values {
		targets = append(targets, &values[i])
	}
	for rows.Next() {
		require.NoError(t, rows.Scan(targets...))
		hash := fnv.New64a()
		fmt.Fprint(hash, values)
		sum += hash.Sum64()
	}
	require.NoError(t, rows.Err(), query)
	return sum
}

// incomparableChecksum matches the tables whose checksum depends on more than their rows: on the NULL bits of virtual
// columns, which the server does not compute for it, or on a temporal format that no new table gets.
var incomparableChecksum = regexp.MustCompile(`\) VIRTUAL|\) USING HASH|KEY \S+ \((.*,)?\(|/\* mariadb-5.3 \*/`)

// mySQLLimits matches the option that the dump of a MySQL table is documented to lose.
var mySQLLimits = regexp.MustCompile(` /\*!50100 TABLESPACE \S+ \*/`)

// compare returns the outcome for a table that was loaded.
func (s *server) compare(t *testing.T, name string, want, got table) string {
	t.Helper()
	switch {
	case want.RowDigest != got.RowDigest:
		t.Errorf("%s has other rows", name)
	case want.Checksum != got.Checksum && !incomparableChecksum.Match(want.Definition):
		t.Errorf("%s has another checksum", name)
	case string(want.Definition) != string(got.Definition):
		if *mySQLDir != "" && bytes.Equal(mySQLLimits.ReplaceAll(want.Definition, nil), mySQLLimits.ReplaceAll(got.Definition, nil)) {
			return "equal rows, another tablespace"
		}
		if s.recreated(t, name, want) == string(got.Definition) {
			return "equal rows, and the definition that the server's own statement gives"
		}
		assert.Equal(t, string(want.Definition), string(got.Definition), name)
	case want.Checksum != got.Checksum:
		return "equal rows and definition, incomparable checksum"
	default:
		return equal
	}
	return failed
}

// recreated replaces a loaded table by the original's SHOW CREATE TABLE, which does not always reproduce itself. It returns the new definition.
func (s *server) recreated(t *testing.T, name string, original table) string {
	t.Helper()
	database, tableName, _ := strings.Cut(name, ".")
	statements := []string{"SET foreign_key_checks = 0, innodb_strict_mode = 0, sql_mode = ''", "DROP TABLE " + quote(tableName), string(original.Definition)}
	if failures := s.runEpisode(t, database, statements); failures != nil {
		return ""
	}
	return s.pairs(t, "SHOW CREATE TABLE "+quote(database)+"."+quote(tableName))[0][1]
}
