package recovery

import (
	"path"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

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
	}.runWith(step.Prepares)
	write.Stated.Leaves = []step.Leftover{h.leftBootstrapFile()}
	return write
}

// leftBootstrapFile exists only while the operator is suspended, and has the same remedy: the resumed operator removes it.
func (h *Host) leftBootstrapFile() step.Leftover {
	return step.Leftover{
		Setting: bootstrapFile, Owner: h.claim().pod, Remedy: mariadbOperator{}.resume(h).Line(), IsProbed: true,
		Risk: "Each start of the pod tries to bootstrap",
	}
}

func (h *Host) endBootstrap() Action {
	remove := Action{
		Host: h, Later: true, Does: "remove " + bootstrapFile, Why: "the pod must not bootstrap again",
		Code: shell.Cmd(h.inServer("exec")+" --", "rm -f "+bootstrapPath),
	}.runWith(step.Prepares)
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
		code = shell.And(h.isKnownToOperator(), code)
	}
	return Action{
		Host: h, Code: code, usesHelper: true,
		Does: "remove " + bootstrapFile + " from the volumes of all pods",
		Why: "an unfinished recovery of the operator leaves it, and that pod would then overwrite the others. " +
			"A claim for options is deleted if its pod has no claim for data",
		Failure: "a pod may still bootstrap. Do not continue",
	}.runWith(step.Prepares)
}

// isKnownToOperator fails if the resource was created again. The operator then runs no recovery, and gives pod 0 a bootstrap file
// if it has no grastate.dat (internal/controller/statefulset_galera_controller.go; cmd/init/galera.go, configureGaleraBootstrap).
func (h *Host) isKnownToOperator() shell.Code {
	conditions := h.mariadbFields("{.kind}{.status.conditions[*].type}")
	return shell.And(shell.Capture("status", conditions), shell.Case(`"$status"`,
		shell.Branch{Pattern: "MariaDB|*GaleraConfigured*", Code: shell.Cmd("true")},
		shell.Branch{Pattern: "*", Code: fail("The operator takes this for a new cluster, which starts from pod 0.")}))
}
