package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestNodeWithRedoGapAsBase(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 5)) // the caches end early, so nothing can be replayed
	crashed := func(name string, seqno int64) maker { return node(t, name, 1, common).crashed(seqno) }
	withGap := func(name string, seqno int64, scan *ondisk.GapScan) maker {
		return crashed(name, seqno).with(beyond).with(func(m *state.Model) { m.Engine.GapScan = scan })
	}
	newer := &ondisk.GapScan{Newer: []string{"t/a.ibd"}}
	for name, tt := range map[string]struct {
		nodes  []maker
		choose string
		bases  []string
	}{
		"every log has a gap":        {[]maker{withGap("n1", 12, &ondisk.GapScan{}), withGap("n2", 15, &ondisk.GapScan{})}, "", []string{"n2"}},
		"the newest has newer pages": {[]maker{withGap("n1", 12, &ondisk.GapScan{}), withGap("n2", 15, newer)}, "", []string{"n1"}},
		"all have newer pages":       {[]maker{withGap("n1", 12, newer), withGap("n2", 15, newer)}, "", nil},
		"pages were not compared":    {[]maker{withGap("n1", 12, nil), withGap("n2", 15, nil)}, "", nil},
		"an intact node is behind":   {[]maker{crashed("n1", 12), withGap("n2", 15, &ondisk.GapScan{})}, "", []string{"n2", "n1"}},
		"an intact node is as far":   {[]maker{crashed("n1", 15), withGap("n2", 15, &ondisk.GapScan{})}, "", []string{"n1"}},
		"the operator's choice":      {[]maker{withGap("n1", 12, &ondisk.GapScan{}), withGap("n2", 15, &ondisk.GapScan{})}, "n1", []string{"n1"}},
	} {
		c := judged(t, analyze.Options{Choose: tt.choose}, tt.nodes...)[0]
		bases := lists.Distinct(c.Plans, func(p analyze.Plan) string { return p.Base })
		if assert.ElementsMatch(t, tt.bases, bases, name) && len(bases) > 0 {
			assert.Equal(t, tt.bases[0], bases[0], name)
		}
		for _, p := range c.Plans {
			if slices.ContainsFunc(tt.nodes, func(m maker) bool { return m.Name() == p.Base && m.WithGap != nil }) {
				assert.NotEmpty(t, p.Loses, name)
			}
		}
	}
}
