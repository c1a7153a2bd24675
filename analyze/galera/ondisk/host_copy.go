package ondisk

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// A hostCopy is a directory with the /etc of a host.
type hostCopy struct {
	root    string
	files   fs.FS
	dataDir string // of its server, below root and behind links
	isNamed bool   // dataDir is no default

	instance string // the unit of that server, if it is not the package's
}

// hostCopyAbove returns the nearest copy of a host around a directory that configures a server, nil if there is none.
func hostCopyAbove(fsys fs.FS, dir, product string) *hostCopy {
	for data := dir; dir != "."; {
		dir = path.Dir(dir)
		files, err := fs.Sub(fsys, dir)
		if err != nil || !analyze.List(fsys, dir).Dir("etc", "var") {
			continue
		}

		// An option file in the data directory does not make a copy of a host, so only an instance is selected by that directory.
		start := serverstart.Resolve(files, serverstart.Search{Flavor: flavor(product), Data: strings.TrimPrefix(data, dir+"/")})
		if start.Instance == "" {
			start = serverstart.Resolve(files, serverstart.Search{Flavor: flavor(product)})
		}
		if len(start.Files)+len(start.Command.Sources) > 0 {
			dataDir, isNamed := start.DataDir()
			return &hostCopy{dir, files, serverstart.FollowLinks(files, dataDir), isNamed, start.Instance}
		}
	}
	return nil
}

// placeInHostCopies gives the data directories in copies of hosts their roots, at any depth, and marks those that the server does not use.
func placeInHostCopies(fsys fs.FS, all []analyze.Candidate) {
	isFound := map[string]bool{}
	for _, c := range all {
		isFound[path.Join(c.Dir, c.Data)] = true
	}

	for i := range all {
		c := &all[i]
		dir := path.Join(c.Dir, c.Data)
		host := hostCopyAbove(fsys, dir, c.Product)
		if host == nil || c.Layout != layoutServer {
			continue
		}

		data := strings.TrimPrefix(dir, host.root+"/")
		unused := &analyze.UnusedDirectory{Path: "/" + data, ServerPath: "/" + host.dataDir}
		hasOwnRoot := c.Data != "." && c.Dir != host.root
		instanceDir := lists.First(serverstart.InstanceDataDirs(host.files), func(dir string) bool { return isFound[path.Join(host.root, dir)] })
		switch {
		case host.instance == "" && instanceDir != "" && IsUnused(host.files, data): // the package has installed it
			c.Dir, c.Data, c.Unused = dir, ".", &analyze.UnusedDirectory{Path: unused.Path, ServerPath: instanceDir}
		case analyze.OriginalPath(data) == host.dataDir:
			c.Dir, c.Data, c.Instance = host.root, data, host.instance
		case hasOwnRoot || !host.mayHaveServed(data):
		case isFound[path.Join(host.root, host.dataDir)]:
			c.Dir, c.Data, c.Unused = dir, ".", unused
		case host.isNamed && slices.Contains(serverstart.DefaultDataDirs(), unused.Path): // only the old directory was copied
			c.Unused = unused
		case analyze.List(fsys, dir).File("grastate.dat"): // the link, the mount or the unit that leads here was not copied
			c.Dir, c.Data = host.root, data
		}
	}
}

// mayHaveServed reports whether a directory is neither a backup, nor renamed, nor that of a container.
func (h *hostCopy) mayHaveServed(data string) bool {
	listing := analyze.List(h.files, data)
	isBackup := listing.File("backup-my.cnf", "xtrabackup_checkpoints", "mariadb_backup_checkpoints") && !listing.File("galera.cache")
	isRenamed := AsideName.MatchString(path.Base(data)) || analyze.OriginalPath(data) != data || strings.Contains(data, ".restore-")
	isOfContainer := strings.Contains(data, "/volumes/") || recovery.IsBindMounted(h.files, data)
	return !isBackup && !isRenamed && !isOfContainer
}
