package repair_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/repair"
)

// TestPlanWithoutItsDatabase: from a bundle, the plan that restores db.bin would write an empty snapshot.
func TestPlanWithoutItsDatabase(t *testing.T) {
	snapshot := analyze.Step{Op: analyze.Write, Node: "n1", File: "snapshot-2-9-1", Parts: []analyze.Part{{}}}
	_, err := repair.New("test", analyze.Cluster{}, analyze.Plan{ID: "restore-dump", EmbedsDatabase: true, Steps: []analyze.Step{snapshot}}, nil)
	assert.ErrorContains(t, err, "a bundle has no rows")
}
