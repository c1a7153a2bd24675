package recovery

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// mariadbOperator is mariadb-operator/mariadb-operator. The steps suspend it, start the pods as in a plain stateful set, and
// give it back a cluster that serves. They never set forceClusterBootstrapInPod: that bootstrap has no position, so the cluster
// gets a new UUID, and the field also decides the next outage (pkg/controller/galera/recovery.go, recoverCluster).
type mariadbOperator struct{}

func (mariadbOperator) title() string          { return "" }
func (mariadbOperator) container() string      { return "mariadb" }
func (mariadbOperator) recoversPosition() bool { return false }

func (mariadbOperator) statement(h *Host, option, text string) shell.Code {
	return h.statement(option, text)
}

func (h *Host) hasMariadbOperator() bool {
	_, ok := h.operator().(mariadbOperator)
	return ok
}

// isOperatorSuspended reports whether collect saw that no operator resets the stateful set.
func (h *Host) isOperatorSuspended() bool {
	state := h.Start.OperatorState()
	return state != nil && state.IsSuspended
}

// mariadbFields prints fields of the MariaDB resource.
func (h *Host) mariadbFields(template string) shell.Code {
	return shell.Cmd(h.kubectl()+Line(" get mariadb %s", h.claim().set), "-o jsonpath="+Quote(template))
}

func (h *Host) patchMariadbStatus(options, patch string) shell.Code {
	return shell.Cmd(h.kubectl()+Line(" patch mariadb %s --subresource=status", h.claim().set), options+" -p "+patch)
}

func withoutForcedPod(spec object) object {
	spec["galera"] = object{"recovery": object{"forceClusterBootstrapInPod": nil}}
	return spec
}

// suspensionMark is the annotation that tells the suspension by a step from that of a user. It outlasts an abandoned script.
const suspensionMark = "lastwrite-resumes-operator"

// setSuspended changes the field and its mark in one request.
func (h *Host) setSuspended(isSuspended bool) shell.Code {
	annotations := object{suspensionMark: nil}
	if isSuspended {
		annotations[suspensionMark] = "yes"
	}

	patch := object{"metadata": object{"annotations": annotations}, "spec": withoutForcedPod(object{"suspend": isSuspended})}
	return shell.Via(h.kubectl()+Line(" patch mariadb %s --type=merge -p", h.claim().set), patch.word())
}

const operatorPauseNote = "This suspends the operator, and removes any forceClusterBootstrapInPod. If the operator is in a recovery, the step waits for " +
	"its timeout, by default 5 minutes; deleting the operator's own pod ends that wait"

// pause outlasts a recovery that is running. suspend does not end it: it scales the set up again, and bootstraps a pod of its
// own choice (pkg/controller/galera/recovery.go, recoverGaleraState and restartPods). So the set is kept at zero until the status
// says Suspended, which only the next reconciliation writes (internal/controller/mariadb_controller_status.go).
func (o mariadbOperator) pause(h *Host, s *session) shell.Code {
	s.leaves(o.suspension(h).leftover())
	set := h.claim().set

	// An operator that does not run writes no status, and is in no recovery either.
	operatorPods := shell.Cmd(h.options.Kubectl()+" get deployments -A -l app.kubernetes.io/name=mariadb-operator",
		"-o jsonpath='{.items[*].kind}{.items[*].status.availableReplicas}' 2>/dev/null")
	attempt := shell.Seq(
		shell.Or(shell.And(shell.Capture("r", h.mariadbFields("{.kind}{.status.conditions[*].reason}")), h.scale(0).With(">/dev/null")), shell.Cmd("exit")),
		shell.Cmd(`case $r in MariaDB|*Suspended*) exit;; esac`),
		shell.Capture("o", operatorPods),
		shell.Cmd(`[ $i -lt 5 ] || [ "$o" != Deployment ] || exit 0`),
		shell.Cmd("sleep 2"))
	giveUp := fail("STOP: the operator is not suspended yet. Check that it runs, and repeat this step")

	// The jobs of an aborted recovery still use the volumes. The next recovery would take their results, and the seqnos in the status, for current.
	jobs := shell.Cmd(h.kubectl()+" delete job --ignore-not-found --cascade=foreground", Line("$(seq -f %s 0 $((n - 1)))", set+"-%g-recovery"))
	forget := h.patchMariadbStatus("--type=merge", `'{"status":{"galeraRecovery":null}}'`)

	suspend := h.setSuspended(true)
	if h.isOperatorSuspended() { // whoever did that, the mark stays as it is
		suspend = h.patch("mariadb", set, withoutForcedPod(object{"suspend": true}))
	}

	return shell.And(
		forget.With("--dry-run=server >/dev/null"), // without this permission the operator could not be resumed
		shell.Capture("n", h.mariadbFields("{.spec.replicas}")),
		suspend,
		shell.Subshell(shell.Seq(shell.Loop(shell.Cmd("for i in $(seq 450)"), attempt), giveUp)),
		jobs, forget)
}

// bootstrap starts only the pod that has the bootstrap file.
func (mariadbOperator) bootstrap(h *Host, s *session) []command {
	s.running[h.claim().set] = pods{h.Ordinal(), 1}
	return h.runOnly(s, s.running[h.claim().set])
}

func (o mariadbOperator) settle(h *Host, s *session) []command {
	s.removes(o.suspension(h).leftover(), h.firstOrdinal(s))

	// On a serving cluster this is the only step, and the user takes it in order to resume.
	if !h.isOperatorSuspended() || len(s.all) == 1 {
		return only(o.resume(h))
	}

	// A user may have suspended the operator to protect manual changes, which it would revert.
	mark := shell.Capture("mark", h.mariadbFields("{.metadata.annotations."+suspensionMark+"}"))
	return only(shell.And(o.forgetOutage(h), mark, shell.If(shell.Cmd(`[ -n "$mark" ]`), h.setSuspended(false), h.UnforcePod().Code)))
}

func (o mariadbOperator) suspension(h *Host) operatorSetting {
	return operatorSetting{
		resource: h.claim().set, field: "spec.suspend", remedy: o.resume(h), task: "resume-operator",
		risk:   "The operator recovers no outage, and removes no " + bootstrapFile,
		advice: "Finish the recovery with this script or a new one. If a pod already serves, you can instead start the others and resume the operator",
	}
}

// resume fails unless the cluster comes up.
func (o mariadbOperator) resume(h *Host) shell.Code {
	return shell.And(o.forgetOutage(h), h.setSuspended(false))
}

// forgetOutage precedes the end of a suspension. With the condition GaleraReady at False the operator would stop all pods, even if they serve. Without
// it, the operator looks at the cluster again, and removes all bootstrap files once the pods are ready (pkg/controller/galera/controller.go,
// Reconcile). It never resets the first ordinal.
func (mariadbOperator) forgetOutage(h *Host) shell.Code {
	set := h.claim().set
	allPods := shell.Cmd(h.kubectl()+Line(" patch sts %s --type=merge -p", set), `'{"spec":{"ordinals":{"start":0},"replicas":'$n'}}'`)

	index := shell.Cmd(`printf '%s\n' $types | awk '$0 == "GaleraReady" { print "/status/conditions/" (NR - 1) }'`)
	remove := h.patchMariadbStatus("--type=json", `'[{"op":"test","path":"'$at'/type","value":"GaleraReady"},{"op":"remove","path":"'$at'"}]'`)

	return shell.And(
		shell.Capture("n", h.mariadbFields("{.spec.replicas}")), allPods, h.awaitReadyMajority(),
		shell.Capture("types", h.mariadbFields("{.status.conditions[*].type}")), shell.Capture("at", index),
		shell.Or(shell.Cmd(`[ -z "$at" ]`), remove))
}

// awaitReadyMajority keeps the operator suspended while transfers can leave no pod Ready. After 30 seconds of that it stops all pods
// (internal/controller/statefulset_galera_controller.go), and the aborted joiners can then form a cluster on stale data (measured
// with 26.6.0). In a majority of the $n pods, one is always no donor.
func (h *Host) awaitReadyMajority() shell.Code {
	ready := shell.Capture("ready", shell.Cmd(h.kubectl()+Line(" get sts %s", h.claim().set), "-o jsonpath='{.status.readyReplicas}'"))
	attempt := shell.Seq(shell.And(ready, shell.Cmd(`[ "${ready:-0}" -gt $((n / 2)) ]`), shell.Cmd("exit")), shell.Cmd("sleep 2"))
	giveUp := fail("STOP: most pods are not Ready, so the operator stays suspended. Repeat this after their transfers, or collect again")
	return shell.Subshell(shell.Seq(shell.Loop(shell.Cmd("for i in $(seq 150)"), attempt), giveUp))
}

// AwaitOperator returns the check that ends when mariadb-operator has recovered the cluster. For the first 30 seconds of
// an outage, its condition is still that of the healthy cluster.
func (h *Host) AwaitOperator() analyze.Command {
	wait := func(kind string) string { return h.kubectl() + Line(" wait %s %s --timeout=10m", kind, h.claim().set) }
	return withCode(analyze.Command{Why: "this returns when the operator is done. Then collect again to confirm the result", Remote: true},
		step.Reads, shell.And(
			shell.Cmd(wait("sts"), Line("--for=jsonpath='{.status.readyReplicas}'=%d", h.Start.OperatorState().Replicas)),
			shell.Cmd(wait("mariadb"), "--for=condition=GaleraReady")))
}

// UnforcePod returns the action that lets mariadb-operator choose its bootstrap pod again.
func (h *Host) UnforcePod() Action {
	return Action{
		Host: h, Does: "remove forceClusterBootstrapInPod", Why: "this restarts no pod",
		Code: h.patch("mariadb", h.claim().set, withoutForcedPod(object{})),
	}.runWith(step.Edits)
}
