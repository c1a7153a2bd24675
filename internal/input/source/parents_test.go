package source

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestReadMoreDirectoriesThanStayOpen(t *testing.T) {
	root := t.TempDir()
	var names []string
	for i := range 5 * maxParents {
		name := fmt.Sprintf("db%d/table", i)
		require.NoError(t, os.Mkdir(filepath.Join(root, filepath.Dir(name)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(name), 0o600))
		names = append(names, name)
	}
	tree, err := Open(t.Context(), root, Options{})
	require.NoError(t, err)
	defer tree.Close()

	var readers sync.WaitGroup
	for reader := range 4 {
		readers.Go(func() {
			for i := range 10 * len(names) {
				name := names[i*(2*reader+1)%len(names)]
				content, err := fs.ReadFile(tree.FS(), name)
				assert.NoError(t, err)
				assert.Equal(t, name, string(content))
			}
		})
	}
	readers.Wait()

	assert.Empty(t, tree.Strangers())
	assert.LessOrEqual(t, len(tree.store.(*directory).parents.open), maxParents)
}

func TestLiveTreeNoticesARenameAfterItsScan(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(root, "open-1"), nil, 0o600))
	tree, err := Open(t.Context(), root, Options{LiveOK: true})
	require.NoError(t, err)
	defer tree.Close()
	_, err = tree.Scan(t.Context(), nil, nil)
	require.NoError(t, err)

	require.NoError(t, os.Rename(filepath.Join(root, "open-1"), filepath.Join(root, "closed")))
	_, err = fs.Stat(tree.FS(), "open-1")
	assert.ErrorIs(t, err, fs.ErrNotExist)
}
