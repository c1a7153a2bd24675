package released

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

func keysOf(value any, path string) (paths []string) {
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			paths = append(append(paths, path+"."+name), keysOf(field, path+"."+name)...)
		}
	case []any:
		for _, item := range value {
			paths = append(paths, keysOf(item, path+"[]")...)
		}
	}
	return paths
}

// Each line of commands.txt has a file that a release wrote, its command, its input below fixtures, and its flags.
func TestOutputsKeepTheirKeys(t *testing.T) {
	for line := range strings.Lines(string(readFile(t, "testdata/outputs/commands.txt"))) {
		fields := strings.Fields(line)
		name, args := fields[0], fields[1:]
		args[1] = repository + "fixtures/" + args[1]

		t.Run(name, func(t *testing.T) {
			var stored, present map[string]any
			require.NoError(t, json.Unmarshal(readFile(t, "testdata/outputs/"+name), &stored))
			require.NoError(t, json.Unmarshal(jsonOf(t, args), &present))
			assert.Equal(t, stored["schema"], present["schema"])
			assert.Subset(t, keysOf(present, ""), keysOf(stored, ""))
		})
	}
}

func jsonOf(t *testing.T, args []string) []byte {
	out := filepath.Join(t.TempDir(), "out")
	writesDirectory := args[0] == "extract" || args[0] == "undo"
	if writesDirectory {
		args = append(args, "--out", out)
	}

	status, stdout, stderr := cli.Run(t, args...)
	require.Contains(t, []int{0, 1}, status, stderr)
	if writesDirectory {
		return readFile(t, filepath.Join(out, "MANIFEST.json"))
	}
	return stdout
}

func TestStoredCollectionOpens(t *testing.T) {
	_, stdout, stderr := cli.Run(t, "analyze", "testdata/collection-1", "-o", "json")
	var report struct {
		Clusters []struct {
			Nodes []struct {
				Name     string
				Position struct{ Index int }
			}
		}
	}
	require.NoError(t, json.Unmarshal(stdout, &report), stderr)
	require.Len(t, report.Clusters, 1)

	positions := map[string]int{}
	for _, n := range report.Clusters[0].Nodes {
		positions[n.Name] = n.Position.Index
	}
	assert.Equal(t, map[string]int{"node1": 26, "node2": 26, "node3": 5}, positions)
}

func TestStoredManifestIsCompared(t *testing.T) {
	dir := filepath.Join(fixtures.StoredCase{Archive: "testdata/repaired.tar.zst"}.Unpack(t), "repaired")
	differences := func() []any {
		var result struct {
			Compared int
			Files    []any
		}
		_, stdout, stderr := cli.Run(t, "verify", dir, "--manifest", filepath.Join(dir, "MANIFEST.txt"), "-o", "json")
		require.NoError(t, json.Unmarshal(stdout, &result), stderr)
		require.Positive(t, result.Compared)
		return result.Files
	}
	assert.Empty(t, differences())

	require.NoError(t, os.Truncate(filepath.Join(dir, "n2/var/lib/manticore/grastate.dat"), 1))
	assert.Len(t, differences(), 1)
}
