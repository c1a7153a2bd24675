package manticore_test

import (
	"bytes"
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

// standalone is a killed server without a cluster, with all its transactions in the binlog.
func standalone(tid int) fstest.MapFS {
	return node{number: 1, killed: true, tables: map[string]table{"t1": {tid: tid}}}.files()
}

func TestAServerWithoutAClusterIsRepaired(t *testing.T) {
	for name, c := range map[string]struct {
		damage     func(fstest.MapFS)
		kind       analyze.AnswerKind
		isLossless bool
	}{
		"healthy":                      {func(fstest.MapFS) {}, analyze.Begin, true},
		"torn binlog":                  {func(m fstest.MapFS) { m[firstLog].Data = m[firstLog].Data[:len(m[firstLog].Data)-3] }, analyze.Repair, false},
		"missing binlog":               {func(m fstest.MapFS) { delete(m, firstLog) }, analyze.Repair, false},
		"damaged binlog.meta":          {func(m fstest.MapFS) { clear(m[data+"/binlog/binlog.meta"].Data) }, analyze.Repair, true},
		"missing binlog.meta":          {func(m fstest.MapFS) { delete(m, data+"/binlog/binlog.meta") }, analyze.Repair, true},
		"empty table list":             {func(m fstest.MapFS) { m[data+"/manticore.json"].Data = nil }, analyze.Repair, true},
		"zeroed table list":            {func(m fstest.MapFS) { clear(m[data+"/manticore.json"].Data) }, analyze.Repair, true},
		"missing table list":           {func(m fstest.MapFS) { delete(m, data+"/manticore.json") }, analyze.Repair, true},
		"started without a table list": {func(m fstest.MapFS) { m[data+"/manticore.json"].Data = []byte(`{"clusters":{},"indexes":{}}`) }, analyze.Repair, true},
		"interrupted save": {func(m fstest.MapFS) {
			m[data+"/manticore.json.new"] = m[data+"/manticore.json"]
			m[data+"/manticore.json"] = &fstest.MapFile{}
		}, analyze.Edit, true},
	} {
		t.Run(name, func(t *testing.T) {
			files := standalone(30)
			c.damage(files)
			in := map[string]fstest.MapFS{"n1": files}
			cluster := one(t, in)
			require.Len(t, cluster.Plans, 1)
			p := cluster.Plans[0]
			assert.Equal(t, c.kind, p.Kind, p.Title)
			assert.Equal(t, c.isLossless, len(p.Loses) == 0 && p.Unproven == "", "%v %s", p.Loses, p.Unproven)

			after := one(t, analyzetest.CarryOut(t, p, analyzetest.Memory(in)))
			assert.Equal(t, analyze.Clean, after.Nodes[0].Start.Outcome)
			assert.Equal(t, analyze.Begin, after.Plans[0].Kind)
		})
	}
}

func TestARunningServerWithoutAClusterIsLeftAlone(t *testing.T) {
	files := standalone(30)
	files[firstLog].Data = files[firstLog].Data[:len(files[firstLog].Data)-3] // it was being written
	c := run(t, map[string]fstest.MapFS{"n1": files}, analyze.Options{Running: []string{"n1"}})[0]
	assert.False(t, hasFinding(c, "LWM010"))
	assert.Empty(t, c.Plans[0].Commands)
}

func TestAServerWithoutItsClusterEntryIsNotStarted(t *testing.T) {
	files := posts(1, 30, func(n *node) { clean(n); n.clusters[0].gone = true })
	c := one(t, map[string]fstest.MapFS{"n1": files})
	require.NotEmpty(t, c.Plans)
	assert.Equal(t, "find-cluster", c.Plans[0].ID)
	assert.Empty(t, c.Plans[0].Commands)
}

// sed edits lines, so it cannot replace a list that a formatter has spread over several.
func TestAReformattedNodeListIsInstalled(t *testing.T) {
	hosts := three(posts(1, 30, clean), posts(2, 31, clean), posts(3, 12, clean))
	var indented bytes.Buffer
	require.NoError(t, json.Indent(&indented, hosts["n1"][data+"/manticore.json"].Data, "", "  "))
	hosts["n1"][data+"/manticore.json"].Data = indented.Bytes()
	commands := one(t, hosts).Plans[0].Commands
	for node, isInstalled := range map[string]bool{"n1": true, "n3": false} {
		assert.Equal(t, isInstalled, slices.ContainsFunc(commands, func(c analyze.Command) bool {
			return c.On(node) && strings.HasSuffix(c.Spec.Object.Takes, "manticore.json")
		}), node)
	}
}

func TestAStartAfterACrashDoesNotEraseTheCrash(t *testing.T) {
	const at = "[Tue Dec 29 14:11:46.693 2026] [52] "
	const replay = at + "binlog: replaying log /var/lib/manticore/binlog/binlog.0000\n"
	const gap = at + "WARNING: binlog: update: unexpected tid (table=t1, indextid=13, logtid=22, pos=29)\n"
	for lines, want := range map[string]struct{ hasCondition, isUnknown bool }{"": {}, replay: {true, false}, replay + gap: {true, true}} {
		files := standalone(30)
		files["etc/manticoresearch/manticore.conf"] = file("searchd {\ndata_dir = /var/lib/manticore\nlog = /var/log/manticore/searchd.log\n}\n")
		files["var/log/manticore/searchd.log"] = file(at + "starting daemon version '29.2.2' ...\n" + lines + at + "accepting connections\n")
		p := run(t, map[string]fstest.MapFS{"n1": files}, analyze.Options{Running: []string{"n1"}})[0].Plans[0]
		assert.Equal(t, want.hasCondition, p.Provided != "", lines)
		assert.Equal(t, want.isUnknown, p.Unproven != "", lines)
	}
}
