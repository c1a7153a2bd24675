package command

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// restoreOmitted answers if only the analysis has shown that the dumps cannot replace a server. isDone is false for any other backups.
func restoreOmitted(ctx context.Context, env invocation.Env, a *invocation.Analysis, args []string, o invocation.InputOptions) (isDone bool, err error) {
	if len(a.Result.Clusters) > 0 || a.Undecided != nil || slices.Contains(args, "-") {
		return false, nil
	}

	p := a.Choice.Loadable
	isNamed := p != nil && o.Choose == p.Backup.Name
	switch {
	case a.Choice.Directories != nil && !isNamed:
		return true, restoreDirectories(ctx, env, a)
	case p == nil || !choice.HasLoad(p.Backup) || o.Choose != "" && !isNamed:
		return false, nil
	}

	if len(p.Backup.Summary.DatabaseNames) > 0 && !p.Backup.IsOfAccounts() {
		each := choice.Databases{IsForRestore: true, ReadsAny: true}
		if isDone, err := restoreDatabases(ctx, env, args, o, each, false); isDone || err != nil {
			return true, err
		}
	}

	// The newest dump may have the mistake that the user wants to get behind.
	if series := p.Backup.Series; namesPoint(o.Until) && series != nil {
		if p = series.Point; p == nil || !choice.HasLoad(p.Backup) {
			loadPage{headline: "No usable dump is known to be from before " + o.Until + ".", next: "For a dump as it is, leave out --until."}.print(env)
			return true, &invocation.Exit{Status: invocation.ExitFindings}
		}
	}
	return true, restoreWithoutLogs(env, a, p, args)
}

func namesPoint(until string) bool { return until != "" && until != "end" }

// restoreWithoutLogs loads a dump as it is. The changes of one that names no database cannot be found in the logs.
func restoreWithoutLogs(env invocation.Env, a *invocation.Analysis, p *backups.Point, args []string) error {
	b := p.Backup
	databases := b.Summary.DatabaseNames
	choose := recovery.Line(" --choose %s", b.Name)
	load := recovery.Request{Paths: args}.Line("dump") + choose + " | " + clientOf(b) + prose.If(b.Summary.NeedsComments.Kind != "", " --comments")

	page := loadPage{
		headline: restorable(max(len(databases), 1)),
		loss:     unknownLossAfter(false) + " The dumps have no accounts or privileges.",
		do:       []string{prose.If(hasEvents(b), keepEventsOff)},
		next:     "Load the dump into a running server. " + stopsAtTables,
		command:  load,
	}
	if len(databases) == 0 {
		page.next, page.command = "The dump names no database. Create an empty one, and give the client its name:", load+" DATABASE"
	} else if b.IsOfAccounts() {
		page = pageOfAccounts(b)
	}

	isShort := p.Replay.Transactions > 0 || namesPoint(a.Options.Until) && !p.Reached
	if isShort {
		page.headline = "The dump can be restored, but only to its own point."
		page.loss = "The load lacks all changes after the dump. " + page.loss
	}
	page.print(env)

	own := &backups.Point{Backup: b}
	printSection(env, b.Name)
	printRow(env, "to", own.String())
	printRow(env, "from", own.Needs())
	printRow(env, "warning", b.Inexactness("", new(analyze.Names))...)
	printRow(env, "cannot", prose.If(p.Replay.Transactions > 0 && !b.IsOfAccounts(), "replay %s. For the other ways, run lastwrite dump with%s",
		prose.Count(p.Replay.Transactions, "later transaction"), choose+recovery.Line(" --until %s", cmp.Or(a.Options.Until, "end"))))

	if hasErrors := printOtherProblems(env, a, b.Path); hasErrors || isShort {
		return &invocation.Exit{Status: invocation.ExitFindings}
	}
	return nil
}

// pageOfAccounts gives the client the file itself. The output of dump stops at a table that exists, and every server has these.
func pageOfAccounts(b *backups.Backup) loadPage {
	page := loadPage{headline: "The accounts can be restored.", loss: unknownLossAfter(false) + " The dump has only the database mysql."}
	file := (&backups.Point{Backup: b}).BackupSet().Dump.KeptFile

	page.command = "cat " + recovery.Words(file.Paths)
	for _, packing := range file.Packings {
		if packing.Format != "" {
			page.next, page.command = "The dump is inside an archive. Unpack that, and give restore the file.", ""
			return page
		}
		for _, program := range packing.Compressions {
			page.command += recovery.Line(" | %s -dc", program)
		}
	}

	page.next = "Load it into a running standalone server of its own release, " + b.Server +
		". That replaces the database mysql, with all accounts and privileges:"
	page.command += " | " + clientOf(b) + " mysql && " + clientOf(b) + " -e 'FLUSH PRIVILEGES'"
	return page
}

// printOtherProblems prints all but the notes that the dumps at some paths replace no server, and reports whether one is an error.
func printOtherProblems(env invocation.Env, a *invocation.Analysis, paths ...string) (hasErrors bool) {
	isOmission := func(n report.Note) bool { return n.Refusal.Cause != "" && slices.Contains(paths, n.Path) }
	for _, n := range report.MergedNotes(lists.Where(a.Problems(), func(n report.Note) bool { return !isOmission(n) })) {
		printRow(env, phrase.Severity(n.Severity), n.Path+": "+n.Text)
		hasErrors = hasErrors || n.Severity == analyze.Error
	}
	return hasErrors
}
