package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/shell"
)

// An operator decides which pod of a Galera cluster bootstraps: a controller, or the
// start script of a chart. Scaling the stateful set by hand does not work there.
type operator interface {
	// title names it in the note about where the steps come from.
	title() string
	// container is the name of the server's container; the pods have others too.
	container() string
	// recoversPosition reports whether a pod asks InnoDB for its seqno before the server starts.
	recoversPosition() bool
	// pause is a line that makes the stateful set want no pods, and keeps it so.
	pause(h *Host, s *session) shell.Code
	// bootstrap starts all pods so that the pod of h forms the cluster.
	bootstrap(h *Host, s *session) []command
	// settle reverts what pause and bootstrap left in the resources.
	settle(h *Host, s *session) []command
	// statement runs SQL in the server's container. option is the client's option that takes it.
	statement(h *Host, option, text string) shell.Code
}

// operator recognises the operator by the name of the claim. It is nil for a plain
// stateful set.
func (h *Host) operator() operator {
	if !h.Kind.HasPods() {
		return nil
	}
	switch c := h.claim(); {
	case c.template == "storage" && h.product == "mariadb":
		return mariadbOperator{}
	case c.template == "datadir" && strings.HasSuffix(c.set, "-pxc"):
		return perconaOperator{}
	case c.template == openStackTemplate && strings.HasSuffix(c.set, "-galera"):
		return openStackOperator{}
	case c.template == openStackHelmTemplate && c.set == openStackHelmSet:
		return openStackHelm{}
	}
	return nil
}

// mariadbOperator is mariadb-operator/mariadb-operator: docs/galera.md, "Galera cluster
// recovery".
type mariadbOperator struct{}

func (mariadbOperator) title() string          { return "mariadb-operator" }
func (mariadbOperator) container() string      { return "mariadb" }
func (mariadbOperator) recoversPosition() bool { return false }

// pause outlasts a recovery that is running. suspend does not end it: it scales the set up again, and bootstraps a pod of its
// own choice (pkg/controller/galera/recovery.go, recoverGaleraState and restartPods). So the set is kept at zero until the status
// says Suspended, which only the next reconciliation writes (internal/controller/mariadb_controller_status.go).
func (o mariadbOperator) pause(h *Host, s *session) shell.Code {
	s.leaves(o.suspension(h).leftover())

	set := h.claim().set
	reasons := shell.Cmd(h.kubectl()+Line(" get mariadb %s", set), "-o jsonpath='{.kind}{.status.conditions[*].reason}'")
	attempt := shell.Seq(
		shell.Or(shell.And(shell.Capture("r", reasons), h.scale(0)), shell.Cmd("exit")),
		shell.Cmd(`case $r in MariaDB|*Suspended*) exit;; esac`),
		shell.Cmd("sleep 2"))
	giveUp := fail("STOP: the operator is not suspended yet. Check that it runs, and repeat this step")
	return shell.And(h.patch("mariadb", set, object{"suspend": true}),
		shell.Subshell(shell.Seq(shell.Loop(shell.Cmd("for i in $(seq 450)"), attempt), giveUp)))
}

func (o mariadbOperator) bootstrap(h *Host, s *session) []command {
	s.removes(o.suspension(h).leftover())
	s.leaves(o.forcedPod(h).leftover())

	c := h.claim()
	return only(h.patch("mariadb", c.set, object{"suspend": false, "galera": object{"recovery": object{"enabled": true, "forceClusterBootstrapInPod": c.pod}}}))
}

func (o mariadbOperator) settle(h *Host, s *session) []command {
	s.removes(o.forcedPod(h).leftover())
	return only(o.forcedPod(h).remedy)
}

func (mariadbOperator) forcedPod(h *Host) operatorSetting {
	set := h.claim().set
	return operatorSetting{
		resource: set, field: "spec.galera.recovery.forceClusterBootstrapInPod",
		risk: forcedPodRisk, advice: "Remove it as soon as all pods serve, or if you give up this plan",
		remedy: h.patch("mariadb", set, object{"galera": object{"recovery": object{"forceClusterBootstrapInPod": nil}}}),
	}
}

func (mariadbOperator) suspension(h *Host) operatorSetting {
	set := h.claim().set
	return operatorSetting{
		resource: set, field: "spec.suspend",
		risk: "The operator starts no pod", advice: "If no script is to finish the recovery, let the operator choose a pod",
		remedy: h.patch("mariadb", set, object{"suspend": false}),
	}
}

func (mariadbOperator) statement(h *Host, option, text string) shell.Code {
	return h.statement(option, text)
}

// scaledToZero is a line that waits until a controller has scaled the stateful set to 0.
func (h *Host) scaledToZero() shell.Code {
	return shell.Cmd(h.kubectl() + Line(" wait sts %s --for=jsonpath='{.spec.replicas}'=0 --timeout=10m", h.claim().set))
}

// replicas is the size of a stateful set that has all pods that the actions are for.
func (h *Host) replicas(actions []instruction) int {
	count := 0
	for _, pod := range h.siblings(actions) {
		count = max(count, ordinal(pod)+1)
	}
	return count
}

// stoppedPods are the pods that a stop deletes: those of the actions, and those that
// have to be held although no copy of their volume was provided.
func (h *Host) stoppedPods(actions []instruction) []string {
	pods := h.siblings(actions)
	if _, ordered := h.operator().(perconaOperator); ordered {
		for n := range min(h.replicas(actions), maxHeldPods) {
			pods = append(pods, h.claim().numbered(n).pod)
		}
	}
	slices.Sort(pods)
	return slices.Compact(pods)
}
