package galera

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// place returns the path of the data directory as far as it is known.
func (m *model) place() string { return path.Clean(path.Join(m.Node.Path, m.Data)) }

// HoldsNoData reports whether a start on an empty directory has ended before it created InnoDB's files.
func (m *model) HoldsNoData() bool {
	return m.HoldsNoTables() && m.UUID.IsZero()
}

// HoldsNoTables reports whether the directory has at most Galera's own files, as after an SST that failed early.
func (m *model) HoldsNoTables() bool {
	return m.Engine != nil && m.Engine.Missing && !m.hasUserTables()
}

// aside returns the path on the host of a data directory that lies beside the place
// where the server looks for it, "" if this one lies there, nothing tells, or the steps of a recovery renamed it.
func (m *model) aside() string {
	home := m.Layout.HostData()
	dir, name := path.Split(m.place())
	moved := name != path.Base(home) && ondisk.AsideName.MatchString(name)
	if !moved || m.Node.Observed.Leftovers.HasData() || !strings.HasSuffix(path.Join("/", dir), path.Dir(home)) || !m.host().ServerPaths() {
		return ""
	}
	return path.Join(path.Dir(home), name)
}
