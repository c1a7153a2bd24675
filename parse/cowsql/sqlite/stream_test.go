package sqlite

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// streamedDatabase has a table of three levels, with overflow pages, and with free pages that still hold deleted rows.
func streamedDatabase(t testing.TB, more string) []byte {
	file := filepath.Join(t.TempDir(), "db")
	db, err := sql.Open("sqlite", file+"?_pragma=synchronous(0)&_pragma=page_size(512)")
	require.NoError(t, err)
	_, err = db.ExecContext(t.Context(), `CREATE TABLE t (id INTEGER PRIMARY KEY, price DECIMAL(8, 2), name TEXT, n INTEGER, value BLOB);
		WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 600)
		INSERT INTO t SELECT i, 0.5, 'k' || i, (i - 300) * i * i, zeroblob(i * 3) FROM s;
		DELETE FROM t WHERE id BETWEEN 100 AND 200;`+more)
	require.NoError(t, errors.Join(err, db.Close()))
	image, err := os.ReadFile(file)
	require.NoError(t, err)
	return image
}

func streamed(writes Pages) (rows map[int64]string, err error) {
	rows = map[int64]string{}
	_, err = StreamTable(writes, "t", func(c Cell) { rows[c.RowID] += fmt.Sprintf("%s %v", c.Value("name"), c.Value("n")) })
	return rows, err
}

func TestStreamTableAgreesWithSQLite(t *testing.T) {
	earlier, later := streamedDatabase(t, ""), streamedDatabase(t, "DELETE FROM t WHERE id > 400; UPDATE t SET name = 'new' WHERE id % 7 = 0")
	want := map[int64]string{}
	require.NoError(t, Scan(ImageOf(later), func(_ string, row Row) { want[row[RowID].(int64)] = fmt.Sprintf("%s %v", row["name"], row["n"]) }))

	got, err := streamed(Writes(func(put func(uint64, []byte)) error {
		return errors.Join(ImageOf(earlier).Writes(put), ImageOf(later).Writes(put))
	}))
	require.NoError(t, err)
	assert.Equal(t, want, got)
}

func TestStreamTableReportsMissingPages(t *testing.T) {
	image := streamedDatabase(t, "")
	rows, err := streamed(ImageOf(image[:len(image)*9/10]))
	assert.Error(t, err)
	assert.NotEmpty(t, rows)
}

func FuzzStreamTable(f *testing.F) {
	f.Add(streamedDatabase(f, "DELETE FROM t WHERE id > 30; VACUUM"))
	f.Fuzz(func(t *testing.T, image []byte) {
		rows, _ := streamed(ImageOf(image)) // damage is expected
		assert.LessOrEqual(t, len(rows), len(image))
	})
}
