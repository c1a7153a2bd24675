package cowsql_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

func TestAbsentSpareGetsNoStep(t *testing.T) {
	const spare = "10.0.0.2:8443"
	server := standalone(t)
	withSpare := raftlog.Configuration{Servers: []raftlog.Server{{ID: 1, Address: "1", Role: raftlog.Voter}, {ID: 2, Address: spare, Role: raftlog.Spare}}}
	for _, address := range []string{spare, "10.0.0.3:8443"} {
		files := withRows(t, server, "INSERT INTO nodes (name, description, address, schema, api_extensions, arch) "+
			"SELECT 'b', '', '"+address+"', schema, api_extensions, arch FROM nodes")
		files[globalDir+"open-2"] = file(opened(change(1, withSpare)))
		plan := judge(t, map[string]fstest.MapFS{"server1": files}).Plans[0]
		assert.False(t, slices.ContainsFunc(plan.Commands, func(c analyze.Command) bool { return c.On(spare) }), "the second row has %s", address)
	}
}
