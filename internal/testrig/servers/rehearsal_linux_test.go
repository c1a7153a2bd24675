package servers

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
)

// A rehearsal is the script for a stored case, and the directory in which it works.
type rehearsal struct {
	*testing.T
	input, script, parent string
}

func newRehearsal(t *testing.T, name string) rehearsal {
	fixtures.FullTier(t)
	fixtures.Program(t, "mariadb-backup")
	stored := fixtures.Stored(t)
	at := slices.IndexFunc(stored, func(c fixtures.StoredCase) bool { return c.Name == "backups/"+name })
	require.GreaterOrEqual(t, at, 0, name)

	r := rehearsal{t, stored[at].Unpack(t), filepath.Join(t.TempDir(), "rehearse.sh"), t.TempDir()}
	line := `"$0" restore * --rehearse -o "$1"`
	if name == "almost-half-of-all-rows-gone" { // its newest dump is bad
		line += " --choose all-2026-12-30"
	}
	write := exec.CommandContext(t.Context(), "sh", "-c", line, build.LocalProgramOr(t, ""), r.script)
	write.Dir = r.input
	out, err := write.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return r
}

func (r rehearsal) command(options ...string) *exec.Cmd {
	return exec.CommandContext(r.Context(), "sh", append([]string{r.script, "--dir", r.parent}, options...)...)
}

// expect runs the script, which must leave nothing behind whatever its result is.
func (r rehearsal) expect(status int, text string, options ...string) {
	r.Helper()
	run := r.command(options...)
	out, _ := run.CombinedOutput()
	if strings.Contains(string(out), "Put the right programs first") && status != 4 {
		r.Skipf("%s", out)
	}

	assert.Equal(r, status, run.ProcessState.ExitCode(), "%s", out)
	assert.Contains(r, string(out), text)
	r.assertNothingIsLeft()
}

func (r rehearsal) assertNothingIsLeft() {
	r.Helper()
	left, err := os.ReadDir(r.parent)
	require.NoError(r, err)
	assert.Empty(r, left)

	processes, err := filepath.Glob("/proc/[0-9]*/cmdline")
	require.NoError(r, err)
	for _, file := range processes {
		line, _ := os.ReadFile(file) // a process may have ended
		assert.NotContains(r, string(line), r.parent+"/")
	}
}

// edit stands for a difference between what lastwrite has read and what the server or the machine has.
func (r rehearsal) edit(from, to string) {
	text, err := os.ReadFile(r.script)
	require.NoError(r, err)
	require.Contains(r, string(text), from)
	require.NoError(r, os.WriteFile(r.script, []byte(strings.Replace(string(text), from, to, 1)), 0o600))
}

func TestRehearsalsPass(t *testing.T) {
	for name, says := range map[string]string{
		"restore-to-an-earlier-point":               "replay 15 transactions",
		"almost-half-of-all-rows-gone":              "the same number of rows in each",
		"dump-sets-the-start-position":              "load the dump",
		"line-break-in-the-name-of-a-table":         "replay the logs",
		"dumps-of-each-database-cannot-be-restored": "load the databases",
	} {
		t.Run(name, func(t *testing.T) { newRehearsal(t, name).expect(0, says) })
	}
}

func TestRehearsalsFailAndRefuse(t *testing.T) {
	for name, tt := range map[string]struct {
		from, to string
		status   int
		says     string
	}{
		"other rows":        {"HAVING COUNT(*) <> ", "HAVING COUNT(*) + 1 <> ", 1, "FAILED: the restored tables differ"},
		"refused SQL":       {"SET sql_safe_updates = 0;", "SET no_such_variable = 0;", 1, "Unknown system variable"},
		"a missing program": {"\nprograms=", "\nprograms=no-such-program; : ", 4, "no-such-program is not installed"},
		"an older release":  {"\nrelease=", "\nrelease=99.1; : ", 4, "needs MariaDB 99.1"},
		"too little space":  {"\nneeded_kib=", "\nneeded_kib=9999999", 4, "of free space"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRehearsal(t, "dump-sets-the-start-position")
			r.edit(tt.from, tt.to)
			r.expect(tt.status, tt.says)
		})
	}
}

func TestSignalEndsARehearsal(t *testing.T) {
	r := newRehearsal(t, "almost-half-of-all-rows-gone")
	for _, after := range []string{"prepare the copy", "start the server"} {
		run := r.command()
		out, err := run.StdoutPipe()
		require.NoError(t, err)
		require.NoError(t, run.Start())

		for lines := bufio.NewScanner(out); lines.Scan(); {
			if strings.Contains(lines.Text(), after) {
				require.NoError(t, run.Process.Signal(syscall.SIGTERM))
			}
		}
		require.Error(t, run.Wait())
		r.assertNothingIsLeft()
	}
}
