package recovery

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestTheWayOutNamesTheRestartOfAnExitedDaemon(t *testing.T) {
	for probe, isNamed := range map[*analyze.Probe]bool{
		{Protocol: analyze.IncusProtocol, Units: "incus.service incus.socket"}: true,
		{Protocol: analyze.IncusProtocol}:                                      false, // a snap
		{Protocol: analyze.GaleraProtocol, Units: "mariadb"}:                   false,
	} {
		start := analyze.Command{Spec: step.Step{Kind: step.Start}, Work: &analyze.Work{Sites: []analyze.Site{{Node: "n1", Probe: probe}}}}
		advice := UsualWayOut(&analyze.Cluster{}, []analyze.Command{start})
		assert.Equal(t, isNamed, strings.Contains(advice, "systemctl restart --no-block"), probe.Units)
		assert.NotContains(t, advice, "incus.socket", "its stop shuts down the instances")
	}
}
