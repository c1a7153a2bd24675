package galera

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
)

func lossesByBase(c analyze.Cluster) map[string]uint64 {
	losses := map[string]uint64{}
	for _, p := range c.Plans {
		if stated := answer.LossesOf(&c, &p); stated.Kind != analyze.LossUnstated {
			losses[p.Base] = stated.Entries
		}
	}
	return losses
}

func TestWritesAfterASilentISTAreNotLost(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("common", 10))
	bootstrapped := slices.Concat(members("n1"), writes("later", 20), members("n1", "n2"), writes("together", 5))
	for ahead, want := range map[int]map[string]uint64{1: {"n1": 1, "n2": 0}, 4: {"n1": 4, "n2": 3}} {
		c := judged(t, analyze.Options{}, node(t, "n1", 1, common, bootstrapped), node(t, "n2", 1, common, writes("own", ahead), bootstrapped[ahead:]))[0]
		assert.False(t, c.Verdict.Decided)
		assert.Equal(t, want, lossesByBase(c))
		assert.NotContains(t, findingIDs(c, "n2"), "LWG186")
		for _, p := range c.Plans {
			assert.Len(t, lists.Where(p.Fates, func(f analyze.NodeFate) bool { return f.Fate == analyze.FateKept }), 1, "their rows differ")
		}
	}
}

func TestViewsOfALongerNodeOnTheSameSideAreNoLoss(t *testing.T) {
	common := slices.Concat(members("n1", "n2", "n3"), writes("common", 10))
	side := slices.Concat(common, members("n2", "n3"), writes("side", 7))
	c := judged(t, analyze.Options{},
		node(t, "n1", 1, common, members("n1"), writes("stale", 2)), node(t, "n2", 1, side), node(t, "n3", 1, side, members("n3")))[0]
	assert.Equal(t, uint64(7), lossesByBase(c)["n1"])
}

func TestSSTIsRecognizedWithoutALog(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("common", 10))
	after := writes("together", 5)
	donor := node(t, "n1", 1, common, members("n1"), writes("stale", 2), members("n1", "n2"), after)
	joiner := node(t, "n2", 1, common, members("n2"), writes("lost", 3), after).with(nodeNamed("n2"))
	c := judged(t, analyze.Options{}, donor, joiner)[0]
	assert.True(t, c.Verdict.Decided)
	assert.Contains(t, findingIDs(c, "n2"), "LWG186")
}

// erasedBySST returns a node that was bootstrapped at seqno 11, and one that aborted at seqno 15, and received an SST at seqno 23.
func erasedBySST(t *testing.T) []maker {
	after := slices.Concat(members("n1", "n2"), writes("together", 5))
	donor := node(t, "n1", 1, members("n1", "n2"), writes("common", 10), members("n1"), writes("stale", 10), after)
	joiner := node(t, "n2", 23, after)
	joiner.with(logged(1, 28))
	joiner.Log.AbortedAhead = &ondisk.LogLine{Span: parse.Span{File: "error.log", Offset: 100}, Seqno: 15}
	joiner.Log.LastSST = &ondisk.LogLine{Span: parse.Span{File: "error.log", Offset: 900}, UUID: joiner.Engine.UUID, Seqno: 23}
	return []maker{donor, joiner}
}

func TestSSTAfterAnAbortMakesTheLossUnknown(t *testing.T) {
	assert.Contains(t, judged(t, analyze.Options{}, erasedBySST(t)...)[0].Plans[0].Unproven, "n2")

	nodes := erasedBySST(t)
	nodes[1].Log.AbortedAhead = nil
	assert.NotContains(t, findingIDs(judged(t, analyze.Options{}, nodes...)[0], ""), "LWG200", "an ordinary SST")
}

// Without an abort in its log, the only sign is the joiner's view at seqno 12, where the donor has its bootstrap.
func TestSSTAfterAViewOfAnotherSideMakesTheLossUnknown(t *testing.T) {
	afterViewOf := func(member int) analyze.Cluster {
		nodes := erasedBySST(t)
		joiner := nodes[1]
		view := func(seqno uint64, offset int64, member int) ondisk.Sighting {
			change := ondisk.ViewChange{Primary: true, Members: []ondisk.Peer{{UUID: process(t, member)}}}
			return ondisk.Sighting{ViewChange: change, UUID: joiner.Engine.UUID, Seqno: seqno, Source: parse.Span{File: "error.log", Offset: offset}}
		}
		joiner.Log.AbortedAhead = nil
		joiner.Log.Views = []ondisk.Sighting{view(12, 100, member), view(23, 1000, 7)}
		return judged(t, analyze.Options{}, nodes...)[0]
	}

	apart := afterViewOf(1)
	assert.Contains(t, findingIDs(apart, ""), "LWG200")
	assert.Contains(t, apart.Plans[0].Unproven, "n2")

	assert.NotContains(t, findingIDs(afterViewOf(0), ""), "LWG200", "the donor was in that view too")
}

func TestNewUUIDOnOlderTablesMakesTheLossUnknown(t *testing.T) {
	created, _ := uuid(t, historyA).Time()
	analyzed := func(tableAges ...time.Duration) []maker {
		joined := slices.Concat(members("n1", "n2"), writes("together", 5))
		nodes := []maker{node(t, "n1", 1, members("n1"), joined).with(nodeNamed("n1")), node(t, "n2", 2, joined).with(nodeNamed("n2"))}
		for i, age := range tableAges {
			nodes[i].Tables.Oldest = &ondisk.DatedDefinition{File: "t/a.frm", Written: created.Add(-age)}
		}
		return nodes
	}
	doubt := func(nodes []maker) string { return judged(t, analyze.Options{}, nodes...)[0].Plans[0].Unproven }

	assert.Contains(t, doubt(analyzed(time.Hour, time.Hour)), "n2")
	assert.NotContains(t, doubt(analyzed(time.Hour, time.Hour)), "n1", "it was bootstrapped")
	assert.Empty(t, doubt(analyzed(-time.Hour, -time.Hour)), "the tables were created in this history")
	assert.Empty(t, doubt(analyzed(-time.Second, time.Second)), "the clock of n2 is behind")

	withSST := analyzed(time.Hour, time.Hour)
	withSST[1].Log.LastSST = &ondisk.LogLine{Span: parse.Span{File: "error.log"}, UUID: withSST[1].Engine.UUID, Seqno: 2}
	assert.Empty(t, doubt(withSST), "the log shows that n2 had no history")

	old := analyzed(time.Hour, time.Hour)
	old[0].Node.Observed.Last = &analyze.LastRun{End: created.Add(analyze.PossibleLossNotice + 14*time.Hour)} // in any zone
	assert.Empty(t, doubt(old), "that bootstrap is no part of this incident")
}

func TestSSTAfterAForcedBootstrapMakesTheLossUnknown(t *testing.T) {
	joined := slices.Concat(members("n1", "n2"), writes("together", 5))
	doubt := func(lastView []action, joinsByIST bool, logs ...func(*state.Model)) string {
		history := slices.Concat(members("n1", "n2"), writes("common", 10), lastView, members("n1"), writes("later", 6), joined)
		bootstrapped := node(t, "n1", 1, history).with(nodeNamed("n1"))
		bootstrapped.Sightings[2].Members[0].UUID = uuid(t, historyB) // a new process
		joiner := node(t, "n2", 20, joined)
		if joinsByIST {
			joiner = node(t, "n2", 1, history)
			joiner.Sightings[2].Members[0].UUID = uuid(t, historyB)
		}
		for _, log := range logs {
			joiner.with(log)
		}
		return judged(t, analyze.Options{}, bootstrapped, joiner.with(nodeNamed("n2")))[0].Plans[0].Unproven
	}
	assert.Contains(t, doubt(members("n1", "n2"), false), "n2")
	assert.Empty(t, doubt(members("n1", "n2"), true), "the gcache of n2 has the whole history")
	assert.Empty(t, doubt(members("n1"), false), "n1 had left the cluster last")

	assert.Empty(t, doubt(members("n1", "n2"), false, logged(1, 25)), "its log would show that it was ahead")
	assert.Contains(t, doubt(members("n1", "n2"), false, logged(20, 25)), "n2", "its log begins after the bootstrap")
	assert.Contains(t, doubt(members("n1", "n2"), false, logged(1, 8)), "n2", "its log ends before the bootstrap")
}

func TestLogsShowASilentISTThatTheCachesHaveLost(t *testing.T) {
	at := func(offset int64) parse.Span { return parse.Span{File: "error.log", Offset: offset} }
	both := []ondisk.Peer{{UUID: uuid(t, historyA), Name: "n1"}, {UUID: uuid(t, historyB), Name: "n2"}}
	// Each node was alone from seqno 10 on. They met at seqno 30, where their caches begin.
	analyzed := func(change func(n2 maker)) analyze.Cluster {
		nodes := lists.Map(both, func(p ondisk.Peer) maker {
			m := node(t, p.Name, 31, writes("together", 5)).with(nodeNamed(p.Name))
			view := func(seqno uint64, members ...ondisk.Peer) ondisk.Sighting {
				change := ondisk.ViewChange{Primary: true, Members: members}
				return ondisk.Sighting{UUID: m.Engine.UUID, Seqno: seqno, Source: at(int64(seqno)), ViewChange: change}
			}
			m.with(logged(5, 35))
			m.Log.Views = []ondisk.Sighting{view(5, both...), view(10, p), view(30, both...)}
			m.MergeViews()
			return m
		})
		nodes[1].Log.Bounds = []ondisk.LogLine{{Span: at(20), UUID: nodes[1].Engine.UUID, Seqno: 14}}
		change(nodes[1])
		return judged(t, analyze.Options{}, nodes...)[0]
	}
	forked := analyzed(func(maker) {})
	assert.False(t, forked.Verdict.Decided)
	assert.Contains(t, findingIDs(forked, ""), "LWG015")
	for _, p := range forked.Plans {
		assert.Equal(t, analyze.LosesData, answer.LossesOf(&forked, &p).Kind)
		assert.Zero(t, answer.LossesOf(&forked, &p).Entries, "no file counts them")
	}

	assert.True(t, analyzed(func(n2 maker) { n2.Log.Bounds[0].Seqno = 10 }).Verdict.Decided, "n2 committed nothing of its own")
	overwrite := func(n2 maker) { n2.Log.LastSST = &ondisk.LogLine{Span: at(25), UUID: n2.Engine.UUID, Seqno: 30} }
	assert.True(t, analyzed(overwrite).Verdict.Decided, "an SST has made them equal")
}

// logged gives a node an error log without events, which covers its history between two seqnos. With -1 it has none.
func logged(first, last int64) func(*state.Model) {
	return func(m *state.Model) {
		if first >= 0 {
			m.Log.File = "error.log"
			m.Log.Coverage = &ondisk.Coverage{Stretches: []ondisk.Stretch{{UUID: m.Engine.UUID, First: first, Last: last}}}
		}
	}
}

func TestLogsShowAForkOfNodesThatAreApartAgain(t *testing.T) {
	at := func(offset uint64) parse.Span { return parse.Span{File: "error.log", Offset: int64(offset)} }
	run := func(name string, number int) ondisk.Peer {
		return ondisk.Peer{UUID: process(t, number), Name: name, Address: name}
	}
	view := func(seqno uint64, members ...ondisk.Peer) ondisk.Sighting {
		return ondisk.Sighting{UUID: uuid(t, historyA), Seqno: seqno, Source: at(seqno), ViewChange: ondisk.ViewChange{Primary: true, Members: members}}
	}
	logOf := func(name string, end uint64, views ...ondisk.Sighting) maker {
		m := node(t, name, int64(end-2), writes(name, 3)).with(nodeNamed(name)).with(logged(5, int64(end)))
		m.Log.Views = views
		m.Log.Bounds = []ondisk.LogLine{{Span: at(50), UUID: m.Engine.UUID, Seqno: 50}}
		m.MergeViews()
		return m
	}

	// n1 went on alone up to seqno 50. n2 was bootstrapped without those writes, and admitted n1 at seqno 70.
	first, met := view(5, run("n1", 1), run("n2", 2)), view(70, run("n1", 3), run("n2", 4))
	for name, n1 := range map[string]maker{
		"the IST failed": logOf("n1", 50, first, view(10, run("n1", 1))),
		"it left again":  logOf("n1", 75, first, view(10, run("n1", 1)), met),
	} {
		n2 := logOf("n2", 90, first, view(10, run("n2", 4)), met, view(76, run("n2", 4)), view(80, run("n2", 5)))
		n2.Log.Bounds = nil
		c := judged(t, analyze.Options{}, n1, n2)[0]
		assert.False(t, c.Verdict.Decided, name)
		assert.Contains(t, findingIDs(c, ""), "LWG015", name)
	}
}
