package galera

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
)

// below returns a host whose directories lie where a key says.
func below(dirs map[string]fstest.MapFS) fstest.MapFS {
	out := fstest.MapFS{}
	for dir, files := range dirs {
		for name, f := range files {
			out[dir+"/"+name] = f
		}
	}
	return out
}

// TestMovedAside: people rename a data directory before they try something, and a
// bootstrap then begins with what lies in its place.
func TestMovedAside(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	dirs := nodes.Load(t)
	fresh := fstest.MapFS{"ibdata1": dirs["node1"]["ibdata1"], "ib_logfile0": dirs["node1"]["ib_logfile0"]}
	const unchanged = `grep -qw 'seqno:\s*674' /var/lib/mysql.old/grastate.dat `
	for name, c := range map[string]struct {
		host        map[string]fstest.MapFS
		base        string
		done, never []string // parts of commands for host3
	}{
		"nothing in its place": {map[string]fstest.MapFS{"var/lib/mysql.old": dirs["node3"]}, "host3", []string{unchanged, "mv -nT /var/lib/mysql.old /var/lib/mysql"}, []string{".before-recovery/"}},
		"a new one in its place": {map[string]fstest.MapFS{"var/lib/mysql-bak": dirs["node3"], "var/lib/mysql": fresh}, "host3/mysql-bak",
			[]string{"/var/lib/mysql /var/lib/mysql.before-recovery", "/var/lib/mysql-bak /var/lib/mysql"}, nil},
		"an old copy beside it": {map[string]fstest.MapFS{"var/lib/mysql": dirs["node3"], "var/lib/mysql_2024": dirs["node1"]}, "host3/mysql", nil, []string{"mysql_2024", "mysql.before-recovery"}},
	} {
		t.Run(name, func(t *testing.T) {
			all := map[string]fstest.MapFS{"host2": below(map[string]fstest.MapFS{"var/lib/mysql": dirs["node2"]}), "host3": below(c.host)}
			got := analysed(t, all, analyze.Options{Lost: []string{"node1"}})
			p := got.Plans[0]
			assert.Equal(t, c.base, p.Base)
			starts := 0
			for _, x := range p.Commands {
				assert.NotContains(t, strings.Replace(x.Run, unchanged, "", 1), "mysql.old/", "only the guard of the rename reads there")
				starts += strings.Count(x.Run, "start mariadb") + strings.Count(x.Run, "galera_new_cluster")
			}
			assert.LessOrEqual(t, starts, 3, "the first node, the other one, and the first one again")
			for _, part := range c.done {
				assert.True(t, runs(p, c.base, part), part)
			}
			for _, part := range c.never {
				assert.False(t, runs(p, c.base, part), part)
			}
		})
	}
}
