package handback_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/fixtures"
)

func TestManticoreSidesBecomeSQL(t *testing.T) {
	t.Parallel()
	dir, cached, logged := fixtures.Open(t, "manticore", "split-brain-every-type").Dir, filepath.Join(t.TempDir(), "a"), filepath.Join(t.TempDir(), "b")
	extract(t, 1, dir, "--node", "node3", "--not-in", "node1", "--out", cached)
	assert.Equal(t, read(t, "../../../parse/manticore/searchlog/testdata", "replay.sql"), read(t, cached, "replay.sql"))
	assert.Contains(t, read(t, cached, "summary.txt"), "body", "the field that is not stored")
	assert.NoFileExists(t, filepath.Join(cached, "withheld.sql"))

	extract(t, 0, dir, "--node", "node1", "--not-in", "node3", "--out", logged)
	assert.Contains(t, read(t, logged, "replay.sql"), "/* TID 3 */\nREPLACE INTO posts:writes (`id`, `successor`, `payload`) VALUES (3, 0, '');\n")
}
