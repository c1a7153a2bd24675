package database_test

import (
	"bufio"
	"database/sql"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/rows/database"
)

const forkedSchema = `CREATE TABLE t (k TEXT PRIMARY KEY, v, size AS (length(v)) STORED); CREATE TABLE plain (a, b);
CREATE TABLE parent (id INTEGER PRIMARY KEY AUTOINCREMENT, name UNIQUE COLLATE NOCASE);
CREATE TABLE child (id INTEGER PRIMARY KEY, p REFERENCES parent ON DELETE CASCADE);
CREATE TABLE leaf (id INTEGER PRIMARY KEY, c REFERENCES child ON DELETE CASCADE, v);
CREATE TABLE watched (k INTEGER PRIMARY KEY); CREATE TRIGGER w AFTER INSERT ON watched BEGIN DELETE FROM t WHERE k = 'none'; END;
CREATE TRIGGER guard BEFORE INSERT ON parent WHEN NEW.id < 0 BEGIN SELECT RAISE(FAIL, 'invalid'); END;
INSERT INTO parent VALUES (1, 'a'), (2, 'b'); INSERT INTO child VALUES (10, 1), (20, 2); INSERT INTO leaf VALUES (100, 10, 'x');
INSERT INTO t VALUES ('changed', 1), ('deleted', 1); INSERT INTO plain VALUES (1, NULL), (1, NULL);`

func execute(t *testing.T, file string, statements ...string) error {
	db, err := sql.Open("sqlite", file)
	require.NoError(t, err)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), "PRAGMA synchronous = OFF; PRAGMA foreign_keys = ON;"+strings.Join(statements, ";"))
	return err
}

func TestFindChanges(t *testing.T) {
	const family = "INSERT INTO parent VALUES (3, 'c'); INSERT INTO child VALUES (30, 3); INSERT INTO leaf VALUES (300, 30, 'y')"
	for name, c := range map[string]struct {
		safe, unsafe, kept, newer string // the lost side ran the first two; newer follows the comparison
		withheld                  int
	}{
		"values": {safe: `UPDATE t SET v = 0.1 WHERE k = 'changed'; DELETE FROM t WHERE k = 'deleted'; DELETE FROM plain WHERE rowid = 1;
			INSERT INTO t VALUES ('''); DROP TABLE t; --', 'a' || char(10) || '.shell x'), ('blob', x'00'), ('real', 2.0), ('infinite', -9e999)`},
		"same change":      {safe: "UPDATE t SET v = 2", kept: "UPDATE t SET v = 2"},
		"same row":         {unsafe: "UPDATE t SET v = 2", kept: "UPDATE t SET v = 3", withheld: 2},
		"order":            {safe: family + "; UPDATE child SET p = 3 WHERE id = 20; DELETE FROM parent WHERE id < 3; UPDATE parent SET name = 'a'"},
		"colliding parent": {unsafe: family + "; INSERT INTO plain VALUES (3, 0)", kept: "INSERT INTO parent VALUES (3, 'd')", withheld: 4},
		"colliding leaf":   {unsafe: family, kept: "INSERT INTO leaf VALUES (300, 20, 'z')", withheld: 3},
		"unique key":       {unsafe: family, kept: "INSERT INTO parent VALUES (4, 'C')", withheld: 3},
		"cascade":          {safe: "DELETE FROM parent WHERE id = 2", unsafe: "DELETE FROM parent", kept: "INSERT INTO leaf VALUES (101, 10, 'z')", withheld: 3},
		"deleted parent":   {unsafe: "INSERT INTO leaf VALUES (200, 20, 'z')", kept: "DELETE FROM parent WHERE id = 2", withheld: 1},
		"replaced list":    {unsafe: "DELETE FROM leaf; INSERT INTO leaf VALUES (101, 10, 'y')", kept: "INSERT INTO leaf VALUES (101, 20, 'z')", withheld: 2},
		"swap":             {unsafe: "UPDATE parent SET name = id; UPDATE parent SET name = char(99 - id)", withheld: 2},
		"trigger":          {unsafe: "INSERT INTO watched VALUES (5)", withheld: 1},
		"migration":        {unsafe: "CREATE TABLE new (a); INSERT INTO t VALUES ('version', 2)", withheld: 2},
		"new child table":  {unsafe: "DELETE FROM leaf", kept: "CREATE TABLE new (l REFERENCES leaf ON DELETE CASCADE)", withheld: 1},
		"newer write":      {unsafe: "UPDATE t SET v = 2", newer: "UPDATE t SET v = 3 WHERE k = 'deleted'"},
	} {
		t.Run(name, func(t *testing.T) {
			create := func(statements ...string) string {
				file := filepath.Join(t.TempDir(), "db")
				require.NoError(t, execute(t, file, append([]string{forkedSchema}, statements...)...))
				return file
			}
			changes, err := database.FindChanges(t.Context(), create(), create(c.safe, c.unsafe), create(c.kept))
			require.NoError(t, err)
			assert.Len(t, changes.Withheld, c.withheld)
			var script strings.Builder
			w, merged := bufio.NewWriter(&script), create(c.kept, c.newer)
			changes.WriteScript(w)
			require.NoError(t, w.Flush())
			if err := execute(t, merged, script.String()); c.newer != "" {
				assert.ErrorContains(t, err, "was changed since")
			} else {
				assert.NoError(t, err, script.String())
			}
			d, err := database.Diff(t.Context(), merged, create(c.kept, c.newer, c.safe))
			require.NoError(t, err)
			for _, table := range d.Tables {
				assert.True(t, table.Equal(), "%+v", table)
			}
		})
	}
}
