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
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// joiningBy is cameBack with the SST method of n3.
func joiningBy(t *testing.T, method string) []maker {
	nodes := cameBack(t)
	nodes[2].Node.Observed.Settings = &nodestate.Settings{Options: map[string]string{"wsrep_sst_method": method}}
	return nodes
}

func TestTheSSTMethodDecidesWhetherTheZeroUUIDEndsFirst(t *testing.T) {
	for method, first := range map[string]string{"mariabackup": "new-uuid-from-n1", "rsync": "join-n1", "": "join-n1"} {
		plans := judged(t, analyze.Options{}, joiningBy(t, method)...)[0].Plans

		assert.Equal(t, first, plans[0].ID, method)
		assert.Equal(t, method == "", strings.Contains(plans[0].Commands[0].Run, "wsrep_sst_method"), method)
		assert.Subset(t, lists.Map(plans, func(p analyze.Plan) string { return p.ID }), []string{"new-uuid-from-n1", "new-uuid-from-n2"})
		for _, never := range plans[0].Never {
			assert.NotContains(t, never.Why, "stop", method)
		}
	}
}

func TestTheBaseOfANewUUIDLeavesLast(t *testing.T) {
	p := judged(t, analyze.Options{}, joiningBy(t, "mariabackup")...)[0].Plans[0]
	isStop := func(c analyze.Command) bool { return c.Server() == analyze.Stops }

	assert.Equal(t, []string{"n3", "n2", "n1"}, lists.Map(lists.Where(p.Commands, isStop), func(c analyze.Command) string { return c.Node }))
	beforeStops := p.Commands[:slices.IndexFunc(p.Commands, isStop)]
	for _, node := range []string{"n1", "n2"} {
		assert.True(t, slices.ContainsFunc(beforeStops, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.ComparesRows) && c.On(node) }), node)
	}
	assert.Equal(t, analyze.FateEmptied, p.FateOf("n2"), "its old directory is kept")

	edit := lists.First(p.Commands, func(c analyze.Command) bool { return c.Changes })
	require.Equal(t, "n1", edit.Node)
	assert.Contains(t, edit.Run, `safe_to_bootstrap:\s*1`)
	assert.NotContains(t, edit.Spec.Object.Sets, "safe_to_bootstrap: 1", "only the server may say that it was the last")
}

func TestNoNewUUIDWithoutAllMembers(t *testing.T) {
	for _, p := range judged(t, analyze.Options{}, cameBack(t)[0])[0].Plans {
		assert.False(t, stopsNode(p, "n1"), p.ID)
	}
}

func TestPodsUnderTheZeroUUIDAreAnalyzedAfterTheirStop(t *testing.T) {
	nodes := joiningBy(t, "mariabackup")
	for _, m := range nodes {
		m.Node.Host = "kubernetes"
	}
	c := judged(t, analyze.Options{}, nodes...)[0]

	assert.Equal(t, "new-uuid", c.Plans[0].ID)
	assert.NotEmpty(t, answer.NoScriptFor(&c, &c.Plans[0]))
}

func TestUnitsStopAndStartTheirContainers(t *testing.T) {
	nodes := crashedTogether(t)
	for _, m := range nodes {
		m.Node.Observed.Start = &nodestate.ContainerStart{Unit: m.Name() + ".service", Volume: "/srv/" + m.Name(), DataDir: "/srv/" + m.Name()}
	}
	c := judged(t, analyze.Options{}, nodes...)[0]

	assert.Contains(t, answer.NoScriptFor(&c, &c.Plans[0]), "Quadlet")
	for _, command := range c.Plans[0].Commands {
		assert.NotRegexp(t, "podman (stop|start|commit)", command.Run)
		if command.Server() != analyze.Untouched {
			assert.Contains(t, command.Run, command.Node+".service")
		}
	}
}

func resolvingNoName(m *state.Model) {
	m.Node.Observed.Log = &startlog.Excerpt{Lines: []startlog.Line{{Text: "[ERROR] WSREP: 131: No address to connect (FATAL)", Begins: true}}}
	m.Node.Observed.Last = &analyze.LastRun{File: "error.log", Cause: &analyze.Cause{ID: "name-unresolved", Quote: "Failed to resolve"}}
}

func TestUnresolvedNamesAreAFaultOnlyOnHosts(t *testing.T) {
	for host, isFault := range map[string]bool{"systemd": true, "docker": false, "kubernetes": false} {
		nodes := crashedTogether(t)
		nodes[0].Node.Host = host
		nodes[0].with(resolvingNoName)
		assert.Equal(t, isFault, slices.Contains(findingIDs(judged(t, analyze.Options{}, nodes...)[0], "n1"), "LWG204"), host)
	}
}

func TestAJoinThatFailedOnTheZeroUUIDLeadsToANewUUID(t *testing.T) {
	const failure = "mariadbd[7]: [ERROR] WSREP: Failed to parse uuid:seqno pair: ':2'\n" +
		"mariadbd[7]: [Note] WSREP: SST received: 00000000-0000-0000-0000-000000000000:-1\n" +
		"mariadbd[7]: [ERROR] WSREP: Receiving IST failed, node restart required: IST receiver reported failure: 'IST started with wrong seqno: 1'\n"
	nodes := cameBack(t)
	nodes[2].withJournal(logConnecting + logPrimary + "mariadbd[7]: [Note] WSREP: Shifting PRIMARY -> JOINER (TO: 2)\n" + failure + logAborted)
	c := judged(t, analyze.Options{}, nodes...)[0]

	cause := nodes[2].Node.Status.Cause
	require.NotNil(t, cause)
	assert.Equal(t, "sst-without-uuid", cause.ID)
	assert.Contains(t, cause.Related, "LWG009")
	assert.Equal(t, "new-uuid-from-n1", c.Plans[0].ID)
}
