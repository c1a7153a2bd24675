//go:build trials

package life

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
)

// The share of the answers on a route that are plain and right: the goal, and the lowest that a run has had.
const goalOfPlainAnswers, recordedPlainAnswers = 0.9, 19.0 / 24

// recordedFalseForecasts is the share of the forecasts of an IST that were false.
const recordedFalseForecasts = 8.0 / 39

// Totals of the forecasts of an IST.
const (
	istForecasts          = "galera: forecasts of an IST"
	unforeseeableForecast = istForecasts + " that are FALSE, for a cause outside the evidence"
)

// isClearlyMore reports whether more of some draws went badly than chance explains: by three standard deviations of the recorded share.
func isClearlyMore(bad, draws int, recorded float64) bool {
	expected := recorded * float64(draws)
	return float64(bad) > expected+3*math.Sqrt(expected*(1-recorded))
}

// checkShares describes the distance of a run to its goals, and fails only on a regression. A wrong answer has failed its life already.
func checkShares(totals map[string]int, families []string, outages int) (distances string, failures error) {
	goal := int(math.Ceil(goalOfPlainAnswers * float64(outages)))
	for _, family := range families {
		for _, route := range routes {
			plain := totals[gradeKey(family, route.name, oracle.Plain)]
			distances += fmt.Sprintf("%s, %s: %d of %d answers are plain and right; the goal is %d (%+d)\n", family, route.name, plain, outages, goal, plain-goal)

			if isClearlyMore(outages-plain, outages, 1-recordedPlainAnswers) {
				failures = errors.Join(failures, fmt.Errorf("%s, %s: clearly fewer answers are plain and right than the recorded ones", family, route.name))
			}
		}
	}

	missed, forecasts := totals[unforeseeableForecast], totals[istForecasts]
	distances += fmt.Sprintf("%d of %d forecasts of an IST are false for a cause outside the evidence; the goal is 0\n", missed, forecasts)
	if isClearlyMore(missed, forecasts, recordedFalseForecasts) {
		failures = errors.Join(failures, errors.New("clearly more forecasts are false than the recorded ones"))
	}
	return distances, failures
}

func TestCriteriaOfTheLives(t *testing.T) {
	check := func(plain, falseForecasts int) (string, error) {
		totals := map[string]int{istForecasts: 35, unforeseeableForecast: falseForecasts}
		for _, route := range routes {
			totals[gradeKey("galera", route.name, oracle.Plain)] = plain
		}
		return checkShares(totals, []string{"galera"}, 24)
	}

	distances, err := check(18, 8)
	assert.NoError(t, err, "as recorded")
	assert.Contains(t, distances, "the goal is 22 (-4)")

	_, err = check(11, 8)
	assert.Error(t, err)

	_, err = check(18, 16)
	assert.Error(t, err)
}
