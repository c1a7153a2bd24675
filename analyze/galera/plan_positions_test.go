package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestAnEncryptedNodeWithoutATableIsNotAskedForItsPosition(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 20))
	encrypted := func(name string) maker {
		return node(t, name, 1, history).within(-1).with(func(m *state.Model) { m.Engine.Doubts = []ondisk.Doubt{{Text: string(innodb.LogEncrypted)}} })
	}
	withoutTable := func(m *state.Model) { m.Engine.Gone = []string{"t/b.ibd"} }

	ask := judged(t, analyze.Options{}, encrypted("n1").with(withoutTable), encrypted("n2"))[0].Plans[0]
	require.Equal(t, "read-positions", ask.ID)
	assert.Equal(t, []string{"n2"}, lists.Map(ask.Commands, func(c analyze.Command) string { return c.Node }))

	plans := judged(t, analyze.Options{}, encrypted("n1").with(withoutTable), node(t, "n2", 1, history[:10]))[0].Plans
	assert.NotEmpty(t, plans[0].Base)
	assert.NotEmpty(t, lists.First(plans, func(p analyze.Plan) bool { return p.Base == "n2" }).Unproven, "n1 may be ahead")
}
