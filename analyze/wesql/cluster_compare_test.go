package wesql_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures/consensuslog"
)

func TestPositionsOfSeparateLeadersGiveNoOrder(t *testing.T) {
	member := func(n int, l *consensuslog.Log, term, last uint64) fstest.MapFS {
		return tables(build(n, l), row{term: term, members: list3 + "@" + string(rune('0'+n)), applied: last, workers: 4})
	}
	plain := func(n int) fstest.MapFS { return member(n, filled(n, 20), 2, 20) }
	purged := func(n int) fstest.MapFS { return member(n, consensuslog.New(1, 30).Fill(3, 30, 40), 3, 40) }
	later := func(n int, term uint64) fstest.MapFS { return member(n, filled(n, 10).Fill(term, 11, 15), term, 15) }
	forced := tables(build(2, filled(2, 10).Fill(3, 11, 15)), row{term: 3, members: "0;10.0.0.2:13306#5@2", applied: 15, workers: 4})

	for name, c := range map[string]struct {
		n1, n2, n3 fstest.MapFS
		isDecided  bool
	}{
		"a follower is behind the purged logs":      {purged(1), plain(2), purged(3), true},
		"a deposed leader has a tail":               {later(1, 3), plain(2), later(3, 3), true},
		"a forced leader is behind the purged logs": {purged(1), forced, purged(3), false},
		"the earlier log has the higher term":       {purged(1), later(2, 4), purged(3), false},
		"a majority has the entries of the loser":   {plain(1), later(2, 3), plain(3), false},
	} {
		t.Run(name, func(t *testing.T) {
			clusters := run(t, analyzetest.Nodes{"n1": c.n1, "n2": c.n2, "n3": c.n3}, analyze.Options{})
			require.Len(t, clusters, 1)
			got := clusters[0]
			require.Equal(t, c.isDecided, got.Verdict.Decided, got.Verdict.Reason)
			if c.isDecided {
				return
			}

			assert.GreaterOrEqual(t, len(got.Plans), 2, "each side can be chosen")
			for _, p := range got.Plans {
				assert.True(t, len(p.Loses) > 0 || p.Unproven != "", p.ID)
			}
		})
	}
}
