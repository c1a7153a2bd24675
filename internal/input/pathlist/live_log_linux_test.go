package pathlist

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

func TestTheSegmentsOfARunningServerStayReadable(t *testing.T) {
	for _, isRunning := range []bool{true, false} {
		dir := t.TempDir()
		segment := filepath.Join(dir, "open-1")
		require.NoError(t, os.WriteFile(segment, make([]byte, 64), 0o600))
		tree, err := source.Open(t.Context(), dir, source.Options{LiveOK: true})
		require.NoError(t, err)
		in := FromTree(tree)
		t.Cleanup(in.close)
		in.options = Options{Container: &collect.Container{Running: isRunning}}

		require.NoError(t, in.Found([]string{"."}))
		require.NoError(t, os.Remove(segment))
		_, err = fs.ReadFile(in.FS(), "open-1")
		assert.Equal(t, isRunning, err == nil)
	}
}
