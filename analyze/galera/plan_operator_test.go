package galera

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

// underOperator makes pods of nodes. change sets the operator's state for each.
func underOperator(nodes []maker, change func(o *nodestate.Operator, pod int)) []maker {
	for i, m := range nodes {
		o := &nodestate.Operator{Replicas: len(nodes), IsConfigured: true}
		change(o, i)
		m.Node.Path, m.Node.Observed.Start = fmt.Sprint("storage-db-", i), &nodestate.ContainerStart{Operator: o}
	}
	return nodes
}

func choiceOf(isNamed bool) nodestate.PodChoice {
	if isNamed {
		return nodestate.ThisPod
	}
	return nodestate.AnotherPod
}

func TestOnlyARightOperatorIsAwaited(t *testing.T) {
	const stale, best = 2, 0
	outdated := int64(1 << 40)
	for name, test := range map[string]struct {
		change    func(o *nodestate.Operator, pod int)
		isAwaited bool
	}{
		"it has not begun":          {func(*nodestate.Operator, int) {}, true},
		"it has chosen well":        {func(o *nodestate.Operator, pod int) { o.Chosen = choiceOf(pod == best) }, true},
		"disabled after its start":  {func(o *nodestate.Operator, _ int) { o.IsDisabled, o.IsRecovering = true, true }, true},
		"it has chosen a stale pod": {func(o *nodestate.Operator, pod int) { o.Chosen = choiceOf(pod == stale) }, false},
		"a stale pod is forced":     {func(o *nodestate.Operator, pod int) { o.Forced = choiceOf(pod == stale) }, false},
		"a stale pod has the flag":  {func(o *nodestate.Operator, pod int) { o.IsFlagged = pod == stale }, false},
		"its record is wrong":       {func(o *nodestate.Operator, pod int) { o.Seqno = map[int]*int64{stale: &outdated}[pod] }, false},
		"a job fails":               {func(o *nodestate.Operator, pod int) { o.HasFailedJob = pod == stale }, false},
		"disabled":                  {func(o *nodestate.Operator, _ int) { o.IsDisabled = true }, false},
		"suspended":                 {func(o *nodestate.Operator, _ int) { o.IsSuspended = true }, false},
		"down":                      {func(o *nodestate.Operator, _ int) { o.IsDown = true }, false},
		"a new resource":            {func(o *nodestate.Operator, _ int) { o.IsConfigured = false }, false},
		"a pod is missing":          {func(o *nodestate.Operator, _ int) { o.Replicas++ }, false},
		"it has tried for an hour":  {func(o *nodestate.Operator, _ int) { o.IsRecovering, o.RecoveringSeconds = true, 3600 }, false},
	} {
		c := judged(t, analyze.Options{}, underOperator(crashedTogether(t), test.change)...)[0]
		assert.Equal(t, test.isAwaited, c.Plans[0].Kind == analyze.Wait, name)
		assert.Equal(t, !test.isAwaited, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG207" }), name)
	}
}

func TestLeftoversOfAServingCluster(t *testing.T) {
	for id, change := range map[string]func(*nodestate.Operator, int){
		"LWG205": func(o *nodestate.Operator, pod int) { o.Forced = choiceOf(pod == 0) },
		"LWG206": func(o *nodestate.Operator, _ int) { o.IsSuspended = true },
	} {
		nodes := crashedTogether(t)
		for _, m := range nodes {
			m.with(running(analyze.StateServing))
		}

		c := judged(t, analyze.Options{}, underOperator(nodes, change)...)[0]
		assert.True(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == id }), id)
		if assert.Len(t, c.Plans[0].Commands, 1, id) {
			assert.Contains(t, c.Plans[0].Commands[0].Run, `"forceClusterBootstrapInPod":null`)
		}
	}
}

func TestOnlyThePodsOfAllReplicasAreAllMembers(t *testing.T) {
	for name, c := range map[string]struct {
		replicas int
		lastPod  string
		hasAll   bool
	}{
		"all":                    {3, "storage-db-2", true},
		"one is missing":         {4, "storage-db-2", false},
		"a removed pod is given": {3, "storage-db-3", false},
		"a pod is given twice":   {3, "storage-db-1", false},
	} {
		nodes := underOperator(crashedTogether(t), func(o *nodestate.Operator, _ int) { o.Replicas = c.replicas })
		nodes[2].Node.Path = c.lastPod
		g := &state.Group{}
		g.Nodes = []*state.Model{nodes[0].Model, nodes[1].Model, nodes[2].Model}
		assert.Equal(t, c.hasAll, g.HasAllReplicas(), name)
	}
}
