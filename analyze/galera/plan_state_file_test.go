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
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// preparedUpTo makes the node one whose binary log would decide about the seqnos after its position.
func (m maker) preparedUpTo(last int64) maker {
	e := m.Engine
	e.Exact, e.Printed, e.Settled = false, "", e.Seqno
	e.Doubts = []ondisk.Doubt{{Text: string(innodb.PreparedUnknown)}}
	for seqno := e.Seqno + 1; seqno <= last; seqno++ {
		e.Prepared = append(e.Prepared, innodb.Prepared{Position: innodb.Position{UUID: e.UUID, Seqno: seqno}})
	}
	return m
}

// recoveryOf returns the command in which the server of a node recovers its position, "" if there is none.
func recoveryOf(commands []analyze.Command, node string) string {
	return lists.First(commands, func(c analyze.Command) bool { return c.On(node) && c.Work != nil && c.Spec.Effect.Has(step.Recovers) }).Run
}

// copiedSeqno returns the seqno in the grastate.dat of a repaired copy.
func copiedSeqno(p analyze.Plan, node string) int64 {
	text := lists.First(p.Steps, func(s analyze.Step) bool { return s.Node == node && s.File == "grastate.dat" }).Parts[0].Data
	return galera.ParseState("grastate.dat", text, int64(len(text))).Seqno
}

func inOneView(t *testing.T, name string, member int, seqno int64) maker {
	return node(t, name, 1, members("db-0", "db-1"), writes("w", 29)).crashed(seqno).in(3, member, 2)
}

func TestNoStepWritesOurSeqno(t *testing.T) {
	for _, kind := range recovery.Kinds() {
		p := planFrom(t, "db-0", kind, inOneView(t, "db-0", 0, 30), inOneView(t, "db-1", 1, 27))
		for _, commands := range [][]analyze.Command{p.Commands, p.Placement} {
			assert.NotRegexp(t, `seqno: +\d`, transcript(commands), kind)
			assert.Contains(t, recoveryOf(commands, "db-0"), `"$s" -ge 30 `, kind)
			assert.Contains(t, recoveryOf(commands, "db-1"), `"$s" -le 30 `, kind)
		}
		assert.EqualValues(t, 27, copiedSeqno(p, "db-1"), "every file that decides it was read")
	}
}

func TestThePositionIsTestedBeforeItIsWritten(t *testing.T) {
	base := func() maker { return inOneView(t, "db-0", 0, 30).with(onDebianHost) }

	together := planFrom(t, "db-0", "", base(), inOneView(t, "db-1", 1, 27).with(onDebianHost))
	assert.Regexp(t, `"\$s" -le 30 .*s/\^seqno:`, recoveryOf(together.Commands, "db-1"))

	outlived := planFrom(t, "db-0", "", base().in(4, 0, 1), inOneView(t, "db-1", 1, 27).with(onDebianHost))
	assert.Regexp(t, `"\$s" -ge 30 .*s/\^seqno:`, recoveryOf(outlived.Commands, "db-0"))
}

func TestABootstrapWaitsOnlyForTheTestOfANodeThatMayBeAhead(t *testing.T) {
	p := planFrom(t, "n2", "", staleFirst(t)...)
	for name, isLater := range map[string]bool{"n1": true, "n2": false, "n3": false} {
		test := lists.First(p.Commands, func(c analyze.Command) bool { return c.On(name) && c.Spec.Effect.Has(step.Recovers) })
		assert.NotEmpty(t, test.Run, name)
		assert.Equal(t, isLater, test.Later, name)
	}
}

func TestEveryRecoveryHasTheFloorOfItsOwnFiles(t *testing.T) {
	for _, kind := range recovery.Kinds() {
		nodes := []maker{inOneView(t, "db-0", 0, 30), inOneView(t, "db-1", 1, 27).preparedUpTo(28)}
		for _, n := range nodes {
			n.Node.Host = kind
		}

		for _, p := range judged(t, analyze.Options{}, nodes...)[0].Plans {
			for _, commands := range [][]analyze.Command{p.Commands, p.Placement} {
				assert.Regexp(t, `--datadir=/.*"\$s" -ge 30 `, recoveryOf(commands, "db-0"), "%s %s", kind, p.ID)
				assert.Regexp(t, `--datadir=/.*"\$s" -ge 27 `, recoveryOf(commands, "db-1"), "%s %s", kind, p.ID)
			}
		}
	}
}

func TestTheServersPositionReplacesALeftoverSeqno(t *testing.T) {
	numbered := inOneView(t, "db-0", 0, 28).preparedUpTo(29).state(historyA, 28, false).with(onDebianHost)
	p := judged(t, analyze.Options{}, numbered, inOneView(t, "db-1", 1, 27).with(onDebianHost))[0].Plans[0]
	assert.Contains(t, recoveryOf(p.Commands, "db-0"), "s/^seqno:.*/seqno:   $s/")
}

func TestOverlappingRangesAreSettledByTheServers(t *testing.T) {
	for _, kind := range []string{"systemd", "docker"} {
		nodes := []maker{inOneView(t, "db-0", 0, 27).preparedUpTo(28), inOneView(t, "db-1", 1, 26).preparedUpTo(30)}
		for _, n := range nodes {
			n.Node.Host = kind
		}

		c := judged(t, analyze.Options{}, nodes...)[0]
		assert.Equal(t, analyze.AtLeast, nodeOf(t, c, "db-0").Position.Bound)
		for _, p := range c.Plans {
			assert.Empty(t, p.Loses, p.ID)
			assert.Empty(t, p.Unproven, p.ID)
			assert.ElementsMatch(t, []string{"db-0", "db-1"}, keptNodes(p), p.ID)
			assert.EqualValues(t, -1, copiedSeqno(p, "db-1"), p.ID)
			assert.NotEmpty(t, recoveryOf(p.Placement, "db-1"), p.ID)
		}

		bootstrap := c.Plans[len(c.Plans)-1]
		require.Equal(t, "continue-from-db-1", bootstrap.ID)
		assert.Contains(t, recoveryOf(bootstrap.Commands, "db-1"), `"$s" -ge 28 `)
		assert.Contains(t, recoveryOf(bootstrap.Commands, "db-0"), `"$s" -le 28 `)
	}
}

func TestAChosenBaseThatMayBeBehindHasADoubt(t *testing.T) {
	p := planFrom(t, "db-0", "", inOneView(t, "db-0", 0, 27).preparedUpTo(28), inOneView(t, "db-1", 1, 26).preparedUpTo(30))
	assert.NotEmpty(t, p.Unproven)
	assert.NotContains(t, keptNodes(p), "db-1")
}

func TestACleanStopKeepsItsSeqno(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 9), members("n1"), writes("nextval", 5))
	stopped := func(innoDB int64) maker {
		return node(t, "n1", 1, history).state(historyA, 16, true).with(func(m *state.Model) { m.Engine.Seqno = innoDB })
	}
	peer := func() maker { return node(t, "n2", 1, history[:10]) }

	t.Run("the gcache confirms it", func(t *testing.T) {
		c := judged(t, analyze.Options{}, stopped(11), peer())[0]
		assert.Equal(t, analyze.Position{History: historyA, Index: 16, Bound: analyze.Exact}, nodeOf(t, c, "n1").Position)
		assert.NotContains(t, findingIDs(c, "n1"), "LWG011")
		assert.NotContains(t, transcript(c.Plans[0].Commands), "s/^seqno:")
		assert.Equal(t, []string{"n1", "n2"}, keptNodes(c.Plans[0]))
		assert.Empty(t, c.Plans[0].Loses)
	})
	t.Run("a joiner cannot take an IST", func(t *testing.T) {
		c := judged(t, analyze.Options{}, stopped(11), peer().with(func(m *state.Model) { m.Engine.Seqno = 8 }))[0]
		assert.Equal(t, []string{"n1"}, keptNodes(c.Plans[0]))
	})
	t.Run("InnoDB alone does not change it", func(t *testing.T) {
		c := judged(t, analyze.Options{}, stopped(11).with(func(m *state.Model) { m.Cache = nil }), peer())[0]
		assert.Equal(t, analyze.AtLeast, nodeOf(t, c, "n1").Position.Bound)
		assert.NotContains(t, transcript(c.Plans[0].Commands), "s/^seqno:")
		assert.EqualValues(t, 16, copiedSeqno(c.Plans[0], "n1"))
	})

	for witness, m := range map[string]maker{
		"the gcache ends earlier":   stopped(16).state(historyA, 17, true),
		"the gcache was not closed": stopped(11).with(func(m *state.Model) { m.Cache.IsOpen = true }),
		"InnoDB lacks a view":       stopped(10),
	} {
		t.Run(witness, func(t *testing.T) {
			c := judged(t, analyze.Options{Choose: "n1"}, m, peer())[0]
			assert.Contains(t, findingIDs(c, "n1"), "LWG011")
			assert.True(t, strings.Contains(recoveryOf(c.Plans[0].Commands, "n1"), "seqno:   $s"), "only the server may change it")
		})
	}
}

func TestNoISTDependsOnARecoveryOutOfOrder(t *testing.T) {
	shared := func(name string, member int, seqno int64) maker {
		return inOneView(t, name, member, seqno).with(func(m *state.Model) {
			m.Engine.Settled = seqno - 2
			for _, s := range []int64{seqno - 1, seqno} {
				m.Engine.Prepared = append(m.Engine.Prepared, innodb.Prepared{Position: innodb.Position{Seqno: s}, Committed: true, SharesSegment: true})
			}
		})
	}

	asBase := judged(t, analyze.Options{}, shared("db-0", 0, 30), inOneView(t, "db-1", 1, 27))[0].Plans[0]
	assert.Equal(t, []string{"db-0"}, keptNodes(asBase))
	assert.Contains(t, recoveryOf(asBase.Commands, "db-0"), `"$s" -ge 28 `)

	asJoiner := judged(t, analyze.Options{}, inOneView(t, "db-0", 0, 30), shared("db-1", 1, 30))[0].Plans[0]
	assert.Equal(t, []string{"db-0"}, keptNodes(asJoiner))
}
