package mariabackup_test

import (
	"io/fs"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// The files are from two runs of mariadb-backup 10.11.19, whose --prepare fails. t32 was truncated during the first, so that its
// copy has an empty first page, and was renamed to t81 during the second.
func TestRenamedTableWhoseIDIsOnlyInTheRedoLog(t *testing.T) {
	tree, err := source.Open(t.Context(), "testdata/renamed-new-table.tar.zst", source.Options{})
	require.NoError(t, err)
	defer tree.Close()

	var assembly *mariabackup.Assembly
	for defects, dir := range []string{"1", "2"} {
		backup, err := fs.Sub(tree.FS(), dir)
		require.NoError(t, err)
		assembly, err = mariabackup.Assemble(t.Context(), backup, mariabackup.ReadRecord(backup), assembly)
		require.NoError(t, err)
		require.Len(t, assembly.Defects, defects)
	}
	assert.Equal(t, mariabackup.Unpreparable, assembly.Defects[0].Kind)
	assert.Equal(t, "shop/t81.new", assembly.Defects[0].File)
}
