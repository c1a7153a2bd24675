package invocation

import (
	"slices"

	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
)

// plansRecovery reports whether a command plans a recovery, or gathers the evidence for one.
func (o *InputOptions) plansRecovery() bool { return o.PrintsSteps || o.AdmitsMissingData }

// substituteSetAsideData replaces each directory of a server of this machine that has no data by the one that a recovery
// has set aside. It returns the new paths.
func (o *InputOptions) substituteSetAsideData(env Env, paths []pathlist.Path) (standIns []string) {
	for i, p := range paths {
		original, hasFiles := collect.SetAsideData(env.Root, p.Path)
		if o.plansRecovery() && original != "" && (!hasFiles || slices.Contains(o.vacant, p.Path)) {
			paths[i].Path = original
			standIns = append(standIns, original)
		}
	}
	return standIns
}

// optionsForVacantNodes returns the options of a second analysis if a stopped server has started without the data that
// a recovery set aside, and has received none. Otherwise it returns nil.
func (a *Analysis) optionsForVacantNodes(env Env, o *InputOptions) *InputOptions {
	again := *o
	again.vacant = nil
	for _, n := range a.Nodes() {
		if !n.HoldsNoData() || n.Bundled || !n.Observed.Stopped || n.Dir != "." {
			continue
		}
		given := a.Args[a.Inputs[n.Input].Argument].Path
		if original, _ := collect.SetAsideData(env.Root, given); original != "" {
			again.vacant = append(again.vacant, given)
		}
	}
	if !o.plansRecovery() || o.vacant != nil || again.vacant == nil || slices.ContainsFunc(a.Args, isStandardInput) {
		return nil
	}
	return &again
}

func isStandardInput(arg Argument) bool { return arg.Path == pathlist.StandardInput }
