package conclude

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// denyingLosses returns the analysis of a split brain by a judge that takes one side to contain the other.
func denyingLosses(t *testing.T, family, name string) *Analysis {
	a := analyzed(t, caseNodes(t, family, name))
	c := &a.Result.Clusters[0]
	c.Plans, c.Verdict.Decided = c.Plans[:1], true

	p := &c.Plans[0]
	require.NotEmpty(t, p.Loses)
	p.Loses, p.Basis, p.Unproven, p.Provided = nil, nil, "", ""
	return a
}

func hasWork(a analyze.Answer) bool {
	return slices.ContainsFunc(slices.Concat(a.Now, a.Then), func(c analyze.Command) bool { return c.Work != nil })
}

func TestAVetoWithholdsTheDefaultSteps(t *testing.T) {
	for family, name := range map[string]string{
		"galera": splitBrain, "cowsql": "split-brain-two-recoveries", "manticore": "split-brain-every-type", "wesql": "split-brain-forced-single",
	} {
		t.Run(family, func(t *testing.T) {
			c := concluded(t, denyingLosses(t, family, name), Request{})

			require.Len(t, c.Plans, 2)
			assert.True(t, c.Plans[1].IsVetoed())
			assert.Equal(t, analyze.Wait, c.Answer.Kind)
			assert.False(t, hasWork(c.Answer))
			assert.False(t, c.Answer.Loses.Known)
			assert.NotContains(t, c.Incident.Summary, "Nothing is lost")
			assert.Contains(t, c.Answer.Headline, c.Audit.Plans[0].Vetoes[0].Reason)
			assert.NotEmpty(t, c.Histories)

			chosen := concluded(t, denyingLosses(t, family, name), Request{Plan: c.Plans[1].ID})
			assert.True(t, hasWork(chosen.Answer))
			assert.Equal(t, analyze.LossUnstated, chosen.Answer.Loses.Kind)
			assert.Len(t, chosen.Plans[0].Commands, len(c.Plans[1].Commands))
		})
	}
}

func TestTheAuditReadsTheCommands(t *testing.T) {
	for name, tamper := range map[string]func(c *analyze.Command, other string){
		"another node is bootstrapped": func(c *analyze.Command, other string) { c.Work.Sites[0].Node = other },
		"the base is set aside": func(c *analyze.Command, _ string) {
			c.Spec.Object.Files = []string{c.Work.Sites[0].Data}
			c.Spec.Traits |= step.Moves
		},
		"its seqno is lowered": func(c *analyze.Command, _ string) {
			c.Spec.Object.Files, c.Spec.Object.Sets = []string{"/grastate.dat"}, []string{"seqno: 1"}
		},
	} {
		a := analyzed(t, caseNodes(t, "galera", stopped))
		p := &a.Result.Clusters[0].Plans[0]
		other := p.Fates[slices.IndexFunc(p.Fates, func(f analyze.NodeFate) bool { return f.Node != p.Base })]
		bootstrap := slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Forms })
		tamper(&p.Commands[bootstrap], other.Node)
		p.Placement = nil

		vetoes := concluded(t, a, Request{}).Audit.Plans[0].Vetoes
		require.NotEmpty(t, vetoes, name)
		assert.Equal(t, audit.BaseKept, vetoes[0].Rule, name)
	}
}

func TestAVetoCanBeRecomputedFromJSON(t *testing.T) {
	text, err := json.Marshal(concluded(t, denyingLosses(t, "galera", splitBrain), Request{}).Audit)
	require.NoError(t, err)

	var record audit.Record
	require.NoError(t, json.Unmarshal(text, &record))
	require.NotEmpty(t, record.Plans[0].Vetoes)
	assert.Equal(t, record.Plans[0].Vetoes, audit.Check(&record.Ledger, &record.Plans[0].Plan))
}

func TestAVetoRemovesAFallback(t *testing.T) {
	a := analyzed(t, caseNodes(t, "galera", "all-killed-under-load"))
	fallbacks := a.Result.Clusters[0].Plans[0].Procedure.Fallbacks
	require.Len(t, fallbacks, 2)
	bootstrap := slices.IndexFunc(fallbacks[0].Commands, func(c analyze.Command) bool { return c.Server() == analyze.Forms })
	fallbacks[0].Commands[bootstrap].Work.Sites[0].Node = fallbacks[1].Base

	joint := concluded(t, a, Request{}).Plans[0]
	assert.False(t, joint.IsVetoed())
	require.Len(t, joint.Procedure.Fallbacks, 1)
	assert.Equal(t, fallbacks[1].Base, joint.Procedure.Fallbacks[0].Base)
}
