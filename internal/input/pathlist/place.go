package pathlist

import (
	"path"
	"path/filepath"
	"strings"
)

// placesOf returns each path of the command line below the directory that all have in common.
func placesOf(paths []Path) []string {
	elements := make([][]string, len(paths))
	shared := 0
	for i, p := range paths {
		absolute, err := filepath.Abs(p.Path)
		if err != nil { // the working directory is gone, so the path will not open either
			absolute = p.Path
		}
		elements[i] = strings.Split(filepath.ToSlash(absolute), "/")

		if i == 0 {
			shared = len(elements[0])
		}
		n := 0
		for n < min(shared, len(elements[i])) && elements[i][n] == elements[0][n] {
			n++
		}
		shared = n
	}

	places := make([]string, len(paths))
	for i := range paths {
		places[i] = path.Join(elements[i][shared:]...)
	}
	return places
}

// placeOf returns the value of Entry.Place.
func (l *List) placeOf(e *Entry) string {
	given := path.Clean(filepath.ToSlash(l.Paths[e.Argument].Path))
	name := path.Clean(filepath.ToSlash(e.Path))
	place := l.places[e.Argument]

	// The only path has no place of its own. The name of a file is then all that describes it.
	isFile := !e.IsDir && name == given || e.In != nil && e.In.outermost().Archive != nil
	if place == "" && isFile {
		place = path.Base(given)
	}

	below, isBelow := strings.CutPrefix(name, strings.TrimSuffix(given, "/")+"/")
	switch {
	case name == given:
		return path.Join(place, ".")
	case isBelow, given == ".":
		return path.Join(place, below)
	}
	return path.Join(place, path.Base(name))
}

func (in *Input) outermost() *Input {
	for in.Outer != nil {
		in = in.Outer
	}
	return in
}
