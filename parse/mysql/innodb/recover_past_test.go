package innodb_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// worked is a node that committed 101 to 103 and changed a table, whose files have all
// of it, and that wrote 104 after its checkpoint. own are the LSNs at which 102 and 103
// end.
func worked() (n *node, own [2]uint64) {
	n = newNode()
	n.log.Append(redolog.Write(0, rseg0, seqnoAt, seqno(101)...))
	for i := range own {
		n.log.Append(redolog.Write(0, rseg0, seqnoAt, seqno(uint64(102+i))...), redolog.Write(9, 3, 100, 1))
		own[i] = n.log.LSN
	}
	n.sys.PutSegment(rseg0, own[1], redolog.XID(groupA, 103))
	n.checkpoint = n.log.LSN
	n.stopped()
	n.log.Append(redolog.FileModify(9, "./t/a.ibd"), redolog.Write(0, rseg0, seqnoAt, seqno(104)...))
	return n, own
}

func TestOneMoment(t *testing.T) {
	n, own := worked()
	r := n.recover(t, innodb.Options{})
	assert.Equal(t, int64(104), r.Position.Seqno)
	assert.Equal(t, int64(103), r.Stored.Seqno)
	assert.Empty(t, r.Reasons)
	assert.Equal(t, map[uint32][]innodb.PageLSN{9: {{Number: 3, LSN: own[1]}}}, r.Written)
}

// TestPagesOlderThanLog: an ibdata1 of an earlier time lacks what the log does not
// write again, and the server does not notice.
func TestPagesOlderThanLog(t *testing.T) {
	n, own := worked()
	n.sys.PutSegment(rseg0, own[0], redolog.XID(groupA, 102))
	r := n.recover(t, innodb.Options{})
	assert.Equal(t, int64(104), r.Position.Seqno, "the server does not notice")
	assert.Equal(t, int64(102), r.Stored.Seqno)
	assert.Equal(t, innodb.AtLeast, r.Bound)
	assert.Equal(t, []innodb.Cause{innodb.PagesOlder}, causes(r))
}

// TestLogOfAnotherServer: no mini-transaction of it ends where one of this server did.
func TestLogOfAnotherServer(t *testing.T) {
	n, own := worked()
	n.sys.PutSegment(rseg0, own[1]-3, redolog.XID(groupA, 102))
	assert.Contains(t, causes(n.recover(t, innodb.Options{})), innodb.LogForeign)
}

// TestFreedLater: a page that the log frees after the checkpoint need not have been
// written before.
func TestFreedLater(t *testing.T) {
	n, own := worked()
	n.log.Append(redolog.Free(9, 3))
	assert.Empty(t, n.recover(t, innodb.Options{}).Written)
	n.sys.PutSegment(rseg0, own[0], redolog.XID(groupA, 102))
	n.log.Append(redolog.Init(0, rseg0), redolog.Write(0, rseg0, xidAt, redolog.XID(groupA, 105)...))
	assert.Empty(t, n.recover(t, innodb.Options{}).Reasons)
}

func TestLacks(t *testing.T) {
	n, own := worked()
	written := n.recover(t, innodb.Options{}).Written[9]
	table := redolog.NewSpace(9, small, 5)
	for _, c := range []struct {
		lsn   uint64
		older bool
	}{{own[1], false}, {own[1] + 500, false}, {own[0], true}, {0, false}} {
		table.Start(3, 17855, c.lsn)
		table.Seal(3)
		at, older, err := innodb.Lacks(file("t/a.ibd", table.Bytes), 9, written)
		require.NoError(t, err)
		assert.Equal(t, c.older, older, "%d", c.lsn)
		if older {
			assert.Equal(t, int64(3*small), at.Offset)
		}
	}
	_, older, err := innodb.Lacks(file("t/a.ibd", table.Bytes), 8, written)
	require.NoError(t, err)
	assert.False(t, older, "another tablespace")
}

// TestLaterFile: of the system tablespace the position is in the first file, and tables
// can be in the others.
func TestLaterFile(t *testing.T) {
	n := newNode()
	n.sys = redolog.NewSpace(0, small, 20)
	n.log.Append(redolog.Write(0, 12, 100, 1))
	n.checkpoint = n.log.LSN
	n.stopped()
	n.sys.PutTrxSys(15000, [2]uint32{}, redolog.Segment{Space: 0, Page: rseg0}, redolog.Segment{Space: 1, Page: rseg1})
	n.sys.PutSegment(rseg0, 15000, redolog.XID(groupA, 100))
	for lsn, want := range map[uint64][]innodb.Cause{n.checkpoint: nil, 15000: {innodb.PagesOlder}, 90000: {innodb.PageAhead}} {
		n.sys.Start(12, 17855, lsn)
		n.sys.Seal(12)
		f := n.files()
		f.System = []innodb.File{file("ibdata1", n.sys.Bytes[:10*small]), file("ibdata2", n.sys.Bytes[10*small:])}
		r, err := innodb.Recover(t.Context(), f, innodb.Options{})
		require.NoError(t, err)
		assert.Equal(t, want, causes(r), "%d", lsn)
	}
}

// TestRestOfLastBlock: what a server leaves after the end of its log can look like
// records of the lap before, and even end where those go on.
func TestRestOfLastBlock(t *testing.T) {
	const ring, leftAt = 16 << 10, 20000
	for name, lsnOfPage := range map[string]uint64{"the page lacks them": 15000, "the page is from within them": leftAt + 3} {
		t.Run(name, func(t *testing.T) {
			n := newNode()
			n.sys.PutSegment(rseg0, lsnOfPage, redolog.XID(groupA, 100))
			n.log.LSN = leftAt
			n.log.Append(redolog.Write(0, rseg0, seqnoAt, seqno(99)...), redolog.Write(9, 3, 100, 1))
			for n.log.LSN < leftAt+ring-200 {
				n.log.Append(redolog.Write(8, 3, 100, 1))
			}
			n.checkpoint = n.log.LSN
			r := n.stopped().recover(t, innodb.Options{})
			assert.Empty(t, r.Reasons)
			assert.Equal(t, map[uint32][]innodb.PageLSN{8: {{Number: 3, LSN: n.checkpoint}}}, r.Written)
		})
	}
}

// TestGapBeforeCheckpoint: what cannot be read may have freed a page, so that the
// changes before it prove nothing.
func TestGapBeforeCheckpoint(t *testing.T) {
	n := newNode()
	n.log.Append(redolog.Write(9, 3, 100, 1))
	n.log.Raw(make([]byte, 20))
	n.log.Append(redolog.Write(8, 3, 100, 1))
	n.checkpoint = n.log.LSN
	assert.Equal(t, map[uint32][]innodb.PageLSN{8: {{Number: 3, LSN: n.checkpoint}}}, n.stopped().recover(t, innodb.Options{}).Written)
}

// TestGapAtCheckpoint: the same holds where nothing can be read between the gap and the checkpoint.
func TestGapAtCheckpoint(t *testing.T) {
	n := newNode()
	n.log.Append(redolog.Write(9, 3, 100, 1))
	n.log.Raw(make([]byte, 64))
	n.checkpoint = n.log.LSN
	assert.Empty(t, n.stopped().recover(t, innodb.Options{}).Written)
}
