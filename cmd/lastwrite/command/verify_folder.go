package command

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// Without -v, a folder of any size gives about a screen of each of these.
const (
	maxSeries  = 6
	maxPeriods = 4 // of one series
	maxBackups = 16
	maxRanges  = 4  // of logs
	maxRemarks = 12 // of one severity
)

func printHidden(w io.Writer, count int, noun string) {
	if count > 0 {
		fmt.Fprintf(w, "      -v shows %s\n", prose.Count(count, "more "+noun))
	}
}

// limit returns how many of some lines are printed.
func (o *verifyOptions) limit(count, most int) int {
	if o.Verbose {
		return count
	}
	return min(count, most)
}

// shownBackups selects from a long list the newest two of each series that have failed, and the newest two that have not.
func (o *verifyOptions) shownBackups(all []report.Backup) map[string]bool {
	hasFailed := func(b report.Backup) bool { return b.Verdict == report.BackupBad || b.Reason != "" }
	shown := all
	if o.limit(len(all), maxBackups) < len(all) {
		others := lists.Where(all, func(b report.Backup) bool { return !hasFailed(b) })
		shown = slices.Concat(newestOfEachSeries(lists.Where(all, hasFailed), maxBackups/2), newestOfEachSeries(others, maxBackups/4))
	}

	isShown := map[string]bool{}
	for _, b := range shown {
		isShown[b.Name] = true
	}
	return isShown
}

func newestOfEachSeries(newestFirst []report.Backup, most int) []report.Backup {
	const ofOneSeries = 2
	counts := map[string]int{}
	newest := lists.Where(newestFirst, func(b report.Backup) bool {
		counts[b.Series]++
		return counts[b.Series] <= ofOneSeries
	})
	return newest[:min(len(newest), most)]
}

// printFolder prints the newest restorable point, the jobs, the backups and the ranges of logs. It returns the other nodes.
func (o *verifyOptions) printFolder(env invocation.Env, w io.Writer, v *verify.Result, request verifyRequest) []verify.Node {
	folder := v.Backups
	printNewest(env, w, folder, request)
	o.printSeries(env, w, folder)

	isShown := o.shownBackups(folder.Entries)
	nameWidth := 0
	positionWidth := 0
	for _, b := range lists.Where(folder.Entries, func(b report.Backup) bool { return isShown[b.Name] }) {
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
			word = verdictWord(n.Verdict)
		}
		if !isShown[b.Name] {
			continue
		}

		when := prose.Either(b.Time.IsZero(), "-", b.Time.Format("2006-01-02 15:04"))
		line := fmt.Sprintf("%s  %-*s  %-16s  %-*s  %8s  %s", word, min(nameWidth, widestColumn), escape.Text(b.Name), when,
			min(max(positionWidth, 1), widestColumn), escape.Text(cmp.Or(b.Position, "-")), b.SizeText(), b.KindText())
		fmt.Fprintln(w, line)
		if !n.Restorable || n.IsIncomplete {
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
	printHidden(w, len(folder.Entries)-len(isShown), "backup")
	o.printLogs(env, w, folder)
	return nodes
}

func printNewest(env invocation.Env, w io.Writer, folder *report.Backups, request verifyRequest) {
	p := folder.Newest
	printWorstSeries(env, w, folder)
	if p == nil {
		fmt.Fprint(w, invocation.FoldedFor(env, "", escape.Text("No backup is known to be restorable"+prose.If(request.Until != "", " to %s", request.Until)+".")), "\n")
		return
	}
	heading := prose.Either(request.Until == "" && !folder.IsShallow, "Newest restorable point", folder.PointHeading()) + ": "
	fmt.Fprint(w, invocation.FoldedFor(env, heading, escape.Text(backups.DescribeTime(p.Clock())+prose.If(p.Position != "", ", %s", p.Position))))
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

// worstFirst orders the series by their verdicts, and those that have failed by the age of their points.
func worstFirst(all []report.Series) []report.Series {
	weights := map[string]int{report.BackupBad: 2, report.BackupUnchecked: 1}
	return slices.SortedStableFunc(slices.Values(all), func(a, b report.Series) int {
		if a.Verdict != report.BackupBad || b.Verdict != report.BackupBad {
			return weights[b.Verdict] - weights[a.Verdict]
		}
		return cmp.Or(a.Newest, &report.RestorePoint{}).Time.Compare(cmp.Or(b.Newest, &report.RestorePoint{}).Time)
	})
}

// printWorstSeries keeps the newest point of one job from passing for that of another, which has failed.
func printWorstSeries(env invocation.Env, w io.Writer, folder *report.Backups) {
	if len(folder.Series) < 2 || folder.Newest == nil {
		return
	}

	worst := worstFirst(folder.Series)[0]
	switch {
	case worst.Verdict != report.BackupBad, !worst.Encrypted.IsZero():
	case worst.Newest == nil:
		fmt.Fprint(w, invocation.FoldedFor(env, "Worst job: ", escape.Text(worst.Name+" has no usable backup")))
	case worst.Newest.Time.Before(folder.Newest.Time):
		fmt.Fprint(w, invocation.FoldedFor(env, "Worst job: ", escape.Text(worst.Name+" reaches only "+backups.DescribeTime(worst.Newest.Clock()))))
	}
}

// printSeries says which jobs and schedules were assumed, and to which times each can be restored.
func (o *verifyOptions) printSeries(env invocation.Env, w io.Writer, folder *report.Backups) {
	all := folder.Series
	words := map[string]string{report.BackupGood: "ok", report.BackupPassed: "ok", report.BackupBad: "FAILED", report.BackupUnchecked: "unknown"}
	shown := o.limit(len(all), maxSeries)
	for _, s := range worstFirst(all)[:shown] {
		fmt.Fprint(w, invocation.FoldedFor(env, "job   ", escape.Text(s.Name+": "+words[s.Verdict]+"; "+o.describeSchedule(s))))
		if !s.Encrypted.IsZero() {
			fmt.Fprintf(w, "        an encrypted backup of %s, %s\n", backups.DescribeTime(s.EncryptedClock(folder.Entries)), prose.Size(s.Size))
		}

		hidden := len(s.Periods) - o.limit(len(s.Periods), maxPeriods)
		for _, p := range slices.Backward(s.Periods[hidden:]) {
			if p.Gap != "" {
				fmt.Fprint(w, invocation.FoldedFor(env, "        gap: ", escape.Text(p.Gap)))
			}
			fmt.Fprintln(w, "        "+p.Text())
		}
		printHidden(w, hidden, "period")
	}

	printHidden(w, len(all)-shown, "job")
	if len(all) > 0 {
		fmt.Fprintln(w)
	}
}

func (o *verifyOptions) printLogs(env invocation.Env, w io.Writer, folder *report.Backups) {
	hidden := len(folder.Logs) - o.limit(len(folder.Logs), maxRanges)
	for _, logs := range folder.Logs[hidden:] {
		names := logs.First + prose.If(logs.Count > 1, " to %s", logs.Last)
		fmt.Fprint(w, invocation.FoldedFor(env, "logs  ", escape.Text(names+prose.If(!logs.From.IsZero(), ", from %s", logs.From.Format("2006-01-02 15:04")))))
	}
	printHidden(w, hidden, "log range")

	p := folder.Newest
	accepted := lists.Where(folder.Gaps, func(g report.LogGap) bool { return !g.IsFault && !g.IsWarning })
	faults := lists.Where(folder.Gaps, func(g report.LogGap) bool { return g.IsFault })
	gaps := slices.Concat(faults, accepted)
	shown := o.limit(len(gaps), maxRanges)
	for _, gap := range gaps[:shown] {
		text := "gap in the binary logs: " + gap.Text
		if gap.EndsReplay && p != nil {
			text += ". Nothing after " + cmp.Or(p.Position, p.Backup) + " can be replayed"
		}
		fmt.Fprint(w, invocation.FoldedFor(env, prose.Either(gap.IsFault, "BAD   ", "note  "), escape.Text(text+".")))
	}
	printHidden(w, len(gaps)-shown, "gap")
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
