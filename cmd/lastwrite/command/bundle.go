package command

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/internal/feature/conclude"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/escape"
)

type bundleOptions struct {
	inputOptions
	Output string
	Redact string
}

func newBundle(env Env) *cobra.Command {
	o := &bundleOptions{inputOptions: inputOptions{admitsMissingData: true, Texts: true}}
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
		Args: atLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case o.Output == "":
				return usage("-o FILE.tar.zst is missing\nusage: %s", cmd.UseLine())
			case !slices.Contains(report.Redactions(), report.Redaction(o.Redact)):
				return usage("--redact %s: must be one of none, values, strict", o.Redact)
			}
			if err := checkBundleName(o.Output); err != nil {
				return err
			}
			return runBundle(cmd.Context(), env, args, o)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.System, "system", "", "read only this `FAMILY`: "+strings.Join(families(), ", "))
	o.addBackupFlag(f)
	o.addUntilFlag(f)
	f.BoolVar(&o.LiveOK, "live-ok", false, "read directories even if a server is running on them")
	f.BoolVar(&o.NoProgress, "no-progress", false, "hide the progress bar")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "hide the progress bar and warnings about individual files")
	f.StringVarP(&o.Output, "output", "o", "", "write the bundle to this new `FILE`, a .tar.zst")
	f.StringVar(&o.Redact, "redact", string(report.RedactValues), redactUsage)
	return cmd
}

// checkBundleName refuses a name that promises another kind of archive than a
// bundle is, to whoever opens the ticket.
func checkBundleName(name string) error {
	lower := strings.ToLower(name)
	for _, end := range []string{".zip", ".7z", ".rar", ".tar", ".tar.gz", ".tgz", ".gz", ".tar.bz2", ".bz2", ".tar.xz", ".xz"} {
		if strings.HasSuffix(lower, end) {
			return usage("%s: a bundle is always a .tar.zst. Did you mean -o %s.tar.zst?", name, name[:len(name)-len(end)])
		}
	}
	return checkNew(name)
}

func runBundle(ctx context.Context, env Env, args []string, o *bundleOptions) error {
	if err := outsideInputs(o.Output, args); err != nil {
		return err
	}
	o.choose, o.checksBackups = choice.ForBundle, true
	o.rows = bundledRows
	o.skipsPages = allTablespaces
	if o.Redact != string(report.RedactValues) { // the default of a report too
		o.redactFlag = o.Redact
	}
	o.isLastReading = true
	a, err := analyse(ctx, env, arguments(args), &o.inputOptions)
	if err != nil {
		return err
	}
	defer a.close()
	defer a.logProblems(env)
	if in := lists.First(a.inputs, conclude.IsStrictBundle); in != nil {
		return usage("%s is already a bundle with strict redaction", in.Stored.From.Path)
	}
	if b := a.bundled(); b != nil && b.Origin == nil && o.Redact != string(report.RedactStrict) {
		return usage("%s is already a bundle; to hide its names, add --redact strict", b.Path)
	}
	if len(a.result.Read) == 0 && a.document.Backups == nil && !slices.ContainsFunc(a.result.Excerpts, (*analyze.Excerpt).HasOnlyNames) {
		return a.refuseEmptyBundle(o.Output)
	}
	made, err := a.bestBundle(ctx, env, report.Redaction(o.Redact))
	if err != nil {
		return &exit{ExitUsage, fmt.Errorf("%s was not written: %w", o.Output, err)}
	}
	if err := writeNew(o.Output, made.data); err != nil {
		return err
	}
	m := made.manifest
	fmt.Fprintf(env.Stdout, "%s: %s, %s\n", escape.Text(o.Output), prose.Count(len(m.Nodes)+len(m.Excerpts), "node"), prose.Size(len(made.data)))
	if folder := a.document.Backups; folder != nil {
		fmt.Fprintf(env.Stdout, "  with the verdicts on %s\n", prose.Count(len(folder.Entries), "backup"))
	}
	for _, text := range m.Missing {
		fmt.Fprintf(env.Stdout, "  omitted to limit the size: %s\n", escape.Text(text))
	}
	if made.difference != "" {
		fmt.Fprintf(env.Stdout, "  %s Send a report too: %s -v -o report.html\n", needsData, escape.Text(a.analyzeLine()))
	}
	if len(made.keptNames) > 0 {
		fmt.Fprintf(env.Stdout, "  names that stay, because the analysis needs these words: %s\n", escape.Text(strings.Join(made.keptNames, ", ")))
	}
	if o.Redact == string(report.RedactStrict) {
		if err := writeKey(env, o.Output, made.redactor); err != nil {
			return err
		}
	}
	a.choice.BackupNotes = nil // they are about a recovery, and the bundle has them
	_, a.incomplete = a.inputNotes()
	return a.status("never")
}

// bundle collects the evidence of all nodes.
func (a *analysis) bundle(redaction string, r *report.Redactor) (*bundle.Bundle, error) {
	b := &bundle.Bundle{Manifest: bundle.Manifest{
		Tool: bundle.Tool(reportTool()), Redaction: redaction, KeyID: r.KeyID(),
		Nodes: []bundle.Node{}, Notes: []bundle.Note{}, Missing: []string{},
	}}
	m := &b.Manifest
	for i, in := range a.inputs {
		kept, err := in.Keep(a.described[i])
		if err != nil {
			return nil, err
		}
		m.Inputs = append(m.Inputs, kept)
	}
	for _, n := range a.document.Notes {
		if slices.Contains(a.choice.BackupNotes, n) && a.choice.Verification != nil {
			m.BackupNotes = append(m.BackupNotes, bundle.Note(n))
		} else {
			m.Notes = append(m.Notes, bundle.Note(n))
		}
	}
	if len(m.Inputs) == 0 { // there are only verdicts
		m.Inputs = []bundle.Input{{Path: a.args[0].path, Kind: string(source.Directory)}}
	}
	m.Omitted = a.choice.Omitted
	m.LoneArchive = a.choice.LoneArchive
	m.Host = a.collectedHostKind()
	m.Uncollected = a.failedTargets()
	for _, n := range a.result.Read {
		for _, what := range n.Reading.Missing() {
			m.Missing = append(m.Missing, n.Node.Name+": "+what)
		}
		a.keepHeads(m.Inputs[n.Node.Input].Files, &n)
		node := bundle.Node{System: n.System, Name: n.Node.Name, Input: n.Node.Input, Candidate: n.Candidate, Observed: n.Node.Observed.Stored(false)}
		if err := b.Add(node, r.Value(n.Reading.Evidence(r.Text))); err != nil {
			return nil, err
		}
	}
	m.Excerpts = lists.Map(a.result.Excerpts, (*analyze.Excerpt).Stored)
	notes := r.Output(m.Notes).([]bundle.Note)
	backupNotes := r.Output(m.BackupNotes).([]bundle.Note)
	*m = r.Value(*m).(bundle.Manifest)
	m.Until = a.until()
	if target, _ := backups.ParseTarget(m.Until, time.UTC); target.IsPosition() { // only a log can be named after its host
		m.Until = r.Text(m.Until)
	}
	m.Notes = notes
	m.BackupNotes = backupNotes
	if a.choice.Verification == nil {
		return b, nil
	}
	verdicts, err := json.Marshal(r.Output(*a.choice.Verification))
	m.Verification = verdicts
	return b, err
}

// keepHeads notes by what a host will know the data directory of a node. Without
// that a bundle is still good for everything but a script.
func (a *analysis) keepHeads(files []bundle.File, n *analyze.ReadNode) {
	dir := path.Join(n.Candidate.Dir, n.Candidate.Data)
	heads, err := headsOfInput(a.inputs[n.Node.Input], dir)
	if err != nil {
		return
	}
	for _, head := range heads {
		i := slices.IndexFunc(files, func(f bundle.File) bool { return f.Path == path.Join(dir, head.Name) })
		if i >= 0 {
			files[i].Head = head.SHA256
		}
	}
}
