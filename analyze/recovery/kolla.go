package recovery

import (
	"cmp"
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

// Hosts of these kinds are OpenStack controllers that kolla-ansible deployed: one
// container named mariadb, on a volume of that name
// (openstack/kolla-ansible ansible/roles/mariadb/defaults/main.yml).
const (
	Kolla       Kind = "kolla"
	KollaPodman Kind = "kolla-podman" // with kolla_container_engine: podman
)

// KollaOptions is the server's option file on the host. Each start copies it into the container.
const KollaOptions = "etc/kolla/mariadb/galera.cnf"

// kollaUnit starts the container again when it ends: ansible/module_utils/kolla_systemd_worker.py.
const kollaUnit = "kolla-mariadb-container"

type onKolla struct{ *container }

var (
	_ imageRunner = onKolla{}
	_ prober      = onKolla{}
	_ replayer    = onKolla{}
)

var (
	kollaHosts       = onKolla{&container{name: Kolla, Program: OnDocker.Program, Root: OnDocker.Root}}
	kollaPodmanHosts = onKolla{&container{name: KollaPodman, Program: OnPodman.Program, Root: OnPodman.Root}}
)

func (onKolla) Traits() traits {
	return traits{hasContainers: true, optionFile: KollaOptions}
}

func (onKolla) derivedFrom(*Host) string       { return "kolla-ansible" }
func (onKolla) markers(fs.FS, string) []string { return []string{KollaOptions} }

// withEngine completes the kind that an operator named with the engine that the path of the volume shows.
func (k Kind) withEngine(found Kind) Kind {
	if k == Kolla && found == Podman {
		return KollaPodman
	}
	return k
}

// recognise knows the engine by the path of the volume. Where the volume itself is the root
// of the copy, NewHost does that.
func (e onKolla) recognise(host fs.FS, data string) (object string, ok bool) {
	inVolume := path.Base(data) == "_data" && exists(host, "etc/kolla") || data == "." && exists(host, KollaOptions)
	return "", inVolume && strings.HasPrefix("/"+data, OnPodman.Root+"/") == (e.name == KollaPodman)
}

func (e onKolla) locate(h *Host, below string) {
	h.Object = cmp.Or(h.Object, "mariadb")
	e.container.locate(h, below)
}

// own bootstraps a node of one's choice: ansible/roles/mariadb/tasks/recover_cluster.yml.
// Without -i the all-in-one inventory is taken (kolla_ansible/ansible.py). The command was
// renamed with releasenotes/notes/python-cli-3e568065b8706e73.yaml.
func (onKolla) own(h *Host) string {
	return Line("kolla-ansible mariadb-recovery -i INVENTORY -e mariadb_recover_inventory_name=%s", h.Node)
}

// login gives the client the password of root, which the container does not have. It
// is that of state transfers too (ansible/roles/mariadb/templates/galera.cnf.j2).
const login = `MYSQL_PWD=$(sed -n 's/^wsrep_sst_auth *=[^:]*://p' /` + KollaOptions + `)`

// statement runs SQL in the container, once login gave a password. option is the one
// of the client that takes it.
func (e onKolla) statement(h *Host, option, text string) shell.Code {
	return shell.Cmd(e.Program+" exec -e MYSQL_PWD mariadb "+h.Service.Client+" -uroot "+option, Quote(text))
}

func (e onKolla) Ask(h *Host, sql string) shell.Code {
	return shell.Via(login, e.statement(h, "-NBe", sql))
}

// replay is the command that applies extracted transactions.
func (e onKolla) replay(h *Host) string {
	return login + " " + replayScript + e.Program + " exec -i -e MYSQL_PWD mariadb " + h.Service.Client + " -uroot"
}

// probe: the container is started by its name, so others may share its volume.
func (e onKolla) probe(h *Host, p *analyze.Probe) {
	p.Log = e.Program + " logs --tail 500 mariadb"
	p.ContainerUnit = kollaUnit + ".service"
	p.Engine, p.Volume, p.Joinable = e.Program, h.Object, UnlessRefused(shell.Cmd("true"), e.JoinGuards(h, "mariadb")...).Line()
}

// lines words an action. Hosts that were deployed before 2023 have no unit, and the same
// lines have to work there: a stop of a pattern that matches no unit succeeds, and after a
// start or disable that fails comes what the engine can do. The pattern must not match
// kolla-mariadb_clustercheck-container, the health check of HAProxy.
func (e onKolla) lines(h *Host, a Instruction, s *Session) []command {
	run := e.Program + " "
	start := shell.Or(shell.Cmd("systemctl start "+kollaUnit), shell.Cmd(run+"start mariadb"))
	switch a.Op {
	case Stop:
		return simple("systemctl stop '" + kollaUnit + ".*' && " + run + "stop mariadb")
	case Disable:
		return only(shell.Seq(shell.Cmd("systemctl disable --now "+kollaUnit),
			shell.And(shell.Cmd(run+"update --restart=no mariadb"), shell.Cmd(run+"stop mariadb"))))
	case Bootstrap:
		return only(start)
	case Start: // a recovery that failed leaves a container with BOOTSTRAP_ARGS=--wsrep-new-cluster
		return only(UnlessRefused(start, e.JoinGuards(h, "mariadb")...))
	case Restart:
		return simple(run + "restart mariadb")
	case Query:
		return only(shell.Via(login, e.statement(h, "-e", a.Text)))
	case Check:
		return only(shell.Via(login, Patiently(e.statement(h, "-e", a.Text), run+"logs mariadb")))
	}
	return e.container.lines(h, a, s)
}

// inServerImage: other containers share the volume.
func (onKolla) inServerImage(_ *Host, data string, code shell.Code) shell.Code {
	return onHostData(data, "mariadb", code)
}
