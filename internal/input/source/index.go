package source

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strconv"
	"strings"
	"time"
)

const (
	maxMembers    = 4 << 20 // members of an archive, with the directories they imply
	maxNameLength = 4096    // PATH_MAX
	maxNameDepth  = 128
)

// An index is the tree of an archive's members.
type index struct {
	path   string // of the archive
	report func(Stranger)
	nodes  map[string]*node
	seen   int // members met, for maxMembers
	files  int // regular files
	links  []hardLink
}

// A hardLink is another name for a file of the archive.
type hardLink struct {
	name, target string
}

// A node is one member, or a directory that others imply.
type node struct {
	member
	target   string // of a link
	implied  bool   // a directory that has no member of its own yet
	content  extent // of a regular file
	children []entry
}

func newIndex(path string, report func(Stranger)) *index {
	x := &index{path: path, report: report, nodes: make(map[string]*node)}
	x.nodes["."] = &node{member: member{name: ".", mode: fs.ModeDir | 0o755}, implied: true}
	return x
}

// clean returns the valid path that a member's name stands for. ok is false if
// the member is refused; the Stranger is reported then. The error is an
// *InputError.
func (x *index) clean(name string) (clean string, ok bool, err error) {
	if x.seen++; x.seen > maxMembers {
		return "", false, &IncompleteError{Path: x.path, Members: x.files, Err: limitError(fmt.Sprintf("it has more than %d members", maxMembers))}
	}
	if escapes(name) {
		return "", false, &InputError{x.path, Escapes, errors.New(strconv.Quote(name))}
	}
	clean = relativeName(name)
	switch {
	case name == "" || strings.IndexByte(name, 0) >= 0 || !fs.ValidPath(clean):
		x.refuse(name, "archive member whose name is not valid UTF-8, refused")
	case len(clean) > maxNameLength || strings.Count(clean, "/") >= maxNameDepth:
		x.refuse(clean, "archive member whose name is too long, refused")
	default:
		return clean, true, nil
	}
	return "", false, nil
}

// relativeName returns a member's path below the root of the archive. Like tar, it drops the
// leading separators and the drive letter of an absolute name.
func relativeName(name string) string {
	hasDriveLetter := len(name) >= 3 && name[1] == ':' && (name[2] == '/' || name[2] == '\\')
	if hasDriveLetter {
		name = name[2:]
	}
	return path.Clean(strings.TrimLeft(name, `/\`))
}

// escapes reports whether a member's name has a part "..", on any system.
func escapes(name string) bool {
	for part := range strings.FieldsFuncSeq(name, func(r rune) bool { return r == '/' || r == '\\' }) {
		if part == ".." {
			return true
		}
	}
	return false
}

func (x *index) refuse(name, reason string) {
	const most = 256 // of a hostile name
	if len(name) > most {
		name = strings.ToValidUTF8(name[:most], "") + "…"
	}
	x.report(Stranger{Path: name, Kind: Stray, Reason: reason, Unread: true})
}

// free reports whether a member may be called name, and says so if not.
func (x *index) free(name string) bool {
	if have, ok := x.nodes[name]; ok && have.mode.IsDir() {
		x.refuse(name, "archive member with the name of a directory, refused")
		return false
	} else if ok {
		x.refuse(name, "second archive member of that name, refused; the first one is served")
		return false
	}
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if have, ok := x.nodes[dir]; ok {
			if !have.mode.IsDir() {
				x.refuse(name, "archive member below a file, refused")
				return false
			}
			break
		}
	}
	return true
}

// add puts in a member that is not a directory; name is clean and free.
func (x *index) add(name string, n *node) {
	n.name = path.Base(name)
	x.nodes[name] = n
	x.link(name, n.mode)
	if n.mode.IsRegular() {
		n.content.name, n.content.info = name, &n.member
		n.size = n.content.size
		x.files++
	}
}

// addDir puts in a directory, or describes one that was implied before.
func (x *index) addDir(name string, mode fs.FileMode, modified time.Time) {
	n, ok := x.nodes[name]
	switch {
	case ok && n.mode.IsDir():
		if !n.implied {
			return
		}
	case !x.free(name):
		return
	default:
		n = new(node)
		x.nodes[name] = n
		x.link(name, fs.ModeDir)
	}
	n.member = member{name: path.Base(name), mode: fs.ModeDir | mode.Perm(), modified: modified}
	n.implied = false
}

// link enters name into its directory, which is made if need be.
func (x *index) link(name string, mode fs.FileMode) {
	for name != "." {
		dir := path.Dir(name)
		parent, ok := x.nodes[dir]
		if !ok {
			x.seen++
			parent = &node{member: member{name: path.Base(dir), mode: fs.ModeDir | 0o755}, implied: true}
			x.nodes[dir] = parent
		}
		parent.children = append(parent.children, entry{path.Base(name), mode.Type()})
		if ok {
			return
		}
		name, mode = dir, fs.ModeDir
	}
}

// resolve gives hard links the content of the files that they name, which may
// are after them.
func (x *index) resolve() {
	for _, l := range x.links {
		n := x.nodes[relativeName(l.target)]
		switch {
		case !x.free(l.name):
		case n != nil && n.mode.IsRegular() && !escapes(l.target):
			x.add(l.name, &node{member: n.member, content: n.content})
		default:
			x.report(Stranger{Path: l.name, Reason: "hard link to a file that is not in the archive", Unread: true})
		}
	}
}

func (x *index) sort() {
	for _, n := range x.nodes {
		n.children = sortEntries(n.children)
	}
}

// node returns the node of that name, an empty one with the error otherwise if it
// is not what is wanted.
func (x *index) node(name string, wanted func(fs.FileMode) bool, otherwise error) (*node, error) {
	switch n, ok := x.nodes[name]; {
	case !ok:
		return new(node), fs.ErrNotExist
	case !wanted(n.mode):
		return new(node), otherwise
	default:
		return n, nil
	}
}

func (x *index) list(name string) ([]entry, error) {
	n, err := x.node(name, fs.FileMode.IsDir, errNotDirectory)
	return n.children, err
}

func (x *index) lstat(name string) (fs.FileInfo, error) {
	n, err := x.node(name, func(fs.FileMode) bool { return true }, nil)
	return &n.member, err
}

func (x *index) readlink(name string) (string, error) {
	n, err := x.node(name, func(m fs.FileMode) bool { return m&fs.ModeSymlink != 0 }, fs.ErrInvalid)
	return n.target, err
}

func (x *index) open(name string) (*extent, error) {
	n, err := x.node(name, fs.FileMode.IsRegular, errNotRegular)
	content := n.content
	return &content, err
}

func (x *index) walk(ctx context.Context, skip func(string) bool, visit func(item)) error {
	for todo := []string{"."}; len(todo) > 0; {
		dir := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		for _, e := range x.nodes[dir].children {
			name := join(dir, e.name)
			visit(item{name: name, mode: e.mode, info: &x.nodes[name].member})
			if e.mode.IsDir() && !skip(name) {
				todo = append(todo, name)
			}
		}
	}
	return context.Cause(ctx)
}
