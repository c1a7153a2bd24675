package invocation

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// RedactedOutputs are the flags of commands whose output is made for tickets.
type RedactedOutputs struct {
	OutputFlag
	Redact string
}

func (o *RedactedOutputs) AddRedactFlag(f *pflag.FlagSet) {
	f.StringVar(&o.Redact, "redact", "", RedactUsage+" (default values; none for text on a terminal)")
}

func (o *RedactedOutputs) Validate(args []string) error {
	if o.Redact != "" && !slices.Contains(report.Redactions(), report.Redaction(o.Redact)) {
		return Usage("--redact %s: must be one of none, values, strict", o.Redact)
	}
	return o.OutputFlag.Validate(args)
}

// WriteRedacted renders every format with its Redactor. With pseudonyms, the real names go beside the first file.
func (o *RedactedOutputs) WriteRedacted(env Env, strict func() *report.Redactor, render func(w io.Writer, format string, r *report.Redactor) error) error {
	if o.Redact != string(report.RedactStrict) {
		return o.WriteAll(env, func(w io.Writer, format string) error {
			return render(w, format, new(report.Document).Redactor(o.Redaction(format, env.IsTerminal(w))))
		})
	}
	r := strict()
	if err := o.WriteAll(env, func(w io.Writer, format string) error { return render(w, format, r) }); err != nil {
		return err
	}
	if file := lists.First(o.Parsed, func(out Output) bool { return out.File != "" && out.Format != MetricsFormat }).File; file != "" {
		return WriteKey(env, file, r)
	}
	return nil
}

const RedactUsage = "hide `LEVEL`: none, values (passwords, keys, tokens), strict (every name and unknown word too)"

// Redaction is what a format is rid of unless it is said otherwise: text on
// a terminal stays with the operator, everything else is made to be passed on.
func (o *RedactedOutputs) Redaction(format string, isTerminal bool) report.Redaction {
	switch {
	case o.Redact != "":
		return report.Redaction(o.Redact)
	case format == "text" && isTerminal:
		return report.RedactNone
	}
	return report.RedactValues
}

// KeySuffix ends the name of the file that gives redacted names back.
const KeySuffix = ".private-names.txt"

// WriteKey writes what stands for which name beside a file that is to be passed
// on without names.
func WriteKey(env Env, file string, r *report.Redactor) error {
	head := "# The real names for the pseudonyms in " + filepath.Base(file) + ". Keep this file private: do not attach it to a ticket.\n"
	if err := WriteNew(file+KeySuffix, []byte(head+r.Key())); err != nil {
		return err
	}
	fmt.Fprintf(env.Stderr, "lastwrite: %s has the real names; keep it private, and share only the other file\n", escape.Text(file+KeySuffix))
	return nil
}
