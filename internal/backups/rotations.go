package backups

import (
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/backups/schedule"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// A rotation is runs with the same content whose names differ in one word, as weekdays in any language or counters do. That word
// names a slot. It could as well name a server, so only the times and the contents decide.

const (
	// fewestSlots is how many names can show a rotation. Two may be two servers, of which one has stopped.
	fewestSlots = 3
	// workingWeek is how many are needed if something else suggests servers.
	workingWeek = 5
)

// numberedServer matches the words whose numbers seldom count runs.
var numberedServer = regexp.MustCompile(`^((db|web|app|` + serverWords + `)?\d+|\pL*33\d\d)$`)

// A slotRun is a run, and the word of its name that may be a slot.
type slotRun struct {
	*namedRun
	at   int
	when time.Time
}

func (r slotRun) word() string { return r.words[r.at] }

func (r slotRun) stem() string { return r.key(slices.Concat(r.words[:r.at], r.words[r.at+1:])) }

// joinRotations gives the runs of each rotation the job of their name without the slot.
func joinRotations(all []*namedRun, timeOf func(*jobRun) time.Time) {
	var candidates []slotRun
	for _, r := range all {
		for at := range r.words {
			candidates = append(candidates, slotRun{r, at, timeOf(r.jobRun)})
		}
	}
	slices.SortStableFunc(candidates, func(a, b slotRun) int { return a.when.Compare(b.when) })

	// A job may fill a daily and a monthly slot in one night.
	groups := groupBy(candidates, func(r slotRun) string { return r.stem() + "\x00" + scheduleOf(r.entry) })
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		if runs := groups[key]; isRotation(runs) {
			isDoubted := mayBeOfServers(runs)
			for _, r := range runs {
				r.job, r.slot = r.stem(), prose.If(isDoubted, "%s", r.word())
			}
		}
	}
}

func isRotation(oldestFirst []slotRun) bool {
	slots := len(groupBy(oldestFirst, slotRun.word))
	if slots == 1 {
		return false
	}

	turns := turnsOf(oldestFirst)
	if areWeekdays(oldestFirst) && len(turns) > 0 {
		return !areOfSeveralServers(turns)
	}
	if slots < fewestSlots {
		return false
	}

	interval := schedule.New(lists.Map(turns, func(r slotRun) time.Time { return r.when })).Interval()
	if interval == 0 || areOfSeveralServers(turns) {
		return false
	}

	isCalendar := interval == day || interval >= schedule.Week
	isOneRound := isCalendar && len(turns) == slots

	// The file of one working day may have failed, or been deleted.
	lacksOneDay := slots == workingWeek-1 && interval == day && !slices.ContainsFunc(turns, slotRun.isNamedLikeAServer)
	return slots >= workingWeek || isOneRound && (lacksOneDay || !slices.ContainsFunc(turns, slotRun.mayNameAServer))
}

// areWeekdays takes no abbreviations, because a few of those can be anything.
func areWeekdays(runs []slotRun) bool {
	const shortestName = 5
	words := lists.Distinct(runs, slotRun.word)
	return wallclock.AreWeekdays(words) && !slices.ContainsFunc(words, func(word string) bool { return len(word) < shortestName })
}

// mayBeOfServers reports whether the slots of a rotation are neither counters nor weekdays. Clones named east, west, north and south may
// take turns too. One age does for their check, but a restore must not choose among them.
func mayBeOfServers(runs []slotRun) bool {
	words := lists.Distinct(runs, slotRun.word)
	isNumber := func(word string) bool { return digits.FindString(word) == word }
	areCounters := len(lists.Where(words, isNumber)) == len(words) || !slices.ContainsFunc(runs, slotRun.mayNameAServer)
	return !areCounters && !wallclock.AreWeekdays(words)
}

// mayNameAServer is false only for a counter.
func (r slotRun) mayNameAServer() bool {
	return r.isNamedLikeAServer() || !digits.MatchString(r.word())
}

func (r slotRun) isNamedLikeAServer() bool {
	return r.content == "" || numberedServer.MatchString(r.word())
}

// turnsOf returns the first run of each turn of a slot. It returns nil if the slots do not take turns: the jobs of several servers
// write in the same night, or one after the other for more than a day.
func turnsOf(oldestFirst []slotRun) (turns []slotRun) {
	for _, r := range oldestFirst {
		if len(turns) == 0 {
			turns = append(turns, r)
			continue
		}

		last := turns[len(turns)-1]
		switch since := r.when.Sub(last.when); {
		case r.word() != last.word() && since < oneNight:
			return nil
		case r.word() != last.word(), since > schedule.Week-schedule.Drift:
			turns = append(turns, r)
		case since > day-schedule.MinInterval:
			return nil
		}
	}
	return turns
}

// areOfSeveralServers reports whether the positions or the rows of the runs that were read deny one history.
func areOfSeveralServers(oldestFirst []slotRun) bool {
	read := lists.Where(oldestFirst, func(r slotRun) bool { return r.backup != nil && r.backup.IsGood() })
	for i := 1; i < len(read); i++ {
		if earlier, later := read[i-1].backup, read[i].backup; later.contradicts(earlier) || kinshipByRows(earlier, later) == differentServers {
			return true
		}
	}
	return false
}
