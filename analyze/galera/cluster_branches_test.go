package galera

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// logsView appends a view to the node's log. The lines of views are 100 bytes apart.
func (m maker) logsView(history string, seqno uint64, names ...string) maker {
	view := ondisk.Sighting{UUID: uuid(m.t, history), Seqno: seqno, Source: parse.Span{File: "error.log", Offset: int64(100 * len(m.Log.Views))}}
	view.Primary = true
	for i, name := range names {
		view.Members = append(view.Members, ondisk.Peer{UUID: process(m.t, i), Name: name, Address: ondisk.UnknownAddress})
	}
	m.Log.Name, m.Log.Views = m.Name(), append(m.Log.Views, view)
	return m
}

func inNewHistory(t *testing.T, name string) maker {
	m := node(t, name, 1, members("n1")).cache(historyB, 1, members("n1")).state(historyB, 1, name == "n1")
	m.Engine.UUID = uuid(t, historyB)
	return m
}

// survivor went on without n2 at seqno 11, and has returned under a new UUID.
func survivor(t *testing.T) maker {
	return inNewHistory(t, "n1").logsView(historyA, 1, "n1", "n2").logsView(historyA, 11, "n1").logsView(historyB, 1, "n1")
}

func TestOnlyASurvivorContinuesTheEarlierHistory(t *testing.T) {
	newID := func(n1, _ maker) { n1.Log.Views[len(n1.Log.Views)-1].Members[0].UUID = process(t, 7) }
	crashedWithN2 := func(n1, _ maker) { n1.Log.Views = slices.Delete(n1.Log.Views, 1, 2) }
	oldTables := func(n1, _ maker) { n1.Tables.Oldest = &ondisk.DatedDefinition{File: "t/a.frm"} }
	recovers := func(seqno int64) func(_, _ maker) {
		return func(n1, _ maker) {
			n1.Log.Bounds = []ondisk.LogLine{{Span: parse.Span{File: "error.log", Offset: 150}, UUID: uuid(t, historyA), Seqno: seqno}}
		}
	}
	type changes []func(n1, n2 maker)

	for name, c := range map[string]struct {
		changes
		isContinued bool
	}{
		"it has kept its ID":             {nil, true},
		"it has recovered its seqno":     {changes{newID, oldTables, recovers(11)}, true},
		"it was as far as n2":            {changes{crashedWithN2, recovers(10)}, true},
		"it was emptied":                 {changes{newID}, false},
		"it was emptied after a start":   {changes{newID, recovers(11)}, false},
		"it was restored":                {changes{newID, oldTables, recovers(4)}, false},
		"it was behind n2":               {changes{crashedWithN2, recovers(9)}, false},
		"it may have been behind n2":     {changes{crashedWithN2}, false},
		"n2 went on alone":               {changes{func(_, n2 maker) { n2.logsView(historyA, 5, "n2") }}, false},
		"n2 was further":                 {changes{func(_, n2 maker) { n2.Node.Observed.Log.Replacement.OldSeqno = 12 }}, false},
		"it was bootstrapped without n2": {changes{newID, func(n1, _ maker) { n1.Log.Views[1].Members[0].UUID = process(t, 7) }}, false},
	} {
		n1, n2 := survivor(t), inNewHistory(t, "n2").logsView(historyA, 1, "n1", "n2")

		// The new history is the longer one, which proves nothing.
		n2.Node.Observed.Log = &startlog.Excerpt{Replacement: &startlog.Replacement{OldUUID: historyA, OldSeqno: 10, NewUUID: historyB, NewSeqno: 99}}
		for _, change := range c.changes {
			change(n1, n2)
		}

		judged(t, analyze.Options{}, n1, n2)
		assert.Equal(t, !c.isContinued, n2.Node.HasLostHistory(), name)
	}
}

func TestANodeThatTheSurvivorOutlivedNeedsNoDecision(t *testing.T) {
	for count, isDecided := range map[int]bool{9: true, 12: false} {
		n2 := node(t, "n2", 1, members("n1", "n2"), writes("w", count))
		c := judged(t, analyze.Options{}, survivor(t), n2)[0]

		assert.Equal(t, isDecided, c.Verdict.Decided)
		if isDecided {
			assert.Equal(t, analyze.FateEmptied, c.Plans[0].FateOf("n2"), "its directory is set aside")
			assert.Empty(t, c.Plans[0].Loses)
		}
	}
}

func TestRestartsDoNotEraseTheDoubtAfterACrashOfAllNodes(t *testing.T) {
	// Each column is an hour: a view, a clean stop (x) or a start.
	for logs, hasDoubt := range map[[2]string]bool{
		{"v sv      ", "v sv      "}:                       true,
		{"v svxsvv v", "v svv vxsv"}:                       true,
		{"vx sv", "v vsv"}:                                 true,
		{"v sv  vv", "vv v  sv"}:                           false,
		{"vx sv", "v xsv"}:                                 false,
		{"v sv" + strings.Repeat(" ", 24) + "xsv", "v sv"}: false,
	} {
		nodes := lists.Map([]int{0, 1}, func(i int) maker {
			m := inOneView(t, []string{"db-0", "db-1"}[i], i, 30).with(running(analyze.StateServing))
			m.Layout.Server.FlushLog.Set = true
			for hour, letter := range logs[i] {
				at := journalStart.Add(time.Duration(hour) * time.Hour)
				if event, ok := map[rune]string{'v': "view", 'x': "stopped", 's': "started"}[letter]; ok {
					m.Log.Moments = append(m.Log.Moments, analyze.Moment{Time: at.Format(time.RFC3339), Event: event})
				}
				m.Node.Observed.Last.End = at
			}
			return m
		})

		basis := judged(t, analyze.Options{}, nodes...)[0].Plans[0].Basis
		isDoubt := func(p analyze.Premise) bool { return p.ID == analyze.CommitsDurable && !p.Holds() }
		assert.Equal(t, hasDoubt, slices.ContainsFunc(basis, isDoubt), logs)
	}
}

// founder began history B with what it had in history A, where it had recovered a seqno, and has made some writes since.
func founder(t *testing.T, recovered int64, written int) maker {
	m := node(t, "n1", 1, members("n1"), writes("b", written)).cache(historyB, 1, slices.Concat(members("n1"), writes("b", written))).
		state(historyB, int64(1+written), true).logsView(historyA, 1, "n1", "n2").logsView(historyB, 1, "n1")
	m.Engine.UUID = uuid(t, historyB)
	m.Log.Bounds = []ondisk.LogLine{{
		Span: parse.Span{File: "error.log", Offset: 50, Field: string(serverlog.RecoveredPosition)}, UUID: uuid(t, historyA), Seqno: recovered,
	}}
	return m
}

func TestTheWritesOfBothBranchesAreCounted(t *testing.T) {
	for name, c := range map[string]struct {
		recovered int64
		written   int
		winner    string
		loses     map[string]uint64 // by base
	}{
		"the founder had everything":        {10, 3, "n1", map[string]uint64{"n1": 0}},
		"a stale founder without writes":    {6, 0, "n2", map[string]uint64{"n2": 0}},
		"an equal founder without writes":   {10, 0, "", nil},
		"a stale founder with writes":       {6, 3, "", map[string]uint64{"n1": 4, "n2": 3}},
		"a founder that was further, alone": {14, 0, "n1", map[string]uint64{"n1": 0}},
	} {
		n2 := node(t, "n2", 1, members("n1", "n2"), writes("a", 9)).logsView(historyA, 1, "n1", "n2")
		cluster := judged(t, analyze.Options{}, founder(t, c.recovered, c.written), n2)[0]

		assert.Equal(t, len(c.loses) < 2, cluster.Verdict.Decided, name)
		if c.winner != "" {
			assert.Equal(t, c.winner, cluster.Verdict.Recommended, name)
		}
		if cluster.Verdict.Decided {
			assert.Empty(t, cluster.Plans[0].Loses, name)
		}

		for base, want := range c.loses {
			p := lists.First(cluster.Plans, func(p analyze.Plan) bool { return p.Base == base })
			var lost uint64
			for _, l := range p.Loses {
				lost += l.Entries - l.Uncounted
			}
			assert.Equal(t, want, lost, "%s, from %s", name, base)
		}
	}
}

func TestAFounderThatHadJoinedBySSTIsComparedByItsPeersView(t *testing.T) {
	for name, c := range map[string]struct {
		change    func(n1, n2 maker)
		isDecided bool
	}{
		"the peer went on without it": {func(_, _ maker) {}, true},
		"no SST has ended":            {func(n1, _ maker) { n1.Log.LastSST = nil }, false},
		"it has another ID":           {func(n1, _ maker) { n1.Log.Views[0].Members[0].UUID = process(t, 7) }, false},
		"no peer has logged the view": {func(_, n2 maker) { n2.Log.Views = n2.Log.Views[1:] }, false},
		"it has aborted as ahead": {func(n1, _ maker) {
			n1.Log.AbortedAhead = &ondisk.LogLine{Span: parse.Span{File: "error.log", Offset: 70}}
		}, false},
	} {
		n1 := inNewHistory(t, "n1").logsView(historyB, 1, "n1")
		n1.Log.Views[0].Source.Offset, n1.Log.Views[0].Members[0].UUID = 100, process(t, 1)
		n1.Log.LastSST = &ondisk.LogLine{Span: parse.Span{File: "error.log", Offset: 50}, UUID: uuid(t, historyA), Seqno: 1}

		n2 := node(t, "n2", 1, members("n2", "n1"), writes("a", 9), members("n2")).logsView(historyA, 1, "n2", "n1").logsView(historyA, 11, "n2")
		c.change(n1, n2)

		verdict := judged(t, analyze.Options{}, n1, n2)[0].Verdict
		assert.Equal(t, c.isDecided, verdict.Decided, name)
		assert.Equal(t, c.isDecided, verdict.Recommended == "n2", name)
	}
}

func TestABranchWithoutItsLogIsNotCounted(t *testing.T) {
	n1 := founder(t, 10, 0)
	n1.Log = ondisk.ErrorLog{}

	cluster := judged(t, analyze.Options{}, n1, node(t, "n2", 1, members("n1", "n2"), writes("a", 9)))[0]
	assert.False(t, cluster.Verdict.Decided, "n1 may have been emptied or restored")
}

func TestAMemberOfTheCommonHistoryThatWasNotProvidedMayBeAhead(t *testing.T) {
	for _, isAbsent := range []bool{true, false} {
		n1 := founder(t, 10, 3)
		if isAbsent {
			view := &n1.Log.Views[0]
			view.Members = append(view.Members, ondisk.Peer{UUID: process(t, 2), Name: "n3", Address: ondisk.UnknownAddress})
		}

		n2 := node(t, "n2", 1, members("n1", "n2"), writes("a", 9)).logsView(historyA, 1, "n1", "n2")
		cluster := judged(t, analyze.Options{}, n1, n2)[0]
		assert.Equal(t, isAbsent, strings.Contains(cluster.Plans[0].Unproven, "n3"), cluster.Plans[0].Unproven)
	}
}

func TestAPeerHasTheViewInWhichTheFounderJoined(t *testing.T) {
	for name, test := range map[string]struct {
		joinedAt  int64
		isDecided bool
	}{
		"n2 has logged that view": {1, true},
		"no log has it":           {0, false},
	} {
		// n1 got its data by SST beside n2, and went on without it at seqno 11.
		n1 := survivor(t)
		n1.Log.Views = n1.Log.Views[1:]
		n1.Log.LastSST = &ondisk.LogLine{Span: parse.Span{File: "error.log", Offset: 50}, UUID: uuid(t, historyA), Seqno: test.joinedAt}
		n2 := node(t, "n2", 1, members("n1", "n2"), writes("w", 9)).logsView(historyA, 1, "n1", "n2")

		assert.Equal(t, test.isDecided, judged(t, analyze.Options{}, n1, n2)[0].Verdict.Decided, name)
	}
}
