package systems_test

import (
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
)

// copyCases have a node that is ahead and one that is behind. data is their data directory.
var copyCases = []struct{ family, name, ahead, behind, data string }{
	{"galera", "clean-stop-one-by-one", "node3", "node1", ""},
	{"manticore", "clean-stop-staggered", "n2", "n3", "var/lib/manticore/"},
	{"cowsql", "kill9-under-load", "n1", "n2", ""},
	{"wesql-synthetic", "three-node-leader-crash", "node2", "node3", ""},
}

func judgeCopies(t *testing.T, in map[string]fstest.MapFS) analyze.Cluster {
	t.Helper()
	clusters := analyzetest.Memory(in).Run(t, systems.All(), analyze.Options{})
	require.Len(t, clusters, 1)
	return clusters[0]
}

func reports(c analyze.Cluster, id string) bool {
	return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == id })
}

// copiedTo returns the files below from as a copy into to has them at a time.
func copiedTo(files fstest.MapFS, from, to string, at time.Time) fstest.MapFS {
	out := fstest.MapFS{}
	for name, f := range files {
		if rest, ok := strings.CutPrefix(name, from); ok {
			out[path.Join(to, rest)] = &fstest.MapFile{Data: f.Data, Mode: f.Mode, ModTime: at}
		}
	}
	return out
}

func TestOneHostCopiedTwiceIsNoProof(t *testing.T) {
	for _, tt := range copyCases {
		t.Run(tt.family, func(t *testing.T) {
			nodes, _ := analyzetest.Case(t, tt.family, tt.name)
			in := nodes.Load(t)
			assert.False(t, reports(judgeCopies(t, in), "LWX018"))

			in[tt.ahead] = in[tt.behind]
			for _, p := range judgeCopies(t, in).Plans {
				assert.NotEmpty(t, p.StatedLosses(), p.ID)
			}
		})
	}
}

func TestACopyInsideAnOlderOneIsNoticed(t *testing.T) {
	now := time.Date(2026, 3, 14, 0, 0, 0, 0, time.UTC)
	earlier := now.AddDate(0, -1, 0)
	for _, tt := range copyCases {
		t.Run(tt.family, func(t *testing.T) {
			nodes, _ := analyzetest.Case(t, tt.family, tt.name)
			in := nodes.Load(t)
			judgeNested := func(outer string, outerTime time.Time, inner, dir string, innerTime time.Time) analyze.Cluster {
				files := copiedTo(in[outer], tt.data, ".", outerTime)
				maps.Copy(files, copiedTo(in[inner], tt.data, dir, innerTime))
				return judgeCopies(t, map[string]fstest.MapFS{"host": files})
			}

			for _, outerTime := range []time.Time{earlier, now} {
				c := judgeNested(tt.behind, outerTime, tt.ahead, "data", now)
				assert.True(t, reports(c, "LWX019"))
				assert.False(t, c.Verdict.Decided)
				require.Len(t, c.Plans, 1)
				assert.Empty(t, c.Plans[0].Commands)
			}

			assert.False(t, reports(judgeNested(tt.ahead, now, tt.behind, "data", earlier), "LWX019"), "an earlier state")
			for _, dir := range []string{".sst", ".before-recovery", "backup-march"} {
				assert.False(t, reports(judgeNested(tt.behind, now, tt.ahead, dir, now), "LWX019"), dir)
			}
		})
	}
}
