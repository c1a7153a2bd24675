package command_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestNoScriptEndsBeforeItsPoint(t *testing.T) {
	f := unpackFolder(t)
	script := filepath.Join(t.TempDir(), "recover.sh")
	plan := func(flags ...string) (int, string) {
		return f.run(nil, append([]string{"plan", f.dir, "-o", script}, flags...)...)
	}

	status, output := plan("--until", "9999")
	assert.Equal(t, invocation.ExitIncomplete, status)
	assert.Contains(t, output, "no script was written")
	assert.Empty(t, f.onlyCluster(f.dir, "--until", "9999").Plans[0].Script)

	// Without --until, the point is the end of the logs.
	logs, err := filepath.Glob(f.path("binlogs/*"))
	require.NoError(t, err)
	require.NoError(t, os.Remove(logs[len(logs)-2]))
	status, output = plan()
	assert.Equal(t, invocation.ExitFindings, status)
	assert.Contains(t, output, "is missing")
	assert.NoFileExists(t, script)
	for _, args := range [][]string{{"analyze", f.dir}, {"plan", f.dir, "-o", script + ".json"}} {
		status, _ := f.run(nil, args...)
		assert.Equal(t, invocation.ExitFindings, status, args)
	}
	assert.NoFileExists(t, script+".json")

	accepted := regexp.MustCompile(`use --until (\S+:\d+)`).FindStringSubmatch(output)
	require.NotNil(t, accepted, output)
	status, output = plan("--until", accepted[1])
	assert.Zero(t, status, output)
	assert.FileExists(t, script)
}

func TestTicketLineKeepsThePoint(t *testing.T) {
	fixtures.FullTier(t)
	f := unpackFolder(t)
	ticket := f.onlyCluster(f.dir, "--until", "35", "--onto", "paris,lima", "--redact", "strict").Plans[0]
	assert.Equal(t, "lastwrite analyze PATH... --until 35 --onto HOSTS --plan "+ticket.Code+" --steps", ticket.See)

	restore := f.onlyCluster(f.dir, "--until", "35", "--onto", "paris,lima", "--plan", ticket.Code).Plans[0].Restore
	assert.Contains(t, restore.LastIn, "(GTID 0-1-35)")

	status, output := f.run(nil, "analyze", f.dir, "--onto", "paris,lima", "--plan", ticket.Code)
	assert.Equal(t, invocation.ExitUsage, status, output)

	bundle := filepath.Join(t.TempDir(), "ticket.tar.zst")
	status, output = f.run(nil, "bundle", f.dir, "--redact", "strict", "-o", bundle)
	require.Zero(t, status, output)
	restore = f.onlyCluster(f.dir, "--plan", f.onlyCluster(bundle).Plans[0].Code).Plans[0].Restore
	assert.Contains(t, restore.LastIn, "(GTID 0-1-41)")
}

func TestHintsRepeatTheRequest(t *testing.T) {
	fixtures.FullTier(t)
	f := folder{t, t.TempDir()}
	state := filepath.Join(fixtures.Open(t, "galera", "clean-stop-one-by-one").Nodes[0].Path, "grastate.dat")
	_, output := f.run(nil, "bundle", state, "--redact", "strict", "-o", f.path("ticket.tar.zst"))
	assert.Contains(t, output, "grastate.dat --redact strict -v -o report.md")

	_, output = f.run(nil, "plan", unpackFolder(t).dir, "--until", "2001-01-01T00:00Z", "-o", f.path("recover.sh"))
	assert.Regexp(t, `lastwrite analyze \S+ --until 2001-01-01T00:00Z\n`, output)

	split := fixtures.Open(t, "galera", "split-brain-isolated-pc-bootstrap").Dir
	for _, step := range f.onlyCluster(split, "--system", "galera", "--redact", "values").Answer.Now {
		assert.Contains(t, step.Run, " --system galera")
		assert.Equal(t, strings.HasPrefix(step.Run, "lastwrite analyze"), strings.Contains(step.Run, " --redact values"))
	}
}

func TestEveryCommandPrintsTheProblemsOfItsInputs(t *testing.T) {
	fixtures.FullTier(t)
	f := folder{t, t.TempDir()}
	nodes := f.path("nodes")
	fixtures.CopyTo(t, nodes, fixtures.Open(t, "cowsql", "incus-layout").Dir)
	stray := f.path("stray")
	require.NoError(t, os.Mkdir(stray, 0o700))

	for _, line := range []string{
		"analyze", "analyze --steps", "rank", "verify", "plan -o OUT/plan.json", "plan -o OUT/recover.sh",
		"repair --out OUT/repaired", "bundle -o OUT/bundle.tar.zst", "diff --node server1 --node server2",
		"extract --node server1 --out OUT/rows", "transactions --node server1", "dump --node server1 --list",
		"dump --node unknown", "diff --node server1 --node unknown",
	} {
		args := strings.Fields(strings.ReplaceAll(line, "OUT", f.dir))
		_, output := f.run(nil, append(args, nodes, stray)...)
		assert.Contains(t, strings.Join(strings.Fields(output), ""), "stray:nonodedirectory", line)
	}

	script, err := os.ReadFile(f.path("recover.sh"))
	require.NoError(t, err)
	assert.Regexp(t, `(?m)^#   error: .*stray: `, string(script))
}

func TestNewMemberIsWrittenFromBundles(t *testing.T) {
	f := folder{t, t.TempDir()}
	var bundles []string
	for _, name := range []string{"logger1", "logger2", "objectstore"} {
		dir := filepath.Join(fixtures.Open(t, "wesql-synthetic", "data-node-lost").Dir, name)
		bundles = append(bundles, f.path(name+".tar.zst"))
		status, output := f.run(nil, "bundle", dir, "-o", f.path(name+".tar.zst"))
		require.Zero(t, status, output)
	}

	status, output := f.run(nil, append([]string{"repair", "--lost", "10.0.2.1:13306", "--out", f.path("out")}, bundles...)...)
	require.Zero(t, status, output)
	assert.FileExists(t, f.path("out/rebuilt-data-node/my.cnf"))
}

func TestCollectedServerIsRepairedOnItsHost(t *testing.T) {
	fixtures.FullTier(t)
	f := folder{t, t.TempDir()}
	dir := fixtures.Field(t, "cowsql", "incus-standalone-one-bit").Nodes[0].Path
	status, output := f.run(nil, "bundle", "paris="+dir, "-o", f.path("paris.tar.zst"))
	require.Zero(t, status, output)
	manifest := `{"schema": "lastwrite-collection/1", "targets": [
		{"name": "paris", "transport": "ssh", "address": "paris", "nodes": [{"name": "paris"}]}]}`
	require.NoError(t, os.WriteFile(f.path(collect.ManifestName), []byte(manifest), 0o600))

	repair := lists.First(f.onlyCluster(f.dir).Answer.Now, func(c analyze.Command) bool {
		return strings.HasPrefix(c.Run, "lastwrite repair ")
	})
	assert.Equal(t, "paris", repair.Node, repair.Run)
}
