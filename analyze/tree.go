package analyze

import (
	"context"
	"io/fs"
	"iter"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A Tree lists what lies below the root of a node.
type Tree struct {
	Sizes map[string]int64 // of the regular files, by path
	Dirs  map[string]bool

	Special map[string]bool // symbolic links, and other entries that are neither files nor directories
}

// NewTree lists a node. What cannot be read is left out: the pass over the
// input reports it.
func NewTree(ctx context.Context, fsys fs.FS) (Tree, error) {
	t := Tree{Sizes: map[string]int64{}, Dirs: map[string]bool{}, Special: map[string]bool{}}
	return t, fs.WalkDir(fsys, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil && name == ".":
			return err
		case err != nil:
		case e.IsDir():
			t.Dirs[name] = true
		case e.Type().IsRegular():
			if info, err := e.Info(); err == nil {
				t.Sizes[name] = info.Size()
			}
		default:
			t.Special[name] = true
		}
		return nil
	})
}

// Has reports whether there is a regular file of that path.
func (t *Tree) Has(name string) bool { _, ok := t.Sizes[name]; return ok }

// Below lists the files below a directory, sorted.
func (t *Tree) Below(dir string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.Sizes)), func(name string) bool { return dir != "." && !strings.HasPrefix(name, dir+"/") })
}

// BytesBelow returns the total size of the files below dir.
func (t *Tree) BytesBelow(dir string) (bytes int64) {
	for _, name := range t.Below(dir) {
		bytes += t.Sizes[name]
	}
	return bytes
}

// Renamed returns the file or directory below dir that somebody gave another
// name or place instead of dir/name: name.old, old/name. It is "" if there is
// none, or more than one.
func (t *Tree) Renamed(dir, name string) string {
	like := regexp.MustCompile(`(^|[^A-Za-z0-9])` + regexp.QuoteMeta(strings.TrimPrefix(name, "#")) + `([^A-Za-z0-9]|$)`)
	found := ""
	for _, list := range []iter.Seq[string]{maps.Keys(t.Sizes), maps.Keys(t.Dirs)} {
		for other := range list {
			elsewhere := dir != "." && !strings.HasPrefix(other, dir+"/")
			if other == path.Join(dir, name) || elsewhere {
				continue
			}
			if strings.Contains(other, Aside) || !like.MatchString(path.Base(other)) {
				continue
			}
			if found != "" {
				return ""
			}
			found = other
		}
	}
	return found
}
