package hostlayout

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// A Server is one raft directory with the other copies of it that its host keeps.
type Server struct {
	Found
	Siblings []string // relative to Root
}

// Servers groups the results of Detect by the directory that the application opens. A server's own Raft is that
// directory, unless it was renamed and nothing has taken its place.
func Servers(fsys fs.FS, found []Found) []Server {
	var destinations []string
	groups := map[string][]Found{}
	for _, f := range found {
		to := destination(fsys, f, found)
		if groups[to] == nil {
			destinations = append(destinations, to)
		}
		groups[to] = append(groups[to], f)
	}
	var servers []Server
	for _, to := range destinations {
		group := groups[to]
		own := group[max(0, slices.IndexFunc(group, func(f Found) bool { return f.Path() == to }))]
		root := path.Join(commonParent(own.Root, to)...)
		for _, f := range group {
			root = path.Join(commonParent(root, f.Path())...)
		}
		below := func(f Found) string { return path.Join(".", strings.TrimPrefix(f.Path(), root)) }
		s := Server{Found: own}
		s.Root = path.Clean(root)
		s.Raft = below(own)
		for _, f := range group {
			if f != own {
				s.Siblings = append(s.Siblings, below(f))
			}
		}
		servers = append(servers, s)
	}
	return servers
}

// destination returns the path that the application opens on the host of f. A similar name alone proves nothing:
// people also collect the directories of several members under such names.
func destination(fsys fs.FS, f Found, all []Found) string {
	dir := path.Dir(f.Path())
	isDaemon := f.Product == Incus || f.Product == LXD
	switch {
	case leftoverDestination(f) != "":
		return leftoverDestination(f)
	case isDaemon && strings.Contains(path.Base(dir), "database") && isDaemonHome(fsys, path.Dir(dir)):
		return path.Join(path.Dir(dir), "database/global")
	case isDaemon && f.Stale:
		return path.Join(dir, "global")
	case f.Product == MicroK8s && f.Stale:
		for _, live := range all {
			isBeside := live.Path() == path.Join(dir, "backend")
			isSameSnap := snapOf(dir) != "" && snapOf(dir) == snapOf(path.Dir(live.Path()))
			if !live.Stale && (isBeside || isSameSnap) {
				return live.Path()
			}
		}
	}
	return f.Path()
}

func isDaemonHome(fsys fs.FS, dir string) bool {
	_, err := fs.Stat(fsys, path.Join(dir, "server.crt"))
	return err == nil || slices.ContainsFunc([]string{"/lib/incus", "/lib/lxd", "/common/lxd"}, func(home string) bool { return strings.HasSuffix("/"+dir, home) })
}

// snapOf returns the directory with the revisions of MicroK8s above REVISION/var/kubernetes, "" for another path.
func snapOf(dir string) string {
	if revision, ok := strings.CutSuffix(dir, path.Dir(backend)); ok && isRevision(path.Base(revision)) {
		return path.Dir(revision)
	}
	return ""
}
