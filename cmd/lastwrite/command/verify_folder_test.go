package command_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/report"
)

// copyRawBackup unpacks the sample backup into a new directory.
func copyRawBackup(t *testing.T) string {
	t.Helper()
	tree, err := source.Open(t.Context(), rawBackup, source.Options{})
	require.NoError(t, err)
	defer tree.Close()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, tree.FS()))
	return filepath.Join(dir, "raw")
}

func verifyJSON(t *testing.T, args ...string) (status int, v verify.Result) {
	t.Helper()
	status, stdout, stderr := raftRun(t, nil, append([]string{"verify", "-o", "json"}, args...)...)
	require.NoError(t, json.Unmarshal([]byte(stdout), &v), stderr)
	return status, v
}

func TestVerifyComparesBackupWithItsRecord(t *testing.T) {
	fixtures.FullTier(t)
	for file, size := range map[string]int64{"ib_logfile0": 500_000, "xtrabackup_checkpoints": 0, "xtrabackup_info": 0, "backup-my.cnf": 70, "aria_log.00000001": 0} {
		dir := copyRawBackup(t)
		require.NoError(t, os.Truncate(filepath.Join(dir, file), size))
		status, v := verifyJSON(t, dir)
		assert.Equal(t, 1, status, file)
		require.Len(t, v.Nodes, 1)
		assert.Contains(t, v.Nodes[0].How, file)
	}
}

func TestVerifyIgnoresMacMetadata(t *testing.T) {
	dir := copyRawBackup(t)
	for _, name := range []string{"._ibdata1", "t/._a.frm", "t/._a.ibd"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte("\x00\x05\x16\x07"), 0o600))
	}
	status, v := verifyJSON(t, "--deep", dir)
	assert.Equal(t, 0, status, "%+v", v.Nodes)
}

func TestFolderOfNightlyBackups(t *testing.T) {
	fixtures.FullTier(t)
	archive, err := os.ReadFile(rawBackup)
	require.NoError(t, err)
	const dump = "-- MariaDB dump 10.19\n-- Host: localhost\n-- Server version\t10.11.19\nUSE `shop`;\n"
	folder := t.TempDir()
	for name, content := range map[string]string{
		"db-20260101.tar.zst": string(archive), "db-20260102.tar.zst": string(archive), "db-20260103.tar.zst": "",
		"cut.sql": dump, "whole.sql": dump + "-- Dump completed on 2026-01-01  2:00:00\n", "README": "nightly\n",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(folder, name), []byte(content), 0o600))
	}
	status, v := verifyJSON(t, folder)
	assert.Equal(t, 1, status)
	verdicts := map[string]string{}
	for _, b := range v.Backups.Entries {
		verdicts[b.Name] = b.Verdict
	}
	assert.Equal(t, map[string]string{"db-20260101": "good", "db-20260102": "good", "db-20260103": "bad", "cut": "bad", "whole": "good"}, verdicts)
	assert.Equal(t, []string{"README"}, v.Backups.Ignored)
	assert.Equal(t, "db-20260102", v.Backups.Newest.Backup)

	_, stdout, stderr := raftRun(t, nil, "analyze", "-o", "json", folder)
	var doc report.Document
	require.NoError(t, json.Unmarshal([]byte(stdout), &doc), stderr)
	require.Len(t, doc.Clusters[0].Nodes, 1, "the nights are no hosts")
	steps := ""
	for _, c := range doc.Clusters[0].Answer.Now {
		steps += c.Run + "\n"
	}
	assert.Regexp(t, `(?s)db-20260102.tar.zst \| zstd -dc \| tar.*--prepare.*systemctl stop`, steps)

	_, page, _ := raftRun(t, nil, "verify", "-o", "html", folder)
	assert.Equal(t, 3, strings.Count(page, `<rect class="backup-good"`))
}

func TestVerifyDoesNotCheckSphinx(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.write("sphinx/sphinx.conf", []byte("searchd\n{\n\tlisten = 9312\n}\n"))
	for _, extension := range []string{"sph", "spa", "spd", "spe", "spi", "spk", "spm", "spp", "sps"} {
		f.write("sphinx/data/posts."+extension, []byte("SPHX\x2a\x00\x00\x00"))
	}
	status, v := verifyJSON(t, f.path("sphinx"))
	assert.Equal(t, 4, status)
	require.Len(t, v.Nodes, 1)
	assert.Equal(t, report.BackupUnchecked, v.Nodes[0].Verdict)
}

func TestCopiesInArchivesOutlastTheSearchForABase(t *testing.T) {
	fixtures.FullTier(t)
	f := folder{t, t.TempDir()}
	f.adopt(unpackFolder(t).path("inc2"), "increment-2026-12-28")
	copies := folder{t, "../../../fixtures/harms/cowsql/monday-and-friday"}.read("nodes.tar.zst")
	f.writeOn(1, "a.tar.zst", string(copies))
	f.writeOn(1, "b.tar.zst", string(copies))

	status, output := f.run(nil, "verify", f.dir)
	assert.Equal(t, 1, status, output)
	assert.Regexp(t, `good +a/monday`, output)
	assert.Regexp(t, `good +b/monday`, output)
}
