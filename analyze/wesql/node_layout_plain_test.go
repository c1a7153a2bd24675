package wesql_test

import (
	"encoding/binary"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/wesql"
)

// ordinaryLog returns the start of a binary log of MySQL 8.4: the magic, and a format description without a checksum.
func ordinaryLog() string {
	const formatDescription, headerSize, eventTypes = 15, 19, 42
	body := slices.Concat([]byte("\x04\x008.4.2"), make([]byte, 45+4), []byte{headerSize}, make([]byte, eventTypes+1+4))
	header := make([]byte, headerSize)
	header[4] = formatDescription
	binary.LittleEndian.PutUint32(header[9:], uint32(headerSize+len(body)))
	binary.LittleEndian.PutUint32(header[13:], uint32(4+headerSize+len(body)))
	return "\xfebin" + string(header) + string(body)
}

func TestPlainServerNeedsItsRedoDirectory(t *testing.T) {
	m := fstest.MapFS{}
	for _, name := range []string{"ibdata1", "mysql.ibd", "mysql/general_log.CSV"} {
		put(m, name, tablespace(0, 4, 4))
	}
	c := run(t, analyzetest.Nodes{"db": m}, analyze.Options{})[0]
	assert.Equal(t, analyze.Refuses, c.Nodes[0].Start.Outcome)
	assert.NotEmpty(t, c.Plans[0].Unproven)
	assert.NotContains(t, analyze.Notes(c.Plans[0].Commands)[0], "WeSQL")

	put(m, "my.cnf", "[mysqld]\ninnodb_log_group_home_dir=/redo\n")
	assert.Equal(t, analyze.Unknown, run(t, analyzetest.Nodes{"db": m}, analyze.Options{})[0].Nodes[0].Start.Outcome)
}

func TestLogsAreNoData(t *testing.T) {
	nodes := analyzetest.Nodes{"data": build(1, filled(1, 18)), "logger": build(2, filled(2, 18), "raft_replication_log_type_node=ON")}
	c := run(t, nodes, analyze.Options{})[0]
	assert.Equal(t, analyze.Contradicted, analyzetest.NodeOf(t, c, "data").DataPremise().Support)
	assert.True(t, analyzetest.NodeOf(t, c, "logger").DataPremise().Holds())
}

func TestDefaultBinaryLogIsOfAPlainServer(t *testing.T) {
	m := fstest.MapFS{}
	for _, name := range []string{"mysql.ibd", "auto.cnf", "ibdata1", "mysql/x", "binlog.index"} {
		put(m, name, "")
	}
	put(m, "binlog.000001", ordinaryLog())
	found, err := wesql.System{}.Find(m)
	require.NoError(t, err)
	require.Len(t, found, 1)
	assert.Equal(t, "mysql", found[0].Product)

	put(m, "db-relay-bin.000001", ordinaryLog())
	found, err = wesql.System{}.Find(m)
	require.NoError(t, err)
	assert.Len(t, found, 1, "a replica")
}
