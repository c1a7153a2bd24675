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
	pause(h *Host) shell.Code
	// bootstrap starts all pods so that the pod of h forms the cluster.
	bootstrap(h *Host, s *session) []command
	// settle reverts what pause and bootstrap left in the resources.
	settle(h *Host) []command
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

func (mariadbOperator) pause(h *Host) shell.Code {
	return shell.And(h.patch("mariadb", h.claim().set, object{"suspend": true}), h.scale(0))
}

func (mariadbOperator) bootstrap(h *Host, _ *session) []command {
	c := h.claim()
	return only(h.patch("mariadb", c.set, object{"suspend": false, "galera": object{"recovery": object{"enabled": true, "forceClusterBootstrapInPod": c.pod}}}))
}

func (mariadbOperator) settle(h *Host) []command {
	return only(h.patch("mariadb", h.claim().set, object{"galera": object{"recovery": object{"forceClusterBootstrapInPod": nil}}}))
}

func (mariadbOperator) statement(h *Host, option, text string) shell.Code {
	return h.statement(option, text)
}

// scaledToZero is a line that waits until a controller has scaled the stateful set to 0.
func (h *Host) scaledToZero() shell.Code {
	return shell.Cmd(h.kubectl() + Line(" wait sts %s --for=jsonpath='{.spec.replicas}'=0 --timeout=10m", h.claim().set))
}

// replicas is the size of a stateful set that has all pods that the actions are for.
func (h *Host) replicas(actions []Action) int {
	count := 0
	for _, pod := range h.siblings(actions) {
		count = max(count, ordinal(pod)+1)
	}
	return count
}

// stoppedPods are the pods that a stop deletes: those of the actions, and those that
// have to be held although no copy of their volume was provided.
func (h *Host) stoppedPods(actions []Action) []string {
	pods := h.siblings(actions)
	if _, ordered := h.operator().(perconaOperator); ordered {
		for n := range min(h.replicas(actions), maxHeldPods) {
			pods = append(pods, h.claim().numbered(n).pod)
		}
	}
	slices.Sort(pods)
	return slices.Compact(pods)
}
