package cli

import (
	"crypto/sha256"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// A Tree is what a directory holds, by path.
type Tree map[string]Leaf

// A Leaf is one entry of a directory.
type Leaf struct {
	Mode   fs.FileMode
	Time   time.Time
	Size   int64
	Digest [sha256.Size]byte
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
func (l *Leaf) ReadDigest(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	h := sha256.New()
	_, err = io.Copy(h, f)
	h.Sum(l.Digest[:0])
	return err
}
