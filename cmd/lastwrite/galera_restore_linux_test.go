package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/report"
)

// TestRestoreIsGuarded types the file commands of a backup restore. They change nothing if a
// newer backup has replaced the analyzed one, and never overwrite the state of a server that has run.
func TestRestoreIsGuarded(t *testing.T) {
	fixtures.Program(t, "mariadb-backup")
	fixtures.Program(t, "zstd")
	dir := t.TempDir()
	sh := func(line string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", "chown() { :; }; "+strings.ReplaceAll(line, "/var/lib/mysql", dir+"/live"))
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	must := func(line string) string {
		out, err := sh(line)
		require.NoError(t, err, "%s\n%s", line, out)
		return out
	}
	archive, err := filepath.Abs("../../fixtures/sample/raw-backup.tar.zst")
	require.NoError(t, err)
	require.NoError(t, os.Symlink(archive, filepath.Join(dir, "archive")))
	must("mkdir backup live && echo old >live/ibdata1 && tar --zstd -C backup -xf archive")
	checkpoints := strings.TrimSpace(must(`find "$PWD" -name xtrabackup_checkpoints`))
	_, out, errs := runCommand(t, "analyze", "-o", "json", filepath.Dir(checkpoints))
	var doc report.Document
	require.NoError(t, json.Unmarshal(out, &doc), "%s", errs)
	var edits []string
	for _, c := range doc.Clusters[0].Plans[0].Commands {
		if strings.Contains(c.Run, "STOP") {
			edits = append(edits, c.Run)
		}
	}
	require.Len(t, edits, 4, "prepare, rename, copy and write")
	assertRefused := func(lines []string) {
		const tree = "find . -printf '%p %s %T@\n' | sort"
		before := must(tree)
		for _, line := range lines {
			out, err := sh(line)
			require.Error(t, err, line)
			assert.Contains(t, out, "STOP: analyze again")
		}
		assert.Equal(t, before, must(tree))
	}

	must("cp " + checkpoints + " analyzed && sed -i 's/^to_lsn.*/&0/' " + checkpoints)
	assertRefused(edits)
	must("cp analyzed " + checkpoints)
	for _, line := range edits {
		must(line)
	}
	must("grep -qw 'seqno: *2382' live/grastate.dat && sed -i s/2382/6300/ live/grastate.dat")
	assertRefused(edits[2:])
}
