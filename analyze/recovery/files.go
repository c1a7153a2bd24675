package recovery

import (
	"encoding/json"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// Aside is analyze.Aside, for the formats of commands.
const Aside = analyze.Aside

// edit begins a command that changes lines of a file. It keeps a copy with the
// time in its name: typed again, it must not replace the first one.
const edit = "sed -i" + Aside + "-$(date +%%s)"

// onFiles words an operation on files for a root shell that sees them, behind its guards.
func (h *Host) onFiles(a Action) []shellLine {
	return lists.Map(h.fileOperation(a), a.guarded)
}

// fileOperation words the operation itself. Of a mount point the content is moved instead.
func (h *Host) fileOperation(a Action) []shellLine {
	p := path.Clean(a.Path)
	mount := h.Mounted() && p == h.Mount
	switch a.Op {
	case SetAside:
		if mount {
			return []shellLine{onlyShell(h.emptied())}
		}
		if dir := h.directory(p); a.isReplaced && dir != Quote(p) {
			return []shellLine{onlyShell("d=" + dir + ` && mv -T --backup=numbered "$d" "$d` + Aside + `"`)}
		}
		move := Line("mv -T --backup=numbered %s %s", p, p+Aside)
		if a.List != "" { // its paths begin in the data directory
			data, list := path.Clean(h.Data), path.Clean(a.List)
			return []shellLine{onlyShell(Line(`(cd %s && test -e "$(tail -qn1 %s)") || `, data, strings.TrimPrefix(list, data+"/")) + move)}
		}
		return []shellLine{one(move)}
	case Place:
		return []shellLine{one(Line("cp -a %s %s", path.Join("OUT", a.From), p)).and(h.owned(p))}
	case PlaceTree:
		from := path.Join("OUT", a.From)
		if mount {
			return []shellLine{one(Line("cp -a %s/. %s", from, p)).and(h.owned(p))}
		}
		// The directory appears complete or not at all. The rename replaces an empty one,
		// which a server may have made, and fails on any other.
		place := "d=" + h.directory(p) + Line(` && n=$(mktemp -d "$d.incoming-XXXXXX") && cp -aT %s "$n" && `, from) + h.sanitized(`find "$n"`).Line() + ` && sync && mv -T "$n" "$d"`
		return []shellLine{onlyShell(place).and(h.ownedAs(p, `"$d"`))}
	case PutBack:
		dir, name := path.Split(p)
		dir = path.Clean(dir)
		if h.Mounted() && dir == h.Mount {
			return []shellLine{one(Line("find %s -mindepth 2 -maxdepth 2 -path '*/"+Aside+"-*' -name %s -exec cp -a -t %s {} +", h.spared(), name, dir))}
		}
		return []shellLine{one("cp -a " + h.directory(dir) + Line("%s %s", Aside+"/"+name, dir))}
	case Empty:
		if mount {
			return nil // it is empty once its content was set aside
		}
		return []shellLine{one("install -d -m 0700 " + h.directory(p)).and(h.ownedAs(p, h.directory(p)))}
	case Renew:
		if mount {
			return []shellLine{onlyShell(h.emptied())}
		}
		return []shellLine{onlyShell(h.renewed(p, a.Also))}
	case CarryOver:
		return []shellLine{carriedOver(h.original(p), p, a.Lines)}
	case Permit:
		return []shellLine{one(Line("chmod -R u+rwX %s", p+"/"))}
	case Own:
		if a.Recursive { // with the slash, also if the directory is a symbolic link
			return []shellLine{one(Line("chown -R --reference=%s %s", a.From, p+"/"))}
		}
		return []shellLine{one(Line("chown --reference=%s %s", a.From, p))}
	case CutLine:
		return []shellLine{one(Line(edit+" %s %s", "/"+literally.Replace(a.Text)+"$/d", p))}
	case Keep:
		if a.Recursive {
			return []shellLine{onlyShell(Line("cp -aH %s %s", p, p+Aside) + "-$(date +%s)")}
		}
		return []shellLine{one(Line("cp -p --backup=numbered %s %s", p, p+Aside))}
	case Remove:
		return []shellLine{one(Line("rm -f %s", p))}
	case Rename:
		return []shellLine{one(Line("mv -nT %s %s", p, path.Clean(a.To)))}
	case Edit:
		files := []string{p}
		if a.Also != "" {
			files = append(files, path.Clean(a.Also))
		}
		return []shellLine{one(Line(edit+" %s ", editLines(a.Lines, a.Only)) + Words(files))}
	case EditList:
		return []shellLine{one(Line(edit+" %s %s", editLists(a.Lists), p))}
	case Cut:
		return []shellLine{one(Line("cp -p --backup=numbered %s %s", p, p+Aside)), one(Line("truncate -s %d %s", a.Size, p))}
	case Write:
		if len(a.Lines) == 0 {
			return []shellLine{onlyShell(Line(": > %s", p)).and(h.owned(p))}
		}
		return []shellLine{onlyShell(printed(a.Lines) + Line(" > %s", p)).and(h.owned(p))}
	case Configure:
		return []shellLine{one(Line(edit+" -E %s %s", configured(a.Lines), p))}
	}
	return nil
}

// emptied is a line that moves what the mount point holds into a new directory
// there, with the same owner: a state transfer reads every directory as the user of
// the server.
func (h *Host) emptied() string {
	line := Line("d=$(mktemp -d -p %[2]s "+Aside+"-XXXX) && chown --reference=%[1]s \"$d\" && find %[1]s -mindepth 1 -maxdepth 1 ! -name '"+Aside+"*'", h.Mount, h.spared())
	if h.Spared != "" {
		line = Line("mkdir -p %s && ", h.spared()) + line + Line(" ! -name %s", h.Spared)
	}
	return line + ` -exec mv -t "$d" {} +`
}

// spared is the directory that has what was set aside of the mount point.
func (h *Host) spared() string { return path.Join(h.Mount, h.Spared) }

// printed is a command that prints lines.
func printed(lines []string) string { return "printf '%s\\n' " + Words(lines) }

// configured is a script for sed that changes the lines of options, in any of the
// spellings that an option file allows.
func configured(options []string) string {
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
	return strings.Join(set, "; ")
}

// optionPattern matches the name of "name = value" with hyphens or underscores.
func optionPattern(option string) string {
	name, _, _ := strings.Cut(option, " = ")
	return strings.ReplaceAll(strings.ReplaceAll(name, "-", "_"), "_", "[-_]")
}

func optionLine(names string) string {
	return "s/^[[:space:]]*(loose[-_])?(" + names + ")[[:space:]]*([=#].*)?$/"
}

// owned is a command that gives a path to the user of the server, "" if that needs none. In a volume only numbers are
// known: those of the directory that was there, or of the one around it.
func (h *Host) owned(p string) string { return h.ownedAs(p, Quote(p)) }

// ownedAs is owned for a path that the shell knows as word.
func (h *Host) ownedAs(p, word string) string {
	switch {
	case h.Mounted() && p == h.Mount: // like what was set aside
		return Line("chown -R --reference=\"$(find %[2]s -mindepth 2 -maxdepth 2 -path '*/"+Aside+"-*' -print -quit)\" %[1]s", p, h.spared())
	case h.environment().numbered():
		like := Quote(path.Dir(p))
		if p == path.Clean(h.Data) && !h.Mounted() {
			like = word + Aside
		}
		return "chown -R --reference=" + like + " " + word
	case h.Service.Owner == "":
		return ""
	}
	owner := one(Line("chown -R %s ", h.Service.Owner) + word)
	if h.Labels { // a copy brings the label of where it was made, and the server may not read that
		owner = owner.and("restorecon -R " + word)
	}
	return owner.text
}

// editLines is a script for sed that replaces the lines of a file that have
// the keys of the given ones, and deletes those beside the only one of its key.
func editLines(lines []string, only string) string {
	var script []string
	for _, l := range lines {
		key, _, _ := strings.Cut(l, ":")
		script = append(script, "s/^"+key+":.*/"+replacement.Replace(l)+"/")
	}
	if key, value, ok := strings.Cut(only, ": "); ok {
		script = append(script, "/^"+key+":/{/"+value+"/!d}")
	}
	return strings.Join(script, "; ")
}

// literally makes a regular expression of sed that matches a text alone.
var literally = strings.NewReplacer(`\`, `\\`, `/`, `\/`, `.`, `\.`, `*`, `\*`, `[`, `\[`, `^`, `\^`, `$`, `\$`, "\n", `\n`)

// editLists is a script for sed that replaces lists of strings in a JSON file.
// No element that is there may have a closing bracket or a quotation mark, and
// the list of an object is on a later line than the object's name.
func editLists(all []List) string {
	var script []string
	for _, l := range all {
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
	}
	return strings.Join(script, "; ")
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
