package tablediff_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/rows/tablediff"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
)

// passes counts the passes over tables.
type passes int

func (p *passes) Start(int64) { *p++ }
func (*passes) Add(int64)     {}
func (*passes) Done()         {}

func TestOnlyUnexplainedDifferencesAreReadTwice(t *testing.T) {
	for name, isForked := range map[string]bool{"grastate-deleted": false, "split-brain-two-bootstraps-same-uuid": true} {
		nodes := nodesOf(t, name)
		slices.SortFunc(nodes, func(a, b *analyze.Node) int { return cmp.Compare(a.Name, b.Name) })
		pair := [2]*analyze.Node{nodes[0], nodes[len(nodes)-1]}
		r := tablediff.Request{Selection: tables.NewSelection(nil), TempDir: t.TempDir()}
		for side, n := range pair {
			storage, err := galera.OpenStorage(t.Context(), n)
			require.NoError(t, err)
			t.Cleanup(storage.Close)
			r.Sides[side], err = tables.Open(t.Context(), n.Name, storage)
			require.NoError(t, err)
		}
		r.Gap = tablediff.GapBetween(r.Sides, pair, nodes)
		compare := func() (differences []int64, count passes) {
			r.Progress = func(string) tablediff.Progress { return &count }
			result, err := tablediff.Compare(t.Context(), r)
			require.NoError(t, err)
			for _, table := range result.Tables {
				differences = append(differences, table.Differences())
			}
			return differences, count
		}

		r.Summaries[0] = tablediff.Summaries{}
		exact, all := compare()
		require.Greater(t, int(all), 2*len(exact), "%s: the rows differ", name)
		require.Equal(t, isForked, slices.Max(exact) > 0, name)

		r.OmitsExplained = true
		differences, count := compare()
		assert.Equal(t, exact, differences, name)
		diverged := len(slices.DeleteFunc(differences, func(n int64) bool { return n == 0 }))
		assert.Equal(t, len(exact)+2*diverged, int(count), "%s: the first side was read before", name)
	}
}
