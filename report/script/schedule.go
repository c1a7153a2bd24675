package script

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/statetable"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A schedule says which steps of a plan can run at the same time, and which nodes the service does not depend on.
type schedule struct {
	plan    *analyze.Plan
	system  string
	members []analyze.Site
	roles   map[string]recovery.Role
	steps   []phrase.Step

	earlierCommands int // the notes of a fallback are numbered after those of the plan that it replaces

	serviceStep int           // the first start, 0 if that is the start of a joiner
	stops       []phrase.Step // the stops with which the plan begins

	recoveryStep int // the crash recoveries of these nodes run together before it
	early, late  []string
}

func (r *Recovery) newSchedule(members []analyze.Site) *schedule {
	s := &schedule{plan: r.Plan, system: r.Cluster.System, members: members, roles: r.roles(), steps: phrase.Sequence(r.Plan.Commands)}
	if first := s.firstStep(isStart); !every(first.Nodes, s.isJoiner) {
		s.serviceStep = first.Number
	}

	s.findFirstStops()
	s.findRecoveries()
	return s
}

func every[T any](list []T, is func(T) bool) bool {
	return !slices.ContainsFunc(list, func(x T) bool { return !is(x) })
}

func isOn(c analyze.Command, node string) bool { return slices.Contains(c.Hosts(), node) }

// firstStep returns the first step with such a command. Without one, its number is 0.
func (s *schedule) firstStep(is func(analyze.Command) bool) phrase.Step {
	return lists.First(s.steps, func(step phrase.Step) bool { return slices.ContainsFunc(step.Commands, is) })
}

// isJoiner reports whether the other nodes can serve without a node. A plan that stops a serving cluster tests all nodes beforehand instead.
func (s *schedule) isJoiner(node string) bool {
	role := s.roles[node]
	hasPrimaryComponent := s.system == "galera" || s.system == "manticore"
	joins := role.IsStarted && role.StartedStage(node == s.plan.Base) == statetable.Join
	return hasPrimaryComponent && joins && s.plan.Restore == nil && !role.StopsServing
}

// findFirstStops leaves out plans with servers that may serve, whose stops each need a survey, and cluster managers, which have one stop for all.
func (s *schedule) findFirstStops() {
	isDown := func(site analyze.Site) bool {
		stage := s.roles[site.Node].FirstStage()
		return stage != statetable.Serve && stage != statetable.StopServing && !recovery.Kind(site.Kind).HasAgent()
	}
	if s.plan.Restore != nil || !every(s.members, isDown) {
		return
	}

	isPlainStop := func(c analyze.Command) bool { return isStop(c) && !c.Later && !c.Spec.Effect.Has(step.Promotes) }
	for _, step := range s.steps[max(0, s.firstStep(isStop).Number-1):] {
		if !every(step.Commands, isPlainStop) {
			break
		}
		s.stops = append(s.stops, step)
	}
}

// findRecoveries finds the consecutive crash recoveries before the first start, and those of joiners that can be brought forward to them.
func (s *schedule) findRecoveries() {
	first := s.firstStep(func(c analyze.Command) bool { return isRecovery(c) || isStart(c) })
	if s.serviceStep == 0 || s.plan.Restore != nil {
		return
	}

	s.recoveryStep = first.Number
	isConsecutive := true
	hasChange := map[string]bool{}
	for _, numbered := range s.steps[first.Number-1:] {
		for _, c := range lists.Where(numbered.Commands, func(c analyze.Command) bool { return !isAdvice(c) && !c.Spec.Traits.Has(step.TestsSpace) }) {
			unchanged := lists.Where(c.Hosts(), func(node string) bool { return !hasChange[node] })
			isConsecutive = isConsecutive && isRecovery(c) && len(unchanged) == len(c.Hosts())

			switch {
			case isConsecutive:
				s.early, s.recoveryStep = append(s.early, unchanged...), numbered.Number
			case isRecovery(c) && numbered.Number > s.serviceStep:
				s.late = append(s.late, unchanged...)
			}
			for _, node := range c.Hosts() {
				hasChange[node] = true
			}
		}
	}
}

// isConfirmedFirst reports whether the server of a node can confirm its position before the plan relies on it.
func (s *schedule) isConfirmedFirst(node string) bool {
	step := s.firstStep(func(c analyze.Command) bool { return isRecovery(c) && isOn(c, node) }).Number
	return step > 0 && (step <= s.serviceStep || s.serviceStep == 0 || slices.Contains(s.late, node))
}

// isParallel reports whether the hosts of a step are independent of each other.
func (s *schedule) isParallel(step phrase.Step) bool {
	isFirstStop := slices.ContainsFunc(s.stops, func(stop phrase.Step) bool { return stop.Number == step.Number })
	isLocal := func(c analyze.Command) bool {
		isOwnEdit := len(c.Spec.Object.Files) > 0 || c.Spec.IsHarmless() && !c.Check
		isOwnCheck := c.Check && c.Spec.Code.Until() != ""
		return c.Server() == analyze.Untouched && !isManual(c) && (isOwnEdit || isOwnCheck)
	}
	return order(&step, s.plan) == "" && s.plan.Restore == nil && (isFirstStop || every(step.Commands, isLocal))
}

// mergedSteps returns the steps that run together with the next one: stops, or edits that undo reverts.
func (s *schedule) mergedSteps() (merged []phrase.Step) {
	if len(s.stops) > 0 && every(s.stops, s.isParallel) {
		merged = slices.Clone(s.stops[:len(s.stops)-1])
	}

	end := s.firstStep(func(c analyze.Command) bool { return isRecovery(c) || c.LetsServerWrite() }).Number
	isEdit := func(step phrase.Step) bool { return s.isParallel(step) && !step.Check && !isStop(step.Commands[0]) }
	for next := 1; next < end-1; next++ {
		if isEdit(s.steps[next-1]) && isEdit(s.steps[next]) {
			merged = append(merged, s.steps[next-1])
		}
	}
	return merged
}

func (s *schedule) settings() []setting {
	steps := func(list []phrase.Step) string {
		return strings.Join(lists.Map(list, func(step phrase.Step) string { return strconv.Itoa(step.Number) }), " ")
	}
	nodes := func(names []string) string {
		return numbersWhere(s.members, func(site analyze.Site) bool { return slices.Contains(names, site.Node) })
	}
	first := func(is func(analyze.Command) bool) string { return strconv.Itoa(s.firstStep(is).Number) }

	isRecovered := func(step phrase.Step) bool {
		return len(s.early) > 0 && step.Number <= s.recoveryStep && every(step.Commands, isRecovery)
	}
	comparesRows := func(numbered phrase.Step) bool {
		return slices.ContainsFunc(numbered.Commands, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.ComparesRows) })
	}
	isJointMember := func(site analyze.Site) bool {
		return s.system == "galera" && s.serviceStep > 0 && s.roles[site.Node].StartsTogether
	}

	return []setting{
		{"stop_steps", steps(s.stops), "their hosts are all held first"},
		{"held_nodes", nodes(analyze.Gather(s.stops, func(step phrase.Step) []string { return step.Nodes })), ""},
		{"parallel_steps", steps(lists.Where(s.steps, s.isParallel)), ""},
		{"merged_steps", steps(s.mergedSteps()), "they run together with the next step"},
		{"advice_steps", steps(lists.Where(s.steps, func(step phrase.Step) bool { return every(step.Commands, isAdvice) })), "shown only if a start fails"},
		{"recovery_step", strconv.Itoa(s.recoveryStep), "the crash recoveries run together before it"},
		{"recovered_steps", steps(lists.Where(s.steps, isRecovered)), ""},
		{"early_recoveries", nodes(s.early), ""},
		{"late_recoveries", nodes(s.late), ""},
		{"comparison_steps", steps(lists.Where(s.steps, comparesRows)), ""},
		{"forming_stop", first(func(c analyze.Command) bool { return isStop(c) && c.Spec.Effect.Has(step.Promotes) }), ""},
		{"service_step", strconv.Itoa(s.serviceStep), "after it, a failed joiner stops no other node"},
		{"first_join", first(func(c analyze.Command) bool { return isStart(c) && every(c.Hosts(), s.isJoiner) }), ""},
		{"joiners", numbersWhere(s.members, func(site analyze.Site) bool { return s.isJoiner(site.Node) }), ""},
		{"joint_members", numbersWhere(s.members, isJointMember), ""},
	}
}
