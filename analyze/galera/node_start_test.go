package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestNoCleanStartIsPromisedIfCrashRecoveryLacksItsFiles(t *testing.T) {
	const index = "t/FTS_000000000000001b_DELETED.ibd"
	for name, tt := range map[string]struct {
		damage func(maker)
		want   analyze.Outcome
	}{
		"intact":                    {func(maker) {}, analyze.Clean},
		"no redo log, before 10.8":  {func(m maker) { m.within(5) }, analyze.Discards},
		"truncated full-text index": {func(m maker) { m.Engine.Cut = []string{index} }, analyze.Unknown},
		"empty full-text index":     {func(m maker) { m.Tables.FullText, m.Sizes[index] = []string{index}, 0 }, analyze.Unknown},
		"truncated statistics":      {func(m maker) { m.Engine.Cut = []string{"mysql/innodb_index_stats.ibd"} }, analyze.Unknown},
	} {
		t.Run(name, func(t *testing.T) {
			for _, isSafe := range []bool{true, false} {
				m := node(t, "n1", 1, writes("w", 9)).crashed(9)
				tt.damage(m)
				start := judged(t, analyze.Options{}, m.state(historyA, -1, isSafe))[0].Nodes[0].Start

				assert.Equal(t, tt.want == analyze.Clean, start.Joins)
				if isSafe {
					assert.Equal(t, tt.want, start.Outcome)
				}
			}
		})
	}
}
