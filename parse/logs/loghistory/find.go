package loghistory

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Places says where a server logs. Relative paths begin at the node's directory, absolute ones at the root of its host.
type Places struct {
	Files []string // that its options name
	Dirs  []string // in which its packages and people keep logs
	// IsLog reports whether a file in Dirs is a log of the server. It gets the name without rotation.
	IsLog func(name string) bool
}

// A Node is where the files of a node are.
type Node struct {
	FS  fs.FS
	Dir string // of the node, in FS

	// CopiedRoot is the root of the node's host in FS, "" if it was not copied.
	CopiedRoot string
	// Machine is the root of the host itself, nil unless the directory is its server's own.
	Machine fs.FS
	// Others are logs of the node that were provided apart from its directory.
	Others []File
}

// A File is a file of a log.
type File struct {
	FS   fs.FS
	Path string // in FS
	Name string // as evidence names it
}

// The names under which people save a unit's journal and a container's log.
var (
	savedJournal   = regexp.MustCompile(`(?i)^(?:(?:.*[-_.])?journal(?:ctl)?(?:[-_.].*)?\.(?:log|txt|out)|journal(?:ctl)?)$`)
	savedContainer = regexp.MustCompile(`(?i)^(?:(?:docker|podman|container|pod|kubectl)(?:[-_.]?logs?)?\.(?:log|txt)|.*-json\.log)$`)
)

// A location is a directory that is searched.
type location struct {
	fsys  fs.FS
	dir   string
	shown string // the same directory as evidence names it
}

// A member is a part with what the name and the metadata of its file show.
type member struct {
	Part
	rotation
	identity identity
}

// An identity recognizes one file under two paths.
type identity struct {
	name           string
	size, modified int64
}

type finder struct {
	Node
	history *History
	files   map[string][]member // by the path of the current file
	seen    map[identity]bool
}

// Find returns the history in the log files of a node. It opens none of them.
func Find(node Node, places Places) *History {
	f := &finder{Node: node, history: &History{}, files: map[string][]member{}, seen: map[identity]bool{}}
	for _, other := range node.Others {
		f.add(other, rotationOf(path.Base(other.Path)))
	}
	for _, name := range places.Files {
		for _, at := range f.locate(path.Dir(name)) {
			f.search(at, func(stem string) bool { return stem == path.Base(name) })
		}
	}

	isLog := func(stem string) bool {
		return places.IsLog != nil && places.IsLog(stem) || savedJournal.MatchString(stem) || savedContainer.MatchString(stem)
	}
	for _, dir := range places.Dirs {
		for _, at := range f.locate(dir) {
			f.search(at, isLog)
		}
	}

	for _, stem := range slices.Sorted(maps.Keys(f.files)) {
		f.history.Logs = append(f.history.Logs, joinFiles(f.files[stem], savedJournal.MatchString(path.Base(stem)))...)
	}
	return f.history
}

// Within is Find for a directory without its host.
func Within(dir fs.FS, places Places) *History { return Find(Node{FS: dir, Dir: "."}, places) }

// locate returns the directories that a path of Places can mean.
func (f *finder) locate(dir string) []location {
	below := strings.TrimPrefix(dir, "/")
	found := []location{{f.FS, path.Join(f.Dir, below), path.Clean(below)}} // a node's directory may be its host's root
	if !path.IsAbs(dir) {
		return found
	}

	if f.CopiedRoot != "" {
		copied := path.Join(f.CopiedRoot, below)
		found = append(found, location{f.FS, copied, Relative(f.Dir, copied)})
	}
	if f.Machine != nil {
		found = append(found, location{f.Machine, path.Clean(below), dir})
	}
	return found
}

// Relative returns the path that leads from a directory to a file. Both are paths of one fs.FS.
func Relative(dir, name string) string {
	up := ""
	for ; dir != "." && name != dir && !strings.HasPrefix(name, dir+"/"); dir = path.Dir(dir) {
		up += "../"
	}
	if dir != "." {
		name = strings.TrimPrefix(name, dir)
	}
	return path.Clean("./" + up + name)
}

func (f *finder) search(at location, isLog func(stem string) bool) {
	entries, err := fs.ReadDir(at.fsys, at.dir)
	if errors.Is(err, fs.ErrPermission) && path.IsAbs(at.shown) { // an input reports its own directories
		f.history.fail(at.shown, err)
	}

	hasFile := func(name string) bool {
		_, isFound := slices.BinarySearchFunc(entries, name, func(e fs.DirEntry, name string) int { return cmp.Compare(e.Name(), name) })
		return isFound
	}
	for _, e := range entries {
		if e.IsDir() || !mayBeLog(e.Name(), isLog) {
			continue
		}
		r := rotationOf(e.Name())
		if inner, ok := rotationBeforeExtension(e.Name()); ok && isLog(inner.stem) && hasFile(inner.stem) {
			r = inner
		} else if isLog(e.Name()) { // the options name it with a date or a number
			r = rotation{stem: e.Name(), scheme: current}
		} else if !isLog(r.stem) {
			continue
		}
		f.add(File{at.fsys, path.Join(at.dir, e.Name()), path.Join(at.shown, e.Name())}, r)
	}
}

// mayBeLog spares the expressions for the files of tables and for Raft's segments, of which a directory can have a hundred thousand.
func mayBeLog(name string, isLog func(string) bool) bool {
	if strings.Trim(name, "0123456789-") == "" {
		return false
	}
	switch path.Ext(name) {
	case ".ibd", ".frm", ".MAD", ".MAI", ".MYD", ".MYI":
		return false
	}
	return strings.ContainsAny(name, "._-") || isLog(name)
}

func (f *finder) add(found File, r rotation) {
	info, err := fs.Stat(found.FS, found.Path)
	if err != nil || !info.Mode().IsRegular() { // such as a link to /dev/stderr
		return
	}
	id := identity{path.Base(found.Path), info.Size(), info.ModTime().UnixNano()}
	if f.seen[id] && info.Size() > 0 {
		return
	}
	f.seen[id] = true

	const compressionRatio = 10
	part := Part{Name: found.Name, Size: info.Size(), Modified: info.ModTime(), Open: func() (io.ReadCloser, error) { return found.FS.Open(found.Path) }}
	if r.isCompressed {
		part.Size *= compressionRatio
	}
	stem := path.Join(path.Dir(found.Name), r.stem)
	f.files[stem] = append(f.files[stem], member{part, r, id})
}

// joinFiles orders the files of one name. A missing file ends a log, because nothing is known of its time.
func joinFiles(files []member, isJournal bool) (logs []Log) {
	slices.SortStableFunc(files, func(a, b member) int {
		return cmp.Or(a.compare(b.rotation), cmp.Compare(len(a.Name), len(b.Name)))
	})
	files = slices.CompactFunc(files, func(a, b member) bool { return a.compare(b.rotation) == 0 }) // gunzip --keep

	for i, f := range files {
		if i == 0 || !f.continues(files[i-1].rotation) {
			logs = append(logs, Log{IsJournal: isJournal})
		}
		if log := &logs[len(logs)-1]; f.identity.size > 0 {
			log.Parts = append(log.Parts, f.Part)
		}
	}
	return slices.DeleteFunc(logs, func(l Log) bool { return len(l.Parts) == 0 })
}
