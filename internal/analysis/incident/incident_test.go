package incident

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

func at(minute int) time.Time { return time.Date(2026, 3, 1, 21, minute, 0, 0, time.UTC) }

func TestOutages(t *testing.T) {
	serving := &analyze.LastRun{State: analyze.StateServing, WasUp: true, End: at(1)}
	shutDown := &analyze.ServedRun{Ending: analyze.OutageShutdown, Time: at(2)}
	killed := &analyze.ServedRun{Ending: analyze.OutageUnknown, Time: at(2)}
	for name, tt := range map[string]struct {
		seen      analyze.Observation
		lastWrite time.Time
		kind      analyze.OutageKind
		event     string
		text      string
	}{
		"up":                  {analyze.Observation{Running: true, Last: serving}, time.Time{}, analyze.OutageNone, "", "still ran"},
		"an arbitrator runs":  {analyze.Observation{Running: true, IsAuxiliary: true}, at(7), analyze.OutageNone, "", "still ran"},
		"killed, on its host": {analyze.Observation{Stopped: true, Last: serving}, at(7), analyze.OutageCrash, "crashed", "last write: 2026-03-01 21:07:00 UTC"},
		"a copy may be live":  {analyze.Observation{Last: serving}, time.Time{}, analyze.OutageUnknown, "ended", "last log line: 2026-03-01 21:01:00"},
		"no log":              {analyze.Observation{LooksRunning: true}, time.Time{}, analyze.OutageUnknown, "", "no record"},
		"clean files":         {analyze.Observation{Stopped: true}, at(7), analyze.OutageUnknown, "", "went down (last write"},
		"syslog has no year": {
			analyze.Observation{Last: &analyze.LastRun{State: analyze.StateServing, WasUp: true, End: at(1).AddDate(-2026, 0, 0)}},
			time.Time{}, analyze.OutageUnknown, "", "last log line: Mar  1 21:01:00",
		},
		"shut down": {
			analyze.Observation{Last: &analyze.LastRun{State: analyze.StateNotServing, WasUp: true, Served: shutDown}},
			at(7), analyze.OutageShutdown, "stopped", "shut down at 2026-03-01 21:02:00",
		},
		"a later start wrote to the files": {
			analyze.Observation{Running: true, Last: &analyze.LastRun{State: analyze.StateStarting, Start: at(6), Served: killed}},
			at(7), analyze.OutageCrash, "crashed", "after 2026-03-01 21:02:00 local time, and hung in a start at 2026-03-01 21:06:00",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "db1", Observed: tt.seen}}}
			for range 2 { // the second time, the timeline has the outage already
				Describe(c, nil, func(*analyze.Node) time.Time { return tt.lastWrite })
			}
			assert.Equal(t, tt.kind, c.Incident.Outages[0].Kind)
			assert.Contains(t, c.Incident.Summary, tt.text)
			var events []string
			for _, m := range c.Timeline {
				events = append(events, m.Event)
			}
			assert.Equal(t, tt.event, strings.Join(events, " "))
		})
	}
}

func TestRecoveryRunDoesNotDateTheCrash(t *testing.T) {
	seen := analyze.Observation{Stopped: true, Last: &analyze.LastRun{State: analyze.StateServing, WasUp: true, End: at(1)}}
	for isUnrecovered, want := range map[bool]time.Time{true: at(7), false: at(1)} {
		n := &analyze.Node{System: "galera", Observed: seen, Live: isUnrecovered}
		assert.Equal(t, want.Format(time.RFC3339), outageOf(n, at(7), nil).Time)
	}
}

func TestSummaryHasEachPartOnce(t *testing.T) {
	const lead = "The last start of db1 failed because its disk is full."
	c := &analyze.Cluster{
		Product:  "incus",
		Nodes:    []*analyze.Node{{Name: "db2"}, {Name: "db1"}},
		Findings: []analyze.Finding{{ID: "LWX007", Lead: lead}},
		Answer:   analyze.Answer{Kind: analyze.Edit, Parts: analyze.AnswerParts{Decision: "Bootstrap db1"}, Loses: analyze.Losses{Text: "loses 3 transactions"}},
	}
	Describe(c, []string{"db3"}, func(*analyze.Node) time.Time { return time.Time{} })
	assert.Equal(t, "Incus cluster of db1 and db2: db1 and db2 left no record of the time of the outage. "+lead+
		" Declared permanently lost: db3. Plan: Bootstrap db1. Loses 3 transactions.", c.Incident.Summary)
}

func TestUnrelatedServerHasNoOutage(t *testing.T) {
	unrelated := &analyze.Node{Name: "wiki", Member: "no", Observed: analyze.Observation{Running: true, IsAuxiliary: true}}
	c := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "db1"}, unrelated}}
	Describe(c, nil, func(*analyze.Node) time.Time { return at(7) })

	require.Len(t, c.Incident.Outages, 1)
	assert.Equal(t, "db1", c.Incident.Outages[0].Node)
}

// TestTimesAreUTC: one host's clock is an hour ahead. Its log line is older than the other's last write.
func TestTimesAreUTC(t *testing.T) {
	node := func(name string, offset, logged int) *analyze.Node {
		last := &analyze.LastRun{State: analyze.StateServing, WasUp: true, End: at(logged)}
		return &analyze.Node{Name: name, Observed: analyze.Observation{Stopped: true, Last: last, Facts: &nodestate.Facts{Time: at(99), UTCOffset: offset}}}
	}
	c := &analyze.Cluster{Name: "shop", Nodes: []*analyze.Node{node("db1", 3600, 65), node("db2", 0, 1)}}
	Describe(c, nil, func(n *analyze.Node) time.Time { return map[string]time.Time{"db1": at(2), "db2": at(7)}[n.Name] })
	for _, part := range []string{`"shop"`, "21:05:00 UTC", "21:07:00 UTC"} {
		assert.Contains(t, c.Incident.Summary, part)
	}
	assert.Equal(t, at(7), c.Incident.DownSince)
}

func TestLastWriteIgnoresEditsAndLogs(t *testing.T) {
	files := []source.ManifestFile{{Path: "d/ib_logfile0", ModTime: at(1)}, {Path: "d/grastate.dat", ModTime: at(2)}, {Path: "d/db1.err", ModTime: at(3)}, {Path: "x", ModTime: at(4)}}
	assert.Equal(t, at(1), LastWrite(files, "d"))
}

// outageReport has db1 at 100, and db2 and db3 at 90.
func outageReport(t *testing.T, kind analyze.AnswerKind) *previous.Cluster {
	position := func(index string) string {
		return `"position": {"history": "u", "index": ` + index + `, "bound": "exact"}}`
	}
	r, err := previous.Read(strings.NewReader(`{"schema": "` + previous.Schema + `", "clusters": [{
		"answer": {"kind": "` + string(kind) + `", "headline": "Bootstrap db1", "loses": {"known": true, "text": "nothing is lost"}},
		"nodes": [{"name": "db1", ` + position("100") + `, {"name": "db2", ` + position("90") + `, {"name": "db3", ` + position("90") + `],
		"plans": [{"title": "Keep db1", "base": "db1", "fates": [{"node": "db2", "fate": "kept"}, {"node": "db3", "fate": "resynced"}]}, {"title": "Keep db2", "base": "db2", "loses": [{"node": "db1", "entries": 20, "text": "20 transactions"}]}]}]}`))
	require.NoError(t, err)
	return &r.Clusters[0]
}

func answering() analyze.Observation {
	facts := &nodestate.Facts{Reply: &nodestate.Reply{State: nodestate.Serving}, Storage: analyzetest.EmptyDisk()}
	return analyze.Observation{Running: true, Opened: true, Facts: facts}
}

func TestConfirm(t *testing.T) {
	// forkAt compares as if the cluster had left the history of db1 there, 0 for never.
	forkAt := func(first uint64, history analyze.Relation, holds string) Comparison {
		return func(before, _ string) *analyze.Section {
			s := &analyze.Section{History: analyze.OneHistory, Common: &analyze.Interval{First: 1, Last: 100}, Equal: 80}
			if before == "db1" {
				s.First, s.History, s.OnlyA = first, history, []analyze.Only{{Holds: []analyze.Count{{Noun: holds, N: 1, IsOverhead: holds == "view change"}}}}
			}
			return s
		}
	}
	same, none := forkAt(0, analyze.OneHistory, ""), func(string, string) *analyze.Section { return nil }
	hold := func(c *analyze.Cluster) {
		c.Nodes[0].Observed.Facts = &nodestate.Facts{Holds: []nodestate.Hold{{Unit: "mariadb.service"}}}
	}
	corrupt := func(c *analyze.Cluster) {
		c.Nodes[0].Observed.Log = &startlog.Excerpt{Corruptions: []startlog.Corruption{{}}}
	}
	malformed := func(c *analyze.Cluster) { c.Findings = []analyze.Finding{{ID: "LWC111", Node: "db2"}} }
	rebuilt := func(string, string) *analyze.Section {
		return &analyze.Section{History: analyze.OneHistory, RebuiltAt: 101, RebuiltFrom: "db.bin"}
	}
	asRaft := func(c *analyze.Cluster) { c.Units.Seqnos = false }
	for name, tt := range map[string]struct {
		kind      analyze.AnswerKind
		compare   Comparison
		change    func(*analyze.Cluster)
		lost      []string
		confirmed bool
		text      string
	}{
		"recovered":           {analyze.Edit, same, nil, nil, true, "up to seqno 100. Nothing is lost."},
		"only a report":       {analyze.Edit, none, nil, nil, true, "If the plan was followed: nothing"},
		"stale node, written": {analyze.Edit, forkAt(91, analyze.Forked, "transaction"), nil, nil, false, "from seqno 91 on"},
		"stale node, idle":    {analyze.Edit, forkAt(100, analyze.OneHistory, "transaction"), nil, nil, false, "from seqno 100 on"},
		"another view change": {analyze.Edit, forkAt(100, analyze.OneHistory, "view change"), nil, nil, true, "Nothing is lost."},
		"behind":              {analyze.Edit, none, func(c *analyze.Cluster) { c.Nodes[1].Position.Index = 99 }, nil, false, "db2 is at seqno 99"},
		"new history":         {analyze.Edit, none, func(c *analyze.Cluster) { c.Nodes[0].Position.History = "v" }, nil, false, "another history"},
		"one is down":         {analyze.Edit, same, func(c *analyze.Cluster) { c.Nodes[2].Observed.Running = false }, nil, false, "db3 is not known to be running"},
		"no quorum": {analyze.Edit, same, func(c *analyze.Cluster) {
			c.Nodes[2].Observed.Facts.Reply.State = nodestate.NoQuorum
		}, nil, false, "db3 has no quorum"},
		"one is missing":   {analyze.Edit, same, func(c *analyze.Cluster) { c.Nodes = c.Nodes[:2] }, nil, false, "db3 was neither"},
		"one is malformed": {analyze.Edit, same, malformed, nil, false, "db2 has a malformed"},
		"rebuilt":          {analyze.Repair, rebuilt, asRaft, nil, true, "continues from db.bin"},
		"one is held":      {analyze.Edit, same, hold, nil, false, "db1 is held"},
		"one is corrupt":   {analyze.Edit, same, corrupt, nil, false, "db1 has logged"},
		"one is lost":      {analyze.Edit, same, func(c *analyze.Cluster) { c.Nodes = c.Nodes[:2] }, []string{"db3"}, true, "db1 and db2 serve"},
		"second side kept": {analyze.Choose, forkAt(81, analyze.Forked, "transaction"), nil, nil, true, "Discarded on db1: 20 transactions."},
		"side unknown":     {analyze.Choose, none, nil, nil, true, "which side"},
		"no side is left":  {analyze.Choose, none, func(c *analyze.Cluster) { c.Nodes[0].Position.History = "v" }, nil, false, "continues no side"},
		"no plan":          {analyze.Wait, same, nil, nil, true, "Data loss unknown"},
		"uncommitted tail": {analyze.Begin, forkAt(91, analyze.Forked, "entry"), asRaft, nil, true, "up to entry 90."},
		"committed entry":  {analyze.Begin, forkAt(90, analyze.Forked, "entry"), asRaft, nil, false, "from entry 90 on"},
		"no log, no progress": {analyze.Begin, same, func(c *analyze.Cluster) {
			c.Nodes[0].Observed.Facts, c.Nodes[0].Position.Index = nil, 100
		}, nil, false, "db1 is not"},
	} {
		t.Run(name, func(t *testing.T) {
			c := &analyze.Cluster{Units: analyze.Units{Seqnos: true}, Plans: []analyze.Plan{{}}}
			for _, node := range []string{"db1", "db2", "db3"} {
				up := answering()
				c.Nodes = append(c.Nodes, &analyze.Node{Name: node, Observed: up, Position: analyze.Position{History: "u", Index: 120, Bound: analyze.Exact}})
			}
			if tt.change != nil {
				tt.change(c)
			}
			Confirm(c, outageReport(t, tt.kind), tt.lost, tt.compare)
			answer.Explain(c)
			assert.Equal(t, tt.confirmed, c.Incident.Recovery.Confirmed || c.Incident.Recovery.PositionsOnly)
			assert.Contains(t, c.Incident.Summary, tt.text)
			assert.Contains(t, c.Answer.Headline, c.Incident.Recovery.Text)
			assert.Equal(t, tt.confirmed, len(c.Plans) == 0)
		})
	}
}

// TestPositionsConfirmNothing: db2 was to catch up on its own data, and db3 by a full transfer, which leaves nothing to compare.
func TestSettledDifferenceOfRaftLogsIsConfirmed(t *testing.T) {
	for name, tt := range map[string]struct {
		findings       []string
		lastDifference uint64
		ownDifference  uint64
		confirmed      bool
	}{
		"settled during the outage":    {[]string{"LWC102"}, 41, 0, true},
		"not compared then":            {nil, 41, 0, false},
		"one pair differed then":       {[]string{"LWC102", "LWC041"}, 41, 0, false},
		"another one after that log":   {[]string{"LWC102"}, 95, 0, false},
		"its own entries have changed": {[]string{"LWC102"}, 41, 40, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := &analyze.Cluster{Plans: []analyze.Plan{{}}}
			for _, node := range []string{"db1", "db2", "db3"} {
				c.Nodes = append(c.Nodes, &analyze.Node{Name: node, Observed: answering(), Position: analyze.Position{Index: 120, Bound: analyze.Exact}})
			}
			var earlier analyze.Cluster
			for _, id := range tt.findings {
				earlier.Findings = append(earlier.Findings, analyze.Finding{ID: id})
			}

			Confirm(c, outageReport(t, analyze.Edit), nil, func(before, now string) *analyze.Section {
				s := &analyze.Section{History: analyze.OneHistory, Common: &analyze.Interval{First: 1, Last: 100}, Equal: 80}
				if before == "db3" {
					s.Common.Last, s.First = 90, tt.ownDifference
				} else if now == "db3" {
					s.History, s.First, s.Last = analyze.Diverged, 40, tt.lastDifference
				}
				return s
			}, earlier)
			assert.Equal(t, tt.confirmed, c.Incident.Recovery.Confirmed, c.Incident.Recovery.Text)
		})
	}
}

func TestPositionsConfirmNothing(t *testing.T) {
	for compared, isConfirmed := range map[string]bool{"": false, "db1 db3": false, "db1 db2": true} {
		c := &analyze.Cluster{Units: analyze.Units{Seqnos: true}}
		for _, node := range []string{"db1", "db2", "db3"} {
			up := answering()
			c.Nodes = append(c.Nodes, &analyze.Node{Name: node, Observed: up, Position: analyze.Position{History: "u", Index: 120, Bound: analyze.Exact}})
		}
		Confirm(c, outageReport(t, analyze.Edit), nil, func(_, now string) *analyze.Section {
			if !strings.Contains(compared, now) {
				return nil
			}
			return &analyze.Section{History: analyze.OneHistory, Common: &analyze.Interval{First: 1, Last: 100}, Equal: 80}
		})
		assert.Equal(t, isConfirmed, c.Incident.Recovery.Confirmed, compared)
		assert.Equal(t, !isConfirmed, c.Incident.Recovery.PositionsOnly, compared)
		assert.Equal(t, isConfirmed, c.Answer.Loses.Known, compared)
		assert.Equal(t, !isConfirmed, strings.Contains(c.Answer.Headline, "lastwrite diff"), compared)
	}
}

func TestTheTimelineHasOneLineForAnOutageInAnyZone(t *testing.T) {
	stopped := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	for _, offset := range []time.Duration{-8 * time.Hour, 0, 9 * time.Hour} {
		n := &analyze.Node{Name: "db1"}
		n.Observed.Facts = &nodestate.Facts{Time: stopped.Add(offset + time.Hour), UTCOffset: int(offset.Seconds())}
		n.Observed.Last = &analyze.LastRun{WasUp: true, Served: &analyze.ServedRun{Ending: analyze.OutageShutdown, Time: stopped.Add(offset)}}

		o := outageOf(n, time.Time{}, nil)
		assert.Equal(t, "2027-01-04T12:00:00Z", o.line().Time, offset)
		assert.True(t, o.isToldBy(analyze.Moment{Time: "2027-01-04T12:00:00Z", Event: "stopped"}), offset)
		assert.Equal(t, stopped, downSince([]*analyze.Node{n}, []analyze.Outage{o.Outage}), offset)
	}
}
