package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func TestOutsiderIsLeftAlone(t *testing.T) {
	outsider := func(fate analyze.Fate, actions ...recovery.Action) Draft {
		d := twoNodes(fate, Comparison{Relation: Contained})
		d.Nodes[1].IsOutsider = true
		d.Actions = actions
		return d
	}
	assert.Len(t, Build(outsider(analyze.FateUnused)), 1)
	assert.Empty(t, Build(outsider(analyze.FateEmptied)))
	assert.Empty(t, Build(outsider(analyze.FateUnused, recovery.Action{Op: recovery.Stop, Host: &recovery.Host{Node: "n2"}})))
}

func TestDiscardingUsableWritesIsADecision(t *testing.T) {
	ahead := Comparison{Relation: Ahead, Losses: []analyze.Loss{{Node: "n2", Entries: 40}}}
	for name, tt := range map[string]struct {
		comparison           Comparison
		canBeBase, isDefault bool
		asks                 bool
	}{
		"ahead":    {ahead, true, true, true},
		"chosen":   {ahead, true, false, false},
		"unusable": {ahead, false, true, false},
		"behind":   {Comparison{Relation: Contained}, true, true, false},
	} {
		d := twoNodes(analyze.FateEmptied, tt.comparison)
		d.Nodes[1].CanBeBase = tt.canBeBase
		d.IsDefault = tt.isDefault
		plans := Build(d)
		assert.Equal(t, tt.asks, plans[0].Kind == analyze.Wait && len(plans[0].Fates) == 0, name)
		assert.Equal(t, analyze.FateEmptied, plans[len(plans)-1].FateOf("n2"), name)
	}
}
