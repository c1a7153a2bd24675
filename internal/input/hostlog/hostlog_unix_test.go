//go:build unix

package hostlog

import (
	"io/fs"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestMachineFollowsLinksWithinTheMachine(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.Mkdir(root+"/volume", 0o700))
	require.NoError(t, os.WriteFile(root+"/volume/error.log", []byte("text"), 0o600))
	for link, target := range map[string]string{"absolute": "/volume", "upward": "../../absolute", "loop": "/loop"} {
		require.NoError(t, os.Symlink(target, root+"/"+link))
	}
	for _, dir := range []string{"/absolute", "/upward"} {
		text, err := fs.ReadFile(Machine(root), dir[1:]+"/error.log")
		require.NoError(t, err)
		assert.Equal(t, "text", string(text))
	}
	_, err := fs.ReadFile(Machine(root), "loop/error.log")
	assert.Error(t, err)
}
