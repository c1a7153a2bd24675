package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
)

// A node that only looks like an interrupted SST may be the most advanced one.
func TestDiscardedNodeThatIsAhead(t *testing.T) {
	log := slices.Concat(members("n1", "n2"), writes("w", 20))
	withMarker := func(m *state.Model) { m.SST = "sst_in_progress" }
	for name, tt := range map[string]struct {
		discarded maker
		isProven  bool
	}{
		"at the same position": {node(t, "n2", 1, log), true},
		"ahead by a view":      {node(t, "n2", 1, log, members("n2")), true},
		"ahead in InnoDB":      {node(t, "n2", 1, log, writes("x", 5)).with(func(m *state.Model) { m.Cache = nil }), false},
		"ahead in its cache":   {node(t, "n2", 1, log, writes("x", 5)).with(func(m *state.Model) { m.Engine.Seqno = -1 }), false},
		"another history":      {node(t, "n2", 1, log).with(func(m *state.Model) { m.Engine.UUID = process(t, 9) }), false},
	} {
		p := judged(t, analyze.Options{}, node(t, "n1", 1, log), tt.discarded.state(zero, -1, false).with(withMarker))[0].Plans[0]
		assert.Equal(t, analyze.FateEmptied, p.FateOf("n2"), name)
		assert.Equal(t, tt.isProven, p.Unproven == "", "%s: %s", name, p.Unproven)
	}
}

func TestRestoredViewDisclosesTheProblemsOfEveryMember(t *testing.T) {
	for i := range 3 {
		nodes := crashedTogether(t)
		t.Run(nodes[i].Name(), func(t *testing.T) {
			plantest.Append(t, &checks.NodeChecks, func(_ *state.Comparison, m *state.Model) check.Problems {
				if m != nodes[i].Model {
					return nil
				}
				return check.Problems{check.New("LWG131", m.Name(), nil, "unfinished").LossUnknown("a replay was interrupted")}
			})
			p := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
			assert.Equal(t, "restore-primary-component", p.ID)
			assert.NotEmpty(t, p.Unproven)
		})
	}
}

// The disk of an empty directory may only be unmounted, and hold the newest writes.
func TestEmptyDirectoryDoesNotStandForItsMember(t *testing.T) {
	nodes := crashedTogether(t)
	nodes[2].with(func(m *state.Model) {
		m.Engine, m.State, m.View, m.Cache = &ondisk.Engine{Seqno: -1, Missing: true}, nil, nil, nil
		m.Dirs, m.Sizes = map[string]bool{}, map[string]int64{}
	})
	assert.Equal(t, []string{"n3"}, judged(t, analyze.Options{}, nodes...)[0].Verdict.Missing)
}
