package recovery

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze/steps/helperpod"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// helperEntrypoint runs a command in the helper pod. A user other than root may not change
// owners, and need not: it is the server's. OpenShift assigns that user to each pod, and gives
// the pods of an administrator another one.
var helperEntrypoint = shell.Seq(
	shell.Or(
		shell.Cmd("[ -w "+volumeRoot+" ]"),
		shell.Cmd("find "+volumeRoot+" -maxdepth 1 -writable | grep -q ."),
		shell.Cmd(`{ echo "no write access. Run: export HELPER_USER=$(stat -c %g `+volumeRoot+`)"; exit 1; }`)),
	shell.Cmd(`[ $(id -u) = 0 ] || ln -sf /bin/true /tmp/chown`),
	shell.Cmd(`PATH=/tmp:$PATH "$@"`))

// idleEntrypoint ends a reused pod after two minutes without a command, so that a killed script leaves no volume attached.
var idleEntrypoint = shell.Seq(
	shell.Cmd("trap exit TERM"),
	shell.Loop(shell.Cmd("while [ $((idle += 1)) -le 120 ]"), shell.Seq(
		shell.Cmd("sleep 1"),
		shell.Cmd("set -- /proc/[0-9]*"),
		shell.Cmd("if rm /dev/shm/used 2>/dev/null || [ $# -gt 1 ]; then idle=0; fi"))))

// In the definition of the pod, "@WORD@" stands for a word of the shell that yields JSON, and "%WORD%" for one that yields a string.
var jsonWord, stringWord = regexp.MustCompile(`"@([^@]*)@"`), regexp.MustCompile(`%([^%]*)%`)

// A podFunction is a shell function that runs a command in a pod of its own, while the pod of the server is gone. Two of them
// may run at once, and none has the name of the last: kubectl could still attach to that one.
//
// It reads what the pod inherits from the stateful set into $s, one field a line. "f N" prints the field N.
type podFunction struct {
	host   *Host
	server string // the path of the database's container in the template
	fields []string

	isReused bool // the function only creates the pod $2, which then waits for commands
}

func (h *Host) newPodFunction() *podFunction {
	p := &podFunction{host: h, server: "containers[0]."}
	if name := h.serverContainer(); name != "" {
		p.server = "containers[?(@.name==" + strconv.Quote(name) + ")]."
	}
	return p
}

// field returns the number of a field of the template.
func (p *podFunction) field(path string) int {
	if !slices.Contains(p.fields, path) {
		p.fields = append(p.fields, path)
	}
	return slices.Index(p.fields, path) + 1
}

// inherit returns the value of a field for the definition of the pod.
func (p *podFunction) inherit(path string) any {
	switch n := p.field(path); path {
	case p.server + "image":
		return fmt.Sprintf("%%${HELPER_IMAGE:-$(f %d)}%%", n)
	case "serviceAccountName":
		return fmt.Sprintf("%%$(f %d)%%", n)
	case "securityContext":
		return fmt.Sprintf("@${u:-$(f %d null)}@", n)
	default:
		return fmt.Sprintf("@$(f %d null)@", n)
	}
}

// definition returns the pod that mounts the claim $c.
func (p *podFunction) definition() Object {
	return helperpod.Pod{
		Name: "%$p%", Mounts: []helperpod.Mount{{Claim: "%$c%", Path: volumeRoot}},
		FromPod: p.inherit, FromContainer: func(field string) any { return p.inherit(p.server + field) },
	}.Definition()
}

// getSet begins a command that prints fields of the stateful set. That is the same for all members: a script has one such function.
func (p *podFunction) getSet() string {
	return p.host.kubectl() + Line(" get sts %s", p.host.claim().numbered(0).set)
}

// code defines the function. setup sets the variables that the definition uses, and entry sets $entry.
func (p *podFunction) code(name string, definition Object, setup, entry shell.Code) shell.Code {
	assigned := func(text string) string {
		return "pod='" + stringWord.ReplaceAllString(jsonWord.ReplaceAllString(text, `'"$1"'`), `'"$1"'`) + "'"
	}
	read := shell.Cmd(p.getSet(), `-o jsonpath="{range .spec.template.spec}$fields{end}"`)
	run := shell.Cmd(p.host.kubectl()+` run "$p" --image=inherited --restart=Never -iq --rm`,
		`--pod-running-timeout=5m --override-type=strategic --overrides="$pod"`, `--command -- sh -c "$entry" - "$@"`)
	arguments := shell.Seq(shell.Cmd("c=$1 p=$1-$(date +%s) u="), shell.Cmd("shift"))
	if p.isReused {
		name, arguments = "create_"+name, shell.Cmd("c=$1 p=$2 u=")
		run = shell.Cmd(p.host.kubectl()+` run "$p" --image=inherited --restart=Never`,
			`--override-type=strategic --overrides="$pod"`, `--command -- sh -c "$entry"`)
		entry = idleEntrypoint.Between("entry='", "'")
	}

	return shell.Subshell(shell.Seq(
		arguments,
		shell.Capture("fields", shell.Cmd(`printf '{.%s}{"\\n"}'`).With(lists.Map(p.fields, Quote)...)),
		shell.Or(shell.Capture("s", read), shell.Cmd("exit")),
		shell.Cmd(`f() { printf '%s\n' "$s" | sed -n "$1p" | grep . || echo "$2"; }`),
		shell.Or(shell.Cmd(`[ -z "$HELPER_USER" ]`), shell.Cmd(`u="{\"runAsUser\":$HELPER_USER,\"supplementalGroups\":[$HELPER_USER]}"`)),
		setup,
		shell.Layouts(assigned(definition.String()), assigned(definition.indented())),
		entry,
		run)).Between(name+"() ", "")
}

// scriptHelpers defines the same functions for a script, whose in_helper keeps one pod for each volume.
func (h *Host) scriptHelpers() shell.Code {
	reused := func(name string, create func(*podFunction) shell.Code, entry shell.Code) shell.Code {
		p := h.newPodFunction()
		p.isReused = true
		return shell.Seq(create(p), shell.Subshell(shell.Seq(entry, shell.Cmd("in_helper "+name+` "$entry" "$@"`))).Between(name+"() ", ""))
	}

	functions := shell.Seq(shell.Cmd("in_namespace() { "+h.kubectl()+` "$@"; }`),
		reused("in_volume", (*podFunction).inVolume, helperEntrypoint.Between("entry='", "'")))
	if h.Program().IsGalera && h.CanRunRecovery() {
		return shell.Seq(functions, reused("as_server", (*podFunction).asServer, serverEntry))
	}
	return functions
}

func (h *Host) helper() shell.Code    { return h.newPodFunction().inVolume() }
func (h *Host) serverPod() shell.Code { return h.newPodFunction().asServer() }

// inVolume defines in_volume, whose pod has only the volume of a claim.
func (p *podFunction) inVolume() shell.Code {
	definition := p.definition()
	return p.code("in_volume", definition, shell.Code{}, helperEntrypoint.Between("entry='", "'"))
}

// asServer defines as_server, whose pod also has the volumes and variables of the server's container, and no other container.
// mariadb-operator recovers positions with such a pod (pkg/builder/batch_builder.go, BuildGaleraRecoveryJob).
func (p *podFunction) asServer() shell.Code {
	definition := p.definition()
	spec, _ := definition["spec"].(helperpod.Object)
	containers, _ := spec["containers"].([]helperpod.Object)
	container := containers[0]

	// A claim can be in a pod only once, so its volume gets a second mount point.
	template := p.host.claim().template
	elements := func(path string) string { return fmt.Sprintf("$(items %d)", p.field(path)) }
	extended := func(path string, more Object) string { return elements(path) + Quote(more.String()) }
	spec["hostname"], spec["volumes"] = "%$h%", "@[$v]@"
	container["image"] = fmt.Sprintf("%%$(f %d)%%", p.field(p.server+"image"))
	container["volumeMounts"], container["env"], container["envFrom"] = "@[$m]@", "@[$e]@", p.inherit(p.server+"envFrom")

	command := shell.Cmd(fmt.Sprintf("{ f %d; f %d; }", p.field(p.server+"command"), p.field(p.server+"args")))
	claims := shell.Cmd(p.getSet(), "-o jsonpath='{.spec.volumeClaimTemplates[*].metadata.name}'")
	addClaim := shell.Cmd(`v=$v'{"name":"'$t'","persistentVolumeClaim":{"claimName":"'$t-$h'"}},'`)
	setup := shell.Seq(
		shell.Cmd(`items() { f "$1" '[]' | sed 's/^.//; s/.$//; s/.$/&,/'; }`),
		shell.Cmd(Line("h=${c#%s}", template+"-"), "v="+elements("volumes")),
		shell.Or(shell.Capture("claims", claims), shell.Cmd("exit")),
		shell.Loop(shell.Cmd("for t in $claims"), addClaim),
		shell.Cmd("v=${v%,}", "m="+extended(p.server+"volumeMounts", Object{"name": template, "mountPath": volumeRoot})),
		shell.Capture("options", shell.Pipe(command, FindArguments())),
		shell.Cmd("e="+elements(p.server+"env")+`'{"name":"OPTIONS","value":"'"$options"'"}'`))
	return p.code("as_server", definition, setup, serverEntry)
}

// serverContainer returns the name of the database's container, "" for the pod's default.
func (h *Host) serverContainer() string {
	if o := h.operator(); o != nil && h.options.Container == "" {
		return o.container()
	}
	return h.options.Container
}

// inVolume returns the start of a command that runs where a volume is mounted. helper defines that function.
func (s *Session) inVolume(helper shell.Code, volume string) string {
	s.define = helper
	return Line("in_volume %s", volume)
}

// within runs a command in a volume. input, which may be empty, runs in the operator's shell and feeds it.
func (c command) within(volume string, input shell.Code) command {
	c.code = shell.Pipe(input, shell.Via(volume, shell.InShell(c.code)))
	if !c.shown.IsEmpty() {
		c.shown = shell.Pipe(input, shell.Via(volume, shell.InShell(c.shown)))
	}
	if c.block != nil {
		c.block.Within = prose.If(!input.IsEmpty(), "%s |\n", input.Block()) + volume
	}
	return c
}

// inVolume words an operation on files that the shell does not see. What repair wrote is sent there.
func inVolume(a Instruction, volume string) []command {
	if a.Op != Place && a.Op != PlaceTree || a.phase == switchToStaged || a.phase == installStaged {
		return lists.Map(onFiles(a), func(c command) command { return c.within(volume, shell.Code{}) })
	}
	from := path.Join("OUT", a.From)
	if a.Op == PlaceTree {
		return []command{worded(a, (*composer).unpackTree).within(volume, shell.Cmd(Line("tar -C %s -cf - .", from)))}
	}
	pack := Line("tar -C %s -cf - ./%s", path.Dir(from), path.Base(from))
	return []command{worded(a, (*composer).unpack).within(volume, shell.Cmd(pack))}
}

// unpackTree installs the directory on standard input.
func (s *composer) unpackTree() {
	s.placeTree(func() shell.Code { return shell.Cmd(`tar -C "$new" -xpf -`) })
}

// unpack installs the file on standard input.
func (s *composer) unpack() {
	s.do(shell.Cmd("mkdir -p " + s.at(path.Dir(s.Path))))
	s.placeFile(func(to string) shell.Code { return shell.Cmd(Line("tar -xOf - ./%s", path.Base(s.From)), "> "+to) })
}

// piped copies a directory from one volume into another. What a pod prints before kubectl is attached is lost, so the
// sender waits for a line.
func piped(a Instruction, from, to string) shell.Code {
	pack := shell.Cmd(Line("tar -C %s", path.Clean(a.sourcePath))+excluded(a.Lines), `--transform="s,^\./,/,;s,^/,./," -cf - .`)
	data := Quote(path.Clean(a.Host.Data))
	receive := shell.And(shell.Cmd("mkdir -p "+data), shell.Cmd("tar -C "+data+" -xpf -"))
	if a.fillsNewDirectory() {
		receive = worded(a, (*composer).unpackTree).code
	}
	return shell.Pipe(shell.Cmd("echo"), shell.Via(from, shell.InShell(shell.And(shell.Cmd("read go"), pack))), shell.Via(to, shell.InShell(receive)))
}
