package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/rows"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// restoreDatabases answers for a job that dumps single databases. isDone is false for any other backups.
// Such dumps have no accounts, so they are loaded into a running server, and replace none.
func restoreDatabases(ctx context.Context, env invocation.Env, args []string, o invocation.InputOptions, wantsScript bool) (isDone bool, err error) {
	a, each, err := chooseDatabases(ctx, env, args, o)
	parts := each.Parts
	if len(parts) == 0 {
		return false, cmp.Or(err, context.Cause(ctx))
	}
	defer a.Close()
	defer a.LogProblems(env)

	// The operator drops the live tables before the command runs, so that must not refuse.
	refused := rows.RefusedReplays(ctx, env, parts, args, o)
	for i, part := range parts {
		if reason := refused[part.Name]; reason != "" {
			flags := recovery.Line("--table %s --until %s", tables.Pattern(part.Name+".*"), cmp.Or(o.Until, "end"))
			parts[i].Shortfall = reason + ". For the other ways, run lastwrite dump with " + flags
		}
	}

	missed := lists.Where(parts, func(p choice.Database) bool { return p.Undecided != nil || p.Shortfall != "" })
	present := lists.Where(parts, func(p choice.Database) bool { return !p.IsDropped || p.Shortfall != "" })
	printDatabaseAnswer(env, present, missed, describeUnread(each), loadCommand(present, missed, args, o))
	offerDumpAlone(env, parts, missed, args)
	for _, part := range parts {
		if err := printDatabase(ctx, env, part); err != nil {
			return true, err
		}
	}

	switch {
	case wantsScript:
		return true, &invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New("no script was written: dumps without accounts replace no server. Use the command above")}
	case len(missed) > 0, len(present) == 0, len(each.Unread) > 0:
		return true, &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return true, nil
}

// chooseDatabases returns the dump for each database, and the open analysis. It returns nothing for any other backups.
func chooseDatabases(ctx context.Context, env invocation.Env, args []string, o invocation.InputOptions) (*invocation.Analysis, choice.Databases, error) {
	if slices.Contains(args, "-") {
		return nil, choice.Databases{}, nil
	}

	each := choice.Databases{IsForRestore: true}
	o.Chooser, o.IsRestore, o.Quiet = each.Choose, false, true
	o.ShowsChoice = false             // --choose names a dump, which is no node
	env.Stderr = new(strings.Builder) // the usual way reports its errors itself
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o)
	if _, isUndecided := errors.AsType[*invocation.UndecidedError](err); isUndecided { // about the point
		return nil, choice.Databases{}, err
	} else if err != nil {
		return nil, choice.Databases{}, nil
	}
	if len(each.Parts) == 0 {
		a.Close()
		return nil, choice.Databases{}, nil
	}
	return a, each, nil
}

// describeUnread returns a clause about the files whose databases a load may lack, "" if there are none.
func describeUnread(each choice.Databases) string {
	names := lists.Map(each.Unread, func(b *backups.Backup) string { return b.Name })
	return prose.If(len(names) > 0, "%s cannot be read, and may have other databases; lastwrite verify says why", prose.JoinFirst(names, prose.MostNamed))
}

// loadCommand returns the command line that loads all databases which reach the point, "" if none does.
func loadCommand(all, missed []choice.Database, paths []string, o invocation.InputOptions) string {
	reached := lists.Where(all, func(p choice.Database) bool { return p.Undecided == nil && p.Shortfall == "" })
	if len(reached) == 0 {
		return ""
	}

	client := prose.Either(strings.Contains(reached[0].Dump.Server, "MariaDB"), "mariadb", "mysql")
	client += prose.If(slices.ContainsFunc(reached, needsComments), " --comments")
	return "lastwrite " + dumpArguments(reached, len(missed) > 0, paths, o) + " | " + client
}

func needsComments(p choice.Database) bool { return p.Dump.Summary.NeedsComments.Kind != "" }

func hasEvents(p choice.Database) bool {
	return p.Dump.Summary != nil && slices.ContainsFunc(p.Dump.Summary.Objects, func(o sqldump.Object) bool { return o.Kind == sqldump.Event })
}

// dumpArguments make lastwrite print the SQL of some databases. They are quoted.
func dumpArguments(parts []choice.Database, isSelection bool, paths []string, o invocation.InputOptions) string {
	line := strings.TrimPrefix(recovery.Request{Paths: paths}.Line("dump"), "lastwrite ")
	if o.Choose != "" {
		line += recovery.Line(" --choose %s", o.Choose)
	}
	for i := 0; i < len(parts) && isSelection; i++ {
		line += recovery.Line(" --table %s", tables.Pattern(parts[i].Name+".*"))
	}
	if parts[0].Point != nil {
		line += recovery.Line(" --until %s", cmp.Or(o.Until, "end"))
	}
	return line
}

func printDatabaseAnswer(env invocation.Env, all, missed []choice.Database, unread, command string) {
	if len(all) == 0 {
		invocation.PrintFolded(env, "", "No database is left at that point. Choose an earlier one.")
		return
	}

	names := lists.Map(missed, func(p choice.Database) string { return p.Name })
	headline := prose.Count(len(all), "database") + " can be restored."
	if len(missed) > 0 {
		headline = fmt.Sprintf("%d of %s can be restored to that point, and %s cannot.", len(all)-len(missed), prose.Count(len(all), "database"), prose.JoinFirst(names, 5))
	}
	invocation.PrintFolded(env, "", escape.Text(headline+prose.If(unread != "", " But %s.", unread)))

	hasLogs := slices.ContainsFunc(all, func(p choice.Database) bool { return p.Point != nil })
	invocation.PrintFolded(env, "  Loss   ", "The files do not show how much was written after "+prose.Either(hasLogs, "the point", "each dump")+
		". The dumps have no accounts or privileges.")
	if command != "" && slices.ContainsFunc(all, hasEvents) {
		invocation.PrintFolded(env, "  Do     ", "Keep event_scheduler OFF until you have checked the data. "+
			"Otherwise the events run as soon as they are loaded.")
	}
	if command != "" {
		loaded := prose.Either(len(missed) > 0, "only the rest", prose.Either(len(all) == 1, "it", "them"))
		invocation.PrintFolded(env, "  Next   ", "Load "+loaded+" into a running server. "+
			"The load stops at a table that exists, so drop or rename those first:")
		fmt.Fprintln(env.Stdout, escape.Text(command))
	}
}

// offerDumpAlone prints the command for the state of the only dump, if none of its databases reaches the point.
func offerDumpAlone(env invocation.Env, all, missed []choice.Database, paths []string) {
	isOfOtherDump := func(p choice.Database) bool { return p.Dump != all[0].Dump || p.Undecided != nil }
	if len(missed) < len(all) || slices.ContainsFunc(all, isOfOtherDump) {
		return
	}

	alone := choice.Database{Dump: all[0].Dump}
	invocation.PrintFolded(env, "  Next   ", "To load the dump alone, without any later change:")
	fmt.Fprintln(env.Stdout, escape.Text(loadCommand([]choice.Database{alone}, nil, paths, invocation.InputOptions{Choose: alone.Dump.Name})))
}

// printDatabase names the source of a database, and the destructive statements of its replay.
func printDatabase(ctx context.Context, env invocation.Env, part choice.Database) error {
	row := func(kind, text string) {
		if text != "" {
			invocation.PrintFolded(env, fmt.Sprintf("  %-9s", kind), escape.Text(text))
		}
	}

	fmt.Fprintf(env.Stdout, "\n%s\n", escape.Text(part.Name))
	if part.Undecided != nil {
		choices := recovery.Line(". For the choices, run lastwrite dump with --table %s", tables.Pattern(part.Name+".*"))
		row("cannot", part.Undecided.Reason+prose.If(len(part.Undecided.Options) > 0, "%s", choices))
		return nil
	}
	row("to", part.Source.String()+prose.If(part.IsDropped, ": it is dropped by then, and is not restored"))
	row("from", part.Source.Needs())
	row("warning", part.Passed)
	row("cannot", part.Shortfall)

	selection := tables.NewSelection([]string{tables.Pattern(part.Name + ".*")})
	found, err := pointintime.FindDestructions(ctx, &part.Source.Replay, selection)
	for _, line := range pointintime.DescribeDestructions(found, new(analyze.Names)) {
		row("replays", line)
	}
	return err
}
