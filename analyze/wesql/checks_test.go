package wesql_test

import (
	"bytes"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/fixtures/consensuslog"
)

// at expects a finding. Node "" is the cluster, file "" any.
func at(id, node, file string) analyzetest.Want {
	return analyzetest.Want{ID: id, Node: node, File: file}
}

// corpusSightings tells which finding stands for which case.
func corpusSightings() map[string][]analyzetest.Want {
	return map[string][]analyzetest.Want{
		"wesql/clean-stop-leader-last":                 {at("LWW017", "", first), at("LWW027", "", "")},
		"wesql/kill9-all-under-load":                   {at("LWW014", "node2", "master-bin.000002"), at("LWW018", "node1", first), at("LWW023", "node2", "master-bin.000002")},
		"wesql/kubeblocks-volumes-log-beside-data":     {at("LWW014", "data-mycluster-mysql-1", "binlog/mysql-bin.000002"), at("LWW023", "data-mycluster-mysql-1", "")},
		"wesql/wesql-data-files-missing":               {at("LWW060", "no-ibdata1", "ibdata1"), at("LWW060", "no-mysql-ibd", "mysql.ibd"), at("LWW060", "only-log", "mysql.ibd")},
		"wesql/large-transactions-split-entries":       {at("LWW022", "", first)},
		"wesql/missing-middle-log-file":                {at("LWW007", "node2", index)},
		"wesql/old-leader-uncommitted-tail":            {at("LWW019", "node3", first), at("LWW015", "", first)},
		"wesql/purged-leader-log-follower-has-all":     {at("LWW024", "node2", "master-bin.000004")},
		"wesql/real-8.0.30":                            {at("LWW049", "node1", "mysql.ibd"), at("LWW050", "node1", "ibdata")},
		"wesql/single-node-default-config-kill9":       {at("LWW039", "node1", ""), at("LWW054", "node1", ""), at("LWW057", "node1", "")},
		"wesql/serverless-kill9-data-node-and-loggers": {at("LWW039", "node1", "")},
		"wesql/split-brain-forced-single":              {at("LWW059", "node2", ""), at("LWW020", "", first), at("LWW028", "", ""), at("LWW029", "node2", "")},
		"wesql-synthetic/bit-rot-and-missing-file":     {at("LWW002", "node1", first), at("LWW007", "node2", index), at("LWW021", "", first)},
		"wesql-synthetic/data-node-lost":               {at("LWW034", "", first), at("LWW025", "", ""), at("LWW057", "objectstore", "")},
		"wesql-synthetic/engine-damage":                {at("LWW040", "node1", "smartengine/3.wal"), at("LWW041", "node2", "smartengine/1.manifest"), at("LWW042", "node3", "smartengine/0.sst"), at("LWW043", "node3", "smartengine/0.sst")},
		"wesql-synthetic/three-node-leader-crash":      {at("LWW001", "node3", first), at("LWW023", "node2", first)},
	}
}

// A scenario is what the corpus lacks.
type scenario struct {
	analyzetest.Want
	name  string
	nodes analyzetest.Nodes
}

func scenarios() []scenario {
	log := func(edit func(*consensuslog.Log)) analyzetest.Nodes {
		l := filled(2, 10)
		edit(l)
		return three(build(2, l))
	}
	dir := func(edit func(fstest.MapFS)) analyzetest.Nodes {
		m := build(2, filled(2, 20))
		edit(m)
		return three(m)
	}
	with := func(r row) analyzetest.Nodes { return three(tables(build(2, filled(2, 20)), r)) }
	two := func(l *consensuslog.Log, first uint64) fstest.MapFS {
		m := build(2, l)
		second := consensuslog.New(2, first)
		second.Leader = 1
		put(m, "master-bin.000002", string(second.Fill(2, first, 20).Bytes))
		put(m, index, "./master-bin.000001\n./master-bin.000002\n")
		return m
	}
	store := func(edit func(fstest.MapFS)) analyzetest.Nodes {
		s := archive(filled(1, 20), 5, 8, 15)
		edit(s)
		nodes := three(build(2, filled(2, 20)))
		nodes["store"] = s
		return nodes
	}
	fork := func(term uint64) analyzetest.Nodes {
		return analyzetest.Nodes{"n1": build(1, filled(1, 18).Fill(3, 19, 25)), "n2": build(2, forked(filled(2, 18), term)), "n3": build(3, filled(3, 18).Fill(3, 19, 25))}
	}
	rot := func(l *consensuslog.Log) *consensuslog.Log {
		l.Bytes[l.Offsets[5]+300] ^= 4
		return l
	}
	const root = "bucket/repo/main/"
	return []scenario{
		{at("LWW001", "n2", first), "garbage", log(func(l *consensuslog.Log) { l.Bytes = append(l.Bytes, "0123456789"...) })},
		{at("LWW002", "n2", first), "a bit", log(func(l *consensuslog.Log) { rot(l) })},
		{at("LWW003", "n2", first), "length of an event", log(func(l *consensuslog.Log) { l.Bytes[l.Offsets[6]+11] = 0xff })},
		{at("LWW004", "n2", first), "goes back", log(func(l *consensuslog.Log) { l.Transaction(2, 4, 0, "again") })},
		{at("LWW005", "n2", first), "raised", log(func(l *consensuslog.Log) { l.Transaction(2, 15, 0, "later") })},
		{at("LWW005", "n2", "master-bin.000002"), "between files", three(two(filled(2, 10), 14))},
		{at("LWW006", "n2", first), "length", log(func(l *consensuslog.Log) { l.Entry(2, 11, 0, 5000); l.Fill(2, 12, 13) })},
		{at("LWW007", "n2", index), "gone", dir(func(m fstest.MapFS) { put(m, index, "./master-bin.000001\n./master-bin.000002\n") })},
		{at("LWW008", "n2", "master-bin.000002"), "empty", dir(func(m fstest.MapFS) {
			put(m, index, "./master-bin.000001\n./master-bin.000002\n")
			put(m, "master-bin.000002", "")
		})},
		{at("LWW009", "n2", index), "empty", dir(func(m fstest.MapFS) { put(m, index, "") })},
		{at("LWW009", "n2", index), "missing", dir(func(m fstest.MapFS) { delete(m, index) })},
		{at("LWW009", "n2", first), "a new log", dir(func(m fstest.MapFS) {
			put(m, index, "./master-bin.000002\n")
			put(m, "master-bin.000002", string(consensuslog.New(2, 1).Bytes))
		})},
		{at("LWW010", "n2", "master-bin.000002"), "left out", three(func() fstest.MapFS {
			m := two(filled(2, 10), 11)
			put(m, index, "./master-bin.000001\n")
			return m
		}())},
		{at("LWW011", "n2", index), "absolute", dir(func(m fstest.MapFS) { put(m, index, "/srv/mysql/master-bin.000001\n") })},
		{at("LWW012", "n2", first), "a part", log(func(l *consensuslog.Log) { l.Part(2, 11, 4, "part") })},
		{at("LWW013", "n2", first), "falls", log(func(l *consensuslog.Log) { l.Fill(1, 11, 11) })},
		{at("LWW014", "n2", first), "led", log(func(l *consensuslog.Log) { l.InUse() })},
		{at("LWW015", "", first), "two", analyzetest.Nodes{"n1": build(1, filled(1, 9).InUse()), "n2": build(2, filled(2, 9).InUse())}},
		{at("LWW018", "n2", first), "behind", log(func(*consensuslog.Log) {})},
		{at("LWW019", "n2", first), "a tail", fork(2)},
		{at("LWW020", "", first), "one term", fork(3)},
		{at("LWW021", "", first), "one entry", log(func(l *consensuslog.Log) {
			rot(l)
		})},
		{at("LWW023", "n2", first), "alone", three(build(2, filled(2, 22)))},
		{at("LWW024", "n3", ""), "purged", analyzetest.Nodes{"n1": purged(1, 10, 20), "n2": purged(2, 10, 20), "n3": build(3, filled(3, 4))}},
		{at("LWW025", "", "my.cnf"), "n3", analyzetest.Nodes{"n1": build(1, filled(1, 9)), "n2": build(2, filled(2, 9))}},
		{at("LWW026", "", "my.cnf"), "one of three", analyzetest.Nodes{"n1": build(1, filled(1, 9))}},
		{at("LWW027", "", first), "all", log(func(*consensuslog.Log) {})},
		{at("LWW028", "", ""), "another list", with(row{term: 2, members: "10.0.0.1:13306;10.0.0.2:13306@2", applied: 20, workers: 4})},
		{at("LWW029", "n2", "mysql.ibd"), "forced", with(row{term: 2, members: "0;10.0.0.2:13306#5@2", applied: 20, workers: 4})},
		{at("LWW030", "n2", "mysql.ibd"), "store", three(inside(tables(build(2, filled(2, 20), "server_id_on_objectstore=s2"), row{term: 2, members: "10.0.0.1:13306;10.0.0.2:13306@2", applied: 20, workers: 4})))},
		{at("LWW031", "", "auto.cnf"), "same", analyzetest.Nodes{"n1": build(1, filled(1, 9)), "n2": build(1, filled(2, 9))}},
		{at("LWW032", "n2", "mysql.ibd"), "own address", with(row{term: 2, members: "10.0.0.2:13306", applied: 20, workers: 4})},
		{at("LWW034", "", first), "loggers", analyzetest.Nodes{"n1": build(1, filled(1, 9), "raft_replication_log_type_node=ON"), "n2": build(2, filled(2, 9), "raft_replication_log_type_node=ON")}},
		{at("LWW035", "n2", "mysql.ibd"), "follower", with(row{term: 2, members: list3 + "@2", applied: 33, workers: 4})},
		{at("LWW035", "n2", "mysql.ibd"), "leader", with(row{term: 2, recover: 1, start: 33, members: list3 + "@2", workers: 4})},
		{at("LWW036", "n2", "mysql.ibd"), "skips", three(tables(purged(2, 10, 20), row{term: 2, members: list3 + "@2", applied: 4, workers: 4}))},
		{at("LWW037", "n2", "mysql.ibd"), "new", with(row{term: 1, applied: 20, workers: 4})},
		{at("LWW063", "n2", "mysql.ibd"), "of an earlier term", three(tables(build(2, filled(2, 18).Fill(3, 19, 20).InUse()), row{term: 2, vote: 2, recover: 1, members: list3 + "@2", workers: 4}))},
		{at("LWW064", "n2", "undo_001"), "one is left", dir(func(m fstest.MapFS) {
			tables(m, row{term: 2, members: list3 + "@2", applied: 20, workers: 4})
			m["ibdata1"].Data[33] ^= 1 // no clean shutdown
			put(m, "undo_002", "")
		})},
		{at("LWW065", "n2", "my.cnf"), "no group", dir(func(m fstest.MapFS) { put(m, "my.cnf", "datadir=/data\n"+string(m["my.cnf"].Data)) })},
		{at("LWW038", "n2", "mysql.ibd"), "old", three(tables(build(2, filled(2, 18).Fill(3, 19, 20)), row{term: 2, vote: 1, members: list3 + "@2", workers: 4}))},
		{at("LWW045", "n2", "mysql"), "no mysql", dir(func(m fstest.MapFS) {
			put(m, "my.cnf", string(m["my.cnf"].Data)+"serverless=ON\n")
			put(m, "ibdata1", strings.Repeat("\x00", 64))
		})},
		{at("LWW046", "n2", "#status_snapshot_recovery"), "stage 1", dir(func(m fstest.MapFS) { put(m, "#status_snapshot_recovery", "1\n0\n0\n\n") })},
		{at("LWW046", "n2", "recovery_tmp/binlog/x.slice"), "slices", dir(func(m fstest.MapFS) { put(m, "recovery_tmp/binlog/x.slice", "x") })},
		{at("LWW047", "n2", "my.cnf"), "force", three(build(2, filled(2, 20), "raft_replication_force_change_meta=ON"))},
		{at("LWW048", "n2", "my.cnf"), "verified", three(build(2, rot(filled(2, 20)), "source_verify_checksum=ON"))},
		{at("LWW051", "store", "binlog/binlog-index.00000000000000000002.index"), "missing", store(func(m fstest.MapFS) {
			for name := range m {
				if strings.Contains(name, "binlog.000001.") {
					delete(m, name)
					return
				}
			}
		})},
		{at("LWW052", "store", "cluster_mgmt/s1/cluster_info"), "lines", store(func(m fstest.MapFS) { put(m, root+"cluster_mgmt/s1/cluster_info", "9\n1\nx") })},
		{at("LWW053", "store", ""), "not listed", store(func(m fstest.MapFS) {
			name := root + "binlog/binlog-index.00000000000000000002.index"
			line, _, _ := bytes.Cut(m[name].Data, []byte("\n"))
			put(m, name, string(line)+"\n")
		})},
		{at("LWW054", "store", "snapshot/snapshot.index"), "whole", store(func(fstest.MapFS) {})},
		{at("LWW055", "store", ""), "no snapshot", store(func(m fstest.MapFS) { delete(m, root+"snapshot/snapshot.index") })},
		{at("LWW055", "store", ""), "no part", store(func(m fstest.MapFS) { delete(m, root+"snapshot/innodb_000001/ibdata1") })},
		{at("LWW010", "n2", "master-bin.000002"), "between two", bridged()},
		{at("LWW056", "store", ""), "ahead", analyzetest.Nodes{"n1": build(1, filled(1, 12)), "n2": build(2, filled(2, 12)), "store": archive(filled(1, 20), 5, 8, 20)}},
		{at("LWW057", "store", ""), "behind", store(func(fstest.MapFS) {})},
		{at("LWW059", "n1", "my.cnf"), "the majority is gone", analyzetest.Nodes{"n1": build(1, filled(1, 9))}},
		{at("LWW060", "n2", "ibdata1"), "no system tablespace", three(without("ibdata1"))},
		{at("LWW062", "n2", "#innodb_redo"), "no redo log", three(unlogged(crashed(without(""))))},
		{at("LWW061", "n2", "auto.cnf"), "small files alone", dir(func(fstest.MapFS) {})},
		{at("LWW058", "n2", "smartengine/CURRENT"), "no line feed", dir(func(m fstest.MapFS) { put(m, "smartengine/CURRENT", "0.checkpoint:1.manifest:0") })},
	}
}

// without is a node that lacks a file or directory; "" for none.
func without(name string) fstest.MapFS {
	m := tables(build(2, filled(2, 20)), row{term: 2, members: list3 + "@2", applied: 20, workers: 4})
	for file := range m {
		if file == name || strings.HasPrefix(file, name+"/") {
			delete(m, file)
		}
	}
	return m
}

// forked goes on with other entries than the other nodes.
func forked(l *consensuslog.Log, term uint64) *consensuslog.Log {
	for i := uint64(19); i <= 22; i++ {
		l.Transaction(term, i, 0, "written alone")
	}
	return l
}

// bridged are nodes of which n2 lacks a line between two in its index.
func bridged() analyzetest.Nodes {
	m := build(2, filled(2, 8))
	for i, at := range []uint64{9, 15} {
		l := consensuslog.New(2, at)
		l.Leader = 1
		l.Fill(2, at, at+5)
		put(m, "master-bin.00000"+string(rune('2'+i)), string(l.Bytes))
	}
	put(m, index, "./master-bin.000001\n./master-bin.000003\n")
	return three(m)
}

// purged is a node whose log begins later.
func purged(n int, from, to uint64) fstest.MapFS {
	l := consensuslog.New(uint32(n), from)
	l.Leader = 1
	return build(n, l.Fill(2, from, to))
}

// inside puts an object store into a data directory.
func inside(m fstest.MapFS) fstest.MapFS {
	for name, f := range archive(filled(1, 20), 5, 20) {
		m[".local_objectstore_region/"+name] = f
	}
	return m
}

// TestDamageShowsFindings provokes every finding that no case of the corpus
// shows, and most of the others.
func TestDamageShowsFindings(t *testing.T) {
	for _, s := range scenarios() {
		t.Run(s.ID+" "+s.name, func(t *testing.T) {
			analyzetest.AssertFound(t, run(t, s.nodes, analyze.Options{}), s.Want)
		})
	}
}

// TestEveryFindingIsProvoked keeps TestTruth and TestDamageShowsFindings
// complete.
func TestEveryFindingIsProvoked(t *testing.T) {
	seen := map[string]bool{
		"LWW066": true, // TestFolding has a real dictionary
		"LWW110": true,
		"LWW140": true, // TestDeepRunChecksPages
		"LWW070": true, // of excerpts, which have tests of their own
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
		if strings.HasPrefix(e.ID, "LWW") {
			assert.True(t, seen[e.ID], "%s (%s) is not provoked by any test: add a scenario", e.ID, e.Title)
		}
	}
}

// TestOlderCheckpointDamaged: a bit in a checkpoint that does not count changes
// nothing.
func TestOlderCheckpointDamaged(t *testing.T) {
	m := tables(build(2, filled(2, 20)), row{term: 2, members: list3 + "@2", applied: 20, workers: 4})
	m["#innodb_redo/#ib_redo1"].Data[3*512+8] ^= 0x80
	for _, n := range run(t, three(m), analyze.Options{})[0].Nodes {
		if f := n.Facts.(*ondisk.Facts); n.Name == "n2" {
			require.NotNil(t, f.InnoDB)
			assert.True(t, f.InnoDB.Clean)
			assert.EqualValues(t, 512*100+12, f.InnoDB.Checkpoint)
		}
	}
}
