package answer

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

func TestALossOfLongAgoKeepsOneLine(t *testing.T) {
	erased := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	n := &analyze.Node{Name: "n2"}
	n.Observed.Facts = &nodestate.Facts{Time: erased.AddDate(0, 1, 0)}

	c := &analyze.Cluster{Nodes: []*analyze.Node{n}}
	for days, summary := range []string{"an SST overwrote n1", "an SST overwrote n2", ""} {
		f := analyze.Finding{Severity: analyze.Error}
		f.Settle(analyze.PastEvent{Kind: analyze.PossibleLoss, Node: n, Logged: wallclock.Instant(erased.AddDate(0, 0, days)), Summary: summary})
		assert.Equal(t, analyze.Info, f.Severity)
		c.Findings = append(c.Findings, f)
	}

	c.Plans = []analyze.Plan{{Kind: analyze.Begin}}
	losses := Answer(c, nil, "", false).Loses
	assert.Equal(t, []string{"Earlier, at 2027-01-05 12:00:00 UTC, an SST overwrote n2."}, losses.Settled)
	assert.Equal(t, analyze.LosesNothing, losses.Kind)
}

func TestOnlyAProvenLossOutlivesItsScript(t *testing.T) {
	begun := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	const dated = "Earlier, at 2027-01-04 12:00:00 UTC, a recovery gave up "
	doubt := nodestate.Record{Loss: "data loss is unknown: why", LossKind: "other", LossKeys: []analyze.LossKey{{Cause: nodestate.LossDoubt}}}
	counted := nodestate.Record{Loss: "loses 5 transactions", LossKind: "data", LossAmount: "5 transactions", LossKeys: lossOfRange("", 1, 5).Keys}
	both, uncounted := doubt, doubt
	both.LossEntries = 5
	uncounted.LossKeys = []analyze.LossKey{{Cause: nodestate.LostData}}

	for name, test := range map[string]struct {
		record nodestate.Record
		age    time.Duration
		want   []string
	}{
		"a doubt":                   {doubt, time.Hour, nil},
		"a loss":                    {counted, time.Hour, []string{dated + "5 transactions."}},
		"a loss beside a doubt":     {both, time.Hour, []string{dated + "at least 5 transactions."}},
		"one that nobody can count": {uncounted, time.Hour, []string{dated + "an unknown amount of data."}},
		"a loss of long ago":        {counted, analyze.PossibleLossNotice, nil},
	} {
		r := test.record
		r.Script, r.Started, r.Begun, r.Finished = "ab", true, begun, begun.Add(time.Minute)
		n := &analyze.Node{Name: "n1"}
		n.Observed.Facts = &nodestate.Facts{Time: begun.Add(test.age), Records: []nodestate.Record{r}}
		c := &analyze.Cluster{Nodes: []*analyze.Node{n}, Plans: []analyze.Plan{{Kind: analyze.Begin}}, Units: analyze.Units{Entry: "transaction"}}

		losses := Answer(c, nil, "", false).Loses
		assert.Equal(t, "nothing is lost", losses.Text, name)
		assert.Equal(t, test.want, losses.Settled, name)

		// The recovery is under way until its script has finished.
		n.Observed.Facts.Records[0].Finished = time.Time{}
		losses = Answer(c, nil, "", false).Loses
		assert.Equal(t, analyze.LossUnstated, losses.Kind, name)
		assert.Empty(t, losses.Settled, name)
	}
}
