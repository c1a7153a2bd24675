package galera

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

// TestServedWithoutReplication: the positions are equal, and still one node has
// rows that no other has.
func TestServedWithoutReplication(t *testing.T) {
	crash, at := time.Date(2026, 12, 23, 20, 0, 0, 0, time.UTC), time.Date(2026, 12, 23, 20, 50, 0, 0, time.UTC)
	n := func(name string, i int, seqno int64, change func(*ondisk.ErrorLog)) maker {
		return node(t, name, 1, writes("a", 20)).crashed(seqno).in(3, i, 3).with(func(m *state.Model) { m.Log.Since = crash; change(&m.Log) })
	}
	quiet := func(*ondisk.ErrorLog) {}
	alone := func(j *ondisk.ErrorLog) { j.Unreplicated = &ondisk.Unreplicated{Time: at, Used: 170} }
	again := func(j *ondisk.ErrorLog) { j.Unreplicated = &ondisk.Unreplicated{Time: at, Used: 170, Rejoined: true} }
	copied := func(j *ondisk.ErrorLog) { j.Copied = at.Add(time.Hour) }
	for name, x := range map[string]struct {
		nodes     []maker
		recent    []string // nil: a person decides
		title     string
		loses     string // in the plan that goes on from n2
		unfounded bool
	}{
		"one of three": {nodes: []maker{n("n1", 0, 20, alone), n("n2", 1, 20, quiet), n("n3", 2, 20, quiet)}, recent: []string{"n1"}, title: "n1 " +
			"wrote data without replication. Recover the seqno on n1, bootstrap n1, empty n2 and n3, then rejoin the others with a full state transfer"},
		"The others continued and " +
			"crashed later": {nodes: []maker{n("n1", 0, 15, alone), n("n2", 1, 20, quiet), n("n3", 2, 20, quiet)}, loses: "its writes without " +
			"replication (up to 85 transactions), which no other node has"},
		"behind by view changes": {nodes: []maker{
			n("n1", 0, 20, alone), node(t, "n2", 1, writes("a", 20), members("n2")).with(func(m *state.Model) { m.Log.Since = crash }),
		}, recent: []string{"n1"}},
		"two of them": {nodes: []maker{n("n1", 0, 20, alone), n("n2", 1, 20, alone), n("n3", 2, 20, quiet)}, loses: "its writes without " +
			"replication (up to 85 transactions), which no other node has"},
		"joined again incrementally": {nodes: []maker{n("n1", 0, 20, again), n("n2", 1, 20, quiet), n("n3", 2, 20, quiet)}, recent: []string{"n1"}},
		"all others copied it since": {nodes: []maker{n("n1", 0, 20, again), n("n2", 1, 20, copied), n("n3", 2, 20, copied)}, recent: []string{"n1", "n2", "n3"}, unfounded: true},
	} {
		t.Run(name, func(t *testing.T) {
			clusters := judged(t, analyze.Options{}, x.nodes...)
			require.Len(t, clusters, 1)
			c := clusters[0]
			assert.ElementsMatch(t, x.recent, c.Verdict.MostRecent)
			assert.Equal(t, !x.unfounded, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG069" && f.Node == "n1" }))
			require.NotEmpty(t, c.Plans)
			if x.title != "" {
				assert.Equal(t, x.title, c.Plans[0].Title)
			}
			if x.unfounded {
				return
			}
			assert.NotEqual(t, "restore-primary-component", c.Plans[0].ID, "they would keep their differences")
			for _, p := range c.Plans {
				for _, s := range p.Steps {
					kept := s.Node != p.Base && s.Op != analyze.LeaveOut
					assert.False(t, kept && (s.Node == "n1" || p.Base == "n1"), "%s keeps %s", p.ID, s.Node)
				}
				if p.Base == "n2" && x.loses != "" {
					require.NotEmpty(t, p.Loses)
					assert.Equal(t, x.loses, p.Loses[0].Text)
				}
			}
			if x.recent == nil {
				assert.GreaterOrEqual(t, len(c.Plans), 2, "one for each side")
			}
		})
	}
}

// TestSwitchedOff: without an error log of that time nobody knows whether the node served like
// this, so nothing is promised, and the option is changed first.
func TestSwitchedOff(t *testing.T) {
	off := func(m *state.Model) { m.Layout.Server.WsrepOn.Set = true }
	const never = -1
	for _, loggedSince := range []int64{never, 5, 25} {
		c := judged(t, analyze.Options{},
			node(t, "n1", 1, writes("a", 20)).crashed(20).in(3, 0, 2).with(off).with(logged(loggedSince, loggedSince)),
			node(t, "n2", 1, writes("a", 20)).crashed(20).in(3, 1, 2))[0]
		require.NotEmpty(t, c.Plans)
		p := c.Plans[0]
		assert.NotEqual(t, "restore-primary-component", p.ID, "n1 would start alone")
		assert.Equal(t, loggedSince != 5, p.Unproven != "", p.Unproven)
		assert.True(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.Node == "n1" && strings.Contains(c.Run, "wsrep[-_]on") }))
	}
}
