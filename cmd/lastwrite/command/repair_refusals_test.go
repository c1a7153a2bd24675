package command

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/repair"
)

func TestRepairDecidesNothingForTheOperator(t *testing.T) {
	for name, tt := range map[string]struct {
		change    func(*repairOptions, *analyze.Cluster)
		isRefused bool
	}{
		"an equal plan":  {func(*repairOptions, *analyze.Cluster) {}, false},
		"split brain":    {func(_ *repairOptions, c *analyze.Cluster) { c.Answer.Kind = analyze.Choose }, true},
		"missing member": {func(_ *repairOptions, c *analyze.Cluster) { c.Verdict.Provisional = true }, true},
		"a larger loss":  {func(_ *repairOptions, c *analyze.Cluster) { c.Plans[1].Loses = []analyze.Loss{{Entries: 1}} }, true},
		"advice to wait": {func(_ *repairOptions, c *analyze.Cluster) { c.Plans[0].Kind = analyze.Wait }, true},
		"a stated choice": {func(o *repairOptions, c *analyze.Cluster) {
			c.Answer.Kind = analyze.Choose
			o.Plan = "b"
		}, false},
	} {
		o := &repairOptions{}
		c := &analyze.Cluster{Plans: []analyze.Plan{{ID: "a"}, {ID: "b"}}}
		tt.change(o, c)
		assert.Equal(t, tt.isRefused, o.refuseToDecide(&invocation.Analysis{Options: &o.InputOptions, Result: &pipeline.Result{}}, c, &c.Plans[1]) != nil, name)
	}
}

func TestRepairRefusesOtherInputs(t *testing.T) {
	c := fixtures.Open(t, "cowsql", "closed-segment-checksum-middle")
	dir := t.TempDir()
	plan := filepath.Join(dir, "plan")
	require.Equal(t, invocation.ExitOK, Main([]string{"plan", c.Dir, "-o", plan}, testEnv(t)))
	repairs := func(args ...string) bool {
		out := filepath.Join(t.TempDir(), "out")
		status := Main(append([]string{"repair", "--out", out}, args...), testEnv(t))
		_, err := os.Stat(out)
		assert.Equal(t, status == invocation.ExitOK, err == nil, args)
		return err == nil
	}
	assert.True(t, repairs(c.Dir))
	assert.True(t, repairs(plan, c.Dir))
	assert.False(t, repairs(plan, c.Dir, "--choose", "n2"))
	assert.False(t, repairs(plan, c.Dir, "--node", "n9"))

	onHost := filepath.Join(dir, "data")
	fixtures.CopyTo(t, onHost, c.Node(t, "n2").Path)
	assert.True(t, repairs(plan, onHost, "--node", "n2"), "a directory on its host has another name")
	assert.False(t, repairs(plan, "n3="+onHost, "--node", "n2"))

	members := filepath.Join(onHost, "cluster.yaml")
	text, err := os.ReadFile(members)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(members, append(text, '\n'), 0o600))
	assert.False(t, repairs(plan, onHost, "--node", "n2"), "a file has changed")
}

func TestRepairReportsAnInputThatChangedMeanwhile(t *testing.T) {
	a := analyseTest(t, nodeArguments(fixtures.Open(t, "cowsql", "clean-stop")))
	a.Document.Inputs[0].Unchanged = false
	err := writeCopies(a, t.Context(), testEnv(t), &repair.File{}, &installer{}, &repairOptions{Out: filepath.Join(t.TempDir(), "out")}, "")
	assert.Equal(t, invocation.ExitIncomplete, invocation.Complain(testEnv(t), err))
}

func TestRepairNeedsDataDirectories(t *testing.T) {
	state := filepath.Join(t.TempDir(), "grastate.dat")
	text := "# GALERA saved state\nversion: 2.1\nuuid:    6f1c2f0e-c6a1-11f0-9d3c-2b1f5a3f7a11\nseqno:   7\nsafe_to_bootstrap: 1\n"
	require.NoError(t, os.WriteFile(state, []byte(text), 0o600))
	assert.Equal(t, invocation.ExitIncomplete, Main([]string{"repair", state, "--out", filepath.Join(t.TempDir(), "out")}, testEnv(t)))
}

// TestRepairByAPlanOfVersion1: it has the digests of files that are no longer hashed.
func TestRepairByAPlanOfVersion1(t *testing.T) {
	a := analyseTest(t, nodeArguments(fixtures.Open(t, "galera", "clean-stop-one-by-one"))[:1])
	files, err := nodeFiles(a)
	require.NoError(t, err)
	d, err := identify(a, "node1", "ibdata1")
	require.NoError(t, err)
	d.Modified = ""
	d.SHA256, err = digestOf(files[d.Node], d.File)
	require.NoError(t, err)
	assert.NoError(t, sameInputs(a, &repair.File{Inputs: []repair.Digest{d}}))
	d.SHA256 = "another"
	assert.Error(t, sameInputs(a, &repair.File{Inputs: []repair.Digest{d}}))
}
