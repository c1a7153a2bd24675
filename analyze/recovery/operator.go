package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
)

// An operator decides which pod of a Galera cluster bootstraps: a controller, or the
// start script of a chart. Scaling the stateful set by hand does not work there.
type operator interface {
	// title names it in the note about where the steps come from. It is "" if they have run under the real one.
	title() string
	// container is the name of the server's container; the pods have others too.
	container() string
	// recoversPosition reports whether a pod asks InnoDB for its seqno before the server starts.
	recoversPosition() bool
	// pause is a line that makes the stateful set want no pods, and keeps it so.
	pause(h *Host, s *session) shell.Code
	// bootstrap lets the pod of h form the cluster: see StartsAllAtOnce.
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

// StartsAllAtOnce reports whether the manager that bootstraps the host's server also starts the others, so that no step can come between.
func (h *Host) StartsAllAtOnce() bool { return h.Managed() && !h.hasMariadbOperator() }

// selfRecoveryNote says how an operator whose state is unknown recovers the cluster without these steps, "" if there is none.
func (h *Host) selfRecoveryNote() string {
	const advice = " These steps abort that. "
	switch h.operator().(type) {
	case nil:
		return ""
	case mariadbOperator:
		return prose.If(h.Start.OperatorState() == nil,
			"The operator usually recovers a stopped cluster by itself within minutes, unless that is disabled or stuck."+
				advice+"Use them if the pods stay down. Its state is unknown here; collect --kubernetes reads it if you may get the MariaDB resource.")
	case perconaOperator:
		return "With autoRecovery, the operator recovers a stopped cluster by itself from the highest seqno of any history." + advice +
			"Use them if it is stuck, or if that pod is the wrong one."
	}
	return "Once all pods run, they recover a stopped cluster by themselves from the highest seqno of any history." + advice +
		"Use them if that is stuck, or if that pod is the wrong one."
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
