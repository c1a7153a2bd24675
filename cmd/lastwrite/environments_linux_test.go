package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/report"
)

// copyNodes copies the nodes of a small case into a new directory. format makes the path of each from its number.
func copyNodes(t *testing.T, format string) string {
	root := t.TempDir()
	for i, n := range fixtures.Open(t, "galera", "grastate-deleted").Nodes {
		fixtures.CopyTo(t, filepath.Join(root, fmt.Sprintf(format, i)), n.Path)
	}
	return root
}

// TestOpenFilesNextToNodes: dockerd has a file open next to its volumes. Only a file of a node is a sign of a server.
func TestOpenFilesNextToNodes(t *testing.T) {
	volumes := filepath.Join(copyNodes(t, "docker/volumes/db%d/_data"), "docker/volumes")
	holdOpen := func(name string) {
		f, err := os.OpenFile(filepath.Join(volumes, name), os.O_RDWR|os.O_CREATE, 0o600)
		require.NoError(t, err)
		defer f.Close()
		holder := exec.CommandContext(t.Context(), "sleep", "600")
		holder.Stdout = f
		require.NoError(t, holder.Start())
		t.Cleanup(func() { _ = holder.Wait() }) // the end of the test has killed it
	}
	holdOpen("metadata.db")
	_, out, errs := cli.Run(t, "analyze", "--steps", volumes)
	assert.Contains(t, string(out), "--filter volume=db1", "%s", errs)
	holdOpen("db1/_data/ibdata1")
	status, _, errs := cli.Run(t, "analyze", volumes)
	assert.Equal(t, invocation.ExitUsage, status)
	assert.Contains(t, errs, "a running server seems to be using it")
}

// TestNamespace: the flag reaches every command, and without it the steps say that it is missing.
func TestNamespace(t *testing.T) {
	fixtures.FullTier(t)
	claims := copyNodes(t, "data-db-%d")
	_, out, _ := cli.Run(t, "analyze", "--steps", claims)
	assert.Contains(t, string(out), "The namespace is not known")
	_, out, _ = cli.Run(t, "analyze", "--steps", "--namespace", "shop", claims)
	assert.Contains(t, string(out), "kubectl -n shop scale sts db")
	assert.NotRegexp(t, `kubectl (scale|patch|exec|run|get|delete)|not known`, string(out))
	status, _, _ := cli.Run(t, "analyze", "--namespace", "shop", "--host", "docker", claims)
	assert.Equal(t, invocation.ExitUsage, status)
}

// TestPacemakerOnTheHost: a bundle of the data directory alone knows the cluster manager, and a
// repaired copy does not get its configuration.
func TestPacemakerOnTheHost(t *testing.T) {
	hosts := copyNodes(t, "n%d/var/lib/mysql")
	var bundles []string
	for i := range 3 {
		root := filepath.Join(hosts, fmt.Sprintf("n%d", i))
		cib := filepath.Join(root, "var/lib/pacemaker/cib/cib.xml")
		require.NoError(t, os.MkdirAll(filepath.Dir(cib), 0o700))
		require.NoError(t, os.WriteFile(cib, []byte(`<clone id="db-clone"><primitive id="db" class="ocf" type="galera"/></clone>`), 0o600))
		bundles = append(bundles, root+".tar.zst")
		env := invocation.System()
		env.Root, env.Stdout, env.Stderr = root, io.Discard, io.Discard
		command.Main([]string{"bundle", fmt.Sprintf("n%d=%s/var/lib/mysql", i, root), "-o", bundles[i]}, env)
	}
	_, out, errs := cli.Run(t, append([]string{"analyze", "-o", "json"}, bundles...)...)
	var doc report.Document
	require.NoError(t, json.Unmarshal(out, &doc), errs)
	require.Len(t, doc.Clusters, 1)
	plan := doc.Clusters[0].Plans[0]
	assert.Contains(t, plan.Commands[0].Run, "pcs resource disable db-clone")
	assert.NotEmpty(t, plan.Steps)
	for _, s := range plan.Steps {
		assert.NotContains(t, s.File, "pacemaker")
	}
}

// TestBindMountOnTheHost: a bundle of a container's bind mount gives steps for that container, and has none of its secrets.
func TestBindMountOnTheHost(t *testing.T) {
	root := copyNodes(t, "srv/db%d")
	args := []string{"analyze", "--steps"}
	for i := range 3 {
		description := filepath.Join(root, fmt.Sprintf("var/lib/docker/containers/%d/config.v2.json", i))
		require.NoError(t, os.MkdirAll(filepath.Dir(description), 0o700))
		mount := fmt.Sprintf(`{"/var/lib/mysql":{"Source":"/srv/db%d","Destination":"/var/lib/mysql","Type":"bind","RW":true}}`, i)
		require.NoError(t, os.WriteFile(description, []byte(`{"Config":{"Env":["MARIADB_ROOT_PASSWORD=hunter2"]},"MountPoints":`+mount+`}`), 0o600))
		bundle := filepath.Join(root, fmt.Sprintf("db%d.tar.zst", i))
		env := invocation.System()
		env.Root, env.Stdout, env.Stderr = root, io.Discard, io.Discard
		command.Main([]string{"bundle", fmt.Sprintf("db%[1]d=%[2]s/srv/db%[1]d", i, root), "-o", bundle}, env)
		packed, err := os.ReadFile(bundle)
		require.NoError(t, err)
		content, err := zstd.DecodeTo(nil, packed)
		require.NoError(t, err)
		assert.NotContains(t, string(content), "hunter2")
		args = append(args, bundle)
	}
	_, out, errs := cli.Run(t, args...)
	assert.Contains(t, string(out), "docker ps -aq --filter volume=/srv/db1)", errs)
	assert.Contains(t, string(out), " in_dir /srv/db1 &&")
}
