package servers

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// TestGaleraBackups backs a node up under load, and compares what the backups
// say, raw and prepared, with what the server recovers from them.
func TestGaleraBackups(t *testing.T) {
	server := realserver.Available(t)
	if !server.CanBackUp() {
		t.Skip("install the Debian package mariadb-backup")
	}
	for name, options := range map[string]realserver.Options{
		"plain":     {UndoTablespaces: 3},
		"encrypted": {Encrypted: true, Binlog: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			options.Settings = map[string]string{"innodb_log_file_size": "48M"} // the tool has to keep up with the load
			c := server.NewCluster(t, 1, options)
			n := c.Nodes[0]
			require.NoError(t, c.Start(ctx))
			for round := range max(1, *crashes) {
				backup := filepath.Join(filepath.Dir(n.Home), fmt.Sprintf("backup%d", round))
				load := galeraWrites(t, c, 100)
				err := n.Backup(ctx, backup)
				load.Stop()
				require.NoError(t, err)
				raw := readGalera(t, "backup="+backup).node(t, "backup").facts.RecoveredPosition
				require.NoError(t, n.Prepare(ctx, backup))
				prepared := readGalera(t, "backup="+backup).node(t, "backup").facts.RecoveredPosition
				want, _, err := n.Recover(ctx, filepath.Join(backup, "data"))
				require.NoError(t, err)
				assert.Equal(t, want.String(), raw, "backup %d", round)
				assert.Equal(t, want.String(), prepared, "backup %d, prepared", round)
				require.NoError(t, os.RemoveAll(backup))
			}
		})
	}
}
