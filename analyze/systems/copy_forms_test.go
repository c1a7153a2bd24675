package systems_test

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestFormsOfCopies: the file times that cp -r leaves name no other winner, and without the only newest node, the
// answer is no plain "Nothing is lost".
func TestFormsOfCopies(t *testing.T) {
	fixtures.FullTier(t)
	for _, family := range []string{"cowsql", "galera", "manticore", "wesql"} {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 3) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				c := fixtures.Open(t, family, name)
				nodes := analyzetest.Nodes{}
				for _, n := range c.Nodes {
					nodes[n.Name] = os.DirFS(n.Path)
				}
				whole := gistsOf(t, nodes, nil)
				if len(whole) != 1 || len(whole[0].MostRecent) == 0 {
					return
				}
				newest := whole[0].MostRecent

				if len(newest) == 1 && len(nodes) > 1 {
					others := maps.Clone(nodes)
					delete(others, newest[0])
					for _, g := range gistsOf(t, others, nil) {
						assert.False(t, g.LosesNothing, "without %s", newest[0])
					}
				}

				setTimes(t, c.Dir, time.Now())
				for _, g := range gistsOf(t, nodes, nil) {
					isSame := slices.ContainsFunc(g.MostRecent, func(node string) bool { return slices.Contains(newest, node) })
					assert.True(t, isSame || len(g.MostRecent) == 0, "with new times: %v instead of %v", g.MostRecent, newest)
				}
			})
		}
	}
}

func setTimes(t *testing.T, dir string, to time.Time) {
	require.NoError(t, filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		return os.Chtimes(name, to, to)
	}))
}
