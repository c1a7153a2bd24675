package incident

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/previous"
)

var (
	interrupted = nodestate.Record{
		Script: "a", System: "galera", Base: "n1", Loss: "loses 5 transactions",
		Lost: []string{"n3"}, Aside: []string{"/old"}, Started: true, Begun: at(10),
	}
	lossless = nodestate.Record{Script: "b", System: "galera", Started: true, Begun: at(30), Finished: at(40)}
)

func finished() nodestate.Record {
	r := interrupted
	r.Finished = at(20)
	return r
}

// recorded returns a node with records. Its server is down if it has no start.
func recorded(name string, start time.Time, records ...nodestate.Record) *analyze.Node {
	n := &analyze.Node{Name: name, System: "galera", Position: analyze.Position{Index: 9, Bound: analyze.Exact}}
	n.Observed.Facts = &nodestate.Facts{Time: at(59), Records: records}
	if !start.IsZero() {
		n.Observed.Running = true
		n.Observed.Facts.Reply = &nodestate.Reply{State: nodestate.Serving}
		n.Observed.Last = &analyze.LastRun{State: analyze.StateServing, WasUp: true, Start: start}
	}
	return n
}

func described(nodes ...*analyze.Node) *analyze.Cluster {
	c := &analyze.Cluster{Nodes: nodes, Plans: []analyze.Plan{{Kind: analyze.Fine}}, Verdict: analyze.Verdict{Decided: true}}
	c.Answer = answer.Answer(c, nil, "", false)
	Describe(c, nil, func(*analyze.Node) time.Time { return time.Time{} })
	return c
}

func TestOnlyRecordsOfThePresentIncidentCount(t *testing.T) {
	var down time.Time
	unstarted := interrupted
	unstarted.Started = false
	onlyStopped := finished()
	onlyStopped.Started = false
	abandoned := interrupted
	abandoned.Begun = at(0).AddDate(0, -1, 0)
	ofIncus := finished()
	ofIncus.System = "cowsql"
	for name, tt := range map[string]struct {
		nodes  []*analyze.Node
		counts bool
	}{
		"interrupted":                    {[]*analyze.Node{recorded("n1", down, interrupted)}, true},
		"interrupted on one host":        {[]*analyze.Node{recorded("n2", down, finished()), recorded("n1", down, interrupted)}, true},
		"interrupted before any start":   {[]*analyze.Node{recorded("n1", down, unstarted)}, false},
		"it only stopped the other side": {[]*analyze.Node{recorded("n1", at(1), onlyStopped), recorded("n2", down, onlyStopped)}, true},
		"the kept side is down since":    {[]*analyze.Node{recorded("n1", down, onlyStopped)}, false},
		"abandoned":                      {[]*analyze.Node{recorded("n1", down, abandoned)}, false},
		"just finished":                  {[]*analyze.Node{recorded("n1", at(15), finished())}, true},
		"of another family":              {[]*analyze.Node{recorded("n1", at(15), ofIncus)}, false},
		"finished by a second script":    {[]*analyze.Node{recorded("n1", at(35), lossless, interrupted)}, true},
		"a second script had no restart": {[]*analyze.Node{recorded("n1", at(15), finished()), recorded("n2", at(35), lossless)}, true},
		"finished, and down again":       {[]*analyze.Node{recorded("n1", down, finished())}, false},
		"finished, and one is down":      {[]*analyze.Node{recorded("n1", at(15), finished()), recorded("n2", down, finished())}, false},
		"finished, and restarted":        {[]*analyze.Node{recorded("n1", at(50), finished())}, false},
		"finished before another outage": {[]*analyze.Node{recorded("n1", at(35), finished(), lossless)}, false},
		"both scripts are over":          {[]*analyze.Node{recorded("n1", down, interrupted, lossless)}, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := described(tt.nodes...)
			assert.Equal(t, tt.counts, len(analyze.DeclaredLost(c.Nodes)) == 1)
			if !tt.counts {
				assert.True(t, c.Answer.Loses.Known)
				assert.Equal(t, "nothing is lost", c.Answer.Loses.Text)
				assert.NotContains(t, c.Incident.Summary, "/old")
				return
			}

			// The loss is either part of the statement, or has its dated line.
			stated := strings.Join(append(c.Answer.Loses.Settled, c.Answer.Loses.Text), " ")
			assert.Equal(t, 1, strings.Count(stated, "5 transactions"), stated)
			assert.Regexp(t, "declared n3 lost.* set aside .*n1:/old.*5 transactions", c.Incident.Summary)
			assert.NotRegexp(t, "(?i)nothing is lost", c.Incident.Summary)
		})
	}
}

func TestConfirmationStatesTheLossOfALaterScript(t *testing.T) {
	for name, tt := range map[string]struct {
		start time.Time
		kind  analyze.AnswerKind
	}{
		"still up": {at(15), analyze.Edit}, "restarted since": {at(50), analyze.Edit},
		"after a decision": {at(15), analyze.Choose}, "after a wait for the lost member": {at(15), analyze.Wait},
	} {
		t.Run(name, func(t *testing.T) {
			before := &previous.Cluster{
				Answer:   previous.Answer{Kind: tt.kind, Loses: previous.Losses{Known: true, Text: "nothing is lost"}},
				Nodes:    []previous.Node{{Name: "n1"}, {Name: "n3"}},
				Plans:    []previous.Plan{{Base: "n1"}},
				Incident: &analyze.Incident{Outages: []analyze.Outage{{Node: "n1", Time: at(5).Format(time.RFC3339)}}},
			}
			before.Nodes[0].Position.Bound = analyze.Exact
			c := described(recorded("n1", tt.start, finished()))
			Confirm(c, before, nil, func(string, string) *analyze.Section { return nil })
			assert.True(t, c.Incident.Recovery.PositionsOnly, "the record declares n3 lost: %s", c.Incident.Recovery.Text)
			assert.Equal(t, analyze.Losses{Text: "the recovery gave up 5 transactions"}, c.Answer.Loses)
		})
	}
}

func TestEngineDatesTheRecordsOfAContainer(t *testing.T) {
	monthAgo := interrupted
	monthAgo.Begun = at(0).AddDate(0, -1, 0)
	const east, west = 9 * time.Hour, -5 * time.Hour

	for name, tt := range map[string]struct {
		record  nodestate.Record
		started time.Time
		zone    time.Duration // of the log
		counts  bool
	}{
		"just finished":       {finished(), at(15), 0, true},
		"its log is ahead":    {finished(), at(15), east, true},
		"restarted":           {finished(), at(50), 0, false},
		"restarted, and west": {finished(), at(50), west, false},
		"interrupted":         {interrupted, at(15), 0, true},
		"abandoned":           {monthAgo, at(15), 0, false},
	} {
		n := recorded("n1", tt.started.Add(tt.zone), tt.record)
		n.Observed.Facts.Time = time.Time{}
		n.Observed.Facts.EngineTimes = &nodestate.EngineTimes{Read: at(59), Started: tt.started}
		assert.Equal(t, tt.counts, len(analyze.CurrentRecoveries([]*analyze.Node{n})) == 1, name)
	}
}
