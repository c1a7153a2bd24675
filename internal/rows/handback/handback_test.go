package handback_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/parse/galera"
)

func read(t testing.TB, name ...string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(name...))
	require.NoError(t, err)
	return string(b)
}

// extract runs the command and returns what it printed.
func extract(t *testing.T, status int, args ...string) string {
	t.Helper()
	return runCommand(t, status, "extract", args...)
}

func runCommand(t *testing.T, status int, name string, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	env := invocation.System()
	env.Stdout, env.Stderr, env.Root = &out, &out, ""
	require.Equal(t, status, command.Main(append([]string{name}, args...), env), out.String())
	return out.String()
}

// A result is the directory that extract wrote.
type result struct {
	handback.Summary
	dir string
}

// run extracts, and checks that every seqno is accounted for.
func run(t *testing.T, status int, args ...string) *result {
	t.Helper()
	r := &result{dir: filepath.Join(t.TempDir(), "out")}
	extract(t, status, append(args, "--out", r.dir)...)
	require.NoError(t, json.Unmarshal([]byte(read(t, r.dir, "MANIFEST.json")), &r.Summary))
	sum := r.Replayable + r.ViewChanges + r.Discarded + r.Fragments + r.NotLogged
	for _, w := range r.Withheld {
		sum += w.Count
	}
	for _, g := range r.Gaps {
		sum += g.Last - g.First + 1
	}
	assert.Equal(t, max(0, r.Last-r.First+1), sum)
	assert.Equal(t, r.Replayable, int64(strings.Count(read(t, r.dir, "replay.sql"), "\n-- seqno ")))
	return r
}

// write extracts without the command, and returns the summary and the directory.
func write(t *testing.T, r handback.Request, format handback.Format) (*handback.Summary, string) {
	x, err := handback.Open(t.Context(), r)
	require.NoError(t, err)
	defer x.Close()
	dir := t.TempDir()
	summary, err := x.Write(t.Context(), dir, format)
	require.NoError(t, err)
	return summary, dir
}

// editCache changes the galera.cache of a node.
func editCache(t *testing.T, node string, edit func(content []byte, c *galera.Cache)) {
	content := []byte(read(t, node, "galera.cache"))
	c, err := galera.ReadCache(bytes.NewReader(content), "galera.cache", int64(len(content)))
	require.NoError(t, err)
	edit(content, c)
	require.NoError(t, os.WriteFile(filepath.Join(node, "galera.cache"), content, 0o600))
}

func behind(t *testing.T) (dir string, args []string) {
	dir = fixtures.Copy(t, fixtures.Open(t, "galera", "tassta-a-lion-disappears").Dir)
	return dir, []string{filepath.Join(dir, "node1"), filepath.Join(dir, "node2"), "--node", "node2", "--not-in", "node1"}
}

func TestNodeThatIsBehind(t *testing.T) {
	t.Parallel()
	dir, args := behind(t)
	all := run(t, 0, args...)
	assert.Equal(t, int64(256), all.Replayable)
	assert.Contains(t, read(t, all.dir, "replay.sql"), "INSERT INTO `t`.`a1` (`id`, `n`, `v`) VALUES")
	assert.NotContains(t, read(t, all.dir, "replay.sql"), "BINLOG")
	assert.NoFileExists(t, filepath.Join(all.dir, "replay.binlog"), "it overwrites without a check")
	binlog := func() string {
		out := filepath.Join(t.TempDir(), "out")
		assert.Regexp(t, `overwrites\s+newer`, extract(t, 0, append(args, "--format=binlog", "--out", out)...))
		return read(t, out, "replay.binlog")
	}
	assert.Equal(t, binlog(), binlog())
	assert.Zero(t, run(t, 0, dir, "--node", "node1", "--not-in", "node2").Replayable)

	middle := all.First + 100
	before, after := run(t, 0, append(args, "--to", fmt.Sprint(middle))...), run(t, 0, append(args, "--from", fmt.Sprint(middle+1))...)
	assert.Equal(t, all.Replayable, before.Replayable+after.Replayable)
	until, err := time.Parse(time.DateTime+" UTC", all.Until)
	require.NoError(t, err)
	before = run(t, 0, append(args, "--to", until.Add(-time.Second).Format(time.RFC3339))...)
	after = run(t, 0, append(args, "--from", all.Until)...)
	assert.Equal(t, all.Replayable, before.Replayable+after.Replayable)
	assert.NotZero(t, after.Replayable)

	// A damaged write set is a gap, and what follows it is withheld.
	var page []byte
	editCache(t, filepath.Join(dir, "node2"), func(content []byte, c *galera.Cache) {
		e, _ := c.Index.Find(middle)
		page = bytes.Clone(content[e.Offset():][:e.Size])
		content[e.Offset()+int64(e.Size)-20] ^= 1
	})
	damaged := run(t, 1, args...)
	assert.Equal(t, []handback.Gap{{First: middle, Last: middle, Reason: "damaged in the cache"}}, damaged.Gaps)
	require.Len(t, damaged.Withheld, 1)
	assert.Equal(t, handback.AfterGap, damaged.Withheld[0].Reason)
	assert.Equal(t, all.Replayable-1, damaged.Replayable+damaged.Withheld[0].Count)

	// A page file fills it.
	page[22] = 2
	require.NoError(t, os.WriteFile(filepath.Join(dir, "node2", "gcache.page.000000"), append(page, make([]byte, 4096)...), 0o600))
	assert.Equal(t, read(t, all.dir, "replay.sql"), read(t, run(t, 0, args...).dir, "replay.sql"))
}

func TestFailedCertificationIsNotReplayed(t *testing.T) {
	t.Parallel()
	dir, args := behind(t)
	var seqno int64
	editCache(t, filepath.Join(dir, "node2"), func(content []byte, c *galera.Cache) {
		e := c.Index.At(c.Index.Len() - 50)
		seqno = e.Seqno
		content[e.Offset()+20] |= byte(galera.Skipped)
	})
	r := run(t, 0, args...)
	assert.Equal(t, int64(255), r.Replayable)
	assert.NotContains(t, read(t, r.dir, "replay.sql"), fmt.Sprintf("-- seqno %d,", seqno))
}

func TestEncryptedCache(t *testing.T) {
	t.Parallel()
	dir, args := behind(t)
	editCache(t, filepath.Join(dir, "node2"), func(content []byte, _ *galera.Cache) {
		copy(content[bytes.Index(content, []byte("\n\n"))+1:], "enc_version: 1\nenc_encrypted: 1\n\n")
		for i := 1280; i < len(content); i++ {
			content[i] ^= byte(i*131>>3 | 0x80)
		}
	})
	r := run(t, 1, args...)
	assert.Zero(t, r.Replayable)
	assert.NotEmpty(t, r.Gaps)
	assert.Contains(t, r.Notes[0], "node2/galera.cache is encrypted")
}

func TestGRAFile(t *testing.T) {
	t.Parallel()
	node := fixtures.Copy(t, filepath.Join(fixtures.Open(t, "galera", "node-voted-out-inconsistent").Dir, "node3"))
	require.NoError(t, os.Remove(filepath.Join(node, "galera.cache")))
	r := run(t, 1, node, "--from", "443", "--to", "443")
	assert.Zero(t, r.Replayable)
	assert.Contains(t, read(t, r.dir, "withheld.sql"), "-- statement: update t.x set v=20 where id=2\n")
}

func TestSplitBrain(t *testing.T) {
	t.Parallel()
	dir := fixtures.Open(t, "galera", "split-brain-isolated-pc-bootstrap").Dir
	r := run(t, 1, dir, "--node", "node3", "--not-in", "node1")
	assert.Equal(t, int64(884), r.Transactions)
	assert.Equal(t, int64(291), r.Kept)
	require.True(t, r.HasConflicts())
	withheld, total := int(r.Transactions-r.Replayable), 0
	for _, c := range r.Conflicts {
		total += int(c.Count)
	}
	assert.Equal(t, withheld, total)
	before := run(t, 1, dir, "--node", "node3", "--not-in", "node1", "--to", fmt.Sprint(r.First+100))
	after := run(t, 1, dir, "--node", "node3", "--not-in", "node1", "--from", fmt.Sprint(r.First+101))
	assert.Equal(t, r.Replayable, before.Replayable+after.Replayable, "--from releases nothing")
	assert.Equal(t, withheld, strings.Count(read(t, r.dir, "conflicts.txt"), "\nseqno "))
	assert.Equal(t, withheld, strings.Count(read(t, r.dir, "conflicts.html"), "<h2>"))
	assert.Regexp(t, "\n  node3 inserted into t.a\\d: `id` = \\d+, .*\n    node1 \\(seqno \\d+\\) ", read(t, r.dir, "conflicts.txt"))
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	dir, out := fixtures.Open(t, "galera", "regenerated-uuid").Dir, filepath.Join(t.TempDir(), "out")
	assert.Contains(t, extract(t, invocation.ExitIncomplete, dir, "--node", "node1", "--not-in", "node3", "--out", out), "different cluster UUIDs")
	assert.Contains(t, extract(t, 3, dir, "--node", "node1", "--not-in", "node9", "--out", out), "the available nodes are")
	assert.Contains(t, extract(t, 3, dir, "--node", "node1", "--from", "noon", "--out", out), "neither a seqno nor a time")
	assert.NoDirExists(t, out)
}

// TestPlansNameTheCommand runs what the plans of a split brain say, for every family.
func TestPlansNameTheCommand(t *testing.T) {
	fixtures.FullTier(t)
	for name, c := range map[string]struct{ family, file, want string }{
		"split-brain-two-bootstraps-same-uuid": {"galera", "replay.sql", " `t`.`a"},
		"split-brain-two-recoveries":           {"cowsql", "demo.sql", `INSERT OR ABORT INTO "kv" ("k", "v") VALUES ('after-n2-00000', `},
		"split-brain-forced-single":            {"wesql", "withheld.sql", "`t` (`id`, `tag`, `v`) VALUES\n--     (41, 'single', "},
		"split-brain-after-boot":               {"manticore", "transactions.jsonl", `"operation":"commit","documents":[{`},
	} {
		t.Run(c.family, func(t *testing.T) {
			t.Parallel()
			var out bytes.Buffer
			env := invocation.System()
			env.Stdout, env.Root = &out, ""
			command.Main([]string{"analyze", fixtures.Open(t, c.family, name).Dir, "-o", "json"}, env)
			var report struct {
				Clusters []struct{ Plans []struct{ Save []string } }
			}
			require.NoError(t, json.Unmarshal(out.Bytes(), &report))
			require.Len(t, report.Clusters[0].Plans[0].Save, 1)
			args := strings.Fields(report.Clusters[0].Plans[0].Save[0])[1:]
			args[len(args)-1] = filepath.Join(t.TempDir(), "out")
			assert.LessOrEqual(t, command.Main(args, env), invocation.ExitFindings)
			assert.Contains(t, read(t, args[len(args)-1], c.file), c.want)
		})
	}
}

// TestSides: the first screen has the numbers that extract finds, also from a bundle, and hides the names on request.
func TestSides(t *testing.T) {
	t.Parallel()
	dir, bundle := fixtures.Open(t, "galera", "split-brain-isolated-pc-bootstrap").Dir, filepath.Join(t.TempDir(), "b.tar.zst")
	lost := run(t, 1, dir, "--node", "node3", "--not-in", "node1")
	busiest := lost.Tables[0]
	words := func(page string) string { return strings.Join(strings.Fields(page), " ") }
	want := fmt.Sprintf("side A node3: 884 transactions up to seqno 1504, 23:40:41 to 23:40:43. By table: %s (%d), ", busiest.Name, busiest.Transactions)
	assert.Regexp(t, fmt.Sprintf(` %d of the 884 transactions can be replayed on side B`, lost.Replayable), words(lastwrite("analyze", dir)))
	lastwrite("bundle", dir, "-o", bundle)
	assert.Contains(t, words(lastwrite("analyze", bundle)), want)
	strict := lastwrite("analyze", bundle, "--redact", "strict")
	assert.Contains(t, strict, ": 884 transactions up to seqno 1504")
	assert.NotRegexp(t, `\ba0\b`, strict)
}
