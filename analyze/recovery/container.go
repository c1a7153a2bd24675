package recovery

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A container is what environments have in common that run a container for each
// server, with a program that takes the commands of Docker.
type container struct {
	name    Kind
	Program string
	Root    string           // where it keeps the volumes of its own driver
	copies  []*regexp.Regexp // paths of copies of these

	descriptions string // the files that describe its containers: see bindMount
	note         string // for the operator, "" for none
}

var (
	_ clientProvider  = (*container)(nil)
	_ containerEngine = (*container)(nil)
	_ imageRunner     = (*container)(nil)
	_ prober          = (*container)(nil)
)

func (e *container) kind() Kind                { return e.name }
func (e *container) volumes() []*regexp.Regexp { return e.copies }

func (e *container) Traits() traits {
	return traits{hasContainers: true, StartsByMount: true, Engine: e.Program}
}

func (e *container) HasPrograms(*Host) bool   { return false }
func (e *container) derivedFrom(*Host) string { return "" }

func (e *container) notes(h *Host) []string {
	if h.owningUnit() != "" {
		return []string{OwnedByUnits + ", so there is no script. Follow the steps by hand, and do not reboot before the last one."}
	}

	hasDaemonAnswered := e.name == Docker && h.Start != nil && h.Start.Volume == "" // otherwise its files were read
	if e.note == "" || hasDaemonAnswered {
		return nil
	}
	return []string{e.note}
}

func (e *container) markers(host fs.FS, data string) []string {
	file, _ := e.bindMount(host, data)
	return []string{file}
}

// collectedBindMount is where collect mounts a directory of the host in its helper container.
var collectedBindMount = regexp.MustCompile(`(?:^|/)bind-mounts(/.+)/_data(?:/|$)`)

// locate: the files of a volume are changed on the machine that runs the
// containers. Where the volume is not known they are changed in a container.
func (e *container) locate(h *Host, below string) {
	if h.Object == "" {
		h.Mount = h.Data
		if h.Product == "wesql" { // wesql/deploy interactive-wesql-in-docker/step3/text.md
			h.Mount, h.Data = "/data/mysql", "/data/mysql/data"
		}
		return
	}
	h.Data = path.Join(e.Root, h.Object, "_data", below)
	if path.IsAbs(h.Object) {
		h.Data = path.Join(h.Object, below)
	}
}

func (e *container) bare(*Host) bool          { return true }
func (e *container) own(*Host) string         { return "" }
func (e *container) remote() bool             { return false }
func (e *container) together() bool           { return false }
func (e *container) sealed() bool             { return true }
func (e *container) serverPaths(h *Host) bool { return h.Mount != "" }
func (e *container) managed(*Host) bool       { return false }
func (e *container) newVolume(*Host) Action   { return Action{} }
func (e *container) numbered() bool           { return true }

// MayShareHost reports whether the sites are containers whose volumes differ in name, so that
// one host can have them all.
func MayShareHost(sites []analyze.Site) bool {
	volumes := lists.Distinct(sites, func(s analyze.Site) string { return s.Users })
	return len(sites) > 1 && len(volumes) == len(sites) && !slices.Contains(volumes, "")
}

// Users is a line that names the running containers that have a volume.
func (e *container) Users(volume string) string {
	return e.Program + Line(" ps --filter volume=%s --format '{{.Names}}'", volume)
}

func (e *container) Stopped(h *Host) Guard {
	if h.Object == "" {
		return Guard{Code: shell.Pipe(shell.Cmd(e.Program+Line(" inspect -f '{{.State.Running}}' %s", containerName(h))), shell.Cmd("grep -qx false"))}
	}
	return Guard{check: noneRuns, args: arguments{e.Program, h.volumeFilter()}}
}

// noneRuns takes an engine and a filter. The engine must be in use: another one, such as a rootless one, would list no container either.
var noneRuns = &check{name: "none_runs", refusal: notStopped, body: func(w ...string) shell.Code {
	isInUse := shell.Cmd(`[ -n "$(` + w[0] + ` ps -aq && ` + w[0] + ` images -q)" ]`)
	return shell.And(listsNothing(shell.Cmd(w[0]+" ps --filter "+w[1]+" --format '{{.Names}}'")), isInUse)
}}

// volumeFilter returns the word of the shell that selects the containers of the host's volume.
func (h *Host) volumeFilter() string { return cmp.Or(h.filterWord, Line("volume=%s", h.Object)) }

// withVolumeFilter returns the host for the body of a function, which gets that word as an argument.
func (h *Host) withVolumeFilter(word string) *Host {
	inFunction := *h
	inFunction.filterWord = word
	return &inFunction
}

// namesItsVolume reports whether the commands for a container have the name of its node. On another host they find nothing.
func (h *Host) namesItsVolume() bool { return h.users() != "" && strings.Contains(h.Object, h.Node) }

// lines words an action for containers that mount the volume of a node. They are
// found by the volume, because their names are not in the evidence. Where the
// volume is not known, the node has the name of its container.
func (e *container) lines(h *Host, a Instruction, s *Session) []command {
	lines := e.commands(h, a, s)
	if name := containerName(h); len(lines) > 0 && h.Object == "" && name != h.Node && !slices.Contains(s.unnamed, h.Node) {
		s.unnamed = append(s.unnamed, h.Node)
		task := analyze.Task(Line("replace %s below with the name of the container of %s", name, Printable(h.Node)))
		return append(simple(task), lines...)
	}
	return lines
}

func (e *container) commands(h *Host, a Instruction, s *Session) []command {
	if lines := h.throughUnit(a); lines != nil {
		return lines
	}

	run := e.Program + " "
	once := onceName(h.Node)
	asks := a.Op == Query || a.Op == Check
	if slices.Contains(s.once, h.Node) && (asks || a.Op == Stop || a.Op == Restart) {
		if asks {
			return only(answered(a, shell.Via(e.exec(h)+once, h.statement("-e", a.Text)), run+"logs"))
		}
		s.once = slices.DeleteFunc(s.once, func(node string) bool { return node == h.Node })
		stop := shell.Cmd(run + "stop " + once)
		if a.Op == Stop {
			return only(stop)
		}
		if h.Object != "" { // the other one is found by the volume that both have
			stop = shell.And(stop, shell.Cmd("while "+run+"inspect "+once+" >/dev/null 2>&1; do sleep 1; done"))
		}
		return only(shell.And(stop, e.start(h, false)))
	}
	switch a.Op {
	case Stop:
		// The engine kills after 10 seconds, and a killed member can take the quorum with it.
		return only(e.Stop(h, prose.If(a.Stated.Traits.Has(step.StopsServing) && a.InTurn, " -t 900")))
	case Disable:
		return only(shell.And(e.forEach(h, "update --restart=no"), e.Stop(h, "")))
	case Enable:
		return only(e.forEach(h, "update --restart=unless-stopped"))
	case Bootstrap, Start:
		if a.Text != "" && h.Service.Options != "" {
			s.once = append(s.once, h.Node)
			return only(e.startOnce(e.containers(h, "-aq"), once, a.Text))
		}
		return []command{{code: e.namedStart(h, a.Op == Start), shown: shell.Cmd(run + "start " + e.containers(h, "-aq"))}}
	case Restart:
		return only(shell.Seq(e.Stop(h, ""), e.start(h, false)))
	case Settle:
		return nil
	case Query, Check:
		exec := e.exec(h) + e.containers(h, "-q")
		shown := shell.Cmd(exec, h.Service.Client+" -e "+Quote(a.Text))
		if a.Op == Check && h.Program().IsGalera && h.Object != "" {
			return []command{{code: e.awaitAnswer(h, a.Text), shown: shown}}
		}
		return []command{{code: answered(a, shell.Via(exec, h.statement("-e", a.Text)), run+"logs"), shown: shown}}
	}
	in := func(h *Host) string { return s.inVolume(e.beside(), containerName(h)) }
	switch {
	case h.Mount == "" || a.Op == Run || a.Op == Clone && a.Source.Mount == "":
		return h.onServer(a)
	case a.Op == Recover:
		s.define = e.asServer()
		return inVolume(a, Line("as_server %s", containerName(h)))
	case a.Op == Clone: // the host does not have these paths
		return only(piped(a, in(a.Source), in(h)))
	}
	return inVolume(a, in(h))
}

// forEach runs a command of the engine on all containers of the node. After "docker compose
// down" a volume has none.
func (e *container) forEach(h *Host, command string) shell.Code {
	if h.Object == "" {
		return shell.Cmd(e.Program + " " + command + " " + e.containers(h, ""))
	}

	// A pipe from ps would hide its failure.
	return shell.And(shell.Cmd("c="+e.containers(h, "-aq")), shell.Cmd(`echo "$c" | xargs -r `+e.Program+" "+command))
}

// Stop stops the containers of the node, unless that would delete its volume.
func (e *container) Stop(h *Host, options string) shell.Code {
	stop := e.forEach(h, "stop"+options)
	if !anonymousVolume.MatchString(h.Object) {
		return stop
	}

	isKept := shell.Cmd(e.Program + " inspect -f '{{.HostConfig.AutoRemove}}' $c | uniq | paste -s - | grep -qx false")
	return UnlessRefused(stop, Refusal{ // docker/cli docs/reference/commandline/container_run.md, "--rm"
		when:    shell.Seq(shell.Cmd("c="+e.containers(h, "-aq")), negated(isKept)),
		message: "This container was run with --rm, or cannot be inspected. A stop could delete its anonymous volume. Copy the data to a named volume first.",
	})
}

var anonymousVolume = regexp.MustCompile(`^[0-9a-f]{64}$`)

// namedStart is start as the call of a function.
func (e *container) namedStart(h *Host, joins bool) shell.Code {
	if h.Object == "" {
		return e.start(h, joins)
	}

	body := func(filter ...string) shell.Code { return e.start(h.withVolumeFilter(filter[0]), joins) }
	return shell.Func{Name: prose.Either(joins && h.Program().IsGalera, "join_container", "start_container"), Body: body}.Call(h.volumeFilter())
}

// start starts the server's container, unless a guard refuses.
func (e *container) start(h *Host, joins bool) shell.Code {
	name := e.containers(h, "-aq")
	var refusals []Refusal
	if h.Object != "" {
		name, refusals = "$c", []Refusal{e.OnlyContainer(h)}
	}
	if joins {
		refusals = append(refusals, e.JoinGuards(h, name)...)
	}
	return UnlessRefused(shell.Cmd(e.Program+" start "+name), refusals...)
}

// OnlyContainer sets $c to the container on the node's volume. It refuses if there is none, or
// several: no rule tells the server's from that of a backup job.
func (e *container) OnlyContainer(h *Host) Refusal {
	return Refusal{
		when:    shell.Seq(shell.Cmd("c="+e.containers(h, "-aq")), shell.Cmd(`! [ "$(echo "$c" | wc -w)" -eq 1 ]`)),
		show:    e.Program + " ps -a --filter " + h.volumeFilter(),
		message: "Exactly one container must use this volume. If there is none, create it without starting it (" + e.Program + " compose create). If there are several, remove the others.",
	}
}

// probe lets a script hold the node's containers, and check the guards of the start before its first step.
func (e *container) probe(h *Host, p *analyze.Probe) {
	needs := []Refusal{e.OnlyContainer(h), e.RequireOwnContainer()}
	if h.Program().IsGalera {
		needs = append(needs, RequirePassword(shell.Cmd(e.Program+" inspect -f '{{json .Config}}' $c")))
	}

	p.Engine, p.Volume, p.Startable = e.Program, h.Object, UnlessRefused(shell.Cmd("true"), needs...).Line()
	p.Log = e.Program + " logs --tail 500 " + e.containers(h, "-aq")
	if len(h.Start.Bootstraps()) > 0 { // a step removes the setting
		p.Startable = UnlessRefused(shell.Cmd("true"), append(h.requireComposeFiles(), needs...)...).Line()
	} else if refusals := e.JoinGuards(h, e.containers(h, "-aq")); len(refusals) > 0 {
		p.Joinable = UnlessRefused(shell.Cmd("true"), refusals...).Line()
	}
}

// Ask: where a server takes options for one start, a container of its own may run it.
func (e *container) Ask(h *Host, sql string) shell.Code {
	if h.Service.Options != "" {
		return shell.Code{}
	}
	return shell.Via(e.exec(h)+e.containers(h, "-q"), h.statement("-NBe", sql))
}

// startOnce starts a server with options in a container of its own, which is gone
// when it stops. It has the environment of the ordinary one, where the images of
// MySQL and WeSQL have all settings (wesql/deploy interactive-wesql-in-docker).
func (e *container) startOnce(containers, name, options string) shell.Code {
	environment := shell.Cmd(e.Program + ` inspect -f '{{range .Config.Env}}{{println .}}{{end}}' "$c"`)
	run := shell.Cmd(e.Program+" run -d --rm --name "+name, `--env-file /dev/stdin --volumes-from "$c"`,
		`--network "`+e.inspected("{{.HostConfig.NetworkMode}}")+`"`, `"`+e.inspected("{{.Config.Image}}")+`" mysqld`)
	return shell.And(shell.Cmd("c="+containers), shell.Pipe(environment, run.With(byOption(options)...)))
}

// onceName is the name of that container.
func onceName(node string) string { return "once-" + notInNames.ReplaceAllString(node, "-") }

// notInNames matches a character that no name of a container has.
var notInNames = regexp.MustCompile(`[^a-zA-Z0-9_.-]`)

// containerName is the name of the container of a node whose volume is not known: the node's
// own, or a placeholder if that is an address.
func containerName(h *Host) string {
	if !strings.Contains(h.Node, ":") {
		return h.Node
	}
	return "CONTAINER-" + notInNames.ReplaceAllString(h.Node, "-")
}

// inspected is what the container $c has in a field.
func (e *container) inspected(field string) string {
	return "$(" + e.Program + " inspect -f '" + field + `' "$c")`
}

// beside defines the function that runs a command in a container of its own, with
// the volumes and the image of another one.
func (e *container) beside() shell.Code {
	run := shell.Cmd(e.Program+` run --rm -i -u 0 --volumes-from "$c" --entrypoint env`, `"`+e.inspected("{{.Config.Image}}")+`" "$@"`)
	return shell.Group(shell.Seq(shell.Cmd("c=$1"), shell.Cmd("shift"), run)).Between("in_volume() ", "")
}

// ReadOnly words a script that runs in a container of its own, with the image and
// the directories of the host's server: it can read them and not write to them. It
// is "" where servers run in no container that this machine has.
func (h *Host) ReadOnly(script string) string {
	e, ok := h.Environment().(containerEngine)
	if !ok {
		return ""
	}
	return e.readOnly(h, script)
}

func (e *container) readOnly(h *Host, script string) string {
	return "c=" + e.containers(h, "-aq") + " && " + e.Program + ` run --rm -u 0 --volumes-from "$c:ro" --entrypoint sh "` + e.inspected("{{.Config.Image}}") + `" -c ` + Quote(script)
}

// containers are those of the node: found by its volume, or the one of its name. options
// are those of ps: "-aq" for all, "-q" for those that run.
func (e *container) containers(h *Host, options string) string {
	if h.Object == "" {
		return Quote(containerName(h))
	}
	return "$(" + e.Program + " ps " + options + " --filter " + h.volumeFilter() + ")"
}

// answered words a line that asks a server which began to start a moment ago: a check
// waits for it, because a node that joins the first one of a Galera cluster too early
// takes its primary component away for good. log shows what the server writes.
func answered(a Instruction, line shell.Code, log string) shell.Code {
	if a.Op == Check {
		return Patiently(line, log)
	}
	return line
}

// client is a command that passes SQL from standard input to the server's container.
func (e *container) client(h *Host) string {
	return e.exec(h) + "-i " + e.containers(h, "-q") + " " + h.statement("-B", "--skip-force").Line()
}
