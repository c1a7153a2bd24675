package hostfacts

import (
	"errors"
	"io/fs"
	"path"
)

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
