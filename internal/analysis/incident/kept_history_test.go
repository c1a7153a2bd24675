package incident

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// TestEqualRowsConfirm: a script has continued from db1, and no cache has an entry of the outage any more.
func TestEqualRowsConfirm(t *testing.T) {
	now := time.Date(2027, 1, 5, 12, 0, 0, 0, time.UTC)
	ended := now.Add(-time.Minute)
	agree := func(f *nodestate.Facts, nodes ...int) {
		f.Records[0].Agreement = nodestate.Agreement{Found: ended, Nodes: nodes}
	}

	for name, tt := range map[string]struct {
		change                 func(node int, f *nodestate.Facts)
		isConfirmed, needsRows bool
	}{
		"all agree":    {func(_ int, f *nodestate.Facts) { agree(f, 1, 2, 3) }, true, false},
		"in pairs":     {func(node int, f *nodestate.Facts) { agree(f, max(1, node-1), node) }, true, false},
		"not compared": {func(int, *nodestate.Facts) {}, false, true},
		"one left out": {func(_ int, f *nodestate.Facts) { agree(f, 1, 3) }, false, true},
		"restarted since": {func(node int, f *nodestate.Facts) {
			agree(f, 1, 2, 3)
			if node == 2 {
				f.Reply.Uptime = 30
			}
		}, false, true},
		"no uptime":             {func(_ int, f *nodestate.Facts) { agree(f, 1, 2, 3); f.Reply.Uptime = 0 }, false, true},
		"from another node":     {func(_ int, f *nodestate.Facts) { agree(f, 1, 2, 3); f.Records[0].Base = "db2" }, false, false},
		"from another position": {func(_ int, f *nodestate.Facts) { agree(f, 1, 2, 3); f.Records[0].KeptSeqno = 110 }, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := &analyze.Cluster{Units: analyze.Units{Seqnos: true}, Comparable: make([]analyze.Site, 3)}
			for i, node := range []string{"db1", "db2", "db3"} {
				up := answering()
				up.Facts.Time, up.Facts.Reply.Uptime = now, 300
				up.Facts.Records = []nodestate.Record{{
					Script: "4a", Node: i + 1, Base: "db1", KeptHistory: "u", KeptSeqno: 100, Started: true, Begun: now.Add(-time.Hour), Finished: ended,
				}}
				tt.change(i+1, up.Facts)
				c.Nodes = append(c.Nodes, &analyze.Node{Name: node, Observed: up, Position: analyze.Position{History: "u", Index: 120, Bound: analyze.Exact}})
			}

			Confirm(c, outageReport(t, analyze.Edit), nil, func(string, string) *analyze.Section { return nil })
			r := c.Incident.Recovery
			assert.Equal(t, tt.isConfirmed, r.Confirmed, r.Text)
			assert.Equal(t, tt.needsRows, r.NeedsRows, r.Text)
			assert.False(t, r.HasFailed(), r.Text)
		})
	}
}
