package verify

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	wesqlondisk "github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
)

func TestObjectStoreIsJudgedByItsRebuild(t *testing.T) {
	store := &wesqlondisk.StoreFacts{RebuildProblem: "data.lock is missing"}
	n := &analyze.Node{Role: "objectstore", Facts: &wesqlondisk.Facts{ObjectStore: store}, Start: analyze.Start{Outcome: analyze.Unknown}}
	c := &analyze.Cluster{Nodes: []*analyze.Node{n}}
	_, ok := restores(c, n)
	assert.False(t, ok)
	store.RebuildsTo = new(uint64)
	_, ok = restores(c, n)
	assert.True(t, ok)
	assert.NotEmpty(t, caveats(n))
}
