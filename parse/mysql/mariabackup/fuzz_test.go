package mariabackup_test

import (
	"io"
	"io/fs"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// sampleChain returns the files at the top of a full backup and of its increment, and one table. ibdata1 is left empty.
func sampleChain(f *testing.F) fstest.MapFS {
	tree, err := source.Open(f.Context(), "../../../fixtures/sample/backup-folder.tar.zst", source.Options{})
	require.NoError(f, err)
	defer tree.Close()
	files := fstest.MapFS{"full/ibdata1": {}}
	for _, pattern := range []string{"[abx]*", "ib_logfile0", "shop/orders.ibd*"} {
		names, err := fs.Glob(tree.FS(), "backup/*/"+pattern)
		require.NoError(f, err)
		for _, name := range names {
			if short := strings.TrimPrefix(name, "backup/"); strings.HasPrefix(short, "full/") || strings.HasPrefix(short, "inc1/") {
				content, err := fs.ReadFile(tree.FS(), name)
				require.NoError(f, err)
				files[short] = &fstest.MapFile{Data: content}
			}
		}
	}
	return files
}

// FuzzChain replaces one file of a chain, and reads the records, the defects and the assembled table.
func FuzzChain(f *testing.F) {
	chain := sampleChain(f)
	names := []string{
		"inc1/xtrabackup_checkpoints", "inc1/xtrabackup_info", "inc1/xtrabackup_binlog_info", "inc1/backup-my.cnf", "inc1/aria_log_control",
		"inc1/shop/orders.ibd.meta", "inc1/shop/orders.ibd.delta", "full/ib_logfile0", "full/xtrabackup_checkpoints", "inc1/shop/orders.ren",
		"inc1/xtrabackup_slave_info",
	}
	chain["inc1/xtrabackup_slave_info"] = &fstest.MapFile{Data: []byte("SET GLOBAL gtid_slave_pos = '0-1-19';\nCHANGE MASTER TO master_use_gtid = slave_pos;\n")}
	chain["inc1/shop/orders.ren"] = &fstest.MapFile{Data: []byte("shop/orders")}
	for i, name := range names {
		f.Add(uint8(i), chain[name].Data)
	}
	f.Fuzz(func(t *testing.T, which uint8, content []byte) {
		files := maps.Clone(chain)
		files[names[int(which)%len(names)]] = &fstest.MapFile{Data: content}
		var assembly *mariabackup.Assembly
		for _, dir := range []string{"full", "inc1"} {
			backup, err := fs.Sub(files, dir)
			require.NoError(t, err)
			record := mariabackup.ReadRecord(backup)
			for _, d := range append(record.Defects(backup), record.LogDefects(t.Context(), backup, 0)...) {
				assert.NotEmpty(t, d.Text)
			}
			assembly, err = mariabackup.Assemble(t.Context(), backup, record, assembly)
			require.NoError(t, err)
		}
		assembly.CheckDeltas(t.Context(), func(string) bool { return false })
		view := mariabackup.NewView(files, "inc1", assembly)
		if table, err := view.Open("inc1/shop/orders.ibd"); err == nil {
			defer table.Close()
			_, err := io.Copy(io.Discard, io.LimitReader(table, 1<<20))
			assert.NoError(t, err)
		}
	})
}
