package backups

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

func TestPlaceOfASeqno(t *testing.T) {
	l := &Log{Name: "bin.000001"}
	at := func(bytes int64) Offset { return Offset{l.Name, bytes} }
	before := logged{transaction{Start: 50, End: 100, XID: 10}, l}
	after := func(xid uint64) logged { return logged{transaction{Start: 300, End: 400, XID: xid}, l} }
	twoChanges := []Offset{at(200), at(300)}

	for name, tt := range map[string]struct {
		crossing
		want Offset
	}{
		"its own transaction":         {crossing{10, before, after(13), twoChanges}, at(100)},
		"the first schema change":     {crossing{11, before, after(13), twoChanges}, at(200)},
		"the last schema change":      {crossing{12, before, after(13), twoChanges}, at(300)},
		"a view":                      {crossing{11, before, after(14), nil}, at(100)},
		"a view among schema changes": {crossing{11, before, after(14), twoChanges}, Offset{}},
		"just before the logs":        {crossing{12, logged{}, after(13), nil}, at(300)},
		"long before the logs":        {crossing{5, logged{}, after(13), nil}, Offset{}},
	} {
		assert.Equal(t, tt.want, tt.place(), name)
	}
}

func TestOnlyACommitOfGaleraRefutesTheRecordWithoutLogs(t *testing.T) {
	outruns := func(file string, offset, seqno uint64) bool {
		last := innodb.CommitMark{LogPosition: innodb.LogPosition{File: file, Offset: offset}, Seqno: seqno}
		b := &Backup{
			Record:  &mariabackup.Record{Position: mariabackup.LogPosition{File: "bin.000006", Offset: 500}},
			Verdict: &Verdict{Pages: &Pages{Commits: innodb.Commits{Last: last}}},
		}
		return b.outrunsRecord()
	}

	assert.True(t, outruns("./bin.000007", 4, 9))
	assert.True(t, outruns("./db2-bin.000001", 4, 9))
	assert.False(t, outruns("./bin.000006", 400, 9), "a schema change has followed")
	assert.False(t, outruns("./bin.000007", 4, 0), "the logs may have been reset")
	assert.False(t, outruns("", 0, 0))
}
