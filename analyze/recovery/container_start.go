package recovery

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// HealthCheckFile is where the official image of MariaDB keeps the password of its health check, in the data directory
// (MariaDB/mariadb-docker docker-entrypoint.sh, create_healthcheck_users). No copy or backup has it.
const HealthCheckFile = ".my-healthcheck.cnf"

// keepHealthCheck copies that file into "$new", if the directory that it replaces has one. old is a word of a shell.
func (s *composer) keepHealthCheck(old string) shell.Code {
	isData := path.Clean(s.Path) == path.Clean(s.Host.Data)
	if !isData || !s.Host.Bare() || s.Host.Product != "mariadb" || slices.Contains(s.keys(), HealthCheckFile) {
		return shell.Code{}
	}
	file := old + "/" + HealthCheckFile
	return shell.Or(shell.Cmd("[ ! -e "+file+" ]"), shell.Cmd("cp -a "+file, `"$new"`))
}

// SetStart notes how the host's container or pod starts. start may be nil.
func (h *Host) SetStart(start *nodestate.ContainerStart) {
	h.Start = start
	if start != nil && start.Volume != "" && h.Kind.HasContainers() {
		h.Object, h.Data, h.Mount = start.Volume, start.DataDir, ""
	}
}

// BootstrapRemedy returns the clause that says how to end a bootstrap at every start.
func BootstrapRemedy(o nodestate.StartOption) string {
	switch {
	case o.Name == nodestate.ProviderOptions:
		return "remove pc.bootstrap"
	case o.Name == nodestate.NewCluster:
		return "remove " + o.Setting()
	case o.Source == nodestate.FromUnset || o.Source == nodestate.FromVariable:
		return "list all members in " + o.Variable
	}
	return "list all members in " + o.Name
}

func (h *Host) isDefinedByCompose() bool {
	return h.Start != nil && h.Start.Compose != nil && h.Traits().StartsByMount && h.Object != ""
}

// ChangeStart asks a person for a change of the definition of a container or pod, which must not start yet.
func (h *Host) ChangeStart(change, why string) Action {
	task := "In the definition of the container " + h.Start.Container + ", " + change + ". Create it again, but do not start it."
	switch {
	case h.Remote():
		task = "In the stateful set " + h.claim().set + " or its ConfigMap, " + change + ". If pods serve, set its updateStrategy to OnDelete first."
	case h.isDefinedByCompose():
		task = "In the Compose service " + h.Start.Compose.Service + ", " + change + ". Then run: " +
			Line("docker compose up --no-start --no-deps %s", h.Start.Compose.Service)
	}
	return Action{Host: h, Text: analyze.Task(Printable(task)), Does: "change how the server starts", Why: why}.RunWith(step.Edits)
}

// changeStatefulSet edits the template of a set that has no pods.
func (h *Host) changeStatefulSet(own []nodestate.StartOption, edits []string) Action {
	set := h.claim().set
	edit := shell.Pipe(
		shell.Cmd(h.kubectl()+Line(" get sts %s -o json", set)), shell.Cmd("sed -E").With(edits...), shell.Cmd(h.kubectl()+" replace -f -"))
	isVariable := func(o nodestate.StartOption) bool {
		return o.Source == nodestate.FromVariable && o.Name == nodestate.NewCluster
	}
	unset := shell.Cmd(h.kubectl()+Line(" set env sts/%s", set), nodestate.BitnamiBootstrap+"-", nodestate.BitnamiForce+"-")
	var commands []shell.Code
	if slices.ContainsFunc(own, isVariable) {
		commands = append(commands, unset)
	}
	if len(commands) < len(own) {
		commands = append(commands, edit)
	}
	return Action{
		Host: h, Code: shell.And(append(commands, h.PodsJoin())...),
		Does:    "in the stateful set, " + prose.Join(lists.Map(own, BootstrapRemedy)),
		Why:     "afterwards, do the same in the manifest or in the values of the chart",
		Failure: podsBootstrap,
	}.RunWith(step.Prepares)
}

// isJSON ends a pipe whose filters drop a definition of one line if it has a harmful setting. So the pipe also fails without a definition.
var isJSON = shell.Cmd("grep -q '^[[{]'")

// withoutBootstrap is a filter that passes the JSON of a container's configuration unless it has a setting that bootstraps. Only entire
// arguments and values count: a script in the command may use the option on a condition.
func withoutBootstrap() shell.Code {
	return shell.Pipe(shell.Cmd("grep -viE", `-e '("|(ARGS|FLAGS)=([^"]* )?)--wsrep.new.cluster(=1|=on)?[" ]'`,
		`-e '=gcomm://"'`, `-e '`+nodestate.BitnamiBootstrap+`=(yes|true|1)"'`), isJSON)
}

// JoinGuards refuse to start a Galera container that bootstraps instead of joining.
func (e *container) JoinGuards(h *Host, name string) []Refusal {
	if !h.Program().IsGalera {
		return nil
	}

	remedy := "Remove that setting, and list all members in its cluster address. Create it again, and do not start it (" + e.Program + " compose create)."
	if h.Own() != "" { // only the deployment tool knows the definition
		remedy = "An unfinished mariadb-recovery leaves it so. Let that tool finish, from the node whose data this plan keeps. " +
			"Run kolla-ansible mariadb-recovery -e mariadb_recover_inventory_name=NODE. If a script holds the nodes, release them first."
	}

	config := shell.Cmd(e.Program + " inspect -f '{{json .Config}}' " + name)
	refusals := []Refusal{{
		when:    negated(shell.Pipe(config, withoutBootstrap())),
		message: "This container bootstraps at every start, or cannot be inspected. " + remedy,
	}}
	if h.Product == "percona-xtradb-cluster" { // percona/percona-docker percona-xtradb-cluster-8.0/dockerdir/entrypoint.sh
		refusals = append(refusals, Refusal{
			when: negated(shell.Pipe(config,
				shell.Cmd(`awk '!/"CLUSTER_NAME=/ || /"(CLUSTER_JOIN|DISCOVERY_SERVICE|PXC_SERVICE)=[^"]|gcomm:/'`), isJSON)),
			message: "Without CLUSTER_JOIN this container bootstraps at every start. Create it again with all members in CLUSTER_JOIN.",
		})
	}
	return refusals
}

const podsBootstrap = "a pod may bootstrap at every start. " +
	"Look for --wsrep-new-cluster, an empty gcomm:// or " + nodestate.BitnamiBootstrap + ". " +
	"Remove that setting from the stateful set (kubectl edit sts), and repeat this step"

// PodsJoin fails if the template of the host's stateful set has a setting that bootstraps, or cannot be read.
func (h *Host) PodsJoin() shell.Code {
	settings := shell.Cmd("grep -viE", `-e '"--wsrep.new.cluster"'`, `-e '[="]gcomm://"'`,
		`-e '`+nodestate.BitnamiBootstrap+`(=|","value":")(yes|true|1)'`)
	return shell.Pipe(h.podTemplate(), settings, isJSON)
}

// TestPodsJoin returns the test that no pod of the host's stateful set bootstraps at every start. It is empty outside
// of pods, and where an operator writes the definition.
func (h *Host) TestPodsJoin() []Action {
	if !h.Remote() || h.Managed() {
		return nil
	}
	return []Action{Action{
		Host: h, IsTest: true, Decides: true, Code: h.PodsJoin(), Does: "check that no pod bootstraps at every start", Failure: podsBootstrap,
	}.RunWith(step.Reads)}
}

// AwaitJoin returns the wait for a joiner whose start command returns at once, and that a person starts before the next one.
// later is that of the start.
func (h *Host) AwaitJoin(later bool) []Action {
	if !h.Traits().StartsByMount || h.Object == "" {
		return nil
	}
	return []Action{{Op: Check, Host: h, Later: later, Text: Synced.Query, Expect: Synced, Why: "repeat this check until it prints Synced"}}
}

// awaitAnswer runs a query as soon as the server of the node's container accepts connections. If it never does, it shows the log.
func (e *container) awaitAnswer(h *Host, sql string) shell.Code {
	body := func(w ...string) shell.Code {
		return e.repeatQuery(h.withVolumeFilter(w[0]), h.clientFor("-e", sql).With(w[1]))
	}
	return shell.Func{Name: "ask_container", Body: body}.Call(h.volumeFilter(), Quote(sql))
}

func (e *container) repeatQuery(h *Host, statement shell.Code) shell.Code {
	query := shell.Via(e.exec(h)+"$c", statement).Between("", " 2>&1")
	attempt := shell.Seq(
		shell.And(shell.Capture("s", query), shell.Cmd(`echo "$s"`), shell.Cmd("exit")),
		shell.Cmd(`case $s in *'ERROR 2'*) sleep 2;; *) break;; esac`)) // the client cannot connect
	return shell.Subshell(shell.Seq(
		shell.Cmd("c="+e.containers(h, "-aq")),
		shell.Loop(shell.Cmd("for i in $(seq 150)"), attempt),
		shell.Cmd(e.Program+" logs --tail 20 $c"),
		shell.Cmd(`echo "$s"`),
		fail("STOP: the server does not answer. If it is still starting, repeat this step")))
}

// The shell function as_server runs a command beside a stopped container or pod, with its image, mounts, variables and
// host name, from which the server derives the name of its binary log. $OPTIONS has the server's arguments there.
// It bypasses the entrypoint, which may ignore further arguments and start the server for good.

// SplitOptions makes the shell split $OPTIONS only between two options, so that a value can contain spaces.
const SplitOptions = `IFS=\|`

// JoinValues makes one word of an option and its value, which can be the next word (MariaDB/server mysys/my_getopt.c).
// It drops what precedes "--": that belongs to an init program.
const JoinValues = `sed -E 's/.*"--",//; s/(--[a-z][a-z0-9_-]*)(","| +)([[:alnum:]/.$])/\1=\3/g'`

// FindArguments is a filter that makes $OPTIONS of a container's command in JSON.
func FindArguments() shell.Code {
	// Every argument counts. A script also runs other programs, so of its words only those count that a recovery depends on.
	argument := `-e '"--[^"\|]+"'`
	inScript := []string{
		`-e '--(loose.)?(defaults|datadir|log.b|server.id|innodb|lower|aria|gtid)[^ "\|]*'`,
		`-e '--(loose.)?(early.plugin|plugin|file|keyring|hashicorp|encrypt|enforce)[^ "\|]*'`,
	}

	// The server must neither join a cluster nor create a database. With --loose it ignores the options of an entrypoint.
	clean := shell.Filled("sed -E", `-e 's/"//g; s/^--loose./--/; /^--(wsrep|bootstrap|initialize)/d'`, `-e '/^--(no-)?defaults/!s/^--/--loose-/'`)
	return shell.Pipe(shell.Cmd(JoinValues), shell.Cmd("grep -oE "+argument).With(inScript...), clean, shell.Cmd(`tr '\n' '|'`))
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
	arguments := shell.Pipe(shell.Cmd(e.Program+` inspect -f '{{json .Args}}' "$c"`), FindArguments())
	run := shell.Cmd(e.Program+` run --rm --network "${HELPER_NETWORK:-none}" --security-opt label=disable`,
		`--hostname "`+e.inspected("{{.Config.Hostname}}")+`"`, `${host_data:+"--volume=$host_data:`+volumeRoot+`"}`,
		`--volumes-from "$c" -e OPTIONS="$options" --entrypoint sh "$image" -c "$entry" - "$@"`)

	return shell.Subshell(shell.Seq(
		shell.Cmd("c=$1 && shift"),
		shell.Or(shell.Capture("image", shell.Cmd(e.Program+` commit "$c"`)), shell.Cmd("exit")),
		shell.Cmd(`trap '`+e.Program+` rmi "$image" >/dev/null' EXIT`),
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
