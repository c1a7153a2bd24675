package step

import (
	"path"
	"regexp"
	"strings"
)

// A FileName has the ways in which headings name a file.
type FileName struct {
	Full   string
	Short  string // in an outline, whose reader gains nothing from the numbers in a name
	Class  string // "log file" or "snapshot file"; "" for other files
	PartOf string // in a summary of several changes
}

var (
	segmentFile  = regexp.MustCompile(`^(\d+|open)-\d+$`)
	snapshotFile = regexp.MustCompile(`^snapshot-\d+-\d+-\d+`)
)

// NameOf returns the names of the file at a path.
func NameOf(file string) FileName {
	name := path.Base(path.Clean(file))
	switch {
	case segmentFile.MatchString(name):
		return FileName{Full: "log segment " + name, Short: "a log file", Class: "log file", PartOf: "the log"}
	case snapshotFile.MatchString(name):
		return FileName{Full: name, Short: "a snapshot file", Class: "snapshot file", PartOf: "a snapshot"}
	case strings.HasPrefix(name, "mcrpl_"): // of Manticore
		return FileName{Full: name, Short: "the shared memory", PartOf: "the shared memory"}
	}
	return FileName{Full: name, Short: name, PartOf: name}
}
