package command

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/report"
)

// bestBundle returns a checked bundle. The order of names decides between equal nodes, so if pseudonyms change the answer or
// only the recommended node, it tries others that sort as the names do.
func (a *analysis) bestBundle(ctx context.Context, env Env, level report.Redaction, key []byte) (*checkedBundle, error) {
	if level != report.RedactStrict {
		return a.completeBundle(ctx, env, level)
	}
	first, err := a.strictBundle(ctx, env, key)
	if len(a.nodes()) < 2 {
		return first, err
	}
	if err == nil && slices.Equal(recommendedOf(a.result.Clusters, first.redactor.Text), recommendedOf(first.clusters, unchanged)) {
		return first, nil
	}
	if second, err := a.strictBundle(ctx, env, a.orderedKey(key)); err == nil {
		return second, nil
	}
	return first, err
}

// strictBundle also hides the names that are words which the analysis looks for, except those whose pseudonym changes its result.
func (a *analysis) strictBundle(ctx context.Context, env Env, key []byte) (*checkedBundle, error) {
	keeping := func(words []string) (*checkedBundle, error) {
		r := a.document.KeyedRedactor(report.RedactStrict, key)
		r.Keep(words)
		made, err := a.checkedBundle(ctx, env, report.RedactStrict, r)
		if err == nil {
			made.keptNames = words
		}
		return made, err
	}
	best, err := keeping(a.document.KeyedRedactor(report.RedactStrict, key).ReservedNames())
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

func recommendedOf(clusters []analyze.Cluster, rename func(string) string) []string {
	return slices.Sorted(slices.Values(lists.Map(clusters, func(c analyze.Cluster) string { return rename(c.Verdict.Recommended) })))
}

// orderedKey returns a key under whose pseudonyms the names of the nodes sort as before, because that order decides between
// equal nodes. It is derived from key, and is key itself if none is found.
func (a *analysis) orderedKey(key []byte) []byte {
	const tries = 500 // enough for five names that have nothing in common
	names := slices.Sorted(slices.Values(lists.Map(a.nodes(), func(n *analyze.Node) string { return n.Name })))
	nodes := &report.Document{Inputs: lists.Map(names, func(name string) report.Input { return report.Input{Node: name} })}
	for try := range tries {
		derived := fmt.Appendf(slices.Clone(key), "\x00%d", try)
		if slices.IsSorted(lists.Map(names, nodes.KeyedRedactor(report.RedactStrict, derived).Text)) {
			return derived
		}
	}
	return key
}
