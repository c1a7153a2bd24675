package clusters

import (
	"context"
	_ "embed"
	"fmt"
	"path/filepath"
	"strings"
	"text/template"
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

//go:embed kubernetes/pods.yaml.tmpl
var podsManifest string

// Pods is a Galera cluster in a namespace of a KubernetesSite: the stateful set db, with or without the operator.
type Pods struct {
	Namespace   string
	Names       []string
	HasOperator bool
	LacksTLS    bool // which the operator otherwise sets up
	Ledger      Ledger
	Host        *testhost.Host
	sql         mariadb
}

// Pods returns the cluster of a namespace, which need not exist.
func (s *KubernetesSite) Pods(namespace string, hasOperator bool) *Pods {
	p := &Pods{
		Namespace: namespace, Names: []string{"db-0", "db-1", "db-2"}, HasOperator: hasOperator,
		Ledger: Ledger(filepath.Join(s.Dir, "acknowledged-"+namespace)), Host: s.Host(1),
	}
	client := func(pod string) string {
		return p.Kubectl("exec --stdin --container=mariadb " + pod + " -- " + containerClient)
	}
	p.sql = mariadb{&Cluster{Network: s.Network, Ledger: p.Ledger, isSingleHost: true}, client}
	return p
}

// Kubectl returns a command line for the namespace.
func (p *Pods) Kubectl(arguments string) string { return "kubectl -n " + p.Namespace + " " + arguments }

func (p *Pods) claimTemplates() []string {
	if p.HasOperator {
		return []string{"storage", "galera"}
	}
	return []string{"data"}
}

// DataDir returns the data directory of a pod on the host.
func (p *Pods) DataDir(pod string) string {
	return fmt.Sprintf("/volumes/%s/%s-%s", p.Namespace, p.claimTemplates()[0], pod)
}

// Create forms the cluster, with an empty ledger.
func (p *Pods) Create(ctx context.Context) error {
	var claims []string
	for _, name := range p.claimTemplates() {
		for _, pod := range p.Names {
			claims = append(claims, name+"-"+pod)
		}
	}

	var manifest strings.Builder
	options := galeraOptions + "innodb_use_native_aio = OFF\nwsrep_cluster_address = gcomm://db-0.db,db-1.db,db-2.db\n"
	values := map[string]any{"Namespace": p.Namespace, "HasOperator": p.HasOperator, "LacksTLS": p.LacksTLS, "Claims": claims, "Options": options}
	if err := template.Must(template.New("pods").Parse(podsManifest)).Execute(&manifest, values); err != nil {
		return err
	}

	makeVolumes := fmt.Sprintf("mkdir -p -m 777 /volumes/%s/{%s}", p.Namespace, strings.Join(claims, ","))
	if err := p.Host.Run(ctx, makeVolumes, p.Kubectl("create --filename - <<'EOF'\n"+manifest.String()+"\nEOF")); err != nil {
		return err
	}
	if err := p.AwaitReady(ctx, 2*kubernetesTimeout); err != nil {
		return err
	}

	if _, err := p.Query(ctx, p.Names[0], ledgerSchema); err != nil {
		return err
	}
	return p.Ledger.Reset()
}

// AwaitReady waits until all pods are Ready, and the operator has seen that.
func (p *Pods) AwaitReady(ctx context.Context, limit time.Duration) error {
	wait := p.Kubectl(fmt.Sprintf("wait --timeout=%s ", limit))
	commands := []string{wait + "sts/db --for=create", wait + "sts/db --for=jsonpath={.status.readyReplicas}=3"}
	if p.HasOperator {
		commands = append(commands, wait+"mariadb/db --for=condition=GaleraReady")
	}
	return p.Host.Run(ctx, commands...)
}

// Remove deletes the cluster and its volumes.
func (p *Pods) Remove(ctx context.Context) error {
	removeVolumes := "rm -rf /volumes/" + p.Namespace // a pod that is ending can still create a file
	return p.Host.Run(ctx, p.Kubectl("delete mariadb,sts,jobs --all --wait=false"), p.Kubectl("delete pods --all --force"),
		"kubectl delete --ignore-not-found --wait=false namespace "+p.Namespace, "kubectl delete pv --wait=false --selector cluster="+p.Namespace,
		p.signalCommand("KILL", p.Names), removeVolumes+" || { sleep 5; "+removeVolumes+"; }")
}

// Signal sends a signal to the servers of pods, at one moment.
func (p *Pods) Signal(ctx context.Context, signal string, pods ...string) error {
	return p.Host.Run(ctx, p.signalCommand(signal, pods))
}

func (p *Pods) signalCommand(signal string, pods []string) string {
	var mounts string
	for _, pod := range pods {
		mounts += " -e " + p.DataDir(pod)
	}
	return fmt.Sprintf(`pids=$(for pid in $(pgrep --exact mariadbd); do ! grep -qs%s /proc/$pid/mountinfo || echo $pid; done)
		[ -z "$pids" ] || kill -s %s $pids`, mounts, signal)
}

// Query runs statements as root.
func (p *Pods) Query(ctx context.Context, pod, statements string) (string, error) {
	return p.sql.query(ctx, pod, statements)
}

// Write writes through a pod and fills the ledger, until the context ends or a write fails.
func (p *Pods) Write(ctx context.Context, pod string) error { return p.sql.write(ctx, pod) }

// StoredWrites returns the IDs of the writes that a pod has.
func (p *Pods) StoredWrites(ctx context.Context, pod string) ([]string, error) {
	return p.sql.storedWrites(ctx, pod)
}
