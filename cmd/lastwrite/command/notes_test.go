package command

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
)

// What repair wrote can be a terabyte, which is read once more: an interrupt
// does not wait for that.
func TestManifestIsInterrupted(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "data"), []byte("x"), 0o600))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	assert.ErrorIs(t, writeManifest(ctx, dir, nil), context.Canceled)
	assert.NoFileExists(t, filepath.Join(dir, repaired.ManifestName))
	require.NoError(t, writeManifest(t.Context(), dir, nil))
	assert.FileExists(t, filepath.Join(dir, repaired.ManifestName))
}

func TestCommandsNameTheRealPath(t *testing.T) {
	assert.Equal(t, "cp -a /srv/new/n1 /var/lib/mysql", answer.WithOutputPath("cp -a OUT/n1 /var/lib/mysql", "/srv/new"))
	assert.Equal(t, "cp -a 'new/a b' /var/lib/mysqlOUT/x", answer.WithOutputPath("cp -a 'OUT/a b' /var/lib/mysqlOUT/x", "new"))
	assert.Equal(t, "cp -a 'OUT/a b' /x", answer.WithOutputPath("cp -a 'OUT/a b' /x", "it's new"))
	assert.Equal(t, "mysqld --defaults-file=/new/n1/my.cnf", answer.WithOutputPath("mysqld --defaults-file=OUT/n1/my.cnf", "/new"))
}

func TestNotesHaveTheStepsOnce(t *testing.T) {
	env := testEnv(t)
	out := filepath.Join(t.TempDir(), "repaired")
	require.Equal(t, invocation.ExitOK, Main([]string{"repair", fixtures.Open(t, "cowsql", "incus-layout").Dir, "--out", out}, env))
	text, err := os.ReadFile(filepath.Join(out, repaired.NotesName))
	require.NoError(t, err)
	delivery, steps, _ := strings.Cut(string(text), "\nSTEPS")
	assert.Contains(t, delivery, "sudo tar -C /root/OUT")
	assert.Equal(t, 1, strings.Count(steps, "stage_copy /root/OUT/server1/"))
	assert.Equal(t, 1, strings.Count(steps, "systemctl start"))
	assert.NotContains(t, steps, " OUT/")
	assert.NotContains(t, steps, filepath.ToSlash(out))
}

func TestNotesOfferTheEditInPlaceFirst(t *testing.T) {
	a := analyseTest(t, []invocation.Argument{{Path: fixtures.Open(t, "galera", "tassta-d-lion-stopped-then-power-loss").Dir}})
	p := &a.Result.Clusters[0].Plans[0]

	notes := notesOfStored(t, a, p)
	assert.Equal(t, 1, assertSendsUsedCopies(t, notes))
	assert.Contains(t, notes, "NOT SENT, because no step uses this copy: node1.")
	assert.Regexp(t, `(?s)^ON THE ORIGINAL HOSTS .* --steps\n.* -o recover\.sh\n`, strings.Split(notes, "\n\n")[2], "it follows the title and the warnings")

	p.Restore = &analyze.RestoreSummary{}
	assert.NotContains(t, notesOfStored(t, a, p), "ON THE ORIGINAL HOSTS")
}
