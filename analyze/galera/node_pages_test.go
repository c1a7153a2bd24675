package galera

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io/fs"
	"maps"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

const (
	pageBytes = 16384
	table     = "t/a0.ibd"
)

// deepFindings are the findings that only a deep run has.
var deepFindings = []string{"LWG049", "LWG050", "LWG051", "LWG052", "LWG180"}

// deep returns the deep findings on a node, with the node.
func deep(t *testing.T, nodes analyzetest.Nodes, name string) (map[string]analyze.Finding, *analyze.Node) {
	t.Helper()
	c := judgedAs(t, nodes, analyze.Options{Deep: true})
	out := map[string]analyze.Finding{}
	for _, f := range c.Findings {
		if f.Node == name && slices.Contains(deepFindings, f.ID) {
			out[f.ID] = f
		}
	}
	return out, nodeOf(t, c, name)
}

func counts(t *testing.T, n *analyze.Node) (pages, damaged, mended uint64) {
	for _, f := range n.Checked {
		pages, damaged, mended = pages+f.Pages, damaged+f.Damaged, mended+f.Mended
		kinds := uint64(0)
		for _, k := range f.Kinds {
			kinds += k.Pages
		}
		assert.Equal(t, f.Pages, kinds, f.File)
	}
	return pages, damaged, mended
}

// TestDeep damages a table of a node that was stopped cleanly.
func TestDeep(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	sound, err := fs.ReadFile(nodes["node3"], table)
	require.NoError(t, err)
	page := func(b []byte, n int) []byte { return b[n*pageBytes:][:pageBytes] }
	for _, tt := range []struct {
		name, id, detail string
		damaged          uint64
		change           func(b []byte) []byte
	}{
		{"nothing", "", "", 0, func(b []byte) []byte { return b }},
		{"a flipped byte", "LWG049", "t/a0.ibd (1 of 7 pages)", 1, func(b []byte) []byte { page(b, 3)[200] ^= 0xff; return b }},
		{"a used page of zeros", "LWG049", "t/a0.ibd (1 of 7 pages, all zeros)", 1, func(b []byte) []byte { clear(page(b, 3)); return b }},
		{"cut short", "LWG049", "t/a0.ibd (truncated: 3 of 7 pages)", 0, func(b []byte) []byte { return b[:3*pageBytes] }},
		{"another file", "LWG049", "t/a0.ibd (not a valid tablespace)", 0, func(b []byte) []byte { return bytes.Repeat([]byte("lastwrite"), len(b)/9) }},
		{"a displaced page", "LWG051", "t/a0.ibd (1 page)", 1, func(b []byte) []byte { copy(page(b, 3), page(b, 2)); return b }},
		{"a page of the future", "LWG052", "t/a0.ibd (LSN 1000000000)", 0, func(b []byte) []byte {
			p := page(b, 3)
			binary.BigEndian.PutUint64(p[16:], 1_000_000_000)
			binary.BigEndian.PutUint32(p[pageBytes-8:], 1_000_000_000)
			binary.BigEndian.PutUint32(p[pageBytes-4:], crc32.Checksum(p[:pageBytes-4], crc32.MakeTable(crc32.Castagnoli)))
			return b
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			changed := maps.Clone(nodes)
			changed["node3"] = overlay{FS: nodes["node3"], over: fstest.MapFS{table: {Data: tt.change(bytes.Clone(sound)), Mode: 0o660}}}
			found, n := deep(t, changed, "node3")
			pages, damaged, mended := counts(t, n)
			assert.Greater(t, pages, uint64(2000))
			assert.Equal(t, tt.damaged, damaged)
			assert.Zero(t, mended)
			assert.Equal(t, analyze.Clean, n.Start.Outcome)
			if tt.id == "" {
				assert.Empty(t, found)
				assert.Empty(t, n.Damage)
				return
			}
			require.Len(t, found, 1)
			require.Contains(t, found, tt.id)
			assert.Contains(t, found[tt.id].Detail, tt.detail)
			require.NotEmpty(t, found[tt.id].Evidence)
			assert.Equal(t, table, found[tt.id].Evidence[0].File)
		})
	}
}

// TestDeepIsAskedFor: without the option no page is read in bulk.
func TestDeepIsAskedFor(t *testing.T) {
	r, err := System{}.Open("n", fstest.MapFS{"ibdata1": {}}, analyze.Candidate{Data: "."}, analyze.Options{})
	require.NoError(t, err)
	assert.Nil(t, r.Take("ibdata1"))
	assert.Nil(t, r.Take(table))
}

// TestDeepTornPages: what a start mends is no error, unless the copies are
// lost too.
func TestDeepTornPages(t *testing.T) {
	if !slices.Contains(fixtures.Cases("galera"), "torn-pages") {
		t.Skip("needs the case torn-pages in $LASTWRITE_TEST_DATA/corpus")
	}
	nodes, _ := analyzetest.Case(t, "galera", "torn-pages")
	found, n := deep(t, nodes, "node1")
	_, damaged, mended := counts(t, n)
	assert.Equal(t, uint64(20), damaged)
	assert.Equal(t, uint64(20), mended)
	require.Len(t, found, 1)
	assert.Contains(t, found["LWG050"].Detail, "undo002 (13), undo003 (7)")

	system, err := fs.ReadFile(nodes["node1"], "ibdata1")
	require.NoError(t, err)
	clear(system[64*pageBytes : 192*pageBytes]) // the doublewrite area
	nodes["node1"] = overlay{FS: nodes["node1"], over: fstest.MapFS{"ibdata1": {Data: system, Mode: 0o660}}}
	found, n = deep(t, nodes, "node1")
	_, damaged, mended = counts(t, n)
	assert.Equal(t, uint64(20), damaged)
	assert.Less(t, mended, damaged)
	assert.Contains(t, found, "LWG049")
}

// TestDeepCrashes: whatever a killed server leaves half done is no damage.
func TestDeepCrashes(t *testing.T) {
	fixtures.FullTier(t)
	for _, name := range []string{"all-killed-under-load", "joiner-killed-during-sst", "mariabackup-sst-then-crash"} {
		nodes, _ := analyzetest.Case(t, "galera", name)
		for node := range nodes {
			found, n := deep(t, nodes, node)
			_, damaged, _ := counts(t, n)
			assert.Zero(t, damaged, "%s/%s", name, node)
			assert.Empty(t, found, "%s/%s", name, node)
		}
	}
}

// TestBlankHeader: the header of a new tablespace can be flushed after its other pages.
func TestBlankHeader(t *testing.T) {
	page := make([]byte, pageBytes)
	binary.BigEndian.PutUint32(page[4:], 1)  // its number
	binary.BigEndian.PutUint32(page[34:], 5) // its tablespace
	binary.BigEndian.PutUint32(page[pageBytes-4:], crc32.Checksum(page[:pageBytes-4], crc32.MakeTable(crc32.Castagnoli)))
	file := slices.Concat(make([]byte, pageBytes), page, make([]byte, 2*pageBytes))
	for created, damaged := range map[uint32]bool{5: false, 6: true} { // the tablespace that the redo log creates
		r, err := innodb.Verify(bytes.NewReader(file), bytes.NewReader(file), int64(len(file)), table)
		require.NoError(t, err)
		m := &state.Model{Directory: &ondisk.Directory{Pages: []ondisk.Tablespace{ondisk.NewTablespace(r)}, Node: &analyze.Node{}}}
		made, tell := m.WatchRemadePages()
		tell(created, 0)
		m.Engine = &ondisk.Engine{Made: made}
		m.ExcuseRemadePages()
		assert.Equal(t, damaged, len(checks.CheckPages(nil, m)) > 0, "tablespace %d", created)
	}
}
