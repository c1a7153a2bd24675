package recovery

import (
	"path"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// MariadbOperator is mariadb-operator/mariadb-operator. The steps suspend it, start the pods as in a plain stateful set, and
// give it back a cluster that serves. They never set forceClusterBootstrapInPod: that bootstrap has no position, so the cluster
// gets a new UUID, and the field also decides the next outage (pkg/controller/galera/recovery.go, recoverCluster).
type MariadbOperator struct{}

func (MariadbOperator) title() string          { return "" }
func (MariadbOperator) container() string      { return "mariadb" }
func (MariadbOperator) recoversPosition() bool { return false }

func (MariadbOperator) statement(h *Host, option, text string) shell.Code {
	return h.statement(option, text)
}

func (h *Host) hasMariadbOperator() bool {
	_, ok := h.operator().(MariadbOperator)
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

func withoutForcedPod(spec Object) Object {
	spec["galera"] = Object{"recovery": Object{"forceClusterBootstrapInPod": nil}}
	return spec
}

// suspensionMark is the annotation that tells the suspension by a step from that of a user. It outlasts an abandoned script.
const suspensionMark = "lastwrite-resumes-operator"

// setSuspended changes the field and its mark in one request.
func (h *Host) setSuspended(isSuspended bool) shell.Code {
	annotations := Object{suspensionMark: nil}
	if isSuspended {
		annotations[suspensionMark] = "yes"
	}

	patch := Object{"metadata": Object{"annotations": annotations}, "spec": withoutForcedPod(Object{"suspend": isSuspended})}
	return shell.Via(h.kubectl()+Line(" patch mariadb %s --type=merge -p", h.claim().set), patch.word())
}

const operatorPauseNote = "This suspends the operator, and removes any forceClusterBootstrapInPod. If the operator is in a recovery, the step waits for " +
	"its timeout, by default 5 minutes; deleting the operator's own pod ends that wait"

// Pause outlasts a recovery that is running. suspend does not end it: it scales the set up again, and bootstraps a pod of its
// own choice (pkg/controller/galera/recovery.go, recoverGaleraState and restartPods). So the set is kept at zero until the status
// says Suspended, which only the next reconciliation writes (internal/controller/mariadb_controller_status.go).
func (o MariadbOperator) Pause(h *Host, s *Session) shell.Code {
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
		suspend = h.patch("mariadb", set, withoutForcedPod(Object{"suspend": true}))
	}

	return shell.And(
		forget.With("--dry-run=server >/dev/null"), // without this permission the operator could not be resumed
		shell.Capture("n", h.mariadbFields("{.spec.replicas}")),
		suspend,
		shell.Subshell(shell.Seq(shell.Loop(shell.Cmd("for i in $(seq 450)"), attempt), giveUp)),
		jobs, forget)
}

// bootstrap starts only the pod that has the bootstrap file.
func (MariadbOperator) bootstrap(h *Host, s *Session) []command {
	s.running[h.claim().set] = pods{h.Ordinal(), 1}
	return h.runOnly(s, s.running[h.claim().set])
}

func (o MariadbOperator) settle(h *Host, s *Session) []command {
	s.removes(o.suspension(h).leftover(), h.firstOrdinal(s))

	// On a serving cluster this is the only step, and the user takes it in order to resume.
	if !h.isOperatorSuspended() || len(s.All) == 1 {
		return only(o.resume(h))
	}

	// A user may have suspended the operator to protect manual changes, which it would revert.
	mark := shell.Capture("mark", h.mariadbFields("{.metadata.annotations."+suspensionMark+"}"))
	return only(shell.And(o.forgetOutage(h), mark, shell.If(shell.Cmd(`[ -n "$mark" ]`), h.setSuspended(false), h.UnforcePod().Code)))
}

func (o MariadbOperator) suspension(h *Host) operatorSetting {
	return operatorSetting{
		resource: h.claim().set, field: "spec.suspend", remedy: o.resume(h), task: "resume-operator",
		risk:   "The operator recovers no outage, and removes no " + bootstrapFile,
		advice: "Finish the recovery with this script or a new one. If a pod already serves, you can instead start the others and resume the operator",
	}
}

// resume fails unless the cluster comes up.
func (o MariadbOperator) resume(h *Host) shell.Code {
	return shell.And(o.forgetOutage(h), h.setSuspended(false))
}

// forgetOutage precedes the end of a suspension. With the condition GaleraReady at False the operator would stop all pods, even if they serve. Without
// it, the operator looks at the cluster again, and removes all bootstrap files once the pods are ready (pkg/controller/galera/controller.go,
// Reconcile). It never resets the first ordinal.
func (MariadbOperator) forgetOutage(h *Host) shell.Code {
	set := h.claim().set
	allPods := shell.Cmd(h.kubectl()+Line(" patch sts %s --type=merge -p", set), `'{"spec":{"ordinals":{"start":0},"replicas":'$n'}}'`)

	index := shell.Cmd(`printf '%s\n' $types | awk '$0 == "GaleraReady" { print "/status/conditions/" (NR - 1) }'`)
	remove := h.patchMariadbStatus("--type=json", `'[{"op":"test","path":"'$at'/type","value":"GaleraReady"},{"op":"remove","path":"'$at'"}]'`)

	return shell.And(
		shell.Capture("n", h.mariadbFields("{.spec.replicas}")), allPods, h.AwaitReadyMajority(),
		shell.Capture("types", h.mariadbFields("{.status.conditions[*].type}")), shell.Capture("at", index),
		shell.Or(shell.Cmd(`[ -z "$at" ]`), remove))
}

// AwaitReadyMajority keeps the operator suspended while transfers can leave no pod Ready. After 30 seconds of that it stops all pods
// (internal/controller/statefulset_galera_controller.go), and the aborted joiners can then form a cluster on stale data (measured
// with 26.6.0). In a majority of the $n pods, one is always no donor.
func (h *Host) AwaitReadyMajority() shell.Code {
	ready := shell.Capture("ready", shell.Cmd(h.kubectl()+Line(" get sts %s", h.claim().set), "-o jsonpath='{.status.readyReplicas}'"))
	attempt := shell.Seq(shell.And(ready, shell.Cmd(`[ "${ready:-0}" -gt $((n / 2)) ]`), shell.Cmd("exit")), shell.Cmd("sleep 2"))
	giveUp := fail("STOP: most pods are not Ready, so the operator stays suspended. Repeat this after their transfers, or collect again")
	return shell.Subshell(shell.Seq(shell.Loop(shell.Cmd("for i in $(seq 150)"), attempt), giveUp))
}

// AwaitOperator returns the check that ends when mariadb-operator has recovered the cluster. For the first 30 seconds of
// an outage, its condition is still that of the healthy cluster.
func (h *Host) AwaitOperator() analyze.Command {
	wait := func(kind string) string { return h.kubectl() + Line(" wait %s %s --timeout=10m", kind, h.claim().set) }
	return WithCode(analyze.Command{Why: "this returns when the operator is done. Then collect again to confirm the result", Remote: true},
		step.Reads, shell.And(
			shell.Cmd(wait("sts"), Line("--for=jsonpath='{.status.readyReplicas}'=%d", h.Start.OperatorState().Replicas)),
			shell.Cmd(wait("mariadb"), "--for=condition=GaleraReady")))
}

// UnforcePod returns the action that lets mariadb-operator choose its bootstrap pod again.
func (h *Host) UnforcePod() Action {
	return Action{
		Host: h, Does: "remove forceClusterBootstrapInPod", Why: "this restarts no pod",
		Code: h.patch("mariadb", h.claim().set, withoutForcedPod(Object{})),
	}.RunWith(step.Edits)
}

// mariadb-operator writes bootstrapFile for the pod that it picks, and removes it once all pods are ready. After a recovery that
// failed, only grastate.dat keeps that pod from bootstrapping at its next start. The operator's own removal comes too late: it
// needs a running pod (mariadb-operator/mariadb-operator pkg/controller/galera/recovery.go, disableBootstrapInPod).
// The file is on the claim configTemplate-POD, or with reuseStorageVolume in that directory of the data's claim
// (pkg/builder/container_builder.go). Every start writes the other file there again (cmd/init/galera.go).
const (
	bootstrapFile  = "1-bootstrap.cnf"
	configTemplate = "galera"
	bootstrapPath  = "/etc/mysql/mariadb.conf.d/" + bootstrapFile // in the server's container
)

// withoutBootstrapFiles adds the removal of these files to actions that stop all pods and then bootstrap one. It follows
// the stop, or the plan's own edits of such a file, and so precedes the loss of any state file. The base has one only while it is alone.
func withoutBootstrapFiles(actions []Action) []Action {
	bootstrap := slices.IndexFunc(actions, func(a Action) bool { return a.Op == Bootstrap && a.Host.hasMariadbOperator() })
	for i, a := range slices.Backward(actions[:max(0, bootstrap)]) {
		if a.Op == Stop && a.Host.Remote() || path.Base(a.Path) == bootstrapFile {
			base := actions[bootstrap].Host
			served := bootstrap + 1
			if served < len(actions) && actions[served].Op == Check {
				served++
			}
			return slices.Concat(actions[:i+1], []Action{base.removeBootstrapFiles()}, actions[i+1:bootstrap],
				[]Action{base.writeBootstrapFile()}, actions[bootstrap:served], []Action{base.endBootstrap()}, actions[served:])
		}
	}
	return actions
}

// writeBootstrapFile writes the file as the operator's agent would, which can therefore remove it (pkg/agent/handler/galera/galera.go).
func (h *Host) writeBootstrapFile() Action {
	write := Action{
		Host: h, usesHelper: true, Does: "write " + bootstrapFile, Why: "with it, the pod bootstraps at its recovered seqno and keeps the cluster UUID",
		Code: shell.Cmd(Line("as_server %s sh -c", h.claim().volume()), Quote(`printf "[galera]\nwsrep_new_cluster=ON\n" >`+bootstrapPath)),
	}.RunWith(step.Prepares)
	write.Stated.Leaves = []step.Leftover{h.leftBootstrapFile()}
	return write
}

// leftBootstrapFile exists only while the operator is suspended, and has the same remedy: the resumed operator removes it.
func (h *Host) leftBootstrapFile() step.Leftover {
	return step.Leftover{
		Setting: bootstrapFile, Owner: h.claim().pod, Remedy: MariadbOperator{}.resume(h).Line(), IsProbed: true,
		Risk: "Each start of the pod tries to bootstrap",
	}
}

func (h *Host) endBootstrap() Action {
	remove := Action{
		Host: h, Later: true, Does: "remove " + bootstrapFile, Why: "the pod must not bootstrap again",
		Code: shell.Cmd(h.inServer("exec")+" --", "rm -f "+bootstrapPath),
	}.RunWith(step.Prepares)
	remove.Stated.Removes = []step.Leftover{h.leftBootstrapFile()}
	return remove
}

// removeBootstrapFiles asks Kubernetes for the claims, so that it also reaches the pods that were not analyzed.
func (h *Host) removeBootstrapFiles() Action {
	c := h.claim()
	named := func(template string) shell.Code {
		return shell.Pipe(shell.Cmd(`echo "$all"`), shell.Cmd(Line("grep -E %s", "/"+template+"-"+regexp.QuoteMeta(c.set)+"-[0-9]+$")))
	}

	// Without the claim of its data, no helper can start. Each start writes the files of the other claim again, so only that may be deleted.
	data := Quote(c.template) + `-"${c#*-}"`
	remove := shell.Case(`"$c $(printf '%s ' $all)"`,
		shell.Branch{Pattern: "*/" + data + "' '*", Code: shell.Cmd("as_server "+data, "rm -f "+bootstrapPath)},
		shell.Branch{Pattern: "persistentvolumeclaim/" + configTemplate + "-*", Code: shell.Cmd(h.kubectl() + ` delete "$c"`)},
		shell.Branch{Pattern: "*", Code: shell.Cmd("false")})
	code := shell.And(
		shell.Capture("all", shell.Cmd(h.kubectl()+" get pvc -o name")),
		shell.Or(shell.Capture("claims", named(configTemplate)), shell.Capture("claims", named(c.template))),
		shell.Loop(shell.Cmd("for c in $claims"), shell.Or(remove, shell.Cmd("exit"))))
	if h.Ordinal() > 0 {
		code = shell.And(h.IsKnownToOperator(), code)
	}
	return Action{
		Host: h, Code: code, usesHelper: true,
		Does: "remove " + bootstrapFile + " from the volumes of all pods",
		Why: "an unfinished recovery of the operator leaves it, and that pod would then overwrite the others. " +
			"A claim for options is deleted if its pod has no claim for data",
		Failure: "a pod may still bootstrap. Do not continue",
	}.RunWith(step.Prepares)
}

// IsKnownToOperator fails if the resource was created again. The operator then runs no recovery, and gives pod 0 a bootstrap file
// if it has no grastate.dat (internal/controller/statefulset_galera_controller.go; cmd/init/galera.go, configureGaleraBootstrap).
func (h *Host) IsKnownToOperator() shell.Code {
	conditions := h.mariadbFields("{.kind}{.status.conditions[*].type}")
	return shell.And(shell.Capture("status", conditions), shell.Case(`"$status"`,
		shell.Branch{Pattern: "MariaDB|*GaleraConfigured*", Code: shell.Cmd("true")},
		shell.Branch{Pattern: "*", Code: fail("The operator takes this for a new cluster, which starts from pod 0.")}))
}
