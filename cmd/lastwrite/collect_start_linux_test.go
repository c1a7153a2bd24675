package main

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

func unpackedBundle(t *testing.T, file string) string {
	f, err := os.Open(file)
	require.NoError(t, err)
	defer f.Close()
	z, err := zstd.NewReader(f)
	require.NoError(t, err)
	defer z.Close()
	content, err := io.ReadAll(z)
	require.NoError(t, err)
	return string(content)
}

// TestCollectRecordsTheStart: the plan removes the bootstrap, no bundle has a secret, and a strict one has no name either.
func TestCollectRecordsTheStart(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "galera", "grastate-deleted", func(_ int, node string) string { return "var/lib/docker/volumes/" + node + "/_data" })
	type object = map[string]any
	var containers []object
	for i, node := range s.nodes {
		command := []string{"mariadbd", "--no-defaults", "--wsrep-provider=galera.so", "--wsrep-cluster-address=gcomm://payroll1,payroll2", "--wsrep-sst-auth=sst:hunter2"}
		if i == 0 {
			command = append(command, "--wsrep-new-cluster")
		}
		labels := object{}
		for key, value := range map[string]string{
			"project": "payroll", "service": "payroll" + node, "project.working_dir": "/srv/payroll", "project.config_files": "/srv/payroll/compose.yaml",
		} {
			labels["com.docker.compose."+key] = value
		}
		containers = append(containers, object{
			"Id": node, "Name": "/" + node, "Image": "sha256:1", "Mounts": []object{{"Type": "volume", "Name": node, "Destination": "/var/lib/mysql"}},
			"Config": object{"Cmd": command, "Env": []string{"MARIADB_ROOT_PASSWORD=hunter2"}, "Labels": labels},
		})
	}
	text, err := json.Marshal(containers)
	require.NoError(t, err)
	s.write("containers.json", string(text))
	_, out := s.collect("--docker")
	assert.Contains(t, strings.Join(strings.Fields(out), " "), "On "+s.nodes[0]+", remove --wsrep-new-cluster.")
	assert.Contains(t, s.steps(), "docker compose -p payroll")
	stored := unpackedBundle(t, filepath.Join(s.out, s.nodes[0]+".tar.zst"))
	assert.Contains(t, stored, "payroll")
	assert.NotContains(t, stored, "hunter2")

	strict := filepath.Join(t.TempDir(), "strict.tar.zst")
	status, _, stderr := cli.Run(t, "bundle", "--redact", "strict", s.out, "-o", strict)
	require.Zero(t, status, stderr)
	assert.NotContains(t, unpackedBundle(t, strict), "payroll")
	_, report, _ := cli.Run(t, "analyze", strict, "-o", "json")
	assert.Contains(t, string(report), "LWG044")
}
