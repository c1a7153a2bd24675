package invocation

import (
	"context"
	"io"

	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// StrictRedactor returns the Redactor for the finished report, which therefore always has the answer of the inputs.
// An analysis of the redacted evidence shows which words are this program's own, and may stay.
func (a *Analysis) StrictRedactor(ctx context.Context, env Env, args []Argument, o *InputOptions) *report.Redactor {
	r := a.Document.Redactor(report.RedactStrict)
	if again, err := a.analyseRedacted(ctx, env, args, o, r); err == nil { // else more words get pseudonyms
		r.Trust(&report.Document{Clusters: again.Document.Clusters})
		again.Close()
	}
	return r
}

// analyseRedacted repeats the analysis with the same inputs and options, each of them redacted.
func (a *Analysis) analyseRedacted(ctx context.Context, env Env, args []Argument, o *InputOptions, r *report.Redactor) (*Analysis, error) {
	b, err := a.Bundle(string(report.RedactStrict), r)
	if err != nil {
		return nil, err
	}
	twins, err := pathlist.Redacted(a.Inputs, b, r)
	if err != nil {
		return nil, err
	}
	options := r.Value(*o).(InputOptions)
	options.Custody = false
	options.Earlier = nil
	options.Database = ""
	options.ClusterYAML = ""
	options.Opened = twins
	options.Chooser = func(context.Context, *pathlist.List, choice.Request) (*choice.Choice, error) {
		return &choice.Choice{Inputs: twins, Omitted: b.Manifest.Omitted}, nil
	}
	env.Stderr = io.Discard // the original analysis has complained
	return Analyse(ctx, env, lists.Map(args, func(arg Argument) Argument { return Argument{r.Text(arg.Name), r.Text(arg.Path)} }), &options)
}
