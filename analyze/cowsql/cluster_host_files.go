package cowsql

import (
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// hostFiles returns the files of the application that belong into a copy:
// everything small that is neither raft data, nor a private key, a socket, a
// lock, a pid file, a patch that waits, or an archive.
func (m *member) hostFiles() []string {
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
		out = append(out, localDB(l.LocalDB)...)
	}
	out = append(out, lists.Where([]string{m.path("failure-domain"), m.path("tuning.yaml")}, m.has)...)
	slices.Sort(out)
	return slices.DeleteFunc(slices.Compact(out), func(file string) bool { return file == "" })
}

// localDB are the files of the daemon's own database. A journal that a crash left
// belongs to it: SQLite takes the cut transaction back when it opens the two.
func localDB(db *hostlayout.LocalDB) []string {
	out := []string{db.File}
	if db.WAL {
		out = append(out, db.File+"-wal")
	}
	if db.Journal {
		out = append(out, db.File+"-journal")
	}
	return out
}

// has reports whether the host has a file or directory of that name.
func (m *member) has(file string) bool {
	_, err := fs.Stat(m.FS, file)
	return err == nil
}

// identityFiles are the files that say which member the directory is of.
func (m *member) identityFiles() []string {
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
