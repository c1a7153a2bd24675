package rows

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A dumpWriter is a dump.Job or a dump.Staged.
type dumpWriter interface {
	WriteStream(ctx context.Context, w io.Writer) (*dump.Summary, error)
	WriteFiles(ctx context.Context, dir string) (*dump.Summary, error)
}

func (in *dumpInput) newJob(source *dump.Source) dump.Job {
	job := dump.Job{Source: source, Format: dump.Format(in.options.Format), CheckInput: in.unchanged, HasUnreadFiles: in.isIncomplete, Series: in.series}
	job.Progress = func(table string) dump.Progress { return in.env.Meter.Phase(escape.Text(table)) }
	return job
}

func (in *dumpInput) write(ctx context.Context, source *dump.Source, plan *pointintime.Plan) (isComplete bool, err error) {
	o := in.options
	job := in.newJob(source)
	in.expectTables(ctx)
	var w dumpWriter = job
	if plan != nil {
		staged := dump.Staged{Job: job, Plan: plan, Destination: o.destination(), AcceptsLosses: o.OrEarlier}
		if staged.LeftOut, err = in.leftOut(ctx, plan); err != nil {
			return false, err
		}
		w = staged
	}

	var summary *dump.Summary
	if o.Out == "" {
		summary, err = in.writeStream(ctx, w)
	} else {
		summary, err = writeDumpFiles(ctx, w, o.Out)
	}
	if _, isInexact := errors.AsType[*dump.InexactError](err); isInexact {
		return false, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%w\nto read what is there, leave out --until and --into", err)}
	} else if err != nil {
		return false, err
	}

	if !o.Quiet || !summary.IsComplete() || summary.Header.IsUnverified {
		printLines(invocation.Printer{Writer: in.env.Stderr}, summary.Lines(shownLosses))
	}
	if plan != nil && o.Out != "" && !o.Quiet {
		p := invocation.Printer{Writer: in.env.Stderr}
		p.Line("Load it as an account with all privileges:")
		p.Line("%s < %s", prose.Either(plan.Origin.IsMySQL, "mysql", "mariadb"), recovery.Words([]string{filepath.Join(o.Out, dump.StagedFile)}))
	}
	if o.destination().PutBack == pointintime.CountOnly && o.Out == "" && !o.Quiet {
		in.printStepAfterCount(ctx, plan)
	}
	return summary.IsComplete(), summary.InputError
}

func (in *dumpInput) printStepAfterCount(ctx context.Context, plan *pointintime.Plan) {
	p := invocation.Printer{Writer: in.env.Stderr}
	added := in.uncountedCascade(ctx)
	if len(added) > 0 {
		p.Line("The next command adds %s that a cascade can reach. To count those too, run it with --put-back count first.", prose.Count(len(added), "table"))
	}

	// The plan does not have the keys of the added tables. Without SET NULL, linked does the same as missing.
	next, also := pointintime.MissingRows, ""
	if plan.ClearsReferences() || len(added) > 0 {
		next, also = pointintime.LinkedRows, ", and restore the references to them that ON DELETE SET NULL has cleared"
	}
	p.Line("To insert the missing rows, or only those that meet --where CONDITION%s:", also)
	p.Line("%s%s | %s", in.env.LineWith("--put-back", string(next)), invocation.RepeatFlag("--table", added),
		prose.Either(plan.Origin.IsMySQL, "mysql", "mariadb"))
	p.Line("After a wrong UPDATE, use --put-back all: it also resets the rows that differ.")
}

func (in *dumpInput) writeStream(ctx context.Context, w dumpWriter) (*dump.Summary, error) {
	summary, err := w.WriteStream(ctx, in.env.Stdout)
	unfinished, isUnfinished := errors.AsType[*dump.UnfinishedError](err)
	switch {
	case hasLostItsReader(in.env.Stdout): // Ctrl-C ends the client too
		ended := &invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New("the reader of standard output ended early, so the dump is incomplete")}
		return nil, &LeftBehind{ended, "the reader has only a part of the output; a server keeps what it has loaded of that"}
	case isUnfinished:
		return nil, &LeftBehind{err, unfinished.Remains}
	}
	return summary, err
}

func writeDumpFiles(ctx context.Context, w dumpWriter, out string) (summary *dump.Summary, err error) {
	err = repair.NewDir(out, func(dir string) (err error) {
		if summary, err = w.WriteFiles(ctx, dir); err != nil {
			return fmt.Errorf("%s was not written: %w", out, err)
		}
		var text strings.Builder
		printLines(invocation.Printer{Writer: &text}, summary.Lines(0))
		return invocation.WriteNew(filepath.Join(dir, summaryFile), []byte(text.String()))
	})
	return summary, err
}

// guardOutput precedes every check of the command line and the inputs: the client's status is that of the pipeline.
// A misspelled --format counts as SQL, since its reader may be a client.
func (o *dumpOptions) guardOutput(w io.Writer) {
	if out, isFile := w.(*invocation.Stdout); isFile && !o.List && o.Out == "" && o.Format != string(dump.JSONL) {
		out.GuardSQL()
	}
}

func hasLostItsReader(w io.Writer) bool {
	out, isFile := w.(*invocation.Stdout)
	if !isFile {
		return false
	}
	closed, _ := out.Status()
	return closed
}

// A LeftBehind is an error after which partial output remains.
type LeftBehind struct {
	Err     error
	Remains string // says what is partial, in one or more lines
}

func (e *LeftBehind) Error() string { return e.Err.Error() + "\n" + e.Remains }

func (e *LeftBehind) Unwrap() error { return e.Err }
