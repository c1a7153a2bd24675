package manticore_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func without(host fstest.MapFS, prefixes ...string) fstest.MapFS {
	for _, prefix := range prefixes {
		maps.DeleteFunc(host, func(name string, _ *fstest.MapFile) bool { return strings.HasPrefix(name, prefix) })
	}
	return host
}

// withEmptyList leaves the default binlog directory as it stays after binlog_path was set.
func withEmptyList(host fstest.MapFS) fstest.MapFS {
	without(host, data+"/binlog/")[data+"/binlog/binlog.meta"] = file("SPLI\x10\x00\x00\x00\x04\x00")
	return host
}

func TestAnEmptyBinlogListMayBeALeftover(t *testing.T) {
	bare := func(number int, change func(*node)) fstest.MapFS {
		return without(posts(number, 30, change), "etc/", "dev/")
	}
	for name, c := range map[string]struct {
		host      func(number int) fstest.MapFS
		isDoubted bool
	}{
		"crashed":            {func(n int) fstest.MapFS { return withEmptyList(bare(n, nil)) }, true},
		"stopped":            {func(n int) fstest.MapFS { return bare(n, clean) }, false},
		"with binlogs":       {func(n int) fstest.MapFS { return bare(n, nil) }, false},
		"with configuration": {func(n int) fstest.MapFS { return withEmptyList(without(posts(n, 30, nil), "dev/")) }, false},
	} {
		p := one(t, three(c.host(1), c.host(2), c.host(3))).Plans[0]
		assert.Equal(t, c.isDoubted, strings.Contains(p.Provided, "binlog_path"), name)
	}
}

// Equal differences between seqno and TIDs prove nothing if the binlogs are missing on all nodes.
func TestNoSeqnoIsWrittenWithoutBinlogs(t *testing.T) {
	host := func(number int) fstest.MapFS { return without(posts(number, 30, nil), data+"/binlog/") }
	p := one(t, three(host(1), host(2), host(3))).Plans[0]
	assert.NotEmpty(t, p.Unproven)
	for _, c := range p.Commands {
		assert.NotRegexp(t, `seqno: +31`, c.Run)
	}
	assert.NotEqual(t, analyze.Begin, p.Kind)
}

func TestAHostThatKeptItsPowerVouchesForItsView(t *testing.T) {
	member := realCache(t, "node1")
	all := []int{1, 2, 3}
	for name, c := range map[string]struct {
		tid, inMemory int   // of the third node
		view          []int // of the others
		isDoubted     bool
	}{
		"it has all that it received": {52, 53, all, false},
		"it has not applied all":      {50, 51, all, true},
		"the others went on":          {52, 53, []int{2, 1}, true},
		"it lost its power too":       {52, 0, all, true},
	} {
		rebooted := cluster{seqno: -1, members: c.view}
		third := member(3, c.tid, cluster{seqno: -1, memory: c.inMemory, members: all})
		got := one(t, three(member(1, 52, rebooted), member(2, 52, rebooted), third))
		assert.Equal(t, c.isDoubted, slices.ContainsFunc(got.Plans[0].Basis, func(p analyze.Premise) bool { return p.Risk != "" }), name)
	}
}
