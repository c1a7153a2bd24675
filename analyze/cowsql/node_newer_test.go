package cowsql_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

func TestRepliesCountDespiteNewerSegments(t *testing.T) {
	t.Parallel()
	newer := func(files fstest.MapFS) fstest.MapFS {
		files[raftlog.ClosedName(1, 1)].Data[0]++
		return files
	}
	log := []raftlog.Entry{change(1, voters(3))}
	c := judgeHosts(t, analyze.Options{}, collected(1, newer(node(1, 1, log)), answered),
		collected(2, newer(node(2, 1, log)), answered), collected(3, newer(node(3, 1, log)), answered))

	assert.Contains(t, c.Plans[0].Title, "Keep n1, n2 and n3 running")
	assert.Empty(t, c.Plans[0].Commands)
	for _, n := range c.Nodes {
		assert.True(t, n.Observed.Serves(), n.Name)
		assert.Equal(t, analyze.None, n.Position.Bound, n.Name)
	}
}
