//go:build trials

package bench

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
)

// BenchmarkManticoreTables ranks and compares nodes with a table for each of many tenants.
func BenchmarkManticoreTables(b *testing.B) {
	program := build.Program(b)
	inTwoSizes(b, func(b *testing.B, tenths int) {
		c := fixtures.Open(b, "manticore", "all-killed-one-behind")
		for _, node := range c.Nodes {
			addTenants(b, filepath.Join(node.Path, "var/lib/manticore"), 200*tenths)
		}

		b.Chdir(c.Dir)
		measureReads(b, "rank", "n3", program, "rank", "n1", "n2", "n3")
		measureReads(b, "diff", "n2", program, "diff", "n1", "n2")
	})
}

// addTenants copies the table t1 of the cluster "posts".
func addTenants(b *testing.B, dir string, count int) {
	var registry struct {
		Clusters map[string]map[string]any `json:"clusters"`
		Indexes  map[string]any            `json:"indexes"`
	}
	registryFile := filepath.Join(dir, "manticore.json")
	text, err := os.ReadFile(registryFile)
	require.NoError(b, err)
	require.NoError(b, json.Unmarshal(text, &registry))
	files, err := filepath.Glob(filepath.Join(dir, "t1", "t1.*"))
	require.NoError(b, err)

	tables := []string{"t1"}
	for number := range count {
		table := fmt.Sprint("tenant_", number)
		require.NoError(b, os.Mkdir(filepath.Join(dir, table), 0o755))
		for _, file := range files {
			require.NoError(b, os.Link(file, filepath.Join(dir, table, strings.Replace(filepath.Base(file), "t1", table, 1))))
		}
		tables = append(tables, table)
		registry.Indexes[table] = map[string]string{"type": "rt", "path": table}
	}

	registry.Clusters["posts"]["indexes"] = tables
	text, err = json.Marshal(registry)
	require.NoError(b, err)
	require.NoError(b, os.WriteFile(registryFile, text, 0o600))
}
