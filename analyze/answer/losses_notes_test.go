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

	losses := LossesOf(c, &analyze.Plan{Kind: analyze.Begin})
	assert.Equal(t, []string{"Earlier, at 2027-01-05 12:00:00 UTC, an SST overwrote n2."}, losses.Notes)
	assert.Equal(t, analyze.LosesNothing, losses.Kind)
}
