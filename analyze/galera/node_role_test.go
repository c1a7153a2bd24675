package galera

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func withSource(m *state.Model) { m.Sizes["master.info"] = 130 }

func withoutGaleraFiles(m *state.Model) {
	m.State = nil
	m.Cache = nil
	m.Sightings = nil
}

func neverJoined(m *state.Model) {
	withoutGaleraFiles(m)
	m.Engine = &ondisk.Engine{Seqno: -1, Exact: true, Listed: true}
}

func TestReplicaIsLeftAlone(t *testing.T) {
	for name, origin := range map[string]func(*state.Model){"loaded from a dump": neverJoined, "copied from a member": withoutGaleraFiles} {
		for flush, mayHaveMore := range map[string]bool{"1": false, "2": true} {
			nodes := crashedTogether(t)
			nodes[0].with(options("innodb_flush_log_at_trx_commit = " + flush + "\n"))
			replica := node(t, "r", 1, writes("common", 5)).with(origin).with(withSource).with(running(analyze.StateServing))
			c := judged(t, analyze.Options{}, append(nodes, replica)...)[0]
			assert.Equal(t, state.RoleReplica, replica.Node.Role, name)
			assert.Subset(t, findingIDs(c, "r"), []string{"LWG181", "LWG182"}, name)
			require.NotEmpty(t, c.Plans)
			for _, p := range c.Plans {
				assert.Equal(t, analyze.FateUnused, p.FateOf("r"), name)
				assert.Empty(t, p.Unproven, name)
				assert.False(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.On("r") }), name)
				assert.Equal(t, mayHaveMore, slices.ContainsFunc(p.Never, func(c analyze.Command) bool { return strings.Contains(c.Why, "replica") }), name)
			}
		}
	}
}

func TestStandaloneServerLacksTableFiles(t *testing.T) {
	for name, remove := range map[string]func(*state.Model){
		"tablespace": func(m *state.Model) { m.Engine.Gone = []string{"t/b.ibd"} },
		"definition": func(m *state.Model) { m.Tables.Definitions = []string{"t/a.frm"} },
		"MyISAM":     func(m *state.Model) { m.Tables.Parts = []string{"t/c.MYD"} },
		"the only database": func(m *state.Model) {
			delete(m.Sizes, "t/a.ibd")
			m.Engine.Gone = []string{"t/a.ibd"}
		},
	} {
		c := judged(t, analyze.Options{}, node(t, "db", 1, writes("w", 1)).with(neverJoined).with(remove))[0]
		assert.Contains(t, findingIDs(c, "db"), "LWG063", name)
		assert.True(t, c.Nodes[0].Gaps, name)
		assert.Equal(t, analyze.Contradicted, c.Nodes[0].DataPremise().Support, name)
	}
}

func TestGrowingRedoLogOfANonMemberIsNoDamage(t *testing.T) {
	for _, isRunning := range []bool{true, false} {
		for _, cluster := range [][]maker{nil, servingTogether(t)} {
			replica := node(t, "r", 1, writes("w", 1)).with(neverJoined).with(withSource)
			replica.Engine.Beyond = &innodb.Beyond{Mtrs: 69, Seqno: -1}
			if isRunning {
				replica.with(running(analyze.StateServing))
			}
			c := judged(t, analyze.Options{}, append(cluster, replica)...)[0]
			assert.Equal(t, !isRunning, slices.Contains(findingIDs(c, "r"), "LWG026"))
		}
	}
}

func TestOnlyAShownMemberIsStoppedOrEmptied(t *testing.T) {
	withoutTables := func(m *state.Model) { delete(m.Sizes, "t/a.ibd") }
	for name, cluster := range map[string]func(*testing.T) []maker{"serving": servingTogether, "down": crashedTogether} {
		for _, content := range []func(*state.Model){func(*state.Model) {}, withoutTables} {
			other := node(t, "wiki", 1, writes("w", 1)).with(neverJoined).with(content).with(running(analyze.StateServing))
			c := judged(t, analyze.Options{}, append(cluster(t), other)...)[0]
			assert.Equal(t, state.RoleStandalone, other.Node.Role, name)
			require.NotEmpty(t, c.Plans, name)
			for _, p := range c.Plans {
				assert.Equal(t, analyze.FateUnused, p.FateOf("wiki"), name)
				assert.False(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.On("wiki") }), name)
			}
		}
	}
}

func TestReinstalledMemberIsRecognized(t *testing.T) {
	for name, tt := range map[string]struct{ member, reinstalled maker }{
		"by a view":          {node(t, "n1", 1, members("n1", "n2"), writes("w", 5)), node(t, "n2", 1, writes("w", 1))},
		"by a peer's option": {node(t, "n1", 1, writes("w", 5)).with(options("wsrep_cluster_address = gcomm://n1,n2.example:4567\n")), node(t, "n2", 1, writes("w", 1))},
		"by its own option":  {node(t, "n1", 1, writes("w", 5)), node(t, "n2", 1, writes("w", 1)).with(options("wsrep_on = ON\n"))},
	} {
		c := judged(t, analyze.Options{}, tt.member, tt.reinstalled.with(neverJoined))[0]
		assert.Equal(t, analyze.FateEmptied, c.Plans[0].FateOf("n2"), name)
	}
}

func TestUnusedInstallationJoinsOnlyOnAHost(t *testing.T) {
	for kind, role := range map[string]string{"": state.RoleMember, "docker": state.RoleStandalone} {
		blank := node(t, "new", 1, writes("w", 1)).with(empty)
		delete(blank.Sizes, "t/a.ibd")
		blank.Node.Host = kind
		judged(t, analyze.Options{}, node(t, "n1", 1, members("n1"), writes("w", 5)), blank)
		assert.Equal(t, role, blank.Node.Role, kind)
	}
}
