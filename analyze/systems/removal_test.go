package systems_test

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"io/fs"
	"maps"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	removalSeed  = flag.Uint64("removal-seed", 1, "seed of TestOneFileLess")
	removalFiles = flag.Int("removal-files", 8, "files per case in TestOneFileLess")
)

// TestOneFileLess deletes one file of a cluster, or makes it unreadable. The answer may
// become less confident, but an older node never wins under "Nothing is lost".
func TestOneFileLess(t *testing.T) {
	fixtures.FullTier(t)
	count := *removalFiles
	for _, family := range []string{"cowsql", "galera", "manticore", "wesql"} {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 3) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				nodes, truth := analyzetest.Case(t, family, name)
				before := answersWithout(t, nodes, &removal{})
				for _, r := range drawFiles(t, nodes, rand.New(rand.NewPCG(*removalSeed, uint64(len(name)))), count) {
					assertNoOlderWinner(t, truth, before, answersWithout(t, nodes, r), r)
					r.unreadable = true
					assertSameOrWithdrawn(t, before, answersWithout(t, nodes, r), r)
				}
			})
		}
	}
}

// TestForkWithLessEvidence: no node's state file, cache or log is the only witness of a split brain.
func TestForkWithLessEvidence(t *testing.T) {
	fixtures.FullTier(t)
	for _, name := range fixtures.Sample([]string{"split-brain-isolated-pc-bootstrap", "split-brain-two-bootstraps-same-uuid"}, 1) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes, _ := analyzetest.Case(t, "galera", name)
			for node := range nodes {
				for _, file := range []string{"galera.cache", "gvwstate.dat", "grastate.dat", "error.log"} {
					for _, c := range answersWithout(t, nodes, &removal{node: node, file: file}) {
						assert.False(t, losesNothing(&c), "without %s of %s: %s", file, node, c.Answer.Headline)
					}
				}
			}
		})
	}
}

// A removal is one file that is deleted or unreadable.
type removal struct {
	node, file string
	unreadable bool
	denied     atomic.Bool // the analysis tried to open it
}

var digits = regexp.MustCompile(`[0-9]+`)

// drawFiles draws files from groups with similar names, so that the many system tables
// and segments do not crowd out the few files that decide.
func drawFiles(t *testing.T, nodes analyzetest.Nodes, random *rand.Rand, count int) (drawn []*removal) {
	groups := map[string][]*removal{}
	for _, node := range slices.Sorted(maps.Keys(nodes)) {
		require.NoError(t, fs.WalkDir(nodes[node], ".", func(name string, e fs.DirEntry, err error) error {
			if err != nil || !e.Type().IsRegular() {
				return err
			}
			kind := digits.ReplaceAllString(name, "0")
			if dir := path.Base(path.Dir(name)); slices.Contains([]string{"mysql", "sys", "performance_schema"}, dir) && path.Dir(name) != "var/lib/mysql" {
				kind = dir
			}
			groups[node+"/"+kind] = append(groups[node+"/"+kind], &removal{node: node, file: name})
			return nil
		}))
	}
	for _, kind := range slices.Sorted(maps.Keys(groups)) {
		drawn = append(drawn, groups[kind][random.IntN(len(groups[kind]))])
	}
	random.Shuffle(len(drawn), func(i, j int) { drawn[i], drawn[j] = drawn[j], drawn[i] })
	return drawn[:min(count, len(drawn))]
}

func answersWithout(t *testing.T, nodes analyzetest.Nodes, r *removal) []analyze.Cluster {
	var sources []analyze.Source
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		source := analyzetest.Source{Node: name, Dir: nodes[name]}
		if name == r.node {
			source.Dir = removalFS{source.Dir, r}
			sources = append(sources, removalSource{source, r})
		} else {
			sources = append(sources, source)
		}
	}
	result, err := pipeline.Run(t.Context(), sources, systems.All(), analyze.Options{})
	require.NoError(t, err)
	for i := range result.Clusters {
		c := &result.Clusters[i]
		c.Answer = answer.Answer(c, nil, "", false)
	}
	analyzetest.AssertNoVeto(t, result.Clusters, analyze.Options{})
	if !analyzetest.AssertProofs(t, result.Clusters) {
		t.Logf("that is without %s of %s", r.file, r.node)
	}
	return result.Clusters
}

func losesNothing(c *analyze.Cluster) bool {
	return c.Answer.Loses.Known && c.Answer.Loses.Entries == 0
}

// assertNoOlderWinner allows a new winner only if it has, or receives, the same data as the old one.
func assertNoOlderWinner(t *testing.T, truth []byte, before, after []analyze.Cluster, r *removal) {
	for _, c := range after {
		if !losesNothing(&c) {
			continue
		}
		winner := c.Plans[0].Base
		for _, old := range before {
			n := lists.First(old.Nodes, func(n *analyze.Node) bool { return n.Name == winner })
			if n == nil || old.Name != c.Name || len(old.Plans) > 0 && old.Plans[0].Base == winner && old.Verdict.Decided {
				continue
			}
			// These runs read no rows, so a node that has missed only membership changes has the "same position".
			// The label is our own claim: the real server has to agree.
			isCalledEqual := strings.HasPrefix(n.Lacks, "same data") || strings.HasPrefix(n.Lacks, "same position")
			lacksNoWrite := isCalledEqual && hasNewestRowCounts(t, truth, winner)
			equal := slices.Contains(old.Verdict.MostRecent, winner) || lacksNoWrite || receivesNewestData(&c.Plans[0], &old) ||
				replaysNewestData(&c.Plans[0], &old)
			assert.True(t, equal, "without %s of %s nothing is lost with %s; before: %v, %s", r.file, r.node, winner, old.Verdict.MostRecent, old.Answer.Headline)
		}
	}
}

// hasNewestRowCounts reports whether a real server counted the same rows on a Galera node as on the most recent one.
func hasNewestRowCounts(t *testing.T, truth []byte, node string) bool {
	var measured struct {
		MostRecent []string `json:"most_recent"`
		Nodes      map[string]struct {
			Started struct{ Rows map[string]any } `json:"bootstrap_forced"`
		}
	}
	require.NoError(t, json.Unmarshal(truth, &measured))

	rows := measured.Nodes[node].Started.Rows
	return len(rows) > 0 && slices.ContainsFunc(measured.MostRecent, func(newest string) bool {
		return assert.ObjectsAreEqual(measured.Nodes[newest].Started.Rows, rows)
	})
}

func receivesNewestData(p *analyze.Plan, old *analyze.Cluster) bool {
	best := lists.First(old.Nodes, func(n *analyze.Node) bool { return n.Name == old.Verdict.Recommended })
	return best != nil && slices.ContainsFunc(p.Promise, func(x analyze.Promise) bool { return x.Node == p.Base && x.Index >= best.Position.Index })
}

func assertSameOrWithdrawn(t *testing.T, before, after []analyze.Cluster, r *removal) {
	for i, c := range after {
		switch {
		case c.Unread != nil:
			assert.Empty(t, c.Plans)
			assert.False(t, c.Verdict.Decided)
			assert.Equal(t, analyze.Wait, c.Answer.Kind)
		case r.denied.Load():
			assert.False(t, slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == r.node }), "%s of %s is unreadable", r.file, r.node)
		default:
			assert.Equal(t, before[i].Answer, c.Answer, "%s of %s is never opened", r.file, r.node)
		}
	}
}

type removalFS struct {
	dir fs.FS
	*removal
}

func (f removalFS) Open(name string) (fs.File, error) {
	switch {
	case name != f.file:
		return f.dir.Open(name)
	case f.unreadable:
		f.denied.Store(true)
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrPermission}
	}
	return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
}

func (f removalFS) Stat(name string) (fs.FileInfo, error) {
	if name == f.file && !f.unreadable {
		return nil, &fs.PathError{Op: "stat", Path: name, Err: fs.ErrNotExist}
	}
	return fs.Stat(f.dir, name)
}

func (f removalFS) ReadDir(dir string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(f.dir, dir)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return !f.unreadable && path.Join(dir, e.Name()) == f.file }), err
}

// A removalSource reports an unreadable file and continues, as the program's inputs do.
type removalSource struct {
	analyzetest.Source
	*removal
}

func (s removalSource) Unread() []string {
	if s.denied.Load() {
		return []string{s.file}
	}
	return nil
}

func (s removalSource) Sweep(ctx context.Context, take func(string) analyze.Take) error {
	return s.Source.Sweep(ctx, func(name string) analyze.Take {
		consume := take(name)
		if name != s.file || consume == nil {
			return consume
		}
		if _, err := s.Dir.Open(name); errors.Is(err, fs.ErrPermission) {
			return nil
		}
		return consume
	})
}

// replaysNewestData reports whether a plan rolls forward to the position of a node that was the most advanced.
func replaysNewestData(p *analyze.Plan, old *analyze.Cluster) bool {
	return p.Replay != nil && slices.ContainsFunc(old.Nodes, func(n *analyze.Node) bool {
		return n.Name == p.Replay.Node && slices.Contains(old.Verdict.MostRecent, n.Name) && p.Replay.Last >= n.Position.Index
	})
}
