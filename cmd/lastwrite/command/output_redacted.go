package command

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/escape"
)

// redactedOutputs are the flags of commands whose output is made for tickets.
type redactedOutputs struct {
	outputs
	Redact string
}

func (o *redactedOutputs) addRedactFlag(f *pflag.FlagSet) {
	f.StringVar(&o.Redact, "redact", "", redactUsage+" (default values; none for text on a terminal)")
}

func (o *redactedOutputs) validate(args []string) error {
	if o.Redact != "" && !slices.Contains(report.Redactions(), report.Redaction(o.Redact)) {
		return usage("--redact %s: must be one of none, values, strict", o.Redact)
	}
	return o.outputs.validate(args)
}

// writeRedacted renders every format with its Redactor. With pseudonyms, the real names go beside the first file.
func (o *redactedOutputs) writeRedacted(env Env, strict func() *report.Redactor, render func(w io.Writer, format string, r *report.Redactor) error) error {
	if o.Redact != string(report.RedactStrict) {
		return o.write(env, func(w io.Writer, format string) error {
			return render(w, format, new(report.Document).Redactor(o.redaction(format, env.isTerminal(w))))
		})
	}
	r := strict()
	if err := o.write(env, func(w io.Writer, format string) error { return render(w, format, r) }); err != nil {
		return err
	}
	if file := lists.First(o.parsed, func(out output) bool { return out.file != "" && out.format != metricsFormat }).file; file != "" {
		return writeKey(env, file, r)
	}
	return nil
}

const redactUsage = "hide `LEVEL`: none, values (passwords, keys, tokens), strict (every name and unknown word too)"

// redaction is what a format is rid of unless it is said otherwise: text on
// a terminal stays with the operator, everything else is made to be passed on.
func (o *redactedOutputs) redaction(format string, isTerminal bool) report.Redaction {
	switch {
	case o.Redact != "":
		return report.Redaction(o.Redact)
	case format == "text" && isTerminal:
		return report.RedactNone
	}
	return report.RedactValues
}

// keySuffix ends the name of the file that gives redacted names back.
const keySuffix = ".private-names.txt"

// writeKey writes what stands for which name beside a file that is to be passed
// on without names.
func writeKey(env Env, file string, r *report.Redactor) error {
	head := "# The real names for the pseudonyms in " + filepath.Base(file) + ". Keep this file private: do not attach it to a ticket.\n"
	if err := writeNew(file+keySuffix, []byte(head+r.Key())); err != nil {
		return err
	}
	fmt.Fprintf(env.Stderr, "lastwrite: %s has the real names; keep it private, and share only the other file\n", escape.Text(file+keySuffix))
	return nil
}
