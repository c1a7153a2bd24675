package command_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestUndoFromLogs of the backup trial runs such scripts.
func TestUndoFromAFolderOfLogs(t *testing.T) {
	f := unpackFolder(t)
	_, list := f.run(nil, "extract", f.dir, "--list")
	positions := regexp.MustCompile(`(?m)^--until (binlog.000002:\d+) .* inserted`).FindStringSubmatch(list)
	require.NotNil(t, positions, list)
	undo := func(from string) (status int, output, dir string) {
		dir = filepath.Join(t.TempDir(), "undo")
		status, output = f.run(nil, "extract", f.dir, "--undo", "--from", from, "--to", from, "--out", dir)
		return status, output, dir
	}

	status, output, dir := undo(positions[1])
	assert.Equal(t, 1, status, "without the definitions, a delete may cascade:\n%s", output)
	assert.Contains(t, output, positions[1])
	assert.NotContains(t, output, "seqno")
	assert.FileExists(t, filepath.Join(dir, "withheld.sql"))
	assert.NoFileExists(t, filepath.Join(dir, "events.tmp"))

	for _, wrong := range []string{"binlog.000002:5", "binlog.000099:4"} {
		status, output, dir = undo(wrong)
		assert.Greater(t, status, 1, output)
		assert.NoDirExists(t, dir)
	}

	logs, err := filepath.Glob(f.path("binlogs/binlog.000003*"))
	require.NoError(t, err)
	require.NoError(t, os.Remove(logs[0]))
	_, output, _ = undo(positions[1])
	assert.Contains(t, output, "later gap")
}
