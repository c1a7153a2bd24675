package command

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// refuseEmptyBundle explains why inputs without a data directory give no bundle.
func refuseEmptyBundle(a *invocation.Analysis, output string) error {
	if len(a.Result.Excerpts) == 0 {
		return invocation.Usage("%s was not written: the inputs contain no node", output)
	}
	return invocation.Usage("%s was not written: the inputs contain no node's data directory, only texts\n"+
		"send a report on them instead: %s -v -o report.md", output, a.AnalyzeLine())
}

// A checkedBundle was compared with the inputs that it was made from.
type checkedBundle struct {
	manifest  *bundle.Manifest
	data      []byte
	redactor  *report.Redactor
	clusters  []analyze.Cluster // its analysis
	keptNames []string          // words of the site's names without which the answer changes

	difference string // as differenceOf
}

// makeCheckedBundle writes the bundle into memory and analyzes the bytes. It returns an error if the answer is not that of a.
func makeCheckedBundle(a *invocation.Analysis, ctx context.Context, env invocation.Env, level report.Redaction, r *report.Redactor) (*checkedBundle, error) {
	b, err := a.Bundle(string(level), r)
	if err != nil {
		return nil, err
	}
	return checkBundle(a, ctx, env, b, r)
}

// checkBundle is checkedBundle for a bundle that r has redacted.
func checkBundle(a *invocation.Analysis, ctx context.Context, env invocation.Env, b *bundle.Bundle, r *report.Redactor) (*checkedBundle, error) {
	made, err := compareBundle(a, ctx, env, b, r)
	if err == nil && made.difference != "" {
		remedy := "send a report instead: " + a.AnalyzeLine() + " -v -o report.html"
		return nil, fmt.Errorf("it would give another answer\n%s\n%s", made.difference, remedy)
	}
	return made, err
}

// completeBundle returns a bundle that gives the answer of a, or that has a warning which says what it needs for that.
func completeBundle(a *invocation.Analysis, ctx context.Context, env invocation.Env, level report.Redaction) (*checkedBundle, error) {
	r := a.Document.Redactor(level)
	b, err := a.Bundle(string(level), r)
	if err != nil {
		return nil, err
	}
	return annotateBundle(a, ctx, env, b, r)
}

// collectedBundle is completeBundle for collect. It also returns a bundle that cannot be analyzed by itself: the analysis of the collection reports why.
func collectedBundle(a *invocation.Analysis, ctx context.Context, env invocation.Env) ([]byte, error) {
	r := a.Document.Redactor(report.RedactValues)
	b, err := a.Bundle(string(report.RedactValues), r)
	if err != nil {
		return nil, err
	}
	if made, err := annotateBundle(a, ctx, env, b, r); err == nil {
		return made.data, nil
	}
	var data bytes.Buffer
	err = b.Write(&data)
	return data.Bytes(), err
}

// annotateBundle is completeBundle for a bundle that r has redacted.
func annotateBundle(a *invocation.Analysis, ctx context.Context, env invocation.Env, b *bundle.Bundle, r *report.Redactor) (*checkedBundle, error) {
	made, err := compareBundle(a, ctx, env, b, r)
	if err != nil || made.difference == "" {
		return made, err
	}
	onDirectories, _, _ := strings.Cut(strings.TrimPrefix(made.difference, "directories: "), "\n")
	b.Manifest.Notes = append(b.Manifest.Notes, bundle.Note{Severity: analyze.Warning, Path: b.Manifest.Inputs[0].Path, Text: needsData +
		" With them it has: " + onDirectories + ". Before you act, analyze the directories themselves, or run collect with --data"})
	var data bytes.Buffer
	if err := b.Write(&data); err != nil {
		return nil, err
	}
	made.data = data.Bytes()
	return made, nil
}

const needsData = "the answer differs without the data files."

// compareBundle writes a bundle into memory, and compares its answer with that of a.
func compareBundle(a *invocation.Analysis, ctx context.Context, env invocation.Env, b *bundle.Bundle, r *report.Redactor) (*checkedBundle, error) {
	var data bytes.Buffer
	if err := b.Write(&data); err != nil {
		return nil, err
	}
	again, err := analyseBundle(ctx, env, data.Bytes())
	if err != nil {
		return nil, fmt.Errorf("it cannot be analyzed: %w", err)
	}
	defer again.Close()
	return &checkedBundle{
		manifest: &b.Manifest, data: data.Bytes(), redactor: r, clusters: again.Result.Clusters,
		difference: differenceOf(a.Result.Clusters, again.Result.Clusters, r.Text),
	}, nil
}

func analyseBundle(ctx context.Context, env invocation.Env, data []byte) (*invocation.Analysis, error) {
	b, ok, err := bundle.Read(ctx, bytes.NewReader(data))
	if err != nil || !ok {
		return nil, cmp.Or(err, errors.New("it is not a bundle"))
	}
	inputs, err := pathlist.BundleInputs(pathlist.Path{}, b)
	if err != nil {
		return nil, err
	}
	return invocation.Analyse(ctx, env, nil, &invocation.InputOptions{Quiet: true, Opened: inputs, Chooser: choice.ForRecovery})
}

// differenceOf describes the first difference between two answers, "" if there is none. rename maps the names of want to those of got.
func differenceOf(want, got []analyze.Cluster, rename func(string) string) string {
	expected := conclusionsOf(want, rename)
	found := conclusionsOf(got, invocation.Unchanged)
	if len(expected) != len(found) {
		return fmt.Sprintf("directories: %s\nbundle:      %s", prose.Count(len(expected), "cluster"), prose.Count(len(found), "cluster"))
	}
	for i := range expected {
		for j := range expected[i] {
			if expected[i][j] != found[i][j] {
				return fmt.Sprintf("directories: %s\nbundle:      %s", expected[i][j], found[i][j])
			}
		}
	}
	return ""
}

// conclusionsOf returns for each cluster what a bundle has to preserve. The choice between equal nodes is no part of it.
func conclusionsOf(clusters []analyze.Cluster, rename func(string) string) [][]string {
	list := func(names []string) string {
		if len(names) == 0 {
			return "none"
		}
		return strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", ")
	}
	all := lists.Map(clusters, func(c analyze.Cluster) []string {
		failures := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Error })
		return []string{
			fmt.Sprintf("%s cluster %q, nodes: %s", c.System, rename(c.Name), list(lists.Map(c.Nodes, func(n *analyze.Node) string { return rename(n.Name) }))),
			"most recent: " + list(lists.Map(c.Verdict.MostRecent, rename)),
			"most recent that starts: " + list(lists.Map(c.Verdict.MostRecentStartable, rename)),
			"errors: " + list(lists.Map(failures, func(f analyze.Finding) string { return f.ID })),
			fmt.Sprintf("entries lost: %d (%s)", c.Answer.Loses.Entries, prose.Either(c.Answer.Loses.Known, "proven", "not proven")),
			"needs a decision: " + strconv.FormatBool(c.Answer.Kind == analyze.Choose),
			"the recommended node is among them: " + strconv.FormatBool(slices.Contains(c.Verdict.MostRecentStartable, c.Verdict.Recommended)),
			"servers: " + list(lists.Map(c.Nodes, func(n *analyze.Node) string { return rename(n.Name) + " " + serverStateOf(n) })),
			"answer: " + string(c.Answer.Kind),
			"plans: " + list(lists.Map(c.Plans, func(p analyze.Plan) string { return planOutline(&c, &p) })),
			"first plan: " + list(lists.Map(c.Plans[:min(1, len(c.Plans))], func(p analyze.Plan) string { return planKind(&p) })),
		}
	})
	slices.SortFunc(all, slices.Compare)
	return all
}

func serverStateOf(n *analyze.Node) string {
	state := n.Observed.NodeState()
	if n.Status != nil {
		state = n.Status.State
	}
	return cmp.Or(string(state), "unknown") + prose.If(n.Running, " (up)")
}

func planKind(p *analyze.Plan) string { return cmp.Or(p.Proof.Strategy, string(p.Kind)) }

// planOutline describes a plan without names. Its code must be the same, or the answer to a ticket would not fit the files.
func planOutline(c *analyze.Cluster, p *analyze.Plan) string {
	return planKind(p) + " (" + prose.Either(len(p.Commands) > 0, report.PlanCode(c, p), "no steps") + ")"
}
