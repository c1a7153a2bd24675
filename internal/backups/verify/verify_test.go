package verify_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/report"
)

func TestRestorable(t *testing.T) {
	clean, refuses := analyze.Start{Outcome: analyze.Clean}, analyze.Start{Outcome: analyze.Refuses, Error: "bad page"}
	joins := analyze.Start{Outcome: analyze.Refuses, Joins: true}
	edit := analyze.Plan{Base: "n1", Kind: analyze.Edit, Title: "Edit"}
	lossyEdit := edit
	lossyEdit.Loses = []analyze.Loss{{Node: "n1", Entries: 3}}
	lateEdit := edit
	lateEdit.Loses = []analyze.Loss{{Node: "n1", Entries: 3, Unapplied: true}}
	damage := []parse.Damage{{Span: parse.Span{File: "t.ibd"}}}
	for _, tt := range []struct {
		name                  string
		node                  analyze.Node
		plan                  analyze.Plan
		hasError, healthyPeer bool
		restorable            bool
		how                   string
	}{
		{name: "intact", node: analyze.Node{Start: clean}, restorable: true, how: "starts with all its data"},
		{name: "starts with an error", node: analyze.Node{Start: clean}, hasError: true, how: "cannot be restored as it is"},
		{name: "refuses", node: analyze.Node{Start: refuses}, hasError: true, how: "does not start: bad page"},
		{name: "needs an edit", node: analyze.Node{Start: refuses}, plan: edit, restorable: true, how: "can be restored; run analyze before any start"},
		{name: "the edit loses entries", node: analyze.Node{Start: refuses}, plan: lossyEdit, how: "does not start: bad page"},
		{name: "applied late", node: analyze.Node{Start: refuses}, plan: lateEdit, restorable: true, how: "can be restored; run analyze before any start"},
		{name: "needs a repair", node: analyze.Node{Start: refuses}, plan: analyze.Plan{Base: "n1", Kind: analyze.Repair}, how: "does not start: bad page"},
		{name: "joins a peer", node: analyze.Node{Start: joins}, healthyPeer: true, restorable: true, how: "joins the cluster once another " +
			"node is running"},
		{name: "joins with an error", node: analyze.Node{Start: joins}, healthyPeer: true, hasError: true, how: "joins the cluster once another " +
			"node is running"},
		{name: "no peer to join", node: analyze.Node{Start: joins}, how: "does not start"},
		{name: "arbitrator", node: analyze.Node{Role: "arbitrator"}, restorable: true, how: "an arbitrator: it holds no data"},
		{name: "no forecast", node: analyze.Node{Start: analyze.Start{Outcome: analyze.Unknown, Joins: true}}, how: "may or may not start; test it with a restore"},
		{name: "missing files", node: analyze.Node{Start: clean, Gaps: true}, how: "files are missing; starts with all its data"},
		{
			name: "corrupt pages", how: "tables are damaged",
			node: analyze.Node{Start: clean, Damage: damage, Checked: []analyze.FileCheck{{File: "t.ibd", Damaged: 2, Mended: 1}}},
		},
		{
			name: "pages that recovery repairs", restorable: true, how: "starts with all its data",
			node: analyze.Node{Start: clean, Damage: damage, Checked: []analyze.FileCheck{{File: "t.ibd", Damaged: 2, Mended: 2}}},
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.node.Name = "n1"
			c := analyze.Cluster{Nodes: []*analyze.Node{&tt.node}, Plans: []analyze.Plan{tt.plan}}
			var problems []verify.Problem
			if tt.hasError {
				c.Findings = []analyze.Finding{{ID: "LWG001", Node: "n1", Severity: analyze.Error, Detail: "detail"}}
				problems = []verify.Problem{{ID: "LWG001", Detail: "detail"}}
			}
			if tt.healthyPeer {
				c.Nodes = append(c.Nodes, &analyze.Node{Name: "n2", Start: clean})
			}
			r := verifyWithData([]analyze.Cluster{c})
			assert.Equal(t, tt.restorable, r.Restorable)
			assert.Equal(t, tt.how, r.Nodes[0].How)
			assert.Equal(t, problems, r.Nodes[0].Problems)
		})
	}
}

func TestNoVerdictAdvisesAPlan(t *testing.T) {
	for _, kind := range []analyze.AnswerKind{analyze.Edit, analyze.Wait, analyze.Choose} {
		c := analyze.Cluster{Answer: analyze.Answer{Kind: kind}}
		for _, name := range []string{"newer", "older"} {
			c.Nodes = append(c.Nodes, &analyze.Node{Name: name, Start: analyze.Start{Outcome: analyze.Refuses}})
			c.Plans = append(c.Plans, analyze.Plan{Base: name, Kind: analyze.Edit, Title: "Bootstrap " + name})
		}
		c.Plans[1].Loses = []analyze.Loss{{Node: "newer", Entries: 84}}

		for _, n := range verifyWithData([]analyze.Cluster{c}).Nodes {
			assert.True(t, n.Restorable, n.Name)
			assert.NotContains(t, n.How, "Bootstrap", kind)
		}
	}
}

func TestAnErrorCountsAlikeOnEveryNode(t *testing.T) {
	for impact, restorable := range map[analyze.Impact]bool{{Editable: true}: true, {LossUnknown: "a table is damaged"}: false} {
		for _, start := range []analyze.Start{{Outcome: analyze.Clean, Joins: true}, {Outcome: analyze.Refuses}} {
			c := analyze.Cluster{Plans: []analyze.Plan{{Base: "n1", Kind: analyze.Edit}}}
			for _, name := range []string{"n1", "n2"} {
				c.Nodes = append(c.Nodes, &analyze.Node{Name: name, System: "galera", Start: start})
				c.Findings = append(c.Findings, analyze.Finding{Node: name, Severity: analyze.Error, Impact: impact})
			}
			for _, n := range verifyWithData([]analyze.Cluster{c}).Nodes {
				assert.Equal(t, restorable, n.Restorable, "%s, %+v, %s", n.Name, impact, start.Outcome)
			}
		}
	}
}

func TestUncheckedPagesAreDisclosed(t *testing.T) {
	caveats := func(system string, kinds ...string) []string {
		n := &analyze.Node{System: system}
		for _, kind := range kinds {
			n.Checked = append(n.Checked, analyze.FileCheck{Kinds: []analyze.PageCount{{Kind: kind, Pages: 3}}})
		}
		return verifyWithData([]analyze.Cluster{{Nodes: []*analyze.Node{n}}}).Nodes[0].Caveats
	}
	assert.Empty(t, caveats("galera", "crc32"))
	assert.Len(t, caveats("galera", "crc32", "encrypted"), 1)
	for _, system := range []string{"galera", "wesql", "manticore"} {
		assert.Len(t, caveats(system), 1, system)
	}
}

func TestCompareManifest(t *testing.T) {
	file := func(name, content string) source.ManifestFile {
		return source.ManifestFile{Path: name, Size: int64(len(content)), SHA256: sha256.Sum256([]byte(content))}
	}
	manifest := bytes.NewBufferString("%%%% HASHDEEP-1.0\n%%%% size,sha256,filename\n")
	for _, name := range []string{"changed", "missing", "same"} {
		fmt.Fprintf(manifest, "3,%x,%s\n", sha256.Sum256([]byte("old")), name)
	}
	have := &source.Manifest{Files: []source.ManifestFile{file("MANIFEST.txt", ""), file("added", ""), file("changed", "new"), file("same", "old")}}
	r := verifyWithData(nil)
	require.NoError(t, r.CompareManifest(manifest, have))
	assert.False(t, r.Restorable)
	assert.Equal(t, 3, r.Compared)
	assert.Equal(t, []verify.Mismatch{
		{Path: "changed", Problem: "differs from the manifest"},
		{Path: "missing", Problem: "is in the manifest but missing"},
		{Path: "added", Problem: "is not in the manifest"},
	}, r.Files)
	assert.Error(t, r.CompareManifest(strings.NewReader("no manifest"), have))
}

// A witness is the model of a node that has its data.
type witness struct{}

func (witness) DataPremise() analyze.Premise {
	return analyze.DataPresent.Of("").Shown("it has tables", analyze.Quote("", parse.Span{File: "ibdata1"}, ""))
}

func verifyWithData(clusters []analyze.Cluster) *verify.Result {
	for _, c := range clusters {
		for _, n := range c.Nodes {
			n.Model = witness{}
		}
	}
	return verify.Clusters(report.Tool{}, clusters, nil)
}

func TestCleanForecastIsNoEvidenceOfData(t *testing.T) {
	c := analyze.Cluster{Nodes: []*analyze.Node{{Start: analyze.Start{Outcome: analyze.Clean}}}}
	assert.Equal(t, report.BackupBad, verify.Clusters(report.Tool{}, []analyze.Cluster{c}, nil).Nodes[0].Verdict)
}
