package galera

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// place returns the path of the data directory as far as it is known.
func (m *model) place() string { return path.Clean(path.Join(m.Node.Path, m.Data)) }

// aside returns the path on the host of a data directory that lies beside the place
// where the server looks for it, "" if this one lies there or nothing tells.
func (m *model) aside() string {
	home := m.Layout.HostData()
	dir, name := path.Split(m.place())
	moved := name != path.Base(home) && ondisk.AsideName.MatchString(name)
	if !moved || !strings.HasSuffix(path.Join("/", dir), path.Dir(home)) || !m.host().ServerPaths() {
		return ""
	}
	return path.Join(path.Dir(home), name)
}
