package galera

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

func TestEarlierPositionsChooseTheBaseOfANewUUID(t *testing.T) {
	earlier := map[string]analyze.Position{"n1": {History: historyA, Index: 50}, "n2": {History: historyA, Index: 58}}
	withRecords := func(n []maker, finished time.Time) {
		for _, m := range n {
			record := nodestate.Record{System: "galera", History: historyA, Seqno: earlier[m.Name()].Index, Finished: finished}
			m.Node.Observed.Facts = &nodestate.Facts{Records: []nodestate.Record{record}}
		}
	}
	received := func(n []maker, first, second int64) {
		n[0].with(logsZeroAfter(t, historyA, first))
		n[1].with(logsZeroAfter(t, historyA, second))
	}

	for name, test := range map[string]struct {
		earlier map[string]analyze.Position
		change  func(n []maker)
		base    string
	}{
		"nothing is known":        {nil, func([]maker) {}, "n1"},
		"an earlier report":       {earlier, func([]maker) {}, "n2"},
		"it outranks the gcache":  {earlier, func(n []maker) { received(n, 61, 60) }, "n2"},
		"it has another history":  {earlier, func(n []maker) { n[0].with(logsZeroAfter(t, historyB, 9)) }, "n1"},
		"the record of a script":  {nil, func(n []maker) { withRecords(n, time.Time{}) }, "n2"},
		"a script that finished":  {nil, func(n []maker) { withRecords(n, time.Unix(1, 0)) }, "n1"},
		"the received write sets": {nil, func(n []maker) { received(n, 60, 61) }, "n2"},

		"the cluster ran after the report": {earlier, func(n []maker) {
			n[0].Log.Views = []ondisk.Sighting{{UUID: uuid(t, historyA), Seqno: 59}}
		}, "n1"},
		"an SST has replaced the best data": {earlier, func(n []maker) { n[1].Log.LastSST = &ondisk.LogLine{Seqno: 4} }, "n1"},
		"the further node flushes late": {nil, func(n []maker) {
			received(n, 61, 60)
			n[0].Layout.Server.FlushLog.Set = true
		}, "n2"},
		"a logged recovery": {nil, func(n []maker) {
			at := parse.Span{Field: string(serverlog.RecoveredPosition)}
			n[1].Log.Bounds = []ondisk.LogLine{{Span: at, UUID: uuid(t, historyA), Seqno: 58}}
		}, "n2"},
	} {
		nodes := cameBack(t)[:2]
		test.change(nodes)
		c := judged(t, analyze.Options{Earlier: test.earlier}, nodes...)[0]

		assert.Equal(t, "new-uuid-from-"+test.base, c.Plans[0].ID, name)
		assert.Equal(t, test.base, c.Verdict.Recommended, name)
		if test.base == "n2" {
			assert.Equal(t, test.earlier != nil, c.IsRankedByPrevious, name)
		}
	}
}
