package serverstart

import (
	"cmp"
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// fragmentDirs have option files that count if the file that includes them was not copied. The volume of a pod of
// mariadb-operator has "galera".
var fragmentDirs = []string{
	"galera", "conf.d", "mariadb.conf.d", "mysql.conf.d", "percona-xtradb-cluster.conf.d",
	"etc/mysql/conf.d", "etc/mysql/mariadb.conf.d", "etc/mysql/mysql.conf.d", "etc/mysql/percona-xtradb-cluster.conf.d",
	"etc/my.cnf.d", "etc/percona-xtradb-cluster.conf.d",
}

func (s *Start) readOptionFiles(host fs.FS, search Search) {
	if s.readFirst(host, search.OptionFile) {
		s.IsComplete = len(s.Skipped) == 0
		return
	}

	usual, named := s.Command.OptionFiles()
	for _, file := range usual {
		s.readFirst(host, s.namesOf(host, file)...)
	}
	hasAll := len(usual) == 0 || len(s.Files) > 0 || s.readPartialCopy(host, search.Data)

	if named != "" {
		hasAll = s.readFirst(host, s.namesOf(host, named)...) && hasAll
		_, links := followLinks(host, named)
		s.Command.Sources = append(s.Command.Sources, links...)
	}
	s.IsComplete = hasAll && len(s.Skipped) == 0
}

// namesOf returns the names that an option file can have in the tree.
//
// On Debian and Ubuntu, /etc/mysql/my.cnf is a link through /etc/alternatives to the file of the installed server
// (percona/percona-xtradb-cluster build-ps/debian/percona-xtradb-cluster-server.postinst). A copy of /etc/mysql lacks
// the second link, so the product decides.
func (s *Start) namesOf(host fs.FS, file string) []string {
	names := []string{FollowLinks(host, file)}
	if file != debianOptionFile {
		return names
	}
	if s.flavor == optionfile.MySQL {
		names = append(names, "etc/mysql/mysql.cnf", "etc/mysql/percona-xtradb-cluster.cnf")
	}
	return append(names, "etc/mysql/mariadb.cnf")
}

// readPartialCopy reads option files that were copied without their paths. It reports whether it found a main file.
func (s *Start) readPartialCopy(host fs.FS, data string) bool {
	if s.readFirst(host, "etc/my.cnf.d/server.cnf", "my.cnf", "server.cnf", "mysqld.cnf", "mysql/my.cnf", path.Join(data, "my.cnf")) {
		return true
	}

	for _, dir := range fragmentDirs {
		entries, _ := fs.ReadDir(host, dir) // most do not exist
		for _, e := range entries {
			if path.Ext(e.Name()) == ".cnf" {
				s.readFirst(host, path.Join(dir, e.Name()))
			}
		}
	}
	s.Refused = nil // an included file does not end a start
	return false
}

// readFirst adds the first readable one of some files, with all that it includes.
func (s *Start) readFirst(host fs.FS, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		c, err := optionfile.Read(host, name, optionfile.Below(host, "."))
		if err != nil {
			return false
		}

		s.Files = append(s.Files, c.Files...)
		s.Settings = append(s.Settings, c.Settings...)
		s.Damage = append(s.Damage, c.Damage...)
		s.Skipped = append(s.Skipped, c.Skipped...)
		s.Refused = cmp.Or(s.Refused, c.Refused)
		return true
	})
}
