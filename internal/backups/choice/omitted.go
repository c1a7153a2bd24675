package choice

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// noteOmission says why a backup is not used, and what to do with it.
func (c *chooser) noteOmission(severity analyze.Severity, b *backups.Backup) {
	cause, advice := whyOmitted(b)
	note := report.Note{Severity: severity, Path: b.Path, Text: describeOmission(b)}

	note.Refusal = analyze.Refusal{Cause: cause, Do: advice, Next: analyze.BlockLine{Text: "To check all backups, run:", Run: c.line("verify")}}
	note.Refusal.Loss = prose.If(isLoadable(b), "The files do not show how much was written after the backups.")
	if HasLoad(b) {
		note.Refusal.Do = "Load the dump into a running server"
		note.Refusal.Next = analyze.BlockLine{Text: "For the command that loads " + b.Name + ", run:", Run: c.restoreLine(b)}
	}
	if lacksOnlyEndMark(b) {
		client := prose.Either(b.Summary.IsSandboxed || strings.Contains(b.Server, "MariaDB"), "mariadb", "mysql")
		note.Refusal.Do = "If its job ended without an error, load the dump into a running server, without the logs"
		note.Refusal.Next = analyze.BlockLine{
			Text: "Load it into an empty database:",
			Run:  c.line("dump") + recovery.Line(" --choose %s | ", b.Name) + client + prose.If(len(b.Summary.DatabaseNames) == 0, " DATABASE"),
		}
	}
	if b.Outcome() == report.BackupBad {
		note.Refusal.Next.Text = "Use another backup. To find a good one, give the folder of your backups to this command:"
	}
	if c.Directories != nil && isDirectory(b) && b.IsGood() {
		note.Refusal.Do = "Load the dump into a running server that lacks its databases"
		note.Refusal.Next = analyze.BlockLine{Text: "Write a script that does so:", Run: c.Directories.Command}
	}
	c.BackupNotes = append(c.BackupNotes, note)
}

// lacksOnlyEndMark reports whether a dump has whole statements and rows, and nothing shows that it is complete.
func lacksOnlyEndMark(b *backups.Backup) bool {
	s := b.Summary
	if s == nil || b.Fault != nil || b.Outcome() != report.BackupUnchecked {
		return false
	}
	return s.LacksEndMark && s.Flaw.Kind == "" && s.Application.Tables > 0 && !b.IsHalf()
}

// line returns a command with the paths of the request.
func (c *chooser) line(command string) string {
	return recovery.Request{Paths: lists.Map(c.folder.List.Paths, func(p pathlist.Path) string { return p.Path })}.Line(command)
}

// restoreLine keeps the requested point, without which the restore would repeat a mistake. b may be nil.
func (c *chooser) restoreLine(b *backups.Backup) string {
	line := c.line("restore")
	if c.Target.IsSet() {
		line += recovery.Line(" --until %s", c.Target.Text)
	}
	if b != nil {
		line += recovery.Line(" --choose %s", b.Name)
	}
	return line
}

// HasLoad reports whether restore prints a command that loads a backup into a running server.
func HasLoad(b *backups.Backup) bool {
	return isLoadable(b) && (b.Summary.Application.Tables > 0 || b.IsOfAccounts()) && b.Lack() == nil
}

func describeOmission(b *backups.Backup) string {
	cause, advice := whyOmitted(b)
	return cause + prose.If(advice != "", ". %s", advice)
}

// isLoadable reports whether a backup is a complete dump without accounts, which a client loads into a running server.
func isLoadable(b *backups.Backup) bool {
	if b.Kind != backups.Dump || !b.IsGood() {
		return false
	}
	isPartial := b.IsHalf() || b.IsFiltered()
	isForClient := !b.IsOfIncus && !b.IsDir
	return !isPartial && isForClient && !b.IsSplitInArchive() && !b.IsOfWholeServer()
}

// whyOmitted returns a clause, and a sentence without its period or "".
func whyOmitted(b *backups.Backup) (cause, advice string) {
	cause, advice = whyNoNode(b)
	if lack := b.Lack(); lack != nil && b.IsGood() {
		cause += ". But " + lack.Text
	}
	return cause, advice
}

func whyNoNode(b *backups.Backup) (cause, advice string) {
	point := &backups.Point{Backup: b}
	switch {
	case b.Verdict == nil:
		return "this backup was not read; check it with lastwrite verify", ""
	case b.Outcome() == report.BackupBad:
		return "this backup cannot be restored: " + cmp.Or(b.Damage(), b.Verdict.Reason), ""
	case !b.Loads():
		mayBeAltered := b.Summary != nil && b.Summary.PossibleAlteration.Kind != ""
		if b.Summary != nil && b.Summary.Obstacle.Kind != "" && !mayBeAltered {
			return "this backup was not checked: " + b.Verdict.Reason,
				"If there is no better backup, load its .sql files with the client, and its rows with mariadb-import and the options of the job"
		}
		return "this backup was not checked: " + b.Verdict.Reason,
			prose.If(mayBeAltered, "If there is no better backup, load its .sql files with the client and its rows with mariadb-import, and check that column")
	case !b.IsGood():
		return b.Lack().Text, ""
	case b.IsSchemaOnly():
		return "this SQL dump has no rows, only the definitions of its tables", ""
	case b.IsRowsOnly():
		return "this SQL dump has only rows, without the definitions of its tables", "To use it, give it to the client of a server that has these tables, empty"
	case b.IsFiltered():
		return "this SQL dump was made with --where, so it has only some rows", ""
	case b.IsSplitInArchive():
		return "the parts of this SQL dump are inside an archive", "Unpack it, and pass the result"
	case b.IsOfIncus:
		return "this is a complete SQL dump of Incus or LXD, not a data directory",
			"To restore the global database from it, run lastwrite plan on the server with " + recovery.Line("--database %s", b.Path)
	case b.Kind == backups.Dump && b.IsDir:
		point = pointOf(b)
		return fmt.Sprintf("this dump reaches %s, but needs a running server", point),
			"To load it, use the script of lastwrite restore with the same paths, " + recovery.Line("--choose %s", b.Name) + " and -o load.sh"
	case isLoadable(b) && b.IsOfAccounts():
		return "this SQL dump has only the database mysql, with the accounts",
			"For the command that loads it, run lastwrite restore with the same paths and " + recovery.Line("--choose %s", b.Name)
	case isLoadable(b) && isContinuedByLogs(b):
		r := b.Series.Point.Replay
		return fmt.Sprintf("this is a complete SQL dump of %s, without accounts. The binary logs have %s",
				point, prose.Count(r.Transactions, "later transaction")),
			"To load " + b.Name + " and its logs into a running server, use the output of lastwrite dump with the same paths and " +
				recovery.Line("--until %s", fmt.Sprintf("%s:%d", r.End.File, r.End.Offset))
	case isLoadable(b):
		return fmt.Sprintf("this is a complete SQL dump of %s, without accounts", point),
			"To load it into a running server, use the output of lastwrite dump with the same paths and " + recovery.Line("--choose %s", b.Name) +
				prose.If(b.Summary.NeedsComments.Kind != "", ", and give the client --comments")
	}
	return fmt.Sprintf("this backup of %s is not used", point), "To restore it, add " + recovery.Line("--choose %s", b.Name) +
		prose.If(b.Kind == backups.Copy, ". If it is another member, add --backup=false")
}
