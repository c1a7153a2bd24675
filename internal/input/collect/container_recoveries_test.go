package collect

import (
	"encoding/json"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
)

func TestContainerGetsOnlyItsOwnRecords(t *testing.T) {
	record := func(script, data string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte(nodestate.RecordSchema + "\nsystem galera\nbegun 2027-01-03T10:00:00Z\nscript " + script + "\ndata " + data)}
	}
	host := hostfacts.Machine{Root: fstest.MapFS{
		"var/lib/lastwrite/a/1/record": record("a", "/srv/db1/data"),
		"var/lib/lastwrite/b/1/record": record("b", "/srv/db10"),
		"var/lib/lastwrite/c/1/record": record("c", ""),
		"var/lib/lastwrite/d/1/record": {Data: []byte("damaged")},
	}}
	var c container
	c.State.StartedAt = "2027-01-03T12:00:20.5+02:00"
	now := time.Date(2027, 1, 3, 11, 0, 0, 0, time.UTC)

	// With --docker, the agent gets them as JSON.
	sent, err := json.Marshal(Container{Recoveries: c.readRecoveries(host, []containerMount{{Source: "/srv/db1"}}, now)})
	require.NoError(t, err)
	var received Container
	require.NoError(t, json.Unmarshal(sent, &received))

	facts := received.Observe(analyze.Host{}).Facts
	require.Len(t, facts.Records, 1)
	assert.Equal(t, "a", facts.Records[0].Script)
	assert.Equal(t, &nodestate.EngineTimes{Read: now, Started: time.Date(2027, 1, 3, 10, 0, 20, 0, time.UTC)}, facts.EngineTimes)
	assert.Len(t, facts.Unknown, 2, "the damaged record is reported, besides the processes")

	assert.Empty(t, c.readRecoveries(host, []containerMount{{Source: ""}}, now), "a mount without a source has no records")
}
