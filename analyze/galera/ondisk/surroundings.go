package ondisk

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// surroundings reads what the copy tells about the host beside its database:
// who runs the server, and whether the data directory is a file system.
func (m *Reader) surroundings() {
	kind, object := recovery.Recognise(m.FS, m.Data)
	m.RunBy, m.Resource = string(kind), object
	m.Labels = m.Has("etc/selinux/config") // on hosts of Red Hat's family
	m.OwnDisk = m.Dirs[path.Join(m.Data, "lost+found")] || m.inFstab()
}

// inFstab reports whether the data directory is a mount point in the list of the
// host's file systems.
func (m *Reader) inFstab() bool {
	buf, _, err := readSmall(m.FS, "etc/fstab")
	if err != nil {
		return false
	}
	dir := "/" + m.Data
	if named := m.Layout.Server.DataDir.V; named != "" {
		dir = path.Clean(named)
	}
	for line := range strings.Lines(string(buf)) {
		if fields := strings.Fields(line); len(fields) > 1 && !strings.HasPrefix(line, "#") && path.Clean(fields[1]) == dir {
			return true
		}
	}
	return false
}
