package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

func TestSeparateViews(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 20))
	withoutCache := func(m *state.Model) { m.Cache, m.Sightings = nil, nil }
	alone := func(count int) maker { return node(t, "n1", 1, common, members("n1"), writes("a", count)) }
	diverged := func(count int) maker {
		return node(t, "n2", 1, common, members("n2"), writes("b", count)).with(withoutCache)
	}
	for name, tt := range map[string]struct {
		nodes    []maker
		separate bool
	}{
		"the shorter side has no cache": {[]maker{alone(9), diverged(3)}, true},
		"the longer side has no cache":  {[]maker{alone(3), diverged(9)}, true},
		"it left before the view":       {[]maker{alone(9), node(t, "n2", 1, common).with(withoutCache)}, false},
		"it joined again": {[]maker{
			node(t, "n1", 1, common, members("n1"), writes("a", 3), members("n1", "n2"), writes("c", 5)),
			node(t, "n2", 1, common, members("n1"), writes("a", 3), members("n1", "n2"), writes("c", 2)).with(withoutCache),
		}, false},
	} {
		assert.Equal(t, tt.separate, !judged(t, analyze.Options{}, tt.nodes...)[0].Verdict.Decided, name)
	}
}
