package manticore_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
)

const cachedUUID = "f581e4ea-0186-11f2-80f9-ab4cc0ebd8b5"

// realCache returns a builder of members with the gcache of a real node. It ends at seqno 53, which is TID 52.
func realCache(t *testing.T, name string) func(number, tid int, state cluster) fstest.MapFS {
	cache, err := os.ReadFile(filepath.Join(fixtures.Unpack(t, "harms/manticore/two-serve-one-down"), name, cacheFile))
	require.NoError(t, err)

	return func(number, tid int, state cluster) fstest.MapFS {
		state.name, state.uuid, state.tables = "posts", cachedUUID, []string{"writes"}
		files := node{number: number, tables: map[string]table{"writes": {tid: tid}}, clusters: []cluster{state}}.files()
		files[cacheFile] = &fstest.MapFile{Data: cache}
		return files
	}
}

func TestCachesOfRebootedHostsOnlyConfirmASeqno(t *testing.T) {
	withCache := realCache(t, "node1")
	member := func(number, tid, saved, inMemory int) fstest.MapFS {
		return withCache(number, tid, cluster{seqno: saved, memory: inMemory})
	}
	rebooted := func(number, tid int) fstest.MapFS { return member(number, tid, -1, 0) }

	for name, c := range map[string]struct {
		tid   int // of n1 and n2
		third fstest.MapFS
		seqno uint64 // of n1, 0 for none
	}{
		"all caches lag":           {80, rebooted(3, 80), 0},
		"they may lag":             {52, rebooted(3, 52), 0},
		"a clean stop contradicts": {80, member(3, 52, 53, 0), 0},
		"a clean stop agrees":      {52, member(3, 52, 53, 0), 53},
		"shared memory agrees":     {52, member(3, 52, -1, 53), 53},
	} {
		t.Run(name, func(t *testing.T) {
			got := one(t, three(rebooted(1, c.tid), rebooted(2, c.tid), c.third))
			assert.Equal(t, c.seqno, analyzetest.NodeOf(t, got, "n1").Position.Index)
			assert.False(t, hasFinding(got, "LWM019", "LWM020", "LWM047"))
		})
	}

	t.Run("tables behind the cache", func(t *testing.T) {
		got := run(t, three(rebooted(1, 52), rebooted(2, 50), member(3, 52, -1, 53)), analyze.Options{})
		analyzetest.AssertFound(t, got, want{ID: "LWM020", Node: "n2", File: cacheFile})
	})
}
