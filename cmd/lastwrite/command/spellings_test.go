package command

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// typeLine runs a command line without quotes, and returns both streams.
func typeLine(t *testing.T, env invocation.Env, line string) (screen string, status int) {
	t.Helper()
	var out bytes.Buffer
	env.Stdout, env.Stderr = &out, &out
	status = Main(strings.Fields(strings.TrimPrefix(strings.TrimPrefix(line, "sudo "), "lastwrite ")), env)
	return out.String(), status
}

// enterCase makes a copy of a stored case the working directory.
func enterCase(t *testing.T, folder string) {
	t.Helper()
	t.Chdir(fixtures.Copy(t, fixtures.Unpack(t, folder)))
}

// takeOutput returns the content of a file or a directory, and removes it.
func takeOutput(t *testing.T, name string) map[string]string {
	t.Helper()
	files := map[string]string{}
	require.NoError(t, filepath.WalkDir(name, func(file string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := os.ReadFile(file)
		files[file] = string(data)
		return err
	}))
	require.NoError(t, os.RemoveAll(name))
	return files
}

// suggestedLines returns the lines of a screen that run a command of this program.
func suggestedLines(screen, command string) (lines []string) {
	for line := range strings.Lines(screen) {
		if line = strings.TrimSpace(line); strings.HasPrefix(strings.TrimPrefix(line, "sudo "), "lastwrite "+command+" ") {
			lines = append(lines, line)
		}
	}
	return lines
}

func TestSpellingsWriteTheSameFiles(t *testing.T) {
	for name, c := range map[string]struct {
		folder, output string
		lines          []string
	}{
		"undo from rows": {"undo-by-local-time", "out", []string{
			"undo binlogs --from bin.000002:373 --to bin.000002:373 --out out",
			"undo binlogs --at bin.000002:373 --out out",
			"undo binlogs --at 0-1-6 --out out",
		}},
		"undo from a backup": {"table-from-logs-in-the-default-format", "out", []string{
			"undo backup --from db-bin.000001:730 --to db-bin.000001:730 --out out",
			"undo backup --at db-bin.000001:730 --out out",
		}},
		"restore to a point": {"backup-and-binary-logs", "out.sh", []string{
			"plan backup --until 2026-12-27T19:21:50Z --ssh db1,db2 -o out.sh",
			"restore backup --until 2026-12-27T19:21:50Z --ssh db1,db2 -o out.sh",
		}},
		"restore to the end": {"backup-and-binary-logs", "out.sh", []string{
			"plan backup -o out.sh", "restore backup -o out.sh", "restore backup --until end -o out.sh",
		}},
		"choice of a backup": {"table-from-logs-in-the-default-format", "out", []string{
			"dump backup --node shop --out out", "dump backup --choose shop --out out",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			enterCase(t, "cases/backups/"+c.folder)
			screen, status := typeLine(t, testEnv(t), c.lines[0])
			require.Less(t, status, invocation.ExitUsage, screen)
			first := takeOutput(t, c.output)
			require.NotEmpty(t, first)

			for _, line := range c.lines[1:] {
				screen, got := typeLine(t, testEnv(t), line)
				require.Equal(t, status, got, screen)
				assert.Equal(t, first, takeOutput(t, c.output), line)
			}
		})
	}
}

func TestTransactionsTakeEveryPoint(t *testing.T) {
	enterCase(t, "cases/backups/undo-by-local-time")
	first, _ := typeLine(t, testEnv(t), "transactions binlogs --from 14:05Z")
	require.Equal(t, 2, strings.Count(first, "--until bin."))

	for _, from := range []string{"14:05Z", "0-1-7", "bin.000002:5626"} {
		screen, status := typeLine(t, testEnv(t), "transactions binlogs --from "+from)
		assert.Equal(t, invocation.ExitOK, status)
		assert.Contains(t, first, strings.TrimPrefix(screen, "--from 14:05Z is"), from)
	}

	screen, status := typeLine(t, testEnv(t), "transactions binlogs --from 0-1-99")
	assert.Equal(t, invocation.ExitUsage, status, screen)
}

func TestUndoSuggestsCommandsThatWork(t *testing.T) {
	for folder, c := range map[string]struct{ path, first string }{
		"undo-by-local-time":                    {"binlogs", "--at bin.000002:373"},
		"table-from-logs-in-the-default-format": {"backup", "--at db-bin.000001:730"},
	} {
		t.Run(folder, func(t *testing.T) {
			enterCase(t, "cases/backups/"+folder)
			screen, status := typeLine(t, testEnv(t), "undo "+c.path)
			require.Equal(t, invocation.ExitOK, status, screen)

			lines := suggestedLines(screen, "undo")
			require.NotEmpty(t, lines, screen)
			assert.Contains(t, lines[0], c.first)
			for _, line := range append(lines, suggestedLines(screen, "dump")...) {
				screen, status := typeLine(t, testEnv(t), line)
				assert.Less(t, status, invocation.ExitUsage, "%s\n%s", line, screen)
				assert.NotEmpty(t, takeOutput(t, line[strings.LastIndex(line, " ")+1:]))
			}
		})
	}
}

func TestDumpUntilEnd(t *testing.T) {
	enterCase(t, "cases/backups/table-from-logs-in-the-default-format")
	asOfBackup, _ := typeLine(t, testEnv(t), "dump backup --table shop.orders")
	atEnd, status := typeLine(t, testEnv(t), "dump backup --table shop.orders --until end")
	require.Equal(t, invocation.ExitOK, status, atEnd)
	assert.NotEqual(t, asOfBackup, atEnd)
	assert.Contains(t, atEnd, "(GTID 0-1-3)", "the last transaction")
}

func TestDumpUntilEndBehindAGap(t *testing.T) {
	enterCase(t, "cases/backups/binary-logs-with-a-gap")
	screen, status := typeLine(t, testEnv(t), "dump backup --until end")
	assert.Equal(t, invocation.ExitIncomplete, status, "the end lies behind the gap")
	assert.Contains(t, screen, "gap")
}

func TestUntilTakesATimeOfDay(t *testing.T) {
	enterCase(t, "cases/backups/backup-and-binary-logs")
	screen, _ := typeLine(t, testEnv(t), "restore backup --until 19:21:50Z")
	assert.Contains(t, screen, "--until '2026-12-27 19:21:50Z'", "later commands get the date")
}

func TestRestoreOnlyRestores(t *testing.T) {
	node := fixtures.Open(t, "cowsql", "incus-layout").Node(t, "server1").Path
	t.Chdir(t.TempDir())
	fixtures.CopyTo(t, "copy", node)

	restored, _ := typeLine(t, testEnv(t), "restore copy --steps")
	first, _ := typeLine(t, testEnv(t), "analyze copy --backup --steps")
	assert.Equal(t, strings.ReplaceAll(first, "lastwrite plan ", "lastwrite restore "), restored, "a lone copy is the backup")

	screen, status := typeLine(t, testEnv(t), "restore copy --backup=false -o out.sh")
	assert.Equal(t, invocation.ExitUsage, status, screen)
	assert.NoFileExists(t, "out.sh")
}

func TestScriptKeepsTheContext(t *testing.T) {
	enterCase(t, "cases/galera/service-hides-unready-pods")
	screen, status := typeLine(t, testEnv(t), "plan incident --context eks/prod -o recover.sh")
	require.Equal(t, invocation.ExitOK, status, screen)

	script := takeOutput(t, "recover.sh")["recover.sh"]
	assert.Contains(t, script, "kubectl --context=eks/prod -n shop ")
	assert.NotContains(t, script, "kubectl -n ")

	ticket, _ := typeLine(t, testEnv(t), "analyze incident --context eks/prod --redact strict -o json")
	assert.NotContains(t, ticket, "eks/prod")
}

func TestRestoreTakesNoServerForABackup(t *testing.T) {
	enterCase(t, "cases/backups/old-logs-hide-the-live-ones-after-a-reset")
	for _, flags := range []string{"", " --until end"} {
		screen, status := typeLine(t, testEnv(t), "restore backup mysql -o out.sh"+flags)
		assert.Equal(t, invocation.ExitUsage, status, screen)
		assert.Contains(t, screen, "--choose 2026-12-17/all")
		assert.NoFileExists(t, "out.sh")
	}

	screen, status := typeLine(t, testEnv(t), "restore backup mysql --choose 2026-12-17/all -o out.sh")
	assert.Equal(t, invocation.ExitOK, status, screen)
}

func TestRestoreKeepsItsHosts(t *testing.T) {
	enterCase(t, "cases/backups/backup-and-binary-logs")
	screen, _ := typeLine(t, testEnv(t), "restore backup --ssh db1,db2")
	assert.Contains(t, suggestedLines(screen, "restore")[0], "--ssh db1,db2 -o recover.sh")

	document, _ := typeLine(t, testEnv(t), "restore backup --ssh db1,db2 -o json")
	assert.NotRegexp(t, `lastwrite (plan|repair|analyze) [^"]*--ssh`, document)
}
