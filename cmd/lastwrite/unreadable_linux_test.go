package main

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// unprivileged runs the program in dir as a user who is not root, and returns its output
// with white space folded.
func unprivileged(t *testing.T, dir string, args ...string) (status int, output string) {
	cmd := lastwrite(t, args...)
	cmd.Dir, cmd.Stderr = dir, nil
	if os.Getuid() == 0 {
		const nobody = 65534
		program := filepath.Join(dir, "lastwrite")
		if _, err := os.Stat(program); err != nil {
			content, err := os.ReadFile(cmd.Path)
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(program, content, 0o755))
		}
		cmd.Path, cmd.SysProcAttr = program, &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		status = exit.ExitCode()
	} else {
		require.NoError(t, err)
	}
	return status, strings.Join(strings.Fields(string(out)), " ")
}

// withUnreadable copies a case to DIR/nodes, where everybody may read it but for one path.
func withUnreadable(t *testing.T, family, name, path string) (dir string) {
	dir, err := os.MkdirTemp("", "unreadable")
	require.NoError(t, err)
	unreadable := filepath.Join(dir, "nodes", path)
	t.Cleanup(func() { os.Chmod(unreadable, 0o700); os.RemoveAll(dir) })
	require.NoError(t, os.Rename(fixtures.Copy(t, fixtures.Open(t, family, name).Dir), filepath.Join(dir, "nodes")))
	require.NoError(t, filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error { return errors.Join(err, os.Chmod(name, 0o777)) }))
	if filepath.Base(path) == "lost+found" {
		require.NoError(t, os.Mkdir(unreadable, 0))
	}
	require.NoError(t, os.Chmod(unreadable, 0))
	return dir
}

func TestUnreadableFileLeavesNoWinner(t *testing.T) {
	for _, tt := range []struct{ family, name, path, says string }{
		{"cowsql", "kill9-under-load", "n1/open-1", "Cannot read 1 file of n1 (permission denied)."},
		{"cowsql", "kill9-under-load", "n2", "Cannot read nodes/n2 (permission denied)."},
		{"galera", "tassta-a-lion-disappears", "node2/grastate.dat", "Cannot read 1 file of node2 (permission denied)."},
	} {
		t.Run(tt.family+"/"+tt.path, func(t *testing.T) {
			t.Parallel()
			dir := withUnreadable(t, tt.family, tt.name, tt.path)
			status, _ := unprivileged(t, dir, "bundle", "nodes", "-o", "bundle.tar.zst")
			assert.Equal(t, 4, status)
			for _, input := range []string{"nodes", "bundle.tar.zst"} {
				for _, command := range [][]string{{"analyze"}, {"plan", "-o", "PLAN.json"}, {"plan", "-o", "recover.sh"}} {
					status, out := unprivileged(t, dir, append(command, input)...)
					assert.Equal(t, 4, status, out)
					assert.Contains(t, out, tt.says)
					assert.Contains(t, out, "with sudo")
					assert.NotRegexp(t, "(?i)nothing is lost|--lost|[0-9] +most advanced", out)
				}
			}
			assert.NoFileExists(t, filepath.Join(dir, "PLAN.json"))
			assert.NoFileExists(t, filepath.Join(dir, "recover.sh"))
		})
	}
}

func TestUnreadableLostAndFoundIsIgnored(t *testing.T) {
	_, out := unprivileged(t, withUnreadable(t, "cowsql", "kill9-under-load", "n1/lost+found"), "analyze", "nodes")
	assert.Contains(t, out, "Nothing is lost.")
}

func TestUnneededFilesWithholdNoPlan(t *testing.T) {
	for _, file := range []string{"notes.txt", "error.log.1", "error.log", "import.fifo", "mysqld.err"} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			dir := withUnreadable(t, "galera", "all-killed-under-load", "node1/lost+found")
			name := filepath.Join(dir, "nodes", "node1", file)
			if file == "import.fifo" || file == "mysqld.err" {
				require.NoError(t, syscall.Mkfifo(name, 0o666))
			} else {
				require.NoError(t, errors.Join(os.WriteFile(name, []byte("text\n"), 0), os.Chmod(name, 0)))
			}

			for _, command := range [][]string{
				{"bundle", "nodes", "-o", "bundle.tar.zst"}, {"plan", "nodes", "-o", "a.sh"}, {"plan", "bundle.tar.zst", "-o", "b.sh"}, {"verify", "nodes"},
			} {
				status, out := unprivileged(t, dir, command...)
				assert.Equal(t, 0, status, "%s: %s", command, out)
			}
			_, out := unprivileged(t, dir, "analyze", "-v", "nodes")
			assert.Regexp(t, "node1 seqno 949 most advanced", out)
			if file != "notes.txt" { // which no reader opens
				assert.Contains(t, out, "node1/"+file+":")
			}
		})
	}
}
