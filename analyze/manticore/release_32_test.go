package manticore_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
)

func of32(t *testing.T, name string) map[string]fstest.MapFS {
	nodes, _ := analyzetest.Case(t, "cases/manticore", name)
	return nodes.Load(t)
}

func TestRebuiltRegistryHasTheRealNames(t *testing.T) {
	in := of32(t, "documents-deleted-and-imported-again")
	in["n1"][data+"/manticore.json"] = file("")
	c := one(t, in)
	assert.Equal(t, analyze.Refuses, c.Nodes[0].Start.Outcome)
	assert.Contains(t, c.Nodes[0].Start.Error, "file is empty")

	p := c.Plans[0]
	require.Len(t, p.Loses, 1, "the name of one table is a hash")
	assert.Contains(t, p.Loses[0].Text, "only manticore.json had its name")

	var registry struct {
		Indexes map[string]struct{ Path string }
	}
	repaired := analyzetest.CarryOut(t, p, analyzetest.Memory(in))
	require.NoError(t, json.Unmarshal(repaired["n1"][data+"/manticore.json"].Data, &registry))
	assert.Len(t, registry.Indexes, 2)
	assert.Equal(t, "@manticore_u_d186d0b5d0bdd18b", registry.Indexes["цены"].Path)
}

// Without its seqno, nothing shows that the files_seqno of n3 is from an earlier history.
func TestInheritedFilesSeqnoNeverWins(t *testing.T) {
	in := of32(t, "table-recreated-in-a-new-history")
	delete(in["n3"], data+"/galera.cache")
	replaced(t, in["n3"], data+"/grastate.dat", "seqno:   2", "seqno:   -1")
	assert.NotContains(t, one(t, in).Verdict.MostRecent, "n3")
}

// The cache of n1 may have lost its end, so only the views show that it never reached its files_seqno.
func TestNodeThatLeftFirstHasNoOwnImport(t *testing.T) {
	in := of32(t, "inherited-files-seqno-after-a-power-cut")
	assert.Equal(t, []string{"n2", "n3"}, one(t, in).Verdict.MostRecent)

	delete(in["n1"], data+"/gvwstate.dat")
	assert.False(t, one(t, in).Verdict.Decided)
}

func TestPlainStartsOf32StayClosed(t *testing.T) {
	c := one(t, of32(t, "table-recreated-while-a-node-was-down"))
	analyzetest.AssertFound(t, []analyze.Cluster{c}, want{ID: "LWM064", File: data + "/manticore.json"})
	assert.False(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWM046" }), "that is how older releases fail")
}

func TestOldBinlogsNeedTheirRelease(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "manticore", "all-killed-one-behind")
	c := judge(t, nodes, analyze.Options{Server: "32.2.41"})[0]
	require.Len(t, c.Plans, 1)
	assert.Contains(t, c.Plans[0].Title, "Install the release that wrote the binlogs")
	assert.Empty(t, c.Plans[0].Commands)
}

// The SST gives n1 the new table, at a TID below the end of its own binlog of the old one.
func TestJoinerDropsTheLogOfARecreatedTable(t *testing.T) {
	in := of32(t, "table-recreated-while-a-node-was-down")
	p := one(t, in).Plans[0]
	assert.Empty(t, p.Loses)

	repaired := analyzetest.CarryOut(t, p, analyzetest.Memory(in))
	assert.Contains(t, in["n1"], data+"/binlog/binlog.meta")
	assert.NotContains(t, repaired["n1"], data+"/binlog/binlog.meta")
	assert.Contains(t, repaired["n2"], data+"/binlog/binlog.meta")
}

// A stop deletes that log on the host, but a copy of the running server has it.
func TestCopyOfARunningJoinerLacksTheLogOfARecreatedTable(t *testing.T) {
	in := of32(t, "table-recreated-while-a-node-was-down")
	failedStart := "[Mon Jan 11 03:00:00.000 2027] [7] starting daemon version '32.2.41' ...\n" +
		"[Mon Jan 11 03:00:01.000 2027] [7] WARNING: remote version check failed: cluster 'shop', failed to fetch donor user from any node\n"
	log := in["n1"]["var/log/manticore/searchd.log"]
	log.Data = append(log.Data, failedStart...)

	p := run(t, in, analyze.Options{Running: []string{"n1"}})[0].Plans[0]
	assert.NotContains(t, analyzetest.CarryOut(t, p, analyzetest.Memory(in))["n1"], data+"/binlog/binlog.meta")
	assert.False(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, "binlog.meta") }))
}

func TestMissingLibraryIsInstalledBeforeTheBootstrap(t *testing.T) {
	const at = "[Mon Jan 11 03:00:00.000 2027] [7] "
	in := of32(t, "table-recreated-in-a-new-history")
	for _, name := range []string{"n1", "n2"} {
		log := in[name]["var/log/manticore/searchd.log"]
		log.Data = append(log.Data, at+"starting daemon version '32.2.41' ...\n"+
			at+"WARNING: table 'items': prealloc: disk chunk items.0: prealloc failed: columnar library not loaded - NOT SERVING\n"...)
	}

	p := one(t, in).Plans[0]
	assert.Empty(t, p.Loses)
	hasLibrary := map[string]bool{}
	for _, c := range p.Commands {
		for _, node := range c.Nodes() {
			hasLibrary[node] = hasLibrary[node] || strings.Contains(c.Run, "manticore-columnar-lib")
			assert.True(t, !c.LetsServerWrite() || hasLibrary[node] || node == "n3", c.Run)
		}
	}
	assert.True(t, hasLibrary["n1"] && hasLibrary["n2"])
}
