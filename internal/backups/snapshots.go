package backups

import (
	"io/fs"
	"regexp"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
)

var (
	// snapshotLevel matches the directories of the default levels of rsnapshot (rsnapshot.conf.default.in).
	snapshotLevel = regexp.MustCompile(`\b(alpha|beta|gamma|delta)\.\d+(/|$)`)
	// snapshotName matches the directory of a snapshot, also at a level that is named after its period. The newest has the number 0.
	snapshotName = regexp.MustCompile(`(?:^|/)(?:alpha|beta|gamma|delta|` + periodWords + `)\.(\d+)$`)
)

// locationOf is withoutRun that also masks the default levels of rsnapshot, between which it moves a run.
func locationOf(name string) string {
	return withoutRun(snapshotLevel.ReplaceAllString(name, "daily.0$2"))
}

// timeOfSnapshot returns the latest modification below the directory of a snapshot, zero for another one or one without files.
// A copy of the folder renews the times of directories more often than those of files, so only the newest snapshot counts its own:
// all its files may be old, and its failure must not look like an earlier one.
func timeOfSnapshot(e *pathlist.Entry) (last time.Time) {
	m := snapshotName.FindStringSubmatch(cleanPath(e))
	if m == nil || e.In == nil || e.In.Archive != nil {
		return last
	}

	_ = fs.WalkDir(e.In.FS(), e.Member, func(_ string, file fs.DirEntry, err error) error { // it has failed already
		if err != nil || file.IsDir() && m[1] != "0" {
			return nil
		}
		if info, err := file.Info(); err == nil && info.ModTime().After(last) {
			last = info.ModTime().UTC().Truncate(time.Second)
		}
		return nil
	})
	return last
}
