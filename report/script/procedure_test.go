package script

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestAPlanWithoutALossAsksOnceForItsBackups(t *testing.T) {
	r := Recovery{Plan: &analyze.Plan{}}
	for i, node := range []string{"a", "b"} {
		start := analyze.Command{Step: i + 1, Node: node, Spec: step.Step{Kind: step.Start}, Work: &analyze.Work{Sites: []analyze.Site{{Node: node}}}}
		r.Plan.Commands = append(r.Plan.Commands, start)
		r.Plan.Procedure.Commands = append(r.Plan.Procedure.Commands, analyze.Command{Node: node, IsBackup: true, Why: "it is damaged"}, start)
	}

	requests := r.backupRequests()
	require.Len(t, requests, 1)
	assert.Equal(t, []string{"a", "b"}, requests[0].nodes)
	assert.Equal(t, 1, requests[0].before)

	r.Plan.Commands[0].Spec.Kind = step.Stop
	assert.Len(t, r.backupRequests(), 2)
}
