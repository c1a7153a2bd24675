package recovery

import (
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// Pacemaker hosts run the server through the galera agent of a cluster manager
// (ClusterLabs/resource-agents heartbeat/galera.in), as OpenStack controllers
// do, and many clusters on Red Hat and SUSE. The agent waits until all nodes
// have told their positions, begins with one that has safe_to_bootstrap: 1 and a
// seqno, and lets the others join. A server that systemd starts beside it works
// on the same files.
const Pacemaker Kind = "pacemaker"

type onPacemaker struct{ machine }

var _ imageRunner = onPacemaker{}

func (onPacemaker) kind() Kind     { return Pacemaker }
func (onPacemaker) together() bool { return true }
func (onPacemaker) numbered() bool { return true } // the host doesn't know the container's user

func (onPacemaker) Traits() traits { return traits{hasAgent: true} }

func (onPacemaker) HasPrograms(h *Host) bool { return h.Object != bundle }

func (onPacemaker) derivedFrom(h *Host) string { return prose.If(h.Object == bundle, "TripleO") }

func (onPacemaker) markers(fs.FS, string) []string {
	return []string{clusterSettings, tripleOSettings + "/etc/my.cnf.d/galera.cnf"}
}

// bundle is the resource of controllers that TripleO deployed, in containers.
const bundle = "galera-bundle"

// The configuration of the manager, and that of the server in TripleO's containers.
const (
	clusterSettings = serverstart.CIB
	tripleOSettings = "var/lib/config-data/puppet-generated/mysql"
)

// recognise: the agent leaves a copy of the state file under another name,
// because of the way in which it calls sed.
func (onPacemaker) recognise(host fs.FS, data string) (object string, ok bool) {
	if exists(host, tripleOSettings) {
		return bundle, true
	}
	if resource, found := serverstart.FindResource(host); found && resource.ID != "" {
		return resource.ID, true
	}
	return "galera", exists(host, data+"/grastate.date")
}

// inBundle begins a command line that runs where the server does: in a container that
// has the password in /root/.my.cnf, or on the host. A shell of its own looks for the
// container, so that a loop around the line finds one that starts later.
func (onPacemaker) inBundle(h *Host) string {
	if h.Object == bundle {
		return "sh -c 'podman exec $(podman ps -qf name=" + bundle + `) "$@"' -`
	}
	return ""
}

func (e onPacemaker) Ask(h *Host, sql string) shell.Code {
	return shell.Via(e.inBundle(h), e.machine.Ask(h, sql))
}

// stop stops the resource. It refuses if the agent has bootstrapped by itself since the
// analysis, and does nothing where the manager is off (status 102: not connected). So the
// state files can be corrected before the agent reads them. The answers are in ClusterLabs/pacemaker tools/crm_resource_print.c.
func (onPacemaker) stop(h *Host) shell.Code {
	// Where several hosts run pcs at once, all but one fail and print the entire CIB (measured with 0.12).
	resource, pcs := h.Object, Line("pcs resource disable %s", h.Object)
	disable := shell.Or(shell.Cmd(pcs+" 2>/dev/null"), shell.Cmd(Line("crm resource stop %s", h.Object)), shell.Cmd(pcs))
	if h.Object == bundle { // its resource has the roles
		resource, disable = "galera", shell.Cmd(pcs)
	}
	refuse := shell.Seq(shell.Cmd(`echo "$s"`), fail("Pacemaker has started the cluster again. Do not run these steps."))
	return shell.Seq(shell.Cmd(Line("s=$(crm_resource --locate -r %s 2>&1)", resource)), shell.Case("$?$s",
		shell.Branch{Pattern: "102*"},
		shell.Branch{Pattern: "*Promoted*|*Master*", Code: refuse},
		shell.Branch{Pattern: "*'is running on'*|*'is NOT running'*", Code: shell.And(disable, shell.Cmd(managerSettled))},
		shell.Branch{Pattern: "*", Code: shell.Seq(shell.Cmd(`echo "$s"`), fail("STOP: the state of the resource is unknown. Use sudo -i."))}))
}

// managerSettled waits until the manager has nothing left to do.
const managerSettled = "crm_resource --wait -T 300s"

// lines words an action. One host is enough for the manager's commands, but for the stop: the
// manager may be off on some. Hosts of SUSE have another program than those of Red Hat: crmsh,
// and not pcs.
func (e onPacemaker) lines(h *Host, a Instruction, s *Session) []command {
	if h.Object == "" {
		h.Object = "galera"
	}
	manager := func(pcs, crm string, otherwise shell.Code) []command {
		if len(s.Alike) > 0 && s.Alike[0].Host.Node != h.Node {
			return nil
		}
		return only(shell.Or(shell.Cmd(Line(pcs, h.Object)), shell.Cmd(prose.If(h.Object != bundle, "%s", Line(crm, h.Object))), otherwise))
	}
	isAlone := h.Alone || len(s.Survivors) > 0
	here := Line(` -r %s -N "$(crm_node -n)"`, h.Object)
	allow := shell.Cmd("crm_resource --clear" + here)
	stopAlone := shell.And(shell.Cmd("crm_resource --ban"+here), shell.Cmd(managerSettled))
	startAlone := shell.And(allow, shell.Cmd("crm_resource --cleanup"+here))

	switch a.Op {
	case Stop, Disable:
		if isAlone {
			s.leaves(h.hold(allow))
			return only(stopAlone)
		}
		s.alsoStops(func(other *Host) bool { return other.Kind == h.Kind })
		return only(e.stop(h))
	case Bootstrap:
		return manager("pcs resource enable %[1]s && pcs resource cleanup %[1]s", "{ crm resource start %[1]s && crm resource cleanup %[1]s; }",
			shell.Group(fail("If Pacemaker is off, run systemctl start pacemaker on all nodes. Then repeat this step.")))
	case Start:
		if isAlone {
			s.removes(h.hold(allow))
			return only(startAlone)
		}
		return nil // the manager does it
	case Enable, Settle:
		return nil
	case Restart: // a restart of the resource would stop all its servers
		return only(shell.And(stopAlone, startAlone))
	}
	if slices.Contains([]Op{Query, Check}, a.Op) {
		line := shell.Cmd(e.inBundle(h), h.Service.Client+" -e", Quote(a.Text))
		if a.Op == Check {
			line = Patiently(line, "pcs status")
		}
		return only(line)
	}
	return h.onServer(a)
}

// imageSetup: Pacemaker removes the container of a stopped bundle. It makes it from the image with the tag pcmklatest
// (openstack/tripleo-heat-templates deployment/database/mysql-pacemaker-puppet.yaml).
func (onPacemaker) imageSetup() part {
	image := shell.Pipe(shell.Cmd("podman images --format '{{.Repository}}:{{.Tag}}'"), shell.Cmd("grep -m 1 mariadb:pcmklatest"))
	return part{Statement: step.Statement{Code: shell.Capture("image", image)}}
}

func (onPacemaker) inServerImage(_ *Host, data string, code shell.Code) shell.Code {
	container := shell.Cmd("podman run --rm -u 0 --network host --security-opt label=disable", "-v "+data+":"+ImageDataDir,
		"-v /"+tripleOSettings+`/etc/my.cnf.d:/etc/my.cnf.d:ro`, `--entrypoint env "$image"`)
	return shell.Via(container.Line(), shell.InShell(code.With("--loose-skip-ssl")))
}
