package handback

import (
	"bytes"
	"io/fs"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	node "github.com/lastwrite/lastwrite/analyze/galera"
	family "github.com/lastwrite/lastwrite/analyze/manticore"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// forkedHosts returns two real Manticore hosts that share seqno 3. long has its own seqnos 4 to 18, and short 4 and 5.
func forkedHosts(t *testing.T) (long, short *analyze.Node) {
	dirs, _ := fixtures.View(t, "manticore", "split-brain-every-type")
	sources := []analyze.Source{analyzetest.Source{Node: "a", Dir: dirs["node3"]}, analyzetest.Source{Node: "b", Dir: dirs["node1"]}}
	result, err := pipeline.Run(t.Context(), sources, []analyze.System{family.System{}}, analyze.Options{})
	require.NoError(t, err)
	return result.Clusters[0].Nodes[0], result.Clusters[0].Nodes[1]
}

func TestLaterCopyOfACache(t *testing.T) {
	long, short := forkedHosts(t)
	lost, _ := family.LostOf(long, short)
	rival, _ := family.LostOf(short, long)
	own := lost.Clusters[0].Suffix
	content, err := fs.ReadFile(lost.FS, own.Path)
	require.NoError(t, err)

	lastUsable := func(known *galera.Index, isRunning bool) int64 {
		index, err := indexOfCopy(&node.Sources{IsRecalled: true, IsRunning: isRunning}, &file{r: bytes.NewReader(content), size: int64(len(content))}, known)
		require.NoError(t, err)
		return index.At(index.Len() - 1).Seqno
	}
	earlier := own.Index.Without(func(e galera.Entry) bool { return e.Seqno > 10 })
	assert.EqualValues(t, 18, lastUsable(earlier, true))
	assert.EqualValues(t, 10, lastUsable(earlier, false))
	assert.EqualValues(t, 3, lastUsable(rival.Clusters[0].Suffix.Index, true), "another history has replaced the analyzed one")
}

func TestSidesOfDescent(t *testing.T) {
	long, short := forkedHosts(t)
	short.Running = true
	branch := func(n, other *analyze.Node, first int64, tids map[string]uint64) family.Branch {
		files, _ := family.LostOf(n, other)
		c := &files.Clusters[0]
		c.Suffix.First, c.Tables, c.OpenStart = first, nil, true
		for name := range c.Metas {
			c.Tables = append(c.Tables, family.LostTable{Name: name, First: 1, Last: tids[name]})
		}
		return family.Branch{Node: n, Files: files, IsSettled: !n.Running}
	}
	parent := branch(long, short, 3, map[string]uint64{"writes": 1, "items": 10, "alerts": 3, "notes": 1})

	for name, c := range map[string]struct {
		childTIDs map[string]uint64
		first     int64 // 0 if it must stay unknown
	}{
		"tables read with the cache":   {map[string]uint64{"writes": 3}, 4},
		"tables read before the cache": {map[string]uint64{"writes": 2}, 4},
		"tables read after the cache":  {map[string]uint64{"writes": 9}, 4},
		"a later state is inherited":   {map[string]uint64{"writes": 3, "items": 10, "alerts": 1}, 16},
		"no state of the parent":       {map[string]uint64{"writes": 3, "notes": 1}, 0},
		"more than the parent has":     {map[string]uint64{"writes": 3, "items": 11}, 0},
		"no record matches":            {map[string]uint64{"writes": 1}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			lost, kept, err := sidesOfDescent(t.Context(), &family.Descent{Parent: parent, Child: branch(short, long, 4, c.childTIDs), IsParentLost: true})
			require.NoError(t, err)
			if c.first == 0 {
				assert.Nil(t, lost)
				return
			}

			require.NotNil(t, lost)
			assert.Equal(t, c.first, lost.Suffix.First)
			assert.False(t, lost.OpenStart || kept.OpenStart)
		})
	}
}
