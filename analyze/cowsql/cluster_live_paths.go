package cowsql

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// host is where the member runs.
func (m *member) host() *recovery.Host {
	dir := m.Node.Path
	if m.Layout.Home == m.Data && m.Data != "." { // it was renamed
		dir = path.Join(dir, m.home())
	}
	h := recovery.NewHost(m.name(), m.Layout.Product, dir, m.Node.Host, "")
	h.Below, h.Live = m.Data, m.live(h, m.Data)
	return h
}

// home is where the program looks for the raft directory, relative to the node's
// root: people rename it.
func (m *member) home() string {
	switch p := m.Layout.Product; {
	case m.Layout.Stale:
	case p == hostlayout.Incus, p == hostlayout.LXD:
		return path.Join(path.Dir(m.Data), "global")
	case p == hostlayout.MicroK8s && m.Data != ".":
		return path.Join(path.Dir(m.Data), "backend")
	}
	return m.Data
}

// live returns where a file of the evidence, relative to the node's root, lies
// on the host; "" if nothing tells.
func (m *member) live(h *recovery.Host, file string) string {
	if rest, ok := strings.CutPrefix(file+"/", m.Data+"/"); ok && m.Data != "." {
		file = path.Join(m.home(), rest)
	}
	home := m.Layout.Home
	if home == m.Data {
		home = m.home()
	}
	rel, ok := strings.CutPrefix(file+"/", home+"/")
	rel = strings.TrimSuffix(rel, "/")
	switch {
	case home == ".":
		rel = file
	case !ok && path.Join("/", home) == h.Data:
		return path.Join("/", file)
	case !ok:
		return ""
	}
	daemon := m.Layout.Product == hostlayout.Incus || m.Layout.Product == hostlayout.LXD
	if daemon && path.Base(path.Dir(m.Data)) != "database" && !strings.HasPrefix(rel, "database") {
		rel = path.Join("database", rel) // the copy begins there
	}
	return path.Join(h.Data, rel)
}
