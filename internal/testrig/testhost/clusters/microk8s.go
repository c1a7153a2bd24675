package clusters

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// MicroK8sBackend is the Raft directory of a MicroK8s host.
const MicroK8sBackend = "/var/snap/microk8s/current/var/kubernetes/backend"

// MicroK8s is a cluster of k8s-dqlite, kube-apiserver and the wrappers of the snap. snapd, kubelite and the join are imitated.
// Each write creates a ConfigMap.
type MicroK8s struct{ *Cluster }

// NewMicroK8s returns a cluster with the files in $MICROK8S. The hosts of Incus have all libraries that these need.
func NewMicroK8s() *MicroK8s {
	c := &MicroK8s{NewIncus().Cluster}
	c.product, c.units, c.backup = c, "snap.microk8s.daemon-k8s-dqlite snap.microk8s.daemon-kubelite", "var/snap/microk8s"
	c.Relocate(filepath.Join(testhost.WorkDir(), "trixie-microk8s"))
	return c
}

func snapUnit(command string) string {
	return "[Service]\nExecStart=/usr/local/bin/in-snap " + command + "\nRestart=on-failure\nTimeoutStopSec=30\n[Install]\nWantedBy=multi-user.target\n"
}

var microK8sFiles = map[string]string{
	"/etc/systemd/system/snap.microk8s.daemon-k8s-dqlite.service": snapUnit("/snap/microk8s/1/run-k8s-dqlite-with-args"),
	"/etc/systemd/system/snap.microk8s.daemon-kubelite.service":   snapUnit("/usr/local/bin/kubelite"),

	"/snap/microk8s/1/meta/snap.yaml": "confinement: classic\n",
	"/usr/local/bin/microk8s":         "#!/bin/sh\nexec in-snap /snap/microk8s/1/microk8s.wrapper \"$@\"\n",
	"/usr/local/bin/in-snap": `#!/bin/sh
export SNAP=/snap/microk8s/1 SNAP_DATA=/var/snap/microk8s/1 SNAP_COMMON=/var/snap/microk8s/common SNAP_NAME=microk8s
export REAL_PATH="$PATH" SNAP_LIBRARY_PATH=/usr/lib SNAPCRAFT_ARCH_TRIPLET=none
exec "$@"
`,

	// The columns and words are those of canonical/snapd cmd/snap/cmd_services.go.
	"/usr/local/bin/snap": `#!/bin/sh
set -e
units='snap.microk8s.daemon-k8s-dqlite snap.microk8s.daemon-kubelite'
case $* in
'services microk8s')
	echo 'Service  Startup  Current  Notes'
	for unit in $units; do echo "${unit#snap.}  $(systemctl is-enabled $unit)  $(systemctl -q is-active $unit || printf in)active  -"; done ;;
'stop --disable microk8s') systemctl -q disable --now $units; echo Stopped. ;;
'start --enable microk8s') systemctl -q enable --now $units; echo Started. ;;
'restart microk8s') systemctl restart $units; echo Restarted. ;;
*) echo "snap $* is not imitated" >&2; exit 1 ;;
esac
`,

	"/usr/local/bin/kubelite": `#!/bin/sh
key=$SNAP_DATA/credentials/accounts.key
eval "set -- $(grep -e ^--etcd-servers -e ^--feature-gates "$SNAP_DATA/args/kube-apiserver" | tr '\n' ' ')"
exec "$SNAP/kube-apiserver" "$@" --bind-address=127.0.0.1 --secure-port=16443 --advertise-address="$(hostname -i)" --cert-dir="$SNAP_DATA/certs" \
	--token-auth-file="$SNAP_DATA/credentials/tokens" --service-cluster-ip-range=10.152.183.0/24 \
	--service-account-issuer=test --service-account-key-file="$key" --service-account-signing-key-file="$key"
`,
	"/var/snap/microk8s/1/credentials/tokens": "throwaway,admin,admin,system:masters\n",
	"/var/snap/microk8s/1/credentials/client.config": `current-context: test
contexts: [{name: test, context: {cluster: test, user: test}}]
clusters: [{name: test, cluster: {server: "https://127.0.0.1:16443", insecure-skip-tls-verify: true}}]
users: [{name: test, user: {token: throwaway}}]
`,

	// Without these, the wrapper would try to change settings of the kernel, which the hosts share with the machine.
	"/var/snap/microk8s/1/var/lock/skip-aio-tune.lock":     "",
	"/var/snap/microk8s/1/var/lock/skip-inotify-tune.lock": "",
}

func (c *MicroK8s) nodes() []string { return c.hostNames() }

func (c *MicroK8s) form(ctx context.Context, _ int, _ []string) error {
	if err := testhost.Each(c.Hosts(), func(h *testhost.Host) error { return c.install(ctx, h) }); err != nil {
		return err
	}

	first := c.Host(1)
	err := first.Run(ctx, `in-snap bash -c '. $SNAP/actions/common/utils.sh; init_cluster'`,
		"echo 'Address: "+first.Address+":19001' >"+MicroK8sBackend+"/init.yaml", "systemctl start "+c.serverUnit())
	for i := 2; i <= len(c.Hosts()) && err == nil; i++ {
		err = c.Join(ctx, c.Host(i), first)
	}
	if err != nil {
		return err
	}
	return testhost.Each(c.Hosts(), func(h *testhost.Host) error { return h.Run(ctx, "snap start --enable microk8s") })
}

func (c *MicroK8s) install(ctx context.Context, h *testhost.Host) error {
	files := os.Getenv("MICROK8S")
	if files == "" {
		return errors.New("$MICROK8S is not set: see docs/dev/test-hosts.md")
	}

	err := errors.Join(h.WriteFiles(microK8sFiles), h.WriteFiles(map[string]string{"/etc/hosts": c.hostsFile()}))
	return errors.Join(err, testhost.Copy(ctx, files+"/.", h.Path("/snap/microk8s/1")), h.Run(ctx,
		"systemctl mask --now incus.socket incus-user.socket incus.service && rm -rf /var/lib/incus",
		"cd /snap/microk8s && ln -s 1 current && ln -s /usr /etc 1/ && ln -s /usr/bin/* 1/bin/",
		"cd /var/snap/microk8s && ln -s 1 current && cp -r /snap/microk8s/1/default-args 1/args && openssl genrsa -out 1/credentials/accounts.key"))
}

// Join gives a stopped host a new directory, like update_dqlite in canonical/microk8s scripts/wrappers/join.py, and starts its datastore.
func (c *MicroK8s) Join(ctx context.Context, h, member *testhost.Host) error {
	var leader string
	err := testhost.Retry(ctx, 2*time.Minute, func(ctx context.Context) (err error) {
		leader, err = c.Dqlite(ctx, member, ".leader")
		return err
	})
	if err = errors.Join(err, h.Run(ctx, "rm -rf "+MicroK8sBackend+" && mkdir -p "+MicroK8sBackend)); err != nil {
		return err
	}

	for _, file := range []string{MicroK8sBackend + "/cluster.crt", MicroK8sBackend + "/cluster.key"} {
		err = errors.Join(err, testhost.Copy(ctx, member.Path(file), h.Path(file)))
	}
	settings := fmt.Sprintf("Address: %s:19001\nCluster: [%q]\n", h.Address, strings.TrimSpace(leader))
	return errors.Join(err, h.WriteFiles(map[string]string{MicroK8sBackend + "/init.yaml": settings}), h.Run(ctx, "systemctl start "+c.serverUnit()))
}

// Dqlite sends one command of the dqlite shell to the leader that a host knows.
func (c *MicroK8s) Dqlite(ctx context.Context, h *testhost.Host, command string) (string, error) {
	return h.Output(ctx, "cd "+MicroK8sBackend+" && timeout 10 /snap/microk8s/1/bin/dqlite -s file://cluster.yaml -c cluster.crt -k cluster.key k8s "+command)
}

var configMapID = regexp.MustCompile(`\b\d{19}\b`)

// CreateConfigMaps writes through a host, and records the writes that are acknowledged.
func (c *MicroK8s) CreateConfigMaps(ctx context.Context, h *testhost.Host, count int) error {
	var objects strings.Builder
	for range count {
		id := newWriteID()
		fmt.Fprintf(&objects, `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": %q}, "data": {"text": %q}}`+"\n", id, payload(id))
	}

	created, err := h.Output(ctx, "microk8s kubectl create --request-timeout=20s --validate=false -o name -f - <<EOF\n"+objects.String()+"EOF")
	for _, id := range configMapID.FindAllString(created, -1) {
		err = errors.Join(err, c.Ledger.Append(id))
	}
	return err
}

// ConfigMaps returns the IDs of the writes that a host serves.
func (c *MicroK8s) ConfigMaps(ctx context.Context, h *testhost.Host) ([]string, error) {
	names, err := h.Output(ctx, "microk8s kubectl get --request-timeout=20s configmaps -o name")
	return configMapID.FindAllString(names, -1), err
}

func (c *MicroK8s) write(ctx context.Context, node string) error {
	h, err := c.hostOf(node)
	for err == nil {
		err = c.CreateConfigMaps(ctx, h, 20)
	}
	return err
}

func (c *MicroK8s) storedWrites(ctx context.Context, node string) ([]string, error) {
	h, err := c.hostOf(node)
	if err != nil {
		return nil, err
	}
	return c.ConfigMaps(ctx, h)
}

func (c *MicroK8s) awaitRecovery(ctx context.Context) (members string) {
	err := testhost.Retry(ctx, 2*time.Minute, func(ctx context.Context) (err error) {
		for _, h := range c.Hosts() {
			if members, err = c.Dqlite(ctx, h, ".cluster"); err == nil {
				break
			}
		}
		return err
	})
	if err != nil {
		return err.Error()
	}
	return members
}
