package galera

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

func skipping(table string) func(*state.Model) {
	return func(m *state.Model) {
		withFile(table, analyze.MaxComparedBytes+1)(m)
		m.Digests.Skipped = append(m.Digests.Skipped, table)
		m.Digests.IsComplete = false
	}
}

func filledWith(value uint64) func(*state.Model) {
	return func(m *state.Model) {
		rowsOf(value)(m)
		m.Digests.Backfills = map[string]analyze.Backfill{"t/a.ibd": {Rest: 1, Columns: map[string]uint64{"seen": value, "same": 1}}}
	}
}

// backfilledApart returns a node that is behind, and two at one position that differ in an added column.
func backfilledApart(t *testing.T) []maker {
	common := slices.Concat(members("n1", "n2", "n3"), writes("common", 10))
	later := slices.Concat(common, members("n2", "n3"), writes("later", 3))
	return []maker{
		node(t, "n1", 1, common).with(nodeNamed("n1")).with(filledWith(6)),
		node(t, "n2", 1, later).with(nodeNamed("n2")).with(filledWith(7)),
		node(t, "n3", 1, later, members("n3")).state(historyA, 16, true).with(nodeNamed("n3")).with(filledWith(8)),
	}
}

func TestADifferenceOverrulesEveryReason(t *testing.T) {
	reason := analyze.InHistory.Of("n1").Standing("a strategy says so")
	result := func(m, base maker, reasons ...analyze.Premise) state.ContainmentResult {
		models := []*state.Model{m.Model, base.Model}
		state.JudgeAll(models)
		return judge(state.NewRoster(comparing, models), 1).Containment(m.Model, base.Model, reasons...).Result
	}
	common := slices.Concat(members("n1", "n2"), writes("common", 10))
	n := func(name string, own int) maker { return node(t, name, 1, common, writes(name, own)) }

	assert.Equal(t, state.NotCompared, result(n("n1", 0), n("n2", 3)))
	assert.Equal(t, state.Contained, result(n("n1", 0), n("n2", 3), reason))
	assert.Equal(t, state.Contained, result(n("n1", 2).with(rowsOf(7)), n("n2", 3).with(rowsOf(7))))

	assert.Equal(t, state.Different, result(n("n1", 2), n("n2", 3), reason), "write sets")
	assert.Equal(t, state.Different, result(n("n1", 0).with(rowsOf(7)), n("n2", 0).with(rowsOf(8)), reason), "rows")
	assert.Equal(t, state.Different, result(n("n1", 0).with(withFile("t/own.ibd", 65536)), n("n2", 3), reason), "a table")

	large := skipping("t/big.ibd")
	assert.Equal(t, state.Different, result(n("n1", 0).with(rowsOf(7)).with(large), n("n2", 0).with(rowsOf(7)), reason), "a large table")
	assert.Equal(t, state.Different, result(n("n1", 2).with(rowsOf(7)).with(large), n("n2", 3).with(rowsOf(7)).with(large), reason), "an unread table")
}

func TestOnlyContainmentDeclaresAnAncestor(t *testing.T) {
	files, err := filepath.Glob("*/*.go")
	require.NoError(t, err)

	var places []string
	for _, file := range lists.Where(files, func(file string) bool { return !strings.HasSuffix(file, "_test.go") }) {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		for range strings.Count(string(source), "plan.Ancestor(") + strings.Count(string(source), ": plan.Contained") {
			places = append(places, filepath.ToSlash(file))
		}
	}
	assert.Equal(t, []string{"plans/containment.go"}, places)
}

func TestAnAddedColumnIsNoSplitBrain(t *testing.T) {
	c := judged(t, comparing, backfilledApart(t)...)[0]
	require.True(t, c.Verdict.Decided)
	require.Len(t, c.Plans, 2)
	assert.Contains(t, fmt.Sprint(c.Findings), "values of t.a.seen.")

	start, equalize := c.Plans[0], c.Plans[1]
	assert.Len(t, start.Proof.Kept, 3)
	assert.Equal(t, "nothing is lost", answer.LossesOf(&c, &start).Text)
	assert.Contains(t, start.Title, "--plan "+equalize.ID)
	assert.Equal(t, []string{"n3"}, equalize.Proof.Kept)
	assert.Len(t, equalize.Loses, 2)
	assert.Contains(t, answer.LossesOf(&c, &equalize).Text, "the values of t.a.seen")
}

func TestOtherDifferencesBesideAnAddedColumnAreADecision(t *testing.T) {
	for name, change := range map[string]func(*state.Model){
		"an older bundle":            func(m *state.Model) { m.Digests.Backfills = nil },
		"the bundle of a tiny table": (*state.Model).DropGuessableDigests,
		"a table of its own":         skipping("t/big.ibd"),
		"other keys or values": func(m *state.Model) {
			m.Digests.Backfills["t/a.ibd"] = analyze.Backfill{Rest: 2, Columns: map[string]uint64{"seen": 2, "same": 2}}
		},
	} {
		nodes := backfilledApart(t)
		nodes[1].with(change)
		c := judged(t, comparing, nodes...)[0]

		assert.False(t, c.Verdict.Decided, name)
		for _, p := range c.Plans {
			assert.Equal(t, analyze.FateEmptied, p.FateOf("n1"), "%s: a node that is behind may have the rows of either side", name)
		}
	}
}

func TestWholeSecondsMayDifferOnlyIfTheyWereFilledSo(t *testing.T) {
	seen := func(sum uint64) map[string]uint64 { return map[string]uint64{"seen": sum} }
	isDecided := func(other *analyze.ZonedBackfill) bool {
		nodes := backfilledApart(t)
		for i, zoned := range []*analyze.ZonedBackfill{{Rest: 1, Filled: 1, Columns: seen(1)}, other} {
			nodes[1+i].with(func(m *state.Model) {
				m.Digests.Backfills["t/a.ibd"] = analyze.Backfill{Rest: uint64(i), Columns: seen(uint64(i)), Zoned: zoned}
			})
		}
		return judged(t, comparing, nodes...)[0].Verdict.Decided
	}

	assert.True(t, isDecided(&analyze.ZonedBackfill{Rest: 1, Filled: 2, Columns: seen(2)}), "another time zone")
	assert.False(t, isDecided(&analyze.ZonedBackfill{Rest: 1, Filled: 1, Columns: seen(2)}), "an UPDATE by whole hours")
	assert.False(t, isDecided(&analyze.ZonedBackfill{Rest: 2, Filled: 2, Columns: seen(2)}), "other rows")
	assert.False(t, isDecided(nil), "an older bundle")
}

func TestALargeTableIsNoDoubtUnlessItIsReplaced(t *testing.T) {
	loss := func(nodes ...maker) string {
		for _, m := range nodes {
			m.with(rowsOf(7)).with(skipping("t/big.ibd"))
		}
		c := judged(t, comparing, nodes...)[0]
		return answer.LossesOf(&c, &c.Plans[0]).Text
	}

	assert.Equal(t, "nothing is lost", loss(stoppedInTurn(t)...))
	assert.Contains(t, loss(bootstrappedApart(t, 0)), "too large to be compared")
}

func TestADamagedNodeIsNoTwin(t *testing.T) {
	problem := check.New("LWG001", "", nil, "damage")
	for name, damage := range map[string]check.Problem{
		"no start":     problem.With(check.BlocksStart),
		"lost data":    problem.Loses(analyze.Loss{Text: "a table"}),
		"unknown loss": problem.LossUnknown("a page is damaged"),
		"needs an SST": problem.With(check.NeedsResync),
	} {
		models := lists.Map(renewedWithSameData(t), func(m maker) *state.Model { return m.Model })
		state.JudgeAll(models)
		c := state.NewRoster(comparing, models).Compared()
		models[0].Problems = check.Problems{damage}
		models[1].Problems = check.Problems{damage}

		c.FindTwins()
		assert.Nil(t, models[2].Twin, name)
	}
}

func TestAWriteToASequenceUnderAnotherUUIDIsADecision(t *testing.T) {
	isDecidedAfterWriteTo := func(table string) bool {
		nodes := renewedWithSameData(t)
		atFirstSeqno := []byte{2, 0, 1, 0} // the varints of seqno 1, no time, and one table
		nodes[2].Cache.Activity = &galera.Activity{Tables: []binlog.TableMap{{Database: "t", Table: table}}, Base64: atFirstSeqno}
		return judged(t, comparing, nodes...)[0].Verdict.Decided
	}

	assert.True(t, isDecidedAfterWriteTo("a"))
	assert.False(t, isDecidedAfterWriteTo("numbers"))
}
