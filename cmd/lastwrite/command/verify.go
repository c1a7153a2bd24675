package command

import (
	"context"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

type verifyOptions struct {
	invocation.InputOptions
	invocation.RedactedOutputs
	Manifest       string
	Write          string
	MaxAge         string
	MaxBackupAge   string
	Baseline       string
	AsOf           string
	Verbose        bool
	NoRows         bool
	FailOn         string
	CheckName      string
	AllowEncrypted bool

	now            time.Time // from which ages are measured
	hasMetrics     bool      // they were written
	insistsOnPages bool      // --deep was typed, so a bundle is refused
}

func newVerify(env invocation.Env) *cobra.Command {
	o := &verifyOptions{}
	cmd := &cobra.Command{
		Use:   "verify [NAME=]DIR...",
		Short: "Check whether a backup or a repaired copy can be restored",
		Long: `verify checks whether backups can be restored, and up to which point. It reads
mariadb-backup's files, SQL dumps, copies of data directories, and binary logs.

It fails, with status 1, if a backup is damaged or lacks data, a job is overdue,
a replica has stopped, or a log is damaged or missing. No flag is needed for
that. Status 4 means that something was not checked.`,
		Example: `  lastwrite verify /backup
  lastwrite verify old-copy --as-of end
  lastwrite verify repaired --manifest repaired/MANIFEST.txt`,
		Args: invocation.AtLeast(1, "a directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.insistsOnPages = o.Deep && cmd.Flags().Changed("deep")
			err := o.Validate(args)
			if err == nil {
				err = runVerify(cmd.Context(), env, args, o)
			}
			if err != nil && !o.hasMetrics {
				o.writeFailedMetrics(env, args, err)
			}
			return err
		},
	}
	o.InputOptions.AddFlags(cmd.Flags())
	invocation.Unlisted(cmd, "lost")
	o.Offer(cmd.Flags(), "text", "json", "markdown", "html", invocation.MetricsFormat)
	o.AddRedactFlag(cmd.Flags())
	o.AddUntilFlag(cmd.Flags())
	cmd.Flags().StringVar(&o.MaxAge, "max-age", "", "fail if the newest restorable point of a series is older than this `DURATION`, such as 26h or 8d")
	cmd.Flags().StringVar(&o.MaxBackupAge, "max-backup-age", "", "replace the schedules: fail if the newest good backup of a series is older than this `DURATION`")
	cmd.Flags().StringVar(&o.AsOf, "as-of", "", "measure ages from this `TIME` in UTC, or with \"end\" from the newest file (default: now)")
	cmd.Flags().BoolVar(&o.Latest, "latest", false, "check each series only back to its newest good backup, and no earlier logs")
	cmd.Flags().StringVar(&o.Baseline, "baseline", "", "accept the losses and faults before this `TIME` in UTC, such as 2026-03-14T02:00")
	cmd.Flags().StringArrayVar(&o.Exclude, "exclude", nil, "ignore the entries whose name or path matches this `PATTERN` (repeatable)")
	cmd.Flags().StringVar(&o.FailOn, "fail-on", "warning", "exit with status 1 for results of this `SEVERITY` or worse: error, warning, never")
	cmd.Flags().BoolVar(&o.AllowEncrypted, "allow-encrypted", false, "let encrypted backups pass by their age and size")
	cmd.Flags().StringVar(&o.CheckName, "check-name", "", "label all metrics with this `NAME`, if several checks write them")
	cmd.Flags().BoolVarP(&o.Verbose, "verbose", "v", false, "show all backups and notes, and the premises of each verdict")
	cmd.Flags().BoolVar(&o.Deep, "deep", true, "check every page of InnoDB and SQLite databases; --deep=false skips that")
	cmd.Flags().BoolVar(&o.NoRows, "no-rows", false, "do not compare the rows of Galera nodes")
	cmd.Flags().StringVar(&o.Manifest, "manifest", "", "compare a single DIR with this hashdeep `FILE` (paths relative to DIR)")
	cmd.Flags().StringVar(&o.Write, "write-manifest", "", "write a manifest of a single DIR to this new `FILE`")
	invocation.ListFirst(cmd, "output", "as-of", "baseline", "max-backup-age", "exclude", "latest")
	return cmd
}

func runVerify(ctx context.Context, env invocation.Env, args []string, o *verifyOptions) error {
	if (o.Manifest != "" || o.Write != "") && len(args) != 1 {
		return invocation.Usage("a manifest applies to one directory, but %d were passed", len(args))
	}
	if o.Write != "" {
		if err := invocation.CheckOutput(o.Write, args); err != nil {
			return err
		}
	}
	if !slices.Contains([]string{"error", "warning", "never"}, o.FailOn) {
		return invocation.Usage("--fail-on %s: must be one of error, warning, never", o.FailOn)
	}
	maxAge, err := parseAge("--max-age", o.MaxAge)
	if err != nil {
		return err
	}
	maxBackupAge, err := parseAge("--max-backup-age", o.MaxBackupAge)
	if err != nil {
		return err
	}
	if o.BaselineOf, err = parseBaseline(o.Baseline, env.Now()); err != nil {
		return err
	}
	asOf, err := parseAsOf(o.AsOf)
	if err != nil {
		return err
	}
	for _, glob := range o.Exclude {
		if _, err := path.Match(glob, ""); err != nil {
			return invocation.Usage("--exclude %s: %w", glob, err)
		}
	}
	o.Chooser, o.ChecksBackups = choice.All, o.Deep
	o.BackupAge = maxAge
	if max(maxAge, maxBackupAge) > 0 && len(args) == 1 && o.Copies == backups.ByName { // only a backup has an age; further paths may be the nodes
		o.Copies = backups.AsBackups
	}
	o.Digests = o.Manifest != "" || o.Write != ""
	o.NoDigests = !o.Digests
	o.RowUse = invocation.NoRows
	o.SkipsPages = invocation.AllTablespaces
	o.BeforeReading = func(activity string, bytes int64) { o.announce(env, activity, bytes) }
	o.IsLastReading = true
	rows := newRowCheck(ctx, env, o)
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o.InputOptions)
	if err != nil {
		return err
	}
	defer a.Close()
	if o.insistsOnPages || o.Manifest != "" || o.Write != "" {
		if err := a.WantFiles("verify with --deep or a manifest"); err != nil {
			return err
		}
	}
	v := verify.Clusters(invocation.ReportTool(), a.Result.Clusters, func(n *analyze.Node) verify.Origin { return a.Inputs[n.Input] })
	v.IsDeep = o.Deep && !slices.ContainsFunc(a.Nodes(), func(n *analyze.Node) bool { return n.Bundled && !invocation.IsBackupNode(n) })
	if err := verifyRebuilds(a, ctx, v); err != nil {
		return err
	}
	if rows != nil {
		if err := rows.addVerdicts(ctx, a.Result, v); err != nil {
			return err
		}
	}
	v.RollForward(a.Result.Clusters, args, handback.Reader(ctx))
	v.Merge(a.Choice.Verification)
	o.checkReplays(ctx, env, args, v)
	if ignored := a.Choice.Ignored; len(ignored) > 0 {
		v.Notes = append(v.Notes, report.Note{Severity: analyze.Info, Path: invocation.ShortList(ignored), Text: "no backup and no data directory"})
	}
	if o.AllowEncrypted {
		v.AllowEncrypted()
	}
	o.now = asOf.instead(env.Now(), v)
	o.checkAges(v, a, o.now, maxAge, maxBackupAge)
	_, a.Incomplete = a.InputNotes() // of the inputs that are left
	v.Notes = append(v.Notes, a.Problems()...)
	if err := o.useManifests(ctx, a, v); err != nil {
		return err
	}
	a.Incomplete = a.Incomplete || v.HasUnchecked()
	v.Restorable = v.Restorable && !a.Incomplete
	if o.FailOn == "warning" {
		v.FailOnWarnings()
	}
	v.LimitToEvidence()
	if v.Backups != nil {
		v.Backups.Summary = v.Summary()
	}
	v = report.Complete(v)
	status := o.statusOf(v, a.Incomplete)
	if err := o.writeResult(env, a, v, args, status); err != nil {
		return err
	}
	o.hasMetrics = true
	if status != invocation.ExitOK {
		return &invocation.Exit{Status: status, Err: nil}
	}
	return nil
}

// statusOf returns the exit status. Where the output starts with a summary, the two agree: a failure counts more than an unchecked backup.
func (o *verifyOptions) statusOf(v *verify.Result, isIncomplete bool) int {
	isFailure := o.FailOn != "never" && v.Summary().Verdict == report.BackupBad
	switch {
	case isFailure && (!isIncomplete || hasSummary(v)):
		return invocation.ExitFindings
	case isIncomplete:
		return invocation.ExitIncomplete
	case o.FailOn != "never" && !v.Restorable:
		return invocation.ExitFindings
	}
	return invocation.ExitOK
}

// longRead is the size from which a check takes long enough to announce it.
const longRead = 1 << 30

// announce states the size of a deep check before it starts.
// Standard error stays empty in a nightly job, where any output becomes a mail.
func (o *verifyOptions) announce(env invocation.Env, activity string, bytes int64) {
	isWanted := o.NoRows || bytes >= longRead && env.IsTerminal(env.Stderr)
	if o.Deep && !o.Quiet && bytes > 0 && isWanted {
		fmt.Fprintf(env.Stderr, "%s: %s\n", activity, prose.Size(bytes))
	}
}
