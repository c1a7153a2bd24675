package galera

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// TestWhenTheSidesParted: the logs say when a split brain began, and nothing does
// where there is none.
func TestWhenTheSidesParted(t *testing.T) {
	for name, want := range map[string]string{
		"split-brain-isolated-pc-bootstrap": "2026-11-21T23:40:39Z", // node3 was cut off at seqno 620
		"all-killed-under-load":             "",
	} {
		nodes, _ := analyzetest.Case(t, "galera", name)
		parted := judgedAs(t, nodes, analyze.Options{}).Parted
		assert.Equal(t, want, prose.If(!parted.IsZero(), "%s", parted.Reading.Format(time.RFC3339)), name)
	}
}
