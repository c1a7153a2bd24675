package galera

import (
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// IsUnused reports whether a data directory of a host is as a MariaDB package installs it: without a table of an application,
// state files, binary logs, or options for a cluster.
func (System) IsUnused(host fs.FS, data string) bool {
	l := analyze.List(host, data)
	if !l.File("aria_log_control") || !l.Dir("mysql") || l.File("grastate.dat", "gvwstate.dat", "galera.cache", "master.info") {
		return false
	}
	for _, e := range l {
		switch name := e.Name(); {
		case e.Type().IsRegular() && path.Ext(name) != ".index", isSystemDatabase(name), path.Ext(name) == ".sock":
		case name != "test":
			return false
		default:
			files, err := fs.ReadDir(host, path.Join(data, name))
			if err != nil || slices.ContainsFunc(files, func(f fs.DirEntry) bool { return f.Name() != "db.opt" }) {
				return false
			}
		}
	}
	return !readLayout(host, data, mariaDB).Server.ClusterAddress.Set
}
