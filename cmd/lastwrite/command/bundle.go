package command

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

type bundleOptions struct {
	invocation.InputOptions
	Output string
	Redact string
}

func newBundle(env invocation.Env) *cobra.Command {
	o := &bundleOptions{InputOptions: invocation.InputOptions{AdmitsMissingData: true, Texts: true}}
	cmd := &cobra.Command{
		Use:   "bundle [NAME=]PATH... -o FILE.tar.zst",
		Short: "Write a small diagnostic bundle (metadata only, not a backup)",
		Long: `bundle reads data directories like analyze, and writes the evidence into one
small file: file names, sizes and digests, terms, indexes and seqnos, entry
checksums, state files, and lines of the error logs. Statements, row values and
secrets are removed from those lines. A password that has no label and is in no
option file can remain: lastwrite inspect FILE shows what you are about to send.

analyze, rank, plan, diff and verify accept a bundle instead of the directories,
alone or together with others. Details that need the data itself are marked "not
in bundle". bundle analyzes its result. If the most recent node, the loss or the
errors differ from those of the directories, every answer from it says so.

With --redact strict, only numbers, UUIDs, checksums and the words of the
servers stay; every other word and address gets a pseudonym from a private key.
FILE.private-names.txt has the real names: do not share it. No plan can be made
from a strict bundle. PATH may also be a collection, or the ordinary bundles of
several hosts. Strict bundles that are made separately fit together only if the
variable LASTWRITE_PSEUDONYM_KEY has the same secret for each.`,
		Example: `  lastwrite bundle n1 n2 n3 -o ticket.tar.zst
  lastwrite inspect ticket.tar.zst
  lastwrite analyze ticket.tar.zst
  lastwrite bundle /backup --until binlog.000002:536 -o ticket.tar.zst
  lastwrite bundle incident --redact strict -o ticket.tar.zst`,
		Args: invocation.AtLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case o.Output == "":
				return invocation.Usage("-o FILE.tar.zst is missing\nusage: %s", cmd.UseLine())
			case !slices.Contains(report.Redactions(), report.Redaction(o.Redact)):
				return invocation.Usage("--redact %s: must be one of none, values, strict", o.Redact)
			}
			if err := checkBundleName(o.Output); err != nil {
				return err
			}
			return runBundle(cmd.Context(), env, args, o)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.System, "system", "", "read only this `FAMILY`: "+strings.Join(invocation.Families(), ", "))
	o.AddBackupFlag(f)
	o.AddUntilFlag(f)
	f.BoolVar(&o.LiveOK, "live-ok", false, "read directories even if a server is running on them")
	f.BoolVar(&o.NoProgress, "no-progress", false, "hide the progress bar")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "hide the progress bar and warnings about individual files")
	f.StringVarP(&o.Output, "output", "o", "", "write the bundle to this new `FILE`, a .tar.zst")
	f.StringVar(&o.Redact, "redact", string(report.RedactValues), invocation.RedactUsage)
	invocation.ListFirst(cmd, "output", "redact")
	return cmd
}

// checkBundleName refuses a name that promises another kind of archive than a
// bundle is, to whoever opens the ticket.
func checkBundleName(name string) error {
	lower := strings.ToLower(name)
	for _, end := range []string{".zip", ".7z", ".rar", ".tar", ".tar.gz", ".tgz", ".gz", ".tar.bz2", ".bz2", ".tar.xz", ".xz"} {
		if strings.HasSuffix(lower, end) {
			return invocation.Usage("%s: a bundle is always a .tar.zst. Did you mean -o %s.tar.zst?", name, name[:len(name)-len(end)])
		}
	}
	return invocation.CheckNew(name)
}

func runBundle(ctx context.Context, env invocation.Env, args []string, o *bundleOptions) error {
	if err := invocation.OutsideInputs(o.Output, args); err != nil {
		return err
	}
	o.Chooser, o.ChecksBackups = choice.ForBundle, true
	o.RowUse = invocation.BundledRows
	o.SkipsPages = invocation.AllTablespaces
	if o.Redact != string(report.RedactValues) { // the default of a report too
		o.RedactFlag = o.Redact
	}
	o.IsLastReading = true
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o.InputOptions)
	if err != nil {
		return err
	}
	defer a.Close()
	defer a.LogProblems(env)
	if in := lists.First(a.Inputs, conclude.IsStrictBundle); in != nil {
		return invocation.Usage("%s is already a bundle with strict redaction", in.Stored.From.Path)
	}
	if b := a.Bundled(); b != nil && b.Origin == nil && o.Redact != string(report.RedactStrict) {
		return invocation.Usage("%s is already a bundle; to hide its names, add --redact strict", b.Path)
	}
	if len(a.Result.Read) == 0 && a.Document.Backups == nil && !slices.ContainsFunc(a.Result.Excerpts, (*analyze.Excerpt).HasOnlyNames) {
		return refuseEmptyBundle(a, o.Output)
	}
	made, err := bestBundle(a, ctx, env, report.Redaction(o.Redact))
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: fmt.Errorf("%s was not written: %w", o.Output, err)}
	}
	if err := invocation.WriteNew(o.Output, made.data); err != nil {
		return err
	}
	m := made.manifest
	fmt.Fprintf(env.Stdout, "%s: %s, %s\n", escape.Text(o.Output), prose.Count(len(m.Nodes)+len(m.Excerpts), "node"), prose.Size(len(made.data)))
	if folder := a.Document.Backups; folder != nil {
		fmt.Fprintf(env.Stdout, "  with the verdicts on %s\n", prose.Count(len(folder.Entries), "backup"))
	}
	for _, text := range m.Missing {
		fmt.Fprintf(env.Stdout, "  omitted to limit the size: %s\n", escape.Text(text))
	}
	if made.difference != "" {
		fmt.Fprintf(env.Stdout, "  %s Send a report too: %s -v -o report.html\n", needsData, escape.Text(a.AnalyzeLine()))
	}
	if len(made.keptNames) > 0 {
		fmt.Fprintf(env.Stdout, "  names that stay, because the analysis needs these words: %s\n", escape.Text(strings.Join(made.keptNames, ", ")))
	}
	if o.Redact == string(report.RedactStrict) {
		if err := invocation.WriteKey(env, o.Output, made.redactor); err != nil {
			return err
		}
	}
	a.Choice.BackupNotes = nil // they are about a recovery, and the bundle has them
	_, a.Incomplete = a.InputNotes()
	return a.Status("never")
}
