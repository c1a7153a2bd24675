package backups

import (
	"cmp"
	"context"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// A Role says what the copies of data directories are.
type Role int

// The roles.
const (
	ByName    Role = iota // a backup if its path is one of several that differ in a date, or if it is an archive of the only server
	AsBackups             // each is an earlier state, and has to be installed
	AsMembers             // each is the current state of its server
)

// minInterval is the least time between two runs of a job. Copies that are closer may be of different hosts.
const minInterval = 50 * time.Minute

// oneNight is the time within which the jobs of different servers may run.
const oneNight = 12 * time.Hour

// runs are the paths that differ in their dates alone.
type runs struct {
	first      string
	isRepeated bool
}

// recordRuns notes a path and its parents.
func (f *Folder) recordRuns(name string) {
	for name = path.Clean(filepath.ToSlash(name)); !f.isRecorded[name]; name = path.Dir(name) {
		f.isRecorded[name] = true
		key := withoutRun(name)
		stem := pathlist.Stem(name)
		known, ok := f.runs[key]
		if !ok {
			known.first = stem
		} else if !known.isRepeated && stem != known.first && strings.Contains(key, "#") {
			when := stampOf(stem).time
			known.isRepeated = when.IsZero() || when.Sub(stampOf(known.first).time).Abs() >= minInterval
		}
		f.runs[key] = known
	}
}

// isOneOfRuns reports whether a path, or a directory or archive above it, has siblings of other dates.
func (f *Folder) isOneOfRuns(name string) bool {
	for name = path.Clean(filepath.ToSlash(name)); name != path.Dir(name); name = path.Dir(name) {
		if f.runs[withoutRun(name)].isRepeated {
			return true
		}
	}
	return false
}

// isBackupCopy decides whether a data directory is a backup or the current state of a server.
func (f *Folder) isBackupCopy(ctx context.Context, e *pathlist.Entry) bool {
	given := f.List.Paths[e.Argument]
	isNamedHost := given.Name != "" && pathlist.Stem(given.Name) != pathlist.Stem(filepath.Base(given.Path)) && outerPath(e) == path.Clean(given.Path)
	switch {
	case strings.Contains(e.Path, analyze.Aside): // the analysis knows what an earlier recovery left
		return false
	case f.Copies != ByName:
		return f.Copies == AsBackups
	case !isNamedHost && f.isOneOfRuns(e.Path), f.IsBesideMembers(e.In):
		return true
	case f.IsCheck && len(f.List.Paths) == 1 && f.IsWholeArgument(e) && f.hasDatedName(e):
		return true
	case !isNamedHost && f.isArchiveOfServer(ctx, e):
		f.serverArchives = append(f.serverArchives, e)
		return true
	}
	return false
}

// IsBesideMembers reports whether an archive lies beside unpacked nodes, and is not named like one more of them.
func (f *Folder) IsBesideMembers(in *pathlist.Input) bool {
	for ; in.Outer != nil && in.Archive != nil; in = in.Outer {
		unpacked := lists.Where(f.Members, func(m *pathlist.Entry) bool { return m.In == in.Outer })
		isPeer := func(m *pathlist.Entry) bool { return pathlist.IsPeer(in.Archive.Member, m.Member) }
		isSame := func(m *pathlist.Entry) bool { return pathlist.IsWithin(m.Member, pathlist.Stem(in.Archive.Member)) }
		if len(unpacked) > 0 && (!slices.ContainsFunc(unpacked, isPeer) || slices.ContainsFunc(unpacked, isSame)) {
			return true
		}
	}
	return false
}

// timeOf returns when an entry that records no time was made: at the date in its name, or else at the last change of its files.
func (f *Folder) timeOf(e *pathlist.Entry) wallclock.Time {
	changes := []time.Time{e.Modified}
	if e.In != nil && e.In.Archive != nil {
		changes = append(changes, e.In.Archive.Modified)
	}
	named := stampOf(path.Base(outerPath(e)))
	if f.isOneOfRuns(e.Path) {
		// The date of a run may begin above the folder, as in 2026/03/14. Any other date there says nothing about it.
		namesRun := strings.Contains(withoutRun(placeOf(e)), "#")
		named = stampOf(prose.Either(namesRun, placeOf(e), outerPath(e)))
	}
	if named.time.IsZero() {
		return wallclock.Instant(cmp.Or(changes...))
	}
	return named.refinedBy(changes)
}

// refinedBy adds what the times of the files say about a stamp, the outermost file last. Those of a later copy say nothing.
func (s stamp) refinedBy(changes []time.Time) wallclock.Time {
	named := s.zone.At(s.time)
	end := named.Latest()
	if !s.hasClock {
		end = end.Add(day)
	}

	for _, changed := range slices.Backward(changes) {
		switch since := changed.Sub(s.time); {
		case !s.hasClock && since >= 0 && since < day:
			return wallclock.Instant(changed)
		case !named.IsAfter(changed) && !changed.After(end):
			return named.NotAfter(changed)
		}
	}
	return named
}

var backupWord = regexp.MustCompile(`(?i)backup|(^|[^a-z])(bak|bkp|cold|snap(shot)?s?|nightly|daily|weekly|monthly)([^a-z]|$)`)

// IsNamedLikeBackup reports whether a file has a date in its name, or it or its directory is called a backup.
func IsNamedLikeBackup(file string) bool {
	name := path.Base(file)
	return !stampOf(name).time.IsZero() || backupWord.MatchString(name) || backupWord.MatchString(path.Base(path.Dir(file)))
}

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
