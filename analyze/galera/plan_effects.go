package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// This file is where plans read the effects of the node checks.

// resyncReason returns the ID of the first problem because of which m needs a full copy
// of w, "" if there is none.
func (m *model) resyncReason(w *model) string {
	own := lists.Where(m.Problems.With(check.NeedsResync), func(p check.Problem) bool { return w.holds(p.Files) })
	if all := append(own, w.Problems.With(check.ResyncsPeers)...); len(all) > 0 {
		return all[0].ID
	}
	return ""
}

// fixOf returns the actions with which a plan repairs a problem of the node. An operator
// or a cluster manager sets the bootstrap options of the base itself.
func (a nodeAction) fixOf(p check.Problem, base bool) []recovery.Action {
	if p.Has(check.Bootstraps) && base && a.host().Managed() {
		return nil
	}
	return p.Fix
}

// fixes returns the repairs of the host's setup and those of the data directory. All
// changes to one option file are one action, and a file is renamed once.
func (a nodeAction) fixes(base bool) (setup, data []recovery.Action) {
	for _, p := range a.Problems {
		list := &data
		if p.Has(check.OutsideData) {
			list = &setup
		}
		for _, fix := range a.fixOf(p, base) {
			same := slices.IndexFunc(*list, func(x recovery.Action) bool { return x.Op == fix.Op && x.Path == fix.Path && x.Text == fix.Text })
			if same < 0 {
				*list = append(*list, fix)
			} else {
				(*list)[same].Lines = slices.Concat((*list)[same].Lines, fix.Lines)
			}
		}
	}
	return setup, data
}

// manualFixes returns the warnings about problems that need a repair for which the plan
// has no command.
func manualFixes(w *model, actions []nodeAction) (warnings []string) {
	for _, a := range actions {
		for _, p := range a.Problems.With(check.NeedsFix) {
			remains := a.Kept || p.Has(check.OutsideData)
			if remains && p.Warning != "" && len(a.fixOf(p, a.model == w)) == 0 && !slices.Contains(warnings, p.Warning) {
				warnings = append(warnings, p.Warning)
			}
		}
	}
	return warnings
}

// lossWarnings returns the warnings about the data that the base has lost.
func lossWarnings(w *model) (warnings []string) {
	for _, p := range w.Problems {
		if p.Loss != nil && p.Warning != "" {
			warnings = append(warnings, p.Warning)
		}
	}
	return warnings
}

// unknownLosses returns the reasons why a plan that continues from w cannot state its loss.
func unknownLosses(w *model) []string {
	unknown := lists.Where(w.Problems, func(p check.Problem) bool { return p.Impact.LossUnknown != "" })
	return lists.Distinct(unknown, func(p check.Problem) string { return p.Impact.LossUnknown })
}

// proof accounts for every node, and for the problems of the kept ones, for the gate.
func (g *group) proof(w *model, actions []nodeAction) (proof analyze.Proof) {
	for _, a := range actions {
		if !a.Kept {
			continue
		}
		proof.Kept = append(proof.Kept, a.name())
		for _, p := range a.Problems {
			if g.handles(p, a, w) {
				proof.Handle(a.name(), p.ID)
			}
		}
	}
	// actionOn has compared every other node with the base, and itemized the writes of
	// another history or of the other side of a split brain as losses.
	proof.Discarded = slices.DeleteFunc(names(g.all), func(name string) bool { return slices.Contains(proof.Kept, name) })
	proof.Handle("", "LWG014", "LWG015")
	return proof
}

// handles reports whether a plan that continues from w repairs or discloses a problem
// of a node that it keeps.
func (g *group) handles(p check.Problem, a nodeAction, w *model) bool {
	base := a.model == w
	switch {
	case len(a.fixOf(p, base)) > 0, p.Has(check.NeedsStateFile):
		return true
	case p.Has(check.NeedsFix) && p.Warning != "":
		return true // manualFixes
	case p.Loss != nil:
		return len(w.Lost) > 0 || base // in Loses; putBackFirst asks for the files of every kept node
	case p.Impact.LossUnknown != "":
		return base // unknownLosses
	case p.ID == "LWG025":
		return a.Engine.NeedsTables && len(w.Lost) > 0 // putBackFirst
	case p.ID == "LWG068":
		return true // provided and mounted
	case p.ID == "LWG069":
		return true // actionOn resyncs every node that lacks these writes
	}
	return false
}
