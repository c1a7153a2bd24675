package hostfacts

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

func (r *reader) readStorage() {
	storage, err := StatStorage("/" + serverstart.FollowLinks(r.Root, r.Dir))
	r.failed("free space", err)
	r.facts.Storage, storage.ServerPath = storage, r.MovedTo
	storage.SetAside = r.setAsideDirectories(storage.Path)
	storage.Kept = keptDirectories(r.Root, storage)
	needed := cmp.Or(r.MovedTo, r.Dir)
	if r.protocol == incusREST && path.Base(needed) != "global" { // no database was found below the daemon's directory
		needed = path.Join(needed, "database")
	}
	storage.DanglingLink = danglingLink(r.Root, needed)
	table, err := fs.ReadFile(r.Root, "proc/mounts")
	if r.failed("mounts", err) {
		return
	}
	mounted := nodestate.MountPoints(string(table))
	fstab, _ := fs.ReadFile(r.Root, "etc/fstab") // it is optional
	expected := nodestate.MountPoints(string(fstab))
	for dir := "/" + serverstart.FollowLinks(r.Root, needed); strings.HasPrefix(dir, "/"); dir = path.Dir(dir) {
		if dir == "/" || slices.Contains(mounted, dir) {
			storage.MountPoint = dir
			return
		}
		if slices.Contains(expected, dir) {
			storage.MissingMount = dir
		}
	}
}

// setAsideDirectories returns the former versions of a data directory that the steps of a recovery have renamed.
func (r *reader) setAsideDirectories(dir string) (found []string) {
	entries, _ := fs.ReadDir(r.Root, path.Join(".", path.Dir(dir))) // they are only a hint
	for _, entry := range entries {
		if entry.IsDir() && strings.HasPrefix(entry.Name(), path.Base(dir)+".before-recovery") {
			found = append(found, path.Join(path.Dir(dir), entry.Name()))
		}
	}
	return found
}
