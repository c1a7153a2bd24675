package clusters

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/template"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

const kubernetesTimeout = 5 * time.Minute

var (
	//go:embed kubernetes/files.txtar
	kubernetesFiles []byte
	//go:embed kubernetes/database.yaml.tmpl
	databaseManifest string

	// kubernetesServers are both programs and units.
	kubernetesServers = []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "coredns", "kubelet"}
)

// kubernetes is Galera as the StatefulSet db in the namespace shop.
type kubernetes struct{ mariadb }

// NewKubernetes returns a Galera cluster in a Kubernetes of one host. The options of Up are the directory
// with the programs of Kubernetes, etcd and CoreDNS, optionally the set's podManagementPolicy, and then "bitnami" for that image.
func NewKubernetes(suite string) *Cluster {
	c := newCluster(suite, "kubernetes", "host", "containerd", "containernetworking-plugins", "runc", "iptables", "openssl", "procps")
	client := func(pod string) string {
		return fmt.Sprintf("kubectl --namespace shop exec --stdin %s -- %s", pod, containerClient)
	}
	c.product, c.units, c.backup = kubernetes{mariadb{c, client}}, "kubelet.service", "opt/local-path-provisioner"
	c.isSingleHost, c.EngineDirs = true, []string{"var/lib/containerd"}
	return c
}

func (k kubernetes) nodes() []string { return k.recordedNodes() }

func (k kubernetes) provision(ctx context.Context, options []string) error {
	if len(options) == 0 {
		return errors.New("name the directory with kubectl, " + strings.Join(kubernetesServers, ", "))
	}
	return k.copyPrograms(ctx, options[0])
}

// copyPrograms adds the programs of Kubernetes in a directory to the root file system.
func (k kubernetes) copyPrograms(ctx context.Context, dir string, optional ...string) error {
	if err := k.Root.Ensure(ctx); err != nil {
		return err
	}

	for _, program := range slices.Concat([]string{"kubectl"}, kubernetesServers, optional) {
		target := filepath.Join(k.Root.Dir, "usr/local/bin", program)
		if _, err := os.Stat(target); err == nil {
			continue
		}
		source, err := filepath.EvalSymlinks(filepath.Join(dir, program))
		if err != nil {
			return err
		}
		if err := testhost.Copy(ctx, source, target+".partial"); err != nil {
			return err
		}
		if err := os.Rename(target+".partial", target); err != nil {
			return err
		}
	}
	return nil
}

func (k kubernetes) form(ctx context.Context, size int, options []string) error {
	h := k.Host(1)
	if err := k.recordNodes("db-%d", 0, size); err != nil {
		return err
	}
	if err := k.install(ctx, append(options, "Parallel")[1], slices.Contains(options, "bitnami")); err != nil {
		return err
	}
	if err := k.wake(ctx, nil); err != nil {
		return err
	}
	if err := h.Run(ctx, "kubectl create --filename database.yaml"); err != nil {
		return err
	}
	for i, pod := range k.nodes() {
		if err := h.Run(ctx, fmt.Sprintf("kubectl --namespace shop scale statefulset db --replicas=%d", i+1)); err != nil {
			return err
		}
		if err := k.awaitSynced(ctx, kubernetesTimeout, pod); err != nil {
			return fmt.Errorf("%w\n%s", err, describe(ctx, h, "kubectl --namespace shop events; kubectl --namespace shop logs --tail=30 "+pod))
		}
	}
	return k.createSchema(ctx)
}

// install writes the configuration and the manifest, and loads the images.
func (k kubernetes) install(ctx context.Context, policy string, isBitnami bool) error {
	server := mariadbImage(k.Root.Suite)
	if isBitnami {
		server = bitnamiImage(k.Root.Suite)
	}
	var manifest strings.Builder
	values := map[string]any{"Pods": k.nodes(), "Policy": policy, "Image": server.tag, "Password": rootPassword, "IsBitnami": isBitnami}
	if err := template.Must(template.New("database").Parse(databaseManifest)).Execute(&manifest, values); err != nil {
		return err
	}

	h := k.Host(1)
	if err := h.WriteFiles(map[string]string{"/root/database.yaml": manifest.String()}); err != nil {
		return err
	}
	for i, pod := range k.nodes() { // with the mode that the provisioner gives them
		if err := h.Run(ctx, fmt.Sprintf("mkdir -p -m 777 /opt/local-path-provisioner/pvc-5e1f0000-0000-4000-8000-%012d_shop_data-%s", i, pod)); err != nil {
			return err
		}
	}
	return k.configure(ctx, server)
}

// configure writes the configuration of Kubernetes, and loads images.
func (k kubernetes) configure(ctx context.Context, images ...image) error {
	files := map[string]string{"/etc/hosts": k.hostsFile()}
	for _, f := range txtar.Parse(kubernetesFiles).Files {
		files[f.Name] = string(f.Data)
	}

	h := k.Host(1)
	if err := h.WriteFiles(files); err != nil {
		return err
	}
	if err := h.Run(ctx, "openssl genrsa -out /etc/kubernetes/accounts.key", "systemctl daemon-reload", "systemctl start containerd"); err != nil {
		return err
	}

	sandbox := image{tag: "pause:1", root: testhost.SharedRoot(k.Root.Suite, "base"), config: map[string]any{"Cmd": []string{"sleep", "infinity"}}}
	for _, i := range append(images, sandbox) {
		if err := i.loadInto(ctx, h, "ctr --namespace k8s.io images import -"); err != nil {
			return err
		}
	}
	return nil
}

// startAndAwait starts units, and repeats a check until it succeeds.
func (k kubernetes) startAndAwait(ctx context.Context, units, check string) error {
	h := k.Host(1)
	if err := h.Run(ctx, "systemctl start "+units); err != nil {
		return err
	}
	return testhost.Retry(ctx, kubernetesTimeout, func(ctx context.Context) error {
		pause(ctx, time.Second) // each kubectl costs much CPU time
		return h.Run(ctx, check)
	})
}

func (k kubernetes) startAPIServer(ctx context.Context) error {
	return k.startAndAwait(ctx, "kube-apiserver", "kubectl get --raw=/readyz")
}

func (k kubernetes) wake(ctx context.Context, _ []*testhost.Host) error {
	if err := k.startAPIServer(ctx); err != nil {
		return err
	}
	return k.startAndAwait(ctx, strings.Join(kubernetesServers, " "), "kubectl wait node/host1 --for=condition=Ready --timeout=10s")
}

// resume deletes the pods before the kubelet starts. They would recover by themselves, and the copies would be outdated.
func (k kubernetes) resume(ctx context.Context) error {
	if err := k.startAPIServer(ctx); err != nil {
		return err
	}
	if err := k.Host(1).Run(ctx, "kubectl --namespace shop scale statefulset db --replicas=0", "kubectl --namespace shop delete pods --all --force"); err != nil {
		return err
	}
	return k.wake(ctx, nil)
}

func (k kubernetes) crash(ctx context.Context, pods []string) error {
	return k.Host(1).Run(ctx, "kubectl --namespace shop delete pods --force "+strings.Join(pods, " "))
}

func (k kubernetes) awaitRecovery(ctx context.Context) string {
	return k.mariadb.awaitRecovery(ctx) + "\n" + describe(ctx, k.Host(1), "kubectl --namespace shop get statefulsets,pods")
}
