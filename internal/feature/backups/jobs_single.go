package backups

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

var (
	// storageWord matches the words that say where a job keeps a run, or who started it.
	storageWord = regexp.MustCompile(`^(archive[ds]?|old|previous|last|latest|current|manual)$`)
	// snapshotLevel matches the directories of the default levels of rsnapshot (rsnapshot.conf.default.in).
	snapshotLevel = regexp.MustCompile(`\b(alpha|beta|gamma|delta)\.\d+(/|$)`)
)

// A namedRun is a run with a content, and the words of its path that may identify its job.
type namedRun struct {
	*jobRun
	words   []string
	folder  string // the words of its directory
	isDated bool
}

func (r *namedRun) key() string { return strings.Join(r.words, " ") }

func (f *Folder) nameRun(r *jobRun) *namedRun {
	where := outerPath(r.entry)
	level := snapshotLevel.FindStringSubmatch(where)
	identifying := func(words []string) []string {
		return lists.Where(words, func(word string) bool {
			return !storageWord.MatchString(word) && (level == nil || word != level[1])
		})
	}
	return &namedRun{
		jobRun:  r,
		words:   identifying(splitWords(strings.TrimSuffix(r.name, ".sql"))),
		folder:  strings.Join(identifying(jobWords(path.Dir(where))), " "),
		isDated: f.hasDatedName(r.entry),
	}
}

// joinSingleNames sets the jobs of runs with the same content. A name that occurs once may have a random part, or be
// that of a dump by hand.
func (f *Folder) joinSingleNames(oldestFirst []*jobRun) {
	all := lists.Map(oldestFirst, f.nameRun)
	byName := groupBy(all, (*namedRun).key)
	for _, r := range all {
		r.job = r.key()
	}

	// Each repeated name is represented by its newest run.
	repeated := lists.Where(all, func(r *namedRun) bool {
		same := byName[r.key()]
		return len(same) > 1 && r == same[len(same)-1]
	})
	slices.Reverse(repeated)

	var singles []*namedRun
	isNumbered := numberedServers(all)
	for i, r := range all {
		if len(byName[r.key()]) > 1 || isNumbered[r.key()] || hasConcurrentNeighbour(all, i) {
			continue
		}
		if job := r.repeatedJob(repeated); job != nil {
			r.job = job.job
		} else if !slices.ContainsFunc(repeated, r.isPeerOf) {
			singles = append(singles, r)
		}
	}
	joinByFolder(singles)
}

// repeatedJob returns the repeated name to which a single one belongs, nil if there is none.
func (r *namedRun) repeatedJob(repeated []*namedRun) *namedRun {
	neighbours := lists.Where(repeated, func(job *namedRun) bool { return job.folder == r.folder })

	// It has the name of the job, and a random part.
	job := lists.First(neighbours, func(job *namedRun) bool {
		return !slices.ContainsFunc(job.words, func(word string) bool { return !slices.Contains(r.words, word) })
	})
	if job != nil || slices.ContainsFunc(neighbours, r.isPeerOf) {
		return job
	}

	// A dump by hand goes to the job that ran last, so that it hides no job that has stopped.
	return lists.First(neighbours, func(*namedRun) bool { return true })
}

// isPeerOf reports whether two paths have one form and differ in one word, as those of two servers do.
func (r *namedRun) isPeerOf(other *namedRun) bool {
	if r.isDated != other.isDated || len(r.words) != len(other.words) {
		return false
	}
	differences := 0
	for i, word := range r.words {
		if word != other.words[i] {
			differences++
		}
	}
	return differences == 1
}

// joinByFolder joins the single names that belong to no repeated one. They stay apart if their folders do.
func joinByFolder(oldestFirst []*namedRun) {
	byFolder := groupBy(oldestFirst, func(r *namedRun) string { return r.folder })
	isOfOneNight := func(i, k int) bool {
		return k >= 0 && k < len(oldestFirst) && oldestFirst[i].time.Sub(oldestFirst[k].time).Abs() < oneNight
	}

	for i, r := range oldestFirst {
		switch {
		case isOfOneNight(i, i-1), isOfOneNight(i, i+1): // servers or tables with one file each
		case r.isDated, len(byFolder[r.folder]) > 1:
			r.job = "\x00" + r.folder
		default: // the folder may be the name of the run
			r.job = "\x00\x00"
		}
	}
}

// hasConcurrentNeighbour reports whether another run was written at the time of the one at index i.
func hasConcurrentNeighbour(oldestFirst []*namedRun, i int) bool {
	when := oldestFirst[i].time
	return i > 0 && areConcurrent(oldestFirst[i-1].time, when) ||
		i+1 < len(oldestFirst) && areConcurrent(oldestFirst[i+1].time, when)
}

// numberedServers returns the names that differ from another only in numbers, unless those count the runs of a job.
func numberedServers(all []*namedRun) map[string]bool {
	const shortestRotation = 3
	isNumbered := map[string]bool{}
	for _, peers := range groupBy(all, func(r *namedRun) string { return digits.ReplaceAllString(r.key(), "#") }) {
		names := groupBy(peers, (*namedRun).key)
		isRotation := len(names) >= shortestRotation && len(names) == len(peers)
		for name := range names {
			isNumbered[name] = len(names) > 1 && !isRotation
		}
	}
	return isNumbered
}
