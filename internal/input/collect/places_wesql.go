package collect

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// WeSQL's guides install no unit. They start mysqld with --defaults-file, and keep that file in a data directory below /u01,
// next to directories whose names end in _tmp, _run and _log.
const guideDirectories = "u01/mysql_data_*"

// wesqlPlaces returns the data directories of that layout, also those that were emptied, and those of running servers elsewhere.
func wesqlPlaces(machine fs.FS) (places []Place) {
	dirs, _ := fs.Glob(machine, guideDirectories) // the pattern is valid
	dirs = slices.DeleteFunc(dirs, func(dir string) bool { return !isGuideDirectory(machine, dir) })
	for _, file := range defaultsFiles(machine) {
		if dir := configuredDataDir(machine, file); dir != "" && analyze.List(machine, dir).Dir("smartengine") {
			dirs = append(dirs, dir)
		}
	}

	slices.Sort(dirs)
	for _, dir := range slices.Compact(dirs) {
		places = append(places, Place{dir, "wesql", "wesql"})
	}
	return places
}

// isGuideDirectory tells a data directory from its neighbours, and from a copy, whose option file names the original.
func isGuideDirectory(machine fs.FS, dir string) bool {
	if named := configuredDataDir(machine, path.Join(dir, "my.cnf")); named != "" {
		return named == dir
	}
	info, err := fs.Stat(machine, dir+"_tmp")
	return err == nil && info.IsDir()
}

// defaultsFiles returns the option files that running MySQL servers were started with.
func defaultsFiles(machine fs.FS) (files []string) {
	processes, _ := fs.Glob(machine, "proc/[0-9]*") // the pattern is valid
	for _, process := range processes {
		// Reading the arguments of a process can block on its memory, so only those of servers are read.
		if name, _ := fs.ReadFile(machine, process+"/comm"); string(name) != "mysqld\n" {
			continue
		}
		arguments, _ := fs.ReadFile(machine, process+"/cmdline") // it may have ended
		for argument := range strings.SplitSeq(string(arguments), "\x00") {
			if file, ok := strings.CutPrefix(argument, "--defaults-file=/"); ok {
				files = append(files, path.Clean(file))
			}
		}
	}
	return files
}

// configuredDataDir returns the last absolute data directory in an option file, below the root; "" if it has none.
func configuredDataDir(machine fs.FS, file string) (dir string) {
	for _, named := range serverstart.DataDirsIn(machine, file) {
		dir = named[1:]
	}
	return dir
}
