package overlay

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

func (r *recorder) column(s *State, table, column string) (values []string) {
	require.NotNil(r, s)
	require.NoError(r, sqlite.Scan(s.Image, func(name string, row sqlite.Row) {
		if name == table {
			values = append(values, fmt.Sprint(row[column]))
		}
	}))
	return values
}

func TestBrokenStatesAreRebuiltFromRows(t *testing.T) {
	const fill = "INSERT INTO items (name) VALUES (printf('%.3000c', 'x'))"
	for name, x := range map[string]struct {
		before, missing, later []string
		table, column, want    string
	}{
		"a row without its parent": {
			nil, []string{"INSERT INTO parents VALUES (1)"}, []string{"INSERT INTO children VALUES (1)", "INSERT INTO children VALUES (NULL)"},
			"children", "parent", "<nil>",
		},
		"a page that no entry has":   {nil, []string{fill, fill, fill}, []string{fill}, "items", "id", "1 5"},
		"a page that no table links": {nil, []string{fill, fill}, []string{"INSERT INTO items (name) VALUES ('small')"}, "items", "id", "1 3 4"},
		"a row that a later page has deleted": {
			[]string{fill, fill}, []string{fill, fill}, []string{"DELETE FROM items WHERE id = 1", fill}, "items", "id", "2 3 6",
		},
		"an outdated row with a unique key": {
			[]string{
				"CREATE TABLE config (id INTEGER PRIMARY KEY, key UNIQUE, value)",
				"INSERT INTO config VALUES (1, 'a', 'old'), (2, 'b', printf('%.3000c', 'x')), (3, 'c', printf('%.3000c', 'x'))",
			},
			[]string{"DELETE FROM config WHERE id = 1"}, []string{"INSERT INTO config VALUES (4, 'a', 'new')"}, "config", "id", "2 3 4",
		},
		"a value whose last page no entry has": {
			nil, []string{"INSERT INTO items (name) VALUES (printf('%.5000c', 'x'))"},
			[]string{"INSERT INTO items (name) VALUES (printf('%.5000c', 'y'))"}, "items", "id", "1 3",
		},
		"a trigger does not fire again": {
			[]string{"CREATE TRIGGER tag AFTER INSERT ON items BEGIN INSERT INTO tags VALUES (new.id); END"},
			[]string{fill, fill, fill}, []string{fill}, "tags", "name", "2 3 4 5",
		},
		"a new table": {
			nil, []string{fill, fill, fill}, []string{fill, "CREATE TABLE late (a REAL UNIQUE); INSERT INTO late VALUES (1.5)"}, "late", "a", "1.5",
		},
	} {
		r := newRecorder(t)
		r.run(x.before...)
		snapshot := r.snapshot()
		r.run(x.missing...)
		result := r.search([]*Base{snapshot}, r.run(x.later...))

		assert.True(t, result.Best.IsRebuilt, name)
		assert.False(t, result.Best.IsProven, name)
		assert.Equal(t, x.want, strings.Join(r.column(result.Best, x.table, x.column), " "), name)
		assert.Empty(t, sqlite.ForeignKeyViolations(result.Best.Image), name)
	}
}

func TestRowsOfAChangedTableAreNotJoined(t *testing.T) {
	const fill = "INSERT INTO items (name) VALUES (printf('%.3000c', 'x'))"
	r := newRecorder(t)
	snapshot := r.snapshot()
	r.run(fill, fill, fill)
	result := r.search([]*Base{snapshot}, r.run(fill, "ALTER TABLE tags RENAME COLUMN name TO label"))
	assert.Same(t, result.Proven, result.Best)
}

// Tables of the same form, as the settings of Incus are, free and take each other's pages.
func TestNoWriteAfterAGapIsLost(t *testing.T) {
	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 1))
		r := newRecorder(t)
		r.run(`CREATE TABLE a (id INTEGER PRIMARY KEY AUTOINCREMENT, owner, key, value, UNIQUE (owner, key));
			CREATE TABLE b (id INTEGER PRIMARY KEY AUTOINCREMENT, owner, key, value, UNIQUE (owner, key))`)

		last := map[string]string{}
		write := func(count int) Run {
			clear(last)
			var statements []string
			for range count {
				table, owner := string("ab"[random.IntN(2)]), random.IntN(40)
				value := fmt.Sprint(table, random.Uint32(), strings.Repeat("x", 200))
				last[fmt.Sprint(table, owner)] = value
				statements = append(statements, fmt.Sprintf("DELETE FROM %s WHERE owner = %d; "+
					"INSERT INTO %[1]s (owner, key, value) VALUES (%[2]d, 1, '%[3]s'), (%[2]d, 2, '%[3]s'), (%[2]d, 3, '%[3]s')", table, owner, value))
			}
			return r.run(statements...)
		}

		write(80)
		snapshot := r.snapshot()
		write(1 + random.IntN(15))
		best := r.search([]*Base{snapshot}, write(12)).Best

		found := map[string]int{}
		require.NoError(t, sqlite.Scan(best.Image, func(table string, row sqlite.Row) {
			if value, ok := row["value"].(string); ok {
				assert.Equal(t, table, value[:1], "seed %d", seed)
				found[value]++
			}
		}))
		for key, value := range last {
			assert.Equal(t, 3, found[value], "seed %d, %s", seed, key)
		}
	}
}

func TestACompactionAfterAGapMakesNoObjectVanish(t *testing.T) {
	revision := func(name string) string {
		return fmt.Sprintf("INSERT INTO kine (name, value) VALUES ('%s', printf('%%.3000c', 'x'))", name)
	}
	r := newRecorder(t)
	r.run("CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT, value BLOB); CREATE INDEX by_key ON kine (name, id)",
		"INSERT INTO kine (name) VALUES ('changed'), ('deleted'), ('kept')", revision("other"))
	snapshot := r.snapshot()
	r.run(revision("changed"), revision("new"))
	best := r.search([]*Base{snapshot}, r.run(revision("last"), "DELETE FROM kine WHERE id <= 2")).Best

	assert.Equal(t, []string{"changed", "kept", "other", "last"}, r.column(best, "kine", "name"))
}
