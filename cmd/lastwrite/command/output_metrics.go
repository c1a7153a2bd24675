package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/lastwrite/lastwrite/internal/feature/verify"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/escape"
)

const metricsFormat = "prometheus"

// replacesMetrics reports whether the file has the metrics of an earlier run. A collector expects them under one name.
func (o output) replacesMetrics() bool {
	if info, err := os.Lstat(o.file); o.format != metricsFormat || err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(o.file)
	if err != nil {
		return false
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, int64(len(verify.MetricsPrefix))))
	return err == nil && string(head) == verify.MetricsPrefix
}

func (o *verifyOptions) check(env Env, paths []string, status int) verify.Check {
	return verify.Check{Paths: strings.Join(paths, " "), Name: o.CheckName, Status: status, Time: env.Now()}
}

// writeFailedMetrics replaces the metrics of an earlier run after one that has no result, so that a monitor does not stay green.
func (o *verifyOptions) writeFailedMetrics(env Env, args []string, cause error) {
	check := o.check(env, args, ExitUsage)
	if known, ok := errors.AsType[*exit](cause); ok {
		check.Status = known.status
	}
	if o.Redact == string(report.RedactStrict) {
		check.Paths = ""
	}
	for _, text := range o.Outputs {
		file, isMetrics := strings.CutPrefix(text, metricsFormat+"=")
		if !isMetrics || outsideInputs(file, args) != nil {
			continue
		}
		only := outputs{parsed: []output{{metricsFormat, file}}}
		err := only.write(env, func(w io.Writer, _ string) error { return new(verify.Result).WriteMetrics(w, check) })
		if err != nil && err.Error() != cause.Error() {
			fmt.Fprintln(env.Stderr, "lastwrite:", escape.Text(err.Error()))
		}
	}
}

// writeMetrics writes a file that a monitor can read. It replaces earlier metrics atomically.
func (o output) writeMetrics(name string, content []byte) error {
	if !o.replacesMetrics() {
		return writeNewMode(name, content, publicMode)
	}

	next := fmt.Sprintf("%s.%d.new", name, os.Getpid())
	if err := writeNewMode(next, content, publicMode); err != nil {
		return err
	}
	if err := os.Rename(next, name); err != nil {
		return &exit{ExitUsage, errors.Join(err, os.Remove(next))}
	}
	return nil
}
