package command_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

var entrySeed = flag.Uint64("entry-seed", 1, "seed of the folders that the properties of the list of entries draw")

// healthyNodes has a case of each family whose nodes can all be restored.
var healthyNodes = [][2]string{
	{"cowsql", "clean-stop"}, {"galera", "clean-stop-one-by-one"}, {"manticore", "clean-stop-staggered"}, {"wesql", "single-node-default-config-kill9"},
}

// forEachFamily runs a property on the healthy nodes of each family, with its own sequence of draws.
func forEachFamily(t *testing.T, property func(t *testing.T, random *rand.Rand, nodes []fixtures.Node)) {
	rounds := fixtures.ByTier(1, 4) // in a subtest, the call would list the whole package for the second tier
	for i, c := range healthyNodes {
		t.Run(c[0], func(t *testing.T) {
			t.Parallel()
			nodes := lists.Where(fixtures.Open(t, c[0], c[1]).Nodes, func(n fixtures.Node) bool { return n.Name != "objectstore" })
			random := rand.New(rand.NewPCG(*entrySeed, uint64(i)))
			for range rounds {
				property(t, random, nodes)
			}
		})
	}
}

// adopt adds a directory to the folder, as hard links.
func (f folder) adopt(dir, name string) {
	require.NoError(f.t, os.Rename(folder{f.t, dir}.link(f.t).dir, f.path(name)))
}

// drawFolder returns either the members of a cluster, or nightly copies of one node. One more entry may have failed.
func drawFolder(t *testing.T, random *rand.Rand, nodes []fixtures.Node, isNightly bool) (f folder, hasFailure bool) {
	f = folder{t, t.TempDir()}
	names := []string{"db1", "db2", "db3", "db4"}
	if isNightly {
		names = []string{"db-2026-03-12", "db-2026-03-13", "db-2026-03-14"}
		nodes = slices.Repeat([]fixtures.Node{nodes[random.IntN(len(nodes))]}, 2)
	}
	isPacked := random.IntN(3) == 0
	for i, n := range nodes {
		f.adopt(n.Path, names[i])
		if isPacked {
			f.tarball(names[i])
			f.remove(names[i])
		}
	}
	hasFailure = random.IntN(2) == 0
	if failed := names[len(nodes)]; hasFailure && isPacked {
		f.write(failed+".tar.gz", nil)
	} else if hasFailure {
		require.NoError(t, os.Mkdir(f.path(failed), 0o755))
	}
	return f, hasFailure
}

func (f folder) addUnrelated(random *rand.Rand) {
	f.write("README", []byte("The job runs at 02:00.\n"))
	f.write("scripts/run.sh", []byte("#!/bin/sh\n"))
	if random.IntN(2) == 0 {
		f.tarball("scripts")
	}
	for _, pattern := range []string{"*", "*/*", "*/*/*"} {
		names, _ := fs.Glob(os.DirFS(f.dir), pattern)
		for range min(len(names), 3) {
			name := names[random.IntN(len(names))]
			junk := []string{"._" + path.Base(name), ".DS_Store", "Thumbs.db", "__MACOSX/grastate.dat"}
			f.write(path.Join(path.Dir(name), junk[random.IntN(len(junk))]), []byte("\x00\x05\x16\x07"))
		}
	}
}

// An outcome is what verify says, apart from its words.
type outcome struct {
	status   int
	verdicts map[string]string
	point    report.RestorePoint
}

func outcomeOf(t *testing.T, args ...string) outcome {
	t.Helper()
	status, v := verifyJSON(t, append([]string{"--as-of", "end"}, args...)...)
	o := outcome{status: status, verdicts: map[string]string{}}
	for _, n := range v.Nodes {
		o.verdicts[n.Name] = n.Verdict
	}
	if v.Backups != nil && v.Backups.Newest != nil {
		o.point = *v.Backups.Newest
	}
	return o
}

func documentOf(t *testing.T, args ...string) (doc report.Document) {
	t.Helper()
	_, stdout, stderr := raftRun(t, nil, append([]string{"analyze", "-o", "json"}, args...)...)
	require.NoError(t, json.Unmarshal([]byte(stdout), &doc), stderr)
	return doc
}

func nodesOf(doc report.Document) []string {
	return analyze.Gather(doc.Clusters, func(c analyze.Cluster) []string {
		return lists.Map(c.Nodes, func(n *analyze.Node) string { return n.Name })
	})
}

func TestUnrelatedEntryChangesNothing(t *testing.T) {
	fixtures.FullTier(t)
	forEachFamily(t, func(t *testing.T, random *rand.Rand, nodes []fixtures.Node) {
		f, hasFailure := drawFolder(t, random, nodes, random.IntN(2) == 0)
		want := outcomeOf(t, f.dir)
		require.Equal(t, hasFailure, want.status != 0, want)
		failures := lists.Where(slices.Collect(maps.Values(want.verdicts)), func(verdict string) bool { return verdict != report.BackupGood })
		require.LessOrEqual(t, len(failures), 1, want)
		before := documentOf(t, f.dir)
		f.addUnrelated(random)
		assert.Equal(t, want, outcomeOf(t, f.dir))
		after := documentOf(t, f.dir)
		require.Equal(t, nodesOf(before), nodesOf(after))
		assert.Equal(t, before.Clusters[0].Answer.Loses, after.Clusters[0].Answer.Loses)
	})
}

func TestDataDirectoryHidesNoBackup(t *testing.T) {
	fixtures.FullTier(t)
	original := unpackFolder(t)
	original.write("full.xb", original.stream("full"))
	original.write("today.xb", original.read("full.xb")[:1<<20])
	want := outcomeOf(t, original.dir)
	want.verdicts["restored"] = report.BackupGood
	for _, c := range healthyNodes {
		f := original.link(t)
		f.adopt(fixtures.Open(t, c[0], c[1]).Nodes[0].Path, "restored")
		assert.Equal(t, want, outcomeOf(t, f.dir), c)
	}
}

func assertSameInAllForms(t *testing.T, f folder) {
	t.Helper()
	want := outcomeOf(t, f.dir)
	entries, err := filepath.Glob(f.path("*"))
	require.NoError(t, err)
	assert.Equal(t, want, outcomeOf(t, entries...), "as arguments")
	file := filepath.Join(t.TempDir(), "ticket.tar.zst")
	status, output := f.run(nil, "bundle", f.dir, "-o", file)
	require.Zero(t, status, output)
	assert.Equal(t, want, outcomeOf(t, file), "as a bundle")
	assert.Equal(t, nodesOf(documentOf(t, f.dir)), nodesOf(documentOf(t, file)))
}

func TestFolderArgumentsAndBundleAgree(t *testing.T) {
	fixtures.FullTier(t)
	forEachFamily(t, func(t *testing.T, random *rand.Rand, nodes []fixtures.Node) {
		f, _ := drawFolder(t, random, nodes, true)
		assertSameInAllForms(t, f)
	})
	original := unpackFolder(t)
	for _, removed := range fixtures.Sample([]string{"binlogs/binlog.000003", "inc1", "full", "inc2/xtrabackup_info", "binlogs"}, 1) {
		f := original.link(t)
		f.remove(removed)
		assertSameInAllForms(t, f)
	}
}

// stateFile matches the files that hold no rows.
var stateFile = regexp.MustCompile(`(^|/)(metadata[12]|galera.cache|manticore.json|binlog.meta|aria_log_control|ib_buffer_pool|[^/]*\.(dat|log|err|cnf|conf|yaml|index))$`)

func TestCopyWithoutDataIsNeverGood(t *testing.T) {
	forEachFamily(t, func(t *testing.T, random *rand.Rand, nodes []fixtures.Node) {
		f := folder{t, t.TempDir()}
		emptied := random.IntN(len(nodes))
		for i, n := range nodes {
			f.adopt(n.Path, fmt.Sprint("db", i))
		}
		name := fmt.Sprint("db", emptied)
		require.NoError(t, fs.WalkDir(os.DirFS(f.dir), name, func(file string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() && (!stateFile.MatchString(file) || random.IntN(4) == 0) {
				f.remove(file)
			}
			return err
		}))
		for _, args := range [][]string{{f.dir}, {f.path(name)}, {"--deep", "--backup", f.path(name)}} {
			o := outcomeOf(t, args...)
			assert.NotZero(t, o.status, args)
			assert.NotEqual(t, report.BackupGood, o.verdicts[name], args)
		}
	})
}

func TestLimitOfTheMachineIsNoDamage(t *testing.T) {
	f := unpackFolder(t)
	f.write("full.xb.gz", f.gzipped(f.stream("full")))
	var stdout bytes.Buffer
	env := invocation.System()
	env.Stdout = &stdout
	env.TempDir = f.path("absent")
	assert.Equal(t, invocation.ExitIncomplete, command.Main([]string{"verify", "-o", "json", f.dir}, env))
	var v verify.Result
	require.NoError(t, json.Unmarshal(stdout.Bytes(), &v))
	assert.False(t, v.Restorable)
	assert.Equal(t, slices.Repeat([]string{report.BackupUnchecked}, 3), lists.Map(v.Nodes, func(n verify.Node) string { return n.Verdict }))
}

func TestEveryArchiveOfALargeFolderGetsItsVerdict(t *testing.T) {
	fixtures.FullTier(t)
	const nights = 300
	f := folder{t, t.TempDir()}
	f.adopt(fixtures.Open(t, "cowsql", "clean-stop").Nodes[0].Path, "db")
	f.tarball("db")
	for night := range nights {
		require.NoError(t, os.Link(f.path("db.tar.gz"), f.path(time.Date(2025, 1, 1+night, 0, 0, 0, 0, time.UTC).Format("db-20060102.tar.gz"))))
	}
	f.remove("db", "db.tar.gz")
	o := outcomeOf(t, f.dir)
	assert.Zero(t, o.status)
	assert.Len(t, o.verdicts, nights)
	assert.Equal(t, []string{o.point.Backup}, nodesOf(documentOf(t, f.dir)))
}

func TestOmittedBackupQualifiesTheLoss(t *testing.T) {
	fixtures.FullTier(t)
	c := fixtures.Open(t, "cowsql", "lagging-node-stale")
	f := folder{t, c.Dir}.link(t)
	f.adopt(c.Node(t, "n2").Path, "backup")
	f.tarball("backup")
	f.remove("backup")
	older := documentOf(t, f.dir)
	assert.Len(t, nodesOf(older), 3)
	assert.NotContains(t, older.Clusters[0].Answer.Loses.Text, "backup")
	assert.Len(t, nodesOf(documentOf(t, "--backup=false", f.dir)), 4)

	f.write("today.xb.enc", append([]byte("Salted__"), make([]byte, 100)...))
	assert.Contains(t, documentOf(t, f.dir).Clusters[0].Answer.Loses.Text, "today")
}

func TestFileTimesDoNotShowThatADumpIsOlder(t *testing.T) {
	f := folder{t, t.TempDir()}
	for _, n := range fixtures.Open(t, "galera", "clean-stop-one-by-one").Nodes {
		require.NoError(t, os.CopyFS(f.path(n.Name), os.DirFS(n.Path))) // with fresh times, as from scp -r
	}
	dump := f.path(f.writeDump("backups", "shop", 1, 5))
	require.NoError(t, os.Chtimes(dump, time.Unix(1e9, 0), time.Unix(1e9, 0)))
	require.NoError(t, os.Rename(dump, f.path("backups/shop.sql")))
	assert.Contains(t, documentOf(t, f.dir).Clusters[0].Answer.Loses.Text, "shop has no newer data")
}

func TestDefectsOfABackupReachEveryCommand(t *testing.T) {
	dir := copyRawBackup(t)
	require.NoError(t, os.Truncate(filepath.Join(dir, "ib_logfile0"), 500_000))
	for _, args := range [][]string{{"rank", dir}, {"dump", dir}} {
		status, _, stderr := raftRun(t, nil, args...)
		assert.Equal(t, invocation.ExitIncomplete, status, args)
		assert.Contains(t, stderr, "ib_logfile0", args)
	}
}

func TestTextInADataDirectoryIsNoNode(t *testing.T) {
	dir := copyRawBackup(t)
	require.NoError(t, os.Remove(filepath.Join(dir, "ibdata1")))
	assert.Equal(t, []string{"raw"}, nodesOf(documentOf(t, dir)))
	assert.Equal(t, map[string]string{"raw": report.BackupBad}, outcomeOf(t, dir).verdicts)
}

func TestNodesAreNamedAsAPersonWould(t *testing.T) {
	nodes := fixtures.Open(t, "cowsql", "clean-stop").Nodes
	for paths, want := range map[string]string{
		"Downloads/n1 Downloads/n2 usb/n3": "n1 n2 n3", "db1/copy3 db2/copy2 db3/copy1": "db1 db2 db3", "a/data b/data c/data": "a b c", "web/database": "web",
	} {
		f := folder{t, t.TempDir()}
		for i, name := range strings.Fields(paths) {
			require.NoError(t, os.MkdirAll(f.path(path.Dir(name)), 0o755))
			f.adopt(nodes[i].Path, name)
		}
		assert.ElementsMatch(t, strings.Fields(want), nodesOf(documentOf(t, lists.Map(strings.Fields(paths), f.path)...)), paths)
	}
}

func TestStrictBundleHidesTheNamesOfBackups(t *testing.T) {
	f := unpackFolder(t)
	require.NoError(t, os.Rename(f.path("inc1"), f.path("production-bank")))
	file := filepath.Join(t.TempDir(), "ticket.tar.zst")
	status, output := f.run(nil, "bundle", "--redact", "strict", f.dir, "-o", file)
	require.Zero(t, status, output)
	status, output = f.run(nil, "verify", "-o", "json", file)
	assert.Zero(t, status)
	assert.Contains(t, output, "seqno 41")
	assert.NotContains(t, output, "bank")
}
