package rows

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/rebuild"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
	"github.com/lastwrite/lastwrite/report/json"
)

const summaryFile = "summary.txt"

// shownLines is how many tables, and how many gaps, the terminal gets. summaryFile has all.
const shownLines = 8

func selectsTransactions(o *invocation.ExtractOptions) bool { return o.NotIn+o.From+o.To != "" }

func checkFormat(o *invocation.ExtractOptions) error {
	switch {
	case o.Format != "" && !slices.Contains(handback.Formats, handback.Format(o.Format)):
		return invocation.Usage("--format %s: not one of sql, binlog, script", o.Format)
	case o.Format != "" && !selectsTransactions(o):
		return invocation.Usage("--format needs --not-in, --from or --to")
	case len(o.Skip) > 0 && !selectsTransactions(o):
		return invocation.Usage("--skip needs the --not-in, --from or --to of the replay that has stopped")
	case len(o.Skip) > 0 && slices.Min(o.Skip) < 1:
		return invocation.Usage("--skip %d: a seqno is at least 1", slices.Min(o.Skip))
	}
	return nil
}

// A transactionsManifest is the content of MANIFEST.json for extracted transactions.
type transactionsManifest struct {
	Schema string      `json:"schema"`
	Tool   report.Tool `json:"tool"`
	*handback.Summary
}

// extractTransactions writes what one node has and another lacks.
func extractTransactions(a *invocation.Analysis, ctx context.Context, env invocation.Env, o *invocation.ExtractOptions) error {
	node, notIn, err := extractSides(a, o)
	if err != nil {
		return err
	}
	if listingWriters[node.System] != nil {
		if o.Format != "" || len(o.Skip) > 0 {
			return invocation.Usage("%s is only for Galera", prose.Either(o.Format != "", "--format", "--skip"))
		}
		return extractListing(a, ctx, env, o, node, notIn)
	}
	request, ok := handback.NewRequest(node, notIn, a.Nodes())
	if !ok {
		return invocation.Usage("%s is not a Galera database node", node.Name)
	}
	if request.From, err = parseBound("--from", o.From); err != nil {
		return err
	}
	if request.To, err = parseBound("--to", o.To); err != nil {
		return err
	}
	if err := checkBounds(o, env, request.Node); err != nil {
		return err
	}
	meter := env.Meter.Phase("extracting")
	defer meter.Done()
	request.Progress, request.Skip = meter, o.Skip

	// In a range, such a transaction would keep all later ones from the replay.
	request.IncludesRolledBack = notIn == nil && request.From.Seqno > 0 && request.From.Seqno == request.To.Seqno
	x, err := handback.Open(ctx, request)
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	defer x.Close()
	var s *handback.Summary
	format := cmp.Or(handback.Format(o.Format), handback.SQLOnly)
	err = writeExtracted(a, ctx, o.Out, func(dir string) (err error) {
		if s, err = x.Write(ctx, dir, format); err != nil {
			return err
		}
		var summary bytes.Buffer
		printTransactions(invocation.Printer{Writer: &summary}, s, format, ".", continuation("lastwrite extract PATH...", o, "NEW-DIR"), 0)
		return writeSummary(dir, &transactionsManifest{"lastwrite.transactions/1", invocation.ReportTool(), report.Complete(s)}, summary.Bytes())
	})
	if err != nil {
		return err
	}
	meter.Done()
	next := continuation(a.Options.Request(lists.Map(a.Args, invocation.Argument.String)).Line("extract"), o, nextOut(o))
	printTransactions(invocation.Printer{Writer: env.Stdout}, s, format, filepath.Clean(o.Out), next, shownLines)
	return extracted(a, s.Complete())
}

// continuation completes the command that continues a replay which has stopped. The operator fills in SEQNO.
func continuation(command string, o *invocation.ExtractOptions, out string) string {
	flags := []invocation.GivenFlag{
		{Name: "node", Value: o.Node}, {Name: "not-in", Value: o.NotIn}, {Name: "from", Value: o.From}, {Name: "to", Value: o.To}, {Name: "format", Value: o.Format},
	}
	for _, seqno := range o.Skip { // what depends on them stays withheld
		flags = append(flags, invocation.GivenFlag{Name: "skip", Value: strconv.FormatInt(seqno, 10)})
	}

	flags = append(flags, invocation.GivenFlag{Name: "skip", Value: "SEQNO"}, invocation.GivenFlag{Name: "out", Value: out})
	return command + invocation.FlagText(flags)
}

// nextOut numbers the directories of one replay: lost, lost-2, lost-3.
func nextOut(o *invocation.ExtractOptions) string {
	round := len(o.Skip) + 1
	return strings.TrimSuffix(filepath.Clean(o.Out), fmt.Sprintf("-%d", round)) + fmt.Sprintf("-%d", round+1)
}

func writeSummary(dir string, manifest any, summary []byte) error {
	var text bytes.Buffer
	_ = json.Render(&text, manifest) // strings and numbers always encode
	return errors.Join(invocation.WriteNew(filepath.Join(dir, rebuild.ManifestFile), text.Bytes()), invocation.WriteNew(filepath.Join(dir, summaryFile), summary))
}

// writeExtracted creates the directory out, unless an input has changed in the meantime.
func writeExtracted(a *invocation.Analysis, ctx context.Context, out string, fill func(dir string) error) error {
	err := repair.NewDir(out, func(dir string) error {
		err := fill(dir)
		for _, in := range a.Inputs {
			if err == nil {
				err = invocation.RequireUnchanged(ctx, in)
			}
		}
		return err
	})
	if known := (*invocation.Exit)(nil); err == nil || errors.As(err, &known) {
		return err
	}
	return fmt.Errorf("%s was not written: %w", out, err)
}

// extracted returns the exit status of extract.
func extracted(a *invocation.Analysis, complete bool) error {
	switch {
	case a.Incomplete:
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: nil}
	case !complete:
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return nil
}

// extractSides returns the nodes of --node and --not-in. The first may be left out if only one node can be meant.
func extractSides(a *invocation.Analysis, o *invocation.ExtractOptions) (node, notIn *analyze.Node, err error) {
	all := a.Nodes()
	if len(all) == 0 {
		return nil, nil, Nothing(a)
	}
	names := strings.Join(lists.Map(all, invocation.NodeName), ", ")
	if notIn = a.Node(o.NotIn); o.NotIn != "" && notIn == nil {
		return nil, nil, invocation.Usage("--not-in %s: the available nodes are %s", o.NotIn, names)
	}
	candidates := lists.Where(all, func(n *analyze.Node) bool { return n.Name == o.Node || o.Node == "" && n.Name != o.NotIn })
	if members := lists.Where(candidates, func(n *analyze.Node) bool { return n.BackupSet == nil }); len(members) == 1 && (o.List || o.Undo) {
		candidates = members // a backup has no cache
	}
	switch {
	case o.Node == "" && len(candidates) != 1:
		return nil, nil, invocation.Usage("--node is missing: the available nodes are %s", names)
	case len(candidates) == 0:
		return nil, nil, invocation.Usage("--node %s: the available nodes are %s", o.Node, names)
	case o.Node != "" && o.Node == o.NotIn:
		return nil, nil, invocation.Usage("--node and --not-in name the same node")
	case notIn != nil && notIn.System != candidates[0].System:
		return nil, nil, invocation.Usage("%s and %s belong to different database families", candidates[0].Name, notIn.Name)
	}
	return candidates[0], notIn, nil
}

// printTransactions prints the summary of the files in dir, with at most limit tables and gaps, all if it is 0.
func printTransactions(p invocation.Printer, s *handback.Summary, format handback.Format, dir, next string, limit int) {
	shown := *s
	if limit > 0 {
		shown.Tables, shown.Gaps = s.Tables[:min(limit, len(s.Tables))], s.Gaps[:min(limit, len(s.Gaps))]
	}
	head, details := shown.Paragraphs()
	para(p, 0, "%s", head[0])
	for _, text := range head[1:] {
		para(p, 2, "%s", text)
	}
	if len(s.Tables) > 0 {
		p.Line("")
		p.Line("  %12s %9s %9s %9s  %s", "transactions", "inserted", "updated", "deleted", "table")
	}
	for _, t := range shown.Tables {
		p.Line("  %12d %9d %9d %9d  %s", t.Transactions, t.Inserted, t.Updated, t.Deleted, t.Name)
		if limit == 0 && len(t.AsRowEvents) > 0 {
			para(p, 6, "In BINLOG statements: %s.", strings.Join(t.AsRowEvents, "; "))
		}
	}
	if len(shown.Tables)+len(shown.Gaps) < len(s.Tables)+len(s.Gaps) {
		para(p, 2, "%s lists all %s%s.", summaryFile, prose.Count(len(s.Tables), "table"), prose.If(len(s.Gaps) > 0, " and %s", prose.Count(len(s.Gaps), "gap")))
	}
	p.Line("")
	for _, text := range details {
		para(p, 0, "%s", text)
	}
	file := func(name string) string { return recovery.Words([]string{filepath.Join(dir, name)}) }
	switch {
	case s.HasConflicts():
		p.Line("Withheld transactions by cause and table:")
		printTotals(p, s.Conflicts, limit)
		para(p, 0, "Review them in %s or .html; their SQL is in %s.sql.", file(handback.ConflictFiles+".txt"), handback.WithheldFiles)
	case len(s.Withheld) > 0:
		para(p, 0, "Review them in %s.", file(handback.WithheldFiles+".sql"))
	}
	if len(s.Withheld) > 0 {
		para(p, 0, "To query their rows, load %s, which creates the database %s.", handback.WithheldRowsFile, handback.WithheldDatabase)
	}
	if s.Replayable == 0 {
		p.Line("There is nothing to replay.")
		return
	}
	printReplay(p, s, format, file)

	if format == handback.SQLOnly {
		para(p, 0, "If it stops at a row that has changed, it names a seqno. To continue without that transaction and those that depend on it, run:")
		p.Line("%s", next)
	}
}

// printReplay prints how to load a replay.
func printReplay(p invocation.Printer, s *handback.Summary, format handback.Format, file func(name string) string) {
	switch format {
	case handback.SQLOnly:
		para(p, 0, "%s.sql checks every old row.", handback.ReplayFiles)
	case handback.BinlogOnly:
		para(p, 0, "%s.binlog checks neither its server nor the old rows, so it overwrites newer values.", handback.ReplayFiles)
	}
	if s.UnsafeSeqno != 0 {
		para(p, 0, "The client loads nothing, because %s cannot be replayed. To load what precedes it, give it this option:", prose.Seqno(s.UnsafeSeqno))
		p.Line("  %s", sqlout.MySQL.PartialOption())
	} else if !s.Complete() && format != handback.BinlogOnly {
		printPartialLoad(p, "replay")
	}
	if s.NotIn == "" {
		para(p, 0, "A replay repeats these changes. To reverse them, use lastwrite undo.")
	}
	if s.IsKeptRunning && format == handback.BinlogOnly {
		para(p, 0, "%s.binlog would overwrite what %s has written since its copy.", handback.ReplayFiles, s.NotIn)
	}

	// Only the check of the old rows protects the writes since the copy. Minimal row images allow none.
	allowsWrites := s.IsKeptRunning && s.Confirmation == "" && format == handback.SQLOnly
	para(p, 0, "To replay %s%s, run this %s:", prose.Count(s.Replayable, "transaction"), prose.If(s.NotIn != "", " on %s", s.NotIn),
		prose.Either(allowsWrites, "once", prose.If(format != handback.Script, "once, ")+"before applications write"))
	client, decoder := prose.Either(s.MySQL, "mysql --comments", "mariadb"), prose.Either(s.MySQL, "mysqlbinlog --skip-gtids", "mariadb-binlog")
	switch format {
	case handback.Script:
		p.Line("sh %s %s", file(handback.ReplayFiles+".sh"), client)
	case handback.SQLOnly:
		p.Line("%s < %s", client, file(handback.ReplayFiles+".sql"))
	case handback.BinlogOnly:
		p.Line("%s %s | %s --binary-mode", decoder, file(handback.ReplayFiles+".binlog"), client)
	}
}

func printPartialLoad(p invocation.Printer, what string) {
	para(p, 0, "The %s is incomplete, so the client commits it and then ends with an error. To accept that, give the client this option:", what)
	p.Line("  %s", sqlout.MySQL.PartialOption())
}
