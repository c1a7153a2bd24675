package command

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// bundleOnHost bundles /var/lib/mysql of a machine with the given error log. With locked, a
// server seems to run: ibdata1 is locked as InnoDB locks it.
func bundleOnHost(t *testing.T, node string, log []byte, locked bool) invocation.Argument {
	root := t.TempDir()
	at := func(name string) string { return filepath.Join(root, name) }
	for _, dir := range []string{"etc/mysql", "var/lib", "var/log"} {
		require.NoError(t, os.MkdirAll(at(dir), 0o755))
	}
	require.NoError(t, os.Rename(fixtures.Copy(t, fixtures.Open(t, "galera", "all-killed-under-load").Node(t, node).Path), at("var/lib/mysql")))
	require.NoError(t, os.Remove(at("var/lib/mysql/error.log")))
	require.NoError(t, os.WriteFile(at("etc/mysql/my.cnf"), []byte("[mysqld]\nlog_error = /var/log/db.txt\n"), 0o644))
	require.NoError(t, os.WriteFile(at("var/log/db.txt"), log, 0o644))
	if locked {
		f, err := os.OpenFile(at("var/lib/mysql/ibdata1"), os.O_RDWR, 0)
		require.NoError(t, err)
		defer f.Close()
		require.NoError(t, unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}))
	}
	env := testEnv(t)
	env.Root = root
	file := filepath.Join(t.TempDir(), node+".tar.zst")
	o := &bundleOptions{InputOptions: invocation.InputOptions{LiveOK: true, Quiet: true}, Output: file, Redact: "values"}
	require.NoError(t, runBundle(t.Context(), env, []string{node + "=" + at("var/lib/mysql")}, o))
	return invocation.Argument{Path: file}
}

func TestBundlesRecordTheServer(t *testing.T) {
	fixtures.FullTier(t)
	serving, failed := fixtures.Log(t, "port-4567-member"), fixtures.Log(t, "expired-certificate")
	stopped := []invocation.Argument{bundleOnHost(t, "node2", nil, false), bundleOnHost(t, "node3", failed, false)}
	answer := func(first invocation.Argument) analyze.Answer {
		return analyseTest(t, append([]invocation.Argument{first}, stopped...)).Result.Clusters[0].Answer
	}
	stops := func(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Stops && c.On("node1") }

	up := answer(bundleOnHost(t, "node1", serving, true))
	assert.Contains(t, up.Headline, "The cluster is up on node1. Start node2 and node3")
	assert.Contains(t, up.Headline, "certificate has expired")
	assert.False(t, slices.ContainsFunc(slices.Concat(up.Now, up.Then), stops))

	down := answer(bundleOnHost(t, "node1", serving, false))
	assert.NotContains(t, down.Headline, "running", "the hosts showed that no server runs")
	assert.True(t, slices.ContainsFunc(down.Now, stops))
}
