package command

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/report/script"
)

// TestNoScriptStopsAPrimaryNode: the operator gets lines to paste instead, which keep the decision.
func TestNoScriptStopsAPrimaryNode(t *testing.T) {
	last := &analyze.LastRun{State: analyze.StateNoQuorum, WasUp: true}
	c := analyze.Cluster{System: "galera", Nodes: []*analyze.Node{
		{Name: "n1"}, {Name: "n2", Observed: analyze.Observation{Running: true, Opened: true, Last: last}},
	}}
	stop := analyze.Command{Run: "systemctl stop db", Spec: step.Step{Kind: step.Stop}, Work: &analyze.Work{Sites: []analyze.Site{{Node: "n1"}, {Node: "n2"}}}}
	r := &script.Recovery{
		Plan:   &analyze.Plan{Commands: []analyze.Command{stop}},
		Replan: script.Replan{Collect: "lastwrite collect --ssh n1,n2", Source: "i", Decisions: "--choose n1"},
	}
	a := &invocation.Analysis{Result: &pipeline.Result{Clusters: []analyze.Cluster{c}}}
	var out strings.Builder
	env := invocation.Env{Stdout: &out, Getenv: func(string) string { return "" }, Terminal: func(io.Writer) (int, bool) { return 0, false }}
	require.NoError(t, requireNotServing(a, env, &c, r))
	assert.Empty(t, out.String())

	last.State = analyze.StateServing
	require.Error(t, requireNotServing(a, env, &c, r))
	assert.Contains(t, out.String(), " on n2:\nsystemctl stop db\n")
	assert.Contains(t, out.String(), "\nlastwrite plan i-stopped -o i-stopped.sh --choose n1\n")
}
