package command

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// parseAge reads a duration such as 26h or 8d. It returns 0 for "".
func parseAge(flag, text string) (time.Duration, error) {
	if text == "" {
		return 0, nil
	}
	age, err := time.ParseDuration(text)
	if number, isDays := strings.CutSuffix(text, "d"); isDays {
		var days uint64
		days, err = strconv.ParseUint(number, 10, 16)
		age = time.Duration(days) * 24 * time.Hour
	}
	if err != nil || age <= 0 {
		return 0, invocation.Usage("%s %s: expected a duration such as 90m, 26h or 8d", flag, text)
	}
	return age, nil
}

// parseBaseline reads a day or a minute in UTC, as the screen shows them. It returns the zero time for "".
func parseBaseline(text string, now time.Time) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}

	// The value is copied from a message into a cron job, so it means the same in every zone.
	baseline, err := backups.ParseMoment(text, time.UTC)
	switch {
	case err != nil || baseline.Time.IsZero():
		return time.Time{}, invocation.Usage("--baseline %s: expected a time in UTC, such as 2026-03-14 or 2026-03-14T02:00", text)
	case baseline.Time.Sub(now) > backups.MaxZoneError:
		return time.Time{}, invocation.Usage("--baseline %s: that is in the future, and would hide every loss until then", text)
	}
	return baseline.Time, nil
}

// printFolder prints the newest restorable point, and a line for each backup and each range of logs. It returns the other nodes.
func (o *verifyOptions) printFolder(env invocation.Env, w io.Writer, v *verify.Result, request verifyRequest) []verify.Node {
	folder := v.Backups
	printNewest(env, w, folder, request)
	printSeries(w, folder.Series)
	nameWidth := 0
	positionWidth := 0
	for _, b := range folder.Entries {
		nameWidth = max(nameWidth, len(escape.Text(b.Name)))
		positionWidth = max(positionWidth, len(escape.Text(b.Position)))
	}
	const widestColumn = 56
	nodes := v.Nodes // those of the verified entries come first, in the same order
	for _, b := range folder.Entries {
		n := verify.Node{Restorable: true}
		word := "-   "
		if len(nodes) > 0 && nodes[0].Name == b.Name {
			n = nodes[0]
			nodes = nodes[1:]
			word = verdictWord(prose.Either(b.IsIncomplete, report.BackupBad, n.Verdict))
		}
		when := prose.Either(b.Time.IsZero(), "-", b.Time.Format("2006-01-02 15:04"))
		line := fmt.Sprintf("%s  %-*s  %-16s  %-*s  %8s  %s", word, min(nameWidth, widestColumn), escape.Text(b.Name), when,
			min(max(positionWidth, 1), widestColumn), escape.Text(cmp.Or(b.Position, "-")), b.SizeText(), b.KindText())
		fmt.Fprintln(w, line)
		if !n.Restorable {
			fmt.Fprint(w, invocation.FoldedFor(env, "      ", escape.Text(n.How)))
			printProblems(env, w, n)
		}
		if !n.Restorable || o.Verbose {
			pages(invocation.Printer{Writer: w}, n.Checked)
		}
		if n.RollForward != nil && (folder.Newest == nil || folder.Newest.Transactions == 0 || n.RollForward.Extract != "") {
			printRollForward(env, w, n.RollForward)
		}
		o.printBasis(env, w, n.Basis)
	}
	printLogs(env, w, folder)
	return nodes
}

func printNewest(env invocation.Env, w io.Writer, folder *report.Backups, request verifyRequest) {
	p := folder.Newest
	if p == nil {
		fmt.Fprint(w, invocation.FoldedFor(env, "", escape.Text("No backup is known to be restorable"+prose.If(request.Until != "", " to %s", request.Until)+".")), "\n")
		return
	}
	heading := prose.Either(request.Until == "" && !folder.IsShallow, "Newest restorable point", folder.PointHeading()) + ": "
	fmt.Fprint(w, invocation.FoldedFor(env, heading, escape.Text(backups.Clock(p.Time)+prose.If(p.Position != "", ", %s", p.Position))))
	fmt.Fprint(w, invocation.FoldedFor(env, "  from      ", escape.Text(p.Needs)))
	for _, row := range p.Source.Rows() {
		fmt.Fprint(w, invocation.FoldedFor(env, fmt.Sprintf("  %-10s", row[0]), escape.Text(row[1])))
	}
	if p.Undecided != "" {
		fmt.Fprint(w, invocation.FoldedFor(env, "  note      ", escape.Text("a restore will ask for a choice: "+p.Undecided)))
	}
	if b := lists.First(folder.Entries, func(b report.Backup) bool { return b.Name == p.Backup }); b.Kind != string(backups.Dump) {
		fmt.Fprintln(w, "  steps     "+escape.Text(request.Steps))
	}
	fmt.Fprintln(w)
}

// printSeries prints the newest point of each series, if there are several.
func printSeries(w io.Writer, all []report.Series) {
	if len(all) < 2 {
		return
	}
	words := map[string]string{report.BackupGood: "ok", report.BackupPassed: "ok", report.BackupBad: "FAILED", report.BackupUnchecked: "unknown"}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "  series\tnewest point\tsize\tverdict")
	for _, s := range all {
		point := "none\t-"
		if !s.Encrypted.IsZero() {
			point = backups.Clock(s.Encrypted) + ", encrypted\t" + prose.Size(s.Size)
		} else if s.Newest != nil {
			point = backups.Clock(s.Newest.Time) + "\t" + prose.Size(s.Size)
		}
		fmt.Fprintf(table, "  %s\t%s\t%s\n", escape.Text(s.Name), point, words[s.Verdict])
	}
	_ = table.Flush() // like the other lines of the screen
	fmt.Fprintln(w)
}

func printLogs(env invocation.Env, w io.Writer, folder *report.Backups) {
	for _, logs := range folder.Logs {
		names := logs.First + prose.If(logs.Count > 1, " to %s", logs.Last)
		fmt.Fprint(w, invocation.FoldedFor(env, "logs  ", escape.Text(names+prose.If(!logs.From.IsZero(), ", from %s", logs.From.Format("2006-01-02 15:04")))))
	}
	p := folder.Newest
	for _, gap := range folder.Gaps {
		text := "gap in the binary logs: " + gap.Text
		if gap.EndsReplay && p != nil {
			text += ". Nothing after " + cmp.Or(p.Position, p.Backup) + " can be replayed"
		}
		fmt.Fprint(w, invocation.FoldedFor(env, prose.Either(gap.IsFault, "BAD   ", "note  "), escape.Text(text+".")))
	}
	if p != nil && p.Caveat != "" {
		fmt.Fprint(w, invocation.FoldedFor(env, "note  ", escape.Text(p.Caveat+".")))
	}
}

// printBasis prints the premises of a verdict with -v.
func (o *verifyOptions) printBasis(env invocation.Env, w io.Writer, basis analyze.Basis) {
	if !o.Verbose {
		return
	}
	for _, p := range basis {
		files := lists.Map(p.Evidence, func(e analyze.Evidence) string { return e.File })
		fmt.Fprint(w, invocation.FoldedFor(env, fmt.Sprintf("      %-12s  ", p.Support), escape.Text(p.Text+prose.If(len(files) > 0, " [%s]", strings.Join(files, ", ")))))
	}
}
