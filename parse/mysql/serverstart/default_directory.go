package serverstart

import (
	"io/fs"
	"regexp"

	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// The data directories that packages have built in. Debian and Ubuntu use the second since MariaDB 1:11.8.6-5
// (MariaDB/server pull request 5059), so no option names it there.
const (
	DefaultDataDir = "/var/lib/mysql"
	MariaDBDataDir = "/var/lib/mariadb"
)

// DefaultDataDirs lists both.
func DefaultDataDirs() []string { return []string{DefaultDataDir, MariaDBDataDir} }

// builtInDataDir matches the line that the build fills with the server's default (seen in Debian's 10.11 and 11.8).
var builtInDataDir = regexp.MustCompile(`(?m)^\s*DATADIR=(/var/lib/(?:mysql|mariadb))/?$`)

// defaultDataDir returns the directory that the server of a host uses if no option names one.
func defaultDataDir(host fs.FS, search Search) string {
	if search.Flavor == optionfile.MySQL || search.InContainer {
		return DefaultDataDir
	}

	// The installed package decides: its directory may just have been emptied, beside a leftover with data.
	script, _ := readText(host, "usr/bin/mariadbd-safe", maxUnitFile)
	if m := builtInDataDir.FindStringSubmatch(script); m != nil && (m[1] == MariaDBDataDir || signsOfUse(host, m[1]) > 0) {
		return m[1]
	}

	// Copies rarely have programs. Of two equal candidates, the one with the older name is taken for the leftover.
	isOneDirectory := FollowLinks(host, DefaultDataDir) == FollowLinks(host, MariaDBDataDir)
	if signs := signsOfUse(host, MariaDBDataDir); !isOneDirectory && signs > 0 && signs >= signsOfUse(host, DefaultDataDir) {
		return MariaDBDataDir
	}
	return DefaultDataDir
}

// signsOfUse ranks a directory as missing (0), present, with a database, or used by a cluster or a recovery.
func signsOfUse(host fs.FS, dir string) int {
	_, err := fs.Lstat(host, dir[1:]) // a link dangles while its volume is not mounted
	switch {
	case exists(host, dir+"/grastate.dat"), exists(host, dir+".before-recovery"):
		return 3
	case exists(host, dir+"/ibdata1"), exists(host, dir+"/mysql"):
		return 2
	case err == nil:
		return 1
	}
	return 0
}
