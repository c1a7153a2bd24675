package recovery

import (
	"encoding/json"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/clutter"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Aside is analyze.Aside, for the formats of commands.
const Aside = analyze.Aside

// onFiles words an operation on files for a root shell that sees them.
func onFiles(a Instruction) []command {
	if !a.changes() || a.Op == Empty && a.isMountPoint() { // that is empty once its content was set aside
		return nil
	}
	return []command{worded(a, (*composer).changeFiles)}
}

// isMountPoint reports whether Path is known to be the root of a volume.
func (a Action) isMountPoint() bool { return a.Host.Mounted() && path.Clean(a.Path) == a.Host.Mount }

// changeFiles adds the operation itself. It uses only options that BusyBox has too.
func (s *composer) changeFiles() {
	p := path.Clean(s.Path)
	file := s.at(p)
	switch s.Op {
	case SetAside:
		s.moveAside()
	case Place:
		s.placeFile(func(to string) shell.Code { return shell.Cmd("cp -a "+s.repaired(), to) })
	case PlaceTree:
		s.placeTree(func() shell.Code { return copyTree(s.repaired()) })
	case PutBack:
		s.putBack()
	case Empty: // readlink fails if the parent is missing too
		s.set("d", shell.Or(shell.Cmd("readlink -f "+file), shell.Cmd("echo "+file)))
		s.do(shell.Cmd(`mkdir -p -m 0700 "$d"`), s.owned(`"$d"`))
		if s.Host.Environment().numbered() { // with the owner that it takes, the server needs the mode too
			s.do(shell.Cmd("chmod "+modeOf(prose.Either(p == path.Clean(s.Host.Data), `"$d"`+Aside, `"$d"/..`)), `"$d"`))
		}
	case Renew:
		s.renew()
	case CarryOver:
		s.carryOver()
	case Clone:
		s.clone()
	case Permit:
		s.do(shell.Cmd(Line("chmod -R u+rwX %s", p+"/")))
	case Own:
		if s.Recursive { // with the slash, also if the directory is a symbolic link
			s.do(ownedLike(Quote(s.From), "-R ", Quote(p+"/")))
		} else {
			s.do(ownedLike(Quote(s.From), "", file))
		}
	case CutLine:
		s.edit("", []string{Quote("/" + literally.Replace(s.Text) + "$/d")})
	case Keep:
		switch {
		case s.Recursive:
			s.do(shell.Cmd("cp -aH "+file, file+dated))
		case s.To != "":
			s.do(shell.Cmd("cp -p "+file, s.at(s.To)+dated))
		default:
			s.backups = []string{file}
		}
	case Remove:
		s.do(shell.Cmd("rm -f " + file))
	case Rename:
		s.do(shell.Cmd("mv -nT "+file, s.at(s.To)))
	case Edit:
		s.edit("", s.sedScripts(editLines(s.Lines, s.Only)))
	case Recover:
		s.recoverPosition()
	case EditList:
		s.editLists()
	case Cut:
		s.backups = []string{file}
		s.do(shell.Cmd(Line("truncate -s %d", s.Size), file))
	case Write:
		s.do(printed(s.Lines).With("> "+file), s.owned(file))
		if s.Host.Kind.HasContainers() {
			s.do(s.withFileMode(file))
		}
	case Append:
		s.do(printed(s.Lines).With(">> " + file))
	case Configure:
		s.edit(" -E", s.sedScripts(configured(s.Lines)))
	}
}

// sedScripts quotes commands of sed. People get one on each line.
func (s *composer) sedScripts(commands []string) []string {
	if s.isPasted {
		return lists.Map(commands, Quote)
	}
	return []string{Quote(strings.Join(commands, "; "))}
}

// edit backs up the files, and changes them with quoted scripts of sed.
func (s *composer) edit(options string, scripts []string) {
	s.backups = lists.Map(s.changedFiles(), s.at)
	s.do(sedInPlace(options, scripts, s.backups...))
}

func sedInPlace(options string, scripts []string, files ...string) shell.Code {
	if len(scripts) > 1 {
		scripts = lists.Map(scripts, func(script string) string { return "-e " + script })
	}
	return shell.Filled(slices.Concat([]string{"sed -i" + options}, scripts, files)...)
}

// editLists replaces lists of a JSON file. People get a long list in a variable, with one element on each line.
func (s *composer) editLists() {
	if !s.isPasted {
		s.edit("", s.sedScripts(analyze.Gather(s.Lists, List.edits)))
		return
	}
	var scripts []string
	for i, l := range s.Lists {
		word := Quote
		if l.isLong() {
			variable := "list" + prose.If(i > 0, "%d", i+1)
			format := prose.Either(l.Joined, `'%s\n'`, `'"%s"\n'`)
			s.set(variable, shell.Pipe(shell.Cmd("printf "+format).With(l.Elements...), shell.Cmd("paste -sd, -")))
			content := prose.Either(l.Joined, strings.Join(l.Elements, ","), `"`+strings.Join(l.Elements, `","`)+`"`)
			word = func(text string) string {
				return strings.Join(lists.Map(strings.Split(text, content), Quote), `"$`+variable+`"`)
			}
		}
		scripts = append(scripts, lists.Map(l.edits(), word)...)
		s.checks = append(s.checks, grep("-qF", word(l.entry()), s.at(s.Path)))
	}
	s.edit("", scripts)
}

// isLong reports whether a list is better kept in a variable, and has nothing that the shell, sed or JSON would escape.
func (l List) isLong() bool {
	const maxInline = 30
	needsEscapes := func(e string) bool { return Quote(e) != e || strings.Contains(e, "/") }
	return len(strings.Join(l.Elements, ",")) > maxInline && !slices.ContainsFunc(l.Elements, needsEscapes)
}

// spared is the directory that has what was set aside of the mount point.
func (h *Host) spared() string { return path.Join(h.Mount, h.Spared) }

// printed is a command that prints lines.
func printed(lines []string) shell.Code {
	if len(lines) == 0 {
		return shell.Cmd("true")
	}
	return shell.Cmd(`printf '%s\n'`).With(lists.Map(lines, Quote)...)
}

// configured is a script for sed that changes the lines of options, in any of the
// spellings that an option file allows.
func configured(options []string) []string {
	var off, set []string
	for _, o := range options {
		if name := optionPattern(o); strings.Contains(o, " = ") {
			set = append(set, optionLine(name)+replacement.Replace(o)+"/")
		} else {
			off = append(off, name)
		}
	}
	if len(off) > 0 {
		set = append(set, optionLine(strings.Join(off, "|"))+"#&/")
	}
	return set
}

// optionPattern matches the name of "name = value" with hyphens or underscores.
func optionPattern(option string) string {
	name, value, _ := strings.Cut(option, " = ")

	// A prefix can have switched it off, as in skip-innodb (MariaDB mysys/my_getopt.c special_opt_prefix).
	prefix := prose.If(value == "ON", "((skip|disable)[-_])?")
	return prefix + strings.ReplaceAll(strings.ReplaceAll(name, "-", "_"), "_", "[-_]")
}

func optionLine(names string) string {
	return "s/^[[:space:]]*(loose[-_])?(" + names + ")[[:space:]]*([=#].*)?$/"
}

// editLines is a script for sed that replaces the lines of a file that have
// the keys of the given ones, and deletes those beside the only one of its key.
func editLines(lines []string, only string) []string {
	var script []string
	for _, l := range lines {
		key, _, _ := strings.Cut(l, ":")
		script = append(script, "s/^"+key+":.*/"+replacement.Replace(l)+"/")
	}
	if key, value, ok := strings.Cut(only, ": "); ok {
		script = append(script, "/^"+key+":/{/"+value+"/!d}")
	}
	return script
}

// literally makes a regular expression of sed that matches a text alone.
var literally = strings.NewReplacer(`\`, `\\`, `/`, `\/`, `.`, `\.`, `*`, `\*`, `[`, `\[`, `^`, `\^`, `$`, `\$`, "\n", `\n`)

// edits are the commands of sed that replace the list in a JSON file.
// No element that is there may have a closing bracket or a quotation mark, and
// the list of an object is on a later line than the object's name.
func (l List) edits() (script []string) {
	there := prose.Either(l.Joined, `"[^"]*"`, `\[[^]]*\]`)
	entry := replacement.Replace(l.entry())
	object := `"` + l.Object + `" *: *{`
	upTo := func(key string) string { return prose.If(l.Object != "", `/%s/,/"%s"/`, object, key) }
	if l.IsNew { // a second run replaces the list of the first
		script = append(script, `s/`+object+`\("`+l.Name+`":`+there+`,\)*/"`+l.Object+`":{`+entry+",/")
	} else {
		script = append(script, upTo(l.Name)+`s/"`+l.Name+`" *: *`+there+"/"+entry+"/")
	}
	if l.Unsets != "" {
		script = append(script, upTo(l.Unsets)+`s/"`+l.Unsets+`" *: *true/"`+l.Unsets+`":false/`)
	}
	return script
}

// entry returns the key and the value that an edit writes.
func (l List) entry() string {
	var value any = append([]string{}, l.Elements...)
	if l.Joined {
		value = strings.Join(l.Elements, ",")
	}
	text, _ := json.Marshal(value) // strings always have a text
	return `"` + l.Name + `":` + string(text)
}

// replacement escapes what sed gives a meaning to in a replacement.
var replacement = strings.NewReplacer(`\`, `\\`, "/", `\/`, "&", `\&`, "\n", `\n`)

// A copy has the owners, modes and clutter of the machines and media that it came through: on
// exFAT or from Windows, everything is writable for everybody. So steps set all of them.

// DirectoryMode is the mode of the directories that steps install.
const DirectoryMode = 0o700

// fileMode is the mode of the files that steps install. In a container or pod, the server may have only their group.
func (h *Host) fileMode() int {
	if h.Environment().numbered() {
		return 0o660
	}
	return 0o600
}

// Sanitize removes the clutter from a fresh copy of a directory, and sets its modes. dir is a word of a shell.
// It spares lost+found and what was set aside, so dir may be a mount point.
func (h *Host) Sanitize(dir string) shell.Code {
	return h.sanitized("find " + dir + "/" + ` \( -name lost+found -o -name '` + Aside + `*' \) -prune -o`)
}

// sanitized is Sanitize for the files that a find command visits.
func (h *Host) sanitized(find string) shell.Code {
	names := lists.Where(clutter.Patterns(), func(name string) bool { return name != clutter.LostAndFound })
	return shell.And(
		shell.Filled(slices.Concat([]string{find}, anyName(names), []string{"-prune -exec rm -r {} +"})...),
		shell.Cmd(find, Line("-type d -exec chmod %o {} +", DirectoryMode), Line("-o -type f -exec chmod %o {} +", h.fileMode())))
}

// anyName returns the parts of a test of find that matches any of the names.
func anyName(names []string) (parts []string) {
	for _, name := range names {
		parts = append(parts, prose.Either(parts == nil, `\( `, "-o ")+Line("-name %s", name))
	}
	if len(parts) > 0 {
		parts[len(parts)-1] += ` \)`
	}
	return parts
}

func (s *composer) withFileMode(word string) shell.Code {
	return shell.Cmd(Line("chmod %o ", s.Host.fileMode()) + word)
}

// modeOf is a word of a shell with the mode of a directory. The server of an image may have only its group: Bitnami's is 1001:0.
func modeOf(dir string) string { return `"$(stat -Lc %a ` + dir + `)"` }

// ownedLike gives a file the user and group of a model. The assignment fails if stat does: chown would accept an empty owner.
func ownedLike(model, options, file string) shell.Code {
	return shell.And(shell.Cmd("owner=$(stat -Lc %u:%g "+model+")"), shell.Cmd("chown "+options+`"$owner"`, file))
}

// owned gives Path, which the shell knows as word, to the user of the server. In a volume only numbers are
// known: those of the directory that was there, or of the one around it.
func (s *composer) owned(word string) shell.Code {
	h, p := s.Host, path.Clean(s.Path)
	like := func(file string) shell.Code { return ownedLike(file, "-R ", word) }
	switch {
	case s.isMountPoint(): // like what was set aside
		return shell.And(shell.Capture("old", shell.Pipe(shell.Cmd(h.findOriginals()), shell.Cmd("head -n 1"))), like(`"$old"`))
	case h.Environment().numbered() && p == path.Clean(h.Data):
		return like(word + Aside)
	case h.Environment().numbered():
		return like(s.at(path.Dir(p)))
	case h.Service.Owner == "" && s.Op == Place: // cp -a keeps the owner that the copy had
		return like(s.at(path.Dir(p)))
	case h.Service.Owner == "":
		return shell.Code{}
	}
	// A copy brings the SELinux label of where it was made, and the server may not read that.
	return shell.And(shell.Cmd(Line("chown -R %s", h.Service.Owner), word), shell.Cmd(prose.If(h.Labels, "restorecon -R %s", word)))
}
