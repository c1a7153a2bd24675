package ondisk

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// TestMend: pages that the redo log makes again are no damage, wherever they
// are.
func TestMend(t *testing.T) {
	bad := func(number uint32, p innodb.Problem) innodb.BadPage {
		return innodb.BadPage{Number: number, Offset: int64(number) * pageBytes, Verdict: innodb.Verdict{Problem: p}}
	}
	r := innodb.Result{File: table, Space: innodb.Space{ID: 5}, Pages: 9, Damaged: 4, Displaced: 2,
		BadPages: []innodb.BadPage{bad(3, innodb.BadSum), bad(4, innodb.Misplaced), bad(5, innodb.Torn), bad(6, innodb.Foreign)}}
	system := innodb.Result{File: "ibdata1", Copies: []innodb.PageCopy{
		{SpaceID: 5, Number: 5, LSN: 150, Good: true},
		{SpaceID: 5, Number: 6, LSN: 150, Good: true}, // a server does not look for it
	}}
	m := &Directory{Pages: []Tablespace{NewTablespace(r), NewTablespace(system)}, Node: &analyze.Node{}}
	made, tell := m.WatchRemadePages()
	for number := range uint32(5) {
		tell(5, number)
		tell(6, number+5)
	}
	assert.Equal(t, map[pageID]bool{{5, 3}: true, {5, 4}: true}, made)
	m.Engine = &Engine{Made: made, Checkpoint: 100, End: 200}
	m.ExcuseRemadePages()
	assert.Equal(t, []string{"ibdata1", table}, []string{m.Pages[0].File, m.Pages[1].File})
	assert.Equal(t, uint64(3), m.Pages[1].Check.Mended)
	assert.Equal(t, uint64(1), m.Pages[1].Displaced)
	_, tell = (&Directory{}).WatchRemadePages()
	assert.Nil(t, tell)
}

// TestHolds: copies beside the data directory are not the node's.
func TestHolds(t *testing.T) {
	host := fstest.MapFS{
		"var/lib/mysql/t/far.isl": {Data: []byte("/mnt/fast/t/far.ibd\n")},
		"mnt/fast/t/far.ibd":      {},
		"var/lib/mysql.old/t.ibd": {},
	}
	l := Layout{Data: "var/lib/mysql", System: "mnt/system", Undo: "mnt/undo"}
	l.findRemote(host)
	for name, want := range map[string]bool{
		"var/lib/mysql/t/a.ibd": true, "mnt/system/ibdata1": true, "mnt/undo/undo001": true, "mnt/fast/t/far.ibd": true,
		"var/lib/mysql.old/t.ibd": false, "mnt/fast/t/other.ibd": false, "var/lib/mysql/t/a.frm": false,
	} {
		assert.Equal(t, want, l.holds(name), name)
	}
	l = Layout{Data: "."}
	assert.True(t, l.holds("t/a.ibd"))
}

// TestIsRedo: what the position is read from is not read a second time.
func TestIsRedo(t *testing.T) {
	l := Layout{Redo: "."}
	assert.True(t, l.isRedo("ib_logfile0"))
	assert.True(t, l.isRedo("#innodb_redo/#ib_redo12"))
	assert.False(t, l.isRedo("t/ib_logfile0"))
	assert.False(t, l.isRedo("#innodb_redo/#ib_redo12_tmp"))
}

// TestEmptyTablespaceOfASchemaChange: the server creates a file before it logs its first page.
func TestEmptyTablespaceOfASchemaChange(t *testing.T) {
	const file = "t/p#P#p0#TMP#.ibd"
	m := crashedMember()
	assert.False(t, m.isBeingCreated(file))
	assert.True(t, withZeroUUID(m).isBeingCreated(file))
	m.Engine.Gone = []string{file}
	assert.False(t, m.isBeingCreated(file), "it had an index")
}
