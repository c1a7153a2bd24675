//go:build unix

package source

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func segmentOf(batches int) []byte {
	batch := raftlog.Batch{{Term: 1, Type: raftlog.Barrier, Payload: []byte("12345678")}}
	return slices.Repeat(raftlog.Segment{batch}, batches).Encode()
}

func preallocated(segment []byte) []byte { return append(segment, make([]byte, 4096-len(segment))...) }

func TestAPinnedLogOutlastsTheWorkOfItsServer(t *testing.T) {
	dir := t.TempDir()
	old, closed := "db/"+raftlog.ClosedName(1, 2), "db/"+raftlog.ClosedName(3, 5)
	before := fstest.MapFS{old: {Data: segmentOf(2)}, "db/open-1": {Data: preallocated(segmentOf(1))}, "db/metadata1": {Data: []byte("x")}}
	require.NoError(t, os.CopyFS(dir, before))
	tree, err := Open(t.Context(), dir, Options{LiveOK: true})
	require.NoError(t, err)
	defer tree.Close()

	tree.PinRaftLog("db")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "db/open-1"), segmentOf(3), 0o600))
	require.NoError(t, os.Rename(filepath.Join(dir, "db/open-1"), filepath.Join(dir, closed)))
	require.NoError(t, os.Remove(filepath.Join(dir, old)))

	m, err := tree.Sweep(t.Context(), nil, nil)
	require.NoError(t, err)
	listed, err := fs.Glob(tree.FS(), "db/*")
	require.NoError(t, err)
	require.Equal(t, []string{old, "db/metadata1", "db/open-1"}, listed)
	assert.Equal(t, listed, lists.Map(m.Files, func(f ManifestFile) string { return f.Path }))
	for name, f := range before {
		content, err := fs.ReadFile(tree.FS(), name)
		require.NoError(t, err)
		assert.Equal(t, f.Data, content, name)
	}
	assert.Empty(t, tree.Strangers())

	changed, err := tree.Check(t.Context(), m)
	require.NoError(t, err)
	assert.Equal(t, []string{old, closed, "db/open-1"}, changed, "repair must still refuse such an input")
}

func TestOnlyAWriteUnderWayIsLeftOutOfAnOpenSegment(t *testing.T) {
	torn := func(batches int) []byte { return preallocated(segmentOf(batches)[:len(segmentOf(batches))-4]) }
	for name, c := range map[string]struct{ later, want []byte }{
		"the write ends":     {preallocated(segmentOf(2)), preallocated(segmentOf(2))},
		"another one begins": {torn(3), preallocated(segmentOf(2))},
		"it is closed":       {segmentOf(2), preallocated(segmentOf(2))},
		"it is damaged":      {torn(2), torn(2)},
	} {
		disk, next := bytes.NewReader(nil), torn(2)
		got, err := readOpenSegment(&extent{parts: disk, size: 4096, fault: func(string, int64) error {
			disk.Reset(next)
			next = c.later
			return nil
		}})
		require.NoError(t, err)
		assert.Equal(t, c.want, got, name)
	}
}
