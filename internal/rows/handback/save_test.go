package handback_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestEveryLossIsSaved runs the extract commands of every plan of every case. The directories
// of Galera are too large for that: analyzetest.AssertProofs checks their losses.
func TestEveryLossIsSaved(t *testing.T) {
	t.Parallel()
	withLoss := map[string][]string{"cowsql": {"split-brain-two-recoveries"}, "manticore": {"split-brain-after-boot"}, "wesql": {"split-brain-forced-single"}}
	for _, family := range []string{"cowsql", "manticore", "wesql", "wesql-synthetic"} {
		for _, name := range fixtures.ByTier(withLoss[family], fixtures.Cases(family)) {
			t.Run(family+"/"+name, func(t *testing.T) { assertSaved(t, fixtures.Open(t, family, name)) })
		}
	}
	field, err := os.ReadDir("../../../fixtures/field/cowsql")
	require.NoError(t, err)
	for _, e := range fixtures.ByTier(nil, field) {
		t.Run("field/"+e.Name(), func(t *testing.T) { assertSaved(t, fixtures.Field(t, "cowsql", e.Name())) })
	}
}

// assertSaved checks that each loss has a command for its history, and that no command comes back empty.
func assertSaved(t *testing.T, c *fixtures.Case) {
	var sources []analyze.Source
	var paths []string
	for _, n := range c.Nodes {
		sources, paths = append(sources, analyzetest.Source{Node: n.Name, Dir: os.DirFS(n.Path)}), append(paths, n.Name+"="+n.Path)
	}
	result, err := pipeline.Run(t.Context(), sources, systems.All(), analyze.Options{})
	require.NoError(t, err)
	analyzetest.AssertProofs(t, result.Clusters)
	done := map[string]bool{}
	for _, cluster := range result.Clusters {
		answer.Answer(&cluster, paths, "", false)
		for _, p := range cluster.Plans {
			for _, l := range p.Loses {
				isSaved := slices.ContainsFunc(sameHistory(&cluster, l.Node), func(node string) bool {
					return strings.Contains(strings.Join(p.Save, "\n"), " --node "+node+" ")
				})
				assert.True(t, isSaved || l.Unextractable || p.Base == "" || l.Unknown && l.Node == p.Base, "plan %s: %s: %s", p.ID, l.Node, l.Text)
			}
			for _, line := range p.Save {
				if !done[line] {
					said, _ := runSave(t, line)
					assert.NotContains(t, said, "has no transaction", line)
				}
				done[line] = true
			}
		}
	}
}

func sameHistory(c *analyze.Cluster, node string) []string {
	for _, h := range c.Histories {
		if slices.Contains(h.Nodes, node) {
			return h.Nodes
		}
	}
	return []string{node}
}

// runSave runs a command of Plan.Save, which may report gaps. It returns its output and its directory.
func runSave(t *testing.T, line string) (said, dir string) {
	args, out, env := strings.Fields(line)[1:], new(bytes.Buffer), invocation.System()
	args[len(args)-1] = filepath.Join(t.TempDir(), "out")
	env.Stdout, env.Stderr, env.Root = out, out, ""
	require.LessOrEqual(t, command.Main(args, env), invocation.ExitFindings, "%s: %s", line, out)
	return out.String(), args[len(args)-1]
}

// TestWriteSetsOfManticore: an SST has overwritten the table, so only the cache holds them.
func TestWriteSetsOfManticore(t *testing.T) {
	t.Parallel()
	save := analyzed(t, fixtures.Open(t, "manticore", "plain-starts-after-clean-stop").Dir).Plans[0].Save
	require.Len(t, save, 1)
	_, dir := runSave(t, save[0])
	lines := read(t, dir, "transactions.jsonl")
	assert.Equal(t, 5, strings.Count(lines, `"operation":"write set"`))
	assert.Contains(t, lines, `{"table":"t1","tid":0,"seqno":21,`)
}
