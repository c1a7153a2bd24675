// Package private keeps output to the person who asked for it, also under sudo.
package private

import (
	"io/fs"
	"os"
	"strconv"
)

// The modes of all output that can contain rows, names or secrets.
const (
	FileMode      = 0o600
	DirectoryMode = 0o700
)

// sudoUser returns the user who ran sudo. ok is false unless that has made this process root.
func sudoUser() (uid, gid int, ok bool) {
	uid, uidErr := strconv.Atoi(os.Getenv("SUDO_UID"))
	gid, gidErr := strconv.Atoi(os.Getenv("SUDO_GID"))
	return uid, gid, os.Geteuid() == 0 && uidErr == nil && gidErr == nil && uid > 0
}

// HandOver gives an open file or directory to the user who ran sudo, who could not read it otherwise.
func HandOver(f *os.File) {
	if uid, gid, ok := sudoUser(); ok {
		_ = f.Chown(uid, gid) // FAT has no owners, and NFS may refuse: the output is complete and private all the same
	}
}

// HandOverTree is HandOver for a directory and all that is below it. It follows no link out of it.
func HandOverTree(dir string) {
	uid, gid, ok := sudoUser()
	if !ok {
		return
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return
	}
	defer root.Close()

	// The top comes last, so the user cannot change the tree while root walks it. Errors count as in HandOver.
	_ = fs.WalkDir(root.FS(), ".", func(name string, _ fs.DirEntry, _ error) error {
		if name != "." {
			_ = root.Lchown(name, uid, gid)
		}
		return nil
	})
	_ = root.Lchown(".", uid, gid)
}
