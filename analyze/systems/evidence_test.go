package systems_test

import (
	"encoding/json"
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	manticoreondisk "github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/systems"
)

var update = flag.Bool("update", false, "write the stored evidence again, after its schema got a new number")

// TestStoredEvidence reads evidence as it lies in bundles of people who wait
// for an answer. When it fails, either the change that broke it is wrong or the
// schema needs a new number.
func TestStoredEvidence(t *testing.T) {
	for _, test := range []struct {
		family, fixtures, name, node string
		keys                         []string // in the evidence, that are names, or fields that may be missing
	}{
		{"cowsql", "cowsql", "clean-stop", "n1", []string{"demo", "metadata1"}},
		{"galera", "galera", "all-killed-under-load", "node1", nil},
		{"manticore", "manticore", "torn-log-tail", "n2", []string{"DamageTotal", "Duplicate", "Ordered"}},
		{"wesql", "wesql-synthetic", "three-node-leader-crash", "node2", []string{"auto", "change", "engine", "index", "info", "leader", "ledger", "log", "turns"}},
	} {
		t.Run(test.family, func(t *testing.T) {
			stored := "testdata/" + test.family + "-3.json"
			nodes, _ := analyzetest.Case(t, test.fixtures, test.name)
			dir, all := nodes[test.node], systems.All()
			system := all[slices.IndexFunc(all, func(s analyze.System) bool { return s.Name() == test.family })]
			candidates, err := system.Find(dir)
			require.NoError(t, err)
			open := func() analyze.Reading {
				r, err := system.Open(test.node, dir, candidates[0], analyze.Options{})
				require.NoError(t, err)
				return r
			}
			judged := func(r analyze.Reading) *analyze.Node {
				n, err := r.Finish(t.Context())
				require.NoError(t, err)
				clusters, err := system.Judge(t.Context(), []*analyze.Node{n}, analyze.Options{})
				require.NoError(t, err)
				return clusters[0].Nodes[0]
			}
			r := open()
			require.NoError(t, analyzetest.Source{Node: test.node, Dir: dir}.Sweep(t.Context(), r.Take))
			want := judged(r)
			if *update {
				data, err := json.Marshal(r.Evidence(func(s string) string { return s }))
				require.NoError(t, err)
				require.NoError(t, os.WriteFile(stored, data, 0o644))
			}
			data, err := os.ReadFile(stored)
			require.NoError(t, err)
			r = open()
			require.NoError(t, r.Recall(data))
			got := judged(r)
			if facts, ok := want.Facts.(*manticoreondisk.Facts); ok { // the stored evidence has no census of the documents
				facts.Tables[0].AfterStart = nil
				facts.Tables[0].AfterRepair = nil
			}
			assert.Equal(t, want.Position, got.Position)
			assert.Equal(t, want.Start, got.Start)
			assert.Equal(t, want.Facts, got.Facts)
			assert.Equal(t, want.Damage, got.Damage)

			assert.Error(t, open().Recall([]byte(strings.Replace(string(data), test.family+"/3", test.family+"/2", 1))), "another schema")
			for _, field := range regexp.MustCompile(`"(\w+)": ?`).FindAllStringSubmatch(string(data), -1) {
				renamed := strings.Replace(string(data), field[0], `"renamed":`, 1)
				assert.Equal(t, slices.Contains(test.keys, field[1]), open().Recall([]byte(renamed)) == nil, field[1])
			}
		})
	}
}
