//go:build trials

package life

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

// The goal: the median time to the first write exceeds the guide's by at most these seconds.
const goalSeconds = 3

// recordedLag is how many seconds after the guide's the median first write comes in a good run. A slower run is no reason to raise it.
var recordedLag = map[string]float64{"galera": 4.2, "incus": -4.7}

// clearlyLater times the recorded lag is a regression.
const clearlyLater = 1.5

// check returns the first criterion that an outage violates.
func (r raceResult) check() error {
	ours, guide := r.Lastwrite, r.Guide
	hasSpreadDamage := r.Category == donor && guide.IntactCopies == 0
	switch {
	case r.Category == donor && ours.IntactCopies == 0:
		return errors.New("no intact copy of the damaged table remains")
	case !ours.IsFinished && guide.IsFinished && !hasSpreadDamage:
		return errors.New("only the guide has finished at the first attempt: " + ours.Failure)
	case ours.Lost == unmeasured: // otherwise a script that always stops would lose nothing
		return errors.New("no member serves, so the loss is unknown: " + ours.Failure)
	case ours.IsFinished && !ours.HasEqualRows:
		return errors.New("the members' rows are unequal or unreadable")
	case r.Category != hard && ours.Lost > 0: // an ordinary outage leaves every write on a member that returns
		return fmt.Errorf("%d acknowledged writes are lost", ours.Lost)
	case guide.Lost != unmeasured && ours.Lost > guide.Lost:
		return fmt.Errorf("%d acknowledged writes are lost, and the guide loses %d", ours.Lost, guide.Lost)
	case isUpperBound(r.Announced) && uint64(ours.Lost) > r.Announced.Entries:
		return fmt.Errorf("%d acknowledged writes are lost, and the answer says %q", ours.Lost, r.Announced.Text)
	}
	return nil
}

// isUpperBound reports whether a reader takes a statement for the most that is lost. A condition excuses nothing.
func isUpperBound(stated analyze.Losses) bool {
	return stated.Known || stated.Kind == analyze.LosesNothing || stated.Entries > 0 && !strings.Contains(stated.Amount, "at least")
}

// checkMedians grades each family whose ordinary outages all have a result. It describes the distance to the goal, and fails only on a regression.
func checkMedians(results []raceResult) (distances string, failures error) {
	for _, family := range slices.Sorted(maps.Keys(recordedLag)) {
		rows := inGroup(results, groupName(ordinary, family))
		isPending := func(o listedOutage) bool {
			return o.category == ordinary && o.family == family && !slices.ContainsFunc(rows, func(r raceResult) bool { return r.Outage == o.name })
		}
		if len(rows) == 0 || slices.ContainsFunc(listedOutages, isPending) {
			continue
		}

		ours, guides := medians(rows, firstWrite)
		goal := guides + goalSeconds
		limit := max(goal, guides+clearlyLater*recordedLag[family])
		distances += fmt.Sprintf("%s: first write after %.1f s; the guide %.1f s, the goal %.1f s (%+.1f s), the limit %.1f s\n",
			family, ours, guides, goal, ours-goal, limit)

		if isInTime := ours <= limit; !isInTime { // also without a median
			failures = errors.Join(failures, fmt.Errorf("%s: the first write is %.1f s after the guide's, and was %.1f s", family, ours-guides, recordedLag[family]))
		}
	}
	return distances, failures
}

func TestCriteriaOfAnOutage(t *testing.T) {
	losing := func(lost int) routeResult { return routeResult{IsFinished: true, HasEqualRows: true, Lost: lost} }
	down := routeResult{Lost: unmeasured}
	five := analyze.Losses{Kind: analyze.LosesData, Entries: 5, Amount: "5 transactions"}

	assert.NoError(t, raceResult{Lastwrite: losing(0), Guide: losing(0)}.check())
	assert.NoError(t, raceResult{Category: hard, Lastwrite: losing(5), Guide: losing(5), Announced: five}.check())
	assert.NoError(t, raceResult{Category: hard, Lastwrite: losing(5), Guide: down, Announced: five}.check())
	assert.NoError(t, raceResult{Category: donor, Lastwrite: routeResult{IntactCopies: 1}, Guide: routeResult{IsFinished: true}}.check())

	for name, r := range map[string]raceResult{
		"a stop":              {Lastwrite: routeResult{HasEqualRows: true}, Guide: losing(0)},
		"both stay down":      {Category: hard, Lastwrite: down, Guide: down},
		"no intact copy":      {Category: donor, Guide: down},
		"unnoticed damage":    {Category: donor, Lastwrite: routeResult{IsFinished: true, IntactCopies: 1}, Guide: down},
		"unequal rows":        {Lastwrite: routeResult{IsFinished: true}, Guide: down},
		"an ordinary loss":    {Lastwrite: losing(5), Guide: losing(5), Announced: five},
		"more than the guide": {Category: hard, Lastwrite: losing(5), Guide: losing(4), Announced: five},
		"more than announced": {Category: hard, Lastwrite: losing(6), Guide: losing(9), Announced: five},
		"a condition":         {Category: hard, Lastwrite: losing(1), Guide: losing(9), Announced: analyze.Losses{Kind: analyze.LosesNothing}},
	} {
		assert.Error(t, r.check(), name)
	}
}

func TestCriterionOfTheMedians(t *testing.T) {
	all := func(ours, guides float64) (results []raceResult) {
		for _, o := range listedOutages {
			results = append(results, raceResult{
				Family: o.family, Outage: o.name, Category: o.category,
				Lastwrite: routeResult{FirstWrite: ours}, Guide: routeResult{IsFinished: true, FirstWrite: guides},
			})
		}
		return results
	}

	check := func(results []raceResult) error {
		_, err := checkMedians(results)
		return err
	}

	lags := slices.Sorted(maps.Values(recordedLag))
	tooLate := max(goalSeconds, clearlyLater*lags[len(lags)-1]) + 0.1

	assert.NoError(t, check(all(10+goalSeconds, 10)))
	assert.NoError(t, check(all(10+lags[0], 10)), "as recorded")
	assert.Error(t, check(all(10+tooLate, 10)))
	assert.Error(t, check(all(100+tooLate, 100)))
	assert.Error(t, check(all(never, 50)))
	assert.NoError(t, check(all(100+tooLate, 100)[:1]), "a partial run")

	distances, _ := checkMedians(all(15.5, 10))
	assert.Contains(t, distances, "(+2.5 s)")
}
