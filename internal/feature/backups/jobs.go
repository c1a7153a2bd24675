package backups

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/inventory"
)

// A jobRun is a backup, opened or not, whose job is sought.
type jobRun struct {
	entry *inventory.Entry
	time  time.Time
	// content identifies the server, the databases and the kind, as the backup states them; "" if it states none.
	content string
	name    string // the key of its path
	job     string // the result of assignJobs
}

var digits = regexp.MustCompile(`\d+`)

func areConcurrent(a, b time.Time) bool { return a.Sub(b).Abs() < minInterval }

// assignJobs gives the runs of one job the same key. Runs of the same content are one job whatever their names, unless their
// times show that several jobs write such backups: servers that are all called localhost, or a file for each table.
// Without a content, the name decides.
func (f *Folder) assignJobs(all []*jobRun) {
	all = slices.SortedStableFunc(slices.Values(all), func(a, b *jobRun) int { return cmp.Or(a.time.Compare(b.time), cmp.Compare(a.entry.Path, b.entry.Path)) })
	for _, same := range groupBy(all, func(r *jobRun) string { return r.content + "\x00" + r.name }) {
		f.separateNumberedServers(same)
	}
	for content, same := range groupBy(all, func(r *jobRun) string { return r.content }) {
		isOwnJob := coexistingNames(same)
		for _, r := range same {
			r.job = content + "\x00"
			if content == "" || isOwnJob[r.name] {
				r.job += r.name
			}
		}
	}
}

// separateNumberedServers puts the numbers back into names such as db-1 and db-2, if they were written together and so count no runs.
func (f *Folder) separateNumberedServers(oldestFirst []*jobRun) {
	const shortestDate = 6
	for i, r := range oldestFirst[1:] {
		name := withoutRun(f.RelativePath(r.entry))
		isCounter := !strings.Contains(name, "#") && len(strings.Join(digits.FindAllString(name, -1), "")) < shortestDate
		other := oldestFirst[i].entry
		differsInNumbers := pattern(outerPath(other)) == pattern(outerPath(r.entry))
		if isCounter && differsInNumbers && areConcurrent(oldestFirst[i].time, r.time) {
			for _, r := range oldestFirst {
				r.name = undatedPath(r.entry)
			}
			return
		}
	}
}

// coexistingNames returns the names that are written at the same time as another, take turns with another, or number servers.
func coexistingNames(oldestFirst []*jobRun) map[string]bool {
	const shortestRotation = 3
	coexists := map[string]bool{}
	byName := groupBy(oldestFirst, func(r *jobRun) string { return r.name })
	for i, r := range oldestFirst[1:] {
		before := oldestFirst[i]
		areSinglesOfOneNight := len(byName[before.name])+len(byName[r.name]) == 2 && r.time.Sub(before.time) < oneNight
		if before.name != r.name && (areConcurrent(before.time, r.time) || areSinglesOfOneNight) {
			coexists[before.name] = true
			coexists[r.name] = true
		}
	}
	repeated := slices.DeleteFunc(slices.Clone(oldestFirst), func(r *jobRun) bool { return len(byName[r.name]) == 1 })
	for i := 1; i < len(repeated); i++ {
		if r := repeated[i]; repeated[i-1].name != r.name && byName[r.name][0] != r {
			coexists[repeated[i-1].name] = true
			coexists[r.name] = true
		}
	}
	for _, peers := range groupBy(oldestFirst, func(r *jobRun) string { return digits.ReplaceAllString(r.name, "#") }) {
		names := groupBy(peers, func(r *jobRun) string { return r.name })
		isRotation := len(names) >= shortestRotation && len(names) == len(peers)
		for name := range names {
			coexists[name] = coexists[name] || len(names) > 1 && !isRotation
		}
	}
	return coexists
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
