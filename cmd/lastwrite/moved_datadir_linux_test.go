package main

import (
	"archive/tar"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

const (
	movedDir      = "/srv/zebrashop/db/data"
	memberOptions = "[mysqld]\nwsrep_on=ON\nwsrep_cluster_address=gcomm://a,b,c\ndatadir=/var/lib/mysql\n"
	movingDropIn  = "etc/systemd/system/mariadb.service.d/site.conf"
)

// movingFiles are the ways in which a host names movedDir.
var movingFiles = map[string]fstest.MapFS{
	"option file": {"etc/mysql/my.cnf": {Data: []byte("[mysqld]\ndatadir=" + movedDir + "\n")}},
	"unit": {
		movingDropIn: {Data: []byte("[Service]\nEnvironmentFile=/opt/db\n")},
		"opt/db":     {Data: []byte("MYSQLD_OPTS='--wsrep-sst-auth=u:hunter2 --datadir " + movedDir + "'\n")},
	},
	"Pacemaker": {"var/lib/pacemaker/cib/cib.xml": {Data: []byte(`<clone id="db"><primitive type="galera"><instance_attributes>` +
		`<nvpair name="check_passwd" value="hunter2"/><nvpair name="datadir" value="` + movedDir + `"/></instance_attributes></primitive></clone>`)}},
}

// movedHosts returns the roots of three hosts with their data in movedDir.
func movedHosts(t *testing.T, fixture string, files fstest.MapFS) (roots []string) {
	dir := t.TempDir()
	for i, n := range fixtures.Open(t, "galera", fixture).Nodes {
		root := filepath.Join(dir, fmt.Sprint("n", i+1))
		require.NoError(t, os.CopyFS(root, files))
		require.NoError(t, os.CopyFS(root, fstest.MapFS{"etc/my.cnf": {Data: []byte(memberOptions)}}))
		require.NoError(t, os.MkdirAll(filepath.Dir(root+movedDir), 0o700))
		require.NoError(t, os.Rename(n.Path, root+movedDir))
		roots = append(roots, root)
	}
	return roots
}

// onlyClusterOf returns the analysis of some inputs, and the commands of its first plan.
func onlyClusterOf(t *testing.T, inputs ...string) (c analyze.Cluster, commands string) {
	_, out, errs := cli.Run(t, append([]string{"analyze", "-o", "json"}, inputs...)...)
	var doc report.Document
	require.NoError(t, json.Unmarshal(out, &doc), errs)
	require.Len(t, doc.Clusters, 1)

	c = doc.Clusters[0]
	return c, strings.Join(lists.Map(c.Plans[0].Commands, func(x analyze.Command) string { return x.Run }), "\n")
}

func archiveHost(t *testing.T, root string) string {
	file, err := os.Create(root + ".tar")
	require.NoError(t, err)
	defer file.Close()

	w := tar.NewWriter(file)
	require.NoError(t, w.AddFS(os.DirFS(root)))
	require.NoError(t, w.Close())
	return file.Name()
}

// bundleOnHost makes the bundle of movedDir, and checks that it lacks a text.
func bundleOnHost(t *testing.T, root, redaction, hidden string) string {
	name := root + "-" + redaction + ".tar.zst"
	env := invocation.System()
	env.Root, env.Stdout, env.Stderr = root, io.Discard, io.Discard
	command.Main([]string{"bundle", filepath.Base(root) + "=" + root + movedDir, "--redact", redaction, "-o", name}, env)

	packed, err := os.ReadFile(name)
	require.NoError(t, err)
	decoder, err := zstd.NewReader(nil)
	require.NoError(t, err)
	defer decoder.Close()
	content, err := decoder.DecodeAll(packed, nil)
	require.NoError(t, err)
	assert.False(t, strings.Contains(string(content), hidden), "the bundle has %s", hidden)
	return name
}

func TestStepsUseAMovedDataDirectory(t *testing.T) {
	for name, files := range movingFiles {
		t.Run(name, func(t *testing.T) {
			roots := movedHosts(t, "all-killed-under-load", files)
			bundleOnHost(t, roots[0], "strict", "zebrashop")

			c, commands := onlyClusterOf(t, roots[0], archiveHost(t, roots[1]), bundleOnHost(t, roots[2], "values", "hunter2"))
			assert.Contains(t, commands, movedDir)
			assert.NotRegexp(t, "/var/lib/mysql|hunter2", commands)
			assert.Equal(t, name != "Pacemaker", strings.Contains(commands, "systemctl stop mariadb"))
			assert.Empty(t, c.Plans[0].Procedure.Guess)
		})
	}
}

func TestRepairOfAMovedDataDirectory(t *testing.T) {
	fixtures.FullTier(t)
	roots := movedHosts(t, "grastate-deleted", movingFiles["unit"])
	status, _, errs := cli.Run(t, append([]string{"repair", "--out", filepath.Join(t.TempDir(), "out")}, roots...)...)
	assert.Zero(t, status, errs)
}

func TestOldDataDirectoryInAHostCopy(t *testing.T) {
	fixtures.FullTier(t)
	roots := movedHosts(t, "clean-stop-one-by-one", movingFiles["unit"])
	alone, commandsAlone := onlyClusterOf(t, roots...)
	slices.SortFunc(alone.Nodes, func(a, b *analyze.Node) int { return cmp.Compare(a.Position.Index, b.Position.Index) })
	oldest, newest := alone.Nodes[0].Path, alone.Nodes[2].Path
	current, old := newest+movedDir, newest+"/var/lib/mysql"
	fixtures.CopyTo(t, old, oldest+movedDir)

	bundle := filepath.Join(t.TempDir(), "all.tar.zst")
	cli.Run(t, append([]string{"bundle", "-o", bundle}, roots...)...)
	for _, inputs := range [][]string{roots, {filepath.Dir(newest)}, {bundle}} {
		c, commands := onlyClusterOf(t, inputs...)
		assert.Len(t, c.Nodes, 3)
		assert.Equal(t, alone.Verdict.MostRecent, c.Verdict.MostRecent)
		assert.Equal(t, commandsAlone, commands)
		assert.True(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG070" }))
	}

	// Only the directory that the server does not use has the last writes.
	for _, move := range [][2]string{{old, old + "-x"}, {current, old}, {old + "-x", current}} {
		require.NoError(t, os.Rename(move[0], move[1]))
	}
	c, commands := onlyClusterOf(t, roots...)
	assert.Equal(t, analyze.Wait, c.Answer.Kind)
	assert.NotContains(t, commands, "galera_new_cluster")

	// The server's directory was not copied.
	require.NoError(t, os.RemoveAll(current))
	c, commands = onlyClusterOf(t, roots...)
	assert.Equal(t, analyze.Wait, c.Answer.Kind)
	assert.Contains(t, commands, "--path "+movedDir)
}

func TestGuessedPathIsNamedOnceWithTheSteps(t *testing.T) {
	nodes := copyNodes(t, "n%d")
	for line, want := range map[string]int{"analyze": 0, "analyze --steps": 1, "analyze -v": 1, "analyze --steps --host docker": 0} {
		_, out, _ := cli.Run(t, append(strings.Fields(line), nodes)...)
		assert.Equal(t, want, strings.Count(string(out), "is a guess"), line)
	}

	c, _ := onlyClusterOf(t, copyNodes(t, "n%d/var/lib/mysql"))
	assert.Empty(t, c.Plans[0].Procedure.Guess)
}
