package hostfacts

import (
	"errors"
	"io/fs"
	"path"
	"strings"
)

// Resolve follows the symbolic links in a path below the root of a machine. As with readlink -m, the result need not exist.
func Resolve(machine fs.FS, name string) string {
	const maxLinks = 40 // path_resolution(7)
	resolved, rest := "/", strings.Split(name, "/")
	for links := 0; len(rest) > 0; {
		next := path.Join(resolved, rest[0])
		target, err := fs.ReadLink(machine, next[1:])
		if rest = rest[1:]; err != nil || links == maxLinks {
			resolved = next
			continue
		}
		if path.IsAbs(target) {
			resolved = "/"
		}
		rest, links = append(strings.Split(target, "/"), rest...), links+1
	}
	return resolved[1:]
}

// danglingLink returns the link without a target at or above an absolute path, or "".
func danglingLink(machine fs.FS, name string) string {
	for ; len(name) > 1; name = path.Dir(name) {
		if _, err := fs.Stat(machine, name[1:]); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		if _, err := fs.ReadLink(machine, name[1:]); err == nil {
			return name
		}
	}
	return ""
}
