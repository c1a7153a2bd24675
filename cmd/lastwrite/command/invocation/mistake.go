package invocation

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"
)

// hostNameHint follows the refusal of a flag that people take for the name of a host.
const hostNameHint = "to name hosts, use collect --ssh, plan --ssh or restore --ssh, and for the steps of a restore, --onto"

// Nearest returns the name that a word was meant to be, "" if it is like none.
func Nearest(names []string, word string) string {
	const most = 2 // characters that may be wrong
	if len(names) == 0 {
		return ""
	}
	name := slices.MinFunc(names, func(a, b string) int {
		return cmp.Compare(levenshtein.ComputeDistance(a, word), levenshtein.ComputeDistance(b, word))
	})
	if levenshtein.ComputeDistance(name, word) > most || len(word) <= most {
		return ""
	}
	return name
}

// CheckNew refuses, before any work is done, a file or directory to write that
// is there already or has no place.
func CheckNew(name string) error {
	_, err := os.Lstat(name)
	switch {
	case err == nil:
		return existsAlready(name)
	case !errors.Is(err, fs.ErrNotExist):
		return Usage("%s cannot be written: %w", name, err)
	}
	if info, err := os.Stat(filepath.Dir(name)); err != nil || !info.IsDir() {
		return Usage("%s cannot be written: the directory %s does not exist; create it first", name, filepath.Dir(name))
	}
	return nil
}

func existsAlready(name string) error {
	return Usage("%s already exists; lastwrite does not overwrite it\nchoose another name, or move it away first", name)
}

// OneOf quotes what may be given instead.
func OneOf(list []string) string {
	if len(list) == 0 {
		return "none"
	}
	return strings.Join(list, ", ")
}
