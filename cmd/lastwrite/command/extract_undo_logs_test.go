package command_test

import (
	"encoding/json"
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
	_, list := f.run(nil, "transactions", f.dir)
	positions := regexp.MustCompile(`(?m)^--until (binlog.000002:\d+) .* inserted`).FindStringSubmatch(list)
	require.NotNil(t, positions, list)
	input := f.dir
	undo := func(from string) (status int, output, dir string) {
		dir = filepath.Join(t.TempDir(), "undo")
		status, output = f.run(nil, "undo", input, "--from", from, "--to", from, "--out", dir)
		return status, output, dir
	}

	status, output, dir := undo(positions[1])
	assert.Zero(t, status, output)
	var manifest struct{ Staged struct{ Tables []string } }
	text, err := os.ReadFile(filepath.Join(dir, "MANIFEST.json"))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &manifest))
	assert.Equal(t, []string{"shop.items"}, manifest.Staged.Tables)
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	require.NoError(t, err)
	assert.Len(t, files, 4, "nothing is left of the undo from row events")

	input = f.path("binlogs")
	status, output, dir = undo(positions[1])
	assert.Equal(t, 1, status, "without the definitions, a delete may cascade:\n%s", output)
	assert.Contains(t, output, positions[1])
	assert.NotContains(t, output, "seqno")
	assert.Contains(t, output, "lastwrite undo BACKUP ")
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

func TestAListWithoutLogsDoesNotAccuseTheIncrements(t *testing.T) {
	f := unpackFolder(t)
	require.NoError(t, os.RemoveAll(f.path("binlogs")))

	status, output := f.run(nil, "transactions", f.dir)
	assert.Equal(t, 4, status, output)
	assert.Contains(t, output, "no binary log")
	assert.NotContains(t, output, "was not read")
}
