package backups

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
)

// A jobRun is a backup, opened or not, whose job is sought.
type jobRun struct {
	entry *pathlist.Entry
	path  string // of the entry, or of its archive if that stands for it
	time  time.Time
	// content identifies the server, the databases and the kind, as the backup states them; "" if it states none.
	content string
	name    string // the key of its path
	job     string // the result of assignJobs
}

func (r *jobRun) undatedPath() string { return withoutRun(r.path) + dumpSuffix(r.entry) }

var digits = regexp.MustCompile(`\d+`)

func areConcurrent(a, b time.Time) bool { return a.Sub(b).Abs() < minInterval }

// assignJobs gives the runs of one job the same key. When in doubt, runs stay apart: a job that has stopped must not
// pass for the past of another. Servers that are all called localhost write the same content, so a name that repeats
// is a job of its own. Only the names that occur once are joined.
func (f *Folder) assignJobs(all []*jobRun) {
	all = slices.SortedStableFunc(slices.Values(all), func(a, b *jobRun) int {
		return cmp.Or(a.time.Compare(b.time), cmp.Compare(a.entry.Path, b.entry.Path))
	})
	for _, same := range groupBy(all, func(r *jobRun) string { return r.content + "\x00" + r.name }) {
		f.separateNumberedServers(same)
	}

	for content, same := range groupBy(all, func(r *jobRun) string { return r.content }) {
		for _, r := range same {
			r.job = r.name
		}
		if content != "" {
			joinSingleNames(same)
		}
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
		differsInNumbers := pattern(oldestFirst[i].path) == pattern(r.path)
		if isCounter && differsInNumbers && areConcurrent(oldestFirst[i].time, r.time) {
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
