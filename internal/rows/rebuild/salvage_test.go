package rebuild_test

import (
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/internal/rows/rebuild"
)

// TestSalvageAppliesEntriesWithoutIndexes: damaged batch headers hide how many entries precede the last one.
func TestSalvageAppliesEntriesWithoutIndexes(t *testing.T) {
	var open raftlog.Segment
	for fill := range byte(6) {
		open = append(open, raftlog.Batch{frames("a", page(2, 10+fill, 0))})
	}
	data := append(open.Encode(), make([]byte, 4096)...)
	for damaged := 1; damaged < 5; damaged++ {
		copy(data[len(open[:damaged].Encode())+4:], []byte{1, 2, 3, 4, 5, 6, 7})
	}
	dir := log(frames("a", page(1, 1, 2), page(2, 2, 0)))
	dir["open-1"] = &fstest.MapFile{Data: data}
	v, out := node(t, dir), t.TempDir()
	require.EqualValues(t, 3, rebuild.End(v))
	state, err := rebuild.At(t.Context(), v, rebuild.End(v), out, rebuild.Options{Salvage: true})
	require.NoError(t, err)
	assert.Contains(t, state.Unsafe, "entries whose indexes are unknown were applied in the order of their files")
	assert.Equal(t, []byte{1, 15}, fills(t, filepath.Join(out, state.Databases[0].File)))
}
