package manticore_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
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
	plan := run(t, hosts, analyze.Options{})[0].Plans[0]
	assert.Equal(t, analyze.Restore, plan.Kind)
	assert.Contains(t, plan.Title, "The tables exist")
	assert.Contains(t, plan.Title, "Restore the file of n1 and n2")
}
