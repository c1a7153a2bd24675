package galera

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// configured gives a node the option files of a host.
func configured(files map[string]*fstest.MapFile) func(*state.Model) {
	return func(m *state.Model) { m.Layout = ondisk.ReadLayout(fstest.MapFS(files), ".", m.Node.Product) }
}

func TestOptionFilesThatEndAStart(t *testing.T) {
	n := node(t, "n1", 1, members("n1"), writes("w", 20)).state(historyA, 21, true)
	clusters := judged(t, analyze.Options{}, n.with(configured(map[string]*fstest.MapFile{
		"etc/mysql/my.cnf": {Data: []byte("port = 3306\n[mysqld]\nwsrep_on = ON\n"), Mode: 0o644},
	})))
	assert.Equal(t, analyze.Refuses, n.Node.Start.Outcome)
	assert.Equal(t, recovery.BadDefaults, n.Node.Start.Error)
	assert.False(t, n.Node.Start.Joins)
	analyzetest.AssertFound(t, clusters, analyzetest.Want{ID: "LWG045", Node: "n1", File: "etc/mysql/my.cnf", Says: "an option before the first group"})
	assert.True(t, slices.ContainsFunc(clusters[0].Plans[0].Commands, func(c analyze.Command) bool { return c.Run == "my_print_defaults mysqld" && c.Check }), "somebody has to correct it before the start")
}

func TestOptionFilesThatEverybodyMayWrite(t *testing.T) {
	n := node(t, "n1", 1, members("n1"), writes("w", 20)).state(historyA, 21, true)
	clusters := judged(t, analyze.Options{}, n.with(configured(map[string]*fstest.MapFile{
		"etc/mysql/my.cnf": {Data: []byte("[mysqld]\nwsrep_on = ON\n"), Mode: 0o666},
	})))
	assert.Equal(t, analyze.Clean, n.Node.Start.Outcome)
	analyzetest.AssertFound(t, clusters, analyzetest.Want{ID: "LWG045", Node: "n1", File: "etc/mysql/my.cnf", Says: "mode to 0644"})
}

func TestOptionFileLineEnds(t *testing.T) {
	for end, want := range map[string]analyzetest.Want{
		"\r\n": {ID: "LWG044", Node: "n1"},
		"\r":   {ID: "LWG045", Node: "n1", Says: "carriage returns"},
	} {
		history := slices.Concat(members("n1", "n2"), writes("w", 20))
		n := node(t, "n1", 1, history).state(historyA, 21, true)
		clusters := judged(t, analyze.Options{}, node(t, "n2", 1, history), n.with(configured(map[string]*fstest.MapFile{
			"etc/mysql/my.cnf": {Data: []byte("[mysqld]" + end + "wsrep_cluster_address = gcomm://" + end), Mode: 0o644},
		})))
		analyzetest.AssertFound(t, clusters, want)
		commands := clusters[0].Plans[0].Commands
		assert.True(t, slices.ContainsFunc(commands, func(c analyze.Command) bool {
			return c.Run == "my_print_defaults mysqld" || strings.Contains(c.Run, "/etc/mysql")
		}), "%q: no step corrects the file", end)
	}
}
