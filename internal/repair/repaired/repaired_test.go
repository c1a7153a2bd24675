package repaired_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
)

func TestCheckPostconditions(t *testing.T) {
	clean, refuses := analyze.Start{Outcome: analyze.Clean}, analyze.Start{Outcome: analyze.Refuses, Error: "no"}
	planned := analyze.Promise{Node: "n1", Term: 2, Index: 7}
	joiner := analyze.Promise{Node: "n1", Term: 2, Index: 7, Error: "older text"}
	for _, tt := range []struct {
		name          string
		postcondition analyze.Promise
		start         analyze.Start
		version1      bool
		warnings      int
		err           string
	}{
		{name: "met", postcondition: planned, start: clean},
		{name: "upper bound", postcondition: analyze.Promise{Node: "n1", Term: 2, Index: 5, Upper: &analyze.Bar{Term: 2, Index: 7}}, start: clean},
		{name: "other position", postcondition: analyze.Promise{Node: "n1", Term: 2, Index: 8}, start: clean, err: "n1: the result is at"},
		{name: "other cluster", postcondition: analyze.Promise{Node: "n1", Cluster: "b"}, start: clean, err: "is not a node directory in cluster b"},
		{name: "refuses", postcondition: planned, start: refuses, err: "instead of starting: no"},
		{name: "refuses, version 1", postcondition: planned, start: refuses, version1: true, warnings: 1},
		{name: "met, version 1", postcondition: planned, start: clean, version1: true},
		{name: "refuses elsewhere, version 1", postcondition: analyze.Promise{Node: "n1"}, start: refuses, version1: true, err: "instead of starting"},
		{name: "planned refusal", postcondition: joiner, start: analyze.Start{Outcome: analyze.Refuses, Error: joiner.Error}, version1: true},
		{name: "joiner crashes", postcondition: joiner, start: analyze.Start{Outcome: analyze.Crashes, Joins: true}, err: "must join other nodes"},
		{
			name: "another release would start", postcondition: joiner, err: "must join other nodes",
			start: analyze.Start{Outcome: analyze.Refuses, Joins: true, Others: []analyze.OtherStart{{}}},
		},
		{name: "joins", postcondition: joiner, start: analyze.Start{Outcome: analyze.Refuses, Joins: true}},
		{name: "joiner would bootstrap", postcondition: joiner, start: clean, err: "must join other nodes"},
		{name: "joiner fails otherwise", postcondition: joiner, start: refuses, err: "must join other nodes"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := &repair.File{Early: tt.version1, Plan: analyze.Plan{Promise: []analyze.Promise{tt.postcondition}}}
			node := &analyze.Node{Name: "n1", Start: tt.start, Position: analyze.Position{Term: 2, Index: 7}}
			warnings, err := repaired.CheckPostconditions(f, []analyze.Cluster{{Name: "a", Nodes: []*analyze.Node{node}}})
			assert.Len(t, warnings, tt.warnings)
			if tt.err == "" {
				assert.NoError(t, err)
			} else {
				assert.ErrorContains(t, err, tt.err)
			}
		})
	}
}

func TestStartThatDiscards(t *testing.T) {
	for _, tt := range []struct {
		name, system, loser string
		index               uint64
		err                 string
	}{
		{name: "announced", system: "galera", loser: "n1", index: 7},
		{name: "only another node's loss is announced", system: "galera", loser: "n2", index: 7, err: "discards instead of starting"},
		{name: "below the planned position", system: "galera", loser: "n1", index: 6, err: "the result is at"},
		{name: "Raft log", system: "cowsql", loser: "n1", index: 7, err: "discards instead of starting"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			plan := analyze.Plan{Promise: []analyze.Promise{{Node: "n1", Index: 7}}, Loses: []analyze.Loss{{Node: tt.loser}}}
			node := &analyze.Node{Name: "n1", System: tt.system, Start: analyze.Start{Outcome: analyze.Discards}, Position: analyze.Position{Index: tt.index}}

			_, err := repaired.CheckPostconditions(&repair.File{Plan: plan}, []analyze.Cluster{{Nodes: []*analyze.Node{node}}})

			if tt.err == "" {
				assert.NoError(t, err)
			} else {
				assert.ErrorContains(t, err, tt.err)
			}
		})
	}
}

// writeOutput returns a directory as repair writes it, without the files named in omit.
func writeOutput(t *testing.T, p analyze.Plan, omit ...string) string {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, (&repair.File{Schema: repair.Schema, Plan: p}).Write(&b))
	dir := t.TempDir()
	for name, data := range map[string][]byte{repaired.PlanName: b.Bytes(), repaired.ManifestName: nil, repaired.NotesName: nil} {
		if !slices.Contains(omit, name) {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), data, 0o600))
		}
	}
	return dir
}

func TestRecognize(t *testing.T) {
	plan := analyze.Plan{
		Promise: []analyze.Promise{{Node: "n1", Index: 7}}, Unproven: "n2 is lost", Commands: []analyze.Command{{Run: "untrusted"}},
	}
	output := writeOutput(t, plan)
	for _, tt := range []struct {
		name, input, dir string
		index            uint64
		recognized       bool
	}{
		{"the output", output, "n1", 7, true},
		{"one node of it", filepath.Join(output, "n1"), ".", 7, true},
		{"another position", output, "n1", 8, false},
		{"another directory", output, "n10", 7, false},
		{"a bundle", "", "n1", 7, false},
		{"no plan", t.TempDir(), "n1", 7, false},
		{"a plan saved next to the originals", writeOutput(t, plan, repaired.ManifestName, repaired.NotesName), "n1", 7, false},
		{"with a manifest of the operator", writeOutput(t, plan, repaired.NotesName), "n1", 7, false},
		{"with a copy of the notes", writeOutput(t, plan, repaired.ManifestName), "n1", 7, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "n1", Dir: tt.dir, Position: analyze.Position{Index: tt.index}}}}
			c.Verdict.Provisional = true
			repaired.Recognize(c, func(*analyze.Node) string { return tt.input })
			assert.Equal(t, !tt.recognized, c.Verdict.Provisional)
			if !tt.recognized {
				assert.Empty(t, c.Plans)
				return
			}
			require.Len(t, c.Plans, 1)
			assert.Equal(t, "n2 is lost", c.Plans[0].Unproven)
			require.Len(t, c.Plans[0].Commands, 1)
			assert.Contains(t, c.Plans[0].Commands[0].Run, repaired.NotesName)
		})
	}
}

func TestRecognizeKeepsTheLossStatementTrue(t *testing.T) {
	output := writeOutput(t, analyze.Plan{Promise: []analyze.Promise{{Node: "n1"}}, Provided: "there were no other members"})
	recognize := func(findings ...analyze.Finding) []analyze.Plan {
		c := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "n1", Dir: "n1"}}, Findings: findings}
		repaired.Recognize(c, func(*analyze.Node) string { return output })
		return c.Plans
	}
	plans := recognize()
	require.Len(t, plans, 1)
	assert.Equal(t, "there were no other members", plans[0].Provided)
	assert.Empty(t, recognize(analyze.Finding{Node: "n1", Impact: analyze.Impact{LossUnknown: "a table is corrupt"}}))
}

func TestRebuildPlan(t *testing.T) {
	rebuild := writeOutput(t, analyze.Plan{})
	copies := writeOutput(t, analyze.Plan{Promise: []analyze.Promise{{Node: "n1"}}})
	assert.Nil(t, repaired.RebuildPlan(os.DirFS(writeOutput(t, analyze.Plan{}, repaired.ManifestName))), "without a manifest")
	assert.NotNil(t, repaired.RebuildPlan(os.DirFS(rebuild)))
	assert.Nil(t, repaired.RebuildPlan(os.DirFS(copies)))
}
