package script

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
)

// TestKillCodeOnlyIfAUnitMayHang: a script without that code asks for a new analysis when it meets
// a starting unit. The next script must then have it, or the two would alternate forever.
func TestKillCodeOnlyIfAUnitMayHang(t *testing.T) {
	unit := func(state string) *nodestate.Facts {
		return &nodestate.Facts{Manager: &nodestate.Manager{Kind: nodestate.Systemd, State: state}}
	}
	for name, test := range map[string]struct {
		observed analyze.Observation
		kills    bool
	}{
		"a copy":                {analyze.Observation{}, true},
		"the unit was not seen": {analyze.Observation{Stopped: true}, true},
		"in its start":          {analyze.Observation{Running: true, Facts: unit(nodestate.Activating)}, true},
		"between restarts":      {analyze.Observation{Stopped: true, Facts: unit(nodestate.Activating)}, true},
		"inactive":              {analyze.Observation{Stopped: true, Facts: unit(nodestate.Inactive)}, false},
		"failed":                {analyze.Observation{Stopped: true, Facts: unit(nodestate.UnitFailed)}, false},
	} {
		stop := analyze.Command{Node: "n1", Run: "stop", Work: &analyze.Work{Server: analyze.Stops, Sites: []analyze.Site{{Node: "n1"}}}}
		r := Recovery{
			Cluster: &analyze.Cluster{Nodes: []*analyze.Node{{Name: "n1", Observed: test.observed}}},
			Plan:    &analyze.Plan{Commands: []analyze.Command{stop}},
		}
		uses := systemdGalera()
		r.addStepFeatures(uses)
		engine := assemble(uses)
		assert.Equal(t, test.kills, strings.Contains(engine, "stop_hung_units"), name)
		assert.Equal(t, !test.kills, strings.Contains(engine, "reject_hung_units"), name)
	}
}
