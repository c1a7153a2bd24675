package systems_test

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
)

// withFile is a directory with one more or one other file at its top.
type withFile struct {
	fs.FS
	extra fstest.MapFS
}

func (f withFile) Open(name string) (fs.File, error) {
	if f.extra[name] != nil {
		return f.extra.Open(name)
	}
	return f.FS.Open(name)
}

func (f withFile) ReadDir(dir string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(f.FS, dir)
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return f.extra[path.Join(dir, e.Name())] != nil })
	extra, _ := f.extra.ReadDir(dir)
	return slices.SortedFunc(slices.Values(append(entries, extra...)), func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) }), err
}

// answerWithLogs answers for three crashed Galera nodes. logs maps NODE/FILE to a log of the fixtures, or to "" to leave the node out.
func answerWithLogs(t *testing.T, logs map[string]string, o analyze.Options) analyze.Answer {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	for file, log := range logs {
		if node := path.Dir(file); log == "" {
			delete(nodes, node)
		} else {
			nodes[node] = withFile{nodes[node], fstest.MapFS{path.Base(file): {Data: fixtures.Log(t, log)}}}
		}
	}
	clusters := nodes.Run(t, systems.All(), o)
	require.Len(t, clusters, 1)
	return answer.Answer(&clusters[0], nil, "", false)
}

func TestCauseComesFirst(t *testing.T) {
	fixtures.FullTier(t)
	for name, tt := range map[string]struct {
		logs    map[string]string
		running []string
		cause   string // "" for none
	}{
		"own log":                   {logs: map[string]string{"node3/error.log": "dns"}, cause: "no name .* resolved"},
		"timeout, peers were off":   {logs: map[string]string{"node3/error.log": "port-4567-joiner"}},
		"timeout, a peer is up":     {logs: map[string]string{"node3/error.log": "port-4567-joiner"}, running: []string{"node1"}, cause: "4567"},
		"backup for another joiner": {logs: map[string]string{"node3/error.log": "port-4567-joiner", "node1/mariabackup.backup.log": "backup-stray-directory"}},
		"old failure of the donor":  {logs: map[string]string{"node1/mariabackup.backup.log": "backup-stray-directory"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := answerWithLogs(t, tt.logs, analyze.Options{Running: tt.running})
			if tt.cause == "" {
				assert.Empty(t, a.Now[0].Task(), "there is no cause to remove")
				return
			}
			assert.Regexp(t, "^The (last start|SST) .* (because|Observed:) .*"+tt.cause, a.Headline)

			steps := slices.DeleteFunc(slices.Concat(a.Now, a.Then), func(c analyze.Command) bool { return !c.On("node3") })
			first := slices.IndexFunc(steps, func(c analyze.Command) bool { return !c.Check && (c.Work == nil || c.Server() != analyze.Stops) })
			assert.NotEmpty(t, steps[first].Task(), "on its node, only checks and stops precede the removal of the cause")
		})
	}
}

func TestOneNodeCannotJoin(t *testing.T) {
	a := answerWithLogs(t, map[string]string{"node1/": "", "node2/": "", "node3/error.log": "port-4567-joiner"}, analyze.Options{})
	assert.Contains(t, a.Headline, "may still be running")
	assert.Contains(t, a.Now[0].Task(), "Then start node3 normally")
}

// TestNoStopWithoutAsking: the files of a crashed server look like those of a running one.
func TestNoStopWithoutAsking(t *testing.T) {
	fixtures.FullTier(t)
	for family, name := range map[string]string{
		"galera": "all-killed-under-load", "manticore": "all-killed-one-behind", "wesql": "missing-middle-log-file", "cowsql": "incus-layout",
	} {
		t.Run(family, func(t *testing.T) {
			t.Parallel()
			nodes, _ := analyzetest.Case(t, family, name)
			var all []string
			for node := range nodes {
				all = append(all, node)
			}
			for _, running := range [][]string{nil, all} {
				c := nodes.Run(t, systems.All(), analyze.Options{Running: running})[0]
				a := answer.Answer(&c, nil, "", false)
				stop := slices.IndexFunc(a.Now, func(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Stops })
				if stop >= 0 && slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.MayBeUp() }) {
					require.Positive(t, stop)
					assert.Contains(t, a.Now[stop-1].Why, "may still be running")
				}
				if running != nil {
					assert.True(t, stop < 0 || !a.Loses.Known, "a plan that stops running servers cannot prove its loss")
					assert.Regexp(t, "running|is up", a.Headline)
				}
			}
		})
	}
}
