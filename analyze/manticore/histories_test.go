package manticore_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/parse/galera"
)

const (
	serverLog   = "var/log/manticore/searchd.log"
	firstBinlog = data + "/binlog/binlog.0000"
	joinFailure = "WARNING: remote version check failed: cluster 'posts', failed to fetch donor user from any node"
	shutdown    = "shutdown complete"
)

// loggedAfter returns lines whose time is relative to the beginning of the history uuidB.
func loggedAfter(delay time.Duration, lines ...string) (text string) {
	id, _ := galera.ParseUUID(uuidB)
	created, _ := id.Time()
	for _, line := range lines {
		text += created.UTC().Add(delay).Format("[Mon Jan _2 15:04:05.000 2006] [7] ") + line + "\n"
	}
	return text
}

func startWithReplay(delay time.Duration, from, to int) string {
	return loggedAfter(delay, startLine, "binlog: replaying log /"+firstBinlog,
		fmt.Sprintf("binlog: table t1: recovered from tid %d to tid %d", from, to))
}

// afterPowerCut is a node that has stayed in the earlier history.
func afterPowerCut(number, tid int) fstest.MapFS {
	return posts(number, tid, func(n *node) {
		n.clusters[0].memory, n.clusters[0].members = 0, []int{1, 2, 3}
		n.tables["t1"] = table{tid: tid, flushed: 10}
	})
}

// stoppedInNewHistory is a node whose history began at TID 20.
func stoppedInNewHistory(number, writes int) fstest.MapFS {
	files := posts(number, 0, func(n *node) {
		n.clusters[0] = cluster{name: "posts", uuid: uuidB, seqno: writes, tables: []string{"t1"}}
		n.tables["t1"] = table{tid: 20 + writes}
	})
	meta := files[data+"/t1/t1.meta"]
	meta.Data = bytes.Replace(meta.Data, []byte("T00:16"), fmt.Appendf(nil, "T01:0%d", number), 1)
	return files
}

// withStaleBinlog adds the binlog of the earlier history, up to TID 40.
func withStaleBinlog(files fstest.MapFS) fstest.MapFS {
	for name, f := range afterPowerCut(3, 40) {
		if strings.Contains(name, "/binlog/") {
			files[name] = f
		}
	}
	return files
}

func copiesTables(p analyze.Plan, node string) bool {
	return slices.ContainsFunc(p.Commands, func(c analyze.Command) bool {
		return strings.Contains(c.Node, node) && strings.Contains(c.Run, "cp -") && strings.Contains(c.Run, "/t1")
	})
}

func TestCountersOfTwoHistoriesChooseNoSide(t *testing.T) {
	for name, c := range map[string]struct{ oldTID, writes int }{
		"the stale binlog is level with the closed node": {40, 5},
		"it is ahead of it":                {35, 5},
		"it is behind it":                  {45, 5},
		"the new tables are level with it": {25, 5},
		"they have passed it":              {25, 10},
	} {
		t.Run(name, func(t *testing.T) {
			joiner := withStaleBinlog(stoppedInNewHistory(3, c.writes))
			got := one(t, three(afterPowerCut(1, c.oldTID), stoppedInNewHistory(2, c.writes), joiner))
			require.False(t, got.Verdict.Decided, got.Verdict.Reason)
			assert.False(t, hasFinding(got, "LWM049"), "no table is incomplete")

			require.Len(t, got.Plans, 2)
			for _, p := range got.Plans {
				assert.NotEmpty(t, p.Loses, p.ID)
				assert.Equal(t, p.Base != "n1", copiesTables(p, "n1"), p.ID)
				assert.Equal(t, p.Base == "n1", copiesTables(p, "n2"), p.ID)
			}
		})
	}
}

func TestNoPlanReplaysAStaleBinlog(t *testing.T) {
	joiner := func() fstest.MapFS { return withStaleBinlog(stoppedInNewHistory(3, 5)) }
	logged := joiner()
	logged[serverLog] = file(startWithReplay(time.Second, 10, 40))

	// It crashed with transactions of the new history in a second binlog.
	crashed := joiner()
	crashed[data+"/grastate.dat"].Data = bytes.Replace(crashed[data+"/grastate.dat"].Data, []byte("   5"), []byte("   -1"), 1)
	crashed[data+"/t1/t1.meta"] = stoppedInNewHistory(3, 0)[data+"/t1/t1.meta"]
	crashed[data+"/binlog/binlog.0001"] = file(string(logOf("t1", table{tid: 25, flushed: 20, content: func(int) string { return "new" }})))
	crashed[data+"/binlog/binlog.meta"] = file("SPLI\x10\x00\x00\x00\x04\x02\x00\x01")

	for witness, hosts := range map[string]map[string]fstest.MapFS{
		"the closed node": {"n1": afterPowerCut(1, 40), "n3": joiner()},
		"its donor":       {"n2": stoppedInNewHistory(2, 5), "n3": joiner()},
		"its log":         {"n3": logged},
		"its next binlog": {"n3": crashed},
	} {
		t.Run(witness, func(t *testing.T) {
			got := run(t, hosts, analyze.Options{Choose: "n3"})[0]
			assert.True(t, hasFinding(got, "LWM052"))
			assert.True(t, slices.ContainsFunc(got.Plans, func(p analyze.Plan) bool { return p.Base == "n3" }))

			for _, p := range got.Plans {
				written := analyzetest.CarryOut(t, p, analyzetest.Memory(hosts))["n3"]
				assert.NotContains(t, written, firstBinlog, p.ID)
				assert.EqualValues(t, 25, firstTable(t, one(t, map[string]fstest.MapFS{"n3": written}), "n3").TID, p.ID)
				assert.True(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool {
					return strings.Contains(c.Run, "binlog.0000"+analyze.Aside)
				}), p.ID)
			}
		})
	}
}

func TestBinlogMayUndoAnSSTThatNoWriteHasFollowed(t *testing.T) {
	got := one(t, three(stoppedInNewHistory(1, 0), stoppedInNewHistory(2, 0), withStaleBinlog(stoppedInNewHistory(3, 0))))
	assert.Equal(t, "n3", got.Plans[0].Base)
	assert.EqualValues(t, 40, firstTable(t, got, "n3").TID)
}

func TestContainedNodeOfAnotherHistoryIsCopiedFirst(t *testing.T) {
	got := one(t, realTables(t, "equal-nodes-after-a-boot"))
	require.True(t, got.Verdict.Decided)
	for _, name := range []string{"/a", "/binlog.0000"} {
		assert.True(t, slices.ContainsFunc(got.Plans[0].Commands, func(c analyze.Command) bool {
			return c.Node == "node3" && strings.Contains(c.Run, name+analyze.Aside)
		}), name)
	}
}

func TestRestartsDoNotEraseTheDoubtAfterAPowerCut(t *testing.T) {
	for _, zone := range []time.Duration{0, 330 * time.Minute, -8 * time.Hour} {
		for restarts, isDoubted := range map[int]bool{0: true, 1: true, 3: true, 9: false} { // one a day
			hosts := map[string]fstest.MapFS{}
			for i, log := range []string{
				startWithReplay(zone-5*time.Second, 10, 20) + loggedAfter(zone-4*time.Second, joinFailure) + loggedAfter(zone+time.Minute, shutdown, startLine),
				startWithReplay(zone-time.Second, 10, 20),
				startWithReplay(zone+3*time.Second, 10, 20),
			} {
				for day := range restarts {
					log += loggedAfter(zone+time.Duration(day+1)*24*time.Hour, shutdown, startLine)
				}
				files := stoppedInNewHistory(i+1, 5)
				files[serverLog] = file(loggedAfter(zone-50*time.Minute, startLine) + log)
				hosts[fmt.Sprint("n", i+1)] = files
			}

			got := one(t, hosts)
			hasRisk := slices.ContainsFunc(got.Plans[0].Basis, func(p analyze.Premise) bool { return p.Risk != "" })
			assert.Equal(t, isDoubted, hasRisk, "%d restarts in zone %s", restarts, zone)
			assert.False(t, hasFinding(got, "LWM063"))
		}
	}
}

func TestOverwriteIsFoundWithoutTheRequestForAnSST(t *testing.T) {
	stopped := loggedAfter(-time.Hour, startLine, shutdown)
	joins := loggedAfter(time.Minute, startLine)
	for name, c := range map[string]struct {
		log       string
		isDoubted bool
	}{
		"its position moved back":              {stopped + joins + loggedAfter(time.Minute, "WARNING: moving position backwards: 36 -> 0"), true},
		"from that of the founder":             {stopped + joins + loggedAfter(time.Minute, "WARNING: moving position backwards: 21 -> 0"), false},
		"the new history had passed its seqno": {stopped + joins, true},
		"it had replayed more":                 {stopped + startWithReplay(time.Minute, 10, 23), true},
		"it had replayed less":                 {stopped + startWithReplay(time.Minute, 10, 18), false},
		"it is a new node":                     {joins, false},
	} {
		t.Run(name, func(t *testing.T) {
			founder := restartedAs(1, uuidB, stopped+loggedAfter(-time.Second, startLine))
			assert.Equal(t, c.isDoubted, hasFinding(one(t, three(founder, restartedAs(2, uuidB, ""), restartedAs(3, uuidB, c.log))), "LWM063"))
		})
	}
}

func TestTruncatedConfigIsNoSplitBrain(t *testing.T) {
	const config = data + "/manticore.json"
	for length := range stoppedAt(1, 2, 36, 35)[config].Data {
		damaged := stoppedAt(1, 2, 36, 35)
		damaged[config].Data = damaged[config].Data[:length]
		got := one(t, three(damaged, stoppedAt(2, 2, 31, 30), stoppedAt(3, 2, 21, 20)))
		assert.False(t, hasFinding(got, "LWM029"), "%s", damaged[config].Data)
	}
}
