package pathlist

import (
	"os"
	"path/filepath"

	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// joinRotatedLogs adds to a path that is a log the later paths with its rotated files, as error.log* gives them. It
// returns those paths.
func (l *List) joinRotatedLogs(number int) (joined []string) {
	dir, name := filepath.Split(l.Paths[number].Path)
	stem := loghistory.Stem(name)
	if len(l.Inputs) == 0 || !loghistory.IsLogName(stem) {
		return nil
	}
	in := l.Inputs[len(l.Inputs)-1]
	isText := in.Kind() == source.File && in.recognized == 0 // and no dump
	if in.Argument != number || !isText || !isRegularFile(in.Path()) {
		return nil
	}

	for _, p := range l.Paths[number+1:] {
		otherDir, other := filepath.Split(p.Path)
		isRotated := otherDir == dir && other != name && loghistory.Stem(other) == stem
		if isRotated && p.Name == "" && isRegularFile(p.Path) { // NAME= makes it another node
			in.tree.AddNeighbour(other)
			joined = append(joined, p.Path)
		}
	}
	return joined
}

// isRegularFile is false for a link, whose target may be in another directory.
func isRegularFile(name string) bool {
	info, err := os.Lstat(name)
	return err == nil && info.Mode().IsRegular()
}
