package manticore_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/manticore"
)

// TestLastSurvivor: what the others wrote after this one had died, only their
// directories told.
func TestLastSurvivor(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "manticore", "all-killed-one-behind")
	dirs := nodes.Load(t)
	delete(dirs, "n1")
	delete(dirs, "n2")
	c := analyzetest.Memory(dirs).Run(t, []analyze.System{manticore.System{}}, analyze.Options{Lost: []string{"127.0.0.1:27062", "127.0.0.1:27112"}})[0]
	assert.Equal(t, "127.0.0.1:27062 and 127.0.0.1:27112 may have been ahead, and there is no copy of them", c.Plans[0].Unproven)
}
