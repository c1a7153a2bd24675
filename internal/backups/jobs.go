package backups

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// A jobRun is a backup, opened or not, whose job is sought.
type jobRun struct {
	entry  *pathlist.Entry
	backup *Backup // nil if it was not opened
	path   string  // of the entry, or of its archive if that stands for it
	time   wallclock.Time
	// content identifies the server, the databases and the kind, as the backup states them; "" if it states none.
	content string
	name    string // the key of its path
	job     string // the result of assignJobs
	slot    string // the word of its name that a rotation takes for a turn, although it may name a server; otherwise ""
}

func (r *jobRun) undatedPath() string { return withoutRun(r.path) + dumpSuffix(r.entry) }

func (r *jobRun) ownTime() time.Time { return r.time.Estimate() }

// storedTime differs from ownTime for the copies of an old dump.
func (r *jobRun) storedTime() time.Time {
	if r.backup == nil {
		return r.ownTime()
	}
	return cmp.Or(r.backup.listedTime, r.time).Estimate()
}

var digits = regexp.MustCompile(`\d+`)

func areConcurrent(a, b wallclock.Time) bool {
	return a.Estimate().Sub(b.Estimate()).Abs() < minInterval
}

// assignJobs gives the runs of one job the same key. When in doubt, runs stay apart: a job that has stopped must not
// pass for the past of another. Servers that are all called localhost write the same content, so a name that repeats
// is a job of its own. Only random suffixes and rotations are joined.
func (f *Folder) assignJobs(all []*jobRun) {
	all = slices.SortedStableFunc(slices.Values(all), func(a, b *jobRun) int {
		return cmp.Or(a.time.Estimate().Compare(b.time.Estimate()), cmp.Compare(a.entry.Path, b.entry.Path))
	})
	for _, same := range groupBy(all, func(r *jobRun) string { return r.content + "\x00" + r.name }) {
		f.separateNumberedServers(same)
	}

	for content, same := range groupBy(all, func(r *jobRun) string { return r.content }) {
		named := lists.Map(same, nameRun)
		for _, r := range named {
			r.job = prose.Either(content == "", r.name, r.key(r.words))
		}

		if content != "" {
			joinRandomSuffixes(named)
		} else { // a run that failed or was not opened may have any content
			named = lists.Where(named, func(r *namedRun) bool { return r.backup != nil && (r.backup.IsGood() || r.backup.IsSealed()) })
		}
		joinRotations(named, (*jobRun).ownTime)
		joinRotations(named, (*jobRun).storedTime)

		for _, r := range same {
			r.job = content + "\x00" + r.job
		}
	}
}

// separateNumberedServers puts the numbers back into names such as db-1 and db-2, if they were written together and so count no runs.
func (f *Folder) separateNumberedServers(oldestFirst []*jobRun) {
	const shortestDate = 6
	for i, r := range oldestFirst[1:] {
		name := withoutRun(f.RelativePath(r.entry))
		isCounter := !strings.Contains(name, "#") && len(strings.Join(digits.FindAllString(name, -1), "")) < shortestDate
		if isCounter && areConcurrent(oldestFirst[i].time, r.time) && pattern(oldestFirst[i].path) == pattern(r.path) {
			for _, r := range oldestFirst {
				r.name = r.undatedPath()
			}
			return
		}
	}
}

// groupBy keeps the order of the elements in each group.
func groupBy[T any](all []T, keyOf func(T) string) map[string][]T {
	groups := map[string][]T{}
	for _, element := range all {
		key := keyOf(element)
		groups[key] = append(groups[key], element)
	}
	return groups
}

var (
	// storageWord matches the words that say where a job keeps a run.
	storageWord = regexp.MustCompile(`^(archive[ds]?|old|previous|last|latest|current)$`)
	// randomSuffix matches a word at the end of a name that may be random: it follows the date, or has the mixed case of mktemp.
	randomSuffix = regexp.MustCompile(`#[-.]([[:alnum:]]+)(?:/|$)|[-.]([[:alnum:]]+[A-Z][[:alnum:]]*)(?:/|$)`)
)

// A namedRun is a run, and the words of its path that may identify its job.
type namedRun struct {
	*jobRun
	words []string
}

func (r *namedRun) key(words []string) string { return strings.Join(words, " ") + dumpSuffix(r.entry) }

func nameRun(r *jobRun) *namedRun {
	level := snapshotLevel.FindStringSubmatch(r.path)
	words := lists.Where(splitWords(strings.TrimSuffix(r.name, ".sql")), func(word string) bool {
		return !storageWord.MatchString(word) && (level == nil || word != level[1])
	})
	return &namedRun{jobRun: r, words: words}
}

// joinRandomSuffixes joins the names that occur once to the repeated name without their suffix, or else to each other if they take turns.
func joinRandomSuffixes(oldestFirst []*namedRun) {
	byJob := groupBy(oldestFirst, func(r *namedRun) string { return r.job })
	singles := lists.Where(oldestFirst, func(r *namedRun) bool { return len(byJob[r.job]) == 1 })

	for stem, same := range groupBy(singles, (*namedRun).withoutSuffix) {
		if len(byJob[stem]) > 1 || takeTurns(same) {
			for _, r := range same {
				r.job = stem
			}
		}
	}
}

// takeTurns reports whether names look like the runs of one job. Of several servers, some write in the same night.
func takeTurns(oldestFirst []*namedRun) bool {
	for i := 1; i < len(oldestFirst); i++ {
		if oldestFirst[i].time.Estimate().Sub(oldestFirst[i-1].time.Estimate()) < oneNight {
			return false
		}
	}
	return len(oldestFirst) >= fewestSlots
}

func (r *namedRun) withoutSuffix() string {
	words := r.words
	for _, m := range randomSuffix.FindAllStringSubmatch(withoutRun(r.path), -1) {
		words = lists.Where(r.words, func(word string) bool { return word != strings.ToLower(m[1]+m[2]) })
	}
	return r.key(words)
}
