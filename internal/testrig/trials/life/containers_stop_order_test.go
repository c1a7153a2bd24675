//go:build trials

package life

import (
	"flag"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/kit/prose"
)

var staleNodes = flag.String("stale", "", "for TestStopOrder: the stale node of each outage, as in db1,db2,db3")

// TestStopOrder: after a boot, the members of the last view wait because they see a stale node. The first script
// recovers the cluster, and none of its stops lets them form one under the zero UUID.
func TestStopOrder(t *testing.T) {
	r := newStackRun(t, len(*staleNodes))
	site := clusters.NewCompose(*suite, filepath.Join(testhost.WorkDir(), "trial-stop-order"))
	t.Cleanup(func() { require.NoError(t, site.Destroy()) })
	require.NoError(t, site.Boot(r.ctx))
	stackOperator{T: t, run: r, cluster: site.Cluster}.installProgram()

	for stale := range strings.SplitSeq(*staleNodes, ",") {
		t.Run(stale, func(t *testing.T) { r.recoverWaitingContainers(t, site, stale) })
	}
}

func (r *run) recoverWaitingContainers(t *testing.T, site *clusters.Compose, stale string) {
	ctx := r.ctx
	o := stackOperator{T: t, run: r, cluster: site.Cluster, targets: "--docker"}
	defer o.keepIfFailed(dockerVolumes)
	require.NoError(t, site.Form(ctx, clusters.Stack{
		First: "db1", Leftover: clusters.NewClusterOption, IsTidied: true, Addresses: clusters.AllMembers,
		RestartPolicy: "always", SSTMethod: "mariabackup", Password: clusters.InVariable,
	}))
	before := servedUUIDs(ctx, site)

	o.underLoad(func() { require.NoError(t, site.Crash(ctx, []string{stale})) }, func() {})

	// One member starts late. Otherwise the two may meet, and form a cluster, before the stale node listens.
	late := "shop-" + prose.Either(stale == "db3", "db2", "db3") + "-1"
	o.enter("docker update --restart=no " + late + " && sleep 2")
	require.NoError(t, site.Reboot(ctx))
	o.enter("sleep 15 && docker update --restart=always " + late + " && docker start " + late + " && sleep 20")
	require.Empty(t, servedUUIDs(ctx, site), "the outage did not arise")

	require.Equal(t, analyze.LosesNothing, o.awaitAnswer("outage").Loses.Kind)
	if *typesSteps {
		o.pasteScreen("outage")
	} else {
		o.planAndRun("outage", "")
	}
	o.requireAllRows()
	require.Equal(t, before, servedUUIDs(ctx, site))
}
