package backups

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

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
