package recovery

import (
	"fmt"
	"regexp"
	"strconv"

	"github.com/lastwrite/lastwrite/internal/helperpod"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// helperEntrypoint runs a command in the helper pod. A user other than root may not change
// owners, and need not: it is the server's. OpenShift assigns that user to each pod, and gives
// the pods of an administrator another one.
var helperEntrypoint = shell.Seq(
	shell.Or(
		shell.Cmd("[ -w "+volumeRoot+" ]"),
		shell.Cmd("find "+volumeRoot+" -maxdepth 1 -writable | grep -q ."),
		shell.Cmd(`{ echo "no write access. Run: export HELPER_USER=$(stat -c %g `+volumeRoot+`)"; exit 1; }`)),
	shell.Cmd(`[ $(id -u) = 0 ] || ln -s /bin/true /tmp/chown`),
	shell.Cmd(`PATH=/tmp:$PATH "$@"`))

// In the definition of the pod, "@WORD@" stands for a word of the shell that yields JSON, and "%WORD%" for one that yields a string.
var jsonWord, stringWord = regexp.MustCompile(`"@([^@]*)@"`), regexp.MustCompile(`%([^%]*)%`)

// helper defines the function that runs a command in a pod of its own, which mounts the volume
// of a claim while the pod of the server is gone. Two of them may run at once, and none has the
// name of the last: kubectl could still attach to that one.
//
// It reads what the pod inherits from the stateful set into $s, one field a line.
func (h *Host) helper() shell.Code {
	server := "containers[0]."
	if name := h.serverContainer(); name != "" {
		server = "containers[?(@.name==" + strconv.Quote(name) + ")]."
	}
	var fields []string
	inherit := func(path string) any {
		fields = append(fields, Quote(path))
		switch path {
		case server + "image":
			return fmt.Sprintf("%%${HELPER_IMAGE:-$(f %d)}%%", len(fields))
		case "serviceAccountName":
			return fmt.Sprintf("%%$(f %d)%%", len(fields))
		case "securityContext":
			return fmt.Sprintf("@${u:-$(f %d null)}@", len(fields))
		}
		return fmt.Sprintf("@$(f %d null)@", len(fields))
	}
	pod := helperpod.Pod{
		Name: "%$p%", Mounts: []helperpod.Mount{{Claim: "%$c%", Path: volumeRoot}},
		FromPod: inherit, FromContainer: func(field string) any { return inherit(server + field) },
	}
	assigned := func(text string) string {
		return "pod='" + stringWord.ReplaceAllString(jsonWord.ReplaceAllString(text, `'"$1"'`), `'"$1"'`) + "'"
	}
	definition := object(pod.Definition())
	set := h.claim().numbered(0).set // the same for all members: a script has one such function
	read := shell.Cmd(h.kubectl()+Line(" get sts %s", set), `-o jsonpath="{range .spec.template.spec}$fields{end}"`)
	run := shell.Cmd(h.kubectl()+` run "$p" --image=inherited --restart=Never -iq --rm`,
		`--pod-running-timeout=5m --override-type=strategic --overrides="$pod"`, `--command -- sh -c "$entry" - "$@"`)
	return shell.Subshell(shell.Seq(
		shell.Cmd("c=$1 p=$1-$(date +%s) u="),
		shell.Cmd("shift"),
		shell.Capture("fields", shell.Cmd(`printf '{.%s}{"\\n"}'`).With(fields...)),
		shell.Or(shell.Capture("s", read), shell.Cmd("exit")),
		shell.Cmd(`f() { printf '%s\n' "$s" | sed -n "$1p" | grep . || echo "$2"; }`),
		shell.Or(shell.Cmd(`[ -z "$HELPER_USER" ]`), shell.Cmd(`u="{\"runAsUser\":$HELPER_USER,\"supplementalGroups\":[$HELPER_USER]}"`)),
		shell.Layouts(assigned(definition.String()), assigned(definition.indented())),
		helperEntrypoint.Between("entry='", "'"),
		run)).Between("in_volume() ", "")
}

// serverContainer returns the name of the database's container, "" for the pod's default.
func (h *Host) serverContainer() string {
	if o := h.operator(); o != nil && h.container == "" {
		return o.container()
	}
	return h.container
}
