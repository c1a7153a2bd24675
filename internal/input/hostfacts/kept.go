package hostfacts

import (
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// keptInside are the names of old data within a data directory, as in the cleanup of recover.sh. MariaDB may have encoded "+" and "-".
var keptInside = []string{"*.before-recovery*", "lost*found/.before-recovery-*", "before?*recovery?*sst_in_progress"}

// mostKeptFiles limits the time that the size of one directory takes.
const mostKeptFiles = 20_000

// keptDirectories returns the directories that recoveries have kept next to a data directory, and in it.
func keptDirectories(root fs.FS, storage *nodestate.Storage) (kept []nodestate.KeptDirectory) {
	paths := slices.Clone(storage.SetAside)
	if data, err := fs.Sub(root, path.Join(".", storage.Path)); err == nil {
		for _, pattern := range keptInside {
			names, _ := fs.Glob(data, pattern) // it fails only for a wrong pattern
			for _, name := range names {
				paths = append(paths, path.Join(storage.Path, name))
			}
		}
	}

	for _, dir := range paths {
		isOfScript := path.Base(dir) == ".before-recovery" // its notes in a volume
		if info, err := fs.Lstat(root, path.Join(".", dir)); err == nil && info.IsDir() && !isOfScript {
			kept = append(kept, measureKept(root, dir))
		}
	}
	return kept
}

func measureKept(root fs.FS, dir string) nodestate.KeptDirectory {
	kept, files := nodestate.KeptDirectory{Path: dir}, 0
	_ = fs.WalkDir(root, path.Join(".", dir), func(_ string, entry fs.DirEntry, err error) error { // each error makes the size partial
		if files++; files > mostKeptFiles {
			kept.IsPartial = true
			return fs.SkipAll
		}

		if err == nil && entry.Type().IsRegular() {
			var info fs.FileInfo
			if info, err = entry.Info(); err == nil {
				kept.Bytes += uint64(info.Size())
			}
		}
		kept.IsPartial = kept.IsPartial || err != nil
		return nil
	})
	return kept
}
