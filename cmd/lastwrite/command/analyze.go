package command

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

type analyzeOptions struct {
	invocation.InputOptions
	invocation.ReportOptions
	FailOn   string
	Previous string
}

// newAnalyzeOptions returns the options of analyze without any flag.
func newAnalyzeOptions() *analyzeOptions {
	return &analyzeOptions{InputOptions: invocation.InputOptions{Texts: true, Repaired: true, ShowsChoice: true, Checksums: true, SkipsPages: invocation.AllTablespaces}}
}

func newAnalyze(env invocation.Env) *cobra.Command {
	o := newAnalyzeOptions()
	cmd := &cobra.Command{
		Use:   "analyze [[NAME=]PATH...]",
		Short: "Diagnose a failed cluster, and print the recovery steps",
		Long: `analyze ranks the nodes of a cluster, says why they do not start, and prints the
recovery steps. Without a path it examines this host, which usually needs sudo.

PATH is a collection, a data directory, a bundle, an archive or a log, or a
folder of these. - is standard input.

The exit status is 1 for an error, and 4 if the analysis is incomplete. 0 does
not mean that the cluster is up.`,
		Example: `  sudo lastwrite analyze                  # this host
  lastwrite analyze incident              # written by lastwrite collect
  lastwrite analyze n1 n2 n3
  lastwrite analyze node1=/mnt/a node2=/mnt/b --lost node3
  ls -lR /var/lib/incus/database | lastwrite analyze -
  lastwrite analyze after --previous incident -o ticket.md
  lastwrite analyze ticket.tar.zst -o text -o report.json -o report.html`,
		RunE: func(cmd *cobra.Command, args []string) error {
			args, err := o.PathsOrThisHost(env, cmd, args)
			if err != nil {
				return err
			}
			return o.run(cmd.Context(), env, args)
		},
	}
	o.addFlags(cmd)
	invocation.ListFirst(cmd, "output", "verbose", "steps", "lost", "previous")
	return cmd
}

func (o *analyzeOptions) run(ctx context.Context, env invocation.Env, args []string) error {
	isRestorePage := o.IsRestore && len(o.Outputs) == 0 // Validate adds the default output
	if err := o.ReportOptions.Validate(args); err != nil {
		return err
	}
	if o.FailOn != "error" && o.FailOn != "warning" && o.FailOn != "never" {
		return invocation.Usage("--fail-on %s: must be one of error, warning, never", o.FailOn)
	}
	if o.Choose != "" && o.Previous != "" {
		return invocation.Usage("--choose does not apply to --previous, which finds out by itself which side was kept")
	}
	if err := o.openPrevious(ctx, env); err != nil {
		return err
	}
	if o.Outage != nil {
		defer o.Outage.Close()
	}
	o.Digests = o.Earlier.HasDigests()
	o.RedactFlag = o.Redact
	o.IsLastReading = !o.Custody // which hashes all files again
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o.InputOptions)
	if err != nil {
		return err
	}
	defer a.Close()
	if isRestorePage {
		if isDone, err := restoreOmitted(ctx, env, a, args, o.InputOptions); isDone {
			return err
		}
	}
	if err := o.WriteReports(ctx, env, a, invocation.Arguments(args), &o.InputOptions); err != nil {
		return err
	}
	return cmp.Or(a.Undecided, a.Answered(o.FailOn))
}

func (o *analyzeOptions) addFlags(cmd *cobra.Command) {
	o.InputOptions.AddFlags(cmd.Flags())
	o.InputOptions.AddMemberFlags(cmd.Flags())
	o.ReportOptions.AddFlags(cmd.Flags())
	cmd.Flags().StringVar(&o.Previous, "previous", "",
		"confirm a recovery against the outage in `PATH`: a collection, a bundle, a folder of them, or a JSON report")
	cmd.Flags().BoolVar(&o.Custody, "custody", false, "add a chain of custody: time, program, and input digests before and after (reads the input twice)")
	cmd.Flags().StringVar(&o.FailOn, "fail-on", "error", "exit with status 1 for findings of this `SEVERITY` or worse: error, warning, never")
	cmd.Flags().StringVar(&o.Choose, "choose", "", "continue from this `NODE`, even if the report does not offer it")
}
