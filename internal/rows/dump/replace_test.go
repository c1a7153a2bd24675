package dump_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The tests in internal/testrig/trials/dump load this SQL. These need no server.

func stagedUndo(t *testing.T) string {
	list, _ := run(t, 0, "transactions", shop)
	at, out := pointBefore(t, list, "DELETE FROM customers"), filepath.Join(t.TempDir(), "undo")
	run(t, 0, "undo", shop, "--from", at, "--to", at, "--out", out)

	sql, err := os.ReadFile(filepath.Join(out, "undo.sql"))
	require.NoError(t, err)
	return string(sql)
}

func assertInOrder(t *testing.T, sql string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		at := regexp.MustCompile(pattern).FindStringIndex(sql)
		require.NotNil(t, at, "%s is missing or out of order", pattern)
		sql = sql[at[1]:]
	}
}

func TestLiveTablesAreOnlyChangedByOneCall(t *testing.T) {
	t.Parallel()
	replaced, _ := run(t, 0, "dump", shop+"/all.sql", "--table", "shop.orders", "--replace")
	for _, sql := range []string{replaced, stagedUndo(t)} {
		assert.NotRegexp(t, "LOCK TABLES|RENAME TABLE|DROP TABLE `shop`.`orders`|REFERENCES `shop`", sql)
		assert.NotRegexp(t, "(?m)^(INSERT|UPDATE|DELETE|ALTER|TRUNCATE)[^(]*`shop`", sql)
		assert.Equal(t, 1, strings.Count(sql, "COMMIT;\n  END"))
		assertInOrder(t, sql, `CALL refuse\(IF\(@lastwrite_errors <=> 0`, `check_columns\(1, `,
			"SET foreign_key_checks = 1", `\.apply_changes\(\w+\);\n.*\nROLLBACK;`)
	}
}

func TestReplaceSavesTheRowsBeforeItChangesThem(t *testing.T) {
	t.Parallel()
	sql, summary := run(t, 0, "dump", shop+"/all.sql", "--table", "shop.customers", "--replace")

	const live, saved = "`shop`.`customers`", "`shop`.`customers_replaced_\\w+`"
	assertInOrder(t, sql, "CREATE TABLE "+saved+" LIKE "+live, "INSERT INTO "+saved+".*FROM "+live, `add_table\(1, .*`+saved, `\.apply_changes\(true\)`)
	assert.Contains(t, summary, "shop.orders would lose its parent")
}

func TestAStagedUndoComparesAroundTheMistake(t *testing.T) {
	t.Parallel()
	assertInOrder(t, stagedUndo(t), `'shop.customers'`, `'shop.orders'`, `perform\(1, 'copy'\)`, `perform\(2, 'copy'\)`, "BINLOG '",
		`perform\(1, 'compare'\)`, `perform\(2, 'compare'\)`, `\.apply_changes\(false\)`)
}

func TestAnUndoOfADropNamesTheDump(t *testing.T) {
	t.Parallel()
	list, _ := run(t, 0, "transactions", shop)
	at := pointBefore(t, list, "<== DROP")
	screen, _ := run(t, 1, "undo", shop, "--from", at, "--to", at, "--out", filepath.Join(t.TempDir(), "undo"))

	advice := regexp.MustCompile(`(?m)^lastwrite (dump .*)`).FindStringSubmatch(screen)
	require.NotNil(t, advice, screen)
	sql, _ := run(t, 0, strings.Fields(advice[1])...)
	assert.Contains(t, sql, "TO `shop`.`orders`")
}
