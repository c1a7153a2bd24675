package command_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// An xtraBackup imitates what XtraBackup 8 writes, from the files of a crashed MySQL.
type xtraBackup struct {
	folder
	checkpoint, end uint64
}

func imitateXtraBackup(t *testing.T) xtraBackup {
	const header, block, offFirstLSN, offCreator = 2048, 512, 8, 16
	x := xtraBackup{folder: folder{t, t.TempDir()}}
	fixtures.CopyTo(t, x.path("full"), fixtures.Field(t, "galera", "pxc-all-killed-newest-in-redo").Node(t, "n1").Data)
	older := x.read("full/#innodb_redo/#ib_redo73")
	newer := x.read("full/#innodb_redo/#ib_redo74")
	files := []innodb.File{{Name: "a", At: bytes.NewReader(older), Size: int64(len(older))}, {Name: "b", At: bytes.NewReader(newer), Size: int64(len(newer))}}
	log, _, _, err := innodb.ReadLog(t.Context(), files, func([]byte) {})
	require.NoError(t, err)
	x.checkpoint = log.Checkpoint
	x.end = log.End
	first := binary.BigEndian.Uint64(older[offFirstLSN:])
	copied := slices.Concat(older[:header], slices.Concat(older[header:], newer[header:])[x.checkpoint/block*block-first:(x.end/block+1)*block-first])
	copy(copied[offCreator:], "xtrabkup 261228  5:00:00")
	binary.BigEndian.PutUint64(copied[block+8:], x.checkpoint)
	x.remove("full/#innodb_redo", "full/#innodb_temp", "full/#ib_16384_0.dblwr", "full/#ib_16384_1.dblwr", "full/auto.cnf", "full/grastate.dat", "full/ibtmp1")
	x.write("full/xtrabackup_logfile", copied)
	x.writeRecord("full", "full-backuped", 0)
	return x
}

func (x xtraBackup) writeRecord(dir, kind string, from uint64) {
	x.write(dir+"/backup-my.cnf", []byte("[mysqld]\ninnodb_data_file_path=ibdata1:12M:autoextend\ninnodb_page_size=16384\nmaster_key_id=0\n"))
	x.write(dir+"/xtrabackup_info", []byte("uuid = "+dir+"\nserver_version = 8.4.3\nend_time = 2026-12-28 05:00:00\n"))
	x.write(dir+"/xtrabackup_checkpoints", fmt.Appendf(nil, "backup_type = %s\nfrom_lsn = %d\nto_lsn = %d\nlast_lsn = %d\n", kind, from, x.checkpoint, x.end))
}

// addIncrement writes one with the pages from the checkpoint on.
func (x xtraBackup) addIncrement() {
	const pageSize = 16 << 10
	for _, name := range []string{"ibdata1", "mysql.ibd", "undo_001", "undo_002", "t/a.ibd"} {
		content := x.read("full/" + name)
		list := []byte("XTRA")
		var pages []byte
		for page := range slices.Chunk(content, pageSize) {
			if h, _ := innodb.ParseHeader(page); h.LSN >= x.checkpoint {
				list = binary.BigEndian.AppendUint32(list, h.Number)
				pages = append(pages, page...)
			}
		}
		space, _ := innodb.ReadSpace(content)
		x.write("inc/"+name+".delta", slices.Concat(list, bytes.Repeat([]byte{0xff}, pageSize-len(list)), pages))
		x.write("inc/"+name+".meta", fmt.Appendf(nil, "page_size = %d\nzip_size = 0\nspace_id = %d\nspace_flags = %d\n", pageSize, space.ID, space.Flags))
	}
	x.write("inc/mysql/general_log.CSV", nil)
	x.write("inc/xtrabackup_logfile", x.read("full/xtrabackup_logfile"))
	x.writeRecord("inc", "incremental", x.checkpoint)
}

func TestVerifyXtraBackup(t *testing.T) {
	fixtures.FullTier(t)
	original := imitateXtraBackup(t)
	for name, tt := range map[string]struct {
		change func(xtraBackup)
		status int
		has    string
	}{
		"as written": {func(xtraBackup) {}, 0, "the redo log was not applied"},
		"streamed":   {func(x xtraBackup) { x.write("full.xb", x.stream("full")) }, 0, "160"},
		"increment":  {xtraBackup.addIncrement, 0, "incremental"},
		"prepared":   {func(x xtraBackup) { x.writeRecord("full", "full-prepared", 0); x.write("full/ibtmp1", nil) }, 0, "good"},
		"with keys": {func(x xtraBackup) {
			x.write("full/backup-my.cnf", append(x.read("full/backup-my.cnf"), "master_key_id=1\n"...))
		}, 0, "key file"},
		"renamed under a reduced lock": {func(x xtraBackup) {
			space, _ := innodb.ReadSpace(x.read("full/t/a.ibd"))
			require.NoError(x.t, os.Rename(x.path("full/t/a.ibd"), x.path("full/t/old.ibd")))
			x.write(fmt.Sprintf("full/t/%d.ren", space.ID), []byte("1\n./t/a.ibd"))
		}, 0, "good"},
		"no log":       {func(x xtraBackup) { x.remove("full/xtrabackup_logfile") }, 1, "xtrabackup_logfile"},
		"damaged log":  {func(x xtraBackup) { x.flip("full/xtrabackup_logfile", 2700) }, 1, "last_lsn"},
		"damaged page": {func(x xtraBackup) { x.flip("full/t/a.ibd", 3<<14+500) }, 1, "a.ibd"},
		"no table":     {func(x xtraBackup) { x.remove("full/t/a.ibd") }, 1, "a.ibd"},
		"no base":      {func(x xtraBackup) { x.addIncrement(); x.remove("full") }, 1, "base is missing"},
	} {
		t.Run(name, func(t *testing.T) {
			x := original
			x.folder = original.link(t)
			tt.change(x)
			status, output := x.run(nil, "verify", "--deep", "--max-age", "26h", x.dir)
			assert.Equal(t, tt.status, status, output)
			assert.Contains(t, output, tt.has)
		})
	}
}
