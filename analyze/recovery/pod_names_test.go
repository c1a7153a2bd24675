package recovery

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestPlaceholderExcusesOnlyTheNamesOfMembers(t *testing.T) {
	for name, test := range map[string]struct {
		cause, host string
		bootstrap   step.Traits
		want        bool
	}{
		"a member":       {"name-unresolved", "db-0.db", step.ProvidesName, true},
		"its full name":  {"pod-name-unresolved", "db-0.db.shop.svc", step.ProvidesName, true},
		"another host":   {"name-unresolved", "absent-0.db", step.ProvidesName, false},
		"another cause":  {"port-in-use", "db-0.db", step.ProvidesName, false},
		"no placeholder": {"name-unresolved", "db-0.db", 0, false},
	} {
		cause := &nodestate.Cause{ID: test.cause, Quote: "tcp://" + test.host + ":4567", Fix: "Fix it."}
		c := &analyze.Cluster{Nodes: []*analyze.Node{{Name: "db-0", Status: &nodestate.Status{Cause: cause}}}}
		commands := []analyze.Command{WithStep(analyze.Command{}, &step.Step{Effect: step.Edits, Traits: test.bootstrap})}
		assert.Equal(t, test.want, BootstrapProvidesName(c, analyze.StartFailure{Fix: cause.Fix}, commands), name)
	}
}
