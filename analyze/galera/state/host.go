package state

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

func (m *Model) Host() *recovery.Host {
	kind := recovery.ParseHostOptions(m.Node.Host).Kind
	if strings.HasPrefix(m.RunBy, string(kind)) { // none was named, or the files are more exact: kolla-podman
		kind = recovery.Kind(m.RunBy)
	}
	if start := m.Node.Observed.Start; kind == "" && start != nil && start.Volume != "" {
		kind = recovery.Docker
		if start.Unit != "" {
			kind = recovery.Podman
		}
	}
	h := recovery.NewHost(m.Name(), m.Node.Product, m.Node.Path, recovery.WithKind(m.Node.Host, kind), m.Node.Identity.Address)
	h.Object = cmp.Or(h.Object, m.Resource)
	if path.IsAbs(m.Resource) && string(kind) == m.RunBy {
		h.SetBindMount(m.Resource)
	}
	m.placeContainer(h)
	if dir := m.Layout.Server.DataDir.V; dir != "" {
		h.SetData(dir)
	} else if dir := m.Node.Observed.HostPath; dir != "" && h.IsPackaged() && !ondisk.AsideName.MatchString(path.Base(dir)) {
		h.SetData(dir)
	} else if h.IsPackaged() && m.usesNewDefaultDirectory() {
		h.SetData(serverstart.MariaDBDataDir)
	}
	if h.IsPackaged() || h.Kind.HasAgent() {
		h.SetServerArguments(m.Layout.Arguments)
	}
	if !h.ServerPaths() && h.Mounted() && m.Data != "." && !strings.HasPrefix(m.Data, "var/lib/") {
		h.Data = path.Join(h.Data, m.Data) // the volume has other things too
	}
	if m.OwnDisk && h.ServerPaths() {
		h.Mount = path.Clean(h.Data)
	}
	h.SetLeftovers(m.Node.Observed.Leftovers)
	h.Below, h.Labels = m.Data, m.Labels
	if m.Node.Product == ondisk.MariaDB { // no donor sends it, and rsync does not delete it
		h.Spared = "lost+found"
	}
	if m.debianUnit() {
		h.Service.Unit = "mysql"
	}
	if debian, known := m.onDebian(); m.isPercona5() && (debian || !known) {
		h.Service.UseInitScript(known)
	}
	if m.OldNames() {
		h.Service.Client = "mysql"
	}
	if m.Layout.Instance != "" && h.IsPackaged() {
		h.Service.UseInstance(m.Layout.Instance, m.Layout.Socket)
	}
	return h
}

// Instance returns the unit such as mariadb@a that runs the server, or else those that may.
func (m *Model) Instance() (unit string, possible []string) {
	if !m.Host().IsPackaged() {
		return "", nil
	}
	return m.Layout.Instance, m.Layout.PossibleInstances
}

// usesNewDefaultDirectory also goes by the path of the copy, which is all that a bare directory or an older bundle has.
func (m *Model) usesNewDefaultDirectory() bool {
	copied := analyze.OriginalPath(path.Join("/", strings.ReplaceAll(m.Node.Path, `\`, "/"), m.Data))
	return m.Layout.HostData() == serverstart.MariaDBDataDir || strings.HasSuffix(copied, serverstart.MariaDBDataDir)
}

// isPercona5 reports whether the server is Percona XtraDB Cluster 5.x, whose tables have .frm files.
func (m *Model) isPercona5() bool {
	if m.Node.Product != ondisk.Percona || m.Engine == nil || m.Has(m.Layout.DataFile("mysql.ibd")) {
		return false
	}
	return ondisk.ReleaseOf(m.version())[0] == 5 || m.Has(m.Layout.DataFile("mysql/user.frm")) || m.Has(m.Layout.DataFile("mysql/user.MYD"))
}

// onDebian reports whether the server is from a package for Debian or Ubuntu, and whether the files tell.
func (m *Model) onDebian() (debian, known bool) {
	below := func(prefix string) bool {
		return slices.ContainsFunc(m.Layout.Options, func(file string) bool { return strings.Contains("/"+file, prefix) })
	}
	debian = below("/etc/mysql/")
	return debian, debian || below("/etc/my.cnf")
}

// OldNames reports whether the server is a MariaDB whose programs may only have the
// names of MySQL: mariadb, mariadb-dump and mariadbd came with 10.4.6 and 10.5.
func (m *Model) OldNames() bool {
	if m.Engine == nil || m.Node.Product != ondisk.MariaDB {
		return false
	}
	r := ondisk.ReleaseOf(m.version())
	return r != [2]int{} && slices.Compare(r[:], []int{10, 5}) < 0
}

// A Part is one directory of a node: in the tree that was given, and on its
// host.
type Part struct{ Below, Live string }

// Parts are the data directory and those that options put elsewhere.
func (m *Model) Parts(h *recovery.Host) []Part {
	l := &m.Layout
	out := []Part{{m.Data, h.Data}}
	for _, dir := range []string{l.States, path.Dir(l.Cache), l.System, l.Redo, l.Undo, l.Binlog} {
		outside := m.Data != "." && !strings.HasPrefix(dir, m.Data+"/") || l.Live[dir] != "" && !l.Inside(l.Live[dir])
		if dir != m.Data && outside && !slices.ContainsFunc(out, func(p Part) bool { return p.Below == dir }) {
			out = append(out, Part{dir, cmp.Or(l.Live[dir], "/"+dir)})
		}
	}
	return out
}

// On returns where a file of the node lies on its host.
func (m *Model) On(h *recovery.Host, file string) string {
	for _, p := range slices.Backward(m.Parts(h)) {
		if p.Below == "." {
			return path.Join(p.Live, file)
		}
		if rest, ok := strings.CutPrefix(file, p.Below+"/"); ok {
			return path.Join(p.Live, rest)
		}
	}
	return "/" + file
}

// A home is a directory of the host that a server of the node writes to.
type home struct {
	Live    string
	Options []string // by which a server is told of it
	Linked  bool     // links in the data directory lead there; other tables name it by its whole path
}

// Homes returns the data directory and all others, each once.
func (m *Model) Homes(h *recovery.Host) []home {
	out := []home{{Live: h.Data, Options: []string{"datadir"}}}
	options := map[ondisk.Holding]string{ondisk.SystemTablespace: "innodb-data-home-dir", ondisk.RedoLog: "innodb-log-group-home-dir", ondisk.UndoLogs: "innodb-undo-directory", ondisk.DoubleWrite: "innodb-doublewrite-dir", ondisk.AriaLog: "aria-log-dir-path"}
	for _, p := range m.Layout.Places {
		dir := p.Path
		if p.Link != "" && p.Holds != ondisk.OneDatabase && path.Base(p.Link) != "#innodb_redo" { // of a file
			dir = path.Dir(dir)
		}
		i := slices.IndexFunc(out, func(h home) bool { return h.Live == dir })
		if i < 0 {
			i, out = len(out), append(out, home{Live: dir})
		}
		if option := options[p.Holds]; p.Link == "" && option != "" {
			out[i].Options = append(out[i].Options, option)
		}
		if p.Link != "" && path.Ext(p.Link) != ".isl" {
			out[i].Linked = true
		}
	}
	return out
}

// RecoveryHost lets package recovery word a query for a node that has no step.
func (m *Model) RecoveryHost() *recovery.Host { return m.Host() }

// NamesDataDirectory reports whether the options of the server have the path of its data.
func (m *Model) NamesDataDirectory() bool { return m.Layout.Server.DataDir.V != "" }

// HasNeverReplicated reports whether the directory has no trace of a cluster, like the one that a package installs.
func (m *Model) HasNeverReplicated() bool {
	isReadable := m.Engine != nil && m.Engine.Refusal == "" // damage could hide a position
	return isReadable && m.State == nil && m.Cache == nil && m.UUID.IsZero()
}
