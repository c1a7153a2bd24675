package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
)

// crashedTogether returns three nodes with one saved view. n1 is the most advanced.
func crashedTogether(t *testing.T) []maker {
	history := slices.Concat(members("n1", "n2", "n3"), writes("w", 20))
	return []maker{
		node(t, "n1", 1, history).crashed(21).in(3, 0, 3),
		node(t, "n2", 1, history[:19]).crashed(19).in(3, 1, 3),
		node(t, "n3", 1, history[:19]).crashed(19).in(3, 2, 3),
	}
}

func withoutUndo(m *state.Model) { m.Sizes["mysql.ibd"], m.Sizes["undo_001"] = 1<<20, 1<<20 }

func planIDs(c analyze.Cluster) []string {
	return lists.Map(c.Plans, func(p analyze.Plan) string { return p.ID })
}

func TestFaultyMemberDoesNotRestoreItsView(t *testing.T) {
	const restore = "restore-primary-component"
	require.Contains(t, planIDs(judged(t, analyze.Options{}, crashedTogether(t)...)[0]), restore)
	for name, fault := range map[string]func(*state.Model){
		"undo tablespace is missing": withoutUndo,
		"option file is refused": func(m *state.Model) {
			m.Layout.Refused = &parse.Damage{Span: parse.Span{File: "etc/my.cnf"}, Got: "[mysqld"}
		},
		"system database is missing": func(m *state.Model) { delete(m.Dirs, "mysql") },
	} {
		for faulty := range 2 {
			nodes := crashedTogether(t)
			nodes[faulty].with(fault)
			assert.NotContains(t, planIDs(judged(t, analyze.Options{}, nodes...)[0]), restore, "%s on %s", name, nodes[faulty].Name())
		}
	}
}

func TestMissingUndoMakesTheLossUnknown(t *testing.T) {
	nodes := crashedTogether(t)
	nodes[0].with(withoutUndo)
	c := judged(t, analyze.Options{}, nodes...)[0]
	require.NotEmpty(t, c.Plans)
	for _, p := range c.Plans {
		assert.Contains(t, p.Unproven, "an undo tablespace of n1 is missing, so", p.ID)
	}
}
