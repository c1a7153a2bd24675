package galera

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// comparing are the options of a command that compares rows. The nodes of these tests have their digests already, as in a bundle.
var comparing = analyze.Options{Rows: analyze.RowReader{Digests: func(*analyze.Node) *analyze.RowDigests { return nil }}}

func rowsOf(sum uint64) func(*state.Model) {
	return func(m *state.Model) {
		m.Digests = &analyze.RowDigests{Tables: map[string]analyze.TableDigest{"t/a.ibd": {Columns: 1, Rows: 5, Sum: sum}}, Definitions: 1, IsComplete: true}
	}
}

// stoppedInTurn returns two nodes that differ by one view change.
func stoppedInTurn(t *testing.T) []maker {
	common := slices.Concat(members("n1", "n2"), writes("common", 10))
	return []maker{node(t, "n1", 1, common).with(nodeNamed("n1")), node(t, "n2", 1, common, members("n2")).state(historyA, 12, true).with(nodeNamed("n2"))}
}

func TestRowsAtOnePosition(t *testing.T) {
	judge := func(changes ...func(*state.Model)) analyze.Cluster {
		nodes := stoppedInTurn(t)
		if len(changes) > 0 {
			rowsOf(7)(nodes[0].Model)
		}
		for _, change := range changes {
			change(nodes[1].Model)
		}
		return judged(t, comparing, nodes...)[0]
	}

	unread := judge()
	assert.True(t, unread.Verdict.Decided)
	assert.Contains(t, unread.Nodes[0].Lacks, "same position")
	assert.Contains(t, unread.Nodes[0].Lacks, "diff --tables")

	equal := judge(rowsOf(7))
	assert.True(t, equal.Verdict.Decided)
	assert.Contains(t, equal.Nodes[0].Lacks, "same data")
	assert.Equal(t, analyze.FateKept, equal.Plans[0].FateOf("n1"))

	different := judge(rowsOf(8))
	assert.False(t, different.Verdict.Decided)
	assert.Contains(t, findingIDs(different, ""), "LWG015")
	require.GreaterOrEqual(t, len(different.Plans), 2)
	for _, p := range different.Plans {
		assert.NotEmpty(t, p.Loses, p.ID)
		assert.Len(t, p.Proof.Kept, 1, "no node joins by IST")
	}

	for description, change := range map[string]func(*state.Model){
		"other columns":            func(m *state.Model) { m.Digests.Tables["t/a.ibd"] = analyze.TableDigest{Columns: 2, Rows: 5, Sum: 7} },
		"only on n2, with 40 rows": func(m *state.Model) { m.Digests.Tables["t/own.ibd"] = analyze.TableDigest{Columns: 1, Rows: 40} },
	} {
		c := judge(rowsOf(7), change)
		assert.False(t, c.Verdict.Decided, description)
		assert.Contains(t, fmt.Sprint(c.Findings), description)
	}

	unreadTable := judge(rowsOf(7), func(m *state.Model) { m.Digests = &analyze.RowDigests{} })
	assert.True(t, unreadTable.Verdict.Decided, "a table that was not read is not missing")

	partial := judge(rowsOf(7), func(m *state.Model) { m.Digests.IsComplete = false })
	assert.NotContains(t, partial.Nodes[0].Lacks, "same data")
}

func TestRowsOfANodeThatIsBehindAccuseNoOne(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("common", 10))
	behind := node(t, "n1", 1, common).with(nodeNamed("n1")).with(rowsOf(7))
	ahead := node(t, "n2", 1, common, members("n2"), writes("later", 3)).with(nodeNamed("n2")).with(rowsOf(8))

	assert.Equal(t, "n2", judged(t, comparing, behind, ahead)[0].Verdict.Recommended)
}

// renewedWithSameData adds a node that was bootstrapped without its position, and has not written since.
func renewedWithSameData(t *testing.T) []maker {
	renewed := node(t, "n3", 1, members("n3")).cache(historyB, 1, members("n3")).state(historyB, 1, true).with(nodeNamed("n3")).with(rowsOf(7))
	renewed.Engine.UUID = uuid(t, historyB)
	nodes := stoppedInTurn(t)
	return []maker{nodes[0].with(rowsOf(7)), nodes[1].with(rowsOf(7)), renewed}
}

func TestEqualDataEndsTheChoiceBetweenTwoUUIDs(t *testing.T) {
	judge := func(o analyze.Options, changes ...func(*state.Model)) analyze.Cluster {
		nodes := renewedWithSameData(t)
		for _, change := range changes {
			change(nodes[2].Model)
		}
		return judged(t, o, nodes...)[0]
	}

	c := judge(comparing)
	require.Equal(t, "n2", c.Verdict.Recommended, "the larger side stays")
	assert.Contains(t, findingIDs(c, "n3"), "LWG201")
	assert.Equal(t, analyze.FateEmptied, c.Plans[0].FateOf("n3"))
	assert.True(t, answer.LossesOf(&c, &c.Plans[0]).Known)
	assert.Empty(t, c.Plans[0].Loses)

	chosen := comparing
	chosen.Choose = "n3"
	c = judge(chosen)
	assert.Equal(t, "n3", c.Plans[0].Base)
	assert.Empty(t, c.Plans[0].Loses)

	for name, change := range map[string]func(*state.Model){
		"other rows":          rowsOf(8),
		"other accounts":      func(m *state.Model) { m.Digests.Definitions = 2 },
		"an unread table":     func(m *state.Model) { m.Digests.IsComplete = false },
		"no digests":          func(m *state.Model) { m.Digests = nil },
		"unknown definitions": func(m *state.Model) { m.Digests.Definitions = 0 },
	} {
		assert.False(t, judge(comparing, change).Verdict.Decided, name)
	}
	assert.False(t, judge(analyze.Options{}).Verdict.Decided, "a command that compares no rows")
}

func withFile(name string, size int64) func(*state.Model) {
	return func(m *state.Model) { m.Sizes[m.Layout.DataFile(name)] = size }
}

// bootstrappedApart returns two nodes that were each bootstrapped from one state. The second has committed later write sets.
func bootstrappedApart(t *testing.T, later int) (first, second maker) {
	common := slices.Concat(members("n1", "n2"), writes("common", 10))
	first = node(t, "n1", 1, common, members("n1")).state(historyA, 12, true).with(nodeNamed("n1"))
	second = node(t, "n2", 1, common, members("n2"), writes("later", later)).state(historyA, int64(12+later), true).with(nodeNamed("n2"))
	return first, second
}

func TestUnreadTablesDoNotOverruleTheCaches(t *testing.T) {
	judge := func(change func(*state.Model)) analyze.Cluster {
		common := slices.Concat(members("n1", "n2"), writes("common", 10))
		one := node(t, "n1", 1, common, members("n1"), writes("one", 4)).state(historyA, 16, true).with(nodeNamed("n1")).with(rowsOf(7))
		two := node(t, "n2", 1, common, members("n2"), writes("two", 5)).state(historyA, 17, true).with(nodeNamed("n2")).with(rowsOf(7))
		return judged(t, comparing, one.with(change), two)[0]
	}

	assert.True(t, judge(func(*state.Model) {}).Verdict.Decided, "all tables were read, and are equal")
	assert.False(t, judge(withFile("t/ledger.MYD", 700)).Verdict.Decided)
}

func TestAnEmptiedNodeMayHaveRowsOfItsOwn(t *testing.T) {
	loss := func(nodes ...maker) analyze.Losses {
		c := judged(t, comparing, nodes...)[0]
		require.True(t, c.Verdict.Decided)
		require.Len(t, c.Plans[0].Proof.Kept, 1)
		return answer.LossesOf(&c, &c.Plans[0])
	}
	large := withFile("t/a.ibd", analyze.MaxComparedBytes+1)

	one, two := bootstrappedApart(t, 0)
	assert.Equal(t, "nothing is lost", loss(one.with(rowsOf(7)), two.with(rowsOf(7))).Text)

	one, two = bootstrappedApart(t, 0)
	assert.False(t, judged(t, comparing, one.with(rowsOf(7)), two.with(rowsOf(8)))[0].Verdict.Decided)

	one, two = bootstrappedApart(t, 0)
	assert.Contains(t, loss(one.with(large), two.with(large)).Text, "too large to be compared")

	one, two = bootstrappedApart(t, 3)
	assert.Equal(t, "nothing is lost", loss(one.with(large), two.with(large)).Text, "no comparison could tell more")

	one, two = bootstrappedApart(t, 3)
	assert.Contains(t, loss(one.with(withFile("t/own.ibd", 65536)), two).Text, "only n1 has t.own")
}

func TestATwinWithAMissingPeerDoesNotGiveWay(t *testing.T) {
	old := node(t, "n1", 1, members("n1", "n9"), writes("common", 10)).with(nodeNamed("n1")).with(rowsOf(7))
	renewed := node(t, "n2", 1, members("n2")).cache(historyB, 1, members("n2")).state(historyB, 1, true).with(nodeNamed("n2")).with(rowsOf(7))
	renewed.Engine.UUID = uuid(t, historyB)

	assert.Equal(t, []string{"n9"}, judged(t, comparing, old, renewed)[0].Verdict.Missing)
}

// wrapped returns a stopped node without a name, whose cache has no view left, and whose tables have this one.
func wrapped(t *testing.T, name string, end int64, seqno uint64, view ...string) maker {
	source := node(t, "source", int64(seqno), members(view...))
	m := node(t, name, end-2, writes("last", 3))
	m.Recorded = &source.Sightings[0]
	return m
}

func TestMembersComeFromTheTables(t *testing.T) {
	missing := func(nodes ...maker) []string { return judged(t, analyze.Options{}, nodes...)[0].Verdict.Missing }

	assert.Equal(t, []string{"db2", "db3"}, missing(wrapped(t, "db1", 90, 40, "db1", "db2", "db3")))
	assert.Empty(t, missing(wrapped(t, "a", 90, 40, "db1", "db2"), wrapped(t, "b", 90, 40, "db1", "db2")), "both directories ended in that view")

	earlier := wrapped(t, "a", 50, 30, "db1", "db2", "db3").crashed(50)
	assert.Equal(t, []string{"db3"}, missing(earlier, wrapped(t, "db2", 90, 51, "db2", "db3")), "a directory of an earlier view is no member of this one")

	foreign := wrapped(t, "db1", 90, 40, "db1", "db2")
	foreign.Recorded.UUID = uuid(t, historyB)
	assert.Empty(t, missing(foreign), "the view of another history")
}

func TestLongNamesAreCountedAndNotCompared(t *testing.T) {
	const prefix = "production-europe-mariadb-galera-"
	pod := func(number string, isConfigured bool) maker {
		m := wrapped(t, prefix+number, 90, 40, "db0", "db1", "db2")
		for i := range m.Recorded.Members {
			m.Recorded.Members[i].Name = prefix[:state.MaxViewName]
		}
		m.Log.Name = prefix[:state.MaxViewName]
		if isConfigured {
			m.Layout.Server.NodeName.V = prefix + number
		}
		return m
	}

	for _, isConfigured := range []bool{true, false} {
		all := judged(t, analyze.Options{}, pod("0", isConfigured), pod("1", isConfigured), pod("2", isConfigured))[0]
		assert.Empty(t, all.Verdict.Missing, "configured: %v", isConfigured)

		two := judged(t, analyze.Options{}, pod("0", isConfigured), pod("1", isConfigured))[0]
		assert.NotEmpty(t, two.Verdict.Missing, "configured: %v", isConfigured)
	}
}

func TestARecordedViewProvesNoForkWithALaterMember(t *testing.T) {
	stopped := wrapped(t, "db1", 50, 30, "db1", "db2")
	joinedLater := wrapped(t, "db3", 900, 800, "db3").state(historyA, 900, true)

	assert.Equal(t, "db3", judged(t, analyze.Options{}, stopped, joinedLater)[0].Verdict.Recommended)
}

func TestRecordedView(t *testing.T) {
	cluster := analyze.Row{"cluster_uuid": historyA, "view_seqno": "40"}
	member := analyze.Row{"cluster_uuid": historyA, "node_uuid": historyB, "node_name": "db1", "node_incoming_address": "AUTO"}

	view := state.RecordedView(cluster, []analyze.Row{member}, "file")
	require.NotNil(t, view)
	assert.EqualValues(t, 40, view.Seqno)
	assert.Equal(t, []ondisk.Peer{{UUID: uuid(t, historyB), Name: "db1", Address: "AUTO"}}, view.Members)

	assert.Nil(t, state.RecordedView(cluster, nil, "file"))
	assert.Nil(t, state.RecordedView(analyze.Row{"cluster_uuid": historyA, "view_seqno": "-1"}, []analyze.Row{member}, "file"))
	assert.Nil(t, state.RecordedView(analyze.Row{"cluster_uuid": historyB, "view_seqno": "40"}, []analyze.Row{member}, "file"))
}

func TestAnEarlierLossIsStatedApart(t *testing.T) {
	c := judged(t, analyze.Options{}, erasedBySST(t)...)[0]
	loses := answer.LossesOf(&c, &c.Plans[0])

	assert.False(t, loses.Known, "the older keys cover the past too")
	assert.Equal(t, analyze.LossUnstated, loses.Kind)
	assert.Contains(t, loses.Discards, "nothing")
	assert.Contains(t, loses.Earlier, "n2")
	assert.Contains(t, c.Plans[0].Basis.Remedy(), "LWG200")

	plain := judged(t, analyze.Options{}, stoppedInTurn(t)...)[0]
	assert.Equal(t, analyze.Losses{Known: true, Kind: analyze.LosesNothing, Text: "nothing is lost"}, answer.LossesOf(&plain, &plain.Plans[0]))
	assert.Empty(t, plain.Plans[0].Basis.Remedy())
}

func TestCountsDecideTheConditionOnAVotedOutNode(t *testing.T) {
	for name, tt := range map[string]struct {
		rows        int64
		laterWrites int
		want        analyze.Support
	}{
		"more rows at one position":  {44, 0, analyze.Contradicted},
		"more rows, and it's behind": {44, 3, analyze.Unsupported},
		"fewer rows prove nothing":   {4, 0, analyze.Assumed},
	} {
		common := slices.Concat(members("n1", "n2"), writes("common", 10))
		out := node(t, "n1", 1, common).state(galera.UUID{}.String(), -1, false).with(nodeNamed("n1")).with(votedOut).with(rowsOf(8))
		out.Digests.Tables["t/a.ibd"] = analyze.TableDigest{Columns: 1, Rows: tt.rows}
		kept := node(t, "n2", 1, common, members("n2"), writes("later", tt.laterWrites)).with(nodeNamed("n2")).with(rowsOf(7))

		p := judged(t, comparing, out, kept)[0].Plans[0]
		at := slices.IndexFunc(p.Basis, func(x analyze.Premise) bool { return x.ID == analyze.NoOutsideWrites && x.Subject == "n1" })
		require.GreaterOrEqual(t, at, 0, name)
		assert.Equal(t, tt.want, p.Basis[at].Support, name)
		assert.Equal(t, tt.want == analyze.Contradicted, len(p.Loses) > 0, name)
	}
}

func TestNodeThatOnlyLacksATable(t *testing.T) {
	withTable := func(m *state.Model) { m.Digests.Tables["t/own.ibd"] = analyze.TableDigest{Columns: 1, Rows: 40} }
	plans := func(lacking ...func(*state.Model)) (keepsTable, dropsTable analyze.Plan) {
		nodes := stoppedInTurn(t)
		for _, change := range lacking {
			change(nodes[0].Model)
		}
		c := judged(t, comparing, nodes[0], nodes[1].with(rowsOf(7)).with(withTable))[0]
		require.False(t, c.Verdict.Decided, "the table may have been dropped on purpose")
		from := func(base string) analyze.Plan {
			return lists.First(c.Plans, func(p analyze.Plan) bool { return p.Base == base })
		}
		return from("n2"), from("n1")
	}

	keepsTable, dropsTable := plans(rowsOf(7))
	assert.Empty(t, keepsTable.Loses)
	assert.Equal(t, "t.own was not dropped on n1 on purpose", keepsTable.Provided)
	assert.Equal(t, analyze.FateEmptied, keepsTable.FateOf("n1"))
	require.Len(t, dropsTable.Loses, 1)
	assert.Contains(t, dropsTable.Loses[0].Text, "t.own")

	keepsTable, _ = plans(rowsOf(7), func(m *state.Model) {
		m.Digests = &analyze.RowDigests{Skipped: []string{"t/a.ibd"}}
	})
	assert.Contains(t, keepsTable.Provided, "some tables were not compared")

	keepsTable, _ = plans(rowsOf(8))
	assert.NotEmpty(t, keepsTable.Loses, "it also has other rows")

	keepsTable, _ = plans(rowsOf(7), func(m *state.Model) { m.Digests.Tables["t/renamed.ibd"] = analyze.TableDigest{Columns: 1, Rows: 40} })
	assert.NotEmpty(t, keepsTable.Loses, "it also has a table of its own")
}
