package smartengine

import (
	"regexp"
	"strconv"
)

// A FileType says what a file of the directory is.
type FileType string

// The types, with their suffixes or names (util/file_name.h).
const (
	CurrentFile    FileType = "CURRENT"
	LockFile       FileType = "LOCK"
	WALFile        FileType = "wal"
	DataFileType   FileType = "sst"
	ManifestFile   FileType = "manifest"
	CheckpointFile FileType = "checkpoint"
	TemporaryFile  FileType = "tmp"
)

var numbered = regexp.MustCompile(`^(\d+)\.(wal|sst|manifest|checkpoint|tmp)$`)

// ParseName tells a file of the engine by its name: CURRENT, LOCK, or a
// decimal number, a point and a suffix (util/file_name.cc parse_file_name). ok
// is false for names that the engine ignores.
func ParseName(name string) (t FileType, number uint64, ok bool) {
	if t = FileType(name); t == CurrentFile || t == LockFile {
		return t, 0, true
	}
	if m := numbered.FindStringSubmatch(name); m != nil {
		if number, err := strconv.ParseUint(m[1], 10, 64); err == nil {
			return FileType(m[2]), number, true
		}
	}
	return "", 0, false
}
