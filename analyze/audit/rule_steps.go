package audit

import (
	"fmt"
	"slices"
)

// These rules walk the steps in their order. Any step can be the last that succeeds, so they must hold after each.

// checkReach vetoes a step that ends more than it says. The plan relies on each server that runs, until a step names its stop.
func (a *audit) checkReach(steps []Step) {
	isUp := map[string]bool{}
	for _, n := range a.Nodes {
		isUp[n.Name] = n.IsRunning
	}

	for _, s := range steps {
		if s.EndsWorkloads && !s.NamesWorkloads {
			a.veto(ReachNamed, &Node{}, fmt.Sprintf("step %d also ends the workloads of its hosts, but does not say so", s.Number))
		}

		mark(isUp, s.Stops, false)
		for _, name := range s.Reaches {
			if isUp[name] {
				a.veto(ReachNamed, &Node{Name: name}, fmt.Sprintf("step %d also stops %s, which the plan leaves running", s.Number, name))
			}
		}
		mark(isUp, s.Starts, true)
	}
}

// checkCopies vetoes a state transfer that erases files of which no copy exists. The donor may have damage that no analysis has seen.
// A family that sets no directory aside has to keep only the last one.
func (a *audit) checkCopies(steps []Step) {
	if a.base == nil {
		return
	}

	copies, isSaved := map[string]*Node{}, map[string]bool{}
	for _, n := range a.Nodes {
		hasData := n.LacksCopy || n.end().Index > 0 || n.hasTIDs()
		if n != a.base && !n.IsOutsider && hasData {
			copies[n.Name], isSaved[n.Name] = n, !n.LacksCopy
		}
	}

	for _, s := range steps {
		mark(isSaved, s.Saves, true)
		for _, name := range s.Overwrites {
			n := copies[name]
			if n == nil || isSaved[name] {
				continue
			}

			delete(copies, name)
			isLastCopy := len(copies) == 0 && !n.IsUnsafe && !a.base.IsBackup // a backup itself remains
			if a.plan.SavesEveryNode || isLastCopy {
				a.veto(CopyKept, n, fmt.Sprintf("step %d overwrites %s, and no earlier step has kept its files", s.Number, name))
			}
		}
	}
}

// checkLeftovers vetoes a setting that would do harm after the plan, or that an operator could not remove after a failure.
func (a *audit) checkLeftovers(steps []Step) {
	type key struct{ name, owner string }
	isRemoved, startsWithIt := map[key]bool{}, map[string]bool{}
	isHandedOver := a.plan.EndsInAnalysis

	// Backwards, so that each setting meets what the later steps do about it.
	for _, s := range slices.Backward(steps) {
		// The next plan can take over a setting only if no server has started under it.
		isHandedOver = isHandedOver && len(s.Starts) == 0

		for _, left := range s.Leaves {
			leaves := fmt.Sprintf("step %d leaves %s on %s", s.Number, left.Name, left.Owner)
			staysDangerous := left.IsDangerous && !isRemoved[key{left.Name, left.Owner}]
			switch {
			case !left.HasRemedy:
				a.veto(NoneLeft, &Node{}, leaves+", and nothing names its removal after a failure")
			case staysDangerous && !isHandedOver:
				a.veto(NoneLeft, &Node{}, leaves+", and no step removes it")
			case staysDangerous && !left.IsNamed:
				a.veto(NoneLeft, &Node{}, leaves+" for the next analysis, but does not say so")
			case left.IsHold && startsWithIt[left.Owner]:
				a.veto(NoneLeft, &Node{Name: left.Owner}, leaves+", and no step releases it before the start")
			}
		}

		mark(startsWithIt, s.Starts, true)
		for _, removed := range s.Removes {
			isRemoved[key{removed.Name, removed.Owner}] = true
			if removed.IsHold {
				delete(startsWithIt, removed.Owner)
			}
		}
	}
}

func mark(set map[string]bool, names []string, value bool) {
	for _, name := range names {
		set[name] = value
	}
}
