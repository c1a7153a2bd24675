package collect

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestEngineErrorIsAFailedStart(t *testing.T) {
	var inspected container
	require.NoError(t, json.Unmarshal([]byte(`{"State": {"Error": "port is already allocated; DB_PASSWORD=PLANTED"},
		"Config": {"Image": "mariadb:11", "User": ""}, "HostConfig": {"Memory": 1024}}`), &inspected))
	c := &Container{Error: inspected.State.Error, Settings: inspected.settings()}
	facts := c.Observe(analyze.Host{}).Facts
	assert.Equal(t, map[string]string{"Image": "mariadb:11", "MemoryMax": "1024"}, facts.Manager.Settings)
	assert.NotContains(t, facts.Manager.Error, "PLANTED")

	status := nodestate.Assess([]*nodestate.Evidence{{Node: "db1", Stopped: true, Facts: facts}}, false)[0]
	assert.Equal(t, nodestate.Failed, status.State)
	assert.Contains(t, status.Cause.Quote, "already allocated")

	c.Running = true
	assert.Empty(t, c.Observe(analyze.Host{}).Facts.Manager.Error)
}
