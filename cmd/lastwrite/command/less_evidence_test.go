package command

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

var (
	evidenceSeed  = flag.Uint64("evidence-seed", 1, "seed of TestLessEvidence")
	evidenceDraws = flag.Int("evidence-draws", 0, "draws of each kind per case in TestLessEvidence; 0 for the tier's default")
)

var (
	// witnessFiles are the files that tell of a node's history. Others are drawn less often.
	witnessFiles = regexp.MustCompile(`^(grastate\.dat|gvwstate\.dat|manticore\.json|metadata\d|.*\.yaml|snapshot-.*|.*\.(meta|ram|index|cnf))$`)
	// logFiles are the caches and logs, whose end can be missing.
	logFiles   = regexp.MustCompile(`^(galera\.cache|ib_logfile0|open-\d+|\d+-\d+|.*\.log|.*\.err|.*bin(log)?\.\d+)$`)
	stateFiles = regexp.MustCompile(`^(grastate\.dat|info\.yaml|metadata1|.*bin(log)?\.index)$`)
)

// A reduction takes evidence from one node. It returns what it took and the node's new path, or "" if the node has nothing of the kind.
// Its test undoes the change when it ends.
type reduction func(t *testing.T, node string, random *rand.Rand) (what, path string)

// TestLessEvidence: where all files show a loss or a fork, fewer files never give a good verdict without a condition.
func TestLessEvidence(t *testing.T) {
	fixtures.FullTier(t)
	for _, family := range bundledFamilies {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 3) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				assertStaysCautious(t, fixtures.Open(t, family, name), rand.New(rand.NewPCG(*evidenceSeed, uint64(len(name)))))
			})
		}
	}
}

func assertStaysCautious(t *testing.T, c *fixtures.Case, random *rand.Rand) {
	all := nodeArguments(c)
	before := analyseTest(t, all).Document.Clusters
	if len(before) != 1 || !showsLossOrFork(before[0].Answer) {
		return
	}
	draws := *evidenceDraws
	if draws == 0 {
		draws = fixtures.ByTier(1, 2)
	}
	for range draws {
		for _, reduce := range []reduction{withoutWitness, withoutAnyFile, withoutEndOfLog, onlyStateFile, onlyStrictBundle} {
			t.Run("", func(t *testing.T) {
				args := slices.Clone(all)
				i := random.IntN(len(args))
				what, path := reduce(t, args[i].Path, random)
				if what == "" {
					return
				}
				args[i].Path = path
				a, err := invocation.Analyse(t.Context(), testEnv(t), args, &invocation.InputOptions{Quiet: true, LiveOK: true})
				if err != nil { // a refusal is no good verdict
					return
				}
				defer a.Close()
				if isRaftLogLeftOut(before[0], a.Document) {
					return
				}
				assert.False(t, isGoodVerdict(a.Document), "%s: %s; with all files: %s (%s)",
					c.Nodes[i].Name, what, before[0].Answer.Headline, before[0].Answer.Loses.Text)
			})
		}
	}
}

func showsLossOrFork(a analyze.Answer) bool { return a.Kind == analyze.Choose || a.Loses.Entries > 0 }

// isRaftLogLeftOut reports the case of docs/recovery/cowsql.md that no file can reveal: the whole log of one side of a fork is absent.
func isRaftLogLeftOut(before analyze.Cluster, d *report.Document) bool {
	withEntries := func(c analyze.Cluster) (count int) {
		for _, n := range c.Nodes {
			if n.Position.Index > 0 {
				count++
			}
		}
		return count
	}
	isRaftFork := before.System == "cowsql" && before.Answer.Kind == analyze.Choose
	return isRaftFork && len(d.Clusters) == 1 && withEntries(d.Clusters[0]) < withEntries(before)
}

func isGoodVerdict(d *report.Document) bool {
	return len(d.Clusters) == 1 && d.Clusters[0].Answer.Loses.Known && d.Clusters[0].Answer.Loses.Entries == 0
}

// drawFile returns one of the node's files whose name matches, "" if there is none.
func drawFile(t *testing.T, node string, random *rand.Rand, patterns ...*regexp.Regexp) string {
	var files []string
	require.NoError(t, filepath.WalkDir(node, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			files = append(files, path)
		}
		return err
	}))
	files = lists.Where(files, func(path string) bool {
		return len(patterns) == 0 || slices.ContainsFunc(patterns, func(p *regexp.Regexp) bool { return p.MatchString(filepath.Base(path)) })
	})
	if len(files) == 0 {
		return ""
	}
	return files[random.IntN(len(files))]
}

// takeFile removes a file until the test ends, and returns its content.
func takeFile(t *testing.T, file string) []byte {
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	aside := filepath.Join(t.TempDir(), "taken")
	require.NoError(t, os.Rename(file, aside))
	t.Cleanup(func() { require.NoError(t, os.Rename(aside, file)) })
	return content
}

func withoutFile(t *testing.T, node, file string) (what, path string) {
	if file == "" {
		return "", node
	}
	takeFile(t, file)
	return "without " + file[len(node)+1:], node
}

func withoutWitness(t *testing.T, node string, random *rand.Rand) (what, path string) {
	return withoutFile(t, node, drawFile(t, node, random, witnessFiles, logFiles))
}

func withoutAnyFile(t *testing.T, node string, random *rand.Rand) (what, path string) {
	return withoutFile(t, node, drawFile(t, node, random))
}

// withoutEndOfLog leaves zeros, as a power cut does in a preallocated file, or truncates the file.
func withoutEndOfLog(t *testing.T, node string, random *rand.Rand) (what, path string) {
	file := drawFile(t, node, random, logFiles)
	if file == "" {
		return "", node
	}
	content := takeFile(t, file)
	used := len(bytes.TrimRight(content, "\x00"))
	kept := random.IntN(used + 1)
	what = fmt.Sprintf("%s truncated after %d of %d bytes", file[len(node)+1:], kept, used)
	if random.IntN(2) == 0 {
		what = fmt.Sprintf("%s zeroed after %d of %d bytes", file[len(node)+1:], kept, used)
		clear(content[kept:])
	} else {
		content = content[:kept]
	}
	require.NoError(t, os.WriteFile(file, content, 0o600))
	return what, node
}

func onlyStateFile(t *testing.T, node string, random *rand.Rand) (what, path string) {
	file := drawFile(t, node, random, stateFiles)
	if file == "" {
		return "", node
	}
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	path = filepath.Join(t.TempDir(), filepath.Base(node))
	require.NoError(t, os.Mkdir(path, 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(path, filepath.Base(file)), content, 0o600))
	return "only " + filepath.Base(file), path
}

func onlyStrictBundle(t *testing.T, node string, _ *rand.Rand) (what, path string) {
	_, path = writeBundle(t, &fixtures.Case{Nodes: []fixtures.Node{{Path: node}}}, report.RedactStrict)
	return "only its strict bundle", path
}
