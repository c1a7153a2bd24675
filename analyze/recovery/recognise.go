package recovery

import (
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// Recognise tells from the files of a copied host how its servers are run, where
// the path of the copy does not tell. data is the data directory in it. kind is ""
// if nothing points to a certain kind; object is the name that the environment has
// for the server, if the files say it.
func Recognise(host fs.FS, data string) (kind Kind, object string) {
	for _, e := range slices.Backward(environments()) {
		if object, ok := e.recognise(host, data); ok {
			return e.kind(), object
		}
	}
	return "", ""
}

// Markers returns the files of a machine by which Recognise knows how the server of a data
// directory is run there, for an analysis or a bundle of that directory alone.
func Markers(host fs.FS, data string) []string {
	kind, _ := Recognise(host, data)
	return slices.DeleteFunc(kind.environment().markers(host, data), func(name string) bool { return !exists(host, name) })
}

// IsMarker reports whether a file is one that Markers can return. It is no part of a database.
func IsMarker(name string) bool {
	return name == clusterSettings || name == KollaOptions || strings.HasPrefix(name, tripleOSettings+"/") || isContainerDescription(name)
}

func exists(host fs.FS, name string) bool {
	_, err := fs.Stat(host, path.Clean(name))
	return err == nil
}

// start returns the first megabyte of a text file, "" if there is none.
func start(host fs.FS, name string) string {
	f, err := host.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, 1<<20))
	if err != nil {
		return ""
	}
	return string(text)
}
