package backups

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A server without a checkpoint gives all its backups one LSN, so the increments of an expired chain fit too.
func TestIncrementsOfAQuietServerFindTheirFullBackup(t *testing.T) {
	dir := t.TempDir()
	for i, name := range []string{"2026-03-01_inkr", "2026-03-02_inkr", "2026-03-03_voll", "2026-03-04_inkr", "2026-03-05_inkr"} {
		kind, from := "incremental", 4000
		if i == 2 {
			kind, from = "full-backuped", 0
		}
		require.NoError(t, os.Mkdir(filepath.Join(dir, name), 0o755))
		record := fmt.Appendf(nil, "backup_type = %s\nfrom_lsn = %d\nto_lsn = 4000\nlast_lsn = %d\n", kind, from, 5000+i)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name, "xtrabackup_checkpoints"), record, 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name, "xtrabackup_logfile"), nil, 0o600))
	}

	list, err := pathlist.Open(t.Context(), []pathlist.Path{{Path: dir}}, pathlist.Options{})
	require.NoError(t, err)
	defer list.Close()
	f := NewFolder(t.Context(), list, Options{})

	var link func(*Backup) bool
	link = func(b *Backup) bool {
		f.Link(t.Context(), b, link)
		return b.Chain() != nil
	}
	f.Walk(t.Context(), func(*pathlist.Entry, string) bool { return false }, link)

	require.Len(t, f.Backups, 5)
	names := lists.Map(f.NewestFirst()[0].Chain(), func(b *Backup) string { return b.Name })
	assert.Equal(t, []string{"2026-03-03_voll", "2026-03-04_inkr", "2026-03-05_inkr"}, names)
}
