package collect

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// SetAsideData returns the directory to which the last recovery renamed the data directory of a server of this machine, "" if there is none.
// hasFiles reports whether anything but directories has taken its place.
func SetAsideData(root, dir string) (original string, hasFiles bool) {
	dir, err := filepath.Abs(dir)
	if err != nil || root == "" {
		return "", false
	}
	below, err := filepath.Rel(root, dir)
	if err != nil || !filepath.IsLocal(below) {
		return "", false
	}
	machine := os.DirFS(root)
	home := serverstart.FollowLinks(machine, filepath.ToSlash(below))
	if pipeline.IsSetAsideByRestore(machine, home+analyze.Aside) {
		return "", false
	}
	if len(analyze.List(machine, home+analyze.Aside)) == 0 || !IsServerPlace(machine, home) || IsServerPlace(machine, path.Dir(home)) {
		return "", false
	}
	hasDatabase := hasClusterNode(os.DirFS(dir), false)
	hasFiles = hasDatabase || slices.ContainsFunc(analyze.List(machine, home), func(e fs.DirEntry) bool { return !e.IsDir() })
	return filepath.Join(root, filepath.FromSlash(home)+analyze.Aside), hasFiles
}

// isSetAside reports whether a recovery has renamed the data directory of a server, and nothing has taken its place.
func isSetAside(root, dir string) bool {
	original, hasFiles := SetAsideData(root, dir)
	return original != "" && !hasFiles
}
