package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestCrashedCopyWithoutRedoLogIsIncomplete(t *testing.T) {
	m := node(t, "n1", 1, writes("w", 9)).crashed(9)
	m.Engine.Clean = false
	assert.False(t, m.Gaps())
	m.Engine.Doubts = []ondisk.Doubt{{Text: string(innodb.LogMissing)}}
	assert.True(t, m.Gaps())
}

func TestNodeWithEmptiedRedoLogIsNotKept(t *testing.T) {
	history := append(members("n1", "n2"), writes("w", 9)...)
	crashed := node(t, "n2", 1, history).crashed(10).in(2, 1, 2)
	plan := judged(t, analyze.Options{}, node(t, "n1", 1, history).crashed(10).in(2, 0, 2), crashed.within(5))[0].Plans[0]
	assert.Equal(t, []string{"n1"}, plan.Proof.Kept)
}
