package galera

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func argument(name, value string) nodestate.StartOption {
	return nodestate.StartOption{Name: name, Value: value, Source: nodestate.FromArgument}
}

var (
	joinerOptions     = []nodestate.StartOption{argument("wsrep_provider", "/lib/galera.so"), argument(nodestate.ClusterAddress, "gcomm://n1,n2,n3")}
	bootstrapVariable = nodestate.StartOption{Name: nodestate.NewCluster, Value: "1", Source: nodestate.FromVariable, Variable: nodestate.BitnamiBootstrap}
)

// inProject runs a node as a Compose service. An earlier option counts more.
func inProject(project string, options ...nodestate.StartOption) func(*state.Model) {
	return func(m *state.Model) {
		m.Node.Path = "/var/lib/docker/volumes/" + project + "_" + m.Name() + "/_data"
		m.Node.Observed.Start = &nodestate.ContainerStart{
			Container: m.Name(), Project: project, IsComplete: true, Options: options,
			Compose: &nodestate.Compose{Service: m.Name(), Dir: "/srv", Files: []string{"/srv/compose.yaml"}},
		}
	}
}

func composeCluster(t *testing.T) []maker {
	nodes := crashedTogether(t)
	for _, n := range nodes {
		n.with(inProject("shop", joinerOptions...))
	}
	return nodes
}

func indexOfCommand(p analyze.Plan, text string) int {
	return slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, text) })
}

func TestBootstrapSettingGoesFirst(t *testing.T) {
	inFile := nodestate.StartOption{Name: nodestate.NewCluster, Value: "1", Source: nodestate.FromFile, File: "/etc/mysql/conf.d/a.cnf", HostFile: "/srv/a.cnf"}
	for change, option := range map[string]nodestate.StartOption{"compose.yaml": bootstrapVariable, "a.cnf": inFile} {
		for i := range 3 {
			nodes := composeCluster(t)
			nodes[i].with(inProject("shop", append(slices.Clone(joinerOptions), option)...))
			c := judged(t, analyze.Options{}, nodes...)[0]
			assert.Contains(t, findingIDs(c, nodes[i].Name()), "LWG044")
			p := c.Plans[0]
			assert.Contains(t, p.Title, option.Setting())
			assert.Empty(t, answer.NoScript(&p))
			at := indexOfCommand(p, change)
			require.Greater(t, at, indexOfCommand(p, "docker stop"))
			assert.Equal(t, at, slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Changes }))
		}
	}
	assert.NotContains(t, findingIDs(judged(t, analyze.Options{}, composeCluster(t)...)[0], "n1"), "LWG044")
}

func TestStatefulSetLosesItsBootstrap(t *testing.T) {
	plan := func(start *nodestate.ContainerStart) analyze.Plan {
		nodes := crashedTogether(t)
		for i, n := range nodes {
			n.Node.Path = "data-db-" + string(rune('0'+i))
			n.Node.Observed.Start = start
		}
		return judged(t, analyze.Options{}, nodes...)[0].Plans[0]
	}
	seen := plan(&nodestate.ContainerStart{Project: "db", Options: []nodestate.StartOption{bootstrapVariable}})
	assert.Equal(t, indexOfCommand(seen, "--replicas=0")+1, indexOfCommand(seen, "set env sts/db"))
	assert.Empty(t, answer.NoScript(&seen))
	unseen := plan(nil)
	assert.True(t, unseen.Commands[0].Spec.Traits.Has(step.IsTest))
	assert.Contains(t, unseen.Commands[0].Run, nodestate.BitnamiBootstrap)
}

func TestEmptiedContainerCannotBootstrap(t *testing.T) {
	nodes := composeCluster(t)
	nodes[2].with(withoutUndo)
	p := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
	require.Equal(t, analyze.FateEmptied, p.FateOf("n3"))
	state := indexOfCommand(p, "'uuid:    00000000-0000-0000-0000-000000000000' 'seqno:   -1' 'safe_to_bootstrap: 0'")
	assert.Greater(t, state, indexOfCommand(p, "mv -T"))
	assert.Less(t, state, indexOfWork(p, "n3", starts))
	assert.Positive(t, indexOfCommand(p, "shop_n3/_data/mysql"))
}

func TestFlushSettingOfAContainer(t *testing.T) {
	durability := func(isComplete bool, options ...nodestate.StartOption) analyze.Premise {
		nodes := composeCluster(t)
		for _, n := range nodes {
			n.with(inProject("shop", append(slices.Clone(joinerOptions), options...)...)).Node.Observed.Start.IsComplete = isComplete
		}
		basis := judged(t, analyze.Options{}, nodes...)[0].Plans[0].Basis
		return basis[slices.IndexFunc(basis, func(p analyze.Premise) bool { return p.ID == analyze.CommitsDurable })]
	}
	assert.Equal(t, analyze.Shown, durability(true).Support)
	assert.NotEqual(t, analyze.Shown, durability(false).Support)
	assert.NotEmpty(t, durability(false, argument("innodb_flush_log_at_trx_commit", "0")).Risk)
}

func TestServersOfOtherProjectsAreLeftAlone(t *testing.T) {
	history := slices.Concat(members("n1", "n2", "n3"), writes("w", 5))
	otherCluster := append(slices.Clone(joinerOptions[:1]), argument(nodestate.ClusterAddress, "gcomm://x,y"))
	for name, other := range map[string]maker{
		"a copy that runs without Galera": node(t, "x", 1, history).with(inProject("test")),
		"a new node of another cluster":   node(t, "x", 1, history).with(neverJoined).with(inProject("test", otherCluster...)),
	} {
		c := judged(t, analyze.Options{}, append(composeCluster(t), other)...)[0]
		assert.Equal(t, state.RoleStandalone, other.Node.Role, name)
		assert.Equal(t, -1, indexOfCommand(c.Plans[0], "test_x"), name)
	}
}

func TestTwoProjectsWithOneClusterName(t *testing.T) {
	a := node(t, "a", 1, writes("w", 5)).with(inProject("shop", argument("wsrep_cluster_name", "galera")))
	b := node(t, "b", 1, writes("w", 5)).with(inProject("test", argument("wsrep_cluster_name", "galera")))
	for _, m := range []maker{a, b} {
		m.with(neverJoined).ApplyContainerStart()
	}
	assert.False(t, state.Linked(a.Model, b.Model))
	b.Node.Observed.Start.Project = "shop"
	assert.True(t, state.Linked(a.Model, b.Model))
}

func TestCopiesOfContainersPointToHost(t *testing.T) {
	for sign, change := range map[string]func(*state.Model){
		recovery.HealthCheckFile: func(m *state.Model) { m.Sizes[recovery.HealthCheckFile] = 100 },
		"docker/":                func(m *state.Model) { m.Node.Path = "srv/docker/" + m.Name() },
	} {
		nodes := crashedTogether(t)
		nodes[0].with(change)
		assert.Contains(t, strings.Join(analyze.Notes(judged(t, analyze.Options{}, nodes...)[0].Plans[0].Commands), " "), sign)
	}
	assert.Empty(t, analyze.Notes(judged(t, analyze.Options{}, crashedTogether(t)...)[0].Plans[0].Commands))
}

func TestJoinerOfAServingClusterLosesItsBootstrapFirst(t *testing.T) {
	nodes := composeCluster(t)
	nodes[0].with(running(analyze.StateServing))
	nodes[1].with(running(analyze.StateServing))
	nodes[2].with(withoutUndo).with(inProject("shop", append(slices.Clone(joinerOptions), bootstrapVariable)...))
	p := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
	assert.Equal(t, 1, indexOfCommand(p, "compose.yaml"))
	assert.Equal(t, indexOfCommand(p, "docker start")+1, indexOfCommand(p, "docker logs"))
}

func TestEveryMemberListsAllMembers(t *testing.T) {
	const complete = "gcomm://n1,n2,n3"
	for address, want := range map[string]string{ // of n2 and n3; "" if it stays
		"gcomm://n1": complete, "gcomm://n1:4567,0.0.0.0:4567": complete, "gcomm://n1,n2": complete, "gcomm://alias-n1": "gcomm://alias-n1,alias-n2,alias-n3",
		complete: "", "gcomm://n3:4567,n2,n1": "", "gcomm://tasks.db": "", "gcomm://10.0.0.1": "",
	} {
		nodes := crashedTogether(t)
		for _, n := range nodes {
			n.with(inProject("shop", joinerOptions[0], argument(nodestate.ClusterAddress, address), argument("wsrep_node_address", "alias-"+n.Name())))
		}
		c := judged(t, analyze.Options{}, nodes...)[0]
		p := c.Plans[0]

		assert.Equal(t, want != "", slices.Contains(findingIDs(c, "n3"), "LWG188"), address)
		for _, n := range nodes {
			at := indexOfCommand(p, "--pull never "+n.Name())
			if assert.Equal(t, want != "", at >= 0, address) && want != "" {
				assert.Contains(t, p.Commands[at].Run, "#"+want+`\2#`)
				assert.Less(t, at, indexOfCommand(p, "docker start"))
			}
		}
	}
}

func TestAServingStackKeepsItsAddresses(t *testing.T) {
	nodes := servingTogether(t)
	for _, n := range nodes {
		n.with(inProject("shop", joinerOptions[0], argument(nodestate.ClusterAddress, "gcomm://n1")))
	}
	p := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
	assert.Equal(t, analyze.Fine, p.Kind)
	assert.Empty(t, p.Commands)
}

func TestAServingStackLosesItsBootstrapWithoutAStop(t *testing.T) {
	nodes := servingTogether(t)
	for _, n := range nodes {
		n.with(inProject("shop", joinerOptions...))
	}
	nodes[1].with(inProject("shop", append(slices.Clone(joinerOptions), bootstrapVariable)...))
	p := judged(t, analyze.Options{}, nodes...)[0].Plans[0]

	assert.Equal(t, analyze.Fine, p.Kind)
	assert.Contains(t, p.Title, bootstrapVariable.Setting())
	assert.Equal(t, 0, indexOfCommand(p, "compose.yaml"))
	assert.Negative(t, indexOfCommand(p, "docker stop"))
	assert.Negative(t, indexOfCommand(p, "--no-start"))
	assert.Empty(t, answer.NoScript(&p))
}
