package startlog

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/report/pseudonym"
)

// TestRedactedLinesKeepTheirMeaning: a bundle has only redacted lines, and its reader classifies them again.
func TestRedactedLinesKeepTheirMeaning(t *testing.T) {
	samples, err := os.ReadFile("../catalogue/testdata/observed.tsv")
	require.NoError(t, err)
	strict := pseudonym.NewTable(nil)
	for row := range strings.Lines(string(samples)) {
		columns := strings.SplitN(strings.TrimSpace(row), "\t", 4)
		meaningOf := func(line string) []any {
			meaning := []any{milestoneOf([]byte(line))}
			for _, page := range catalogue.FindIn(columns[0], line) {
				meaning = append(meaning, page.ID)
			}
			return meaning
		}
		line := columns[3]
		if redacted := Redact(line); assert.Equal(t, meaningOf(line), meaningOf(redacted), "%s\n%s", line, redacted) {
			assert.Equal(t, meaningOf(line), meaningOf(strict.Text(redacted)), "%s\n%s", line, strict.Text(redacted))
		}
	}
}

func TestFurtherLinesOfAStatement(t *testing.T) {
	for _, prefix := range []string{"", "Jan 02 03:04:05 db1 mariadbd[7]: "} {
		log := prefix + strings.Join([]string{
			"2026-01-02 03:04:05 2 [ERROR] Slave SQL: Error 'x' on query. Query: 'INSERT INTO t VALUES ('a",
			"Error: zq", "Error: Failed to zq'), Internal MariaDB error code: 1062",
			"InnoDB: Failing assertion: kept",
			"2026-01-02 03:04:06 2 [ERROR] WSREP: another error",
			"Error: kept too\n",
		}, "\n"+prefix)
		got := string(ConcealText([]byte(log), nil))
		assert.NotContains(t, got, "zq")
		assert.Equal(t, 2, strings.Count(got, "kept"))
		assert.Equal(t, strings.Count(log, "\n"), strings.Count(got, "\n"))
	}
}
