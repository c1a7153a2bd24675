package command_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

func TestStandaloneServerAndItsBackupAreNoCluster(t *testing.T) {
	server := realserver.Available(t)
	if !server.CanBackUp() {
		t.Skip("needs mariadb-backup")
	}
	node := server.NewCluster(t, 1, realserver.Options{}).Nodes[0]
	require.NoError(t, node.StartAlone(t.Context()))
	create := func(database string) {
		_, err := node.SQL(t.Context(), "CREATE DATABASE "+database+"; CREATE TABLE "+database+".t (id INT PRIMARY KEY);")
		require.NoError(t, err)
	}

	create("shop")
	home := filepath.Join(node.Home, "full")
	require.NoError(t, node.Backup(t.Context(), home))
	create("payroll")
	require.NoError(t, node.Stop(t.Context()))
	f, paths := folder{t: t}, []string{"full=" + filepath.Join(home, "data"), "db=" + node.Dir}

	restore := f.onlyCluster(append(paths, "--choose", "full")...)
	require.NotNil(t, restore.Plans[0].Restore)
	assert.Equal(t, []string{"payroll"}, restore.Plans[0].Restore.Removes)

	unasked := f.onlyCluster(filepath.Join(home, "data"), node.Dir)
	require.Len(t, unasked.Nodes, 1)
	assert.Equal(t, node.Dir, unasked.Nodes[0].Path)
}
