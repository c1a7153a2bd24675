package hostfacts

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
)

func (r *reader) readStorage() {
	storage, err := StatStorage("/" + Resolve(r.Root, r.Dir))
	r.failed("free space", err)
	r.facts.Storage, storage.ServerPath = storage, r.MovedTo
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
	for dir := "/" + Resolve(r.Root, needed); strings.HasPrefix(dir, "/"); dir = path.Dir(dir) {
		if dir == "/" || slices.Contains(mounted, dir) {
			storage.MountPoint = dir
			return
		}
		if slices.Contains(expected, dir) {
			storage.MissingMount = dir
		}
	}
}
