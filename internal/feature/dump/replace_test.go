package dump_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReplaceSavesTheRowsBeforeItsDrop(t *testing.T) {
	t.Parallel()
	sql, _ := run(t, 0, "dump", shop+"/all.sql", "--table", "shop.orders", "--replace")

	const live, saved = "`shop`.`orders`", "`shop`.`orders_replaced_\\w+`"
	rest, _, isDropped := strings.Cut(sql, "DROP TABLE "+live)
	require.True(t, isDropped)

	for _, step := range []struct{ purpose, pattern string }{
		{"create the copy", "CREATE TABLE " + saved + " LIKE " + live},
		{"keep writers out", "LOCK TABLES " + live + " WRITE"},
		{"save the rows", "INSERT INTO " + saved + ".*FROM " + live + "(?s:.*?)EXECUTE "},
		{"prevent the DROP after a failed copy", "SET SESSION TRANSACTION READ ONLY"},
	} {
		at := regexp.MustCompile(step.pattern).FindStringIndex(rest)
		require.NotNil(t, at, "the statement to %s is missing or out of order", step.purpose)
		rest = rest[at[1]:]
	}
}
