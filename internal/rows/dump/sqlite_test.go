package dump_test

import (
	"database/sql"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

func query(t *testing.T, db *sql.DB, text string) (values []string) {
	rows, err := db.QueryContext(t.Context(), text)
	require.NoError(t, err)
	defer rows.Close()
	for rows.Next() {
		values = append(values, "")
		require.NoError(t, rows.Scan(&values[len(values)-1]))
	}
	require.NoError(t, rows.Err())
	return values
}

// TestRaftNode: the dump loads as the database that extract rebuilds.
func TestRaftNode(t *testing.T) {
	c := fixtures.Open(t, "cowsql", "incus-layout")
	out := filepath.Join(t.TempDir(), "out")
	node := []string{c.Dir, "--node", "server1"}
	run(t, 0, append([]string{"extract", "--out", out}, node...)...)
	text, _ := run(t, 0, append([]string{"dump"}, node...)...)
	db, err := sql.Open("sqlite", ":memory:")
	require.NoError(t, err)
	defer db.Close()
	db.SetMaxOpenConns(1)
	_, err = db.ExecContext(t.Context(), text)
	require.NoError(t, err)
	_, err = db.ExecContext(t.Context(), "ATTACH ? AS original", filepath.Join(out, "db.bin"))
	require.NoError(t, err)

	const schema = "SELECT sql FROM main.sqlite_master WHERE sql NOT NULL ORDER BY name"
	assert.Equal(t, query(t, db, strings.Replace(schema, "main", "original", 1)), query(t, db, schema))
	for _, table := range query(t, db, "SELECT name FROM main.sqlite_master WHERE type = 'table'") {
		const differences = `SELECT (SELECT count(*) FROM (SELECT * FROM original."@" EXCEPT SELECT * FROM main."@")) +
			abs((SELECT count(*) FROM original."@") - (SELECT count(*) FROM main."@"))`
		assert.Equal(t, []string{"0"}, query(t, db, strings.ReplaceAll(differences, "@", table)), table)
	}

	jsonl, _ := run(t, 0, append([]string{"dump", "--format", "jsonl"}, node...)...)
	assert.Equal(t, strings.Count(text, "\nINSERT INTO \""), strings.Count(jsonl, `,"row":{`))
	for line := range strings.Lines(jsonl) {
		require.True(t, json.Valid([]byte(line)), line)
	}
}
