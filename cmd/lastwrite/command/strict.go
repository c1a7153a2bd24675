package command

import (
	"context"
	"io"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/report"
)

// strictRedactor returns the Redactor for the finished report, which therefore always has the answer of the inputs.
// An analysis of the redacted evidence shows which words are this program's own, and may stay.
func (a *analysis) strictRedactor(ctx context.Context, env Env, args []argument, o *inputOptions) *report.Redactor {
	r := a.document.Redactor(report.RedactStrict)
	if again, err := a.analyseRedacted(ctx, env, args, o, r); err == nil { // else more words get pseudonyms
		r.Trust(&report.Document{Clusters: again.document.Clusters})
		again.close()
	}
	return r
}

// analyseRedacted repeats the analysis with the same inputs and options, each of them redacted.
func (a *analysis) analyseRedacted(ctx context.Context, env Env, args []argument, o *inputOptions, r *report.Redactor) (*analysis, error) {
	b, err := a.bundle(string(report.RedactStrict), r)
	if err != nil {
		return nil, err
	}
	twins, err := pathlist.Redacted(a.inputs, b, r)
	if err != nil {
		return nil, err
	}
	options := r.Value(*o).(inputOptions)
	options.Custody = false
	options.previous = nil
	options.Database = ""
	options.ClusterYAML = ""
	options.opened = twins
	options.choose = func(context.Context, *pathlist.List, choice.Request) (*choice.Choice, error) {
		return &choice.Choice{Inputs: twins, Omitted: b.Manifest.Omitted}, nil
	}
	env.Stderr = io.Discard // the original analysis has complained
	return analyse(ctx, env, lists.Map(args, func(arg argument) argument { return argument{r.Text(arg.name), r.Text(arg.path)} }), &options)
}
