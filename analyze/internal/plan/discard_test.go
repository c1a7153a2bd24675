package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func TestNodeWithoutProofOfMembershipIsLeftAlone(t *testing.T) {
	with := func(fate analyze.Fate, actions ...recovery.Action) Draft {
		d := twoNodes(fate, Comparison{Relation: Contained})
		d.Actions = actions
		return d
	}
	assert.Len(t, Build(with(analyze.FateUnused)), 1)
	for _, fate := range []analyze.Fate{analyze.FateEmptied, analyze.FateReset, analyze.FateRebuilt, analyze.FateResynced} {
		assert.Empty(t, Build(with(fate)), fate)
		assert.Len(t, chosen.Build(with(fate)), 1, fate)
	}
	assert.Empty(t, Build(with(analyze.FateUnused, recovery.Action{Op: recovery.Stop, Host: &recovery.Host{Node: "n2"}})))
}

func TestDiscardingUsableWritesIsADecision(t *testing.T) {
	ahead := Comparison{Relation: Ahead, Losses: []analyze.Loss{{Node: "n2", Entries: 40}}}
	uncommitted := Comparison{Relation: Forked, Losses: []analyze.Loss{{Node: "n2", Entries: 40, Uncommitted: true}}}
	for name, tt := range map[string]struct {
		subject    Subject
		comparison Comparison
		drafts     int
		asks       bool
	}{
		"ahead":                    {Subject{}, ahead, 1, true},
		"with another plan":        {Subject{}, ahead, 2, true},
		"the only side with plans": {Subject{IsUndecided: true}, ahead, 1, true},
		"a choice between sides":   {Subject{IsUndecided: true}, ahead, 2, false},
		"chosen":                   {Subject{IsChosen: true}, ahead, 1, false},
		"unusable":                 {Subject{CanReplace: func(_, _ string) bool { return false }}, ahead, 1, false},
		"uncommitted":              {Subject{}, uncommitted, 1, false},
		"behind":                   {Subject{}, Comparison{Relation: Contained}, 1, false},
	} {
		for _, fate := range []analyze.Fate{analyze.FateEmptied, analyze.FateRebuilt, analyze.FateUnused} {
			d := twoNodes(fate, tt.comparison)
			tt.subject.Members = chosen.Members
			plans := tt.subject.Build([]Draft{d, d}[:tt.drafts]...)
			assert.Equal(t, tt.asks, plans[0].Kind == analyze.Wait && len(plans[0].Fates) == 0, name)
			assert.Equal(t, fate, plans[len(plans)-1].FateOf("n2"), name)
		}
	}
}
