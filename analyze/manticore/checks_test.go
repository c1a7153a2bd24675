package manticore_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/catalog"
)

// corpusSightings tells which finding stands for which case.
func corpusSightings() map[string][]want {
	const state, log = data + "/grastate.dat", data + "/binlog/binlog.0000"
	return map[string][]want{
		"all-killed-one-behind":     {{ID: "LWM023", Node: "", File: state}, {ID: "LWM027", Node: "n3", File: log}, {ID: "LWM046", File: data + "/manticore.json", Says: "If the second node is n3, all nodes lose 15 transactions"}, {ID: "LWM038", Node: "n1", File: state}, {ID: "LWM039", Node: "n3", File: log}},
		"clean-stop-staggered":      {{ID: "LWM022", Node: "", File: state}, {ID: "LWM027", Node: "n1", File: data + "/t1/t1.meta"}},
		"last-member-alone":         {{ID: "LWM035", Node: "n1", File: data + "/manticore.json"}, {ID: "LWM007", Node: "n2", File: state}},
		"left-cluster-local-writes": {{ID: "LWM007", Node: "n3", File: log}},
		"plain-starts-after-clean-stop": {
			{ID: "LWM028", File: state, Says: "this is still one history"},
			{ID: "LWM046", File: data + "/manticore.json", Says: "all nodes lose 7 transactions"},
			{ID: "LWM047", Node: "n2", File: data + "/galera.cache", Says: "write sets 21 to 25 (5 transactions)"},
		},
		"split-brain-after-boot":        {{ID: "LWM030", File: data + "/binlog/binlog.0001", Says: "only n1 has 4 transactions (36 to 39, documents 5000 to 5003); only n2 has 7 transactions (36 to 42, documents 6000 to 6006)"}},
		"shared-memory-ahead-of-tables": {{ID: "LWM019", Node: "n3", File: memory}},
		"stale-clean-versus-crashed":    {{ID: "LWM024", Node: "n1", File: state}},
		"torn-log-tail":                 {{ID: "LWM010", Node: "n2", File: log}},
		"two-clusters-opposite-winners": {{ID: "LWM036", Node: "", File: data + "/manticore.json"}},
	}
}

func TestCorpusShowsFindings(t *testing.T) {
	for name, wanted := range corpusSightings() {
		t.Run(name, func(t *testing.T) {
			nodes, _ := analyzetest.Case(t, "manticore", name)
			clusters := judge(t, nodes, analyze.Options{})
			for _, w := range wanted {
				analyzetest.AssertFound(t, clusters, w)
			}
		})
	}
}

// A scenario is what the corpus lacks: node n2 beside two whole ones, or three
// others.
type scenario struct {
	want
	name  string
	hosts map[string]fstest.MapFS
}

func scenarios() []scenario {
	const (
		config, state = data + "/manticore.json", data + "/grastate.dat"
		log, list     = data + "/binlog/binlog.0000", data + "/binlog/binlog.meta"
		conf          = "etc/manticoresearch/manticore.conf"
		meta          = data + "/t1/t1.meta"
	)
	beside := func(m fstest.MapFS) map[string]fstest.MapFS { return three(posts(1, 30, nil), m, posts(3, 12, nil)) }
	files := func(edit func(fstest.MapFS)) map[string]fstest.MapFS {
		m := posts(2, 30, nil)
		edit(m)
		return beside(m)
	}
	built := func(change func(*node)) map[string]fstest.MapFS { return beside(posts(2, 30, change)) }
	return []scenario{
		{want{ID: "LWM001", Node: "n2", File: config}, "cut", files(func(m fstest.MapFS) { m[config].Data = m[config].Data[:len(m[config].Data)/2] })},
		{want{ID: "LWM002", Node: "n2", File: config}, "gone", files(func(m fstest.MapFS) { m[config+".new"] = m[config]; delete(m, config) })},
		{want{ID: "LWM002", Node: "n2", File: config}, "empty", files(func(m fstest.MapFS) { m[config].Data = nil })},
		{want{ID: "LWM002", Node: "n2", File: config + ".old"}, "left over", files(func(m fstest.MapFS) { m[config+".old"] = file("{}") })},
		{want{ID: "LWM003", Node: "n2", File: config}, "without paths", built(func(n *node) {
			n.clusters = append(n.clusters, cluster{name: "zeta", seqno: -1, tables: []string{"t9"}})
		})},
		{want{ID: "LWM004", Node: "n2", File: config}, "missing", files(func(m fstest.MapFS) {
			m[config].Data = []byte(strings.Replace(string(m[config].Data), `"user":`, `"path":"cl","user":`, 1))
		})},
		{want{ID: "LWM004", Node: "n2", File: config}, "outside", files(func(m fstest.MapFS) {
			m[config].Data = []byte(strings.Replace(string(m[config].Data), `"user":`, `"path":"/mnt/other/cl","user":`, 1))
		})},
		{want{ID: "LWM005", Node: "n2", File: state}, "missing", files(func(m fstest.MapFS) { delete(m, state) })},
		{want{ID: "LWM005", Node: "n2", File: state}, "damaged", files(func(m fstest.MapFS) { m[state] = file("# GALERA saved state\nversion: 2.1\nuuid: x\n") })},
		{want{ID: "LWM006", Node: "n2", File: state + ".old"}, "both", files(func(m fstest.MapFS) { m[state+".old"], m[state+".new"] = m[state], file("") })},
		{want{ID: "LWM008", Node: "n2", File: state}, "dropped", built(func(n *node) { n.clusters[0].gone = true })},
		{want{ID: "LWM011", Node: "n2", File: log}, "a byte", files(func(m fstest.MapFS) { m[log].Data[300] ^= 0x5a })},
		{want{ID: "LWM012", Node: "n2", File: log}, "gone", files(func(m fstest.MapFS) { delete(m, log) })},
		{want{ID: "LWM013", Node: "n2", File: log}, "older", files(func(m fstest.MapFS) { m[log].Data[4] = 15 })},
		{want{ID: "LWM013", Node: "n2", File: list}, "newer list", files(func(m fstest.MapFS) { m[list].Data[5] = 99 })},
		{want{ID: "LWM014", Node: "n2", File: log}, "no list", files(func(m fstest.MapFS) { delete(m, list) })},
		{want{ID: "LWM014", Node: "n2", File: log}, "not listed", files(func(m fstest.MapFS) { m[list] = file("SPLI\x10\x00\x00\x00\x04\x00") })},
		{want{ID: "LWM015", Node: "n2", File: list}, "gone", files(func(m fstest.MapFS) { delete(m, list); delete(m, log) })},
		{want{ID: "LWM016", Node: "n2", File: "etc/manticoresearch/manticore.conf"}, "elsewhere", built(func(n *node) { n.conf = "binlog_path = /srv/logs" })},
		{want{ID: "LWM017", Node: "n2", File: meta}, "header", files(func(m fstest.MapFS) { m[meta].Data = m[meta].Data[:40] })},
		{want{ID: "LWM017", Node: "n2", File: meta}, "newer", files(func(m fstest.MapFS) { m[meta] = file(`{"meta_version":999,"tid":3}`) })},
		{want{ID: "LWM017", Node: "n2", File: meta}, "chunk", files(func(m fstest.MapFS) { m[meta] = file(`{"meta_version":23,"tid":3,"chunk_names":[4]}`) })},
		{want{ID: "LWM017", Node: "n2", File: config}, "not in the list", files(func(m fstest.MapFS) {
			m[config].Data = []byte(strings.Replace(string(m[config].Data), `{"t1":{"path":"t1","type":"rt"}}`, `{}`, 1))
		})},
		{want{ID: "LWM050", Node: "n1", File: "data/t1/t1.ram"}, "backup", func() map[string]fstest.MapFS {
			backup := backedUp(stoppedWithChunks(1, 30))
			delete(backup, "data/t1/t1.ram")
			return map[string]fstest.MapFS{"n1": backup}
		}()},
		{want{ID: "LWM049", Node: "n2", File: data + "/t1/t1.ram"}, "no RAM chunk", files(func(m fstest.MapFS) {
			m[meta] = file(`{"meta_version":23,"tid":3,"total_documents":3}`)
		})},
		{want{ID: "LWM018", Node: "n2", File: meta}, "no log", files(func(m fstest.MapFS) { m[meta] = file(`{"meta_version":23,"tid":-1,"total_documents":5}`) })},
		{want{ID: "LWM018", Node: "", File: meta}, "truncated", three(
			posts(1, 30, noMemory),
			func() fstest.MapFS {
				m := posts(2, 30, func(n *node) { noMemory(n); n.tables["t1"] = table{tid: 30, flushed: 30} })
				return m
			}(), posts(3, 12, noMemory))},
		{want{ID: "LWM021", Node: "n2", File: "dev/shm/mcrpl_00000000000000000000"}, "another name", files(func(m fstest.MapFS) {
			m["dev/shm/mcrpl_00000000000000000000"] = m[memory]
			delete(m, memory)
		})},
		{want{ID: "LWM021", Node: "n2", File: memory}, "damaged", files(func(m fstest.MapFS) { m[memory].Data[0] = 0 })},
		{want{ID: "LWM021", Node: "n2", File: memory}, "another history", files(func(m fstest.MapFS) { m[memory].Data[20] ^= 1 })},
		{want{ID: "LWM026", Node: "n2", File: state}, "on a stale node", three(posts(1, 30, nil), posts(2, 9, func(n *node) { clean(n); n.clusters[0].safe = 1 }), posts(3, 12, nil))},
		{want{ID: "LWM026", Node: "n2", File: state}, "on two", three(posts(1, 30, func(n *node) { n.clusters[0].safe = 1 }), posts(2, 30, func(n *node) { n.clusters[0].safe = 1 }), posts(3, 12, nil))},
		{want{ID: "LWM028", Node: "", File: state}, "another UUID", built(func(n *node) { n.clusters[0].uuid = uuidB })},
		{want{ID: "LWM029", Node: "", File: log}, "two tables", three(posts(1, 0, two(10, 5, 17)), posts(2, 0, two(9, 7, 18)), posts(3, 0, two(9, 5, 16)))},
		{want{ID: "LWM030", Node: "", File: log}, "wrote apart", three(posts(1, 40, wrote(30, "left")), posts(2, 38, wrote(30, "right")), posts(3, 22, wrote(30, "")))},
		{want{ID: "LWM031", Node: "", File: config}, "a table more", three(posts(1, 20, nil), posts(2, 20, func(n *node) { two(20, 3, 25)(n); n.clusters[0].epoch = 3 }), posts(3, 9, nil))},
		{want{ID: "LWM032", File: config}, "alone", map[string]fstest.MapFS{"n1": posts(1, 30, nil)}},
		{want{ID: "LWM033", Node: "n2", File: state}, "no list", three(posts(1, 30, nil), posts(2, 9, func(n *node) { clean(n); n.clusters[0].nodes = []string{""} }), posts(3, 12, nil))},
		{want{ID: "LWM033", Node: "n2", File: state}, "by itself", three(posts(1, 30, nil), posts(2, 9, func(n *node) {
			clean(n)
			n.clusters[0].nodes, n.clusters[0].alone = []string{address(2)}, true
		}), posts(3, 12, nil))},
		{want{ID: "LWM034", Node: "n2", File: config}, "stale", three(posts(1, 30, nil), posts(2, 9, func(n *node) {
			clean(n)
			n.clusters[0].nodes, n.clusters[0].safe = []string{""}, 1
		}), posts(3, 12, nil))},
		{want{ID: "LWM037", Node: "", File: config}, "n3", map[string]fstest.MapFS{"n1": posts(1, 30, nil), "n2": posts(2, 30, nil)}},
		{want{ID: "LWM041", Node: "", File: "etc/manticoresearch/manticore.conf"}, "twice", built(func(n *node) { n.conf = "server_id = 1" })},
		{want{ID: "LWM061", Node: "n1", File: data + "/binlog/binlog.0000"}, "after a transfer", afterTransfer(fullTransfer)},
		{want{ID: "LWM048", Node: "n2", File: conf}, "zeros", files(func(m fstest.MapFS) { m[conf].Data = make([]byte, 100) })},
		{want{ID: "LWM048", Node: "n2", File: conf}, "of Windows", files(func(m fstest.MapFS) { m[conf].Data = append([]byte("\xef\xbb\xbf"), m[conf].Data...) })},
		{want{ID: "LWM048", Node: "n2", File: conf}, "carriage returns", files(func(m fstest.MapFS) {
			m[conf].Data = bytes.ReplaceAll(m[conf].Data, []byte("\n"), []byte("\r"))
		})},
		{want{ID: "LWM048", Node: "n2", File: conf}, "no data_dir", files(func(m fstest.MapFS) { m[conf].Data = bytes.ReplaceAll(m[conf].Data, []byte("data_dir"), []byte("#")) })},
		{want{ID: "LWM042", Node: "n2", File: data + "/auth.json"}, "open", files(func(m fstest.MapFS) { m[data+"/auth.json"] = &fstest.MapFile{Data: []byte("{}"), Mode: 0o644} })},
		{want{ID: "LWM043", Node: "n2", File: state}, "zero", files(func(m fstest.MapFS) {
			m[state] = file(strings.Replace(string(m[state].Data), uuidA, zero, 1))
			m[data+"/galera.cache"] = file(fmt.Sprintf("Version: 2\nGID: %s\n", uuidA) + strings.Repeat("\x00", 4096))
		})},
		{want{ID: "LWM044", Node: "", File: data + "/gvwstate.dat"}, "disjoint views", three(
			posts(1, 30, func(n *node) { n.clusters[0].members = []int{1} }), posts(2, 30, func(n *node) { n.clusters[0].members = []int{2} }), posts(3, 12, nil))},
	}
}

// TestDamageShowsFindings provokes every finding that no case of the corpus
// shows.
func TestDamageShowsFindings(t *testing.T) {
	for _, s := range scenarios() {
		t.Run(s.ID+" "+s.name, func(t *testing.T) {
			analyzetest.AssertFound(t, run(t, s.hosts, analyze.Options{}), s.want)
		})
	}
}

// TestEveryFindingIsProvoked keeps the two tests above complete.
func TestEveryFindingIsProvoked(t *testing.T) {
	seen := map[string]bool{ // they have tests of their own
		"LWM020": true, "LWM060": true, "LWM110": true, "LWM051": true, "LWM052": true, "LWM053": true, "LWM062": true, "LWM063": true,
		"LWM064": true, "LWM065": true,
	}
	for _, list := range corpusSightings() {
		for _, s := range list {
			seen[s.ID] = true
		}
	}
	for _, s := range scenarios() {
		seen[s.ID] = true
	}
	for _, e := range catalog.All() {
		if strings.HasPrefix(e.ID, "LWM") {
			assert.True(t, seen[e.ID], "%s (%s) is not provoked by any test: add a scenario", e.ID, e.Title)
		}
	}
}
