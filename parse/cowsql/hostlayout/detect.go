package hostlayout

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// maxLevels is how deep Detect walks below the root. It equals the limit for paths in
// archives and bundles.
const maxLevels = 128

// A Found is one raft directory and the application it belongs to.
type Found struct {
	Root    string // host root: the directory that holds all files of the application, slash separated
	Raft    string // raft directory relative to Root, "." if the same
	Product string // incus, lxd, microcluster, microcloud, microceph, microovn, k8sd, microk8s, k8s-dqlite, juju, go-app or bare
	Library string // cowsql, dqlite, or "" if the files do not tell
	Stale   bool   // a copy that the layout itself marks as old or incomplete: never a second node
	Note    string // why it is a copy, or what is not decidable
	Etcd    bool   // the host has a data directory of etcd too, which holds the state of Kubernetes itself
}

// Path returns the raft directory relative to the tree that was searched.
func (f Found) Path() string { return path.Join(f.Root, f.Raft) }

// A directory is what the walk keeps of one directory: the names that matter
// and the directories in it.
type directory struct {
	path     string
	files    map[string]bool // names that help to tell the application
	dirs     map[string]bool
	links    map[string]bool
	current  string // where the link "current" leads, last element only
	raft     bool   // holds a file of a raft log
	snapshot string // data file of the newest snapshot
	newest   [3]uint64
	yamlOnly bool
	whole    bool // holds what makes segments a log: metadata or a snapshot
	begins   bool // holds index 1, which makes them one too where no log lies around them
}

// A walk is one pass over a tree.
type walk struct {
	fsys  fs.FS
	dirs  map[string]*directory
	order []*directory // raft directories in the order of their paths
	errs  []error
}

// Detect returns the raft directories in fsys with their host layouts, sorted
// by path. Every directory is listed once and no file is opened but the first
// bytes of the newest snapshot, and small YAML files where nothing else shows
// what a directory is. Links are not followed.
//
// The error joins what could not be read; the rest is returned with it.
func Detect(fsys fs.FS) ([]Found, error) {
	w := &walk{fsys: fsys, dirs: map[string]*directory{}}
	w.visit(".", 0)
	w.addEmptied()
	w.addLinked()
	slices.SortFunc(w.order, func(a, b *directory) int { return cmp.Compare(a.path, b.path) })
	var out []Found
	var moved []string
	for _, d := range w.order {
		// People move single segments out of the way. A spare has no more than open
		// segments either, and the record of who it is.
		whole := d.whole || d.begins && (d.path == "." || !slices.Contains(w.order, w.dirs[path.Dir(d.path)]))
		parent := w.dirs[path.Dir(d.path)]
		isOfDaemon := path.Base(d.path) == "global" && parent != nil && parent.files["local.db"] && len(parent.dirs) == 1
		hasIdentity := d.files["info.yaml"] || isOfDaemon
		if w.isTargetList(d) {
			continue
		}
		if d.raft && !whole && !d.yamlOnly && !hasIdentity {
			moved = append(moved, d.path)
		} else {
			out = append(out, w.classify(d))
		}
	}
	if len(out) == 0 { // nobody else can own them
		for _, p := range moved {
			out = append(out, w.classify(w.dirs[p]))
		}
		moved = nil
	}
	out = w.dropLeftovers(w.takeRenamed(out))
	for _, p := range moved {
		reach(out, p)
	}
	w.markCopies(out)
	return out, errors.Join(w.errs...)
}

// isTargetList reports whether a directory only has a cluster.yaml, and nodes below it. That file has the members that an operator
// wants (cowsql/go-cowsql docs/restore-db.md A.3), and is of no node.
func (w *walk) isTargetList(d *directory) bool {
	isBelow := func(other *directory) bool {
		return other.raft && (d.path == "." || strings.HasPrefix(other.path, d.path+"/"))
	}
	return d.yamlOnly && !d.has("info.yaml", "list.out") && slices.ContainsFunc(w.order, isBelow)
}

func (w *walk) visit(dir string, level int) {
	entries, err := fs.ReadDir(w.fsys, dir)
	if err != nil {
		w.errs = append(w.errs, err)
	}
	d := &directory{path: dir, files: map[string]bool{}, dirs: map[string]bool{}, links: map[string]bool{}}
	w.dirs[dir] = d
	for _, e := range entries {
		w.entry(d, e)
	}
	if w.isRaft(d) {
		w.order = append(w.order, d)
	}
	names := make([]string, 0, len(d.dirs))
	for name := range d.dirs {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range names {
		sub := path.Join(dir, name)
		if level < maxLevels {
			w.visit(sub, level+1)
		}
	}
}

func (w *walk) entry(d *directory, e fs.DirEntry) {
	name := e.Name()
	switch {
	case e.IsDir():
		d.dirs[name] = true
		return
	case e.Type()&fs.ModeSymlink != 0:
		d.links[name] = true
		if name == "current" {
			if target, err := fs.ReadLink(w.fsys, path.Join(d.path, name)); err == nil {
				d.current = path.Base(target)
			}
		}
		return
	case !e.Type().IsRegular():
		if tellsApplication(name) { // sockets
			d.files[name] = true
		}
		return
	}
	n := cowsql.ParseName(name)
	switch n.Kind {
	case cowsql.KindMetadata, cowsql.KindSnapshotMeta:
		d.whole = true
	case cowsql.KindSnapshotData:
		if key := [3]uint64{n.Term, n.Index, n.Timestamp}; d.snapshot == "" || slices.Compare(key[:], d.newest[:]) > 0 {
			d.snapshot, d.newest = name, key
		}
	case cowsql.KindClosed:
		if n.Short { // no proof: 2026-01 looks the same
			return
		}
		d.begins = d.begins || n.First == 1
	case cowsql.KindOpen:
	default:
		if tellsApplication(name) {
			d.files[name] = true
		}
		return
	}
	d.raft = true
}

// isRaft decides whether a directory is a raft directory. The YAML files of
// the Go applications have common names, so without a raft file beside them
// their content has to be right.
func (w *walk) isRaft(d *directory) bool {
	if d.raft {
		return true
	}
	if d.files["info.yaml"] {
		data, _ := readFile(w.fsys, path.Join(d.path, "info.yaml"), maxYAML)
		n, _ := ParseInfo("", data)
		d.yamlOnly = n.ID.Set && n.Address.Set
	}
	if d.files["cluster.yaml"] && !d.yamlOnly {
		data, _ := readFile(w.fsys, path.Join(d.path, "cluster.yaml"), maxYAML)
		nodes, _ := ParseCluster("", data)
		d.yamlOnly = len(nodes) > 0 && nodes[0].ID.Set && nodes[0].Address.Set
	}
	return d.yamlOnly
}

// compressed reports whether the newest snapshot is an LZ4 frame.
func (w *walk) compressed(d *directory) bool {
	if d.snapshot == "" {
		return false
	}
	f, err := w.fsys.Open(path.Join(d.path, d.snapshot))
	if err != nil {
		return false
	}
	defer f.Close()
	var magic [4]byte
	_, err = io.ReadFull(f, magic[:])
	return err == nil && magic == [4]byte{0x04, 0x22, 0x4d, 0x18}
}

// readFile reads a regular file up to one byte more than limit, so that the
// parsers see when it is larger.
func readFile(fsys fs.FS, name string, limit int64) ([]byte, error) {
	f, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil {
		return nil, err
	} else if !info.Mode().IsRegular() {
		return nil, &fs.PathError{Op: "read", Path: name, Err: errors.New("not a regular file")}
	}
	return io.ReadAll(io.LimitReader(f, limit+1))
}
