package recovery

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A BootstrapRemoval brings the definitions of a project to the target state: every member lists all members, and none bootstraps.
type BootstrapRemoval struct {
	Options []nodestate.StartOption // of all members, that differ from the target state
	Members []string                // nil if they are not known

	Services []string // of Compose, that are members
}

func (r BootstrapRemoval) address() string {
	return nodestate.EmptyAddress + strings.Join(r.Members, ",")
}

func isAddress(o nodestate.StartOption) bool         { return o.Name == nodestate.ClusterAddress }
func isAddressVariable(o nodestate.StartOption) bool { return o.Source == nodestate.FromUnset }
func isInFile(o nodestate.StartOption) bool          { return o.Source == nodestate.FromFile }

// plainMembers matches a list of members that needs no quoting in YAML, JSON or the replacement of sed.
var plainMembers = regexp.MustCompile(`^[\w.:,\[\]-]*$`)

// addressRewrite returns the command of sed -E that replaces the members' addresses by the complete one, "" if there is none.
// Other addresses stay: they may be those of another cluster.
func (r BootstrapRemoval) addressRewrite() string {
	members := strings.Join(r.Members, ",")
	var old []string
	for _, o := range lists.Where(r.Options, isAddress) {
		list, _, _ := strings.Cut(strings.TrimPrefix(o.Value, nodestate.EmptyAddress), "?")
		old = append(old, list)
	}
	if members == "" || !plainMembers.MatchString(members+strings.Join(old, "")) {
		return ""
	}

	slices.Sort(old)
	alternatives := lists.Map(slices.Compact(old), func(list string) string { return regexp.QuoteMeta(nodestate.EmptyAddress + list) })
	return `s#(` + strings.Join(alternatives, "|") + `)([^][:alnum:]_$,.:[-]|$)#` + r.address() + `\2#`
}

// rewrite returns the options of sed -E that turn any definition of the project into the target state, nil if a person has to do that.
// It replaces words by words, which is valid in every notation of YAML and JSON, and changes nothing the second time.
func (r BootstrapRemoval) rewrite(h *Host) []string {
	const isYes = `([=:] *.?)(yes|true|1)\b`
	options := slices.DeleteFunc(slices.Clone(r.Options), isInFile)
	has := func(like func(nodestate.StartOption) bool) bool { return slices.ContainsFunc(options, like) }
	hasVariable := has(func(o nodestate.StartOption) bool { return o.Variable == nodestate.BitnamiBootstrap })
	isInProviderOptions := has(func(o nodestate.StartOption) bool { return o.Name == nodestate.ProviderOptions })
	lacksMembers := has(isAddress) && r.addressRewrite() == ""
	if isInProviderOptions || lacksMembers || has(isAddressVariable) && !hasVariable {
		return nil
	}

	skip := prose.Either(h.Product == "mariadb", "--skip", "--loose-skip") // MySQL knows the option only without a prefix, and ignores a loose one
	commands := []string{
		prose.If(has(isAddress), "%s", r.addressRewrite()),
		prose.If(has(isAddressVariable), "%s", `s#_CLUSTER_BOOTSTRAP`+isYes+`#_CLUSTER_ADDRESS\1`+r.address()+`#I`), // it takes the place of the other
		prose.If(hasVariable, "%s", `s/(GALERA_(CLUSTER_|FORCE_SAFETO)BOOTSTRAP)`+isYes+`/\1\3no/I`),
		`s/--wsrep.new.cluster(=\w+)?/` + skip + `-wsrep-new-cluster/`,
	}
	return lists.Map(lists.Where(commands, func(c string) bool { return c != "" }), func(c string) string { return "-e " + Quote(c) })
}

// ownOptions returns the settings of the host's container that differ from the target state.
func (r BootstrapRemoval) ownOptions(h *Host) []nodestate.StartOption {
	own := h.Start.Bootstraps()
	if address := h.Start.Option(nodestate.ClusterAddress); slices.Contains(r.Options, address) && !slices.Contains(own, address) {
		own = append(own, address)
	}
	return own
}

// On returns the change of the definition of a host whose start is known: a command, or else a task. hasSurvivors says that
// other members serve, whose pods a new template would restart.
func (r BootstrapRemoval) On(h *Host, hasSurvivors bool) Action {
	own := slices.DeleteFunc(r.ownOptions(h), isInFile)
	rewrite := r.rewrite(h)
	switch compose := h.Start.Compose; {
	case rewrite == nil:
	case h.Remote() && !hasSurvivors && !slices.ContainsFunc(own, isAddressVariable):
		return h.changeStatefulSet(own, rewrite)
	case h.isDefinedByCompose() && path.IsAbs(compose.Dir) && len(compose.Files) > 0:
		return r.changeComposeFiles(h, own, rewrite)
	}
	return h.ChangeStart(prose.Join(lists.Map(own, BootstrapRemedy)), targetReason(own))
}

func targetReason(own []nodestate.StartOption) string {
	joinsOthers := func(o nodestate.StartOption) bool { return isAddress(o) && o.Value != nodestate.EmptyAddress }
	if len(own) == 1 && joinsOthers(own[0]) {
		return "otherwise it aborts while the containers that it names are stopped"
	}
	return "otherwise it bootstraps a second cluster"
}

// InMountedFile returns the change of an address in an option file. Several containers may mount one file, so the command can be repeated.
func (r BootstrapRemoval) InMountedFile(h *Host, address nodestate.StartOption) Action {
	why := targetReason([]nodestate.StartOption{address})
	rewrite := r.addressRewrite()
	if rewrite == "" || address.HostFile == "" || h.Remote() {
		change := prose.Either(len(r.Members) > 0, "set "+address.Name+" = "+r.address(), BootstrapRemedy(address))
		return h.ChangeStart(change+" ("+prose.Either(address.ConfigMap != "", address.ConfigMap, address.Place())+")", why)
	}

	file := Quote("./" + path.Base(address.HostFile))
	hasAddress := shell.Cmd(Line("grep -qE %s", `^[^#;]*`+regexp.QuoteMeta(r.address())), file)
	return Action{
		Host: h, Dir: path.Dir(address.HostFile), To: address.HostFile,
		Code:  shell.And(shell.Or(hasAddress, shell.Cmd("sed -i"+dated+" -E", Quote(rewrite), file)), hasAddress),
		Edits: "in " + path.Base(address.HostFile) + ", " + BootstrapRemedy(address), Why: why,
		Failure: "this step failed. Set " + address.Name + " = " + r.address() + " in that file, and repeat this step",
	}.RunWith(step.Edits)
}

// compose returns the command of Compose for the project of the host's container. It runs in the project's directory.
func (h *Host) compose() (command shell.Code, files []string) {
	c := h.Start.Compose
	relative := func(file string) string { return strings.TrimPrefix(file, path.Clean(c.Dir)+"/") }
	files = lists.Map(c.Files, relative)
	return shell.Cmd(Line("docker compose -p %s", h.Start.Project)).
		With(lists.Map(files, func(file string) string { return Line("-f %s", file) })...).
		With(lists.Map(c.EnvFiles, func(file string) string { return Line("--env-file %s", relative(file)) })...), files
}

// HasAllVariables fails with the warnings of Compose if it would leave variables empty, or cannot read the project
// (compose-spec/compose-go template/template.go).
func HasAllVariables(compose shell.Code) shell.Code {
	return shell.Group(shell.Seq(shell.Capture("said", compose.With("config -q 2>&1")),
		shell.Cmd(`case $?$said in *'variable is not set'* | [1-9]*) ! echo "$said" ;; esac`)))
}

const exportVariables = "Export the variables with which the stack was started. Empty ones count too."

// DescribeService defines the function that prints what must stay the same in the container of a service, one setting on each line.
func DescribeService(service string) shell.Code {
	template := shell.Cmd("t='image={{.Image}}{{println}}user={{.Config.User}}{{println}}command={{.Path}}'")
	arguments := shell.Cmd(`t="$t{{range .Args}} {{.}}{{end}}{{println}}{{range .Config.Env}}{{println .}}{{end}}"`)
	mounts := shell.Cmd(`t="$t{{range .Mounts}}mount={{.Source}}:{{println .Destination}}{{end}}"`)
	withoutTarget := shell.Cmd("sed -E", `-e '/^MARIADB_GALERA_\w*(BOOTSTRAP|CLUSTER_ADDRESS)=/d'`,
		`-e 's/ ?--[a-z-]*wsrep.(new.cluster|cluster.address)[^ ]*| gcomm:[^ ]*//g'`)
	inspect := shell.Pipe(shell.Cmd(Line("compose ps -aq %s", service)), shell.Cmd(`xargs -r docker inspect -f "$t"`), withoutTarget, shell.Cmd("sort"))
	return shell.Group(shell.Seq(template, arguments, mounts, inspect)).Between("describe() ", "")
}

// DescribeOld sets $old to that description. It may be empty only if the service has no container: nothing is compared then.
func DescribeOld(service string) shell.Code {
	hasNone := shell.Group(listsNothing(Commandf("compose ps -aq %s", service)))
	return shell.And(shell.Cmd("old=$(describe)"), shell.Or(shell.Cmd(`echo "$old" | grep -q ^image=`), hasNone))
}

// skipOtherServices is an awk program. It prints a command for sed that skips each line of a service whose name does not match $own.
// It knows only YAML's block style. Everything outside the services is edited, because members may take their settings from there.
const skipOtherServices = `/^[ \r]*(#|$)/ { next } { i = match($0, /[^ ]/) } i == 1 { s = /^services *:/; d = o = 0; next } ` +
	`s && !d { d = i } i == d { o = $0 !~ "^ *[^ a-zA-Z0-9]?(" ENVIRON["own"] ")[^ a-zA-Z0-9._-]? *:" } o { print NR "b" }`

// editServices applies a rewrite to the members' part of the Compose files, and keeps each original with a suffix.
// A file may have a second cluster, or share its settings with one. If Compose sees a change in another service, the originals return.
func (r BootstrapRemoval) editServices(h *Host, rewrite []string, suffix string) shell.Code {
	compose, files := h.compose()
	services := slices.Compact(slices.Sorted(slices.Values(append([]string{h.Start.Compose.Service}, r.Services...))))
	eachFile := func(code shell.Code) shell.Code { return shell.Loop(shell.Cmd("for f in", Words(files)), code) }

	hashes := shell.And(shell.Capture("all", compose.With("config --hash '*'")), shell.Cmd(`echo "$all" | sed -E "/^($own) /d" | sort`))
	edit := shell.Cmd(`sed -i"$kept" -E -e "$(own=$own awk ` + Quote(skipOtherServices) + ` "$f")"`).With(rewrite...).With(`"$f" || exit`)
	undo := shell.Group(shell.Seq(eachFile(shell.Cmd(`mv "$f$kept" "$f"`)), shell.Cmd("echo", Quote("STOP: "+sharedSettings)), shell.Cmd("exit 1")))
	return shell.And(
		shell.Cmd("own="+Quote(strings.Join(lists.Map(services, regexp.QuoteMeta), "|")), "kept="+dated+suffix),
		shell.Group(hashes).Between("others() ", ""),
		shell.Cmd("before=$(others)"),
		eachFile(edit),
		shell.Or(shell.Cmd(`[ "$(others)" = "$before" ]`), undo))
}

const sharedSettings = "nothing was changed: other services share these settings. Make the change by hand, for the members alone, and repeat this step."

// changeComposeFiles edits the project's files, and creates the container again without starting it. "compose create" would
// also replace the containers that it depends on, which may serve.
func (r BootstrapRemoval) changeComposeFiles(h *Host, own []nodestate.StartOption, rewrite []string) Action {
	c := h.Start.Compose
	compose, _ := h.compose()
	require := func(test shell.Code, message string) shell.Code { return shell.Or(test, shell.Say("refuse", message)) }

	// The digest outlasts a failed attempt, so that the next one compares with the original container too.
	record := ".lastwrite-" + notInNames.ReplaceAllString(c.Service, "-")
	remember := shell.Or(shell.Cmd("[ -s "+record+" ]"), shell.Cmd(`[ -z "$old" ]`), shell.Cmd(`echo "$old" | sha256sum >`+record))
	listChanges := shell.Cmd(`{ echo "$old" | grep -vxF "$new" | grep -oE '^\w+='; false; }`) // values may be secrets
	isUnchanged := shell.Or(shell.Cmd("[ ! -s "+record+" ]"), shell.Cmd(`echo "$new" | sha256sum | cmp -s - `+record), listChanges)

	isTarget := shell.Pipe(shell.Cmd(`printf '%s\n' "$config"`), withoutBootstrap())
	if slices.ContainsFunc(own, isAddress) {
		isTarget = shell.And(isTarget, shell.Cmd(`echo "$config" | `+Line("grep -qF %s", r.address())))
	}

	change := prose.Join(lists.Map(own, BootstrapRemedy))
	return Action{
		Host: h, Dir: c.Dir, To: c.Files[0], recreates: true,
		Code: shell.And(
			shell.Cmd(`refuse() { echo "STOP: $*"; exit 1; }`),
			shell.Group(compose.With(`"$@"`)).Between("compose() ", ""),
			DescribeService(c.Service),
			require(HasAllVariables(shell.Cmd("compose")), "nothing was changed. "+exportVariables),
			require(DescribeOld(c.Service), "nothing was changed: the container cannot be inspected"),
			remember,
			r.editServices(h, rewrite, record),
			compose.With(Line("up --no-start --no-deps --pull never %s", c.Service)),
			shell.Cmd("new=$(describe)"),
			require(isUnchanged, "more has changed in the container than its cluster settings: do not start it. "+
				"Undo that change, and repeat this step. To accept it, delete "+record+" first."),
			shell.Cmd("rm -f "+record),
			shell.Capture("config", shell.Cmd("docker inspect -f '{{json .Config}}' "+OnDocker.containers(h, "-aq"))),
			require(isTarget, "the setting is in another file, such as .env. Change it there, and repeat this step."+
				prose.If(slices.ContainsFunc(own, isAddress), " The address must be %s", r.address()))),
		Edits:   "in " + path.Base(c.Files[0]) + ", " + change,
		Why:     "the command then creates the container again without starting it, and checks that nothing else in it has changed",
		Failure: "this step failed. Fix the error above, and repeat this step",
	}.RunWith(step.Edits)
}

// WhileServing returns the edit of the Compose files for a member that serves. Its container stays as it is, and gets the target state
// when Compose next creates it. There is no action if a person has to make the change.
func (r BootstrapRemoval) WhileServing(h *Host) []Action {
	rewrite := r.rewrite(h)
	if rewrite == nil || !h.isDefinedByCompose() || !path.IsAbs(h.Start.Compose.Dir) || len(h.Start.Compose.Files) == 0 {
		return nil
	}
	own := r.ownOptions(h)
	if slices.ContainsFunc(own, isInFile) {
		return nil
	}

	c := h.Start.Compose
	compose, _ := h.compose()
	bootstraps := shell.Cmd("grep -ciE", `-e '--wsrep.new.cluster'`, `-e "gcomm://['\"]?$"`, `-e '`+nodestate.BitnamiBootstrap+`: .?(yes|true|1)'`)
	return []Action{Action{
		Host: h, Dir: c.Dir,
		Code: shell.And(
			r.editServices(h, rewrite, ""),
			shell.Capture("config", compose.With(Line("config %s", c.Service))),
			shell.Cmd(`echo "$config" | grep -q ^services:`),
			shell.Pipe(shell.Cmd(`echo "$config"`), bootstraps, shell.Cmd("grep -qx 0"))),
		Does: "in " + path.Base(c.Files[0]) + ", " + prose.Join(lists.Map(own, BootstrapRemedy)),
		Why: "this stops no server. The container keeps its old settings until you run " + Line("docker compose up -d --no-deps %s", c.Service) +
			", which restarts that member: do so soon, while the others serve",
		Failure: "this step failed. If no error is shown, the setting is in another file, such as .env. Change it there",
	}.RunWith(step.Prepares)}
}

// requireComposeFiles lets a script find out before its first step that changeComposeFiles would fail.
func (h *Host) requireComposeFiles() (refusals []Refusal) {
	if !h.isDefinedByCompose() || len(h.Start.Compose.Files) == 0 {
		return nil
	}

	for _, file := range h.Start.Compose.Files {
		refusals = append(refusals, Refusal{
			when: shell.Cmd(Line("[ ! -f %s ]", file)),
			message: "This container bootstraps at every start, and its Compose file is not on this host. " +
				"Create it again without that setting, and collect again.",
		})
	}
	compose, _ := h.compose()
	inProject := shell.And(shell.Cmd(Line("cd %s", h.Start.Compose.Dir)), HasAllVariables(compose))
	return append(refusals, Refusal{when: negated(shell.Subshell(inProject)), message: exportVariables})
}
