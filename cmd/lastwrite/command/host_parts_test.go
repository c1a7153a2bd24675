package command

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	manticoreondisk "github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/report"
)

// TestPartsOfAServer: on its host a data directory is read with its option files
// and with what they and links put elsewhere. A copy beside it is read alone.
func TestPartsOfAServer(t *testing.T) {
	node := fixtures.Open(t, "galera", "all-killed-under-load").Node(t, "node1").Path
	root := t.TempDir()
	at := func(name string) string { return filepath.Join(root, name) }
	for _, dir := range []string{"etc/mysql", "var/lib", "srv/redo", "disk2"} {
		require.NoError(t, os.MkdirAll(at(dir), 0o755))
	}
	fixtures.CopyTo(t, at("var/lib/mysql"), node)
	require.NoError(t, os.WriteFile(at("etc/mysql/my.cnf"), []byte("[mysqld]\ninnodb_log_group_home_dir = /srv/redo\n"), 0o644))
	require.NoError(t, os.Rename(at("var/lib/mysql/ib_logfile0"), at("srv/redo/ib_logfile0")))
	require.NoError(t, os.Rename(at("var/lib/mysql/t"), at("disk2/t")))
	require.NoError(t, os.Symlink("/disk2/t", at("var/lib/mysql/t")))
	env := testEnv(t)
	env.Root = root
	run := func(path string) *invocation.Analysis {
		a, err := invocation.Analyse(t.Context(), env, []invocation.Argument{{Name: "n1", Path: path}}, &invocation.InputOptions{Quiet: true, LiveOK: true, NoProgress: true})
		require.NoError(t, err)
		t.Cleanup(a.Close)
		return a
	}
	whole := analyseTest(t, []invocation.Argument{{Name: "n1", Path: node}}).Result.Clusters[0].Nodes[0]

	a := run(at("var/lib/mysql"))
	got := a.Result.Clusters[0].Nodes[0]
	assert.Equal(t, whole.Position, got.Position)
	assert.False(t, got.Gaps)
	b, err := a.Bundle(string(report.RedactNone), a.Document.Redactor(report.RedactNone))
	require.NoError(t, err)
	var files []string
	for _, f := range b.Manifest.Inputs[0].Files {
		files = append(files, f.Path)
	}
	assert.Contains(t, files, "srv/redo/ib_logfile0")
	assert.Contains(t, files, "disk2/t/a0.ibd")

	fixtures.CopyTo(t, at("backup/n1"), at("srv"))
	require.NoError(t, os.Rename(at("var/lib/mysql"), at("backup/mysql")))
	got = run(at("backup/mysql")).Result.Clusters[0].Nodes[0]
	assert.True(t, got.Gaps, "a copy does not get the redo log of the server that runs here")
	assert.NotEqual(t, analyze.Exact, got.Position.Bound)

	require.NoError(t, os.Rename(at("backup/mysql"), at("var/lib/mysql")))
	require.NoError(t, os.RemoveAll(at("srv/redo")))
	a = run(at("var/lib/mysql"))
	assert.Equal(t, analyze.Wait, a.Document.Clusters[0].Answer.Kind)
	assert.True(t, slices.ContainsFunc(a.Document.Clusters[0].Findings, func(f analyze.Finding) bool { return f.ID == "LWG068" && strings.Contains(f.Detail, "/srv/redo") }))
}

// TestPartsOfAManticoreServer: on its host the data directory gives the answer of a copy of the whole host.
func TestPartsOfAManticoreServer(t *testing.T) {
	for _, n := range fixtures.Open(t, "manticore", "shared-memory-ahead-of-tables").Nodes {
		env := testEnv(t)
		env.Root = t.TempDir()
		fixtures.CopyTo(t, env.Root, n.Path)
		a, err := invocation.Analyse(t.Context(), env, []invocation.Argument{{Name: n.Name, Path: filepath.Join(env.Root, "var/lib/manticore")}}, &invocation.InputOptions{Quiet: true, LiveOK: true})
		require.NoError(t, err)
		t.Cleanup(a.Close)
		got, want := a.Result.Clusters[0], analyseTest(t, []invocation.Argument{{Name: n.Name, Path: n.Path}}).Result.Clusters[0]
		assert.Equal(t, want.Nodes[0].Position, got.Nodes[0].Position)
		assert.NotNil(t, got.Nodes[0].Facts.(*manticoreondisk.Facts).SharedMemory)
		assert.Equal(t, want.Verdict, got.Verdict)
		assert.Len(t, got.Plans[0].Steps, len(want.Plans[0].Steps)+1, "the shared memory file is listed as left out")
	}
}

// TestLinkAlone: an archive of a linked data directory has nothing but the link.
func TestLinkAlone(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "var/lib"), 0o755))
	require.NoError(t, os.Symlink("/data/mysql", filepath.Join(dir, "var/lib/mysql")))
	a := analyseTest(t, []invocation.Argument{{Name: "n1", Path: dir}})
	require.NotEmpty(t, a.Document.Notes)
	assert.True(t, slices.ContainsFunc(a.Document.Notes, func(n report.Note) bool {
		return strings.Contains(n.Text, "var/lib/mysql is a symlink to /data/mysql, which was not copied: pass that directory")
	}))
}
