package script

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// adoptionSettings returns what galera_adoption.sh needs to accept a joiner that the script has not started.
// It returns nothing for a node that only the script may start.
func (s *schedule) adoptionSettings(node string) []setting {
	if !s.canAdopt(node) {
		return nil
	}

	var required []string
	for i, c := range scriptedCommands(s.steps) {
		number := strconv.Itoa(s.earlierCommands + i + 1)
		switch {
		case !isOn(c, node):
		case isStart(c):
			return []setting{{name: "start_command", value: number}, {name: "required_commands", value: strings.Join(required, " ")}}
		case !onlyServesStart(c):
			required = append(required, number)
		}
	}
	return nil
}

func (s *schedule) canAdopt(node string) bool {
	// A Manticore node can be synced without its documents. Kubernetes starts pods by itself, which the state table allows for.
	if s.system != "galera" || inPods(s.members) || !s.isJoiner(node) {
		return false
	}

	// Only the base can show that the node has joined.
	if !slices.ContainsFunc(s.members, func(site analyze.Site) bool { return site.Node == s.plan.Base }) {
		return false
	}

	// In these plans, the base serves before it has its final data.
	stopsServing := slices.ContainsFunc(s.plan.Commands, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.StopsServing) })
	if stopsServing || s.plan.Replay != nil {
		return false
	}

	// If the node was a member at the analysis, its membership is not the goal of its steps.
	observed := s.roles[node].Observed
	if observed.IsUp() && observed.State() == analyze.StateServing {
		return false
	}

	// Another start would not have had the options of the planned one.
	starts := lists.Where(s.plan.Commands, func(c analyze.Command) bool { return isStart(c) && isOn(c, node) })
	return len(starts) == 1 && starts[0].Spec.Object.Argument == ""
}

// onlyServesStart reports whether a command is needless once its node has joined.
func onlyServesStart(c analyze.Command) bool {
	return isStop(c) || isRecovery(c) || isAdvice(c) || c.Spec.Traits.Has(step.TestsSpace)
}
