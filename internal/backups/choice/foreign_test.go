package choice

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

func (f testFolder) verdicts() []string {
	return lists.Map(f.choose(All, false).Verification.Nodes, func(n verify.Node) string { return n.Verdict })
}

// writeExport writes an archive with one directory of its name, which has some files.
func (f testFolder) writeExport(name string, day int, files ...string) {
	var archive bytes.Buffer
	compressor := gzip.NewWriter(&archive)
	w := tar.NewWriter(compressor)
	require.NoError(f.t, w.WriteHeader(&tar.Header{Name: name + "/", Typeflag: tar.TypeDir, Mode: 0o755, ModTime: night(day)}))
	for _, file := range files {
		require.NoError(f.t, w.WriteHeader(&tar.Header{Name: name + "/" + file, Mode: 0o644, ModTime: night(day)}))
	}
	require.NoError(f.t, w.Close())
	require.NoError(f.t, compressor.Close())
	f.write(name+".tar.gz", night(day), archive.String())
}

func TestEmptyExportsOfMicroK8s(t *testing.T) {
	named := testFolder{t, t.TempDir()}
	named.writeExport("k8s-2026-03-01", 1, "0.key", "0.data")
	named.writeExport("k8s-2026-03-02", 2)
	assert.Equal(t, []string{report.BackupBad, report.BackupUnchecked}, named.verdicts())

	alone := testFolder{t, t.TempDir()}
	alone.writeExport("backup-2026-03-02-02-00-00", 2)
	assert.Equal(t, []string{report.BackupBad}, alone.verdicts())
}

func TestUnfinishedDumpOfMySQLShell(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.write("export/@.json", night(1), "{}")
	f.write("export/@.sql", night(1), "")
	assert.Equal(t, []string{report.BackupBad}, f.verdicts())
	assert.Equal(t, []string{report.BackupBad}, testFolder{t, filepath.Join(f.dir, "export")}.verdicts())
}

func TestDumpsOfIncus(t *testing.T) {
	const start = "PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\nCREATE TABLE schema (id INTEGER, version INTEGER NOT NULL, updated_at DATETIME);\n" +
		"INSERT INTO schema VALUES(1,73,0);\n"
	f := testFolder{t, t.TempDir()}
	f.write("global-2026-03-01.sql", night(1), start+"COMMIT;\n")
	f.write("global-2026-03-02.sql", night(2), start)
	f.write("global-2026-03-03.sql", night(3), "")
	assert.Equal(t, []string{report.BackupBad, report.BackupBad, report.BackupGood}, f.verdicts())

	for _, in := range f.choose(ForRecovery, false).Inputs {
		assert.Nil(t, in.BackupSet, "no server of MariaDB can load it")
	}
}
