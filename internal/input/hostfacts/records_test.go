package hostfacts

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestRecordsAreRead(t *testing.T) {
	stored, err := os.ReadFile("testdata/record-1")
	require.NoError(t, err)
	r := &reader{Server: Server{Dir: "/var/lib/mysql"}, Machine: Machine{Root: fstest.MapFS{
		"var/lib/lastwrite/a/1/record":          {Data: stored},
		"var/lib/lastwrite/b/1.undone-7/record": {Data: stored},
		"var/lib/lastwrite/c/1/record":          {Data: []byte(strings.Replace(string(stored), "record/1", "record/2", 1))},
		"var/lib/lastwrite/d/1/record":          {Data: stored[:40]},
		"var/lib/lastwrite/e/1/record":          {Data: []byte(strings.Replace(string(stored), "data /var/lib/mysql", "data /var/lib/mysql2", 1))},
	}}}
	r.readRecords()
	assert.Equal(t, []nodestate.Record{{
		Script: "4a20bc656944515be799bafc", System: "galera", Plan: "roll-forward-node2", Base: "node2", Loss: "loses 5 transactions that only node1 has",
		Data: "/var/lib/mysql", Lost: []string{"node3"}, Aside: []string{"/var/lib/mysql.before-recovery"}, Replay: 300, Started: true,
		Begun: time.Date(2026, 12, 28, 4, 58, 0, 0, time.UTC), Finished: time.Date(2026, 12, 28, 4, 59, 35, 0, time.UTC),
	}}, r.facts.Records)
	assert.Len(t, r.facts.Unknown, 2, "an unreadable record is reported")

	standIn := &reader{Server: Server{Dir: "/var/lib/mysql.before-recovery"}, Machine: r.Machine}
	standIn.readRecords()
	assert.Equal(t, r.facts.Records, standIn.facts.Records, "the directory that is read in the place of an empty one")
}
