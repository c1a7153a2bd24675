package wesql_test

import (
	"bytes"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/fixtures/consensuslog"
	parser "github.com/lastwrite/lastwrite/parse/wesql"
)

// The nodes of a cluster that was killed under load; the second one led.
const (
	follower = "data-mycluster-mysql-0"
	leader   = "data-mycluster-mysql-1"
	lastFile = "binlog/mysql-bin.000002"
)

func killed(t *testing.T) map[string]fstest.MapFS {
	nodes, _ := analyzetest.Case(t, "wesql", "kubeblocks-volumes-log-beside-data")
	return nodes.Load(t)
}

// TestAppliedAfterRecovery: mysql.ibd says entry 116, and the redo log takes the
// tables to entry 618, where the real server went on.
func TestAppliedAfterRecovery(t *testing.T) {
	c := run(t, analyzetest.Memory(killed(t)), analyze.Options{})[0]
	f := analyzetest.NodeOf(t, c, follower).Facts.(*ondisk.Facts)
	require.NotNil(t, f.Engine.AppliedIndex)
	assert.EqualValues(t, 618, *f.Engine.AppliedIndex)
	assert.True(t, f.Engine.AppliedExact)
}

// TestLeaderLogCutBetweenEntries: nothing in the log shows that it lost its end,
// and InnoDB committed what is gone.
func TestLeaderLogCutBetweenEntries(t *testing.T) {
	in := killed(t)
	file := in[leader][lastFile]
	at := int64(0)
	_, err := parser.ReadLog(bytes.NewReader(file.Data), nil, lastFile, int64(len(file.Data)), parser.Options{Visit: func(e *parser.Entry) {
		if e.Index == 975 {
			at = e.Offset
		}
	}})
	require.NoError(t, err)
	require.NotZero(t, at)
	file.Data = file.Data[:at]
	c := run(t, analyzetest.Memory(in), analyze.Options{})
	analyzetest.AssertFound(t, c, at35(leader))
	assert.Contains(t, c[0].Plans[0].Title, "rebuild "+leader+" from "+follower)
	assert.Empty(t, c[0].Plans[0].Unproven, "the others have all that it committed")
}

func at35(node string) analyzetest.Want { return at("LWW035", node, "") }

// TestTablesOlderThanLog: the log of the leader goes on for 4000 transactions
// that InnoDB never saw. It must not lead, and what only its log has is not lost.
func TestTablesOlderThanLog(t *testing.T) {
	in := killed(t)
	more := consensuslog.New(2, 987)
	more.Leader = 2
	put(in[leader], "binlog/mysql-bin.000003", string(more.Fill(2, 987, 5000).InUse().Bytes))
	list := in[leader]["binlog/mysql-bin.index"]
	lines := strings.Split(strings.TrimSpace(string(list.Data)), "\n")
	list.Data = append(list.Data, strings.Replace(lines[len(lines)-1], "000002", "000003", 1)+"\n"...)
	c := run(t, analyzetest.Memory(in), analyze.Options{})
	analyzetest.AssertFound(t, c, at("LWW063", leader, ""))
	require.NotEmpty(t, c[0].Plans)
	p := c[0].Plans[0]
	assert.NotEqual(t, leader, p.Base)
	assert.Contains(t, p.Title, "the consensus log of "+leader)
	assert.Empty(t, p.Loses)
}
