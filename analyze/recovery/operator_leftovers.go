package recovery

import "github.com/lastwrite/lastwrite/internal/shell"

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

// listLeftovers prints a warning for each temporary setting that the operator of the host still has.
func (h *Host) listLeftovers() shell.Code {
	switch o := h.operator().(type) {
	case mariadbOperator:
		set := h.claim().set
		warn := h.settingWarning("mariadb", set, "MariaDB")
		return shell.Seq(
			warn("spec.galera.recovery.forceClusterBootstrapInPod", forcedPodRisk+". Remove it as soon as all pods serve, or if you give up this plan:",
				allOf(o.settle(h))),
			warn("spec.suspend", "The operator starts no pod. If no script is to finish the recovery, let the operator choose a pod:",
				h.patch("mariadb", set, object{"suspend": false})))
	case perconaOperator:
		warn := h.settingWarning("pxc", o.resource(h), "PerconaXtraDBCluster")
		return shell.Seq(
			warn("metadata.annotations."+autoRecoveryNote, "autoRecovery is off. Switch it on once all pods serve:", allOf(o.settle(h))),
			warn("spec.pause", "The operator starts no pod. If no script is to finish the recovery, let it start them:",
				h.patch("pxc", o.resource(h), object{"pause": false})))
	}
	return shell.Code{}
}

// settingWarning returns the test of one field of a resource. Only an answer that has the resource's kind shows that the field is unset.
func (h *Host) settingWarning(resource, name, kind string) func(field, advice string, remedy shell.Code) shell.Code {
	return func(field, advice string, remedy shell.Code) shell.Code {
		query := h.kubectl() + Line(" get %s %s --request-timeout=20s -o jsonpath=%s", resource, name, "{.kind}{."+field+"}")
		warning := commandf(`printf '%%s\n' '' %s %s %s`, "WARNING: "+field+" is still set, or cannot be read.", advice, remedy.Line())
		return shell.Case("$("+query+")", shell.Branch{Pattern: kind + " | " + kind + "false"}, shell.Branch{Pattern: "*", Code: warning})
	}
}
