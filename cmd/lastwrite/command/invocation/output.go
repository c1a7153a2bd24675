package invocation

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/private"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/html"
	"github.com/lastwrite/lastwrite/report/json"
	"github.com/lastwrite/lastwrite/report/markdown"
	"github.com/lastwrite/lastwrite/report/text"
)

// OutputFlag is the flag of commands that print the same in several formats.
type OutputFlag struct {
	Outputs []string

	formats []string
	Parsed  []Output
}

type Output struct{ Format, File string }

// extensionFormats are the formats of files that are named without one.
var extensionFormats = map[string]string{".txt": "text", ".json": "json", ".md": "markdown", ".markdown": "markdown", ".html": "html", ".htm": "html"}

// Offer adds the flag. The first format is the default.
func (o *OutputFlag) Offer(f *pflag.FlagSet, formats ...string) {
	o.formats = formats
	f.StringArrayVarP(&o.Outputs, "output", "o", nil, "print `FORMAT[=FILE]`: "+strings.Join(formats, ", ")+
		"; or a FILE whose extension selects the format (repeatable; default "+formats[0]+")")
}

// Validate checks the flag. args are the inputs, in which nothing is written.
func (o *OutputFlag) Validate(args []string) error {
	if len(o.Outputs) == 0 {
		o.Outputs = o.formats[:1]
	}
	stdout := 0
	for _, s := range o.Outputs {
		format, file, named := strings.Cut(s, "=")
		if byExtension := extensionFormats[strings.ToLower(filepath.Ext(s))]; byExtension != "" && !named {
			format, file, named = byExtension, s, true
		}
		if !slices.Contains(o.formats, format) {
			return Usage("--output %s: the format must be one of %s", s, strings.Join(o.formats, ", "))
		}
		if named && file == "" {
			return Usage("--output %s: the file name is missing; use %s=FILE, or just %s for standard output", s, format, format)
		}
		if !named {
			if stdout++; stdout > 1 {
				return Usage("two formats cannot both go to standard output; write one to a file: --output %s=FILE", format)
			}
		}
		out := Output{format, file}
		check := CheckOutput
		if out.replacesMetrics() {
			check = OutsideInputs
		}
		if named {
			if err := check(file, args); err != nil {
				return err
			}
		}
		o.Parsed = append(o.Parsed, out)
	}
	return nil
}

// WriteAll renders every format that was asked for. A file must not exist yet, unless it has earlier metrics.
func (o *OutputFlag) WriteAll(env Env, render func(w io.Writer, format string) error) error {
	for _, out := range o.Parsed {
		if out.File == "" {
			if err := render(env.Stdout, out.Format); err != nil {
				return err
			}
			continue
		}
		var b bytes.Buffer
		if err := render(&b, out.Format); err != nil {
			return err
		}
		write := WriteNew
		if out.Format == MetricsFormat {
			write = out.writeMetrics
		}
		if err := write(out.File, b.Bytes()); err != nil {
			return err
		}
	}
	return nil
}

// WriteEither writes a document as JSON, or as text prints it.
func (o *OutputFlag) WriteEither(env Env, document any, text func(io.Writer)) error {
	return o.WriteAll(env, func(w io.Writer, format string) error {
		if format == "json" {
			return json.Render(w, document)
		}
		text(w)
		return nil
	})
}

// ReportOptions are the flags of commands that print a report.
type ReportOptions struct {
	RedactedOutputs
	Color   string
	Verbose bool
	Steps   bool
	NoPager bool

	Rerun      string // see text.Options
	ReadsStdin bool   // the input cannot be read again for --steps
}

func (o *ReportOptions) AddFlags(f *pflag.FlagSet) {
	o.Offer(f, "text", "json", "markdown", "html")
	f.StringVar(&o.Color, "color", "auto", ColorUsage)
	o.AddRedactFlag(f)
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "show all details")
	f.BoolVar(&o.Steps, "steps", false, "print only the recovery steps")
	f.BoolVar(&o.NoPager, "no-pager", false, "do not use a pager (PAGER, or less)")
}

func (o *ReportOptions) Validate(args []string) error {
	return errors.Join(o.RedactedOutputs.Validate(args), CheckColor(o.Color))
}

// WriteReports writes the report in every format.
func (o *ReportOptions) WriteReports(ctx context.Context, env Env, a *Analysis, args []Argument, inputs *InputOptions) error {
	o.ReadsStdin = slices.ContainsFunc(args, func(arg Argument) bool { return arg.Path == "-" })
	strict := func() *report.Redactor { return a.StrictRedactor(ctx, env, args, inputs) }
	return o.WriteRedacted(env, strict, func(w io.Writer, format string, r *report.Redactor) error {
		return o.Render(env, w, format, r.Document(a.Document))
	})
}

func (o *ReportOptions) Render(env Env, w io.Writer, format string, d *report.Document) error {
	switch format {
	case "json":
		return json.Render(w, d)
	case "markdown":
		return markdown.Render(w, d)
	case "html":
		return html.Render(w, d)
	}
	width, isTerminal := env.Terminal(w)
	options := text.Options{Width: min(width, 120), Color: Colored(env, w, o.Color), Verbose: o.Verbose, Rerun: o.Rerun}
	// Standard input cannot be read again for the commands. An answer from text has them all in its block.
	hasFiles := slices.ContainsFunc(d.Clusters, func(c analyze.Cluster) bool { return !c.FromText })
	needsCommands := o.Steps || o.ReadsStdin && hasFiles
	options.Summary = isTerminal && !o.Verbose && !needsCommands
	options.AnswerLast = isTerminal && (o.NoPager || pagerOf(env) == "")

	render := text.Render
	if o.Steps {
		render = text.Steps
	}
	if !o.NoPager && !options.Summary && w == env.Stdout {
		return paged(env, func(w io.Writer) error { return render(w, d, options) })
	}
	return render(w, d, options)
}

// PublicMode is for the files that other users' programs read: metrics and manual pages.
const PublicMode = 0o666

// WriteNew creates a private file with content, whole or not at all: it is written
// beside its place first.
func WriteNew(name string, content []byte) error {
	return WriteNewMode(name, content, private.FileMode)
}

// WriteNewMode is writeNew for a file with other permissions.
func WriteNewMode(name string, content []byte, mode fs.FileMode) error {
	return WriteNewWith(name, mode, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// WriteNewWith is writeNewMode for content that is too large for another copy in memory.
func WriteNewWith(name string, mode fs.FileMode, write func(io.Writer) error) error {
	if err := CheckNew(name); err != nil {
		return err
	}
	aside := fmt.Sprintf("%s.%d.partial", name, os.Getpid())
	f, err := os.OpenFile(aside, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return &Exit{ExitUsage, err}
	}
	if mode == private.FileMode {
		private.HandOver(f)
	}
	err = errors.Join(write(f), f.Sync(), f.Close())
	defer os.Remove(aside)
	if err == nil {
		if err = os.Link(aside, name); errors.Is(err, fs.ErrExist) { // a renaming would replace it
			return existsAlready(name)
		} else if err != nil {
			err = os.Rename(aside, name) // a file system without hard links
		}
	}
	if err != nil {
		return &Exit{ExitUsage, fmt.Errorf("%s was not written: %w", name, err)}
	}
	return nil
}
