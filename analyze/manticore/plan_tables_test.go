package manticore_test

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
)

const tableA = data + "/a/a"

// realTables loads a case whose document counts were measured with searchd; see its README.md.
func realTables(t *testing.T, name string) map[string]fstest.MapFS {
	nodes, _ := analyzetest.Case(t, "manticore-tables", name)
	return nodes.Load(t)
}

func firstTable(t *testing.T, c analyze.Cluster, node string) ondisk.TableFacts {
	return analyzetest.NodeOf(t, c, node).Facts.(*ondisk.Facts).Tables[0]
}

func withoutServerLogs(hosts map[string]fstest.MapFS) map[string]fstest.MapFS {
	for _, files := range hosts {
		delete(files, "var/log/manticore/searchd.log")
	}
	return hosts
}

func TestTablesAreRepairedBeforeTheStart(t *testing.T) {
	for _, c := range []struct {
		name, node, id   string
		served, repaired int64
		losses           int
	}{
		{"killed-after-a-merge", "search1", "LWM051", 1010, 1054, 0}, // one of them was logged, but not acknowledged
		{"newest-disk-chunk-is-empty", "search1", "LWM017", 0, 908, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, in := range []map[string]fstest.MapFS{realTables(t, c.name), withoutServerLogs(realTables(t, c.name))} {
				before := one(t, in)
				assert.True(t, hasFinding(before, c.id))
				assert.Equal(t, &c.served, firstTable(t, before, c.node).AfterStart)
				assert.Equal(t, &c.repaired, firstTable(t, before, c.node).AfterRepair)
				assert.Len(t, before.Plans[0].Loses, c.losses)
				forbidsStart := func(x analyze.Command) bool { return x.On(c.node) && strings.Contains(x.Why, "table a") }
				assert.True(t, slices.ContainsFunc(before.Plans[0].Never, forbidsStart), "a plain start deletes the binlog")

				after := one(t, analyzetest.CarryOut(t, before.Plans[0], analyzetest.Memory(in)))
				assert.False(t, hasFinding(after, "LWM017", "LWM049", "LWM051"))
				assert.Equal(t, &c.repaired, firstTable(t, after, c.node).AfterStart)
			}
		})
	}
}

func lowersTID(p analyze.Plan) bool {
	return slices.ContainsFunc(p.Steps, func(s analyze.Step) bool { return strings.Contains(s.Because, "LWM051") })
}

func TestAMemberWithAnIntactPeerGetsAFullCopy(t *testing.T) {
	in := realTables(t, "one-member-had-merged")
	c := one(t, in)
	assert.True(t, hasFinding(c, "LWM051"))
	assert.NotEqual(t, "node1", c.Plans[0].Base)
	assert.False(t, lowersTID(c.Plans[0]))
	assert.Contains(t, c.Plans[0].Title, "reset node1")
	assert.Empty(t, c.Plans[0].Loses)

	// Without a peer, only its binlog has the documents.
	alone := map[string]fstest.MapFS{"node1": in["node1"]}
	repair := run(t, alone, analyze.Options{Choose: "node1"})[0].Plans
	i := slices.IndexFunc(repair, lowersTID)
	require.GreaterOrEqual(t, i, 0)
	after := one(t, analyzetest.CarryOut(t, repair[i], analyzetest.Memory(alone)))
	assert.Equal(t, new(int64(748)), firstTable(t, after, "node1").AfterStart)
}

// The binlogs of node2 and node3 have rows of the old schema.
func TestAReceivedTableKeepsItsTID(t *testing.T) {
	in := realTables(t, "column-added-before-a-crash")
	for _, base := range []string{"", "node2"} {
		c := run(t, in, analyze.Options{Choose: base})[0]
		assert.False(t, hasFinding(c, "LWM051"))
		assert.False(t, slices.ContainsFunc(c.Plans, lowersTID))
		assert.Empty(t, c.Plans[0].Unproven)
	}
}

// Only the copy may have lost the content of a chunk. Dropping the chunk on the host would then lose its documents.
func TestAChunkIsDroppedOnlyIfItIsDeadOnTheHostToo(t *testing.T) {
	in := realTables(t, "newest-disk-chunk-is-empty")
	commands := one(t, in).Plans[0].Commands
	i := slices.IndexFunc(commands, func(c analyze.Command) bool { return c.Changes && strings.Contains(c.Run, "a.meta") })
	require.GreaterOrEqual(t, i, 0, "no step replaces the list of chunks")
	guard := regexp.MustCompile(`(?s)stat -c %s \S*?(a\.\d+\.sp\w+)\)" = 0 \].*\bmv\b`).FindStringSubmatch(commands[i].Run)
	require.NotNil(t, guard, commands[i].Run)
	assert.Empty(t, in["search1"][data+"/a/"+guard[1]].Data)
}

func TestAStandaloneServerCountsItsDocuments(t *testing.T) {
	in := realTables(t, "newest-disk-chunk-is-empty")
	c := one(t, in)
	assert.True(t, c.IsSingleServer())
	assert.Equal(t, "2 tables, 1053 readable documents", c.Nodes[0].Holds) // 908 and 145

	running := run(t, in, analyze.Options{Running: []string{"search1"}})[0]
	assert.Equal(t, "2 tables", running.Nodes[0].Holds)

	for name := range in["search1"] {
		if strings.HasPrefix(name, data+"/b/") {
			files := maps.Clone(in["search1"])
			delete(files, name)
			assert.Contains(t, one(t, map[string]fstest.MapFS{"search1": files}).Nodes[0].Holds, "2 tables", name)
		}
	}
}

func TestARunningServerIsAccusedOnlyOfWhatItsStartSkipped(t *testing.T) {
	in := realTables(t, "killed-after-a-merge")
	running := analyze.Options{Running: []string{"search1"}}
	assert.False(t, hasFinding(run(t, in, running)[0], "LWM049", "LWM051"))

	log := in["search1"]["var/log/manticore/searchd.log"]
	for _, line := range []string{"starting daemon version '29.2.2' ...", "binlog: table a: recovered from tid 29 to tid 38", "accepting connections"} {
		log.Data = append(log.Data, "[Tue Dec 29 03:00:00.000 2026] [7] "+line+"\n"...)
	}
	assert.Equal(t, "kill-search1", run(t, in, running)[0].Plans[0].ID)
}

func TestABinlogFromBeforeAnSSTIsNotRanked(t *testing.T) {
	const name = "only-complete-node-is-left-outside"
	for _, in := range []map[string]fstest.MapFS{realTables(t, name), withoutServerLogs(realTables(t, name))} {
		c := run(t, in, analyze.Options{Running: []string{"node1", "node3"}})[0]
		assert.True(t, hasFinding(c, "LWM052"))
		assert.Equal(t, []string{"node2"}, c.Verdict.MostRecent)
		assert.Equal(t, "node2", c.Plans[0].Base)
	}
}

func TestEqualNodesAfterABootAreNoSplitBrain(t *testing.T) {
	for _, running := range [][]string{nil, {"node1", "node2", "node3"}} {
		c := run(t, realTables(t, "equal-nodes-after-a-boot"), analyze.Options{Running: running})[0]
		assert.Len(t, c.Verdict.MostRecent, 3)
		assert.False(t, hasFinding(c, "LWM029", "LWM049", "LWM051"))
	}
}

func TestDeepCheckFindsDamagedChunkFiles(t *testing.T) {
	in := realTables(t, "killed-after-a-merge")
	isAccused := func() bool { return hasFinding(run(t, in, analyze.Options{Deep: true})[0], "LWM049") }
	require.False(t, isAccused())
	for _, extension := range []string{"spa", "spb", "spd", "spds", "spe", "spi", "spp", "spt"} {
		file := in["search1"][tableA+".4."+extension]
		intact := file.Data
		file.Data = intact[:min(len(intact)/2, 10000)] // most of a .spb is unused
		assert.True(t, isAccused(), "truncated %s", extension)
		file.Data = make([]byte, len(intact))
		assert.True(t, isAccused(), "zeroed %s", extension)
		file.Data = intact
	}
}

func TestUncheckedTablesAreNotCertified(t *testing.T) {
	for name, change := range map[string]func(fstest.MapFS){
		"a binary .meta": func(m fstest.MapFS) { m[t1+".meta"].Data = append([]byte("SPRT\x12"), make([]byte, 40)...) },
		"binlog='0'":     func(m fstest.MapFS) { replaced(t, m, t1+".meta", `"tid":0`, `"tid":-1`) },
		"a start has corrected the count": func(m fstest.MapFS) {
			m["var/log/manticore/searchd.log"] = file("[Tue Dec 29 03:00:00.000 2026] [7] WARNING: Detected wrong count of indexed documents: 9 in meta vs 0 actually\n")
		},
		"binlog='0' on the only table": func(m fstest.MapFS) {
			replaced(t, m, t1+".meta", `"tid":0`, `"tid":-1`)
			delete(m, data+"/binlog/binlog.0000")
			m[data+"/binlog/binlog.meta"] = file("SPLI\x10\x00\x00\x00\x04\x00")
			m["var/log/manticore/searchd.log"] = file("[Tue Dec 29 03:00:00.000 2026] [7] starting daemon version '29.2.2' ...\n")
		},
		"NOT SERVING": func(m fstest.MapFS) {
			m["var/log/manticore/searchd.log"] = file("[Tue Dec 29 03:00:00.000 2026] [7] WARNING: table 't1': prealloc: mmap failed - NOT SERVING\n")
		},
	} {
		files := standalone(30)
		change(files)
		assert.NotEmpty(t, one(t, map[string]fstest.MapFS{"n1": files}).Plans[0].Unproven, name)
	}
}

func TestPlainModeIsAServerLikeAnyOther(t *testing.T) {
	const conf = "etc/manticoresearch/manticore.conf"
	for _, hasConf := range []bool{true, false} {
		files := fstest.MapFS{}
		for name, f := range realTables(t, "killed-after-a-merge")["search1"] {
			if strings.HasPrefix(name, data) && path.Base(name) != "manticore.json" {
				files[path.Join(data, path.Base(name))] = f
			}
		}
		if hasConf {
			files[conf] = file("table a {\n type = rt\n path = /var/lib/manticore/a\n}\nindex b : a\n{\n path = /var/lib/manticore/b\n}\n" +
				"searchd {\n binlog_path = /var/lib/manticore\n}\n")
		}
		in := map[string]fstest.MapFS{"n1": files}
		p := one(t, in).Plans[0]
		assert.Equal(t, analyze.Repair, p.Kind)
		assert.Empty(t, p.Unproven)
		after := one(t, analyzetest.CarryOut(t, p, analyzetest.Memory(in)))
		assert.Empty(t, after.Findings)
		assert.Equal(t, new(int64(1054)), firstTable(t, after, "n1").AfterStart)
	}
}

func TestACountThatAStartHasCorrectedProvesNothing(t *testing.T) {
	in := realTables(t, "one-member-had-merged")
	files := in["node1"]
	counted := firstTable(t, one(t, in), "node1").Documents
	files[tableA+".ram"] = &fstest.MapFile{Data: ramChunk(0)}
	replaced(t, files, tableA+".meta", fmt.Sprintf(`"total_documents":%d`, counted), `"total_documents":600`)
	alone := withoutServerLogs(map[string]fstest.MapFS{"node1": files})
	assert.Contains(t, fmt.Sprint(one(t, alone).Plans[0].Basis), "LWM051")

	const at = "[Tue Dec 29 03:00:00.000 2026] [7] "
	files["var/log/manticore/searchd.log"] = file(at + "starting daemon version '29.2.2' ...\n" +
		at + fmt.Sprintf("WARNING: Detected wrong count of indexed documents: %d in meta vs 600 actually\n", counted) +
		at + "binlog: table a: recovered from tid 56 to tid 99\n")
	assert.True(t, hasFinding(one(t, alone), "LWM051"))
}

func TestAHistoryAfterABootIsLinkedWithoutCachesAndBinlogs(t *testing.T) {
	in := realTables(t, "only-complete-node-is-left-outside")
	for _, files := range in {
		delete(files, data+"/galera.cache")
	}
	in["node3"][data+"/binlog/binlog.0000"].Data = nil
	in["node3"][data+"/binlog/binlog.0001"].Data = nil
	assert.Equal(t, []string{"node2"}, one(t, in).Verdict.MostRecent)
}

func TestAClosingRecordNeedsNoChecksum(t *testing.T) {
	const closing = "TXN!\x03\x01\x02t1\x01\x1e\x00"
	for checksum, isDamaged := range map[string]bool{"\x00\x00\x00\x00": false, "\x01\x00\x00\x00": true, "\x00\x00\x00\x00TXN!": true} {
		files := standalone(30)
		log := files[data+"/binlog/binlog.0000"]
		log.Data = append(log.Data, closing+checksum...)
		assert.Equal(t, isDamaged, len(one(t, map[string]fstest.MapFS{"n1": files}).Findings) > 0, "%q", checksum)
	}
}

func TestAClusterWithoutRegistriesIsCreatedAgain(t *testing.T) {
	in := three(posts(1, 12, nil), posts(2, 30, nil), posts(3, 12, nil))
	for _, files := range in {
		files[data+"/manticore.json"].Data = nil
	}
	commands := fmt.Sprint(one(t, in).Plans[0].Commands)
	assert.Contains(t, commands, "ALTER CLUSTER posts ADD t1")
	assert.Contains(t, commands, "JOIN CLUSTER posts AT '10.0.0.2:9312'")
	assert.Equal(t, "stop-n2", run(t, in, analyze.Options{Running: []string{"n2"}})[0].Plans[0].ID)
}

func TestAGapBetweenBinlogsIsALoss(t *testing.T) {
	for flushed, hasGap := range map[int]bool{30: false, 33: true} {
		files := standalone(30)
		files[data+"/binlog/binlog.0001"] = &fstest.MapFile{Data: logOf("t1", table{tid: 40, flushed: flushed})}
		files[data+"/binlog/binlog.meta"] = file("SPLI\x10\x00\x00\x00\x04\x02\x00\x01")
		assert.Equal(t, hasGap, len(one(t, map[string]fstest.MapFS{"n1": files}).Plans[0].Loses) > 0)
	}
}

func TestABinlogRotationIsARiskUnlessItSyncs(t *testing.T) {
	for settings, isRisk := range map[string]bool{
		"":                          false,
		"binlog_max_log_size = 16K": true,
		"binlog_max_log_size = 16K\nbinlog_flush = 0": true,
		"binlog_max_log_size = 16K\nbinlog_flush = 3": false,
	} {
		files := standalone(30)
		files["etc/manticoresearch/manticore.conf"] = file("searchd {\ndata_dir = /var/lib/manticore\n" + settings + "\n}\n")
		c := one(t, map[string]fstest.MapFS{"n1": files})
		text := answer.LossesOf(&c, &c.Plans[0]).Text
		assert.Equal(t, isRisk, strings.Contains(text, "rotation"), text)
	}
}

func TestATableThatLeftTheClusterIsAddedFromItsIntactCopy(t *testing.T) {
	in := map[string]fstest.MapFS{"n1": stoppedWithChunks(1, 30), "n2": stoppedWithChunks(2, 30)}
	for _, files := range in {
		replaced(t, files, state, "seqno:   31", "seqno:   -1")
	}
	replaced(t, in["n1"], data+"/manticore.json", `["t1"]`, `[]`)
	in["n2"][t1+".0.sph"].Data = nil
	in["n2"]["var/log/manticore/searchd.log"] = file("[Tue Dec 29 03:00:00.000 2026] [7] WARNING: table 't1': prealloc failed - NOT SERVING\n")
	assert.Equal(t, "add-n1", run(t, in, analyze.Options{Running: []string{"n1", "n2"}})[0].Plans[0].ID)
}

func TestATableThatTheNewHistoryDroppedIsNoSplitBrain(t *testing.T) {
	in := realTables(t, "equal-nodes-after-a-boot")
	for _, node := range []string{"node1", "node2"} {
		config := in[node][data+"/manticore.json"]
		config.Data = regexp.MustCompile(`"b",\s*|,\s*"b"\s*(\])`).ReplaceAll(config.Data, []byte("$1"))
	}
	assert.Equal(t, []string{"node3"}, one(t, in).Verdict.MostRecent)
}

func TestAChoiceNamesTheTableThatOnlyOneSideReplicates(t *testing.T) {
	in := realTables(t, "equal-nodes-after-a-boot")
	for _, node := range []string{"node1", "node2"} {
		config := in[node][data+"/manticore.json"]
		config.Data = regexp.MustCompile(`"b",\s*|,\s*"b"\s*(\])`).ReplaceAll(config.Data, []byte("$1"))
		config.Data = regexp.MustCompile(`("cluster_epoch":\s*)`).ReplaceAll(config.Data, []byte("${1}1")) // after an ALTER CLUSTER
	}
	c := one(t, in)
	answer := answer.Answer(&c, nil, "", false)
	assert.Equal(t, analyze.Choose, answer.Kind)
	assert.Contains(t, answer.Headline, "table b, which node3 has")
}

func TestANodeThatMayHideChangesIsNotKeptBesideItsEqual(t *testing.T) {
	p := one(t, realTables(t, "merge-may-hide-updates")).Plans[0]
	assert.Equal(t, "node3", p.Base)
	assert.Contains(t, p.Fates, analyze.NodeFate{Node: "node2", Fate: analyze.FateReset})
}

func TestABaseThatRunsWithoutATableIsNotStoppedNormally(t *testing.T) {
	in := realTables(t, "base-runs-without-a-table")
	assert.Equal(t, "kill-node2", run(t, in, analyze.Options{Running: []string{"node2"}})[0].Plans[0].ID)
	assert.Equal(t, "node2", one(t, in).Plans[0].Base)
}

func TestARepairIsRecognizedByItsOriginalInEitherPlace(t *testing.T) {
	for original, isOwn := range map[string]bool{"t1.meta": true, "t1/t1.meta": true, "t2.meta": false} {
		files := posts(1, 10, func(n *node) { n.tables["t1"] = table{tid: 10, flushed: 5} })
		files[data+"/t1/t1.ram"] = &fstest.MapFile{Data: ramChunk(0)}
		files[data+"/"+original+analyze.Aside+"-1"] = file("{}")
		files["var/log/manticore/searchd.log"] = file(`[Sun] [1] starting daemon version '29.2.2' ...
[Sun] [1] binlog: replaying log /var/lib/manticore/binlog/binlog.0000
[Sun] [1] binlog: table t1: recovered from tid 2 to tid 10
`)
		assert.Equal(t, !isOwn, hasFinding(one(t, three(files, posts(2, 10, nil), posts(3, 10, nil))), "LWM052"), original)
	}
}
