package state

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
)

// place returns the path of the data directory as far as it is known.
func (m *Model) place() string { return path.Clean(path.Join(m.Node.Path, m.Data)) }

// HoldsNoData reports whether a start on an empty directory has ended before it created InnoDB's files.
func (m *Model) HoldsNoData() bool {
	return m.HoldsNoTables() && m.UUID.IsZero()
}

// HoldsNoTables reports whether the directory has at most Galera's own files, as after an SST that failed early.
func (m *Model) HoldsNoTables() bool {
	return m.Engine != nil && m.Engine.Missing && !m.HasUserTables()
}

// Aside returns the path on the host of a data directory that lies beside the place
// where the server looks for it, "" if this one lies there, nothing tells, or the steps of a recovery renamed it.
func (m *Model) Aside() string {
	home := m.Layout.HostData()
	dir, name := path.Split(m.place())
	moved := name != path.Base(home) && ondisk.AsideName.MatchString(name)
	if !moved || m.Node.Observed.Leftovers.HasData() || !strings.HasSuffix(path.Join("/", dir), path.Dir(home)) || !m.Host().ServerPaths() {
		return ""
	}
	return path.Join(path.Dir(home), name)
}

// Besides returns the other directories of the same host of which its server can
// have one only.
func (g *Roster) Besides(m *Model) []*Model {
	var out []*Model
	for _, o := range g.Nodes {
		neighbours := o != m && path.Dir(o.place()) == path.Dir(m.place())
		if neighbours && (o.Aside() != "" || m.Aside() != "") {
			out = append(out, o)
		}
	}
	return out
}
