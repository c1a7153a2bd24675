package recovery

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// HealthCheckFile is where the official image of MariaDB keeps the password of its health check, in the data directory
// (MariaDB/mariadb-docker docker-entrypoint.sh, create_healthcheck_users). No copy or backup has it.
const HealthCheckFile = ".my-healthcheck.cnf"

// keepHealthCheck copies that file into "$new", if the directory that it replaces has one. old is a word of a shell.
func (s *step) keepHealthCheck(old string) shell.Code {
	isData := path.Clean(s.Path) == path.Clean(s.Host.Data)
	if !isData || !s.Host.Bare() || s.Host.product != "mariadb" || slices.Contains(s.keys, HealthCheckFile) {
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

// A BootstrapRemoval is the change of definitions after which their servers join a cluster.
type BootstrapRemoval struct {
	Options []nodestate.StartOption // that make a server of the project bootstrap; not those in option files
	Members []string                // for an empty cluster address; nil if they are not known
}

var plainMember = regexp.MustCompile(`^[\w.:\[\]-]+$`)

// edits returns the commands of sed -E that change a definition, nil if a person has to. Each replaces one word with
// another, which is valid in every notation of YAML and JSON.
func (r BootstrapRemoval) edits(h *Host) (edits []string) {
	address := nodestate.EmptyAddress + strings.Join(r.Members, ",")
	hasAddress := len(r.Members) > 0 && !slices.ContainsFunc(r.Members, func(m string) bool { return !plainMember.MatchString(m) })
	has := func(variable string, source nodestate.StartSource) bool {
		return slices.ContainsFunc(r.Options, func(o nodestate.StartOption) bool { return o.Variable == variable && o.Source == source })
	}
	const isYes = `([=:] *.?)(yes|true|1)\b`
	for _, o := range r.Options {
		switch {
		case o.Name == nodestate.ProviderOptions, o.Name == nodestate.ClusterAddress && !hasAddress:
			return nil
		case o.Source == nodestate.FromUnset && !has(nodestate.BitnamiBootstrap, nodestate.FromVariable):
			return nil
		case o.Source == nodestate.FromUnset: // the variable that is missing takes the place of the one that goes
			edits = slices.Insert(edits, 0, `s#_CLUSTER_BOOTSTRAP`+isYes+`#_CLUSTER_ADDRESS\1`+address+`#I`)
		case o.Name == nodestate.ClusterAddress:
			edits = append(edits, `s#gcomm://([^][:alnum:]_$,[]|$)#`+address+`\1#`)
		case o.Variable == nodestate.BitnamiBootstrap:
			edits = append(edits, `s/(GALERA_(CLUSTER_|FORCE_SAFETO)BOOTSTRAP)`+isYes+`/\1\3no/I`)
		default: // MySQL knows the option only without a prefix, and ignores a loose one
			skip := prose.Either(h.product == "mariadb", "--skip", "--loose-skip")
			edits = append(edits, `s/--wsrep.new.cluster(=\w+)?/`+skip+`-wsrep-new-cluster/`)
		}
	}
	return lists.Distinct(edits, func(edit string) string { return edit })
}

// On returns the action for a host whose start is known: a command, or else a task. hasSurvivors says that
// other members serve, whose pods a new template would restart.
func (r BootstrapRemoval) On(h *Host, hasSurvivors bool) Action {
	own := lists.Where(h.Start.Bootstraps(), func(o nodestate.StartOption) bool { return o.Source != nodestate.FromFile })
	change := prose.Join(lists.Map(own, BootstrapRemedy))
	edits := lists.Map(r.edits(h), func(edit string) string { return "-e " + Quote(edit) })
	compose := h.Start.Compose
	switch {
	case len(edits) == 0:
	case h.Remote() && !hasSurvivors && !slices.ContainsFunc(own, isAddressVariable):
		return h.changeStatefulSet(own, edits)
	case h.isDefinedByCompose() && path.IsAbs(compose.Dir) && len(compose.Files) > 0:
		return h.changeComposeFiles(change, edits)
	}
	return h.ChangeStart(change, "otherwise it bootstraps a second cluster")
}

func isAddressVariable(o nodestate.StartOption) bool { return o.Source == nodestate.FromUnset }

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
	return h.Start != nil && h.Start.Compose != nil && h.traits().startsByMount && h.Object != ""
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
	return Action{Op: Run, Host: h, Text: analyze.Task(printable(task)), Does: "change how the server starts", Why: why}
}

// changeComposeFiles edits the project's files, and creates the container again without starting it. "compose create" would
// also replace the containers that it depends on, which may serve.
func (h *Host) changeComposeFiles(change string, edits []string) Action {
	c := h.Start.Compose
	relative := func(file string) string { return strings.TrimPrefix(file, path.Clean(c.Dir)+"/") }
	files := lists.Map(c.Files, relative)
	up := shell.Cmd(Line("docker compose -p %s", h.Start.Project)).
		With(lists.Map(files, func(file string) string { return Line("-f %s", file) })...).
		With(lists.Map(c.EnvFiles, func(file string) string { return Line("--env-file %s", relative(file)) })...).
		With(Line("up --no-start --no-deps --pull never %s", c.Service))
	config := shell.Cmd("docker inspect -f '{{json .Config}}' " + onDocker.containers(h, "-aq"))
	return Action{
		Op: Run, Host: h, Dir: c.Dir, To: c.Files[0],
		Code: shell.And(
			shell.Cmd("sed -i"+dated+" -E").With(edits...).With(Words(files)),
			up,
			shell.Capture("config", config),
			shell.Pipe(shell.Cmd(`! echo "$config"`), bootstrapSettings())),
		Edits:   "in " + path.Base(c.Files[0]) + ", " + change,
		Why:     "the command then creates the container again, with all changes of that file, and does not start it",
		Failure: "this step failed. If no error is shown, the setting is in another file, such as .env. Change it there, and repeat this step",
	}
}

// requireComposeFiles lets a script find out before its first step that changeComposeFiles would fail.
func (h *Host) requireComposeFiles() (refusals []refusal) {
	if !h.isDefinedByCompose() {
		return nil
	}
	for _, file := range h.Start.Compose.Files {
		refusals = append(refusals, refusal{
			when:    shell.Cmd(Line("[ ! -f %s ]", file)),
			message: "This container bootstraps at every start, and its Compose file is not on this host. Create it again without that setting, and collect again.",
		})
	}
	return refusals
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
		Op: Run, Host: h, IsHarmless: true, Code: shell.And(append(commands, h.podsJoin())...),
		Does:    "in the stateful set, " + prose.Join(lists.Map(own, BootstrapRemedy)),
		Why:     "afterwards, do the same in the manifest or in the values of the chart",
		Failure: podsBootstrap,
	}
}

// bootstrapSettings is a filter that succeeds if the JSON of a container's configuration has a setting that bootstraps. Only entire
// arguments and values count: a script in the command may use the option on a condition.
func bootstrapSettings() shell.Code {
	return shell.Cmd("grep -qiE", `-e '("|(ARGS|FLAGS)=([^"]* )?)--wsrep.new.cluster(=1|=on)?[" ]'`,
		`-e '=gcomm://"'`, `-e '`+nodestate.BitnamiBootstrap+`=(yes|true|1)"'`)
}

// joinGuards refuse to start a Galera container that bootstraps instead of joining.
func (e *container) joinGuards(h *Host, name string) []refusal {
	if !h.program().isGalera {
		return nil
	}
	config := shell.Cmd(e.program + " inspect -f '{{json .Config}}' " + name)
	refusals := []refusal{{
		when: shell.Pipe(config, bootstrapSettings()),
		message: "This container bootstraps at every start. Remove that setting, and list all members in its cluster address. " +
			"Create it again, and do not start it (" + e.program + " compose create).",
	}}
	if h.product == "percona-xtradb-cluster" { // percona/percona-docker percona-xtradb-cluster-8.0/dockerdir/entrypoint.sh
		refusals = append(refusals, refusal{
			when:    shell.Pipe(config, shell.Cmd(`grep '"CLUSTER_NAME='`), shell.Cmd(`grep -qvE '"(CLUSTER_JOIN|DISCOVERY_SERVICE|PXC_SERVICE)=[^"]|gcomm://'`)),
			message: "Without CLUSTER_JOIN this container bootstraps at every start. Create it again with all members in CLUSTER_JOIN.",
		})
	}
	return refusals
}

const podsBootstrap = "a pod may bootstrap at every start. Remove that setting from the stateful set (kubectl edit sts), and repeat this step"

// podsJoin fails if the template of the host's stateful set has a setting that bootstraps, and prints that setting.
func (h *Host) podsJoin() shell.Code {
	template := shell.Cmd(h.kubectl()+Line(" get sts %s", h.claim().set), "-o jsonpath='{.spec.template.spec.containers}'")
	settings := shell.Cmd("grep -oiE", `-e '"--wsrep.new.cluster"'`, `-e '[="]gcomm://"'`,
		`-e '`+nodestate.BitnamiBootstrap+`(=|","value":")(yes|true|1)'`)
	return shell.And(shell.Capture("pod", template), shell.Pipe(shell.Cmd(`! echo "$pod"`), settings))
}

// TestPodsJoin returns the test that no pod of the host's stateful set bootstraps at every start. It is empty outside
// of pods, and where an operator writes the definition.
func (h *Host) TestPodsJoin() []Action {
	if !h.Remote() || h.Managed() {
		return nil
	}
	return []Action{{
		Op: Run, Host: h, IsTest: true, Decides: true, Code: h.podsJoin(), Does: "check that no pod bootstraps at every start", Failure: podsBootstrap,
	}}
}

// AwaitJoin returns the wait for a joiner whose start command returns at once, and that a person starts before the next one.
// later is that of the start.
func (h *Host) AwaitJoin(later bool) []Action {
	if !h.traits().startsByMount || h.Object == "" {
		return nil
	}
	return []Action{{Op: Check, Host: h, Later: later, Text: synced.Query, Expect: synced, Why: "repeat this check until it prints Synced"}}
}

// awaitAnswer runs a query as soon as the server of the node's container accepts connections. If it never does, it shows the log.
func (e *container) awaitAnswer(h *Host, sql string) shell.Code {
	query := shell.Via(e.program+" exec $c", h.statement("-e", sql)).Between("", " 2>&1")
	attempt := shell.Seq(
		shell.And(shell.Capture("s", query), shell.Cmd(`echo "$s"`), shell.Cmd("exit")),
		shell.Cmd(`case $s in *'ERROR 2'*) sleep 2;; *) break;; esac`)) // the client cannot connect
	return shell.Subshell(shell.Seq(
		shell.Cmd("c="+e.containers(h, "-aq")),
		shell.Loop(shell.Cmd("for i in $(seq 150)"), attempt),
		shell.Cmd(e.program+" logs --tail 20 $c"),
		shell.Cmd(`echo "$s"`),
		fail("STOP: the server does not answer. If it is still starting, repeat this step")))
}
