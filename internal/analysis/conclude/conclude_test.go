package conclude

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

const (
	stopped    = "clean-stop-one-by-one"
	splitBrain = "split-brain-isolated-pc-bootstrap"
)

// analyzed returns the analysis of the nodes of a case, each a directory that is at hand.
func analyzed(t *testing.T, nodes analyzetest.Nodes) *Analysis {
	t.Helper()
	a := &Analysis{Result: &pipeline.Result{Clusters: nodes.Run(t, systems.All(), analyze.Options{})}}
	for range nodes {
		a.Inputs = append(a.Inputs, &pathlist.Input{})
	}
	return a
}

func caseNodes(t *testing.T, family, name string) analyzetest.Nodes {
	t.Helper()
	nodes, _ := analyzetest.Case(t, family, name)
	return nodes
}

// concluded runs the passes, and returns the first cluster.
func concluded(t *testing.T, a *Analysis, r Request) *analyze.Cluster {
	t.Helper()
	r.CommandLine = recovery.Request{Paths: []string{"copies"}}
	r.Directories = func() []string { return []string{"originals"} }
	require.NoError(t, Run(t.Context(), a, r))
	return &a.Result.Clusters[0]
}

func planIDs(c *analyze.Cluster) []string {
	return lists.Map(c.Plans, func(p analyze.Plan) string { return p.ID })
}

func TestASelectedPlanDecidesASplitBrain(t *testing.T) {
	nodes := caseNodes(t, "galera", splitBrain)
	open := concluded(t, analyzed(t, nodes), Request{})
	require.Equal(t, analyze.Choose, open.Answer.Kind)
	other := open.Plans[1]

	for name, r := range map[string]Request{
		"by ID":   {Plan: other.ID},
		"by node": {Base: other.Base},
		"by code": {Plan: report.PlanCode(open, &other)},
	} {
		c := concluded(t, analyzed(t, nodes), r)
		require.Equal(t, []string{other.ID}, planIDs(c), name)
		assert.True(t, c.Plans[0].Chosen, name)
		assert.NotEqual(t, analyze.Choose, c.Answer.Kind, name)
	}
}

func TestAnUnknownPlanIsRefusedWithTheOfferedOnes(t *testing.T) {
	a := analyzed(t, caseNodes(t, "galera", splitBrain))
	offered := planIDs(&a.Result.Clusters[0])

	for _, r := range []Request{{Plan: "no-such-plan"}, {Base: "no-such-node"}, {Plan: report.PlanCodePrefix + "0"}} {
		var refusal *NoPlanError
		require.ErrorAs(t, Run(t.Context(), a, r), &refusal)
		assert.Equal(t, &NoPlanError{Available: offered}, refusal)
	}
}

func TestOtherClustersAreKeptForTheirFiles(t *testing.T) {
	nodes := caseNodes(t, "galera", stopped)
	nodes["raft"] = caseNodes(t, "cowsql", "lagging-node-stale")["n1"]
	a := analyzed(t, nodes)
	galera := lists.Where(a.Result.Clusters, func(c analyze.Cluster) bool { return c.System == "galera" })[0]

	c := concluded(t, a, Request{Cluster: galera.ID})
	assert.Equal(t, galera.ID, c.ID)
	assert.Len(t, a.Result.Clusters, 1)
	assert.Len(t, a.Nodes(), 3)
	assert.NotNil(t, a.Node("raft"))
}

func TestALostHostMustNotStart(t *testing.T) {
	nodes := caseNodes(t, "galera", stopped)
	warnings := func(lost ...string) []analyze.Command {
		never := concluded(t, analyzed(t, nodes), Request{Lost: lost}).Answer.Never
		return lists.Where(never, func(c analyze.Command) bool { return strings.Contains(c.Why, "lost host") })
	}

	assert.Empty(t, warnings())
	assert.Empty(t, warnings("node1"), "the plan starts its copy")
	found := warnings("db9", "db9")
	require.Len(t, found, 1)
	assert.Contains(t, found[0].Why, "(db9)")
}

func TestALoneArchiveMayBeABackup(t *testing.T) {
	nodes := analyzetest.Nodes{"node3": caseNodes(t, "galera", stopped)["node3"]}
	asks := func(r Request) bool {
		answer := concluded(t, analyzed(t, nodes), r).Answer
		return slices.ContainsFunc(slices.Concat(answer.Now, answer.Then), func(c analyze.Command) bool { return strings.HasSuffix(c.Run, " --backup") })
	}

	assert.True(t, asks(Request{LoneArchive: "db.tar"}))
	assert.False(t, asks(Request{}), "a directory")
	assert.False(t, asks(Request{LoneArchive: "db.tar", Lost: []string{"node1"}}), "the operator has treated it as a member")
}

func TestBundlesAreRepairedWhereTheirFilesAre(t *testing.T) {
	nodes := caseNodes(t, "cowsql", "closed-segment-checksum-middle")
	repairs := func(c *analyze.Cluster) []analyze.Command {
		return lists.Where(c.Answer.Now, func(c analyze.Command) bool { return strings.HasPrefix(c.Run, "lastwrite repair") })
	}

	c := concluded(t, analyzed(t, nodes), Request{})
	assert.NotEmpty(t, c.Plans[0].Script)
	assert.False(t, c.Nodes[0].Bundled)

	ofCopies := analyzed(t, nodes)
	ofCopies.Inputs = slices.Repeat([]*pathlist.Input{bundled("")}, len(nodes))
	c = concluded(t, ofCopies, Request{})
	assert.Empty(t, c.Plans[0].Script, "it would carry repaired files, which a bundle lacks")
	assert.True(t, c.Nodes[0].Bundled)
	require.Len(t, repairs(c), 1)
	assert.Contains(t, repairs(c)[0].Run, " originals ")

	ofHosts := analyzed(t, nodes)
	ofHosts.Inputs = lists.Map(ofHosts.Inputs, func(*pathlist.Input) *pathlist.Input { return bundled("") })
	c = concluded(t, ofHosts, Request{})
	require.NotEmpty(t, repairs(c))
	for _, command := range repairs(c) {
		assert.Contains(t, InstalledPaths(&c.Plans[0]), command.Node, "only hosts that install something run repair")
	}
}
