package manticore_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
)

// TestLossOfANodeWithoutItsLog: its tables show less than it had. Nothing is lost only if
// the position that it recorded is in the tables of another node.
func TestLossOfANodeWithoutItsLog(t *testing.T) {
	for name, c := range map[string]struct {
		recorded int // in shared memory, 0 for none
		known    bool
	}{
		"it was as far as the others": {10, true},
		"it was ahead":                {15, false},
		"nothing tells":               {0, false},
	} {
		n3 := posts(3, 9, func(n *node) { n.clusters[0].memory = c.recorded })
		for file := range n3 {
			if strings.Contains(file, "/binlog/") {
				delete(n3, file)
			}
		}
		plan := one(t, map[string]fstest.MapFS{"n1": posts(1, 9, nil), "n2": posts(2, 9, nil), "n3": n3}).Plans[0]
		assert.Equal(t, "n1", plan.Base, name)
		assert.Equal(t, c.known, plan.Unproven == "", "%s: %s", name, plan.Unproven)
	}
}
