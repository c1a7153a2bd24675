package ondisk

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// Host is the machine, container or pod that the node comes from.
func (m *Model) Host() *recovery.Host {
	h := recovery.NewHost(m.Name, "wesql", path.Join(m.Node.Path, m.Data), m.Node.Host, m.Own())
	h.Address, _, _ = strings.Cut(m.Own(), ":")
	h.Below = m.Data
	h.Standalone = m.Layout == LayoutPlain
	switch root := m.volume(); {
	case !h.ServerPaths():
		if h.Mounted() {
			h.Data = path.Join(h.Data, m.Data)
		}
	case m.Conf.DataDir.Set && path.IsAbs(m.Conf.DataDir.V):
		h.SetData(m.Conf.DataDir.V)
	case root != "":
		h.SetData(path.Join(root, m.Data))
	case strings.HasPrefix(m.Data, "var/lib/"):
		h.SetData("/" + m.Data)
	}
	h.SetLeftovers(m.Node.Observed.Leftovers)
	switch socket := m.Option("socket"); {
	case !h.IsPackaged():
	case m.isInstalledByGuide():
		StartDirectly(h, m.connection())
	case socket != "":
		h.Service.Client += m.connection()
	}
	return h
}

// Option returns the value of one of the used options, "" if it is not set.
func (m *Model) Option(name string) string {
	s, _ := m.Settings.Last(name)
	return s.Value
}

// isInstalledByGuide reports whether the option file is in the data directory that it names, outside the directories of packages.
// The server reads it there only with --defaults-file.
func (m *Model) isInstalledByGuide() bool {
	dir := m.Conf.DataDir.V
	return m.Layout == LayoutServer && m.ConfFile == m.In("my.cnf") && path.IsAbs(dir) && !strings.HasPrefix(dir, "/var/lib/")
}

// connection returns the options with which a client reaches the server.
func (m *Model) connection() string {
	switch socket, port := m.Option("socket"), m.Option("port"); {
	case path.IsAbs(socket):
		return recovery.Line(" -S %s", socket)
	case port != "":
		return recovery.Line(" -h 127.0.0.1 -P %s", port)
	}
	return ""
}

// StartDirectly makes a host run mysqld without a unit, as the user who types the steps.
func StartDirectly(h *recovery.Host, connection string) {
	h.Service = recovery.Service{
		Client: "mysql -uroot" + connection,
		Start:  recovery.Line("mysqld --defaults-file=%s --daemonize", path.Join(h.Data, "my.cnf")),
		Stop:   "mysqladmin -uroot" + connection + " shutdown || { pidof mysqld; [ $? = 1 ]; }", // only that status means that none runs
	}
}

// logHome is where the log lies on its host.
func (m *Model) logHome(h *recovery.Host) string {
	if !h.ServerPaths() {
		return path.Join(m.root(h), m.LogDir)
	}
	if prefix := m.LinePrefix(); prefix != "./" {
		return path.Clean(prefix)
	}
	return h.Data
}

// root is where the root of the node lies in its volume.
func (m *Model) root(h *recovery.Host) string { return strings.TrimSuffix(h.Data, "/"+m.Data) }

// Place is where a file of the node lies on its host.
func (m *Model) Place(h *recovery.Host, name string) string {
	rel, ok := strings.CutPrefix(name, m.Data+"/")
	switch {
	case path.Dir(name) == m.LogDir:
		return path.Join(m.logHome(h), path.Base(name))
	case ok || m.Data == ".":
		return path.Join(h.Data, rel)
	}
	if !h.ServerPaths() {
		return path.Join(m.root(h), name)
	}
	return "/" + name
}

// Homes are the directories that make up the node, below its root.
func (m *Model) Homes() []string {
	if m.Data == "." || strings.HasPrefix(m.LogDir+"/", m.Data+"/") {
		return []string{m.Data}
	}
	return []string{m.Data, m.LogDir}
}

// Home is where one of them lies on its host.
func (m *Model) Home(h *recovery.Host, dir string) string {
	if dir == m.Data {
		return h.Data
	}
	return m.logHome(h)
}
