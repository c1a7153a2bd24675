package recovery

import (
	"github.com/lastwrite/lastwrite/internal/shell"
)

// The shell function as_server runs a command beside a stopped container or pod, with its image, mounts, variables and
// host name, from which the server derives the name of its binary log. $OPTIONS has the server's arguments there.
// It bypasses the entrypoint, which may ignore further arguments and start the server for good.

// recoveryArguments matches those arguments of a container that a crash recovery depends on, also within a script.
const recoveryArguments = `--(loose.)?(defaults|datadir|log.b|server.id|innodb|lower|plugin|file|aria|encrypt|gtid|enforce)[^ "\]*`

// findArguments is a filter that prints them, from a command in JSON.
func findArguments() shell.Code {
	return shell.Pipe(shell.Cmd("grep -oE -e", "'"+recoveryArguments+"'"), shell.Cmd("xargs"))
}

// serverEntry is the entrypoint of as_server. Bitnami's script names the option file itself, and its chart mounts
// another one (bitnami/containers mariadb-galera run.sh; bitnami/charts mariadb-galera/templates/statefulset.yaml).
var serverEntry = shell.Seq(
	shell.Loop(shell.Cmd("for f in /opt/bitnami/mariadb/conf/my.cnf /bitnami/conf/my.cnf"),
		shell.Cmd(`[ ! -f $f ] || export OPTIONS="--defaults-file=$f $MARIADB_EXTRA_FLAGS"`)),
	shell.Cmd(`"$@"`)).Between("entry='", "'")

// asServer defines as_server for containers. The temporary image has the container's user and variables, and
// the option files that an entrypoint has written, as those of Percona, Bitnami and kolla do.
func (e *container) asServer() shell.Code {
	arguments := shell.Pipe(shell.Cmd(e.program+` inspect -f '{{json .Args}}' "$c"`), findArguments())
	run := shell.Cmd(e.program+" run --rm --network none --security-opt label=disable", `--hostname "`+e.inspected("{{.Config.Hostname}}")+`"`,
		`--volumes-from "$c" -e OPTIONS="$options" --entrypoint sh "$image" -c "$entry" - "$@"`)

	return shell.Subshell(shell.Seq(
		shell.Cmd("c=$1 && shift"),
		shell.Or(shell.Capture("image", shell.Cmd(e.program+` commit "$c"`)), shell.Cmd("exit")),
		shell.Cmd(`trap '`+e.program+` rmi "$image" >/dev/null' EXIT`),
		shell.Capture("options", arguments),
		serverEntry,
		run)).Between("as_server() ", "")
}

func (e *container) inServerImage(h *Host, code shell.Code) (setup, run shell.Code) {
	return e.asServer(), shell.Via(`as_server "`+e.containers(h, "-aq")+`"`, inShell(code))
}

// inServerImage: other containers share the volume.
func (e onKolla) inServerImage(_ *Host, code shell.Code) (setup, run shell.Code) {
	return e.asServer(), shell.Via("as_server mariadb", inShell(code))
}

// inServerImage: Pacemaker removes the container of a stopped bundle. It makes it from the image with the tag pcmklatest
// (openstack/tripleo-heat-templates deployment/database/mysql-pacemaker-puppet.yaml).
func (onPacemaker) inServerImage(h *Host, code shell.Code) (setup, run shell.Code) {
	if h.Object != bundle {
		return setup, code
	}

	image := shell.Pipe(shell.Cmd("podman images --format '{{.Repository}}:{{.Tag}}'"), shell.Cmd("grep -m 1 mariadb:pcmklatest"))
	container := shell.Cmd("podman run --rm -u 0 --network host --security-opt label=disable", Line("-v %s", h.Data+":"+imageDataDir),
		"-v /"+tripleOSettings+`/etc/my.cnf.d:/etc/my.cnf.d:ro`, `--entrypoint env "$image"`)
	return shell.Capture("image", image), shell.Via(container.Line(), inShell(code.With("--loose-skip-ssl")))
}
