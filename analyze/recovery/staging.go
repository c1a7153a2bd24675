package recovery

import (
	"crypto/sha256"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// A Staging brings backups into a work directory on a host, and unpacks them there. It never changes the originals.
// Each step leaves an empty file in that directory, which the next step requires.
type Staging struct {
	Host *Host
	Dir  string

	id       string            // eight hexadecimal digits
	places   map[string]string // the copy of each original, and the directory of each unpacked archive
	isTaken  map[string]bool
	sends    []shell.Code
	unpacks  []shell.Code
	programs []string
	hasPipe  bool
}

const pipedCopy = "stdin"

// NewStaging returns an empty staging. point names what is restored: another point gets another work directory.
func NewStaging(h *Host, point string) *Staging {
	sum := sha256.Sum256([]byte(point))
	s := &Staging{Host: h, id: fmt.Sprintf("%x", sum[:4]), places: map[string]string{}, isTaken: map[string]bool{}}
	data := prose.Either(h.seesFiles(), path.Clean(h.Data), "/var/tmp/lastwrite")
	s.Dir = data + ".restore-" + s.id
	return s
}

// Add returns the path, relative to Dir, that a file or directory has after Actions.
func (s *Staging) Add(f analyze.KeptFile) string {
	paths := []string{pipedCopy}
	if f.IsPiped {
		s.hasPipe = true
	} else {
		paths = lists.Map(f.Paths, s.copyOf)
	}
	for _, p := range f.Packings {
		paths = []string{path.Join(s.unpacked(p, paths), p.Member)}
	}
	return paths[0]
}

// unsafeInName matches what the remote shell of an old scp would interpret.
var unsafeInName = regexp.MustCompile(`[^\w.-]|^\.`)

func (s *Staging) copyOf(original string) string {
	key := "original " + original
	if s.places[key] != "" {
		return s.places[key]
	}
	name := unsafeInName.ReplaceAllString(path.Base(strings.ReplaceAll(original, `\`, "/")), "_")
	for s.isTaken[name] {
		name = strconv.Itoa(len(s.sends)) + "-" + name
	}
	s.isTaken[name] = true
	s.places[key] = "copy/" + name
	const driveLetter = 1
	if first, _, _ := strings.Cut(original, "/"); strings.HasPrefix(first, "-") || strings.Index(first, ":") > driveLetter {
		original = "./" + original // no option, and no host
	}
	s.sends = append(s.sends, shell.Cmd("send", Quote(original), `"$work/`+s.places[key]+`"`))
	return s.places[key]
}

func (s *Staging) unpacked(p analyze.Packing, parts []string) string {
	key := "archive " + parts[0]
	if s.places[key] != "" {
		return s.places[key]
	}
	to := "files/" + strconv.Itoa(len(s.unpacks)+1)
	s.places[key] = to
	pipe := []shell.Code{shell.Cmd("cat").With(lists.Map(parts, Quote)...)}
	for _, program := range p.Compressions {
		pipe = append(pipe, commandf("%s -dc", s.need(program)))
	}
	var unpack shell.Code
	switch p.Format {
	case "tar":
		unpack = shell.Pipe(append(pipe, commandf("%s -xf - -C %s", s.need("tar"), to))...)
	case "xbstream":
		program := prose.Either(s.Host.product == "mariadb", "mbstream", "xbstream")
		unpack = shell.Pipe(append(pipe, commandf("%s -x -C %s", s.need(program), to))...)
	case "zip":
		unpack = shell.And(shell.Pipe(pipe...).With(Line("> %s.zip", to)), commandf("%s -q %s.zip -d %s", s.need("unzip"), to, to))
	default:
		unpack = shell.Pipe(pipe...).With(Line("> %s", path.Join(to, p.Member)))
	}
	s.unpacks = append(s.unpacks, shell.And(commandf("mkdir -p %s", to), unpack))
	return to
}

// need records a program that the host must have, and returns it.
func (s *Staging) need(program string) string {
	if !slices.Contains(s.programs, program) {
		s.programs = append(s.programs, program)
	}
	return program
}

// Actions create the work directory, copy what was added, and unpack it. bytes is the space that they need at least.
func (s *Staging) Actions(bytes int64) []Action {
	checks := lists.Map(s.programs, func(program string) shell.Code { return commandf("type %s", program) })
	checks = append(checks, commandf("mkdir -p -m 700 %s", s.Dir), commandf("cd %s", s.Dir), shell.Cmd(defineFree), commandf(`[ "$(free .)" -gt %d ]`, bytes>>10))
	actions := []Action{restoreStep(s.Host, "check the programs, and create a work directory",
		"it needs at least "+prose.Size(bytes)+". To use another disk, make it a symbolic link first", "a program or free space is missing", checks...)}
	if s.hasPipe {
		actions = append(actions, Action{Op: Run, Host: s.Host, Why: "lastwrite read the backup from a pipe, and has no copy",
			Text: analyze.Task("write the same input to " + path.Join(s.Dir, pipedCopy))})
	}
	const onHost = `${DB_HOST:+ssh -n "$DB_HOST"} `
	actions = append(actions, restoreStep(&Host{}, "copy the backup into the work directory",
		"run this where the backup is. If that is another machine, set DB_HOST=root@ADDRESS first", "the copy failed, or was made before",
		commandf("work=%s", s.Dir),
		shell.Cmd(`send() { if [ "$DB_HOST" ]; then scp -r "$1" "$DB_HOST:$2"; else cp -RL "$1" "$2"; fi; }`),
		shell.Cmd(onHost+`test ! -e "$work/copied"`),
		shell.Cmd(onHost+`rm -rf "$work/copy"`),
		shell.Cmd(onHost+`mkdir "$work/copy"`),
		shell.And(s.sends...),
		shell.Cmd(onHost+`touch "$work/copied"`)))
	if len(s.unpacks) > 0 {
		actions = append(actions, restoreStep(s.Host, "unpack the archives", "", "unpacking failed, or was done before",
			s.stage("copied", "unpacked", shell.Cmd("rm -rf files"), shell.And(s.unpacks...))))
	}
	return actions
}

// Marker returns the name of the file in Dir that exists once all Actions have succeeded.
func (s *Staging) Marker() string { return prose.Either(len(s.unpacks) > 0, "unpacked", "copied") }

// stage runs code in the work directory, after the step that leaves the file after, and only until it has succeeded once.
func (s *Staging) stage(after, done string, code ...shell.Code) shell.Code {
	return shell.And(commandf("cd %s", s.Dir), commandf("[ -e %s ] && [ ! -e %s ]", after, done), shell.And(code...), commandf("touch %s", done))
}

// restoreStep is a block that ends at its first failure, and then prints stop.
func restoreStep(h *Host, does, why, stop string, code ...shell.Code) Action {
	return Action{Op: Run, Host: h, Does: does, Why: why, Code: shell.And(code...), Failure: stop}
}

func commandf(format string, values ...any) shell.Code { return shell.Cmd(Line(format, values...)) }

// defineFree makes "free DIR" print the free KiB of a file system.
const defineFree = `free() { df -Pk "$1" | awk 'NR == 2 { print $4 }'; }`
