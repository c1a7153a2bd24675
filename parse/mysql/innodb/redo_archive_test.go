package innodb_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// The LSNs at which the files of archivedNode start. The checkpoint is in the second, the end in the third, and the last is empty.
const (
	archiveCapacity = 4096
	firstArchive    = 12288
	secondArchive   = firstArchive + archiveCapacity
	thirdArchive    = secondArchive + archiveCapacity
	lastArchive     = thirdArchive + archiveCapacity
)

// archivedNode has seqno 101 in a mini-transaction that spans two files.
func archivedNode(secret *redolog.Secret) (*node, map[uint64][]byte) {
	n := newNode()
	if secret != nil {
		n.log.Nonce, n.log.Secret = []byte("12345678"), secret
	}
	earlier := n.log.Confirm(n.checkpoint)
	n.checkpoint = n.log.LSN
	n.crashed()
	n.log.Append(redolog.Write(0, 7, 50, make([]byte, 1000)...), redolog.Write(0, rseg0, seqnoAt, seqno(101)...))
	return n, n.log.Archive(archiveCapacity, earlier, n.end)
}

func recoverArchive(t testing.TB, n *node, archive map[uint64][]byte, o innodb.Options) *innodb.Recovery {
	files := n.files()
	files.Log = nil
	for _, lsn := range slices.Sorted(maps.Keys(archive)) {
		files.Log = append(files.Log, file(fmt.Sprintf("ib_%016x.log", lsn), archive[lsn]))
	}
	r, err := innodb.Recover(t.Context(), files, o)
	require.NoError(t, err)
	return r
}

func TestArchive(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*node, map[uint64][]byte)
		seqno  int64
		causes []innodb.Cause
	}{
		"complete":                  {func(*node, map[uint64][]byte) {}, 101, nil},
		"old files were removed":    {func(_ *node, a map[uint64][]byte) { delete(a, firstArchive) }, 101, nil},
		"the next file is empty":    {func(_ *node, a map[uint64][]byte) { a[lastArchive] = nil }, 101, nil},
		"a checkpoint is torn":      {func(_ *node, a map[uint64][]byte) { a[secondArchive][15]++ }, 101, nil},
		"the end is missing":        {func(_ *node, a map[uint64][]byte) { a[thirdArchive], a[lastArchive] = nil, nil }, 100, []innodb.Cause{innodb.LogCut}},
		"the checkpoint is missing": {func(_ *node, a map[uint64][]byte) { delete(a, secondArchive) }, 100, []innodb.Cause{innodb.LogUnreadable}},
		"it is being switched off":  {func(n *node, a map[uint64][]byte) { clear(a); a[firstArchive] = n.log.File(n.checkpoint, n.end) }, 101, nil},
	} {
		n, archive := archivedNode(nil)
		c.change(n, archive)

		r := recoverArchive(t, n, archive, innodb.Options{})
		assert.Equal(t, c.seqno, r.Position.Seqno, name)
		assert.Equal(t, c.causes, causes(r), name)
		assert.Equal(t, c.causes == nil, r.Bound == innodb.Exact, name)
	}
}

// The file is the start of the archive of a new MariaDB 13.0.2, after two shutdowns. The next start logged its end.
func TestRealArchive(t *testing.T) {
	log := file("ib_0000000000003000.log", fixtures.Gunzip(t, "testdata/archive-13.0.2.log.gz"))
	l, refusal, damage, err := innodb.ReadLog(t.Context(), []innodb.File{log}, func([]byte) {})

	require.NoError(t, err)
	assert.Empty(t, refusal)
	assert.Empty(t, damage)
	assert.True(t, l.Clean)
	assert.Equal(t, uint64(35823), l.End)
}

func TestEncryptedArchive(t *testing.T) {
	key, wrong := []byte("the key of theirs, with 32 bytes"), []byte("no key of theirs")
	n, archive := archivedNode(redolog.NewSecret(key))

	r := recoverArchive(t, n, archive, innodb.Options{LogKeys: func() [][]byte { return [][]byte{wrong} }})
	assert.Equal(t, []innodb.Cause{innodb.LogEncrypted}, causes(r))
	assert.False(t, r.Log.Clean)

	r = recoverArchive(t, n, archive, innodb.Options{LogKeys: func() [][]byte { return [][]byte{wrong, key} }})
	assert.Equal(t, int64(101), r.Position.Seqno)
	assert.Equal(t, innodb.Exact, r.Bound, "%v", r.Reasons)
}

// FuzzArchive: a log that is followed starts and ends within its files.
func FuzzArchive(f *testing.F) {
	_, seed := archivedNode(nil)
	f.Add(uint64(secondArchive), seed[secondArchive][:48], seed[secondArchive][redolog.HeaderSize:])
	f.Fuzz(func(t *testing.T, lsn uint64, head, records []byte) {
		n, archive := archivedNode(nil)
		content := append(make([]byte, redolog.HeaderSize), records...)
		copy(content, head)
		archive[lsn] = content

		if l := recoverArchive(t, n, archive, innodb.Options{}).Log; l.Format == innodb.FormatArchive && l.End != 0 {
			assert.True(t, l.First <= l.Checkpoint && l.Checkpoint <= l.End, "%+v", l)
		}
	})
}
