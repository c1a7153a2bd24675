package command

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/repair"
)

// damagedIncus returns the directory of a single server with a damaged segment.
func damagedIncus(t *testing.T) string {
	t.Helper()
	nodes, err := filepath.Glob(filepath.Join(fixtures.Unpack(t, "field/cowsql/incus-standalone-one-bit"), "*", "database"))
	require.NoError(t, err)
	require.Len(t, nodes, 1)
	return filepath.Dir(nodes[0])
}

func TestRepairWritesTheScriptOfPlan(t *testing.T) {
	node := damagedIncus(t)
	t.Chdir(t.TempDir())
	fixtures.CopyTo(t, "server", node)

	page, _ := typeLine(t, testEnv(t), "analyze server")
	lines := suggestedLines(page, "repair")
	require.NotEmpty(t, lines, page)
	screen, status := typeLine(t, testEnv(t), lines[0])
	require.Equal(t, invocation.ExitOK, status, screen)
	assert.Contains(t, screen, "recover.sh HOST:")

	screen, status = typeLine(t, testEnv(t), "plan server -o recover.sh")
	require.Equal(t, invocation.ExitOK, status, screen)
	planned, err := os.ReadFile("recover.sh")
	require.NoError(t, err)
	written, err := os.ReadFile("repaired/recover.sh")
	require.NoError(t, err)
	assert.Equal(t, string(planned), string(written))

	notes, err := os.ReadFile("repaired/restore-notes.txt")
	require.NoError(t, err)
	assert.Regexp(t, `(?s)sudo sh recover\.sh.*# Step 1 on`, string(notes))
	assert.NotContains(t, string(notes), "ssh -- server", "the name of a directory is no host")

	screen, status = typeLine(t, testEnv(t), "verify repaired --manifest repaired/MANIFEST.txt")
	assert.Equal(t, invocation.ExitOK, status, screen)
}

func TestOnlyPlanNeedsATemporaryDirectory(t *testing.T) {
	node := damagedIncus(t)
	t.Chdir(t.TempDir())
	fixtures.CopyTo(t, "server", node)
	env := testEnv(t)
	env.TempDir = "missing"

	screen, status := typeLine(t, env, "repair server --out repaired")
	assert.Equal(t, invocation.ExitOK, status, screen)
	assert.FileExists(t, "repaired/recover.sh")

	screen, status = typeLine(t, env, "plan server -o recover.sh")
	assert.NotEqual(t, invocation.ExitOK, status, screen)
}

func TestRepairWithoutItsScriptFails(t *testing.T) {
	nodes := fixtures.Open(t, "galera", "split-brain-isolated-pc-bootstrap").Nodes
	t.Chdir(t.TempDir())
	for _, n := range nodes {
		fixtures.CopyTo(t, n.Name, n.Path)
	}

	// The plan stops servers that serve, which no script does by itself.
	screen, status := typeLine(t, testEnv(t), "repair node1 node2 node3 --running node3 --choose node1 --out repaired")
	assert.Equal(t, invocation.ExitFindings, status, screen)
	assert.Contains(t, screen, "no script was written")
	assert.NoFileExists(t, "repaired/recover.sh")
	assert.FileExists(t, "repaired/node1/ibdata1")
}

func TestRepairSaysThatAPlanHasNoScript(t *testing.T) {
	fixtures.Linux(t)
	nodes := fixtures.Open(t, "galera", "clean-stop-one-by-one").Nodes
	node := nodes[len(nodes)-1]
	t.Chdir(t.TempDir())
	fixtures.CopyTo(t, "db", node.Path)
	require.NoError(t, os.Chmod("db/ibdata1", 0o400)) // a script could not undo the chmod -R that repairs this

	screen, status := typeLine(t, testEnv(t), "repair db --out repaired")
	assert.Equal(t, invocation.ExitOK, status, screen)
	assert.Contains(t, screen, "no script was written")
	assert.NoFileExists(t, "repaired/recover.sh")
	assert.FileExists(t, "repaired/db/ibdata1")
}

func TestAFullDiskGetsTheAdviceOfItsCommand(t *testing.T) {
	for _, err := range []error{&repair.SpaceError{Needed: 2, Free: 1, Dir: "/tmp"}, &fs.PathError{Op: "write", Path: "/tmp/a", Err: syscall.ENOSPC}} {
		assert.ErrorContains(t, withSpaceAdvice(err, adviceOnTempDir), "TMPDIR")
	}
	assert.Equal(t, fs.ErrPermission, withSpaceAdvice(fs.ErrPermission, adviceOnTempDir))
}
