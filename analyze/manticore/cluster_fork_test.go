package manticore_test

import (
	"maps"
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/manticore"
)

const (
	forkCase  = "split-brain-every-type"
	forkUUID  = "c428ecdc-01ad-11f2-8fa2-be000bf0701e"
	cacheFile = data + "/galera.cache"
)

func countedLoss(p analyze.Plan) (n uint64) {
	for _, l := range p.Loses {
		n += l.Entries - l.Uncounted
	}
	return n
}

func TestForkIsCountedAndReset(t *testing.T) {
	in := real(t, forkCase)
	c := one(t, in)
	require.Len(t, c.Plans, 2)
	for _, p := range c.Plans {
		assert.Equal(t, map[string]uint64{"node1": 15, "node3": 2}[p.Base], countedLoss(p))
		assert.Empty(t, p.Unproven)
		assert.False(t, answer.TakesCopies(&p), "a collection has no files to repair")
		discarded := map[string]string{"node1": "node3", "node3": "node2"}[p.Base]
		written := analyzetest.CarryOut(t, p, analyzetest.Memory(in))
		assert.Contains(t, string(written[discarded][data+"/grastate.dat"].Data), zero)
		assert.NotContains(t, written[discarded], cacheFile)
		for name := range written[discarded] {
			assert.NotRegexp(t, `\.ram$|binlog\.\d+$`, name)
		}
		assert.NotContains(t, written[discarded], data+"/gvwstate.dat")
		assert.Equal(t, p.Base, one(t, written).Plans[0].Base, "an interrupted recovery does not change sides")
	}
}

// stoppedWith is a cleanly stopped node with one table and a real cache, if any.
func stoppedWith(number, seqno int, cache *fstest.MapFile) fstest.MapFS {
	files := posts(number, seqno-1, func(n *node) { clean(n); n.clusters[0].uuid = forkUUID })
	if cache != nil {
		files[cacheFile] = cache
	}
	return files
}

func TestNodeWithoutCacheDoesNotHideFork(t *testing.T) {
	in := real(t, forkCase)
	c := one(t, three(stoppedWith(1, 5, in["node1"][cacheFile]), stoppedWith(2, 20, nil), stoppedWith(3, 18, in["node3"][cacheFile])))
	assert.False(t, c.Verdict.Decided)
	for _, p := range c.Plans {
		assert.NotEmpty(t, p.StatedLosses(), p.ID)
	}
}

func TestFormerSoleMemberMayHaveForked(t *testing.T) {
	p := one(t, three(posts(1, 30, clean), posts(2, 30, clean), posts(3, 9, func(n *node) { clean(n); n.clusters[0].safe = 1 }))).Plans[0]
	assert.NotEmpty(t, p.Unproven)
	assert.Equal(t, analyze.FateReset, p.FateOf("n3"))
}

// The cache is that of node3 after a reset by hand and an SST. It still has the discarded write sets.
func TestWriteSetsFromBeforeAnSSTAreNoFork(t *testing.T) {
	in := real(t, forkCase)
	start, err := os.ReadFile("testdata/cache-after-sst")
	require.NoError(t, err)
	cache := make([]byte, len(in["node3"][cacheFile].Data))
	copy(cache, start)
	rejoined := maps.Clone(in["node2"]) // its log shows an SST
	rejoined[cacheFile], in["node2"] = &fstest.MapFile{Data: cache}, rejoined
	delete(in, "node3")
	assert.Len(t, one(t, in).Histories, 1)
	delete(rejoined, "var/log/manticore/searchd.log")
	assert.Len(t, one(t, in).Histories, 2, "it may have joined without a transfer")
}

// Plain starts give a stale node a new state UUID, and clean stops leave nothing that shows the common past.
func TestCacheOfAnotherHistoryIsSaved(t *testing.T) {
	restarted := posts(2, 4, clean)
	c := one(t, map[string]fstest.MapFS{"n1": stoppedWith(1, 18, real(t, forkCase)["node3"][cacheFile]), "n2": restarted})
	lost, _ := manticore.LostOf(c.Nodes[0], c.Nodes[1])
	saved := lost.Clusters[0]
	require.NotNil(t, saved.Suffix)
	assert.Equal(t, [2]int64{3, 18}, [2]int64{saved.Suffix.First, saved.Suffix.Last})
	assert.True(t, saved.OpenStart && saved.MayOverlap)
}

func TestJoinerIsResetIfDonorHasNoRAMChunk(t *testing.T) {
	behind := posts(3, 9, func(n *node) { clean(n); n.tables["t1"] = table{tid: 9, documents: 9} })
	for flushed, fate := range map[int]analyze.Fate{20: analyze.FateKept, 30: analyze.FateReset} {
		flush := func(n *node) { n.tables["t1"] = table{tid: 30, flushed: flushed, documents: flushed} }
		p := one(t, three(posts(1, 30, flush), posts(2, 30, flush), behind)).Plans[0]
		assert.Equal(t, fate, p.FateOf("n3"))
		assert.Empty(t, p.Loses)
		assert.Empty(t, p.Unproven)
	}
}
