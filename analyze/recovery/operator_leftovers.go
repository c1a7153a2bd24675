package recovery

import (
	"github.com/lastwrite/lastwrite/internal/shell"
	"github.com/lastwrite/lastwrite/internal/step"
)

// The steps change an operator's resource for a while. A plan that ends early must not revert that by itself, because the operator
// would then choose a pod of its own. So each setting is named with its remedy: in the typed steps, and at every exit of a script.

const forcedPodRisk = "In the next outage the operator would bootstrap that pod even if it is stale, and erase newer writes"

// forcedPodWarning returns the sentences on what a bootstrap leaves in the resource, "" if it leaves nothing.
func (h *Host) forcedPodWarning(op Op) string {
	if _, forces := h.operator().(mariadbOperator); !forces || op != Bootstrap {
		return ""
	}
	return "This enables the operator's recovery, and sets forceClusterBootstrapInPod. Even if you stop early, run the later step that removes that field. " +
		forcedPodRisk
}

// An operatorSetting is a field of an operator's resource that the steps set for a while.
type operatorSetting struct {
	resource, field string
	risk, advice    string
	remedy          shell.Code
}

func (o operatorSetting) leftover() step.Leftover {
	return step.Leftover{Setting: o.field, Owner: o.resource, Remedy: o.remedy.Line(), Risk: o.risk, IsProbed: true}
}

// listLeftovers prints a warning for each temporary setting that the operator of the host still has.
func (h *Host) listLeftovers() shell.Code {
	switch o := h.operator().(type) {
	case mariadbOperator:
		warn := h.settingWarning("mariadb", "MariaDB")
		return shell.Seq(warn(o.forcedPod(h)), warn(o.suspension(h)))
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
		warning := commandf(`printf '%%s\n' '' %s %s %s`, "WARNING: "+o.field+" is still set, or cannot be read.", o.risk+". "+o.advice+":", o.remedy.Line())
		return shell.Case("$("+query+")", shell.Branch{Pattern: kind + " | " + kind + "false"}, shell.Branch{Pattern: "*", Code: warning})
	}
}
