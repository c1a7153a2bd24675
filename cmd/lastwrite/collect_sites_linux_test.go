package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// mock runs a line before the usual behaviour of a client.
func (s *mockSite) mock(client, line string) {
	s.write("bin/"+client, "#!/bin/sh\n"+line+"\n"+mockClients[client]+"\n")
}

func TestCollectWithOldSSHAndSmallDisks(t *testing.T) {
	s := newMockSite(t, "cowsql", "disk-full-single-node", onOwnHost)
	s.mock("ssh", `case $* in *RemoteCommand*) echo 'Bad configuration option: remotecommand' >&2; exit 255 ;; esac`)
	s.mock("mktemp", `echo "$2" >>"$SITE/tried"; command -p mktemp -d "$TMPDIR/lastwrite.XXXXXX"`)
	s.mock("df", `echo "disk 1 1 $(grep -q ^/var/tmp/ "$SITE/tried" && echo 9999999 || echo 10240) 1% /"`)
	_, out := s.collect("--path", "data", "--ssh", s.nodes[0])
	assert.Contains(t, out, "has 1 node")
	assert.Len(t, strings.Fields(s.read("tried")), 2)
}

// TestCollectFromRestrictedKubernetes: no case waits for a timeout, or leaves a pod.
func TestCollectFromRestrictedKubernetes(t *testing.T) {
	for name, test := range map[string]struct{ accessMode, kubectl, says string }{
		"a sidecar comes first": {says: "has 1 node"},
		"ReadWriteOncePod":      {accessMode: "ReadWriteOncePod", says: "whenScaled"},
		"the machine is off":    {kubectl: `*"get node"*) exec echo '{"status": {"conditions": [{"type": "Ready", "status": "Unknown"}]}}' ;;`, says: "--force"},
		"the quota is used up":  {kubectl: `*create*) echo 'is forbidden: exceeded quota' >&2; exit 1 ;;`, says: "Raise the quota"},
		"the image is missing": {says: "ErrImagePull", kubectl: `*" wait "*) exit 1 ;;
			*"get pod "*) exec echo '{"status": {"containerStatuses": [{"state": {"waiting": {"reason": "ErrImagePull"}}}]}}' ;;`},
	} {
		t.Run(name, func(t *testing.T) {
			s := newMockSite(t, "manticore", "clean-stop-staggered", func(i int, _ string) string { return fmt.Sprintf("claims/shop_data-db-%d", i) })
			s.mock("kubectl", "case $* in "+test.kubectl+" esac")
			s.write("statefulset.json", `{"spec": {"volumeClaimTemplates": [{"metadata": {"name": "data"}}], "template": {"spec": {"containers": [
				{"name": "logs", "image": "logs", "volumeMounts": [{"name": "data"}]}, {"name": "pxc", "image": "server", "volumeMounts": [{"name": "data"}]}]}}}}`)
			s.write("persistentvolumeclaims,pods.json", `{"items": [
				{"kind": "Pod", "metadata": {"name": "db-0"}, "spec": {"nodeName": "w1", "containers": [{"name": "pxc", "securityContext": {"runAsUser": 1000650000}}]}},
				{"kind": "PersistentVolumeClaim", "metadata": {"name": "data-db-0"}, "spec": {"accessModes": ["`+test.accessMode+`"]}}]}`)
			s.write("created", "")
			s.write("deleted", "")
			_, out := s.collect("--kubernetes", "shop/db")
			assert.Contains(t, out, test.says)
			for _, field := range []string{`"kind":"Pod"`, `"image":"server"`, `"runAsUser":1000650000`, `"requests"`} {
				assert.Len(t, strings.Fields(s.read("deleted")), strings.Count(s.read("created"), field), field)
			}
		})
	}
}

func TestCollectFromBindMounts(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "galera", "grastate-deleted", func(_ int, node string) string { return "bind-mounts/srv/" + node + "/_data" })
	describe := func(otherMount string) {
		var containers []string
		for _, node := range s.nodes {
			containers = append(containers, fmt.Sprintf(`{"Name": "/%[1]s", "Mounts": [{"Destination": %[2]q},
				{"Type": "bind", "Source": "/srv/%[1]s", "Destination": "/var/lib/mysql"}]}`, node, otherMount))
		}
		s.write("containers.json", "["+strings.Join(containers, ",")+"]")
	}
	describe("/var/lib/kolla/config_files/")
	_, out := s.collect("--docker")
	assert.Contains(t, out, "lastwrite collect --ssh")
	assert.NoDirExists(t, s.out)

	describe("/etc/localtime")
	s.collect("--docker")
	status, _, errs := cli.Run(t, "plan", s.out, "-o", filepath.Join(s.dir, "recover.sh"))
	require.Zero(t, status, errs)
	assert.Contains(t, s.read("recover.sh"), " /srv/node2/grastate.dat")
	assert.Contains(t, s.read("recover.sh"), "volume=/srv/node2 ")
}

func TestCollectFromAnotherDataRoot(t *testing.T) {
	fixtures.FullTier(t)
	volume := func(node string) string { return "/srv/engine/volumes/" + node + "/_data" }
	s := newMockSite(t, "galera", "grastate-deleted", func(_ int, node string) string { return "docker-data-root" + volume(node) })
	var containers []string
	for _, node := range s.nodes {
		containers = append(containers, fmt.Sprintf(`{"Name": "/%[1]s",
			"Mounts": [{"Type": "volume", "Name": %[1]q, "Source": %[2]q, "Destination": "/var/lib/mysql"}]}`, node, volume(node)))
	}
	s.write("containers.json", "["+strings.Join(containers, ",")+"]")

	s.collect("--docker")
	status, _, errs := cli.Run(t, "plan", s.out, "-o", filepath.Join(s.dir, "recover.sh"))
	require.Zero(t, status, errs)
	assert.Contains(t, s.read("recover.sh"), " "+volume("node2")+"/grastate.dat")
	assert.Contains(t, s.read("recover.sh"), "volume=node2 ")
	assert.NotContains(t, s.read("recover.sh"), "/var/lib/docker/volumes")
}

// TestUnreachableHostWithoutAView: after a clean stop, with a wrapped cache and the log in the journal, no
// file names the members. A host that collect cannot reach may be ahead, unless another one left last.
func TestUnreachableHostWithoutAView(t *testing.T) {
	fixtures.FullTier(t)
	for name, isLastOff := range map[string]bool{"the last node is off": true, "another node is off": false} {
		t.Run(name, func(t *testing.T) {
			s := newMockSite(t, "galera", "clean-stop-one-by-one", onOwnHost)
			var off string
			for _, node := range s.nodes {
				for _, file := range []string{"galera.cache", "error.log"} {
					require.NoError(t, os.Remove(filepath.Join(s.dir, node, "data", file)))
				}
				if strings.Contains(s.read(node+"/data/grastate.dat"), "safe_to_bootstrap: 1") == isLastOff {
					off = node
				}
			}
			require.NoError(t, os.Rename(filepath.Join(s.dir, off), filepath.Join(s.dir, "off")))
			_, out := s.collect("--path", "data", "--ssh", strings.Join(s.nodes, ","))
			assert.Equal(t, isLastOff, strings.Contains(out, "--lost "+off), out)
			plan := func(options ...string) int {
				status, _, _ := cli.Run(t, append([]string{"plan", s.out, "-o", filepath.Join(t.TempDir(), "recover.sh")}, options...)...)
				return status
			}
			assert.Equal(t, isLastOff, plan() != 0)
			assert.Zero(t, plan("--lost", off))
			assert.Zero(t, plan(off+"="+filepath.Join(s.dir, "off/data")), "a copy of the host replaces its bundle")
		})
	}
}
