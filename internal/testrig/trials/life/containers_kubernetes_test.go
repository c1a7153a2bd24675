//go:build trials

package life

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

var podOutages = flag.Int("pods", 0, "outages under Kubernetes; they need $KUBERNETES_BIN")

const kubectl = "kubectl -n shop "

// TestPods is TestCompose for a stateful set with Bitnami's image. "down" and "up" scale it to zero and back.
func TestPods(t *testing.T) {
	r := newStackRun(t, *podOutages)
	programs := os.Getenv("KUBERNETES_BIN")
	if programs == "" {
		t.Skip("missing prerequisite: $KUBERNETES_BIN")
	}
	site := clusters.NewKubernetes(*suite)
	site.Relocate(filepath.Join(testhost.WorkDir(), "trial-pods"))
	t.Cleanup(func() { require.NoError(t, site.Destroy()) })
	require.NoError(t, site.Up(r.ctx, 3, programs, "Parallel", "bitnami"))
	stackOperator{T: t, run: r, cluster: site}.installProgram()
	for i := range uint64(*podOutages) {
		seed := *firstSeed + i
		recovered := t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			runPodOutage(stackOperator{T: t, run: r, cluster: site, targets: "--kubernetes shop/db"}, seed)
		})
		require.True(t, recovered, "the next outage needs a cluster that is up")
	}
}

func runPodOutage(o stackOperator, seed uint64) {
	r := rand.New(rand.NewPCG(seed, 0))
	defer o.keepIfFailed("/opt/local-path-provisioner")
	defer func() {
		if o.Failed() {
			logs, _ := o.host().Output(o.ctx, kubectl+"get pods; "+kubectl+"logs -l app=db --prefix --tail=25") // they only explain the failure
			o.Log(logs)
		}
	}()
	scale := func(replicas int) string { return fmt.Sprintf(kubectl+"scale sts db --replicas=%d", replicas) }
	o.underLoad(
		func() { o.enter(scale(2) + " && " + kubectl + "wait --for=delete pod/db-2 --timeout=5m") },
		func() {
			o.enter(scale(0) + "; pkill -KILL -x mariadbd; " + kubectl + "wait --for=delete pod --all --timeout=5m")
		})
	if r.IntN(3) == 0 {
		o.enter(kubectl + "set env sts/db MARIADB_GALERA_CLUSTER_BOOTSTRAP=yes MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP=yes")
	} else {
		o.enter(kubectl + "patch sts db --patch " + forcedBootstrap(o, 2-r.IntN(3)/2))
	}
	if r.IntN(2) == 0 {
		o.enter("truncate -s 1M /opt/local-path-provisioner/*db-2/data/ibdata1")
	}
	bringBack := func(dir string) {
		switch screen := o.collect(dir); {
		case strings.Contains(screen, "The cluster is healthy"):
		case seed%2 == 0:
			o.pasteScreen(dir)
		default:
			o.planAndRun(dir, "")
		}
		o.requireAllRows()
	}
	bringBack("outage")
	o.enter(scale(0) + " && " + kubectl + "wait --for=delete pod --all --timeout=5m && " + scale(3) + " && sleep 20")
	bringBack("restart")
}

// forcedBootstrap returns the patch that makes one pod bootstrap, as the value galera.bootstrap.forceBootstrap does
// in bitnami/charts bitnami/mariadb-galera/templates/statefulset.yaml. It is one word of a shell.
func forcedBootstrap(o stackOperator, ordinal int) string {
	script := fmt.Sprintf(`NODE_ID=${HOSTNAME##*-}
if [[ "$NODE_ID" -eq "%d" ]]; then
  export MARIADB_GALERA_CLUSTER_BOOTSTRAP=yes
  export MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP=yes
fi
exec /opt/bitnami/scripts/mariadb-galera/entrypoint.sh /opt/bitnami/scripts/mariadb-galera/run.sh`, ordinal)
	command, err := json.Marshal([]string{"bash", "-ec", script})
	require.NoError(o, err)
	return fmt.Sprintf(`'{"spec":{"template":{"spec":{"containers":[{"name":"mariadb","command":%s}]}}}}'`, command)
}
