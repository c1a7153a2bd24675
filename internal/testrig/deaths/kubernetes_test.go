//go:build trials

package deaths

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// TestKubernetesSite recovers a stateful set that deletes its claims when it is scaled down, has a
// log sidecar as its first container, and runs under a quota on a tainted machine.
func TestKubernetesSite(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	const (
		k         = "kubectl -n shop "
		resources = `{"requests": {"cpu": "10m", "memory": "32Mi"}}`
		site      = `[
			{"op": "add", "path": "/spec/template/spec/tolerations", "value": [{"key": "database", "operator": "Exists"}]},
			{"op": "add", "path": "/spec/template/spec/terminationGracePeriodSeconds", "value": 5},
			{"op": "add", "path": "/spec/template/spec/containers/0/resources", "value": ` + resources + `},
			{"op": "add", "path": "/spec/template/spec/containers/0", "value": {"name": "logs", "image": "pause:1", "resources": ` + resources + `,
				"volumeMounts": [{"name": "data", "mountPath": "/var/lib/mysql"}]}}]`
	)
	whenScaled := func(policy string) string {
		return k + `patch sts db -p '{"spec": {"persistentVolumeClaimRetentionPolicy": {"whenScaled": "` + policy + `"}}}'`
	}
	d := newDesk(t, "dead-kubernetes trixie", func(h hosts) { h.boot(nil) }, 3)
	kubernetesOutages()[0].cause(d)
	for _, line := range []string{
		"sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 0/' /opt/local-path-provisioner/*/grastate.dat",
		"kubectl taint node host1 database:NoSchedule",
		k + "create quota site --hard=requests.cpu=200m,requests.memory=512Mi",
		k + recovery.Line("patch sts db --type=json -p %s", site),
		k + "scale sts db --replicas=3",
		retried(k + "logs db-2 -c mariadb | grep 'gcomm: connecting'"),
		whenScaled("Delete"),
	} {
		d.must(0, line)
	}
	d.enter("lastwrite collect " + d.targets + " --out incident")
	d.must(0, "lastwrite plan incident -o recover.sh")
	assert.Contains(t, d.must(1, "sh recover.sh --yes"), "would delete the volumes")
	assert.Equal(t, "3", d.must(0, k+"get sts db -o jsonpath={.spec.replicas}"))
	d.must(0, whenScaled("Retain"))
	(&surprised{desk: d}).followScreens(d.enter("sh recover.sh --yes"))

	d.must(0, k+"annotate pods --all kubectl.kubernetes.io/default-container=mariadb") // for the client of the test hosts
	counts := writesThere.FindAllStringSubmatch(d.run("report"), -1)
	assert.Len(t, counts, 3)
	for _, m := range counts {
		assert.Equal(t, m[2], m[1], m[0])
	}
}
