package source

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/filememo"
)

func TestAChangedFileLosesItsMemo(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "a"), []byte("old"))
	tree, err := Open(t.Context(), dir, Options{})
	require.NoError(t, err)
	defer tree.Close()
	memo := func() *int {
		f, err := tree.FS().Open("a")
		require.NoError(t, err)
		defer f.Close()
		return filememo.Of[int](f)
	}

	assert.Nil(t, memo())
	tree.KeepMemos()
	*memo() = 7
	assert.Equal(t, 7, *memo())
	write(t, filepath.Join(dir, "a"), []byte("longer"))
	assert.Zero(t, *memo())
}
