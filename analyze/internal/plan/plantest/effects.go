package plantest

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
)

// marker is every text of the injected problem.
const marker = "injected-fault"

func injected(node string) check.Problem {
	return check.Problem{Finding: analyze.Finding{ID: "LWX006", Node: node, Severity: analyze.Error, Detail: marker}}
}

// An effect is one of those that package check declares.
type effect struct {
	name    string
	declare func(check.Problem) check.Problem
	assert  func(*testing.T, result)
}

// A result is one plan for a cluster in which node has the injected problem.
type result struct {
	cluster *analyze.Cluster
	plan    *analyze.Plan
	node    string
}

func (r result) isKept() bool { return r.plan.FateOf(r.node) == analyze.FateKept }
func (r result) isBase() bool { return r.plan.Base == r.node && r.isKept() }

// startOf returns the index of the command that starts a node, or -1.
func (r result) startOf(node string) int {
	return slices.IndexFunc(r.plan.Commands, func(c analyze.Command) bool {
		if c.Work == nil { // a manual plan ends with its start
			last := &r.plan.Commands[len(r.plan.Commands)-1]
			return c.On(node) && c.Node == last.Node && c.Run == last.Run
		}
		return c.On(node) && c.Server() >= analyze.Starts
	})
}

func (r result) startsOnOwnData(node string) bool {
	return r.plan.FateOf(node) == analyze.FateKept && r.startOf(node) >= 0
}

func (r result) hasGap() bool {
	return slices.ContainsFunc(r.cluster.ProofGaps(r.plan), func(gap string) bool { return strings.Contains(gap, injected("").ID) })
}

func (r result) assertFixedBeforeStart(t *testing.T) {
	fix := slices.IndexFunc(r.plan.Commands, func(c analyze.Command) bool { return c.On(r.node) && strings.HasPrefix(c.Why, marker) })
	assert.True(t, 0 <= fix && fix < r.startOf(r.node), "fix at %d, start at %d", fix, r.startOf(r.node))
	assert.False(t, r.hasGap())
}

func effects() []effect {
	type problem = check.Problem
	with := func(e check.Effect) func(problem) problem { return func(p problem) problem { return p.With(e) } }
	fix := do.SetAside{Path: "/etc/" + marker, Why: marker}.On(nil)
	return []effect{
		{"undeclared", with(0), func(t *testing.T, r result) { assert.Equal(t, r.isKept(), r.hasGap()) }},
		{"BlocksStart", with(check.BlocksStart), func(t *testing.T, r result) { assert.False(t, r.isBase()) }},
		{"NeedsResync", with(check.NeedsResync), func(t *testing.T, r result) { assert.True(t, r.isBase() || !r.startsOnOwnData(r.node)) }},
		{"ResyncsPeers", with(check.ResyncsPeers), func(t *testing.T, r result) {
			for _, peer := range r.cluster.Nodes {
				assert.False(t, r.isBase() && peer.Name != r.node && r.startsOnOwnData(peer.Name), peer.Name)
			}
		}},
		{"FixedBy", func(p problem) problem { return p.FixedBy(fix).Titled(marker) }, func(t *testing.T, r result) {
			if r.startsOnOwnData(r.node) {
				r.assertFixedBeforeStart(t)
				assert.Regexp(t, "(?i)"+marker, r.plan.Title)
			}
		}},
		{"OutsideData", func(p problem) problem { return p.FixedBy(fix).With(check.OutsideData) }, func(t *testing.T, r result) {
			if r.startOf(r.node) >= 0 {
				r.assertFixedBeforeStart(t)
			}
		}},
		{"Forbids", func(p problem) problem { return p.Forbids(do.Start{Why: marker}.On(nil)) }, func(t *testing.T, r result) {
			assert.Equal(t, r.startOf(r.node) >= 0, slices.ContainsFunc(r.plan.Never, func(c analyze.Command) bool { return c.Why == marker }))
		}},
		{"Warns", func(p problem) problem { return p.Warns(marker) }, func(t *testing.T, r result) {
			assert.Equal(t, r.isKept(), slices.Contains(r.plan.Warnings, marker))
		}},
		{"Refuses", func(p problem) problem { return p.Refuses(marker) }, func(t *testing.T, r result) {
			assert.Equal(t, analyze.Refuses, analyzetest.NodeOf(t, *r.cluster, r.node).Start.Outcome)
		}},
		{"Loses", func(p problem) problem { return p.Loses(analyze.Loss{Node: p.Node, Text: marker}) }, func(t *testing.T, r result) {
			assert.Equal(t, r.isKept(), slices.ContainsFunc(r.plan.Loses, func(l analyze.Loss) bool { return l.Text == marker }))
		}},
		{"LossUnknown", func(p problem) problem { return p.LossUnknown(marker) }, func(t *testing.T, r result) {
			assert.True(t, !r.isKept() || strings.Contains(r.plan.Unproven, marker))
		}},
		{"MayBeAhead", func(p problem) problem { return p.LossUnknown(marker).With(check.MayBeAhead) }, func(t *testing.T, r result) {
			assert.Contains(t, r.plan.Unproven, marker)
		}},
		{"Harmless", func(p problem) problem { return p.Harmless(marker) }, func(t *testing.T, r result) { assert.False(t, r.hasGap()) }},
	}
}
