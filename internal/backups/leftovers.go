package backups

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

var (
	// rsyncTemporary matches the file that rsync writes before it renames it, and its usual directories for such files.
	rsyncTemporary = regexp.MustCompile(`(^|/)(\.[^/]+\.[A-Za-z0-9]{6}$|\.rsync-partial/|\.~tmp~/)`)
	calendarName   = regexp.MustCompile(`(?i)\b(` + calendarWords + `)\b`)
)

func (b *Backup) hasFailed() bool { return b.Fault != nil || b.Verdict != nil && !b.IsGood() }

// removeLeftovers removes the entries that only look like failed backups. If there is nothing else, they keep their verdicts.
func (f *Folder) removeLeftovers() {
	lastRuns := map[string]time.Time{} // by each path that holds a backup, without its date
	for _, b := range f.Backups {
		if b.hasFailed() && !b.IsSealed() {
			continue
		}
		when := f.timeOf(b.Entry).Estimate()
		for name := placeOf(b.Entry); name != path.Dir(name); name = path.Dir(name) {
			if key := strings.Join(jobWords(name), " "); !when.Before(lastRuns[key]) {
				lastRuns[key] = when
			}
		}
	}
	hasOwnBackups := slices.ContainsFunc(f.Backups, func(b *Backup) bool { return !b.MayBeUnrelated() })
	scripts := lists.Where(f.Backups, func(b *Backup) bool { return b.hasFailed() && f.isPartOfApplication(b) })
	isLeftover := func(b *Backup) bool {
		switch name := outerPath(b.Entry); {
		case b.MayBeUnrelated() && hasOwnBackups && !b.IsArgument(): // folders are often shared with other jobs
			f.Ignored = append(f.Ignored, b.Entry)
		case len(lastRuns) == 0 || !b.hasFailed():
			return false
		case slices.Contains(scripts, b), isVacant(b, lastRuns):
			f.Ignored = append(f.Ignored, b.file())
		case f.IsBeingWritten != nil && f.IsBeingWritten(name):
			f.Running = append(f.Running, b.file())
			f.running = append(f.running, b)
		case unfinishedSuffix.MatchString(name), rsyncTemporary.MatchString(name):
			f.Ignored = append(f.Ignored, b.file())
			f.Unfinished = append(f.Unfinished, b)
		default:
			return false
		}
		return true
	}
	f.Backups = slices.DeleteFunc(f.Backups, isLeftover)
	f.Absent = slices.DeleteFunc(f.Absent, isLeftover)
}

// findDiedRuns warns of each job whose last run has left only an unfinished file.
func (f *Folder) findDiedRuns() {
	isWarned := map[*Series]bool{}
	for _, rest := range slices.SortedFunc(slices.Values(f.Unfinished), func(a, b *Backup) int { return Compare(b, a) }) {
		ofJob := f.seriesOfLeftover(rest)
		if len(ofJob) == 0 { // it may be the first run of a job, so any later backup ends the alarm
			ofJob = lists.Where(f.Series, func(s *Series) bool { return s.LastRun() != nil })
		}
		if len(ofJob) == 0 {
			continue
		}

		// Beside a good backup of the same run, it is that of an attempt or of a copy.
		s := slices.MaxFunc(ofJob, func(a, b *Series) int { return Compare(a.LastRun(), b.LastRun()) })
		isLater := f.timeOf(rest.Entry).Estimate().Sub(f.timeOf(s.LastRun().Entry).Estimate()) >= minInterval
		if isLater && !s.IsDropped && !isWarned[s] {
			isWarned[s] = true
			s.Changes.warn(report.Late, "the last run did not finish: it left only "+f.RelativePath(rest.file())+"; check that job")
		}
	}
}

// seriesOfLeftover returns the series whose finished runs are named as an unfinished file was to be. An archive may have several.
func (f *Folder) seriesOfLeftover(rest *Backup) []*Series {
	words := jobWords(finishedName(placeOf(rest.Entry)))
	isNamedSo := func(b *Backup) bool {
		return slices.Equal(jobWords(placeOf(b.Entry)), words) || b.In.Archive != nil && slices.Equal(jobWords(b.In.Archive.Place), words)
	}
	return lists.Where(f.Series, func(s *Series) bool { return s.LastRun() != nil && slices.ContainsFunc(s.Backups, isNamedSo) })
}

// finishedName returns the path that an unfinished file was to get.
func finishedName(name string) string {
	dir, base := path.Split(name)
	if strings.HasPrefix(base, ".") && rsyncTemporary.MatchString(base) {
		base = strings.TrimSuffix(base[1:], path.Ext(base))
	}
	dir = strings.TrimSuffix(strings.TrimSuffix(dir, ".rsync-partial/"), ".~tmp~/")
	return unfinishedSuffix.ReplaceAllString(dir+base, "")
}

// removeReplacedArchives lets Latest skip a damaged archive of other files, such as those of /etc, once its job has written an intact one.
func (f *Folder) removeReplacedArchives() {
	// Next to members, each archive may be the copy of another one.
	if !f.Latest || len(f.Absent) == 0 || len(f.Members) > 0 {
		return
	}

	lastIntact := map[string]time.Time{}
	for _, e := range f.List.Entries {
		if e.Content == nil || e.Content.Defect() != nil {
			continue
		}
		if key, when := locationOf(cleanPath(e)), f.timeOf(e).Estimate(); when.After(lastIntact[key]) {
			lastIntact[key] = when
		}
	}

	isReplaced := func(b *Backup) bool {
		failed := &item{date: b.Time, isDated: f.hasDatedName(b.Entry)}
		return !b.IsDir && failed.precedes(lastIntact[locationOf(cleanPath(b.Entry))])
	}
	for _, b := range lists.Where(f.Absent, isReplaced) {
		f.Ignored = append(f.Ignored, b.Entry)
	}
	f.Absent = slices.DeleteFunc(f.Absent, isReplaced)
}

// isVacant reports whether a directory has no files because retention has deleted them, or because its weekday has not come yet.
func isVacant(b *Backup, lastRuns map[string]time.Time) bool {
	if b.Kind != Missing || !b.IsDir || b.In.Archive != nil {
		return false
	}
	name := cleanPath(b.Entry)
	ownName := prose.Either(b.IsArgument(), path.Base(name), b.Member)
	date := stampOf(ownName).time
	isPast := !date.IsZero() && date.Add(24*time.Hour).Compare(lastRuns[strings.Join(jobWords(b.Place), " ")]) <= 0
	isSlot := date.IsZero() && calendarName.MatchString(strings.ReplaceAll(ownName, "_", "-"))
	return (isPast || isSlot) && hasNoFiles(b.In.FS(), b.Member)
}

func hasNoFiles(fsys fs.FS, dir string) bool {
	return fs.WalkDir(fsys, dir, func(_ string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			return fs.ErrExist
		}
		return err
	}) == nil
}
