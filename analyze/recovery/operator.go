package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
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
	// Pause is a line that makes the stateful set want no pods, and keeps it so.
	Pause(h *Host, s *Session) shell.Code
	// bootstrap lets the pod of h form the cluster: see StartsAllAtOnce.
	bootstrap(h *Host, s *Session) []command
	// settle reverts what pause and bootstrap left in the resources.
	settle(h *Host, s *Session) []command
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
	case c.template == "storage" && h.Product == "mariadb":
		return MariadbOperator{}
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
	case MariadbOperator:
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
func (h *Host) replicas(actions []Instruction) int {
	count := 0
	for _, pod := range h.siblings(actions) {
		count = max(count, ordinal(pod)+1)
	}
	return count
}

// stoppedPods are the pods that a stop deletes: those of the actions, and those that
// have to be held although no copy of their volume was provided.
func (h *Host) stoppedPods(actions []Instruction) []string {
	pods := h.siblings(actions)
	if _, ordered := h.operator().(perconaOperator); ordered {
		for n := range min(h.replicas(actions), maxHeldPods) {
			pods = append(pods, h.claim().numbered(n).pod)
		}
	}
	slices.Sort(pods)
	return slices.Compact(pods)
}

// The steps change an operator's resource for a while. A plan that ends early must not revert that by itself, because the operator
// would then choose a pod of its own. So each setting is named with its remedy: in the typed steps, and at every exit of a script.

// podWarning returns the sentences on what an operation on pods does besides, "" if there is nothing.
func (h *Host) podWarning(op Op) string {
	switch {
	case op == Stop && h.hasMariadbOperator() && !h.isOperatorSuspended():
		return operatorPauseNote
	case op == Settle && h.hasMariadbOperator() && h.isOperatorSuspended():
		return "This stops no server. At the end of a recovery, it resumes the operator only if a step had suspended it"
	case op == Settle && h.hasMariadbOperator():
		return "This resumes the operator, and stops no server"
	case op == Start && h.hasMariadbOperator():
		// The service with the resource's name selects all pods (internal/controller/mariadb_controller.go, reconcileDefaultService).
		set := h.claim().set
		return "While the operator is suspended, the service " + set + "-primary may point to a pod that is down. The service " + set + " reaches the Ready pods"
	case op == Bootstrap && h.needsPeerName():
		return placeholderNote
	}
	return ""
}

// An operatorSetting is a field of an operator's resource that the steps set for a while.
type operatorSetting struct {
	resource, field string
	risk, advice    string
	remedy          shell.Code
	task            string // of recover.sh that runs the remedy, "" if that is short enough to print
}

func (o operatorSetting) leftover() step.Leftover {
	return step.Leftover{Setting: o.field, Owner: o.resource, Remedy: o.remedy.Line(), Risk: o.risk, IsProbed: true}
}

// ListLeftovers prints a warning for each temporary setting that the operator of the host still has.
func (h *Host) ListLeftovers() shell.Code {
	switch o := h.operator().(type) {
	case MariadbOperator:
		return h.settingWarning("mariadb", "MariaDB")(o.suspension(h))
	case nil:
		first := h.kubectl() + Line(" get sts %s --request-timeout=20s -o jsonpath='{.spec.ordinals.start}'", h.claim().set)
		warning := Commandf(`printf '%%s\n' '' %s %s`, "WARNING: spec.ordinals.start is still set, so scaling would create the wrong pods.",
			"Run this script again, or collect again and run the next one.")
		return shell.Case("$("+first+")", shell.Branch{Pattern: "[1-9]*", Code: warning})
	case perconaOperator:
		warn := h.settingWarning("pxc", "PerconaXtraDBCluster")
		return shell.Seq(warn(o.manualRecovery(h)), warn(o.paused(h)))
	}
	return shell.Code{}
}

// settingWarning returns the test of one field of a resource. Only an answer that has the resource's kind shows that the field is unset.
func (h *Host) settingWarning(resourceType, kind string) func(operatorSetting) shell.Code {
	return func(o operatorSetting) shell.Code {
		query := h.kubectl() + Line(" get %s %s --request-timeout=20s -o jsonpath=%s", resourceType, o.resource, "{.kind}{."+o.field+"}")
		remedy := Quote(o.remedy.Line())
		if o.task != "" {
			remedy = `"${again:-sh recover.sh} ` + o.task + `"`
		}
		warning := Commandf(`printf '%%s\n' '' %s %s`, "WARNING: "+o.field+" is still set, or cannot be read.", o.risk+". "+o.advice+":").With(remedy)
		return shell.Case("$("+query+")", shell.Branch{Pattern: kind + " | " + kind + "false"}, shell.Branch{Pattern: "*", Code: warning})
	}
}
