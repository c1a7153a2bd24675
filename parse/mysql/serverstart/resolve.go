// Package serverstart resolves the data directory and the options of a MariaDB or MySQL server from the files of its host:
// Pacemaker's resource or the systemd unit, and the option files that their command selects. A live host and a copy are read alike.
package serverstart

import (
	"cmp"
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// A Search says which server is meant.
type Search struct {
	Flavor optionfile.Flavor
	Data   string // its data directory in the tree, which selects an instance and may have an option file; "" if it is not known

	// Origin is the path under which the operator or collect has named that directory. It selects an instance if Data does not.
	Origin string

	// Release selects groups such as [mariadb-10.11]. Without it, those of all releases count.
	Release string

	InContainer bool   // the units of the host do not start it
	OptionFile  string // the one that its container gets from the host, if any

	// Environment is what systemd passes to all units, as systemctl show-environment prints it.
	Environment string
}

// A Start is what a server gets at every start.
type Start struct {
	Command Command
	// Configuration has the settings of the option files, and then those of the command, which override them.
	optionfile.Configuration
	// IsComplete says that all option files were read. Only then does an option that is not set have its default.
	IsComplete bool

	// Instance is the unit, such as mariadb@a, if that is not the package's own.
	Instance string
	// PossibleInstances are the only units that a boot starts, if no unit has a directory of that name. The options are then the package's.
	PossibleInstances []string

	flavor     optionfile.Flavor
	release    string
	defaultDir string
}

// Resolve reads the tree of a host, or as much of it as was copied.
func Resolve(host fs.FS, search Search) Start {
	s, hasUnit := newStart(host, search), false
	resource, hasAgent := FindResource(host)
	switch {
	case search.InContainer || resource.InBundle:
		hasAgent = false
	case hasAgent:
		s.Command = resource.command(host)
	default:
		s.Command, hasUnit = packageUnit(host).command(search.Environment), true
	}

	s.readOptionFiles(host, search)
	if hasAgent {
		s.addAgentDefault(host)
	}
	s.Settings = append(s.Settings, s.Command.Settings()...)
	if hasUnit && search.Data != "" {
		s = selectInstance(host, search, s)
	}
	s.readPersisted(host, search.Data)
	return s
}

func newStart(host fs.FS, search Search) Start {
	return Start{flavor: search.Flavor, release: search.Release, defaultDir: defaultDataDir(host, search)}
}

// addAgentDefault overrides the option files as Pacemaker's agent does for a resource without a datadir.
// The agent refuses a missing directory, so a tree that has only the other one was not run that way.
func (s *Start) addAgentDefault(host fs.FS) {
	_, isNamed := s.Command.Value("datadir")
	if dir, _ := s.DataDir(); !isNamed && (exists(host, DefaultDataDir) || !exists(host, dir)) {
		s.Command.add("--datadir="+DefaultDataDir, CIB)
	}
}

// ServerSettings returns the settings of the groups that the server reads.
func (s Start) ServerSettings() optionfile.Settings {
	return s.Settings.In(s.Command.groupsOf(s.flavor, s.release))
}

// DataDir returns the absolute path of the data directory, and whether an option names it.
func (s Start) DataDir() (dir string, isNamed bool) {
	settings := s.ServerSettings()
	named, _ := settings.Last("datadir")
	if dir = cmp.Or(named.Value, s.defaultDir); !path.IsAbs(dir) { // as mariadbd --help --verbose shows it
		base, _ := settings.Last("basedir")
		dir = path.Join("/", cmp.Or(base.Value, "/usr"), dir)
	}
	return path.Clean(dir), named.Value != ""
}

// FormerDataDirs returns the directories that the server would use without the option that names its own.
func (s Start) FormerDataDirs() []string {
	own, _ := s.DataDir()
	return slices.DeleteFunc(append(dataDirs(s.ServerSettings()), DefaultDataDirs()...), func(dir string) bool { return dir == own })
}

// OptionFilePatterns match the option files of the packages, and those that people put beside them.
var OptionFilePatterns = []string{"etc/my.cnf", "etc/my.cnf.d/*.cnf", "etc/mysql/*.cnf", "etc/mysql/*/*.cnf"}

// NamedDataDirs returns the directory that the server of a host is configured for, and then all that any option file
// names: they may be those of further instances.
func NamedDataDirs(host fs.FS) (dirs []string) {
	start := Resolve(host, Search{})
	if own, isNamed := start.DataDir(); isNamed {
		dirs = append(dirs, own)
	}

	for _, pattern := range OptionFilePatterns {
		files, _ := fs.Glob(host, pattern) // the patterns are valid
		for _, name := range files {
			dirs = append(dirs, DataDirsIn(host, name)...)
		}
	}
	return lists.Distinct(slices.Concat(dirs, dataDirs(start.Settings), InstanceDataDirs(host)), path.Clean)
}

// DataDirsIn returns the absolute data directories of all groups of one file. A file that lacks its first group
// keeps the server from starting, and still says where the data is.
func DataDirsIn(host fs.FS, file string) []string {
	const maxOptionFile = 1 << 20
	text, _ := readText(host, file, maxOptionFile)
	return dataDirs(optionfile.Parse(file, []byte("[mysqld]\n"+text)).Settings)
}

func dataDirs(settings optionfile.Settings) (dirs []string) {
	for _, s := range settings {
		if s.Name == "datadir" && path.IsAbs(s.Value) {
			dirs = append(dirs, path.Clean(s.Value))
		}
	}
	return dirs
}
