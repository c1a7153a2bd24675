//go:build unix

package mockhosts

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// program replaces a program of the mocked hosts.
func (h *scriptHost) program(name, text string) {
	require.NoError(h, os.WriteFile(filepath.Join(h.dir, "bin", name), []byte(galeraHost+text+"\n"), 0o700))
}

func needsProc(t *testing.T) {
	if _, err := os.Stat("/proc/self/fd"); err != nil {
		t.Skip("the script finds processes in /proc")
	}
}

// TestOrphanedCommandEndsFirst kills the script while a command goes on. That command writes
// only when the next run sleeps, so a run that does not wait would restore the file too early.
func TestOrphanedCommandEndsFirst(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	needsProc(t)
	text, nodes := deadScript(t)
	for name, next := range map[string]struct {
		status int
		args   []string
	}{
		"resumed": {5, []string{"--yes", "--after", "1"}},
		"undone":  {0, []string{"undo"}},
	} {
		t.Run(name, func(t *testing.T) {
			withScript(t, text, nodes, func(host func(string) *scriptHost) {
				one := host("node1")
				before := one.files()
				one.program("sleep", `: >"$HOST/awaited"`)
				one.program("chown", `[ -n "$KILL" ] || exit 0
rm -f "$HOST/awaited"
kill -9 $(cat "$KEEP"/*/*/busy/process)
until [ -e "$HOST/awaited" ] || [ ! -d "$HOST" ]; do command -p sleep 0.05; done
echo late >>"$DATA/grastate.dat"
: >"$HOST/ended"`)
				one.env = []string{"KILL=yes"}
				one.run(-1, "--yes", "--after", "1")
				one.env = nil
				assert.Contains(t, one.run(next.status, next.args...), "(chown)")
				assert.FileExists(t, filepath.Join(one.root(), "ended"))
				assert.NotContains(t, one.files()[one.data+"/grastate.dat"], "late")
				one.run(0, "undo")
				assert.Equal(t, before, one.files())
			})
		})
	}
}

// TestServerDoesNotKeepTheLock: a process that a start leaves behind is not waited for.
func TestServerDoesNotKeepTheLock(t *testing.T) {
	t.Parallel()
	needsProc(t)
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		two := host("node2")
		two.program("galera_new_cluster", `ls -l /proc/$$/fd >"$HOST/inherited"; `+hostPrograms()["galera_new_cluster"])
		two.run(0, "--yes", "--after", "2")
		inherited, err := os.ReadFile(filepath.Join(two.root(), "inherited"))
		require.NoError(t, err)
		assert.Contains(t, string(inherited), "/output")
		assert.NotContains(t, string(inherited), "/busy/")
	})
}

// TestNoTaskBesideARun calls undo and cleanup while a command of the same script edits a file.
func TestNoTaskBesideARun(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	for _, task := range []string{"undo", "cleanup"} {
		t.Run(task, func(t *testing.T) {
			withScript(t, text, nodes, func(host func(string) *scriptHost) {
				one := host("node1")
				one.program("chown", `sh "$HOST/../../recover.sh" --keep "$KEEP" --yes `+task+` >"$HOST/second" 2>&1; true`)
				one.run(5, "--yes", "--after", "1")
				second, err := os.ReadFile(filepath.Join(one.root(), "second"))
				require.NoError(t, err)
				assert.Contains(t, string(second), "already running on this host")
				assert.Contains(t, one.files()[one.data+"/grastate.dat"], "seqno:   681")
			})
		})
	}
}

// TestOpenFilesBehindALink: /proc shows the paths of open files with all links resolved.
func TestOpenFilesBehindALink(t *testing.T) {
	t.Parallel()
	needsProc(t)
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		one := host("node1")
		moved := filepath.Join(one.dir, "disk")
		require.NoError(t, os.Rename(one.data, moved))
		require.NoError(t, os.Symlink(moved, one.data))
		one.holdOpen(filepath.Join(moved, "ibdata1"))
		assert.Contains(t, one.run(1, "--yes", "--after", "1"), "still use")
		assert.NoFileExists(t, filepath.Join(moved, "grastate.dat"))
	})
}
