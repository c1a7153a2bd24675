package command

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"unicode/utf8"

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
	o.printNewest(env, w, v, request)
	if !v.IsLoneBackup() {
		o.printSeries(env, w, v.Backups)
	}
	others := o.printBackups(env, w, v)
	o.printLogs(env, w, v.Backups)
	return others
}

// A backupLine is a backup with its verdict. That is zero if it is only listed.
type backupLine struct {
	report.Backup
	node verify.Node
}

// printBackups prints a line for each backup, and its faults below that. It returns the other nodes.
func (o *verifyOptions) printBackups(env invocation.Env, w io.Writer, v *verify.Result) []verify.Node {
	folder := v.Backups
	isShown := o.shownBackups(folder.Entries)
	var lines []backupLine
	nodes := v.Nodes // those of the verified entries come first, in the same order
	for _, b := range folder.Entries {
		line := backupLine{Backup: b}
		if len(nodes) > 0 && nodes[0].Name == b.Name {
			line.node, nodes = nodes[0], nodes[1:]
		}
		if isShown[b.Name] {
			lines = append(lines, line)
		}
	}

	table := alignBackups(lines, true)
	if !fitsTerminal(env, table...) && !o.Verbose {
		table = alignBackups(lines, false)
	}
	for i, line := range lines {
		if fitsTerminal(env, table[i]) {
			fmt.Fprintln(w, table[i])
		} else {
			printFolded(env, w, line.word()+"  ", line.Name+", "+line.when())
			printFolded(env, w, underVerdict, line.kind()+prose.If(line.Size > 0, ", %s", line.SizeText())+prose.If(line.Position != "", ", %s", line.Position))
		}
		if line.node.Verdict == "" && line.Verdict == report.BackupBad {
			printFolded(env, w, underVerdict, "unusable; that is accepted, because a later backup has replaced it")
		}
		o.printFaults(env, w, folder, line.node)
	}
	printHidden(w, len(folder.Entries)-len(lines), "backup")
	return nodes
}

func (l backupLine) word() string {
	return prose.Either(l.node.Verdict == "", "-   ", verdictWord(l.node.Verdict))
}

func (l backupLine) when() string {
	return prose.Either(l.Time.IsZero(), "-", l.Time.Format("2006-01-02 15:04"))
}

func (l backupLine) kind() string { return l.KindText() + prose.If(l.node.Live, ", not shut down") }

// alignBackups returns the rows of a table.
func alignBackups(lines []backupLine, withPositions bool) []string {
	const widestColumn = 56
	nameWidth, positionWidth := 0, 0
	for _, l := range lines {
		nameWidth = min(max(nameWidth, len(escape.Text(l.Name))), widestColumn)
		positionWidth = min(max(positionWidth, len(escape.Text(l.Position))), widestColumn)
	}

	return lists.Map(lines, func(l backupLine) string {
		position := prose.If(withPositions && positionWidth > 0, "%-*s  ", positionWidth, escape.Text(cmp.Or(l.Position, "-")))
		return fmt.Sprintf("%s  %-*s  %-16s  %s%8s  %s", l.word(), nameWidth, escape.Text(l.Name), l.when(), position, l.SizeText(), l.kind())
	})
}

// fitsTerminal reports whether no terminal would cut one of some lines.
func fitsTerminal(env invocation.Env, lines ...string) bool {
	width, isTerminal := env.Terminal(env.Stdout)
	return !isTerminal || width <= 0 || !slices.ContainsFunc(lines, func(line string) bool { return utf8.RuneCountInString(line) > width })
}

// printFaults prints what belongs below the line of a backup.
func (o *verifyOptions) printFaults(env invocation.Env, w io.Writer, folder *report.Backups, n verify.Node) {
	if n.Verdict != "" && (!n.Restorable || n.IsIncomplete) {
		printFolded(env, w, underVerdict, n.How)
		printProblems(env, w, n, o.Verbose)
	}
	printDamagedFiles(env, w, n.Checked)
	if n.RollForward != nil && (folder.Newest == nil || folder.Newest.Transactions == 0 || n.RollForward.Extract != "") {
		printRollForward(env, w, n.RollForward)
	}
	o.printBasis(env, w, n.Basis)
}

func (o *verifyOptions) printNewest(env invocation.Env, w io.Writer, v *verify.Result, request verifyRequest) {
	folder, p := v.Backups, v.Backups.Newest
	printWorstSeries(env, w, folder)
	if p == nil {
		if !v.IsLoneBackup() || request.Until != "" { // otherwise the first line has said so
			printFolded(env, w, "", "No backup is known to be restorable"+prose.If(request.Until != "", " to %s", request.Until)+".")
		}
		fmt.Fprintln(w)
		return
	}

	heading := prose.Either(request.Until == "" && !folder.IsShallow, "Newest restorable point", folder.PointHeading()) + ": "
	printFolded(env, w, heading, backups.DescribeTime(p.Clock())+prose.If(p.Position != "", ", %s", p.Position))
	if age := v.Age(o.now); v.IsLoneBackup() && age != "" {
		printFolded(env, w, "  age       ", age)
	}
	printFolded(env, w, "  from      ", p.Needs)

	source := p.Source
	source.Backup = "" // its line has the same
	for _, row := range source.Rows() {
		printFolded(env, w, fmt.Sprintf("  %-10s", row[0]), row[1])
	}
	if p.Undecided != "" {
		printFolded(env, w, "  note      ", "a restore will ask for a choice: "+p.Undecided)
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
		printFolded(env, w, "Worst job: ", worst.Name+" has no usable backup")
	case worst.Newest.Time.Before(folder.Newest.Time):
		printFolded(env, w, "Worst job: ", worst.Name+" reaches only "+backups.DescribeTime(worst.Newest.Clock()))
	}
}

// printSeries says which jobs and schedules were assumed, and to which times each can be restored.
func (o *verifyOptions) printSeries(env invocation.Env, w io.Writer, folder *report.Backups) {
	all := folder.Series
	words := map[string]string{report.BackupGood: "ok", report.BackupPassed: "ok", report.BackupBad: "FAILED", report.BackupUnchecked: "unknown"}
	shown := o.limit(len(all), maxSeries)
	for _, s := range worstFirst(all)[:shown] {
		printFolded(env, w, "job   ", s.Name+": "+words[s.Verdict]+"; "+o.describeSchedule(s))
		if !s.Encrypted.IsZero() {
			printFolded(env, w, "        ", "an encrypted backup of "+backups.DescribeTime(s.EncryptedClock(folder.Entries))+", "+prose.Size(s.Size))
		}

		hidden := len(s.Periods) - o.limit(len(s.Periods), maxPeriods)
		for _, p := range slices.Backward(s.Periods[hidden:]) {
			if p.Gap != "" {
				printFolded(env, w, "        gap: ", p.Gap)
			}
			printFolded(env, w, "        ", p.Text())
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
		printFolded(env, w, "logs  ", names+prose.If(!logs.From.IsZero(), ", from %s", logs.From.Format("2006-01-02 15:04")))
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
		printFolded(env, w, prose.Either(gap.IsFault, "BAD   ", "note  "), text+".")
	}
	printHidden(w, len(gaps)-shown, "gap")
	if p != nil && p.Caveat != "" {
		printFolded(env, w, "note  ", p.Caveat+".")
	}
}
