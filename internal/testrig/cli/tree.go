package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/lastwrite/lastwrite/fixtures"
)

// A Tree is what a directory holds, by path.
type Tree map[string]Leaf

// A Leaf is one entry of a directory.
type Leaf struct {
	Mode   fs.FileMode
	Time   time.Time
	Size   int64
	Digest uint64 // comparable within one process
	Target string // of a link
}

// ReadTree records a directory and everything below it.
func ReadTree(dir string) (Tree, error) {
	t := Tree{}
	return t, filepath.WalkDir(dir, func(p string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		l := Leaf{Mode: info.Mode(), Time: info.ModTime(), Size: info.Size()}
		switch {
		case l.Mode.IsRegular():
			err = l.ReadDigest(p)
		case l.Mode&fs.ModeSymlink != 0:
			l.Target, err = os.Readlink(p)
		}
		t[p] = l
		return err
	})
}

// ReadDigest sets the digest to that of a file.
func (l *Leaf) ReadDigest(name string) (err error) {
	l.Digest, err = fixtures.Digest(name)
	return err
}
