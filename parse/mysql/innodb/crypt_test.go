package innodb_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// TestEncryptedSegments: the position is what the log writes in clear.
func TestEncryptedSegments(t *testing.T) {
	encrypted := func() *node {
		n := newNode().crashed()
		n.undo.PutUndo(undo1, 15000, 77, 2, nil)
		n.sys.Encrypt(rseg0)
		n.undo.Encrypt(rseg1)
		n.undo.Encrypt(undo1)
		return n
	}
	n := encrypted()
	r := n.recover(t, innodb.Options{})
	assert.Equal(t, []innodb.Cause{innodb.PageEncrypted}, causes(r))
	assert.Equal(t, innodb.None, r.Bound)

	xid := redolog.XID(groupA, 104)[12+9:] // the first byte is there already
	n.log.Append(redolog.Write(1, rseg1, xidAt+12+9, xid...))
	r = n.recover(t, innodb.Options{})
	assert.Equal(t, int64(104), r.LogSeqno)
	assert.Equal(t, innodb.None, r.Bound, "nobody tells which history")
	r = n.recover(t, innodb.Options{Histories: []galera.UUID{{0xaa, 9}, groupA}})
	assert.Equal(t, "aa010203-0000-0000-0000-000000000000:104", r.Position.String())
	assert.Equal(t, innodb.FromRedo, r.From)
	assert.Equal(t, innodb.Exact, r.Bound, "%v", r.Reasons)

	n.log.Append(redolog.Write(0, rseg0, seqnoAt+1, 9))
	r = n.recover(t, innodb.Options{Histories: []galera.UUID{groupA}})
	assert.Equal(t, int64(104), r.Position.Seqno, "the last seqno is not written in full")
	assert.Equal(t, []innodb.Cause{innodb.PageEncrypted}, causes(r))

	n = encrypted()
	n.log.Append(redolog.Write(0, rseg0, xidAt, redolog.XID(groupA, 104)...))
	n.log.Append(redolog.Write(1, undo1, 57, 1, 0, 86))
	n.log.Append(redolog.Write(1, undo1, 57, 5), redolog.Write(1, undo1, 86+20, 1), redolog.Write(1, undo1, 86+46, redolog.XID(groupA, 105)...))
	r = n.recover(t, innodb.Options{})
	assert.Equal(t, []innodb.Cause{innodb.PreparedUnknown}, causes(r))
	require.Len(t, r.Prepared, 1)
	assert.Equal(t, int64(105), r.Prepared[0].Seqno)
	n.log.Append(redolog.Write(1, undo1, 57, 2))
	r = n.recover(t, innodb.Options{})
	assert.Equal(t, innodb.Exact, r.Bound, "%v", r.Reasons)
	assert.Equal(t, int64(104), r.Position.Seqno)
}

func TestEncryptedLog(t *testing.T) {
	n := newNode()
	n.log.Nonce = []byte("12345678")
	n.stopped()
	r := n.recover(t, innodb.Options{})
	assert.True(t, r.Log.Encrypted)
	assert.True(t, r.Log.Clean)
	assert.Equal(t, innodb.Exact, r.Bound)
	n.log.Append(redolog.Write(0, rseg0, seqnoAt, seqno(101)...))
	r = n.recover(t, innodb.Options{})
	assert.Equal(t, int64(100), r.Position.Seqno)
	assert.Equal(t, innodb.AtLeast, r.Bound)
	assert.Equal(t, []innodb.Cause{innodb.LogEncrypted}, causes(r))
	assert.Equal(t, n.log.LSN, r.Log.End)
}

// TestLogKey: with the key of the server an encrypted log is one like others.
func TestLogKey(t *testing.T) {
	const keyFile = "# keys\n2;00112233445566778899aabbccddeeff\n1;a7addd9adea9978fda19f21e6be987880e68ac92632ca052e5bb42b1a506939a # first\n"
	key := innodb.ParseLogKey([]byte(keyFile))
	require.Len(t, key, 32)
	assert.Nil(t, innodb.ParseLogKey([]byte("-----BEGIN PRIVATE KEY-----\n1;xyz\n3;00112233445566778899aabbccddeeff")))
	secret := redolog.NewSecret(key)

	streams := newNode()
	streams.log.Nonce, streams.log.Secret = []byte("12345678"), secret
	streams.crashed()
	streams.log.Append(redolog.Write(0, 7, 50, make([]byte, 100)...), redolog.Write(0, rseg0, seqnoAt, seqno(101)...))

	blocks := newNode()
	blocks.checkpoint = 20480 + 100
	b := &redolog.Blocks{Format: 0x50485953 | 1<<31, Checkpoint: blocks.checkpoint}
	b.Append(redolog.FileCheckpoint(blocks.checkpoint))
	b.Append(redolog.Write(0, 7, 50, make([]byte, 100)...), redolog.Write(0, rseg0, seqnoAt, seqno(101)...))
	blocks.file, _ = b.File(40)
	secret.EncryptBlocks(blocks.file, blocks.checkpoint)

	wrong := []byte("no key of theirs")
	ring := func(keys ...[]byte) innodb.Options {
		return innodb.Options{LogKeys: func() [][]byte { return keys }}
	}
	for name, n := range map[string]*node{"10.8 and later": streams, "10.5": blocks} {
		for _, o := range []innodb.Options{{}, ring(), ring(wrong), ring([]byte("short"))} {
			r := n.recover(t, o)
			assert.Equal(t, []innodb.Cause{innodb.LogEncrypted}, causes(r), name)
			assert.Equal(t, int64(100), r.Position.Seqno)
		}
		r := n.recover(t, ring(wrong, key))
		assert.Equal(t, int64(101), r.Position.Seqno, name)
		assert.Equal(t, innodb.Exact, r.Bound, "%s: %v", name, r.Reasons)
		assert.True(t, r.Log.Encrypted)
	}
}

// TestCipherModeAfterShutdown: only the log before the checkpoint tells the mode. The wrong one
// invents changes that the pages seem to lack.
func TestCipherModeAfterShutdown(t *testing.T) {
	key := []byte("a key of sixteen")
	for _, isCTR := range []bool{false, true} {
		n := newNode()
		n.log.Nonce = []byte("12345678")
		n.log.Secret = redolog.NewSecret(key)
		n.log.Secret.IsCTR = isCTR
		for i := range byte(50) {
			n.log.Nonce[0] = i
			n.log.Append(redolog.Write(9, 3, 100, make([]byte, 40)...), redolog.Write(9, 3, 200, i))
		}
		n.checkpoint = n.log.LSN
		r := n.stopped().recover(t, innodb.Options{LogKeys: func() [][]byte { return [][]byte{key} }})
		assert.True(t, r.Log.Clean)
		assert.Empty(t, r.Reasons)
		assert.Equal(t, map[uint32][]innodb.PageLSN{9: {{Number: 3, LSN: n.checkpoint}}}, r.Written, "CTR: %v", isCTR)
	}
}

func TestEncryptedLogMayCreateAnUnwrittenUndoPage(t *testing.T) {
	n := newNode()
	n.undo.PutSegment(rseg1, 15000, redolog.XID(groupA, 90), 5)
	n.log.Nonce = []byte("12345678")
	n.stopped()
	assert.Contains(t, causes(n.recover(t, innodb.Options{})), innodb.PageUnreadable, "a clean log creates nothing")
	n.log.Append(redolog.Init(1, 5))
	assert.Equal(t, []innodb.Cause{innodb.LogEncrypted}, causes(n.recover(t, innodb.Options{})))
}
