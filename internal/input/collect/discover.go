package collect

import (
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// InstanceDirs are the directories of Incus and LXD that hold instances and images. They
// can have millions of files, and databases of other clusters.
func InstanceDirs(dir fs.FS) []string {
	if !analyze.List(dir, ".").Dir("storage-pools") {
		return nil
	}
	return []string{"storage-pools", "containers", "virtual-machines", "images", "backups", "devices", "disks", "shmounts"}
}

// searchPlaces returns the directories of a machine in which a server may keep its data.
func searchPlaces(machine fs.FS) (dirs []string) {
	for _, dir := range serverstart.NamedDataDirs(machine) {
		dirs = append(dirs, dir[1:])
	}
	for _, p := range slices.Concat(configuredPlaces(machine), usualPlaces) {
		dirs = append(dirs, p.Dir)
	}
	for _, engine := range []Transport{Docker, Podman} {
		volumes, _ := fs.Glob(machine, volumeRoots[engine]+"/*/_data")
		dirs = append(dirs, volumes...)
	}
	dirs = append(dirs, bindMounts(machine)...)
	return slices.DeleteFunc(dirs, func(dir string) bool { return !fs.ValidPath(dir) || dir == "." })
}

// hasClusterNode reports whether a family recognizes a member of a cluster in dir. A directory
// that the operator did not name is searched only near its top.
func hasClusterNode(dir fs.FS, named bool) bool {
	near := shallowFS{dir, InstanceDirs(dir), searchDepth}
	if named {
		near.depth = math.MaxInt
	}
	return slices.ContainsFunc(systems.All(), func(s analyze.System) bool {
		found, _ := s.Find(near) // the caller has listed the directory
		return slices.ContainsFunc(found, func(c analyze.Candidate) bool { return c.Product != "mysql" })
	})
}

// isEmptyMember reports whether the option files of a machine make a directory in which no family
// has found a node the data directory of a cluster member.
func isEmptyMember(root, dir string) bool {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return false
	}
	below, err := filepath.Rel(root, dir)
	return err == nil && slices.ContainsFunc(systems.All(), func(s analyze.System) bool {
		scattered, ok := s.(analyze.Scattered)
		return ok && s.Name() == "galera" && len(scattered.Parts(os.DirFS(root), filepath.ToSlash(below))) > 0
	})
}

// A shallowFS lists nothing below its depth or in the skipped directories: most volumes
// of a container engine belong to other programs.
type shallowFS struct {
	fs.FS
	skipped []string
	depth   int
}

const searchDepth = 3

func (s shallowFS) ReadDir(name string) ([]fs.DirEntry, error) {
	if strings.Count(name, "/") >= s.depth || slices.Contains(s.skipped, name) {
		return nil, nil
	}
	return fs.ReadDir(s.FS, name)
}

// withoutUnusedServers drops a freshly installed MariaDB that the search has found beside another server.
func (a *agent) withoutUnusedServers(dirs []string) []string {
	used := slices.DeleteFunc(slices.Clone(dirs), func(dir string) bool {
		below, err := filepath.Rel(a.root, dir)
		return err == nil && systems.IsUnused(os.DirFS(a.root), filepath.ToSlash(below))
	})
	if len(used) == 0 || len(a.Paths) > 0 {
		return dirs
	}
	return used
}
