package recovery

import (
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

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

// listLeftovers prints a warning for each temporary setting that the operator of the host still has.
func (h *Host) listLeftovers() shell.Code {
	switch o := h.operator().(type) {
	case mariadbOperator:
		return h.settingWarning("mariadb", "MariaDB")(o.suspension(h))
	case nil:
		first := h.kubectl() + Line(" get sts %s --request-timeout=20s -o jsonpath='{.spec.ordinals.start}'", h.claim().set)
		warning := commandf(`printf '%%s\n' '' %s %s`, "WARNING: spec.ordinals.start is still set, so scaling would create the wrong pods.",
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
		warning := commandf(`printf '%%s\n' '' %s %s`, "WARNING: "+o.field+" is still set, or cannot be read.", o.risk+". "+o.advice+":").With(remedy)
		return shell.Case("$("+query+")", shell.Branch{Pattern: kind + " | " + kind + "false"}, shell.Branch{Pattern: "*", Code: warning})
	}
}
