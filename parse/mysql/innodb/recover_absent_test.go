package innodb_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// TestAbsentFiles: what MariaDB 10.11 said when one of several files was taken away.
func TestAbsentFiles(t *testing.T) {
	const first, second = "ibdata1", "ibdata2"
	files := func(absent string) (out []innodb.DataFile) {
		for _, name := range []string{first, second} {
			out = append(out, innodb.DataFile{Name: name, Bytes: 10 * small, AutoExtend: name == second, Absent: name == absent})
		}
		return out
	}
	n := newNode().stopped()
	n.sys = redolog.NewSpace(0, small, 20)
	n.sys.PutTrxSys(15000, [2]uint32{}, redolog.Segment{Space: 0, Page: rseg0}, redolog.Segment{Space: 1, Page: rseg1})
	n.sys.PutSegment(rseg0, 15000, redolog.XID(groupA, 100))
	whole := n.sys.Bytes

	for absent, says := range map[string]string{
		first:  "InnoDB: The data file './ibdata1' was not found but one of the other data files './ibdata2' exists.",
		second: "InnoDB: Tablespace size stored in header is 30 pages, but the sum of data file sizes is 20 pages",
	} {
		f := n.files()
		f.System = []innodb.File{file(first, whole[:10*small])}
		if absent == first {
			f.System = []innodb.File{file(second, whole[10*small:])}
		}
		r, err := innodb.Recover(t.Context(), f, innodb.Options{DataFiles: files(absent)})
		require.NoError(t, err)
		assert.Equal(t, says, r.StartError)
		assert.Equal(t, []string{absent}, r.Absent)
	}

	n.undo = nil
	r := n.recover(t, innodb.Options{})
	assert.Equal(t, []string{"undo001"}, r.Absent)
}

func TestOnlyMariaDB105NeedsAFileThatTheLogCreates(t *testing.T) {
	n := newNode()
	n.end = n.log.Confirm(n.checkpoint)
	n.log.Append(redolog.FileCreate(9, "./t/a.ibd"))
	n.log.Append(redolog.Init(9, 0), redolog.Write(9, 0, 100, 1))
	refusal := func(release [2]int) string {
		return n.recover(t, innodb.Options{Release: release, Exists: func(string, uint32) bool { return false }}).StartError
	}
	assert.Equal(t, "InnoDB: Tablespace 9 was not found at ./t/a.ibd.", refusal([2]int{10, 5}))
	assert.Empty(t, refusal([2]int{10, 6}))
}
