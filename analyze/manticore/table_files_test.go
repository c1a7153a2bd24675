package manticore_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

const t1 = data + "/t1/t1"

// stoppedWithChunks is a cleanly stopped node with one document for each transaction: ten in a disk chunk
// of twelve rows, and the others in the RAM chunk.
func stoppedWithChunks(number, tid int) fstest.MapFS {
	m := posts(number, tid, func(n *node) { clean(n); n.tables["t1"] = table{tid: tid, documents: tid} })
	put := func(extension, content string) { m[t1+extension] = &fstest.MapFile{Data: []byte(content)} }
	put(".meta", strings.Replace(string(m[t1+".meta"].Data), `"chunk_names":[]`, `"chunk_names":[0]`, 1))
	put(".ram", string(ramChunk(tid-10)))
	put(".0.sph", `{"index_format_version":67,"docinfo":12,"min_max_index":24,"dict_checkpoints_offset":4,`+
		`"schema":{"fields":[{"name":"title","flags":3}],"attributes":[{"name":"id","type":6}]}}`)
	put(".0.spm", "\x03\x00\x00\x00")
	put(".0.spt", "\x0c\x00\x00\x00\x40\x00\x00\x00"+strings.Repeat("\x00", 100))
	for _, extension := range []string{"spa", "spd", "spds", "spe", "sphi", "spi", "spp"} {
		put(".0."+extension, "\x01"+strings.Repeat("x", 98)+"\x00")
	}
	return m
}

func hasFinding(c analyze.Cluster, ids ...string) bool {
	return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return slices.Contains(ids, f.ID) })
}

func TestANodeWithIncompleteTableFilesIsNoDonor(t *testing.T) {
	assert.False(t, hasFinding(one(t, three(stoppedWithChunks(1, 30), stoppedWithChunks(2, 31), stoppedWithChunks(3, 20))), "LWM017", "LWM049"))
	for _, c := range []struct {
		name, id string
		damage   func(fstest.MapFS)
	}{
		{"no RAM chunk", "LWM049", func(m fstest.MapFS) { delete(m, t1+".ram") }},
		{"an older RAM chunk", "LWM049", func(m fstest.MapFS) { m[t1+".ram"].Data = ramChunk(20) }},
		{"an empty RAM chunk", "LWM017", func(m fstest.MapFS) { m[t1+".ram"].Data = nil }},
		{"a truncated RAM chunk", "LWM049", func(m fstest.MapFS) { m[t1+".ram"].Data = m[t1+".ram"].Data[:30] }},
		{"a RAM chunk of zeros", "LWM049", func(m fstest.MapFS) { clear(m[t1+".ram"].Data) }},
		{"truncated attributes", "LWM049", func(m fstest.MapFS) { m[t1+".0.spa"].Data = []byte("x") }},
		{"truncated document lists", "LWM049", func(m fstest.MapFS) { m[t1+".0.spd"].Data = m[t1+".0.spd"].Data[:50] }},
		{"truncated word forms", "LWM049", func(m fstest.MapFS) {
			replaced(t, m, t1+".meta", `"chunk_names"`, `"dictionary_settings":{"wordforms_file_infos":[{"name":"forms.txt","info":{"size":9}}]},"chunk_names"`)
			m[data+"/t1/forms.txt"] = file("a > b")
		}},
		{"truncated settings", "LWM049", func(m fstest.MapFS) { m[t1+".settings"] = file("{") }},
		{"no header", "LWM017", func(m fstest.MapFS) { delete(m, t1+".0.sph") }},
		{"a header of zeros", "LWM017", func(m fstest.MapFS) { clear(m[t1+".0.sph"].Data) }},
		{"no document lists", "LWM017", func(m fstest.MapFS) { delete(m, t1+".0.spd") }},
		{"no stored fields", "LWM017", func(m fstest.MapFS) { delete(m, t1+".0.spds") }},
		{"a .meta of zeros", "LWM017", func(m fstest.MapFS) { clear(m[t1+".meta"].Data) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			newest := stoppedWithChunks(2, 31)
			c.damage(newest)
			cluster := one(t, three(stoppedWithChunks(1, 30), newest, stoppedWithChunks(3, 20)))
			assert.True(t, hasFinding(cluster, c.id))
			require.NotEmpty(t, cluster.Plans)
			assert.Equal(t, "n1", cluster.Plans[0].Base)
			assert.Equal(t, "n1", cluster.Verdict.Recommended)
			assert.Equal(t, [][]string{{"n1"}, {"n3"}, {"n2"}}, cluster.Histories[0].Ranking)
			for _, p := range cluster.Plans {
				assert.NotEmpty(t, p.StatedLosses(), p.ID)
				assert.False(t, slices.ContainsFunc(p.Steps, func(s analyze.Step) bool {
					return s.Node == "n1" && s.File == t1+".ram" && s.Op == analyze.LeaveOut
				}), "%s sets the best RAM chunk aside", p.ID)
			}
		})
	}
}

func TestAnEqualPeerReplacesIncompleteTableFiles(t *testing.T) {
	damaged := stoppedWithChunks(1, 30)
	delete(damaged, t1+".ram")
	p := one(t, three(damaged, stoppedWithChunks(2, 30), stoppedWithChunks(3, 30))).Plans[0]
	assert.Equal(t, "n2", p.Base)
	assert.Equal(t, []string{"n1"}, p.Proof.Discarded)
	assert.Empty(t, p.Loses)
}

func TestTheNewestNodeGetsTheConfigurationOfAPeer(t *testing.T) {
	for _, content := range []string{"", `{"clusters":{"po`} {
		newest := stoppedWithChunks(2, 31)
		newest[data+"/manticore.json"].Data = []byte(content)
		c := one(t, three(stoppedWithChunks(1, 30), newest, stoppedWithChunks(3, 20)))
		require.NotEmpty(t, c.Plans)
		assert.Equal(t, "n2", c.Plans[0].Base)
		assert.Empty(t, c.Plans[0].Loses)
	}
}

func TestEqualTIDsWithFewerDocumentsAreNoDonor(t *testing.T) {
	short := stoppedWithChunks(1, 30)
	short[t1+".ram"].Data = ramChunk(15)
	replaced(t, short, t1+".meta", `"total_documents":30`, `"total_documents":25`)
	p := one(t, three(short, stoppedWithChunks(2, 30), stoppedWithChunks(3, 30))).Plans[0]
	assert.Equal(t, "n2", p.Base)
	assert.Equal(t, []string{"n1"}, p.Proof.Discarded)
	assert.Empty(t, p.Unproven)
}

func TestDamagedNodesAreRankedByTheirDocuments(t *testing.T) {
	in := three(stoppedWithChunks(1, 30), stoppedWithChunks(2, 31), stoppedWithChunks(3, 25))
	delete(in["n1"], t1+".0.sph") // 20 documents remain
	delete(in["n2"], t1+".ram")   // 10
	delete(in["n3"], t1+".0.sph") // 15
	c := one(t, in)
	assert.Equal(t, [][]string{{"n1"}, {"n3"}, {"n2"}}, c.Histories[0].Ranking)
	assert.Equal(t, "n1", c.Plans[0].Base)
}

func TestAStoppedNodeWithMoreDocumentsIsNotOverwritten(t *testing.T) {
	in := three(stoppedWithChunks(1, 30), stoppedWithChunks(2, 30), stoppedWithChunks(3, 30))
	for name, files := range in {
		delete(files, t1+".0.sph")
		if name != "n1" {
			files[t1+".ram"].Data = ramChunk(5)
			replaced(t, files, state, "seqno:   31", "seqno:   -1")
		}
	}
	c := run(t, in, analyze.Options{Running: []string{"n2", "n3"}})[0]
	assert.Equal(t, "continue-from-n1", c.Plans[0].ID)
}

func TestANewerDiskChunkIsNamedAndKeepsTheRanking(t *testing.T) {
	newest := stoppedWithChunks(2, 31)
	replaced(t, newest, t1+".0.sph", `"index_format_version":67`, `"index_format_version":99`)
	cluster := one(t, three(stoppedWithChunks(1, 30), newest, stoppedWithChunks(3, 20)))

	assert.False(t, hasFinding(cluster, "LWM017", "LWM049"))
	assert.Equal(t, "n2", cluster.Plans[0].Base)
	assert.Contains(t, cluster.Plans[0].Unproven, "t1.0.sph")
}

func TestAnUnreadableRAMChunkBesideReadableOnesIsNoNewFormat(t *testing.T) {
	nodes := []fstest.MapFS{stoppedWithChunks(1, 30), stoppedWithChunks(2, 31), stoppedWithChunks(3, 20)}
	for _, m := range nodes {
		replaced(t, m, t1+".meta", `"meta_version":23`, `"meta_version":30`)
	}
	clear(nodes[1][t1+".ram"].Data)

	assert.Equal(t, "newer-lastwrite", one(t, three(nodes[0], nodes[1], nodes[2])).Plans[0].ID)
}
