package innodb_test

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

const trxSysXID = 38 + 1596 // of a small page

// percona is a node whose position is in the TRX_SYS page, at 100, and
// whose log goes on from there.
func percona(format uint32) (*node, *redolog.Blocks) {
	n := newNode()
	p := n.sys.Page(redolog.TrxSys)
	for i := range 128 {
		binary.BigEndian.PutUint32(p[redolog.TrxSlots+8*i+4:], redolog.NoPage)
	}
	binary.BigEndian.PutUint32(p[trxSysXID:], 0x77737265)
	copy(p[trxSysXID+4:], redolog.XID(groupA, 100))
	n.sys.Seal(redolog.TrxSys)
	n.checkpoint = 20480 + 100
	return n, &redolog.Blocks{Format: format, Checkpoint: n.checkpoint}
}

// commit is what Percona XtraDB Cluster writes for a transaction.
func commit(seqno int64) [][]byte {
	xid := redolog.XID(groupA, seqno)
	return [][]byte{
		redolog.MySQLNumber(4, 0, redolog.TrxSys, trxSysXID+4, 1), redolog.MySQLNumber(4, 0, redolog.TrxSys, trxSysXID+8, 32),
		redolog.MySQLNumber(4, 0, redolog.TrxSys, trxSysXID+12, 0), redolog.MySQLString(0, redolog.TrxSys, trxSysXID+16, xid[12:]...),
	}
}

// TestMySQL: the newest position is in the log alone, in every release.
func TestMySQL(t *testing.T) {
	for _, format := range []uint32{1, 2, 5, 6, 103, 104} {
		n, log := percona(format)
		n.file, _ = log.File(40)
		r := n.recover(t, innodb.Options{})
		assert.True(t, r.Log.Clean, "%d", format)
		assert.False(t, r.Log.Pending, "%d", format)
		assert.Equal(t, int64(100), r.Position.Seqno)
		assert.Equal(t, innodb.Exact, r.Bound, "%d: %v", format, r.Reasons)

		for seqno := range int64(60) {
			log.AppendMySQL(redolog.MySQLString(0, 7, 50, make([]byte, seqno)...))
			log.AppendMySQL(commit(101 + seqno)...)
		}
		var end uint64
		n.file, end = log.File(40)
		r = n.recover(t, innodb.Options{})
		assert.Equal(t, "aa010203-0000-0000-0000-000000000000:160", r.Position.String(), "%d", format)
		assert.Equal(t, innodb.FromRedo, r.From)
		assert.Equal(t, innodb.Exact, r.Bound, "%d: %v", format, r.Reasons)
		assert.Equal(t, end, r.Log.End)
		assert.Equal(t, int64(120), r.Log.Mtrs)
		assert.Equal(t, format != 6, r.Log.Pending, "%d", format)
		assert.Equal(t, innodb.StopBlock, r.Log.Stop)

		log.AppendMySQL(commit(161)...)
		log.Payload = log.Payload[:len(log.Payload)-1]
		n.file, _ = log.File(40)
		r = n.recover(t, innodb.Options{})
		assert.Equal(t, int64(160), r.Position.Seqno, "the log ends inside the last mini-transaction")
		assert.Equal(t, innodb.Exact, r.Bound)
		assert.Equal(t, end, r.Log.End)

		n.file[2048+512*9+100] ^= 1
		r = n.recover(t, innodb.Options{})
		assert.Less(t, r.Position.Seqno, int64(150))
		assert.Equal(t, []innodb.Cause{innodb.LogDamaged}, causes(r))
	}
}

// TestMySQLTornPage: copies of pages are in files of their own.
func TestMySQLTornPage(t *testing.T) {
	n, log := percona(6)
	log.AppendMySQL(redolog.MySQLString(0, 7, 50, 1))
	n.file, _ = log.File(40)
	binary.BigEndian.PutUint64(n.sys.Page(redolog.TrxSys)[16:], n.checkpoint)
	n.sys.Seal(redolog.TrxSys)
	f := n.files()
	copies := append(make([]byte, 3*small), n.sys.Page(redolog.TrxSys)...)
	n.sys.Page(redolog.TrxSys)[3000] ^= 1
	r, err := innodb.Recover(t.Context(), f, innodb.Options{})
	require.NoError(t, err)
	assert.Equal(t, []innodb.Cause{innodb.PageUnreadable}, causes(r))

	f.Doublewrite = []innodb.File{file("#ib_4096_0.dblwr", append(copies, 1, 2, 3))}
	r, err = innodb.Recover(t.Context(), f, innodb.Options{})
	require.NoError(t, err)
	assert.Equal(t, int64(100), r.Position.Seqno)
	assert.Equal(t, innodb.Exact, r.Bound, "%v", r.Reasons)
	assert.Equal(t, innodb.FromDoublewrite, r.From)
	assert.Equal(t, 1, r.Mended)
}

func TestReadCopies(t *testing.T) {
	s := redolog.NewSpace(7, 4096, 4)
	s.Start(2, 17855, 500)
	s.Seal(2)
	s.Start(3, 17855, 600)
	file := append(make([]byte, 4096), s.Bytes[2*4096:]...)
	copies, err := innodb.ReadCopies(bytes.NewReader(append(file, 1, 2, 3)), "data/#ib_4096_1.dblwr")
	require.NoError(t, err)
	assert.Equal(t, []innodb.PageCopy{{SpaceID: 7, Number: 2, LSN: 500, Good: true}, {SpaceID: 7, Number: 3, LSN: 600}}, copies)
	copies, err = innodb.ReadCopies(bytes.NewReader(file), "#ib_99999999999_1.dblwr")
	require.NoError(t, err)
	assert.Empty(t, copies)
	_, err = innodb.ReadCopies(iotest.ErrReader(iotest.ErrTimeout), "#ib_4096_1.dblwr")
	assert.ErrorIs(t, err, iotest.ErrTimeout)
}

// TestMySQLCheckpointInside: a checkpoint of MySQL 8.0 may be inside a
// mini-transaction, and the log goes on in another file.
func TestMySQLCheckpointInside(t *testing.T) {
	n, log := percona(6)
	for seqno := range int64(30) {
		log.AppendMySQL(commit(101 + seqno)...)
	}
	whole, end := log.File(20)
	binary.BigEndian.PutUint64(whole[512+8:], n.checkpoint+30)
	redolog.SealBlock(whole[512:1024])
	const cut = 2048 + 7*512
	second := append(make([]byte, 2048), whole[cut:]...)
	copy(second, whole[:512])
	binary.BigEndian.PutUint64(second[8:], n.checkpoint&^511+7*512)
	redolog.SealBlock(second[:512])
	f := n.files()
	f.Log = []innodb.File{file("#innodb_redo/#ib_redo5", whole[:cut]), file("#innodb_redo/#ib_redo6", second)}
	r, err := innodb.Recover(t.Context(), f, innodb.Options{})
	require.NoError(t, err)
	assert.Equal(t, int64(130), r.Position.Seqno)
	assert.Equal(t, innodb.Exact, r.Bound, "%v", r.Reasons)
	assert.Equal(t, end, r.Log.End)

	f.Log = f.Log[:1]
	r, err = innodb.Recover(t.Context(), f, innodb.Options{})
	require.NoError(t, err)
	assert.Less(t, r.Position.Seqno, int64(125))
}

// TestMySQLPrepared: undo tablespaces of MySQL 8 list their rollback segments
// themselves.
func TestMySQLPrepared(t *testing.T) {
	const array, rseg, undo = 3, 4, 5
	n, log := percona(6)
	n.undo = redolog.NewSpace(0xffffffef, small, 6)
	n.undo.PutSegment(rseg, 15000, nil, undo)
	binary.BigEndian.PutUint32(n.undo.Page(rseg)[38:], 0xfffffffe)
	n.undo.Seal(rseg)
	n.undo.PutUndo(undo, 15000, 77, 2, nil)
	p := n.undo.Start(array, 21, 15000)
	for i := range 128 {
		binary.BigEndian.PutUint32(p[56+4*i:], redolog.NoPage)
	}
	binary.BigEndian.PutUint32(p[56+4*7:], rseg)
	n.undo.Seal(array)
	n.file, _ = log.File(20)
	r := n.recover(t, innodb.Options{})
	assert.Empty(t, r.Prepared)
	assert.Equal(t, innodb.Exact, r.Bound, "%v", r.Reasons)

	log.AppendMySQL(commit(101)...)
	log.AppendMySQL(redolog.MySQL(24, 0xffffffef, undo, 0, 0, 0, 0, 78))
	log.AppendMySQL(redolog.MySQLNumber(2, 0xffffffef, undo, 56, 6), redolog.MySQLNumber(1, 0xffffffef, undo, 86+20, 1),
		redolog.MySQLString(0xffffffef, undo, 86+46, redolog.XID(groupA, 102)...))
	n.file, _ = log.File(20)
	r = n.recover(t, innodb.Options{})
	require.Len(t, r.Prepared, 1)
	assert.Equal(t, int64(102), r.Prepared[0].Seqno)
	assert.Equal(t, int64(101), r.Position.Seqno)
	assert.Equal(t, []innodb.Cause{innodb.PreparedUnknown}, causes(r))
}

// TestMySQLEncryptedBlocks: the log is encrypted from some block on.
func TestMySQLEncryptedBlocks(t *testing.T) {
	n, log := percona(6)
	for seqno := range int64(30) {
		log.AppendMySQL(commit(101 + seqno)...)
	}
	n.file, _ = log.File(20)
	for at := 2048 + 512*3; at < len(n.file); at += 512 {
		n.file[at+4] |= 0x80
		redolog.SealBlock(n.file[at:][:512])
	}
	r := n.recover(t, innodb.Options{})
	assert.True(t, r.Log.Encrypted)
	assert.Equal(t, []innodb.Cause{innodb.LogEncrypted}, causes(r))
	assert.Equal(t, innodb.StopEncrypted, r.Log.Stop)
}

// TestMySQLPrefixes: of a log that is cut short anywhere, no more is believed
// than what is there.
func TestMySQLPrefixes(t *testing.T) {
	n, log := percona(6)
	for seqno := range int64(5) {
		log.AppendMySQL(commit(101 + seqno)...)
	}
	whole, _ := log.File(4)
	for size := range whole {
		n.file = whole[:size:size]
		r := n.recover(t, innodb.Options{})
		requireSound(t, r)
		require.LessOrEqual(t, r.Position.Seqno, int64(105), "%d", size)
	}
}

// TestMySQLFlippedBits: a turned bit never makes a position that nobody wrote.
func TestMySQLFlippedBits(t *testing.T) {
	fixtures.FullTier(t)
	n, log := percona(6)
	for seqno := range int64(5) {
		log.AppendMySQL(commit(101 + seqno)...)
	}
	n.file, _ = log.File(4)
	for at := range n.file {
		if at >= 64 && at < 504 || at >= 560 && at < 1016 || at >= 1024 && at < 2048 {
			continue // nothing but zero bytes under a checksum
		}
		for bit := range 8 {
			n.file[at] ^= 1 << bit
			r := n.recover(t, innodb.Options{})
			n.file[at] ^= 1 << bit
			requireSound(t, r)
			require.GreaterOrEqual(t, r.Position.Seqno, int64(100), "byte %d bit %d", at, bit)
			require.LessOrEqual(t, r.Position.Seqno, int64(105), "byte %d bit %d", at, bit)
		}
	}
}

// FuzzMySQL applies arbitrary records.
func FuzzMySQL(f *testing.F) {
	for _, r := range append(commit(101), redolog.MySQL(59, 0, 7), redolog.MySQL(20, 1, undo1, 0, 3, 1, 2, 3), redolog.MySQL(25, 1, undo1, 0, 0, 0, 0, 9),
		redolog.MySQL(67, 9, 3, 1, 1, 0, 2, 0, 1, 0x80, 4, 0, 0, 0, 99, 6, 1, 2, 3), redolog.MySQL(70, 9, 3, 1, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 0, 0, 0, 0, 1, 0, 99, 0, 1, 2, 1, 5)) {
		f.Add(uint8(6), r)
		f.Add(uint8(103), r)
	}
	f.Fuzz(func(t *testing.T, format uint8, payload []byte) {
		n, log := percona(uint32(format))
		log.Starts, log.Payload = []int{0}, append(payload, 31)
		n.file, _ = log.File(len(payload)/496 + 3)
		requireSound(t, n.recover(t, innodb.Options{}))
	})
}

// TestRealMySQLLogs: every record of real logs has the length that its shape
// says, up to the last byte.
func TestRealMySQLLogs(t *testing.T) {
	fixtures.FullTier(t)
	const family = "wesql" // MySQL 8.0
	names := fixtures.Cases(family)
	if len(names) == 0 {
		t.Skip("no wesql cases: neither in fixtures nor in $LASTWRITE_TEST_DATA/corpus")
	}
	mtrs := int64(0)
	for _, name := range names[:min(len(names), 3)] {
		c := fixtures.Open(t, family, name)
		for _, n := range c.Nodes {
			_ = filepath.WalkDir(n.Path, func(dir string, e os.DirEntry, err error) error {
				if err != nil || e.Name() != "#innodb_redo" {
					return err
				}
				f := dataFiles(t, filepath.Dir(dir))
				if f.Log = openAll(t, dir, "#ib_redo*[0-9]"); len(f.System) == 0 {
					return nil
				}
				r, err := innodb.Recover(t.Context(), f, innodb.Options{})
				require.NoError(t, err)
				assert.Equal(t, innodb.FormatMySQL8030, r.Log.Format, dir)
				assert.Equal(t, innodb.StopBlock, r.Log.Stop, dir)
				assert.True(t, r.Position.IsUndefined(), dir)
				assert.Empty(t, r.Reasons, dir)
				assert.GreaterOrEqual(t, r.Log.End, r.Log.Checkpoint, dir)
				mtrs += r.Log.Mtrs
				return nil
			})
		}
	}
	t.Logf("%d mini-transactions", mtrs)
	assert.Greater(t, mtrs, int64(1000))
}
