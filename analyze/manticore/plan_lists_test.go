package manticore_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
)

// TestNobodyHasLists: a power loss left an empty manticore.json on all hosts. Their tables
// are data, and nothing can serve them before the file is back.
func TestNobodyHasLists(t *testing.T) {
	hosts := real(t, "all-killed-one-behind")
	for _, host := range hosts {
		for name := range host {
			if strings.HasSuffix(name, "/manticore.json") {
				host[name] = &fstest.MapFile{}
			}
		}
	}
	p := one(t, hosts).Plans[0]
	assert.Equal(t, "n1", p.Base)
	assert.Empty(t, p.Loses)
	after := one(t, analyzetest.CarryOut(t, p, analyzetest.Memory(hosts)))
	assert.True(t, after.Nodes[0].Standalone)
	assert.True(t, firstTable(t, after, "n1").Served)

	delete(hosts, "n2") // it may have the file
	assert.Equal(t, analyze.Restore, one(t, hosts).Plans[0].Kind)
}
