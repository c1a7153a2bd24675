package hostfacts

import (
	"errors"
	"fmt"
	"os/user"

	"golang.org/x/sys/unix"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// StatStorage returns the owner of a directory and the space on its file system. The result is never nil.
func StatStorage(dir string) (*nodestate.Storage, error) {
	s := &nodestate.Storage{Path: dir}
	var volume unix.Statfs_t
	var file unix.Stat_t
	if err := errors.Join(unix.Statfs(dir, &volume), unix.Stat(dir, &file)); err != nil {
		return s, err
	}
	free := volume.Bavail
	if file.Uid == 0 { // root may use the reserved blocks
		free = volume.Bfree
	}
	s.Bytes, s.FreeBytes = volume.Blocks*uint64(volume.Frsize), free*uint64(volume.Frsize)
	s.Inodes, s.FreeInodes, s.ReadOnly = volume.Files, volume.Ffree, volume.Flags&unix.ST_RDONLY != 0
	s.Owner, s.Mode = fmt.Sprint(file.Uid), fmt.Sprintf("%04o", file.Mode&0o7777)
	if owner, err := user.LookupId(s.Owner); err == nil {
		s.Owner = owner.Username
	}
	return s, nil
}
