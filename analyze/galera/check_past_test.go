package galera

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
)

func logLineAt(offset int64) ondisk.LogLine {
	return ondisk.LogLine{Span: parse.Span{File: "error.log", Offset: offset}}
}

func isAlarm(t *testing.T, id string, nodes ...maker) bool {
	t.Helper()
	f := lists.First(judged(t, analyze.Options{}, nodes...)[0].Findings, func(f analyze.Finding) bool { return f.ID == id })
	require.Equal(t, id, f.ID)
	return f.Severity != analyze.Info
}

func pairWithViews(t *testing.T) (n1, n2 maker) {
	inPair := func(name string) maker {
		return node(t, name, 1, members("n1", "n2"), writes("w", 9)).logsView(historyA, 1, "n1", "n2")
	}
	return inPair("n1"), inPair("n2")
}

func TestALaterJoinSettlesAFailedTransfer(t *testing.T) {
	failure := []ondisk.FailedTransfer{{LogLine: logLineAt(150), Donor: "n1", Joiner: "n2"}}

	for seqno, isOpen := range map[uint64]bool{8: false, 11: true} {
		n1, n2 := pairWithViews(t)
		n1.logsView(historyA, seqno, "n1", "n2").Log.Failures = failure
		n2.Node.Observed.Facts = &nodestate.Facts{Time: journalStart.AddDate(1, 0, 0)}
		assert.Equal(t, isOpen, isAlarm(t, "LWG056", n1, n2), "the joiner is at 10, and has asked at %d", seqno)
	}

	for offset, isOpen := range map[int64]bool{120: true, 180: false} {
		n1, n2 := pairWithViews(t)
		sst := logLineAt(offset)
		n2.Log.Failures, n2.Log.LastSST = failure, &sst
		assert.Equal(t, isOpen, isAlarm(t, "LWG056", n1, n2), "an SST at offset %d", offset)
	}
}

func TestAViewWithAllMembersSettlesAForcedPrimary(t *testing.T) {
	for _, later := range [][]string{{"n1"}, {"n1", "n2"}} {
		n1, n2 := pairWithViews(t)
		forced := logLineAt(50)
		n1.logsView(historyA, 5, later...).Log.Bootstrapped = &forced
		assert.Equal(t, len(later) == 1, isAlarm(t, "LWG033", n1, n2), later)
	}
}

func TestAFinishedScriptSettlesAnOverwrite(t *testing.T) {
	run := func(minutes time.Duration, loss string) *nodestate.Facts {
		begun := journalStart.Add(minutes * time.Minute)
		record := nodestate.Record{Script: "ab", System: "galera", Begun: begun, Finished: begun.Add(2 * time.Minute), Loss: loss}
		return &nodestate.Facts{Time: begun.Add(time.Hour), Records: []nodestate.Record{record}}
	}

	for name, c := range map[string]struct {
		facts  *nodestate.Facts
		isOpen bool
	}{
		"no script":          {nil, true},
		"a silent one":       {run(9, ""), true},
		"its own SST":        {run(-1, ""), false},
		"one that stated it": {run(9, "an SST may have erased newer data of n2; an SST may have erased writes of n2"), false},
	} {
		n1, n2 := pairWithViews(t)
		abort, sst := logLineAt(150), logLineAt(180)
		abort.Seqno, sst.UUID = 20, uuid(t, historyA)
		n2.Log.AbortedAhead, n2.Log.LastSST, n2.Log.Copied = &abort, &sst, journalStart
		n2.Node.System, n2.Node.Observed.Facts = "galera", c.facts
		assert.Equal(t, c.isOpen, isAlarm(t, "LWG200", n1, n2), name)

		replaced := inNewHistory(t, "n2")
		replaced.Node.System, replaced.Node.Observed.Facts = "galera", c.facts
		replaced.Node.Observed.Log = &startlog.Excerpt{
			Replacement: &startlog.Replacement{Time: journalStart, OldUUID: historyA, OldSeqno: 10, NewUUID: historyB},
		}
		judged(t, analyze.Options{}, inNewHistory(t, "n1"), replaced)
		assert.Equal(t, c.isOpen, replaced.Node.HasLostHistory(), name)
	}
}
