package answer

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func opened(c *analyze.Cluster) *analyze.Answer {
	c.Incident = &analyze.Incident{}
	for _, n := range c.Nodes {
		if last := n.Observed.Last; last != nil && last.Served != nil {
			c.Incident.Outages = append(c.Incident.Outages, analyze.Outage{Node: n.Name, Kind: last.Served.Ending})
		}
	}
	Explain(c)
	return &c.Answer
}

func TestEndingNeedsEvidenceThatAgrees(t *testing.T) {
	logged := func(ending analyze.OutageKind) analyze.Observation {
		return analyze.Observation{Last: &analyze.LastRun{State: analyze.StateNotServing, WasUp: true, Served: &analyze.ServedRun{Ending: ending}}}
	}
	serving := &analyze.LastRun{State: analyze.StateServing, WasUp: true}

	for name, tt := range map[string]struct {
		files analyze.Ending
		seen  analyze.Observation
		want  predicate // the zero value for no claim
	}{
		"a copy may be of a running server": {analyze.EndingUnclean, analyze.Observation{Last: serving}, crashedOrCopied},
		"its host shows no process":         {analyze.EndingUnclean, analyze.Observation{Stopped: true}, crashed},
		"its log shows a signal":            {analyze.EndingUnknown, logged(analyze.OutageCrash), crashed},
		"it runs":                           {analyze.EndingUnclean, analyze.Observation{Running: true, Last: serving}, isRunning},
		"clean files":                       {analyze.EndingClean, analyze.Observation{}, stoppedCleanly},
		"clean files, a logged crash":       {analyze.EndingClean, logged(analyze.OutageCrash), predicate{}},
		"clean files, no logged shutdown":   {analyze.EndingClean, analyze.Observation{Last: serving}, predicate{}},
		"a run after the logged shutdown":   {analyze.EndingUnclean, logged(analyze.OutageShutdown), predicate{}},
		"a state file may be edited":        {analyze.EndingSavedPosition, analyze.Observation{}, savedPosition},
		"open segments may be deleted":      {analyze.EndingClosedLog, analyze.Observation{}, closedLog},
		"a closed log, a logged shutdown":   {analyze.EndingClosedLog, logged(analyze.OutageShutdown), stoppedCleanly},
		"no evidence":                       {analyze.EndingUnknown, analyze.Observation{}, predicate{}},
	} {
		t.Run(name, func(t *testing.T) {
			c := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "db1", Ending: tt.files, Observed: tt.seen}}}
			want := "db1 " + tt.want.one + "."
			if tt.want == (predicate{}) {
				want = noAccount(c)
			}
			assert.Equal(t, want, opened(c).Happened)
		})
	}
}

func TestAllMeansEveryNode(t *testing.T) {
	c := &analyze.Cluster{Nodes: lists.Map([]string{"db1", "db2", "db3"}, func(name string) *analyze.Node {
		return &analyze.Node{Name: name, Ending: analyze.EndingClean}
	})}
	assert.Equal(t, "All 3 nodes stopped cleanly.", opened(c).Happened)

	c.Verdict.Missing = []string{"db4"}
	assert.Equal(t, "All 3 analyzed nodes stopped cleanly.", opened(c).Happened)

	c.Nodes[2].Ending = analyze.EndingUnknown
	assert.Equal(t, "db1 and db2 stopped cleanly.", opened(c).Happened)
}

func TestOnlyErrorsAreFaults(t *testing.T) {
	c := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "n1"}, {Name: "n2"}}, Findings: []analyze.Finding{
		{ID: "LWC012", Node: "n2"}, {ID: "LWC016", Node: "n1", Severity: analyze.Warning},
	}}
	assert.Equal(t, "n2 has a damaged log.", opened(c).Happened)
}

func TestDepartureIsOnlyFromTheFollowedPlan(t *testing.T) {
	cluster := func(kind analyze.AnswerKind, base string) *analyze.Cluster {
		return &analyze.Cluster{
			Answer: analyze.Answer{Kind: kind}, Plans: []analyze.Plan{{Base: base}}, Findings: []analyze.Finding{{ID: "LWC062", Node: "n1"}},
		}
	}
	assert.Contains(t, opened(cluster(analyze.Begin, "n2")).Reason, "n1")
	assert.Empty(t, opened(cluster(analyze.Begin, "n1")).Reason, "the operator chose that node")
	assert.Empty(t, opened(cluster(analyze.Choose, "n2")).Reason)
}

func TestTablesNameKnownFindings(t *testing.T) {
	ids := append(lists.Map(guideRules, func(r guideRule) string { return r.id }), splitBrains...)
	for _, id := range append(ids, analyze.Gather(knownFaults, func(f fault) []string { return f.ids })...) {
		_, _, _, isKnown := catalog.Catalog{}.Lookup(id)
		assert.True(t, isKnown, id)
	}
}
