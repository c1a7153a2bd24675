package manticore_test

import (
	"fmt"
	"path"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore"
)

// difference judges hosts n1 and n2 together and compares them. It has one line
// for each section, with what only one host holds.
func difference(t *testing.T, a, b fstest.MapFS) (d *analyze.Difference, lines string) {
	t.Helper()
	nodes := map[string]*analyze.Node{}
	for _, c := range run(t, map[string]fstest.MapFS{"n1": a, "n2": b}, analyze.Options{}) {
		for _, n := range c.Nodes {
			nodes[n.Name] = n
		}
	}
	d, err := manticore.System{}.Compare(t.Context(), nodes["n1"], nodes["n2"], 0)
	require.NoError(t, err)
	var out []string
	for _, s := range d.Sections {
		line := fmt.Sprintf("%s %d", s.History, s.Equal)
		for i, side := range [][]analyze.Only{s.OnlyA, s.OnlyB} {
			for _, o := range side {
				line += fmt.Sprintf(" n%d:%d-%d", i+1, o.First, o.Last)
			}
		}
		out = append(out, line)
	}
	return d, strings.Join(out, ", ")
}

func TestCompare(t *testing.T) {
	for name, tt := range map[string]struct {
		a, b fstest.MapFS
		want string // the cluster, then its table
		says string
	}{
		"equal":         {posts(1, 40, nil), posts(2, 40, nil), "same 0, same 40", "both are at the same position"},
		"behind":        {posts(1, 40, nil), posts(2, 22, nil), "same 0, same 22 n1:23-40", "n1 has all transactions of n2, and more"},
		"stopped first": {posts(1, 14, clean), posts(2, 25, noMemory), "same 0, same 0 n2:15-25", "n2 has all transactions of n1, and more"},
		"other rows": {
			posts(1, 40, wrote(30, "left")), posts(2, 38, wrote(30, "right")),
			"forked 0, forked 29 n1:30-40 n2:30-38", "they have different transactions from TID 30 of table t1 on",
		},
	} {
		t.Run(name, func(t *testing.T) {
			d, lines := difference(t, tt.a, tt.b)
			assert.Equal(t, tt.want, lines)
			assert.Equal(t, tt.says, d.Sections[0].Reason)
			assert.Equal(t, name == "equal", d.Identical())
		})
	}
}

func TestCompareHostsInOtherClusters(t *testing.T) {
	d, lines := difference(t, posts(1, 40, nil), posts(2, 22, func(n *node) {
		n.clusters[0].name, n.clusters[0].uuid = "news", uuidB
	}))
	assert.Equal(t, "none 0, none 0", lines)
	assert.Equal(t, "only n1 is in it", d.Sections[0].Reason)
	assert.Equal(t, "Cluster news "+uuidB, d.Sections[1].Title)

	d, _ = difference(t, posts(1, 40, func(n *node) { n.clusters[0].nodes = []string{address(1)} }), posts(2, 22, func(n *node) {
		n.clusters[0].uuid, n.clusters[0].nodes = uuidB, []string{address(2)}
	}))
	assert.Contains(t, d.Sections[0].Reason, "n2 is in another cluster with the same name")
}

// TestCompareSeesTransactionsAfterDamage: records that no start replays are
// named, and do not count.
func TestCompareSeesTransactionsAfterDamage(t *testing.T) {
	a := posts(1, 40, nil)
	name := path.Join(data, "binlog", "binlog.0000")
	a[name].Data[len(a[name].Data)/2] ^= 1
	d, _ := difference(t, a, posts(2, 40, nil))
	require.Len(t, d.Sections, 2)
	table := d.Sections[1]
	require.Len(t, table.Facts, 1)
	assert.Regexp(t, "^n1 also has TIDs \\d+ to 40 after the damage, which searchd never reads$", table.Facts[0].Text)
	require.Len(t, table.OnlyB, 1)
	assert.Equal(t, uint64(40), table.OnlyB[0].Last)
}
