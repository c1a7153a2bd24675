package invocation

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// CollectedHostKind returns the value for --host that collect found on all targets, "" if
// there is none or an input was not collected.
func (a *Analysis) CollectedHostKind() string {
	if kinds := lists.Distinct(a.Inputs, (*pathlist.Input).CollectedHostKind); len(kinds) == 1 {
		return kinds[0]
	}
	return ""
}

// kubeContext returns the kubectl context of the steps: that of the command line, or the one that collect was given.
func (a *Analysis) kubeContext() (string, error) {
	if a.Options.Context != "" {
		return a.Options.Context, nil
	}

	collected := lists.Where(a.Inputs, func(in *pathlist.Input) bool { return in.Origin() != nil && in.Origin().Target.Context != "" })
	contexts := lists.Distinct(collected, func(in *pathlist.Input) string { return in.Origin().Target.Context })
	if len(contexts) > 1 && a.Options.PrintsSteps { // all steps of a plan go to one Kubernetes cluster
		return "", Usage("the pods were collected from several kubectl contexts (%s): name that of the steps with --context", OneOf(contexts))
	}
	return FirstWord(contexts), nil
}

// CollectedSSHTargets returns by node the ssh destination through which collect reached it.
func (a *Analysis) CollectedSSHTargets() map[string]string {
	targets := map[string]string{}
	for _, n := range a.Result.Read {
		if origin := a.Inputs[n.Node.Input].Origin(); origin != nil && origin.Target.Transport == collect.SSH {
			targets[n.Node.Name] = origin.Target.Address
		}
	}
	return targets
}

// FailedTargets returns the names of the targets that collect could not read.
func (a *Analysis) FailedTargets() []string {
	return lists.Distinct(analyze.Gather(a.Inputs, (*pathlist.Input).FailedTargets), Unchanged)
}

// collectionNotes names the targets that collect could not read.
func (a *Analysis) collectionNotes() (notes []report.Note) {
	var seen []*collect.Manifest
	for _, c := range a.Subject().Origins() {
		if slices.Contains(seen, c.Manifest) {
			continue
		}
		seen = append(seen, c.Manifest)
		for _, r := range c.Manifest.Failed() {
			notes = append(notes, report.Note{Severity: analyze.Warning, Path: c.Dir, Text: fmt.Sprintf("%s was not collected: %s", r.Name, r.Error)})
		}
	}
	return notes
}

// CollectedArchives returns the data directories of some nodes as arguments, nil unless "collect --all-data" has copied each of them.
func (a *Analysis) CollectedArchives(names []string) (args []string) {
	for _, name := range names {
		n := a.Node(name)
		if n == nil || n.Observed.Running || !a.Inputs[n.Input].HasCollectedTables() { // the tables of a running server are of no one moment
			return nil
		}
		args = append(args, Argument{name, a.Inputs[n.Input].Origin().DataFile()}.String())
	}
	return args
}

// OpenFiles makes the content of all inputs readable for a command that runs steps. It opens
// the archives of "collect --data", and refuses other bundles.
func (a *Analysis) OpenFiles(ctx context.Context, env Env, command string, steps []analyze.Step) (err error) {
	if b := a.Subject().BundleWithoutData(steps); b != nil && b.Origin != nil {
		return Usage("%s lacks the data files that %s needs; to fetch them, run:\n%s", b.Origin.Dir, command, b.Origin.RecollectLine(steps))
	} else if b != nil {
		return refuseBundle(b, command)
	}
	for _, in := range a.Inputs {
		if err := in.OpenCollectedData(ctx, env.TempDir); err != nil {
			return &Exit{ExitUsage, err}
		}
	}
	return nil
}

// canSupplyDatabase reports whether a plan needs the rows of a database, and the unopened archives of "collect --data" have them.
func (a *Analysis) canSupplyDatabase(result *pipeline.Result) bool {
	plans := analyze.Gather(result.Clusters, func(c analyze.Cluster) []analyze.Plan { return c.Plans })
	needsRows := slices.ContainsFunc(plans, func(p analyze.Plan) bool {
		return p.EmbedsDatabase && slices.ContainsFunc(partsOf(p.Steps), analyze.Part.IsPlaceholder)
	})
	return needsRows && a.Subject().BundleWithoutData(nil) == nil
}

func partsOf(steps []analyze.Step) []analyze.Part {
	return analyze.Gather(steps, func(s analyze.Step) []analyze.Part { return s.Parts })
}
