package recovery

import (
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

// The names that the two Kubernetes deployments of OpenStack give to their claims.
const (
	openStackTemplate     = "mysql-db"       // openstack-k8s-operators/mariadb-operator internal/mariadb/statefulset.go
	openStackHelmTemplate = "mysql-data"     // openstack/openstack-helm mariadb/templates/statefulset.yaml
	openStackHelmSet      = "mariadb-server" // the same file
)

// openStackOperator is openstack-k8s-operators/mariadb-operator, as in Red Hat OpenStack
// Services on OpenShift. All pods start and report their grastate.dat. It bootstraps the
// first that has safe_to_bootstrap: 1 with a seqno (templates/galera/bin/detect_last_commit.sh,
// findBestCandidate in internal/controller/galera_controller.go), and each start deletes
// gvwstate.dat (templates/galera/bin/detect_gcomm_and_start.sh).
type openStackOperator struct{}

// openStackData is the data directory in the volume: internal/mariadb/volumes.go.
const openStackData = "mysql"

func (openStackOperator) title() string                    { return "openstack-k8s-operators" }
func (openStackOperator) container() string                { return "galera" }
func (openStackOperator) recoversPosition() bool           { return false } // it reports the seqno, and does not pass it to the server
func (openStackOperator) settle(*Host, *Session) []command { return nil }

// resize sets the number of pods in the control plane, which overwrites the Galera resource
// (openstack-k8s-operators/openstack-operator pkg/openstack/galera.go), or in that resource
// if it stands alone.
func (openStackOperator) resize(h *Host, replicas int) shell.Code {
	name := strings.TrimSuffix(h.claim().set, "-galera")
	size := Object{"replicas": replicas}
	inPlane := Object{"spec": Object{"galera": Object{"templates": Object{name: size}}}}
	hasPlane := shell.Cmd("p=$(" + h.kubectl() + ` get openstackcontrolplane -o name) && [ -n "$p" ]`)
	return shell.If(hasPlane, shell.Via(h.kubectl()+` patch "$p" --type=merge -p`, inPlane.word()), h.patch("galera", name, size))
}

func (o openStackOperator) Pause(h *Host, _ *Session) shell.Code {
	return shell.And(o.resize(h, 0), h.scaledToZero())
}

// bootstrap starts an odd number of pods, as api/v1beta1/galera_webhook.go advises: two
// volumes are those of a cluster of three.
func (o openStackOperator) bootstrap(h *Host, s *Session) []command {
	return only(h.RetainingClaims(o.resize(h, h.replicas(s.All)|1)))
}

// statement logs in as the probes do: templates/galera/bin/mysql_probe.sh.
func (openStackOperator) statement(_ *Host, option, text string) shell.Code {
	script := shell.Seq(
		shell.Cmd("f=/var/lib/operator-scripts/mysql_root_auth.sh"),
		shell.Cmd("if [ -f $f ]; then . $f >&2; else export MYSQL_PWD=$DB_ROOT_PASSWORD; fi"),
		shell.Cmd("mysql -uroot "+option+` "$0"`))
	return script.Between("bash -c '", "'").With(Quote(text))
}

// openStackHelm is the chart mariadb of openstack/openstack-helm. Left alone, its script
// (mariadb/templates/bin/_start.py.tpl) waits for fresh reports of all pods, which a pod
// without grastate.dat never sends, and takes the highest seqno of any history. In the state
// "reboot" it bootstraps the pod that its config map names, and the others wait for that one.
type openStackHelm struct{}

func (openStackHelm) title() string                        { return "OpenStack-Helm" }
func (openStackHelm) container() string                    { return "mariadb" }
func (openStackHelm) recoversPosition() bool               { return true }
func (openStackHelm) Pause(h *Host, _ *Session) shell.Code { return h.scale(0) }
func (openStackHelm) settle(*Host, *Session) []command     { return nil } // the pods that join end the state

func (openStackHelm) bootstrap(h *Host, _ *Session) []command {
	const prefix = "openstackhelm.openstack.org/"
	c := h.claim()
	variable := func(name string) shell.Code { // of the server's container
		field := "{.spec.template.spec.containers[0].env[?(@.name==" + strconv.Quote(name) + ")].value}"
		return shell.Cmd(h.kubectl()+Line(" get sts %s", c.set), Line("-o jsonpath=%s", field)).Between(`"$(`, `)"`)
	}
	annotate := shell.Via(h.kubectl()+" annotate --overwrite configmap", variable("STATE_CONFIGMAP"))
	return only(h.RetainingClaims(shell.And(
		annotate.With(prefix+"cluster.state=reboot", Quote(prefix+"reboot.node="+c.pod)),
		shell.Via(h.kubectl()+Line(" scale sts %s", c.set), variable("MARIADB_REPLICAS").Between("--replicas=", "")))))
}

// statement logs in as the probes do: mariadb/templates/bin/_health.sh.tpl.
func (openStackHelm) statement(h *Host, option, text string) shell.Code {
	return shell.Cmd(h.Service.Client+" --defaults-file=/etc/mysql/admin_user.cnf --host=localhost "+option, Quote(text))
}
