package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// TestDatabaseGoneUnderMySQL: where the dictionary of MySQL 8 cannot be read, a folder
// that another node has is lost if nobody can have dropped it.
func TestDatabaseGoneUnderMySQL(t *testing.T) {
	const file = "shop/o.ibd"
	common := slices.Concat(members("n1", "n2"), writes("w", 10))
	for name, tt := range map[string]struct {
		more []action // on the node without the folder
		lost []string
	}{
		"both end alike":         {nil, []string{file}},
		"it is ahead by data":    {writes("more", 2), []string{file}},
		"a schema change since":  {schema("DROP DATABASE shop"), nil},
		"among later data a one": {slices.Concat(writes("more", 2), schema("DROP TABLE shop.o")), nil},
	} {
		t.Run(name, func(t *testing.T) {
			without, with := node(t, "n1", 1, common, tt.more), node(t, "n2", 1, common)
			without.Node.Product, with.Node.Product = ondisk.Percona, ondisk.Percona
			with.Sizes[file] = 1 << 20
			c := judged(t, analyze.Options{}, without, with)[0]
			assert.Equal(t, tt.lost, without.Lost)
			assert.Equal(t, len(tt.lost) > 0, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG063" && f.Node == "n1" }))
			if len(tt.lost) > 0 && tt.more == nil {
				assert.Equal(t, "n2", c.Verdict.Recommended, "the one that has everything")
			}
		})
	}
}

// encryptedWith hides a node's dictionary and position, and gives it tables in the system tablespace.
func encryptedWith(definitions ...string) func(*state.Model) {
	return func(m *state.Model) {
		m.Engine.Doubts = []ondisk.Doubt{{Text: string(innodb.PageEncrypted)}}
		for _, name := range definitions {
			m.Sizes[name] = 1000
		}
	}
}

// With a plain redo log the position is exact, and only the dictionary is hidden.
func TestDefinitionGoneAtAnExactPosition(t *testing.T) {
	history := slices.Concat(members("n1", "n2"), writes("w", 10))
	incomplete := node(t, "n1", 1, history).crashed(11).in(2, 0, 2)
	c := judged(t, analyze.Options{}, incomplete, node(t, "n2", 1, history).crashed(11).in(2, 1, 2).with(func(m *state.Model) { m.Sizes["t/b.frm"] = 900 }))[0]
	assert.Equal(t, []string{"t/b.frm"}, incomplete.Lost)
	assert.Equal(t, "n2", c.Verdict.Recommended)
}

// TestDefinitionGoneUnderEncryption: only a peer shows that a table in ibdata1 had a definition.
func TestDefinitionGoneUnderEncryption(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 10))
	for name, tt := range map[string]struct {
		inFlight    []action
		definitions []string // of n2
		finding     string
	}{
		"both have it":            {schema("ALTER TABLE shop.o FORCE"), []string{"shop/o.frm"}, ""},
		"only rows in between":    {writes("more", 2), nil, "LWG095"}, // a power cut may have taken a DROP from both caches
		"a schema change as well": {schema("DROP TABLE shop.o"), nil, "LWG095"},
	} {
		c := judged(t, analyze.Options{},
			node(t, "n1", 1, common, tt.inFlight).within(9).in(2, 0, 2).with(encryptedWith("shop/o.frm")),
			node(t, "n2", 1, common, tt.inFlight).within(10).in(2, 1, 2).with(encryptedWith(tt.definitions...)))[0]
		for _, id := range []string{"LWG063", "LWG095"} {
			assert.Equal(t, id == tt.finding, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == id }), "%s: %s", name, id)
		}
	}
}

func TestEmptyTablespaceUnderEncryptionLeavesTheStartUnknown(t *testing.T) {
	for size, want := range map[int64]analyze.Outcome{0: analyze.Unknown, 1 << 20: analyze.Clean} {
		n := node(t, "n1", 1, members("n1"), writes("w", 5)).crashed(6).state(historyA, -1, true).with(func(m *state.Model) { m.Sizes["t/a.ibd"] = size })
		assert.Equal(t, want, judged(t, analyze.Options{}, n)[0].Nodes[0].Start.Outcome, "%d bytes", size)
	}
}

// An IST fails on a table without its definition, so a node that may have lost one gets an SST.
func TestJoinerWithUnexplainedDefinitionIsResynced(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("w", 10))
	ahead := node(t, "n1", 1, common, members("n1"), schema("ALTER TABLE shop.o FORCE")).with(func(m *state.Model) { m.Sizes["t/b.frm"] = 900 })
	plan := judged(t, analyze.Options{}, ahead, node(t, "n2", 1, common))[0].Plans[0]
	assert.Equal(t, []string{"n1"}, plan.Proof.Kept)
	assert.Empty(t, plan.Unproven)
}

// The peer is further in the same schema change, and has already written the new file.
func TestEmptyFileOfAnInterruptedSchemaChangeIsNoLoss(t *testing.T) {
	const file = "t/FTS_000000000000001c_BEING_DELETED_CACHE.ibd"
	history := slices.Concat(members("n1", "n2"), writes("w", 10), schema("ALTER TABLE t.a FORCE"))
	interrupted := func(name string, i int, size int64) maker {
		return node(t, name, 1, history).crashed(11).in(2, i, 2).state(zero, -1, false).with(func(m *state.Model) { m.Sizes[file] = size })
	}
	creating := interrupted("n1", 0, 0)
	judged(t, analyze.Options{}, creating, interrupted("n2", 1, 1<<16))
	require.True(t, creating.Condition.Usable())
	assert.Empty(t, creating.Lost)
}
