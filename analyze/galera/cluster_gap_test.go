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
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// threeBehindEachOther returns n1, n2 and n3, of which each has more write sets than the one before.
func threeBehindEachOther(t *testing.T) (nodes []maker) {
	for i, name := range []string{"n1", "n2", "n3"} {
		nodes = append(nodes, node(t, name, 1, members("n1", "n2", "n3"), writes("common", 10*(i+1))).with(nodeNamed(name)).with(rowsOf(uint64(i))))
		nodes[i].Late = struct{ ondisk.LateReader }{} // it has files, unlike a bundle
	}
	return nodes
}

// acrossGaps are the options of a command whose reader has a verdict on each pair.
func acrossGaps(verdict func(lower, higher string) analyze.TableResult) analyze.Options {
	var o analyze.Options
	o.Rows.Digests = func(n *analyze.Node) *analyze.RowDigests { return n.Model.(*state.Model).Digests }
	o.Rows.AcrossGap = func(nodes [2]*analyze.Node, _ []*analyze.Node, files []string) map[string]analyze.TableResult {
		return map[string]analyze.TableResult{files[0]: verdict(nodes[0].Name, nodes[1].Name)}
	}
	return o
}

func planWithBase(c analyze.Cluster, base string) *analyze.Plan {
	return new(lists.First(c.Plans, func(p analyze.Plan) bool { return p.Base == base }))
}

func TestRowsOfANodeThatIsBehind(t *testing.T) {
	var pairs []string
	equal := judged(t, acrossGaps(func(lower, higher string) analyze.TableResult {
		pairs = append(pairs, lower+higher)
		return analyze.RowsAgree
	}), threeBehindEachOther(t)...)[0]
	assert.True(t, equal.Verdict.Decided)
	assert.Len(t, equal.Plans[0].Proof.Kept, 3)
	assert.Equal(t, []string{"n1n3", "n2n3"}, pairs, "each is read once, beside the most advanced")

	for ofN2, fate := range map[analyze.TableResult]bool{analyze.RowsAgree: true, analyze.NoVerdict: false} {
		c := judged(t, acrossGaps(func(lower, _ string) analyze.TableResult {
			return map[string]analyze.TableResult{"n1": analyze.RowsDiffer, "n2": ofN2}[lower]
		}), threeBehindEachOther(t)...)[0]
		require.False(t, c.Verdict.Decided)

		fromN3 := planWithBase(c, "n3")
		assert.NotEqual(t, analyze.FateKept, fromN3.FateOf("n1"), "an IST would keep its rows")
		assert.Equal(t, fate, fromN3.FateOf("n2") == analyze.FateKept, "only a compared node joins by IST")
		assert.True(t, slices.ContainsFunc(planWithBase(c, "n1").Loses, func(l analyze.Loss) bool { return l.Entries == 20 }), "the missed write sets count too")
	}
}

func TestEqualRowsEndTheDoubtAboutWritesWithoutReplication(t *testing.T) {
	for verdict, isLossFree := range map[analyze.TableResult]bool{analyze.RowsAgree: true, analyze.NoVerdict: false} {
		nodes := threeBehindEachOther(t)
		nodes[0].Log.Unreplicated = &ondisk.Unreplicated{}

		c := judged(t, acrossGaps(func(_, _ string) analyze.TableResult { return verdict }), nodes...)[0]
		assert.Equal(t, isLossFree, c.Verdict.Decided && len(c.Plans[0].Loses) == 0)
	}
}

func TestWriteSetsBeyondAPositionAreNotCompared(t *testing.T) {
	common := slices.Concat(members("n1", "n2"), writes("common", 10))
	behind, ahead := node(t, "n1", 1, common, writes("stale", 5)).crashed(11), node(t, "n2", 1, common, writes("later", 5))
	judged(t, analyze.Options{}, behind, ahead)

	r := state.Compare(behind.Model, ahead.Model)
	assert.Zero(t, r.Diverge)
	assert.EqualValues(t, 11, r.To)
}

func TestWriteSetsOfAnEarlierHistory(t *testing.T) {
	present, zero := uuid(t, historyA), galera.UUID{}
	rivals := []parse.Damage{{Kind: parse.Mismatch, Want: galera.OneBuffer}}
	view := func(group galera.UUID, seqno int64) galera.Change { return galera.Change{Group: group, Seqno: seqno} }

	for name, tt := range map[string]struct {
		views     []galera.Change
		damage    []parse.Damage
		isEarlier bool
	}{
		"the zero UUID after a view of the present one": {[]galera.Change{view(present, 5), view(zero, 105)}, nil, true},
		"the zero UUID alone, which a plan has named":   {[]galera.Change{view(zero, 105)}, nil, false},
		"no view, and two buffers of one seqno":         {[]galera.Change{view(present, 5)}, rivals, true},
		"no view, after a mere gap":                     {[]galera.Change{view(present, 5)}, nil, false},
		"a view of the present UUID":                    {[]galera.Change{view(present, 5), view(zero, 102), view(present, 105)}, rivals, false},
	} {
		cache := node(t, "n1", 100, writes("old", 10)).Cache
		cache.Changes, cache.Damage = tt.views, tt.damage

		_, isEarlier := state.EarlierHistoryStart(cache)
		assert.Equal(t, tt.isEarlier, isEarlier, name)
	}
}
