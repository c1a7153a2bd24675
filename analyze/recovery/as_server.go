package recovery

import (
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// The shell function as_server runs a command beside a stopped container or pod, with its image, mounts, variables and
// host name, from which the server derives the name of its binary log. $OPTIONS has the server's arguments there.
// It bypasses the entrypoint, which may ignore further arguments and start the server for good.

// splitOptions makes the shell split $OPTIONS only between two options, so that a value can contain spaces.
const splitOptions = `IFS=\|`

// joinValues makes one word of an option and its value, which can be the next word (MariaDB/server mysys/my_getopt.c).
// It drops what precedes "--": that belongs to an init program.
const joinValues = `sed -E 's/.*"--",//; s/(--[a-z][a-z0-9_-]*)(","| +)([[:alnum:]/.$])/\1=\3/g'`

// findArguments is a filter that makes $OPTIONS of a container's command in JSON.
func findArguments() shell.Code {
	// Every argument counts. A script also runs other programs, so of its words only those count that a recovery depends on.
	argument := `-e '"--[^"\|]+"'`
	inScript := []string{
		`-e '--(loose.)?(defaults|datadir|log.b|server.id|innodb|lower|aria|gtid)[^ "\|]*'`,
		`-e '--(loose.)?(early.plugin|plugin|file|keyring|hashicorp|encrypt|enforce)[^ "\|]*'`,
	}

	// The server must neither join a cluster nor create a database. With --loose it ignores the options of an entrypoint.
	clean := shell.Filled("sed -E", `-e 's/"//g; s/^--loose./--/; /^--(wsrep|bootstrap|initialize)/d'`, `-e '/^--(no-)?defaults/!s/^--/--loose-/'`)
	return shell.Pipe(shell.Cmd(joinValues), shell.Cmd("grep -oE "+argument).With(inScript...), clean, shell.Cmd(`tr '\n' '|'`))
}

// serverEntry is the entrypoint of as_server. Bitnami's script names the option file itself, and its chart mounts
// another one (bitnami/containers mariadb-galera run.sh; bitnami/charts mariadb-galera/templates/statefulset.yaml).
var serverEntry = shell.Seq(
	shell.Loop(shell.Cmd("for f in /opt/bitnami/mariadb/conf/my.cnf /bitnami/conf/my.cnf"),
		shell.Cmd(`[ ! -f $f ] || OPTIONS=$(printf "%s|" --defaults-file=$f $MARIADB_EXTRA_FLAGS)`)),
	shell.Cmd(`"$@"`)).Between("entry='", "'")

// asServer defines as_server for containers. The temporary image has the container's user and variables, and
// the option files that an entrypoint has written, as those of Percona, Bitnami and kolla do.
// A directory of the host in $host_data is mounted at volumeRoot. Only a remote key server needs $HELPER_NETWORK.
func (e *container) asServer() shell.Code {
	arguments := shell.Pipe(shell.Cmd(e.program+` inspect -f '{{json .Args}}' "$c"`), findArguments())
	run := shell.Cmd(e.program+` run --rm --network "${HELPER_NETWORK:-none}" --security-opt label=disable`,
		`--hostname "`+e.inspected("{{.Config.Hostname}}")+`"`, `${host_data:+"--volume=$host_data:`+volumeRoot+`"}`,
		`--volumes-from "$c" -e OPTIONS="$options" --entrypoint sh "$image" -c "$entry" - "$@"`)

	return shell.Subshell(shell.Seq(
		shell.Cmd("c=$1 && shift"),
		shell.Or(shell.Capture("image", shell.Cmd(e.program+` commit "$c"`)), shell.Cmd("exit")),
		shell.Cmd(`trap '`+e.program+` rmi "$image" >/dev/null' EXIT`),
		shell.Capture("options", arguments),
		serverEntry,
		run)).Between("as_server() ", "")
}

func (e *container) imageSetup() part {
	return part{Statement: step.Statement{Code: e.asServer()}, defines: "as_server"}
}

func (e *container) inServerImage(h *Host, data string, code shell.Code) shell.Code {
	return onHostData(data, `"`+e.containers(h, "-aq")+`"`, code)
}

// onHostData calls as_server for a container, with the directory that the host sees.
func onHostData(data, container string, code shell.Code) shell.Code {
	return shell.Via("host_data="+data, shell.Via("as_server "+container, shell.InShell(code)))
}
