package command

import (
	"io"

	"github.com/spf13/cobra"
)

type analyzeOptions struct {
	inputOptions
	reportOptions
	FailOn   string
	Previous string
}

func newAnalyze(env Env) *cobra.Command {
	o := &analyzeOptions{inputOptions: inputOptions{Texts: true, Repaired: true}}
	cmd := &cobra.Command{
		Use:   "analyze [NAME=]PATH...",
		Short: "Report who wrote last, what stops each start, and what to do",
		Long: `analyze finds the node directories in the given paths, reads them without
changing anything, ranks the nodes of each cluster, forecasts each start, and
says what is wrong and what can be done.

PATH is a node directory, an evidence bundle, an archive (.zip, .tar, .tar.gz,
.tar.xz, .tar.zst, .tar.bz2, or its parts made by split), or a directory or
archive that contains several of these. Copies are best; originals are only
read. A text is an input too: the output of ls, state files, logs. - reads any
of these files from standard input.

Then: explain tells more about a finding, plan writes down a way out.

Exit status 0: nothing in the way; 1: findings, see --fail-on; 3: wrong command
line or input; 4: incomplete, the report says why; 130: interrupted.`,
		Example: `  lastwrite analyze n1 n2 n3
  lastwrite analyze db1=/backup/a db2=/backup/b --lost 10.0.0.3:9000
  ls -lR /var/lib/incus/database | lastwrite analyze -
  lastwrite analyze after --previous incident -o ticket.md
  lastwrite analyze ticket.tar.zst -o text -o report.json -o report.html`,
		Args: atLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := o.reportOptions.validate(args); err != nil {
				return err
			}
			if o.FailOn != "error" && o.FailOn != "warning" && o.FailOn != "never" {
				return usage("--fail-on %s: not one of error, warning, never", o.FailOn)
			}
			if err := o.openPrevious(cmd.Context(), env); err != nil {
				return err
			}
			if o.outage != nil {
				defer o.outage.close()
			}
			o.Digests = o.previous.HasDigests()
			a, err := analyse(cmd.Context(), env, arguments(args), &o.inputOptions)
			if err != nil {
				return err
			}
			defer a.close()
			if err := o.write(env, func(w io.Writer, format string) error { return o.render(env, w, format, a.document) }); err != nil {
				return err
			}
			if err := o.writeKey(env, a.document); err != nil {
				return err
			}
			return a.answered(o.FailOn)
		},
	}
	o.inputOptions.addFlags(cmd.Flags())
	o.inputOptions.addMemberFlags(cmd.Flags())
	o.reportOptions.addFlags(cmd.Flags())
	acceptQuick(cmd)
	cmd.Flags().StringVar(&o.Previous, "previous", "", "compare with an earlier JSON `REPORT` or collection; of a new collection, confirm the recovery")
	cmd.Flags().BoolVar(&o.Custody, "custody", false, "add a chain of custody: when and with which program the input was read, and its digests before and after; reads it twice")
	cmd.Flags().StringVar(&o.FailOn, "fail-on", "error", "exit with status 1 for findings of this `SEVERITY` or worse: error, warning, never")
	return cmd
}
