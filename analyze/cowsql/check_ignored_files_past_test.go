package cowsql_test

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/fixtures"
)

func TestOnlyAFinishedScriptThatAcceptedItSettlesAQuarantine(t *testing.T) {
	files := os.DirFS(fixtures.Field(t, "cowsql", "gone-on-after-automatic-recovery").Nodes[0].Path)
	quarantined := time.Unix(1719990000, 0).UTC()
	before, after := quarantined.Add(-time.Hour), quarantined.Add(time.Hour)

	for name, test := range map[string]struct {
		record    nodestate.Record
		isSettled bool
	}{
		"years pass":            {},
		"it was accepted":       {nodestate.Record{Begun: after, Finished: after, Loss: "loses 80 entries"}, true},
		"it is unfinished":      {nodestate.Record{Begun: after, Loss: "loses 80 entries"}, false},
		"it stated no loss":     {nodestate.Record{Begun: after, Finished: after}, false},
		"it stated another one": {nodestate.Record{Begun: before, Finished: after, Loss: "loses 2 entries"}, false},
	} {
		test.record.System, test.record.Script = "cowsql", "1"
		facts := &nodestate.Facts{Storage: analyzetest.EmptyDisk(), Time: collectedAt, Records: []nodestate.Record{test.record}}
		c := judgeHosts(t, analyze.Options{}, &collectedHost{analyzetest.Source{Node: "host", Dir: files}, analyze.Host{Stopped: true, Facts: facts}})

		takesBack := func(p analyze.Plan) bool { return p.ID == "take-back" }
		assert.Equal(t, test.isSettled, !slices.ContainsFunc(c.Plans, takesBack), name)
		assert.Equal(t, test.isSettled, len(c.Plans[0].Loses) == 0, name)
		isNote := func(f analyze.Finding) bool { return f.ID == "LWC027" && f.Severity == analyze.Info }
		assert.Equal(t, test.isSettled, slices.ContainsFunc(c.Findings, isNote), name)
	}
}
