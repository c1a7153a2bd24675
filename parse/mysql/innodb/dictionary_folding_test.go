package innodb

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

func TestReadFolding(t *testing.T) {
	c := fixtures.Field(t, "galera", "pxc-stale-clean-versus-crashed")
	in, err := os.Open(filepath.Join(c.Nodes[0].Path, "mysql.ibd"))
	require.NoError(t, err)
	defer in.Close()
	info, err := in.Stat()
	require.NoError(t, err)
	made, ok, err := ReadFolding(File{Name: "mysql.ibd", At: in, Size: info.Size()})
	require.NoError(t, err)
	assert.True(t, ok)
	assert.Zero(t, made)

	_, ok, err = ReadFolding(ofMySQL(t, "ibdata1"))
	require.NoError(t, err)
	assert.False(t, ok)
}
