package command

import (
	"fmt"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/html"
	"github.com/lastwrite/lastwrite/report/json"
	"github.com/lastwrite/lastwrite/report/markdown"
)

func (o *verifyOptions) writeResult(env invocation.Env, a *invocation.Analysis, v *verify.Result, args []string, status int) error {
	strict := func() *report.Redactor {
		site := *a.Document
		site.Inputs = slices.Concat(site.Inputs, lists.Map(v.Nodes, func(n verify.Node) report.Input { return report.Input{Node: n.Name, Path: n.Path} }))
		return site.Redactor(report.RedactStrict)
	}
	o.RedactFlag = o.Redact
	return o.WriteRedacted(env, strict, func(w io.Writer, format string, r *report.Redactor) error {
		steps := o.Request(args)
		steps.IsRestore = true
		request := verifyRequest{Until: o.Until, Paths: args, Steps: steps.Line("analyze"), Status: status}
		return o.render(env, w, format, r.Output(v).(*verify.Result), r.Output(request).(verifyRequest))
	})
}

// A verifyRequest is what the screen repeats of the command line.
type verifyRequest struct {
	Until  string
	Paths  []string
	Steps  string // the command line that prints those of the restore
	Status int
}

// hasSummary reports whether the screen needs a first line with the verdict on all inputs.
func hasSummary(v *verify.Result) bool {
	startsWithGood := len(v.Nodes) > 0 && v.Nodes[0].Restorable
	return v.Backups != nil || startsWithGood && !v.Restorable
}

func (o *verifyOptions) render(env invocation.Env, w io.Writer, format string, v *verify.Result, request verifyRequest) error {
	switch format {
	case "json":
		return json.Render(w, v)
	case invocation.MetricsFormat:
		return v.WriteMetrics(w, o.check(env, request.Paths, request.Status))
	case "html", "markdown":
		if v.Backups == nil {
			return invocation.Usage("-o %s draws backups, and there is none; for data directories use lastwrite analyze", format)
		} else if format == "markdown" {
			return markdown.Render(w, v.Page(request.Paths))
		}
		return html.Render(w, v.Page(request.Paths))
	}
	nodes := v.Nodes
	if hasSummary(v) {
		printFolded(env, w, "", v.Summary().Text)
	}
	if v.Backups != nil {
		nodes = o.printFolder(env, w, v, request)
	}
	for _, n := range nodes {
		o.printNode(env, w, n)
	}
	o.printAlarms(env, w, v.Backups)
	o.printRemarks(env, w, v)
	if advice := v.Advice(); advice != "" {
		printFolded(env, w, "Do    ", advice)
	}
	return nil
}

// printRemarks prints what follows the verdicts.
func (o *verifyOptions) printRemarks(env invocation.Env, w io.Writer, v *verify.Result) {
	labels := map[analyze.Severity]string{analyze.Error: "BAD   ", analyze.Warning: "warn  ", analyze.Info: "note  "}
	shown := map[analyze.Severity]int{}
	hidden := 0
	isShown := func(n report.Note) bool {
		shown[n.Severity]++
		if !o.Verbose && v.Backups != nil && shown[n.Severity] > maxRemarks {
			hidden++
			return false
		}
		return true
	}

	for _, n := range lists.Where(v.Remarks(o.Verbose), isShown) {
		printFolded(env, w, labels[n.Severity], n.Text)
	}
	for _, n := range lists.Where(v.Notes, isShown) {
		printFolded(env, w, escape.Text(n.Path)+": ", n.Text)
	}
	printHidden(w, hidden, "remark")

	for _, f := range v.Files {
		printFolded(env, w, labels[analyze.Error], fmt.Sprintf("%s: %s", f.Path, f.Problem))
	}
	if v.Compared > 0 && len(v.Files) == 0 && v.SizesOnly == 0 {
		fmt.Fprintf(w, "%s  all %d files match the manifest\n", prose.Either(v.IsDeep, "good", "pass"), v.Compared)
	}
}
