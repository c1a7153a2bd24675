package command

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/report"
)

func (o *verifyOptions) check(env invocation.Env, paths []string, status int) verify.Check {
	return verify.Check{Paths: strings.Join(paths, " "), Name: o.CheckName, Status: status, Time: env.Now()}
}

// writeFailedMetrics replaces the metrics of an earlier run after one that has no result, so that a monitor does not stay green.
func (o *verifyOptions) writeFailedMetrics(env invocation.Env, args []string, cause error) {
	check := o.check(env, args, invocation.ExitUsage)
	if known, ok := errors.AsType[*invocation.Exit](cause); ok {
		check.Status = known.Status
	}
	if o.Redact == string(report.RedactStrict) {
		check.Paths = ""
	}
	for _, text := range o.Outputs {
		file, isMetrics := strings.CutPrefix(text, invocation.MetricsFormat+"=")
		if !isMetrics || invocation.OutsideInputs(file, args) != nil {
			continue
		}
		only := invocation.OutputFlag{Parsed: []invocation.Output{{Format: invocation.MetricsFormat, File: file}}}
		err := only.WriteAll(env, func(w io.Writer, _ string) error { return new(verify.Result).WriteMetrics(w, check) })
		if err != nil && err.Error() != cause.Error() {
			fmt.Fprintln(env.Stderr, "lastwrite:", escape.Text(err.Error()))
		}
	}
}
