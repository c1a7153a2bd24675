package incident

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
)

// servingAt returns three Galera members that were collected at a minute.
func servingAt(minute int) *analyze.Cluster {
	c := &analyze.Cluster{Units: analyze.Units{Seqnos: true}}
	for _, name := range []string{"db1", "db2", "db3"} {
		n := &analyze.Node{Name: name, System: "galera", Observed: answering(), Position: analyze.Position{History: "u", Index: 120, Bound: analyze.Exact}}
		n.Observed.Facts.Time = at(minute)
		c.Nodes = append(c.Nodes, n)
	}
	return c
}

func sameEntries(string, string) *analyze.Section {
	return &analyze.Section{History: analyze.OneHistory, Common: &analyze.Interval{First: 1, Last: 100}, Equal: 80}
}

func TestPresentDamageIsNotConfirmed(t *testing.T) {
	for _, id := range []string{"LWX023", "LWG049", "LWG051", "LWG052", "LWG180"} {
		for severity, isConfirmed := range map[analyze.Severity]bool{"": false, analyze.Warning: false, analyze.Info: true} {
			c := servingAt(30)
			c.Findings = []analyze.Finding{{ID: id, Node: "db2", Severity: severity}}

			Confirm(c, outageReport(t, analyze.Edit), nil, sameEntries)
			assert.Equal(t, isConfirmed, c.Incident.Recovery.Confirmed, "%s %s", id, severity)
		}
	}
}

// The pages of a running server are not read, so its analysis has no finding.
func TestEarlierDamageNeedsACure(t *testing.T) {
	for name, tt := range map[string]struct {
		record   nodestate.Record
		refilled time.Time
		isCured  bool
	}{
		"it only started":          {record: nodestate.Record{Finished: at(20)}},
		"an SST":                   {refilled: at(20), isCured: true},
		"an SST before the damage": {refilled: at(5)},
		"a script refilled it":     {record: nodestate.Record{Node: 2, Refills: []int{2}, Finished: at(20)}, isCured: true},
		"a script refilled a peer": {record: nodestate.Record{Node: 2, Refills: []int{3}, Finished: at(20)}},
		"its tables were read":     {record: nodestate.Record{HasReadTables: true, Finished: at(20)}, isCured: true},
		"they were read before":    {record: nodestate.Record{HasReadTables: true, Finished: at(5)}},
	} {
		earlier, c := servingAt(10), servingAt(30)
		earlier.Findings = []analyze.Finding{{ID: "LWG049", Node: "db2"}}
		tt.record.System = "galera"
		c.Nodes[1].Observed.Facts.Records = []nodestate.Record{tt.record}
		c.Nodes[1].Observed.Log = &startlog.Excerpt{Refilled: tt.refilled}

		Confirm(c, outageReport(t, analyze.Edit), nil, sameEntries, *earlier)
		assert.Equal(t, tt.isCured, c.Incident.Recovery.Confirmed, name)
		assert.Equal(t, !tt.isCured, c.Incident.Recovery.HasFailed(), name)
	}
}
