package hostlayout

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// markCopies marks the directories that are old copies of others in the same
// tree: X.bak beside X, and revisions of a snap that are not the current one.
func (w *walk) markCopies(found []Found) {
	byPath := map[string]int{}
	for i, f := range found {
		byPath[f.Path()] = i
	}
	for i := range found {
		f := &found[i]
		p := f.Path()
		name := strings.TrimSuffix(path.Base(p), ".bak")
		if strings.Contains(name, "global") && (f.Product == Incus || f.Product == LXD) {
			name = "global"
		} else if strings.Contains(name, "backend") && f.Product == MicroK8s {
			name = "backend"
		}
		if _, ok := byPath[path.Join(path.Dir(p), name)]; ok && name != path.Base(p) && !f.Stale {
			f.stale("copy of " + name + " beside it")
		}
		for up := path.Dir(p); up != "." && p != "."; up = path.Dir(up) {
			if _, ok := byPath[up]; ok {
				f.note("lies inside the raft directory " + up)
				break
			}
		}
	}
	w.markRevisions(found)
}

// takeRenamed takes the only renamed raft directory of an Incus or LXD member for
// its own where the one that the daemon looks for is empty or gone.
func (w *walk) takeRenamed(found []Found) []Found {
	const note = "the daemon looks for it under the name global"
	taken := map[string]bool{}
	for i, f := range found {
		if w.dirs[f.Path()].raft || path.Base(f.Path()) != "global" {
			continue
		}
		renamed := slices.DeleteFunc(slices.Clone(found), func(o Found) bool { return o.Root != f.Root || o.Path() == f.Path() })
		if len(renamed) == 1 {
			found[i] = renamed[0]
			found[i].Stale, found[i].Note = false, note
			taken[renamed[0].Path()] = true
		}
	}
	return slices.DeleteFunc(found, func(f Found) bool { return taken[f.Path()] && f.Note != note })
}

// reach widens the root of the host that segments were moved away from, so that
// it holds them too: of the hosts that share most of the path with dir. If
// there are several of them nobody can tell.
func reach(found []Found, dir string) {
	best, shared, ties := -1, -1, 0
	for i, f := range found {
		n := len(commonParent(f.Root, dir))
		switch {
		case f.Stale:
		case n > shared:
			best, shared, ties = i, n, 0
		case n == shared:
			ties++
		}
	}
	if best < 0 || ties > 0 {
		return
	}
	f := &found[best]
	parent := path.Join(append([]string{"."}, commonParent(f.Root, dir)...)...)
	p := f.Path()
	f.Root, f.Raft = parent, p
	if parent != "." {
		f.Raft = strings.TrimPrefix(p, parent+"/")
	}
	if f.Raft == parent {
		f.Raft = "."
	}
}

// commonParent returns the elements that two paths begin with.
func commonParent(a, b string) []string {
	if a == "." || b == "." {
		return nil
	}
	x, y := strings.Split(a, "/"), strings.Split(b, "/")
	n := 0
	for n < len(x) && n < len(y) && x[n] == y[n] {
		n++
	}
	return x[:n]
}

// addEmptied adds the raft directories that Incus and LXD members have lost:
// local.db still names all members.
func (w *walk) addEmptied() {
	for p, d := range w.dirs {
		global := path.Join(p, "global")
		if !d.files["local.db"] || slices.ContainsFunc(w.order, func(o *directory) bool { return o.path == global }) {
			continue
		}
		if w.dirs[global] == nil {
			w.dirs[global] = &directory{path: global}
		}
		w.order = append(w.order, w.dirs[global])
	}
}

// addLinked adds the raft directories that were moved to another disk, with a link
// in their place that leads out of the tree. The program beside the link tells what
// it leads to.
func (w *walk) addLinked() {
	for p, d := range w.dirs {
		for name := range d.links {
			link := path.Join(p, name)
			if w.dirs[link] != nil || !d.keepsDatabaseAt(name) {
				continue
			}
			if _, err := fs.ReadDir(w.fsys, link); err == nil {
				continue // it stays in the tree
			}
			w.dirs[link] = &directory{path: link}
			w.order = append(w.order, w.dirs[link])
		}
	}
}

// keepsDatabaseAt reports whether a program that runs from the directory has its
// raft directory under that name in it.
func (d *directory) keepsDatabaseAt(name string) bool {
	switch name {
	case "database":
		return d.dirs["truststore"] || d.files["daemon.yaml"]
	case "backend":
		return path.Base(d.path) == "kubernetes"
	case "dqlite":
		return d.dirs["agents"]
	}
	return name == K8sDqlite || name == stateDqlite
}

func (f *Found) note(text string) {
	if f.Note != "" {
		text = f.Note + "; " + text
	}
	f.Note = text
}

func (f *Found) stale(text string) {
	f.Stale = true
	f.note(text)
}

// backend is where MicroK8s keeps its database below a revision.
const backend = "/var/kubernetes/backend"

// markRevisions keeps one revision of every MicroK8s: the one that the link
// "current" leads to, else the directory of that name, else the highest.
func (w *walk) markRevisions(found []Found) {
	snaps := map[string][]int{} // directory that holds the revisions
	for i, f := range found {
		if rev, ok := strings.CutSuffix(f.Path(), backend); ok && f.Product == MicroK8s && isRevision(path.Base(rev)) {
			snaps[path.Dir(rev)] = append(snaps[path.Dir(rev)], i)
		}
	}
	revision := func(i int) string { return path.Base(strings.TrimSuffix(found[i].Path(), backend)) }
	for snap, list := range snaps {
		if len(list) < 2 {
			continue
		}
		live := slices.MaxFunc(list, func(a, b int) int {
			return cmp.Compare(revisionNumber(revision(a)), revisionNumber(revision(b)))
		})
		how := "the highest revision, as the link current is missing"
		link := ""
		if d := w.dirs[snap]; d != nil {
			link = d.current
		}
		for _, i := range list {
			if r := revision(i); r == "current" || r == link {
				live, how = i, "the current revision"
			}
		}
		for _, i := range list {
			if i != live {
				found[i].stale(fmt.Sprintf("revision %s of the snap; %s is %s", revision(i), revision(live), how))
			}
		}
	}
}

// isRevision recognises the directory names of snapd: 7661, x1, current.
func isRevision(name string) bool {
	return name == "current" || parse.Digits(strings.TrimPrefix(name, "x")) && len(name) <= 9
}

// revisionNumber orders revisions; local ones (x1) come after those of the
// store, as nothing but the link tells.
func revisionNumber(name string) int {
	local := strings.HasPrefix(name, "x")
	n, _ := strconv.Atoi(strings.TrimPrefix(name, "x")) // isRevision has seen the digits
	if local {
		n += 1 << 30
	}
	return n
}
