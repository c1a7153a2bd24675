package harms

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// A manticoreAnswer is what must not depend on the provider.
type manticoreAnswer struct {
	Verdict any
	Plans   []plan
	Answer  struct {
		Kind, Happened string
		Loses          struct{ Kind, Text, Earlier string }
	}
}

// Most stored cases ran with Debian's provider. That of Manticore's makers does not log its request for an SST.
func TestNoManticoreVerdictNeedsTheRequestForAnSST(t *testing.T) {
	fixtures.FullTier(t)
	var archives []string
	for _, pattern := range []string{"manticore*/*/nodes.tar.zst", "harms/manticore/*/nodes.tar.zst"} {
		found, err := fs.Glob(os.DirFS("../../../fixtures"), pattern)
		require.NoError(t, err)
		require.NotEmpty(t, found)
		archives = append(archives, found...)
	}

	for _, archive := range archives {
		folder := strings.TrimSuffix(archive, "/nodes.tar.zst")
		t.Run(folder, func(t *testing.T) {
			t.Parallel()
			dir := fixtures.Unpack(t, folder)
			want := manticoreAnswers(t, dir)
			removeSSTRequests(t, dir)
			assert.Equal(t, want, manticoreAnswers(t, dir))
		})
	}
}

// manticoreAnswers analyzes the nodes as they are, and as if all were running.
func manticoreAnswers(t *testing.T, dir string) (answers []manticoreAnswer) {
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)

	args := []string{"analyze", "-o", "json"}
	var running []string
	for _, entry := range entries {
		args = append(args, entry.Name()+"="+filepath.Join(dir, entry.Name()))
		running = append(running, "--running", entry.Name())
	}

	for _, flags := range [][]string{nil, running} {
		_, stdout, stderr := cli.Run(t, append(args, flags...)...)
		var report struct{ Clusters []manticoreAnswer }
		require.NoError(t, json.Unmarshal(stdout, &report), stderr)
		answers = append(answers, report.Clusters...)
	}

	for _, c := range answers {
		isSplit := strings.Contains(c.Answer.Happened, "Split brain")
		assert.False(t, isSplit && strings.HasPrefix(strings.ToLower(c.Answer.Loses.Text), "nothing is lost"), c.Answer.Happened)
	}
	return answers
}

// removeSSTRequests takes the messages out of the logs and the bundles below dir.
func removeSSTRequests(t *testing.T, dir string) {
	require.NoError(t, filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".log") && !strings.HasSuffix(name, ".tar.zst") {
			return err
		}
		data, err := os.ReadFile(name)
		require.NoError(t, err)
		if strings.HasSuffix(name, ".log") {
			return os.WriteFile(name, sstRequest.ReplaceAll(data, nil), 0o600)
		}

		stored, isBundle, err := bundle.Read(t.Context(), bytes.NewReader(data))
		require.True(t, isBundle, err)
		edited := bundle.Bundle{Manifest: stored.Manifest}
		edited.Manifest.Nodes = nil
		for i, node := range stored.Manifest.Nodes {
			require.NoError(t, edited.Add(node, json.RawMessage(sstRequest.ReplaceAll(stored.Evidence[i], nil))))
		}

		var out bytes.Buffer
		require.NoError(t, edited.Write(&out))
		return os.WriteFile(name, out.Bytes(), 0o600)
	}))
}

var sstRequest = regexp.MustCompile(`WARNING: Failed to prepare for incremental state transfer[^"\n]*`)

// Without node2, only the stale binlogs of node3 have the last transactions. They are TIDs 58 to 98 of a, and 47 to 83 of b.
func TestStaleBinlogIsExtractedBeforeItsNodeStops(t *testing.T) {
	dir := fixtures.Unpack(t, "manticore-tables/only-complete-node-is-left-outside")
	nodes := []string{filepath.Join(dir, "node1"), filepath.Join(dir, "node3")}
	_, screen, _ := cli.Run(t, append([]string{"analyze", "--running", "node1", "--running", "node3", "--lost", "10.0.0.2:9312"}, nodes...)...)
	assert.Regexp(t, `(?s)lastwrite extract .* --node node3 --not-in node1 .*node3: .*Stop searchd`, string(screen))

	for _, selection := range []string{"--not-in=node1", "--salvage"} {
		out := filepath.Join(t.TempDir(), "out")
		_, summary, stderr := cli.Run(t, append([]string{"extract", "--running", "node3", "--node", "node3", selection, "--out", out}, nodes...)...)
		assert.Regexp(t, `(?s)Table a, 41 transactions.*Table b, 37 transactions`, string(summary), stderr)
	}
}
