// Package listing reads what people paste when they can't send files: the text
// that ls, find, du, tar or unzip printed of a directory, with prompts,
// headings and sentences between it.
//
// It knows nothing about databases. What is no listing leaves single odd names
// behind at most; the caller looks for names that it knows.
package listing

import (
	"path"
	"slices"
	"strings"
)

// A File is one name of a listing.
type File struct {
	Name  string
	Size  int64 // bytes, -1 if the listing doesn't tell
	IsDir bool
	Top   bool // it begins a column of names
}

// A Directory holds the files that were listed of one directory.
type Directory struct {
	Host  string // as a prompt names it, "" if none does
	Path  string // as the text names it, "" if it doesn't
	Files []File // in the order of the text, each name once
	Cut   bool   // names are in columns, and the last line has too few of them
	Omits bool   // somebody left lines out, and says so ("..."), or lists of several nodes run together
	Ended bool   // a prompt or a heading follows, so nothing is missing at the end

	Unread     int    // lines that describe a file and couldn't be understood
	UnreadLine string // the first of them

	byName map[string]int // nil while nothing is added
	wentOn bool
	widest int // most names in a line
	node   int // of those that nothing names
}

// maxLine is how many bytes of a line are looked at.
const maxLine = 4096

// Parse returns the directories of a text in the order in which they appear.
func Parse(text []byte) []*Directory {
	var r Reader
	for line := range strings.Lines(string(text)) {
		r.Add(line)
	}
	return r.Directories()
}

// A Reader takes a text line by line, whatever its length.
type Reader struct{ p parser }

// Add takes the next line.
func (r *Reader) Add(line string) {
	r.p.line(clean(line[:min(len(line), maxLine)]))
}

// Directories returns the directories in the order in which they appeared.
func (r *Reader) Directories() []*Directory {
	r.p.addParents()
	return r.p.directories
}

// addParents puts directories into the lists of those above them: find -type f
// names only what is in them.
func (p *parser) addParents() {
	byPath := map[key]*Directory{}
	for _, d := range p.directories {
		byPath[key{d.Host, path.Clean(d.Path), d.node}] = d
	}
	for _, d := range p.directories {
		above, name := byPath[key{d.Host, path.Dir(path.Clean(d.Path)), d.node}], path.Base(d.Path)
		if above == nil || above == d {
			continue
		}
		if _, ok := above.names()[name]; !ok {
			above.byName[name] = len(above.Files)
			above.Files = append(above.Files, File{Name: name, Size: -1, IsDir: true})
		}
	}
}

// A key tells directories apart.
type key struct {
	host, path string
	node       int
}

type parser struct {
	directories []*Directory
	latest      map[key]*Directory // of each

	host, dir string          // from the last prompt or heading
	node      int             // how often the same was listed again, where no host is named
	lines     map[string]bool // commands and headings since then
	last      *Directory      // that a line added to, since that
	next      bool            // another list begins
}

// omission is how people say that they left lines out.
var omission = forms.Rule(`(?i)^\W*(\.\.\.|…|-+ ?(more|snip|cut)|<?snip|((output|list|rest) )?(truncated|snipped|omitted)|\d+ (more )?(lines|files|entries)\b)`)

// line looks at one line.
func (p *parser) line(s string) {
	has := forms.Look([]byte(s))
	switch {
	case s == "" || strings.HasPrefix(s, "```"):
	case p.prompt(s), p.heading(s):
		if p.last != nil {
			p.last.Ended = true
			p.last.rest()
		}
		p.last, p.next = nil, false
	case announcement(s):
		p.next = p.last != nil
	case omission.In(has):
		if p.last != nil {
			p.last.Omits = true
		}
	default:
		list := files(s)
		if list == nil && hasPermissions(s) {
			p.unread(s)
		}
		var in *Directory
		for _, f := range list {
			in = p.add(f)
		}
		if in != nil {
			p.last = in
		}
		if in != nil && !strings.Contains(s, ", ") {
			in.columns(len(list))
		}
	}
}

// unread counts a line that describes a file without a name.
func (p *parser) unread(s string) {
	if p.last != nil {
		p.last.Refuse(s)
	}
}

// Refuse counts a line that can't be understood.
func (d *Directory) Refuse(line string) {
	if d.Unread++; d.Unread == 1 {
		d.UnreadLine = strings.Clone(line)
	}
}

// columns notes a line with n names. Where ls writes columns, only the last one
// may be shorter than the others.
func (d *Directory) columns(n int) {
	if d.widest == 0 {
		for i := range d.Files {
			d.Files[i].Top = n > 1
		}
	}
	d.widest = max(d.widest, n)
	d.Cut = n < d.widest-1
}

// add puts a file into the directory that its path or the context names, and returns that; nil for "." and "..".
func (p *parser) add(f File) *Directory {
	where := p.dir
	f.Name = strings.TrimPrefix(f.Name, "./")
	if strings.HasSuffix(f.Name, "/") {
		f.Name, f.IsDir = strings.TrimRight(f.Name, "/"), true
	}
	if strings.Contains(f.Name, "/") {
		if strings.HasPrefix(f.Name, "/") {
			where = ""
		}
		where, f.Name = path.Join(where, path.Dir(f.Name)), path.Base(f.Name)
	}
	if f.Name == "" || f.Name == "." || f.Name == ".." {
		return nil
	}
	d := p.directory(where)
	if i, ok := d.names()[f.Name]; ok { // listed twice: the one that tells more counts
		d.Omits = d.Omits || d == p.last && d.Files[i].Size == f.Size && f.Size < 0
		if d.Files[i].Size < 0 {
			d.Files[i] = f
		}
		return d
	}
	f.Name = strings.Clone(f.Name) // and not the whole line
	d.byName[f.Name] = len(d.Files)
	d.Files = append(d.Files, f)
	return d
}

// rest frees what only helps to add files. A directory that went on after that once is
// left as it is.
func (d *Directory) rest() {
	if !d.wentOn {
		d.byName = nil
	}
}

// names returns the places of the files by their names.
func (d *Directory) names() map[string]int {
	if d.byName == nil {
		d.wentOn = len(d.Files) > 0
		d.byName = make(map[string]int, len(d.Files))
		for i, f := range d.Files {
			d.byName[f.Name] = i
		}
	}
	return d.byName
}

// directory returns the directory of the context's host with this path.
func (p *parser) directory(where string) *Directory {
	k := key{p.host, where, p.node}
	if d := p.latest[k]; d != nil && !p.next {
		return d
	}
	p.next = false
	if p.latest == nil {
		p.latest = map[key]*Directory{}
	}
	d := &Directory{Host: p.host, Path: where, node: p.node}
	p.directories, p.latest[k] = append(p.directories, d), d
	return d
}

// commands print the names in the directory that is their last argument. Others,
// like find, print whole paths.
var commands = []string{"ls", "ll", "dir", "tree"}

// prompt takes the host and the directory from a command line.
func (p *parser) prompt(s string) bool {
	host, command, ok := Prompt(s)
	if !ok {
		return false
	}
	if host != "" {
		p.host = host
	}
	p.began(command)
	p.dir = ""
	words := strings.Fields(command)
	for i, w := range words {
		if !slices.Contains(commands, path.Base(w)) {
			continue
		}
		for _, argument := range words[i+1:] {
			if strings.ContainsAny(argument, "|;&><") {
				break
			}
			if argument = strings.Trim(argument, `'"`); strings.HasPrefix(argument, "/") && !strings.ContainsAny(argument, "*?") {
				p.dir = path.Clean(argument)
			}
		}
		return true
	}
	return true
}

// Prompt splits a command line as a terminal shows it, "root@db1:~# ls -l". The
// host is "" if the prompt doesn't name it.
func Prompt(s string) (host, command string, ok bool) {
	for _, bare := range []string{"$ ", "# "} {
		if command, ok := strings.CutPrefix(s, bare); ok && slices.ContainsFunc(strings.Fields(command), func(w string) bool {
			return slices.Contains(commands, path.Base(w)) || w == "cat"
		}) {
			return "", command, true
		}
	}
	if strings.IndexByte(s, '@') < 0 { // as nearly every line
		return "", "", false
	}
	end := strings.IndexAny(s, "$#%>")
	if end < 0 || end+1 < len(s) && s[end+1] != ' ' {
		return "", "", false
	}
	_, host, ok = strings.Cut(s[:end], "@")
	if !ok || strings.Count(s[:end], " ") > 2 {
		return "", "", false
	}
	if at := strings.IndexAny(host, ": ]"); at >= 0 {
		host = host[:at]
	}
	return host, strings.TrimSpace(s[end+1:]), true
}

// heading is "path:", as ls writes it before each of several directories.
func (p *parser) heading(s string) bool {
	name, ok := strings.CutSuffix(s, ":")
	if !ok || name == "" || strings.Contains(name, " ") && !strings.HasPrefix(name, "/") {
		return false
	}
	p.dir = path.Clean(strings.Trim(name, `'"`))
	p.began(p.dir + ":")
	return true
}

// began notes a command or a heading. Where nothing names a host, the same one again
// begins the lists of the next node.
func (p *parser) began(line string) {
	if p.host == "" && p.lines[line] {
		p.node++
		p.lines = nil
	}
	if p.lines == nil {
		p.lines = map[string]bool{}
	}
	p.lines[line] = true
}

// announcement is "total 88", in any language.
func announcement(s string) bool {
	word, number, ok := strings.Cut(s, " ")
	if !ok || strings.ContainsAny(word, `0123456789./-_":`) {
		return false
	}
	return parseSize(strings.TrimSpace(number)) >= 0
}
