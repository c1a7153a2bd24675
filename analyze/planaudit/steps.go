package planaudit

import (
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// workloadStop matches the commands that end all containers or instances of a host. The audit reads what really runs,
// because such a command looks like any other stop to its author (canonical/microk8s microk8s-resources/wrappers/microk8s-stop.wrapper).
var workloadStop = regexp.MustCompile(`\b(microk8s[ .]stop|snap stop (--disable )?lxd|(incus admin|lxd) shutdown)\b`)

// stepsOf returns the effects of the commands that have any for the audit.
func stepsOf(p *analyze.Procedure) (steps []audit.Step) {
	// The requests for backups come together with the numbers. Before that, nothing shows what a transfer leaves.
	isAssembled := slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.Step > 0 })

	for _, c := range p.Commands {
		s := stepOf(c)
		if !isAssembled {
			s.Overwrites = nil
		}

		nodes := slices.Concat(s.Stops, s.Reaches, s.Starts, s.Saves, s.Overwrites)
		if len(nodes)+len(s.Leaves)+len(s.Removes) > 0 || s.EndsWorkloads {
			steps = append(steps, s)
		}
	}
	return steps
}

func stepOf(c analyze.Command) audit.Step {
	s := &c.Spec
	nodesWith := func(effect step.Effect) []string {
		if !s.Effect.Has(effect) {
			return nil
		}
		return c.Hosts()
	}

	return audit.Step{
		Number: c.Step,
		Stops:  nodesWith(step.Stops), Reaches: s.Reach.Stops,
		Starts: append(nodesWith(step.Starts), s.Reach.Starts...),
		Saves:  nodesWith(step.Saves), Overwrites: s.Reach.Overwrites,

		EndsWorkloads:  s.Reach.Workloads != "" || workloadStop.MatchString(s.Code.Identity),
		NamesWorkloads: s.Reach.Workloads != "",

		Leaves: settingsOf(s.Leaves), Removes: settingsOf(s.Removes),
	}
}

func settingsOf(leftovers []step.Leftover) []audit.Setting {
	return lists.Distinct(leftovers, func(l step.Leftover) audit.Setting {
		return audit.Setting{Name: l.Setting, Owner: l.Owner, IsHold: l.IsHold, IsDangerous: l.Risk != "", HasRemedy: l.Remedy != "", IsNamed: l.IsNamed()}
	})
}
