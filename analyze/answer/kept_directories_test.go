package answer

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestOnlyAHealthyClusterListsItsOldData(t *testing.T) {
	kept := []nodestate.KeptDirectory{{Path: "/db.before-recovery", Bytes: 2048}, {Path: "/db.before-recovery-1", Bytes: 1024, IsPartial: true}}
	n := &analyze.Node{Name: "db1", Running: true}
	n.Observed.Facts = &nodestate.Facts{Storage: &nodestate.Storage{Kept: kept}}
	c := &analyze.Cluster{Nodes: []*analyze.Node{n}, Answer: analyze.Answer{Kind: analyze.Fine}}
	assert.Contains(t, keptDirectoryNotes(c), "db1 keeps old data in /db.before-recovery (2.0 KiB) and /db.before-recovery-1 (at least 1.0 KiB).")

	n.Running = false
	assert.Empty(t, keptDirectoryNotes(c))
}
