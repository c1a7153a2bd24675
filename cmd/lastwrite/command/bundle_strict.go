package command

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// bestBundle returns a bundle that was checked against the inputs. key is for the pseudonyms.
func bestBundle(a *invocation.Analysis, ctx context.Context, env invocation.Env, level report.Redaction) (*checkedBundle, error) {
	if level != report.RedactStrict {
		return completeBundle(a, ctx, env, level)
	}
	key, err := pseudonymKey(a, env)
	if err != nil {
		return nil, err
	}
	return strictBundle(a, ctx, env, key)
}

// strictBundle also hides the names that are words which the analysis looks for, except those whose pseudonym changes its result.
func strictBundle(a *invocation.Analysis, ctx context.Context, env invocation.Env, key []byte) (*checkedBundle, error) {
	keeping := func(words []string) (*checkedBundle, error) {
		r := a.Document.KeyedRedactor(report.RedactStrict, key)
		r.Keep(words)
		made, err := makeCheckedBundle(a, ctx, env, report.RedactStrict, r)
		if err == nil {
			made.keptNames = words
		}
		return made, err
	}
	best, err := keeping(a.Document.KeyedRedactor(report.RedactStrict, key).ReservedNames())
	if err != nil {
		return nil, err
	}
	want := outlineOf(best.clusters)
	for groups := [][]string{best.keptNames}; len(groups) > 0 && len(best.keptNames) > 0; groups = groups[1:] {
		group := groups[0]
		made, err := keeping(lists.Where(best.keptNames, func(word string) bool { return !slices.Contains(group, word) }))
		if err == nil && slices.Equal(want, outlineOf(made.clusters)) {
			best = made
		} else if half := len(group) / 2; half > 0 {
			groups = append(groups, group[:half], group[half:])
		}
	}
	return best, ctx.Err()
}

// outlineOf returns the parts of an analysis that depend neither on names nor on their order.
func outlineOf(clusters []analyze.Cluster) (outline []string) {
	for _, c := range clusters {
		outline = append(outline, c.Product, string(c.Answer.Kind))
		outline = append(outline, lists.Map(c.Findings, func(f analyze.Finding) string { return f.ID })...)
		for _, n := range c.Nodes {
			outline = append(outline, fmt.Sprint(n.Position.Index, n.Position.Bound, n.Start.Outcome, n.Observed.NodeState()))
		}
	}
	slices.Sort(outline)
	return outline
}
