package harms

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// These harms were in the SQL of dump and undo. The tests with real servers load SQL of each kind.
func TestNoSQLSucceedsInPart(t *testing.T) {
	for _, c := range []struct {
		name, command string
		status        int
		sql           string // a pattern
	}{
		{"undo-overwrites-a-known-later-write", "undo --at store-bin.000005:385", 1, "INTO \\w+\\.later_1 .* VALUES\n\\(0,1,\\d+,7\\);"},
		{"undo-skips-the-log-before-a-long-statement", "undo --from 2027-01-05T12:02:22Z --to 2027-01-05T12:02:28Z", 0, "(?s)`orders`.*`prices`"},
		{"undo-from-logs-omits-a-cascade", "undo --at bin.000002:336", 1, "deletes cascade into"},
		{"drop-database-loses-the-myisam-tables", "dump --table garden.* --until binlog.000002:1121", 1, "(?s)INSERT INTO `seeds`.*incomplete: .*garden.seeds'\\);\n$"},
		{"drop-database-loses-the-myisam-tables", "dump --table garden.* --until binlog.000002:1333", 4, "^$"},
		{"incomplete-dump-loads-without-an-error", "dump", 1, "is incomplete: .*'\\);\n$"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			args := append(strings.Fields(c.command), fixtures.Unpack(t, "cases/backups/"+c.name))
			out := filepath.Join(t.TempDir(), "out")
			if args[0] == "undo" {
				args = append(args, "--out", out)
			}

			status, sql, messages := cli.Run(t, args...)
			require.Equal(t, c.status, status, "%s%.2000s", messages, sql)
			if args[0] == "undo" {
				var err error
				sql, err = os.ReadFile(filepath.Join(out, "undo.sql"))
				require.NoError(t, err)
			}
			assert.Regexp(t, c.sql, string(sql))
		})
	}
}
