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
	h.SetLeftovers(m.leftoverDirectories())
	h.Below = m.home()
	h.Live = m.live(h, m.Data)
	return h
}

// live returns where a file of the evidence, relative to the node's root, lies
// on the host; "" if nothing tells.
func (m *member) live(h *recovery.Host, file string) string {
	file = m.relocated(file, m.home())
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
	if daemon && path.Base(path.Dir(m.home())) != "database" && !strings.HasPrefix(rel, "database") {
		rel = path.Join("database", rel) // the copy begins there
	}
	return path.Join(h.Data, rel)
}
