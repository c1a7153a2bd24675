package backups

import (
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	// storageWord matches the words that say where a job keeps a run.
	storageWord = regexp.MustCompile(`^(archive[ds]?|old|previous|last|latest|current)$`)
	// randomSuffix matches a word at the end of a name that may be random: it follows the date, or has the mixed case of mktemp.
	randomSuffix = regexp.MustCompile(`#[-.]([[:alnum:]]+)(?:/|$)|[-.]([[:alnum:]]+[A-Z][[:alnum:]]*)(?:/|$)`)
	// numberedServer matches the words whose numbers never count runs.
	numberedServer = regexp.MustCompile(`^((db|web|app|` + serverWords + `)?\d+|\pL*33\d\d)$`)
)

// A namedRun is a run with a content, and the words of its path that may identify its job.
type namedRun struct {
	*jobRun
	words []string
}

func (r *namedRun) key() string { return strings.Join(r.words, " ") }

func nameRun(r *jobRun) *namedRun {
	level := snapshotLevel.FindStringSubmatch(r.path)
	words := lists.Where(splitWords(strings.TrimSuffix(r.name, ".sql")), func(word string) bool {
		return !storageWord.MatchString(word) && (level == nil || word != level[1])
	})
	return &namedRun{jobRun: r, words: words}
}

// joinSingleNames sets the jobs of runs with the same content. Each name is a job. Only one that occurs once can join
// another: it may have a random part or a counter.
func joinSingleNames(oldestFirst []*jobRun) {
	all := lists.Map(oldestFirst, nameRun)
	for _, r := range all {
		r.job = r.key()
	}

	for _, stemOf := range []func(*namedRun) string{(*namedRun).withoutSuffix, (*namedRun).withoutCounter} {
		joinByStem(all, stemOf)
	}
}

// joinByStem joins single names to the repeated name that is their stem, or else to each other if they take turns.
func joinByStem(oldestFirst []*namedRun, stemOf func(*namedRun) string) {
	byJob := groupBy(oldestFirst, func(r *namedRun) string { return r.job })
	singles := lists.Where(oldestFirst, func(r *namedRun) bool { return len(byJob[r.job]) == 1 })

	for stem, same := range groupBy(singles, stemOf) {
		if len(byJob[stem]) > 1 || takeTurns(same) {
			for _, r := range same {
				r.job = stem
			}
		}
	}
}

// takeTurns reports whether names look like the slots of one job. Two may be two servers, of which one has stopped. Of more
// servers, the others still write in the same night.
func takeTurns(oldestFirst []*namedRun) bool {
	const shortestRotation = 3
	for i := 1; i < len(oldestFirst); i++ {
		if oldestFirst[i].time.Sub(oldestFirst[i-1].time) < oneNight {
			return false
		}
	}
	return len(oldestFirst) >= shortestRotation
}

func (r *namedRun) withoutSuffix() string {
	words := r.words
	for _, m := range randomSuffix.FindAllStringSubmatch(withoutRun(r.path), -1) {
		words = lists.Where(r.words, func(word string) bool { return word != strings.ToLower(m[1]+m[2]) })
	}
	return strings.Join(words, " ")
}

func (r *namedRun) withoutCounter() string {
	return strings.Join(lists.Map(r.words, func(word string) string {
		if numberedServer.MatchString(word) {
			return word
		}
		return digits.ReplaceAllString(word, "#")
	}), " ")
}
