package command_test

import (
	"bytes"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// verifyOnTerminal returns the screen of verify at a width.
func verifyOnTerminal(t *testing.T, width int, args ...string) string {
	t.Helper()
	var screen bytes.Buffer
	command.Main(append([]string{"verify", "--no-progress", "--as-of", "2026-12-28T09:00"}, args...), invocation.Env{
		Stdout: &screen, Stderr: &screen, TempDir: t.TempDir(),
		Getenv: func(string) string { return "" }, Terminal: func(io.Writer) (int, bool) { return width, true },
	})
	return screen.String()
}

func TestOneBackupHasTheScreenOfAFolder(t *testing.T) {
	screen := verifyOnTerminal(t, 80, rawBackup)
	assert.Regexp(t, `^OK: 1 backup can be restored.\nNewest restorable point: 2026-12-17 .*\n  age +10d13h\n`, screen)
	assert.Regexp(t, `\ngood  raw  2026-12-17 19:01 .* full\n$`, screen)

	f := folder{t, t.TempDir()}
	dated := f.path("db1-2026-12-27")
	require.NoError(t, os.CopyFS(dated, os.DirFS(fixtures.Open(t, "galera", "all-killed-under-load").Node(t, "node2").Path)))
	screen = verifyOnTerminal(t, 80, dated)
	assert.Regexp(t, `^OK: 1 backup can be restored.\nNewest restorable point: 2026-12-27 `, screen)
	assert.Contains(t, screen, "not shut down cleanly")
	assert.NotContains(t, screen, "analyze")
}

func TestAHealthyJobHasNoNotes(t *testing.T) {
	f := folder{t, t.TempDir()}
	for day := 25; day <= 28; day++ {
		f.writeDump("daily", "shop", day, 50)
	}
	assert.NotRegexp(t, `(?m)^(note|Do) `, verifyOnTerminal(t, 80, f.dir))
	assert.Regexp(t, `(?s)--master-data.*database mysql`, strings.Join(strings.Fields(verifyOnTerminal(t, 80, f.dir, "-v")), " "))
}

func TestAFailedRunFitsTheTerminal(t *testing.T) {
	f := folder{t, t.TempDir()}
	for day := 25; day <= 27; day++ {
		f.writeDump("daily", "the_customers_of_the_shop", day, 490)
	}
	f.write("daily/the_customers_of_the_shop_2026-12-28.sql", nil)

	for _, width := range []int{60, 80, 100} {
		screen := verifyOnTerminal(t, width, f.dir)
		assert.Regexp(t, `\nDo +Remove the cause`, screen)
		for line := range strings.SplitSeq(screen, "\n") {
			if !strings.Contains(line, f.dir) && !strings.HasPrefix(line, "        retired ") { // these are copied whole
				assert.LessOrEqual(t, len(line), width, line)
			}
		}
	}
}
