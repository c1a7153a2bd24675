package collect

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// A Place is where a server keeps its data. Dir is relative to the root of the machine.
type Place struct{ Dir, Family, Product string }

// usualPlaces are those of the packages and snaps. Those without a family also exist on hosts that are in no cluster.
var usualPlaces = []Place{
	{Dir: "var/lib/mysql"},
	{Dir: "var/lib/mariadb"},
	{"var/lib/manticore", "manticore", "manticore"},
	{"var/lib/wesql", "wesql", "wesql"},
	{"var/lib/incus", "cowsql", "incus"},
	{"var/lib/lxd", "cowsql", "lxd"},
	{Dir: "var/lib/juju"},
	{"var/lib/rancher/k3s/server/db/state.dqlite", "cowsql", "k3s"},
	{"var/snap/lxd/common/lxd", "cowsql", "lxd"},
	{"var/snap/microk8s/current/var/kubernetes/backend", "cowsql", "microk8s"},
	{"var/snap/k8s/common/var/lib/k8s-dqlite", "cowsql", "k8s-dqlite"},
	{"var/snap/k8s/common/var/lib/k8sd/state", "cowsql", "k8sd"},
	{"var/snap/microcloud/common/state", "cowsql", "microcloud"},
	{"var/snap/microceph/common/state", "cowsql", "microceph"},
	{"var/snap/microovn/common/state", "cowsql", "microovn"},
}

func configuredPlaces(machine fs.FS) (places []Place) {
	for _, s := range systems.All() {
		if c, ok := s.(analyze.Configurable); ok {
			if dir, product := c.ConfiguredDirectory(machine); path.IsAbs(dir) && path.Clean(dir) != "/" {
				places = append(places, Place{path.Clean(dir)[1:], s.Name(), product})
			}
		}
	}
	return append(places, wesqlPlaces(machine)...)
}

// formerPlaces are those that the datadir of a MariaDB or MySQL server overrides.
func formerPlaces(machine fs.FS) []Place {
	dirs := serverstart.Resolve(machine, serverstart.Search{}).FormerDataDirs()
	return lists.Map(dirs, func(dir string) Place { return Place{Dir: dir[1:]} })
}

// instancePlaces are those of units such as mariadb@a.
func instancePlaces(machine fs.FS) []Place {
	return lists.Map(serverstart.InstanceDataDirs(machine), func(dir string) Place { return Place{Dir: dir[1:]} })
}

// arbitratorNodes matches the setting without which the unit of garbd does not start (codership/galera garb/files/garb-systemd).
var arbitratorNodes = regexp.MustCompile(`(?m)^[ \t]*(export +)?GALERA_NODES=["']?[^"'\s]`)

// arbitratorPlaces returns the configuration file of a Galera arbitrator, which has no data directory.
func arbitratorPlaces(machine fs.FS) []Place {
	for _, name := range []string{"etc/default/garb", "etc/sysconfig/garb"} {
		if text, err := fs.ReadFile(machine, name); err == nil && arbitratorNodes.Match(text) {
			return []Place{{name, "galera", "garbd"}}
		}
	}
	return nil
}

// IsServerPlace reports whether a directory is in a configured or usual place, by its name or behind links, and so is no copy.
func IsServerPlace(machine fs.FS, dir string) bool { return ServerPlaces(machine)(dir) }

// ServerPlaces returns IsServerPlace for many directories. It reads the option files and looks at the processes only once.
func ServerPlaces(machine fs.FS) (isServerPlace func(dir string) bool) {
	places := slices.Concat(configuredPlaces(machine), arbitratorPlaces(machine), formerPlaces(machine), instancePlaces(machine), usualPlaces)
	return func(dir string) bool {
		target := serverstart.FollowLinks(machine, dir)
		return slices.ContainsFunc(places, func(p Place) bool {
			return strings.HasPrefix(dir+"/", p.Dir+"/") || strings.HasPrefix(target+"/", serverstart.FollowLinks(machine, p.Dir)+"/")
		})
	}
}

// MovedTo returns the absolute path that a product's server is configured to use instead of a usual or overridden place, or "".
func MovedTo(machine fs.FS, dir, product string) string {
	own, err := fs.Stat(machine, dir)
	isFormer := slices.Contains(formerPlaces(machine), Place{Dir: dir})
	if err != nil || !isFormer && !slices.ContainsFunc(usualPlaces, func(p Place) bool { return p.Dir == dir }) {
		return ""
	}
	for _, p := range configuredPlaces(machine) {
		isSameServer := p.Product == product || p.Family == "galera" && isFormer // options do not show the vendor
		if used, err := fs.Stat(machine, p.Dir); isSameServer && (err != nil || !os.SameFile(own, used)) {
			return "/" + serverstart.FollowLinks(machine, p.Dir)
		}
	}
	return ""
}

// WithoutData returns the place of a server at a path, if no family finds a node there.
func WithoutData(root, dir string) (Place, bool) {
	machine := os.DirFS(root)
	installed := slices.DeleteFunc(slices.Clone(usualPlaces), func(p Place) bool {
		_, err := fs.Lstat(machine, p.Dir)
		return err != nil || p.Family == ""
	})
	dir, err := filepath.Abs(dir)
	for _, p := range slices.Concat(configuredPlaces(machine), arbitratorPlaces(machine), installed) {
		if err == nil && filepath.Join(root, p.Dir) == dir {
			return p, !hasClusterNode(os.DirFS(dir), true) && !isEmptyMember(root, dir) && !hidesFiles(os.DirFS(dir))
		}
	}
	return Place{}, false
}

// hidesFiles reports whether a missing permission may hide a database.
func hidesFiles(dir fs.FS) bool {
	err := fs.WalkDir(shallowFS{dir, append(InstanceDirs(dir), "lost+found"), searchDepth}, ".", func(_ string, _ fs.DirEntry, err error) error { return err })
	return errors.Is(err, fs.ErrPermission)
}
