package handback_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/report"
)

// lastwrite runs a command and returns its standard output.
func lastwrite(args ...string) string {
	var out bytes.Buffer
	env := invocation.System()
	env.Stdout, env.Stderr, env.Root = &out, new(bytes.Buffer), ""
	command.Main(args, env)
	return out.String()
}

func analyzed(t *testing.T, paths ...string) *analyze.Cluster {
	var doc report.Document
	require.NoError(t, json.Unmarshal([]byte(lastwrite(append([]string{"analyze", "-o", "json"}, paths...)...)), &doc))
	require.Len(t, doc.Clusters, 1)
	return &doc.Clusters[0]
}

// runPrinted runs a printed extract command with another output directory.
func runPrinted(t *testing.T, line, out string) {
	args := strings.Fields(line)[2:]
	args[len(args)-1] = out
	extract(t, 0, args...)
}

func TestRollForwardPlan(t *testing.T) {
	t.Parallel()
	dir, args := behind(t)
	nodes, out := args[:2], t.TempDir()
	require.NoError(t, os.Remove(filepath.Join(dir, "node2", "t", "a0.ibd")))
	c := analyzed(t, nodes...)
	require.Equal(t, "roll-forward-node1", c.Plans[0].ID)
	assert.Equal(t, "node2", c.Plans[0].Replay.Node, "the first node by name only borrows that cache")
	assert.Equal(t, analyze.Losses{Known: true, Kind: analyze.LosesNothing, Text: "nothing is lost"}, c.Answer.Loses)
	runPrinted(t, c.Answer.Now[0].Run, filepath.Join(out, "OUT"))
	assert.Equal(t, 256, strings.Count(read(t, out, "OUT", "replay.sql"), "\nUPDATE mysql.lastwrite_replay SET seqno = "))

	lastwrite(append([]string{"plan", "-o", filepath.Join(out, "recover.sh")}, nodes...)...)
	assert.Regexp(t, `(?s)\nsh OUT/replay.sh mariadb[ \n].*\n#repaired \d\n`, read(t, out, "recover.sh"))
	assert.Contains(t, lastwrite(append([]string{"verify"}, nodes...)...), "can be rolled forward to seqno 507 with 256 transactions from node2")

	bundle := filepath.Join(out, "b.tar.zst")
	lastwrite(append([]string{"bundle", "-o", bundle}, nodes...)...)
	assert.Equal(t, c.Answer.Loses, analyzed(t, bundle).Answer.Loses)
}

func TestUncountedLossIsSaved(t *testing.T) {
	t.Parallel()
	c := analyzed(t, fixtures.Open(t, "galera", "regenerated-uuid").Dir)
	p := c.Plans[0]
	require.Len(t, p.Save, 1)
	require.Len(t, c.Plans[1].Save, 1, "one command for the two nodes of a history")
	out := filepath.Join(t.TempDir(), "out")
	runPrinted(t, p.Save[0], out)
	assert.Contains(t, read(t, out, "replay.sql"), "INSERT INTO")
}

// replay runs replay.sh with a client that gets at most that many bytes, as if it were interrupted.
func (s *stage) replay(limit int, options ...string) (string, error) {
	client := []string{"sh", "-c", fmt.Sprintf(`head -c %d | "$@"`, limit), "-"}
	args := slices.Concat([]string{s.path("OUT", "replay.sh")}, options, client, s.node.Client())
	out, err := exec.CommandContext(s.Context(), "sh", args...).CombinedOutput()
	return string(out), err
}

// TestBackupIsRolledForward: the cache has wrapped around, so the binary log has to fill it.
// The replay is interrupted, meets a schema change that had failed, and runs once too often.
func TestBackupIsRolledForward(t *testing.T) {
	t.Parallel()
	s := newStage(t, realserver.Options{Binlog: true})
	s.start("")
	s.sql(shop + "CREATE TABLE filler (id INT PRIMARY KEY, body LONGBLOB); INSERT INTO filler VALUES (0, '')")
	if !realserver.Available(t).CanBackUp() {
		t.Skip("missing prerequisite: mariadb-backup")
	}
	backup := filepath.Join(s.node.Home, "backup") // the server's account cannot enter the test's directory
	require.NoError(t, s.node.Backup(t.Context(), backup))
	require.NoError(t, s.node.Prepare(t.Context(), backup))
	require.NoError(t, realserver.CopyDir(t.Context(), filepath.Join(backup, "data"), s.path("backup")))
	s.sql(shopWrites(seeded(t), "lost"))
	for i := range 12 {
		s.sql(fmt.Sprintf("INSERT INTO shop.filler VALUES (%d, REPEAT('x', 900000))", i+1))
	}
	_, err := s.node.SQL(t.Context(), "ALTER TABLE shop.events DROP absent") // the next change of the table hides the evidence
	require.Error(t, err)
	s.sql("ALTER TABLE shop.events ADD late INT; INSERT INTO shop.events VALUES ('twice?', 1)")
	want := checksums(s.state())
	s.save("node")
	require.NoError(t, os.Remove(s.path("node", "shop", "orders.ibd")))

	assert.Regexp(t, `can be rolled forward to seqno \d+ with \d+ transactions from node\n`, lastwrite("verify", s.path("backup"), s.path("node")))
	c := analyzed(t, s.path("backup"), s.path("node"))
	require.Equal(t, "roll-forward-backup", c.Plans[0].ID)
	assert.Regexp(t, "^nothing is lost if .*the replay ends without an error$", c.Answer.Loses.Text)
	runPrinted(t, c.Plans[0].Replay.Extract, s.path("OUT"))

	s.start("backup")
	const all = 1 << 30
	for _, limit := range []int{9000, 20000} {
		out, err := s.replay(limit)
		require.Error(t, err)
		assert.Contains(t, out, "The replay stopped after seqno")
	}
	s.save("interrupted")
	assert.Contains(t, analyzed(t, s.path("interrupted")).Answer.Loses.Text, "has not finished")
	s.start("interrupted")
	for _, options := range [][]string{nil, nil, {"--retry"}} {
		out, err := s.replay(all, options...)
		require.Error(t, err)
		assert.Contains(t, out, "failed or was interrupted")
	}
	for _, options := range [][]string{{"--skip"}, nil, {"--skip"}} {
		out, err := s.replay(all, options...)
		require.NoError(t, err, out)
	}
	_, err = s.node.SQL(t.Context(), read(t, s.path("OUT", "replay.sql")))
	require.Error(t, err, "without its script it applies nothing twice either")
	assert.Equal(t, want, checksums(s.state()))
	assert.Equal(t, "lastwrite_replay\n", s.sql("SHOW TABLES IN mysql LIKE 'lastwrite%'"))
}
