package restore

import (
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Staging brings backups into a work directory on a host, and unpacks them there. It never changes the originals.
type Staging struct {
	Host *recovery.Host
	Dir  string

	id           string            // eight hexadecimal digits
	places       map[string]string // the directory of each unpacked archive
	parcels      []*parcel
	unpacks      []shell.Code
	programs     []string // that the host needs
	usesImage    bool     // a program runs in the server's image
	hasPipe      bool
	hasNamedLogs bool

	sqlUnpacks []shell.Code // these are needed only until the SQL is decoded
	mayGrow    bool         // a server may be appending to a source of the SQL
}

// A parcel is the originals that are in one directory.
type parcel struct {
	dir    string
	names  []string
	number int
	isSQL  bool // it has only sources of the SQL
}

const pipedCopy = "stdin"

// NewStaging returns an empty staging. point names what is restored: another point gets another work directory.
func NewStaging(h *recovery.Host, point string) *Staging {
	sum := sha256.Sum256([]byte(point))
	s := &Staging{Host: h, id: fmt.Sprintf("%x", sum[:4]), places: map[string]string{}}
	s.Dir = recovery.WorkDirectory(h, s.id)
	return s
}

// Add returns the path, relative to Dir, that a file or directory has once it is copied and unpacked.
func (s *Staging) Add(f analyze.KeptFile) string { return s.add(f, false) }

// addSQL is Add for a dump or a log. It must follow every Add, because an archive may hold a backup too.
func (s *Staging) addSQL(f analyze.KeptFile) string { return s.add(f, true) }

// namedLogs is the directory of the logs whose names matter.
const namedLogs = "files/logs"

// addLog is addSQL for a log. The decoder finds the parts of a transaction in the directory of an .ibb file, by the names that the server
// gave its logs (MariaDB/server client/mysqlbinlog-engine.cc fetch_current_page).
func (s *Staging) addLog(f analyze.KeptFile) string {
	unpacked := s.addSQL(f)
	if f.LogName == "" {
		return unpacked
	}
	if !s.hasNamedLogs {
		s.hasNamedLogs, s.sqlUnpacks = true, append(s.sqlUnpacks, shell.Cmd("mkdir -p "+namedLogs))
	}

	named := path.Join(namedLogs, path.Base(f.LogName))
	s.sqlUnpacks = append(s.sqlUnpacks, recovery.Commandf("ln -s %s %s", "../../"+unpacked, named))
	return named
}

func (s *Staging) add(f analyze.KeptFile, isSQL bool) string {
	paths := []string{pipedCopy}
	if f.IsPiped {
		s.hasPipe = true
	} else {
		paths = lists.Map(f.Paths, func(original string) string { return s.copyOf(original, isSQL) })
	}
	for _, p := range f.Packings {
		paths = []string{path.Join(s.unpacked(p, paths, isSQL), p.Member)}
	}
	return paths[0]
}

func (s *Staging) copyOf(original string, isSQL bool) string {
	if !strings.HasPrefix(original, "/") { // it may be a path of Windows
		original = strings.ReplaceAll(original, `\`, "/")
	}
	original = path.Clean(original)
	dir, name := path.Dir(original), path.Base(original)
	isWhole := name == "." || name == ".." || name == "/"
	if isWhole {
		dir, name = original, "."
	}
	p := lists.First(s.parcels, func(p *parcel) bool {
		return p.dir == dir && slices.Contains(p.names, ".") == isWhole && (p.isSQL == isSQL || slices.Contains(p.names, name))
	})
	if p == nil {
		p = &parcel{dir: dir, number: len(s.parcels) + 1, isSQL: isSQL}
		s.parcels = append(s.parcels, p)
	}
	if !slices.Contains(p.names, name) {
		p.names = append(p.names, name)
	}
	return path.Join("copy", strconv.Itoa(p.number), name)
}

func (s *Staging) unpacked(p analyze.Packing, parts []string, isSQL bool) string {
	key := parts[0]
	if s.places[key] != "" {
		return s.places[key]
	}
	to := "files/" + strconv.Itoa(len(s.places)+1)
	s.places[key] = to
	pipe := []shell.Code{shell.Cmd("cat").With(lists.Map(parts, recovery.Quote)...)}
	for _, program := range p.Compressions {
		pipe = append(pipe, recovery.Commandf("%s -dc", s.need(program)))
	}
	var unpack shell.Code
	switch p.Format {
	case "tar":
		unpack = shell.Pipe(append(pipe, recovery.Commandf("%s -xf - -C %s", s.need("tar"), to))...)
	case "xbstream":
		program := prose.Either(s.Host.Product == "mariadb", "mbstream", "xbstream")
		unpack = shell.Pipe(append(pipe, shell.Cmd(s.needTool(program)+recovery.Line(" -x -C %s", to)))...)
	case "zip":
		unpack = shell.And(shell.Pipe(pipe...).With(recovery.Line("> %s.zip", to)), recovery.Commandf("%s -q %s.zip -d %s", s.need("unzip"), to, to))
	default:
		unpack = shell.Pipe(pipe...).With(recovery.Line("> %s", path.Join(to, p.Member)))
	}

	if unpack = shell.And(recovery.Commandf("mkdir -p %s", to), unpack); isSQL {
		s.sqlUnpacks = append(s.sqlUnpacks, unpack)
	} else {
		s.unpacks = append(s.unpacks, unpack)
	}
	return to
}

// need records a program that the host must have, and returns it.
func (s *Staging) need(program string) string {
	if !slices.Contains(s.programs, program) {
		s.programs = append(s.programs, program)
	}
	return program
}

// needTool is need for a program of the database. It returns the start of a command.
func (s *Staging) needTool(program string) string {
	if imageEngine(s.Host) == "" {
		return s.need(program)
	}
	s.usesImage = true
	return tool(s.Host, program)
}

// Actions copy what was added into the work directory, which must exist. bytes is the size of the data. The last action is for this machine.
func (s *Staging) Actions(bytes int64) (actions []recovery.Action) {
	if s.hasPipe {
		actions = append(actions, recovery.Action{Host: s.Host, Why: "lastwrite read the backup from a pipe, and has no copy",
			Text: analyze.Task("write the same input to " + path.Join(s.Dir, pipedCopy))}.RunWith(step.Reads))
	}
	return append(actions, recovery.Action{
		Host: &recovery.Host{}, Does: "copy the backup (" + prose.Size(bytes) + " of data)", Failure: "the copy failed, or is not the next step",
		Why: "if the server is on another machine, set DB_HOST=USER@HOST first. That user needs sudo without a password",
		Code: shell.And(
			shell.Cmd(`on() { ${DB_HOST:+ssh "$DB_HOST"} "$@"; } && sudo=$(on id -u | sed '/^0$/d; s/.*/sudo/')`),
			shell.Cmd(`root() { on $sudo "$@"; }`),
			s.send()),
	}.RunWith(step.Edits))
}

// send copies the originals with the function root, which runs a command on the host.
func (s *Staging) send() shell.Code {
	return shell.And(recovery.Commandf("work=%s", s.Dir), s.sendToWork())
}

// sendToWork is send for the directory in $work. A pipe would hide a failure of the sender.
func (s *Staging) sendToWork() shell.Code {
	// GNU tar ends with 1 if a file grew while it was read (tar src/create.c dump_file0). The next step checks the decoded log.
	isGrowing := prose.If(s.mayGrow, ` || [ "$?${grows:-}" = 1yes ]`)
	transfer := shell.Pipe(shell.Cmd(`said=$({ { tar -chf - -C "$@"`+isGrowing+` || echo failed >&3; }`),
		shell.Cmd(`root tar -xof - -C "$to" || echo failed; } 3>&1) && [ -z "$said" ]`))
	code := []shell.Code{
		shell.Cmd(`root test -e "$work/` + recovery.MarkerChecked + `" && root test ! -e "$work/` + recovery.MarkerReady + `"`),
		shell.Cmd(`root rm -rf "$work/` + recovery.MarkerCopied + `" "$work/copy" && root mkdir -m 700 "$work/copy"`),
		shell.Group(shell.And(shell.Cmd(`to=$work/copy/$1 && shift && root mkdir "$to"`), transfer)).Between("send() ", ""),
	}

	var sql []shell.Code
	for _, p := range s.parcels {
		words := lists.Map(append([]string{p.dir}, p.names...), func(name string) string { return recovery.Quote(prose.If(name[0] == '-', "./") + name) })
		if send := shell.Cmd(recovery.Line("send %d", p.number)).With(words...); p.isSQL {
			sql = append(sql, send)
		} else {
			code = append(code, send)
		}
	}
	if len(sql) > 0 {
		sendSQL := shell.And(shell.Cmd(prose.If(s.mayGrow, "grows=yes")), shell.And(sql...))
		code = append(code, shell.If(shell.Cmd(`root test ! -e "$work/`+recovery.KeptSQL+`"`), sendSQL, shell.Code{}))
	}
	return shell.And(append(code, shell.Cmd(`root sync -f "$work" && root touch "$work/`+recovery.MarkerCopied+`"`))...)
}

// Marker returns the name of the file in Dir that exists once all Actions have succeeded.
func (s *Staging) Marker() string { return recovery.MarkerCopied }
