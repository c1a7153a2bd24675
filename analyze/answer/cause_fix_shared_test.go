package answer

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestACauseThatBlocksJoinersIsFixedBeforeTheBootstrap(t *testing.T) {
	base, joiner := recovery.NewHost("n1", "mariadb", "n1", "", ""), recovery.NewHost("n2", "mariadb", "n2", "", "")
	commands := recovery.Commands([]recovery.Action{{Op: recovery.Bootstrap, Host: base}, {Op: recovery.Start, Host: joiner, Later: true}})

	for name, test := range map[string]struct {
		nodes            []string
		blocksJoiners    bool
		isFirst, isAsked bool
	}{
		"on all nodes":        {[]string{"n1", "n2"}, true, true, true},
		"only on the joiner":  {[]string{"n2"}, true, false, false},
		"it ends a bootstrap": {[]string{"n1"}, false, true, false},
	} {
		failure := analyze.StartFailure{Nodes: test.nodes, Fix: "Renew it.", CanWait: true, CanRetry: true, BlocksJoiners: test.blocksJoiners}
		c := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "n1"}, {Name: "n2"}}, StartFailures: []analyze.StartFailure{failure}}
		c.Units.Seqnos = true

		steps := withCauseFixes(c, &analyze.Plan{}, commands)
		at := slices.IndexFunc(steps, isCauseFix)
		assert.Equal(t, test.isFirst, at == 0, name)
		assert.Equal(t, test.isAsked, !steps[at].Spec.Traits.Has(step.IsAdvice), name)
	}
}
