package command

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
	"github.com/lastwrite/lastwrite/internal/kit/private"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/html"
	"github.com/lastwrite/lastwrite/report/json"
	"github.com/lastwrite/lastwrite/report/markdown"
	"github.com/lastwrite/lastwrite/report/text"
)

// outputs is the flag of commands that print the same in several formats.
type outputs struct {
	Outputs []string

	formats []string
	parsed  []output
}

type output struct{ format, file string }

// extensionFormats are the formats of files that are named without one.
var extensionFormats = map[string]string{".txt": "text", ".json": "json", ".md": "markdown", ".markdown": "markdown", ".html": "html", ".htm": "html"}

// offer adds the flag. The first format is the default.
func (o *outputs) offer(f *pflag.FlagSet, formats ...string) {
	o.formats = formats
	f.StringArrayVarP(&o.Outputs, "output", "o", nil, "print `FORMAT[=FILE]`: "+strings.Join(formats, ", ")+
		"; or a FILE whose extension selects the format (repeatable; default "+formats[0]+")")
}

// validate checks the flag. args are the inputs, in which nothing is written.
func (o *outputs) validate(args []string) error {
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
			return usage("--output %s: the format must be one of %s", s, strings.Join(o.formats, ", "))
		}
		if named && file == "" {
			return usage("--output %s: the file name is missing; use %s=FILE, or just %s for standard output", s, format, format)
		}
		if !named {
			if stdout++; stdout > 1 {
				return usage("two formats cannot both go to standard output; write one to a file: --output %s=FILE", format)
			}
		}
		out := output{format, file}
		check := checkOutput
		if out.replacesMetrics() {
			check = outsideInputs
		}
		if named {
			if err := check(file, args); err != nil {
				return err
			}
		}
		o.parsed = append(o.parsed, out)
	}
	return nil
}

// write renders every format that was asked for. A file must not exist yet, unless it has earlier metrics.
func (o *outputs) write(env Env, render func(w io.Writer, format string) error) error {
	for _, out := range o.parsed {
		if out.file == "" {
			if err := render(env.Stdout, out.format); err != nil {
				return err
			}
			continue
		}
		var b bytes.Buffer
		if err := render(&b, out.format); err != nil {
			return err
		}
		write := writeNew
		if out.format == metricsFormat {
			write = out.writeMetrics
		}
		if err := write(out.file, b.Bytes()); err != nil {
			return err
		}
	}
	return nil
}

// writeEither writes a document as JSON, or as text prints it.
func (o *outputs) writeEither(env Env, document any, text func(io.Writer)) error {
	return o.write(env, func(w io.Writer, format string) error {
		if format == "json" {
			return json.Render(w, document)
		}
		text(w)
		return nil
	})
}

// reportOptions are the flags of commands that print a report.
type reportOptions struct {
	redactedOutputs
	Color   string
	Verbose bool
	Steps   bool
	NoPager bool

	rerun      string // see text.Options
	readsStdin bool   // the input cannot be read again for --steps
}

func (o *reportOptions) addFlags(f *pflag.FlagSet) {
	o.offer(f, "text", "json", "markdown", "html")
	f.StringVar(&o.Color, "color", "auto", colorUsage)
	o.addRedactFlag(f)
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "show all details")
	f.BoolVar(&o.Steps, "steps", false, "print only the recovery steps")
	f.BoolVar(&o.NoPager, "no-pager", false, "do not use a pager (PAGER, or less)")
}

func (o *reportOptions) validate(args []string) error {
	return errors.Join(o.redactedOutputs.validate(args), checkColor(o.Color))
}

// writeReports writes the report in every format.
func (o *reportOptions) writeReports(ctx context.Context, env Env, a *analysis, args []argument, inputs *inputOptions) error {
	o.readsStdin = slices.ContainsFunc(args, func(arg argument) bool { return arg.path == "-" })
	strict := func() *report.Redactor { return a.strictRedactor(ctx, env, args, inputs) }
	return o.writeRedacted(env, strict, func(w io.Writer, format string, r *report.Redactor) error {
		return o.render(env, w, format, r.Document(a.document))
	})
}

func (o *reportOptions) render(env Env, w io.Writer, format string, d *report.Document) error {
	switch format {
	case "json":
		return json.Render(w, d)
	case "markdown":
		return markdown.Render(w, d)
	case "html":
		return html.Render(w, d)
	}
	width, isTerminal := env.Terminal(w)
	options := text.Options{Width: min(width, 120), Color: colored(env, w, o.Color), Verbose: o.Verbose, Rerun: o.rerun}
	// Standard input cannot be read again for the commands. An answer from text has them all in its block.
	hasFiles := slices.ContainsFunc(d.Clusters, func(c analyze.Cluster) bool { return !c.FromText })
	needsCommands := o.Steps || o.readsStdin && hasFiles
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

// publicMode is for the files that other users' programs read: metrics and manual pages.
const publicMode = 0o666

// writeNew creates a private file with content, whole or not at all: it is written
// beside its place first.
func writeNew(name string, content []byte) error {
	return writeNewMode(name, content, private.FileMode)
}

// writeNewMode is writeNew for a file with other permissions.
func writeNewMode(name string, content []byte, mode fs.FileMode) error {
	return writeNewWith(name, mode, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// writeNewWith is writeNewMode for content that is too large for another copy in memory.
func writeNewWith(name string, mode fs.FileMode, write func(io.Writer) error) error {
	if err := checkNew(name); err != nil {
		return err
	}
	aside := fmt.Sprintf("%s.%d.partial", name, os.Getpid())
	f, err := os.OpenFile(aside, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return &exit{ExitUsage, err}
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
		return &exit{ExitUsage, fmt.Errorf("%s was not written: %w", name, err)}
	}
	return nil
}
