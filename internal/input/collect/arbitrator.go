package collect

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// withArbitrator returns the directories of a host together with the configuration file of its garbd, or that file in their
// place. ok is false if the host is no arbitrator.
func (a *agent) withArbitrator(dirs []string) (all []string, ok bool) {
	machine := os.DirFS(a.root)
	places := arbitratorPlaces(machine)
	if len(places) == 0 || a.Container != nil {
		return nil, false
	}
	arbitrator := filepath.Join(a.root, places[0].Dir)

	garbd := commandLines(machine, "garbd")
	if len(garbd) == 0 || len(a.Paths) > 0 {
		return []string{arbitrator}, a.isOnlyArbitrator(dirs)
	}

	// A server that could run beside it may be a member that is down, and have the newest data.
	isDisplaced := len(commandLines(machine, "mariadbd", "mysqld")) == 0 && !hasOwnPort(machine, garbd[0])
	others := slices.DeleteFunc(slices.Clone(dirs), func(dir string) bool {
		return isUnusedPackage(dir) || isDisplaced && isServerDirectory(machine, a.root, dir)
	})
	return append(others, arbitrator), true
}

// isOnlyArbitrator decides by the files, for a garbd that is down. Its host often has the data directory of an unused server package.
func (a *agent) isOnlyArbitrator(dirs []string) bool {
	isMember := slices.ContainsFunc(configuredPlaces(os.DirFS(a.root)), func(p Place) bool { return p.Family == "galera" })
	isOtherNode := func(dir string) bool { return len(a.Paths) > 0 || !isUnusedPackage(dir) }
	return !isMember && !slices.ContainsFunc(dirs, isOtherNode)
}

func isUnusedPackage(dir string) bool {
	files := analyze.List(os.DirFS(dir), ".")
	return files.File("ibdata1") && !files.File("grastate.dat", "galera.cache", "master.info")
}

// isServerDirectory reports whether a directory is that of the host's own Galera server, and not of a container or a replica.
func isServerDirectory(machine fs.FS, root, dir string) bool {
	return slices.ContainsFunc(configuredPlaces(machine), func(p Place) bool { return p.Family == "galera" && filepath.Join(root, p.Dir) == dir })
}

// portOption matches the options that move a member from port 4567 (codership/galera gcomm/src/gmcast.cpp, the constructor of GMCast).
var portOption = regexp.MustCompile(`base_port|gmcast\.listen_addr`)

// hasOwnPort reports whether garbd or the server may have another port than the default, so that both can run at once.
func hasOwnPort(machine fs.FS, garbd string) bool {
	settings := serverstart.Resolve(machine, serverstart.Search{}).Settings
	return portOption.MatchString(garbd) || slices.ContainsFunc(settings, func(s optionfile.Setting) bool {
		movesPort := slices.ContainsFunc(s.Options, func(o optionfile.ProviderOption) bool { return portOption.MatchString(o.Key) })
		namesPort := s.Name == "wsrep_node_address" && strings.Contains(s.Value, ":") && !strings.HasSuffix(s.Value, ":4567")
		return movesPort || namesPort
	})
}

// commandLines returns those of the processes that run any of the programs: proc_pid_cmdline(5).
func commandLines(machine fs.FS, programs ...string) (lines []string) {
	files, _ := fs.Glob(machine, "proc/[0-9]*/cmdline") // the pattern is well formed
	for _, file := range files {
		text, _ := fs.ReadFile(machine, file) // the process may have ended
		if program, _, _ := strings.Cut(string(text), "\x00"); slices.Contains(programs, path.Base(program)) {
			lines = append(lines, string(text))
		}
	}
	return lines
}
