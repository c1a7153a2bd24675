package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

func TestOnlyAnUnforcedOperatorExplainsABootstrap(t *testing.T) {
	for name, c := range map[string]struct {
		operator                    *nodestate.Operator
		isOnlyBootstrap, isOrdinary bool
	}{
		"its recovery":     {&nodestate.Operator{}, true, true},
		"another sign":     {&nodestate.Operator{}, false, false},
		"no operator":      {nil, true, false},
		"without recovery": {&nodestate.Operator{IsDisabled: true}, true, false},
		"a forced pod":     {&nodestate.Operator{Forced: nodestate.AnotherPod}, true, false},
	} {
		victim := node(t, "n2", 1, members("n1", "n2")).Model
		victim.Node.Observed.Start = &nodestate.ContainerStart{Operator: c.operator}
		found := []checks.Erasure{{Victim: victim, IsOnlyBootstrap: c.isOnlyBootstrap}}
		assert.Equal(t, c.isOrdinary, checks.IsOrdinaryOperatorRecovery(new(state.Comparison), found), name)
	}
}
