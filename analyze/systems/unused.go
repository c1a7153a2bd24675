package systems

import (
	"io/fs"

	"github.com/lastwrite/lastwrite/analyze/galera"
)

// IsUnused reports whether a data directory of a host belongs to a server that was only installed, as MariaDB often is for its client.
func IsUnused(host fs.FS, data string) bool { return galera.System{}.IsUnused(host, data) }
