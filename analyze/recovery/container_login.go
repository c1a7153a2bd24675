package recovery

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// The client in a container or pod logs in as root: with the operator's MYSQL_PWD, or else with the password that the container's
// environment or a file has (MariaDB/mariadb-docker, percona/percona-docker, bitnami/containers). No command line has a password.

func (h *Host) logsInAsRoot() bool {
	return h.Service.Client == "mysql" || h.Service.Client == "mariadb"
}

// exec begins a command in a running container. For a variable without a value, the engine takes that of its own environment.
func (e *container) exec(h *Host) string {
	return e.Program + " exec " + prose.If(h.logsInAsRoot(), "-e MYSQL_PWD ")
}

// pipePassword precedes kubectl exec, which passes no variables. It is a simple command, so that a loop can repeat it.
const pipePassword = `sh -c 'printenv MYSQL_PWD | "$@"' -`

// statement runs SQL in a container. option is the one of the client that takes it.
func (h *Host) statement(option, text string) shell.Code {
	return h.clientFor(option, text).With(Quote(text))
}

// clientFor is statement without its last word, which is the SQL.
func (h *Host) clientFor(option, text string) shell.Code {
	client := h.Service.Client
	if !h.logsInAsRoot() {
		return shell.Cmd(client + " " + option)
	}

	query := " " + option + ` "$0"`
	return shell.InShell(shell.Seq(
		shell.Cmd(prose.If(h.Remote(), "MYSQL_PWD=$(cat)")),
		shell.Cmd(`files="$MARIADB_ROOT_PASSWORD_FILE $MYSQL_ROOT_PASSWORD_FILE"`),
		shell.Cmd(`p=${MARIADB_ROOT_PASSWORD-${MYSQL_ROOT_PASSWORD-$(cat $files /dev/null)}}`),
		shell.Cmd(`export MYSQL_PWD="${MYSQL_PWD:-$p}"`),
		h.asHealthCheck(query, text),
		shell.Cmd(client+" -uroot"+query)))
}

// asHealthCheck asks for the status with the account of the image's health check if root is refused, so that a changed password
// does not end a recovery halfway. That account sees no table (MariaDB/mariadb-docker docker-entrypoint.sh, create_healthcheck_users),
// so it must never answer for rows.
func (h *Host) asHealthCheck(query, text string) shell.Code {
	if h.Service.Client != "mariadb" || text != anyStatement && !strings.HasPrefix(text, "SHOW ") {
		return shell.Code{}
	}

	return shell.Seq(shell.Cmd("f="+ImageDataDir+"/"+HealthCheckFile), shell.And(
		shell.Cmd(prose.If(text == anyStatement, "%s", `[ "${0%% *}" = SHOW ]`)),
		shell.Cmd("[ -r $f ]"),
		shell.Cmd(`mariadb -uroot -e "DO 0" 2>&1 | grep -q "ERROR 1045"`),
		shell.Cmd("exec mariadb --defaults-extra-file=$f"+query)))
}

// RequirePassword refuses if the definition, which a command prints as JSON, shows that it lacks the password of root.
func RequirePassword(definition shell.Code) Refusal {
	return Refusal{
		when: shell.And(shell.Cmd(`[ -z "${MYSQL_PWD+set}" ]`),
			negated(shell.Pipe(definition, shell.Cmd(`grep -vE '_(RANDOM_ROOT_PASSWORD|ROOT_PASSWORD_HASH(_FILE)?)(=[^"]|")'`), isJSON))),
		message: "The password of root is random or hashed, so the container does not have it; or its definition cannot be read. " +
			"A random one is in the log of the first start. " +
			"If it is lost, enter an empty one: the account of the health check then reads the status, and no rows are compared. " +
			"Run: read -r MYSQL_PWD; export MYSQL_PWD",
	}
}

// A unit of Quadlet replaces a container that the engine stops, and removes it when the unit stops. So no step may
// use the engine to stop or start it, or rely on a stopped container.

const OwnedByUnits = "systemd units own the containers (Quadlet)"

func IsOwnedByUnit(n *analyze.Node) bool {
	return n.Member != "no" && n.Observed.Start != nil && n.Observed.Start.Unit != ""
}

func (h *Host) owningUnit() string {
	if h.Start == nil {
		return ""
	}
	return h.Start.Unit
}

// throughUnit words the actions that differ for a container of a unit. It returns nil for all others.
func (h *Host) throughUnit(a Instruction) []command {
	unit := h.owningUnit()
	if unit == "" {
		return nil
	}

	switch a.Op {
	case Stop:
		return simple(Line("systemctl stop %s", unit))
	case Disable:
		return simple(Line("systemctl mask --now %s", unit))
	case Enable:
		return simple(Line("systemctl unmask %s", unit))
	case Bootstrap, Start:
		return simple(Line("systemctl start %s", unit))
	case Restart:
		return simple(Line("systemctl restart %s", unit))
	case Recover:
		return simple(analyze.Task(Printable(recoveryInWords(a, unit))))
	}
	return nil
}

func recoveryInWords(a Instruction, unit string) string {
	r := a.Position
	limits := prose.If(r.AtLeast > 0, ", and a seqno of at least %d", r.AtLeast) + prose.If(r.HasCeiling, ", not above %d", r.AtMost)
	changes := append([]string{"that seqno" + prose.If(r.KeepsSaved, " (if the file has -1)")}, a.Lines...)

	return "Run the image once with podman run --rm --network none, the volumes and server options of " + unit + ", and --skip-networking --wsrep-recover. " +
		"Continue only if the line Recovered position has the UUID " + r.History + limits + "." +
		" Then set " + strings.Join(changes, " and ") + " in " + a.Path + "."
}

// RequireOwnContainer refuses if the container $c would not outlast its stop: a unit or Swarm replaces it, or it was run with --rm.
// podman-compose gives every container the label of a unit, whether or not that exists.
func (e *container) RequireOwnContainer() Refusal {
	const owner = `"(PODMAN_SYSTEMD_UNIT|com.docker.swarm.service.name)":"[^"]+"`
	inspect := e.Program + ` inspect -f '{{json .Config.Labels}} removed={{.HostConfig.AutoRemove}}' $c`
	return Refusal{
		show: inspect + " | grep -oE '" + owner + "|removed=true'",
		when: negated(shell.Pipe(shell.Cmd(inspect),
			shell.Cmd(`sed 's/"podman-compose@[^"]*"/""/'`),
			shell.Cmd("grep -vE '"+owner+"'"), shell.Cmd("grep -q removed=false"))),
		message: "A systemd unit or Swarm owns this container, its stop removes it, or it cannot be inspected. This script cannot drive that. " +
			"Follow lastwrite analyze --steps by hand: stop and start each server through its manager, and run the recovery " +
			"in a container with the same image, volumes and options.",
	}
}
