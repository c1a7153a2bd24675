package command

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
	"github.com/lastwrite/lastwrite/report"
)

// orderedRedactor returns a strict Redactor under which the names of the nodes sort as before, because that order decides between
// equal nodes. Its key is derived from key, and is key itself if none is found.
func (a *analysis) orderedRedactor(key []byte) *report.Redactor {
	const tries = 500 // enough for five names that have nothing in common
	names := slices.Sorted(slices.Values(lists.Map(a.nodes(), func(n *analyze.Node) string { return n.Name })))
	nodes := &report.Document{Inputs: lists.Map(names, func(name string) report.Input { return report.Input{Node: name} })}
	for try := range tries {
		derived := fmt.Appendf(slices.Clone(key), "\x00%d", try)
		if slices.IsSorted(lists.Map(names, nodes.KeyedRedactor(report.RedactStrict, derived).Text)) {
			return a.document.KeyedRedactor(report.RedactStrict, derived)
		}
	}
	return a.document.KeyedRedactor(report.RedactStrict, key)
}

// strictReport returns the report under pseudonyms, and the Redactor that has made them. It analyzes the redacted evidence, so every
// sentence is made from pseudonyms. Where the answer needs the content of files, it filters the finished report instead, and keeps the words
// of that analysis.
func (a *analysis) strictReport(ctx context.Context, env Env, args []argument, o *inputOptions) (*report.Document, *report.Redactor) {
	r := a.orderedRedactor(a.document.PrivateKey())
	again, err := a.analyseRedacted(ctx, env, args, o, r)
	if err != nil {
		return r.Document(a.document), r // the original analysis stands
	}
	defer again.close()
	r.Trust(again.document)
	filtered := r.Document(a.document)
	needsOtherFiles := o.previous != nil || o.Database != ""
	isSame := differenceOf(a.result.Clusters, again.result.Clusters, r.Text) == "" && slices.Equal(outlineOf(filtered), outlineOf(again.document))
	if isSame && !needsOtherFiles {
		filtered.Clusters = again.document.Clusters
	}
	return filtered, r
}

// analyseRedacted repeats the analysis with the same inputs and options, each of them redacted.
func (a *analysis) analyseRedacted(ctx context.Context, env Env, args []argument, o *inputOptions, r *report.Redactor) (*analysis, error) {
	b, err := a.bundle(string(report.RedactStrict), r)
	if err != nil {
		return nil, err
	}
	twins, err := inventory.Redacted(a.inputs, b, r)
	if err != nil {
		return nil, err
	}
	options := r.Value(*o).(inputOptions)
	options.Custody = false
	options.previous = nil
	options.Database = ""
	options.opened = twins
	options.choose = func(context.Context, *inventory.List, choice.Request) (*choice.Choice, error) {
		return &choice.Choice{Inputs: twins, Omitted: b.Manifest.Omitted}, nil
	}
	env.Stderr = io.Discard // the original analysis has complained
	return analyse(ctx, env, lists.Map(args, func(arg argument) argument { return argument{r.Text(arg.name), r.Text(arg.path)} }), &options)
}

// outlineOf returns what two reports on the same inputs share if neither has lost a part.
func outlineOf(d *report.Document) (outline []string) {
	for _, c := range d.Clusters {
		outline = append(outline, fmt.Sprintf("%s %s %d %d", c.Answer.Kind, c.Verdict.Recommended, len(c.Answer.Now), len(c.Answer.Then)))
		for _, f := range c.Findings {
			outline = append(outline, f.ID+" "+f.Node)
		}
		for _, p := range c.Plans {
			isUncounted := slices.ContainsFunc(p.Loses, func(l analyze.Loss) bool { return l.LacksContent })
			outline = append(outline, fmt.Sprintf("%s %d %d %t", p.ID, len(p.Commands), len(p.Loses), isUncounted))
		}
	}
	slices.Sort(outline)
	return outline
}
