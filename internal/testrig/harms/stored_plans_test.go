package harms

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// TestRepairAuditsAStoredPlan edits plan files into those that earlier versions wrote.
func TestRepairAuditsAStoredPlan(t *testing.T) {
	lowerSeqno := func(f *repair.File) {
		for _, s := range f.Plan.Steps {
			if s.Node == f.Plan.Base && s.File == "grastate.dat" {
				s.Parts[0].Data = regexp.MustCompile(`seqno: +38`).ReplaceAll(s.Parts[0].Data, []byte("seqno: 18"))
			}
		}
	}
	denyLoss := func(f *repair.File) { f.Plan.Loses, f.Plan.Basis, f.Plan.Unproven = nil, nil, "" }

	for _, c := range []struct {
		folder, base string
		edit         func(*repair.File)
	}{
		{"harms/galera/last-writes-took-sequence-numbers", "db1", lowerSeqno},
		{"harms/manticore/split-brain-with-equal-seqnos", "node2", denyLoss},
	} {
		t.Run(filepath.Base(c.folder), func(t *testing.T) {
			t.Parallel()
			nodes := fixtures.Unpack(t, c.folder)
			file, out := filepath.Join(t.TempDir(), "PLAN.json"), filepath.Join(t.TempDir(), "out")
			status, _, stderr := cli.Run(t, "plan", nodes, "--choose", c.base, "-o", file)
			require.Zero(t, status, stderr)
			writeOutput(t, "repair", file, nodes)

			editPlan(t, file, c.edit)
			status, _, stderr = cli.Run(t, "repair", file, nodes, "--out", out)
			assert.Equal(t, 4, status)
			assert.Contains(t, stderr, "LWX021")
			assert.NoDirExists(t, out)
		})
	}
}

func TestAStoredPlanIsAuditedInItsOwnCluster(t *testing.T) {
	nodes := fixtures.Unpack(t, "manticore/two-clusters-opposite-winners")
	for _, cluster := range []string{"manticore-1", "manticore-2"} {
		file := filepath.Join(t.TempDir(), "PLAN.json")
		status, _, stderr := cli.Run(t, "plan", nodes, "--cluster", cluster, "-o", file)
		require.Zero(t, status, stderr)
		assert.DirExists(t, writeOutput(t, "repair", file, nodes))
	}
}

func editPlan(t *testing.T, file string, edit func(*repair.File)) {
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	f, err := repair.Read(bytes.NewReader(text))
	require.NoError(t, err)

	edit(f)
	var edited bytes.Buffer
	require.NoError(t, f.Write(&edited))
	require.NoError(t, os.WriteFile(file, edited.Bytes(), 0o600))
}
