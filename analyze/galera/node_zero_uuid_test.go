package galera

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// underZeroUUID is a node that has committed some write sets under the zero UUID.
func underZeroUUID(t *testing.T, name string, seqno int64) maker {
	return node(t, name, 1, members("n1", "n2", "n3")).state(zero, -1, false).with(func(m *state.Model) {
		m.Cache = &ondisk.Cache{File: "galera.cache", Index: new(galera.Index)}
		m.Engine.UUID, m.Engine.Seqno = galera.UUID{}, seqno
	})
}

// cameBack is a stack whose n3 was killed at seqno 19. The others have restored their view after a reboot.
func cameBack(t *testing.T) []maker {
	nodes := crashedTogether(t)
	for i, name := range []string{"n1", "n2"} {
		nodes[i] = underZeroUUID(t, name, 0).in(7, i, 2).with(running(analyze.StateServing))
		nodes[i].Engine.Clean = false
	}
	return nodes
}

func logsZeroAfter(t *testing.T, history string, seqno int64) func(*state.Model) {
	return func(m *state.Model) { m.Log.BeforeZero = &ondisk.LogLine{UUID: uuid(t, history), Seqno: seqno} }
}

func TestAClusterUnderTheZeroUUIDContinuesItsHistory(t *testing.T) {
	for name, test := range map[string]struct {
		change func(n []maker)
		fate   analyze.Fate // of n3, "" if the operator has to choose
	}{
		"by its view":            {func([]maker) {}, analyze.FateEmptied},
		"by its log":             {func(n []maker) { n[0].with(logsZeroAfter(t, historyA, 30)) }, analyze.FateEmptied},
		"n3 is ahead of the log": {func(n []maker) { n[0].with(logsZeroAfter(t, historyA, 18)) }, ""},
		"another history":        {func(n []maker) { n[0].with(logsZeroAfter(t, historyB, 30)) }, ""},
		"n3 has a later view":    {func(n []maker) { n[2].in(8, 2, 3) }, ""},
		"n3 left last":           {func(n []maker) { n[2].View = nil; n[2].state(historyA, 19, true).Engine.Clean = true }, ""},
	} {
		nodes := cameBack(t)
		test.change(nodes)
		c := judged(t, analyze.Options{}, nodes...)[0]

		require.Equal(t, test.fate != "", c.Verdict.Decided, name)
		if test.fate != "" {
			assert.Equal(t, "join-n1", c.Plans[0].ID, name)
			assert.Equal(t, test.fate, c.Plans[0].FateOf("n3"), name)
			assert.Empty(t, c.Plans[0].Loses, name)
			assert.False(t, stopsNode(c.Plans[0], "n1"), name)
		}
	}
}

// shutDown is such a cluster after a clean stop, with the seqnos of its nodes.
func shutDown(t *testing.T, last string, seqnos map[string]int64) (nodes []maker) {
	for _, name := range []string{"n1", "n2", "n3"} {
		nodes = append(nodes, underZeroUUID(t, name, seqnos[name]).state(zero, -1, name == last))
	}
	return nodes
}

func TestSeqnosAloneDecideNothingUnderTheZeroUUID(t *testing.T) {
	for _, seqnos := range []map[string]int64{{"n1": 2, "n2": 4, "n3": 3}, {"n1": 9, "n2": 9, "n3": 9}} {
		for _, last := range []string{"", "n2", "n3"} {
			assert.False(t, judged(t, analyze.Options{}, shutDown(t, last, seqnos)...)[0].Verdict.Decided, last)
		}
	}
}

func TestRowsDecideAfterAStopUnderTheZeroUUID(t *testing.T) {
	cluster := func(last string, rowsOfN1 uint64) analyze.Cluster {
		nodes := shutDown(t, last, map[string]int64{"n1": 2, "n2": 4, "n3": 3})
		return judged(t, comparing, nodes[0].with(rowsOf(rowsOfN1)), nodes[1].with(rowsOf(5)), nodes[2].with(rowsOf(5)))[0]
	}

	for _, last := range []string{"", "n2"} {
		c := cluster(last, 5)
		assert.True(t, c.Verdict.Decided, last)
		assert.Empty(t, c.Plans[0].AskFirst, last)
		assert.False(t, cluster(last, 6).Verdict.Decided, last)
	}
}

func TestKeysOfHistoriesAreNotReported(t *testing.T) {
	undecided := cameBack(t)
	undecided[2].in(8, 2, 3)

	for _, nodes := range [][]maker{cameBack(t), undecided, shutDown(t, "", map[string]int64{"n1": 2, "n2": 4, "n3": 3})} {
		c := judged(t, analyze.Options{}, nodes...)[0]
		for i, p := range c.Plans {
			if !strings.HasPrefix(p.ID, "join-") { // a bootstrap writes the key as the new cluster UUID
				c.Plans[i].Commands, c.Plans[i].Placement, c.Plans[i].Steps = nil, nil, nil
			}
		}
		text, err := json.Marshal(c)
		require.NoError(t, err)

		require.True(t, nodes[0].Unnamed())
		assert.NotContains(t, string(text), nodes[0].UUID.String()[:8])
		assert.Equal(t, zero, nodes[0].Node.Position.History)
	}
}

func TestThePositionBeforeTheZeroUUID(t *testing.T) {
	read := func(resets ...string) *ondisk.LogLine {
		const prefix = "2026-12-30 13:48:53 2 [Note] WSREP: GCache history reset: "
		log, err := serverlog.Read(strings.NewReader(prefix+strings.Join(resets, "\n"+prefix)+"\n"), "error.log")
		require.NoError(t, err)
		return ondisk.NewErrorLog(log).BeforeZero
	}
	restoration := historyA + ":532 -> " + zero + ":-1"

	require.NotNil(t, read(restoration))
	assert.Equal(t, int64(532), read(restoration).Seqno)
	assert.Nil(t, read(historyA+":271 -> "+zero+":1"), "an SST has replaced the data")
	assert.Nil(t, read(restoration, zero+":4 -> "+historyB+":4"), "it has left the zero UUID")
}

func TestExtractionsNameTheZeroUUID(t *testing.T) {
	key := cameBack(t)[0].HistoryKey()
	assert.Equal(t, galera.UUID{}, (&Sources{History: key, IsUnnamed: true}).HistoryName())
	assert.Equal(t, key, (&Sources{History: key}).HistoryName())
}

func TestTheZeroUUIDIsABranchOfTheLoggedViews(t *testing.T) {
	newID := func(n1, _ maker) { n1.Log.Views[2].Members[0].UUID = process(t, 7) }
	for name, test := range map[string]struct {
		change    func(n1, n2 maker)
		isDecided bool
	}{
		"n1 went on without n2":  {func(_, _ maker) {}, true},
		"both crashed together":  {func(n1, _ maker) { n1.Log.Views = slices.Delete(n1.Log.Views, 1, 2) }, false},
		"n2 went on alone":       {func(_, n2 maker) { n2.logsView(historyA, 5, "n2") }, false},
		"n1 has received an SST": {func(n1, _ maker) { n1.Log.BeforeZero = nil }, false},
		"n1 has another ID":      {newID, false},
	} {
		// A clean stop has deleted the saved view of n1, and n2 was killed at seqno 10.
		n1 := underZeroUUID(t, "n1", 4).state(zero, -1, true).with(logsZeroAfter(t, historyA, 30)).
			logsView(historyA, 1, "n1", "n2").logsView(historyA, 11, "n1").logsView(zero, 0, "n1")
		n2 := node(t, "n2", 1, members("n1", "n2"), writes("w", 9)).in(2, 1, 2)
		n2.Sightings = nil
		test.change(n1, n2)
		n2.Sightings = append(n2.Sightings, n2.Log.Views...)
		c := judged(t, analyze.Options{}, n1, n2)[0]

		require.Equal(t, test.isDecided, c.Verdict.Decided, name)
		if test.isDecided {
			assert.Equal(t, "n1", c.Plans[0].Base, name)
			assert.Empty(t, c.Plans[0].Loses, name)
		}
	}
}

func TestAnEditOfTheStateFileLeavesTheBaseUsable(t *testing.T) {
	for name, isFromPlan := range map[string]bool{"the UUID of a plan": true, "that of a server": false} {
		nodes := shutDown(t, "n2", map[string]int64{"n1": 2, "n2": 4, "n3": 3})
		written := uuid(t, historyA)
		if isFromPlan {
			written = nodes[1].HistoryKey()
		}
		nodes[1].State.UUID, nodes[1].State.Seqno = written, 4
		c := judged(t, analyze.Options{}, nodes...)[0]

		isBase := func(p analyze.Plan) bool { return p.Base == "n2" }
		assert.Equal(t, isFromPlan, slices.ContainsFunc(c.Plans, isBase), name)
	}
}
