package state

import (
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// HostFiles returns the files of the application that belong into a copy:
// everything small that is neither raft data, nor a private key, a socket, a
// lock, a pid file, a patch that waits, or an archive.
func (m *Member) HostFiles() []string {
	l := m.Layout
	var out []string
	for _, n := range []*hostlayout.Node{l.Info, l.ServerInfo, l.Daemon} {
		if n != nil {
			out = append(out, n.At.File)
		}
	}
	for _, list := range []*hostlayout.Members{l.Cluster, l.NodeStore, l.LocalNode} {
		if list != nil {
			out = append(out, list.File)
		}
	}
	for _, n := range l.TrustStore {
		out = append(out, n.At.File)
	}
	for _, c := range l.Certificates {
		out = append(out, c.File)
	}
	if l.LocalDB != nil {
		out = append(out, LocalDB(l.LocalDB)...)
	}
	out = append(out, lists.Where([]string{m.Path("failure-domain"), m.Path("tuning.yaml")}, m.Has)...)
	slices.Sort(out)
	return slices.DeleteFunc(slices.Compact(out), func(file string) bool { return file == "" })
}

// LocalDB are the files of the daemon's own database. A journal that a crash left
// belongs to it: SQLite takes the cut transaction back when it opens the two.
func LocalDB(db *hostlayout.LocalDB) []string {
	out := []string{db.File}
	if db.WAL {
		out = append(out, db.File+"-wal")
	}
	if db.Journal {
		out = append(out, db.File+"-journal")
	}
	return out
}

// Has reports whether the host has a file or directory of that name.
func (m *Member) Has(file string) bool {
	_, err := fs.Stat(m.FS, file)
	return err == nil
}

// IdentityFiles are the files that say which member the directory is of.
func (m *Member) IdentityFiles() []string {
	var out []string
	if m.Layout.Info != nil {
		out = append(out, m.Layout.Info.At.File)
	}
	if m.Layout.NodeID.At.File != "" {
		out = append(out, m.Layout.NodeID.At.File)
	}
	if m.Layout.ServerInfo != nil {
		out = append(out, m.Layout.ServerInfo.At.File)
	}
	return out
}

func (m *Member) IsDaemon() bool {
	return m.Layout.Product == hostlayout.Incus || m.Layout.Product == hostlayout.LXD
}

// HasDaemonDirectory reports whether the copy is of more than the Raft directory, so that local.db belongs in it.
func (m *Member) HasDaemonDirectory() bool {
	return path.Base(path.Dir(m.Data)) == "database" && m.Has(path.Join(path.Dir(path.Dir(m.Data)), "server.crt"))
}

// RestoreCaveats names the files without which a restored member of Incus or LXD does not become ready.
// Copies for an analysis often omit the keys on purpose, so that is no finding.
func (g *Register) RestoreCaveats(m *Member) []string {
	if !m.IsDaemon() || m.Layout.Stale || g.Reference == nil || len(g.Reference.Servers) < 2 {
		return nil
	}
	missing := lists.Where([]string{"cluster.key", "server.key"}, func(name string) bool {
		return !slices.ContainsFunc(m.Layout.Keys, func(key string) bool { return path.Base(key) == name })
	})
	if m.Layout.LocalDB == nil {
		missing = append(missing, "database/local.db")
	}
	if len(missing) == 0 {
		return nil
	}
	return []string{"the copy lacks " + prose.Join(missing) + "; a daemon that is restored without " + prose.Verb(len(missing), "it", "them") + " does not become ready"}
}
