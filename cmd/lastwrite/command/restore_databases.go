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
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// restoreDatabases answers for a job that dumps single databases. isDone is false for any other backups.
// Such dumps have no accounts, so they are loaded into a running server, and replace none.
func restoreDatabases(ctx context.Context, env invocation.Env, args []string, o invocation.InputOptions, each choice.Databases,
	wantsScript bool) (isDone bool, err error) {
	a, each, err := chooseDatabases(ctx, env, args, o, each)
	parts := each.Parts
	if len(parts) == 0 {
		return false, cmp.Or(err, context.Cause(ctx))
	}
	defer a.Close()
	defer a.LogProblems(env)

	// The operator drops the live tables before the command runs, so that must not refuse.
	load := planLoad(ctx, env, parts, args, o)
	load.findBoundaries(ctx)
	load.page(describeUnread(each)).print(env)
	for _, part := range load.parts {
		if err := printDatabase(ctx, env, part, load.replays[part.Name], load.boundaries[part.Name], cmp.Or(o.Until, "end")); err != nil {
			return true, err
		}
	}

	switch {
	case wantsScript:
		return true, &invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New("no script was written: dumps without accounts replace no server. Use the command above")}
	case len(load.missed()) > 0, len(load.present()) == 0, len(each.Unread) > 0:
		return true, &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return true, nil
}

// chooseDatabases returns the dump for each database, and the open analysis. It returns nothing for any other backups.
func chooseDatabases(ctx context.Context, env invocation.Env, args []string, o invocation.InputOptions,
	each choice.Databases) (*invocation.Analysis, choice.Databases, error) {
	if slices.Contains(args, "-") {
		return nil, choice.Databases{}, nil
	}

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

// A databaseLoad is the command that restores the databases of a job, each as far as it can be.
type databaseLoad struct {
	parts   []choice.Database // Source is the point that each reaches
	replays map[string]rows.Replay
	paths   []string
	options invocation.InputOptions

	boundaries map[string]analyze.BackupSet // the transactions on both sides of each point
	leftOut    uint64                       // after the requested point
}

func planLoad(ctx context.Context, env invocation.Env, parts []choice.Database, paths []string, o invocation.InputOptions) databaseLoad {
	l := databaseLoad{parts: slices.Clone(parts), replays: rows.ForecastReplays(ctx, env, parts, paths, o), paths: paths, options: o}
	for i, part := range l.parts {
		if earlier := l.replays[part.Name].Earlier; earlier != nil {
			l.parts[i].Source, l.parts[i].IsDropped = earlier, false
		}
	}
	return l
}

// findBoundaries reads the later logs once for each point, which most databases share.
func (l *databaseLoad) findBoundaries(ctx context.Context) {
	l.boundaries = map[string]analyze.BackupSet{}
	known := map[logs.Offset]analyze.BackupSet{}
	for _, part := range lists.Where(l.parts, func(p choice.Database) bool { return p.Point != nil }) {
		boundary, isKnown := known[part.Source.End()]
		if !isKnown {
			part.Source.DescribeBoundary(ctx, &boundary)
			known[part.Source.End()] = boundary
		}

		l.boundaries[part.Name] = boundary
		if l.replays[part.Name].Earlier == nil {
			l.leftOut = max(l.leftOut, boundary.LeftOutCount)
		}
	}
}

// present returns the databases that exist at their point.
func (l databaseLoad) present() []choice.Database {
	return lists.Where(l.parts, func(p choice.Database) bool { return !p.IsDropped })
}

// missed returns those of which something does not reach the requested point.
func (l databaseLoad) missed() []choice.Database {
	return lists.Where(l.parts, func(p choice.Database) bool { return p.Undecided != nil || !l.replays[p.Name].IsWhole() })
}

// loaded returns those that the command writes.
func (l databaseLoad) loaded() []choice.Database {
	return lists.Where(l.present(), func(p choice.Database) bool { return p.Undecided == nil && l.replays[p.Name].Failure == nil })
}

func (l databaseLoad) hasReplay(matches func(rows.Replay) bool) bool {
	return slices.ContainsFunc(l.loaded(), func(p choice.Database) bool { return matches(l.replays[p.Name]) })
}

// arguments make lastwrite print the SQL. They are quoted.
func (l databaseLoad) arguments() string {
	line := strings.TrimPrefix(recovery.Request{Paths: l.paths}.Line("dump"), "lastwrite ")
	if l.options.Choose != "" {
		line += recovery.Line(" --choose %s", l.options.Choose)
	}

	loaded := l.loaded()
	for i := 0; i < len(loaded) && len(loaded) < len(l.present()); i++ {
		line += recovery.Line(" --table %s", tables.Pattern(loaded[i].Name+".*"))
	}

	// Logs that were closed before the dumps add nothing, and dump refuses an --until that no log leads to.
	isShort := l.hasReplay(func(r rows.Replay) bool { return !r.IsWhole() })
	if loaded[0].Point != nil && (l.options.Until != "" || isShort || slices.ContainsFunc(loaded, hasLaterTransactions)) {
		line += recovery.Line(" --until %s", cmp.Or(l.options.Until, "end"))
	}
	return line + prose.If(isShort, " --or-earlier")
}

func (l databaseLoad) clientOptions() string {
	needsComments := func(p choice.Database) bool { return p.Dump.Summary.NeedsComments.Kind != "" }
	return prose.If(slices.ContainsFunc(l.loaded(), needsComments), " --comments")
}

// rehearsalOptions also name a time zone, because the private server is not the source. The script splits them at spaces.
func (l databaseLoad) rehearsalOptions() string {
	return l.clientOptions() + prose.If(l.usesSystemZone(), " --init-command=SET%s='%s'", replay.TimeZoneVariable, replay.SystemZone)
}

func (l databaseLoad) usesSystemZone() bool {
	return l.hasReplay(func(r rows.Replay) bool { return r.UsesSystemZone })
}

// definers returns those of the dumps, and of the objects that the logs create.
func (l databaseLoad) definers() (all ddl.Definers) {
	for _, p := range l.loaded() {
		all.Merge(p.Dump.Summary.Definers)
		all.Merge(l.replays[p.Name].Definers)
	}
	return all
}

// createDefiners returns the step for a load without accounts, "" if it needs none but the one that each installation has.
func createDefiners(definers ddl.Definers) string {
	names := lists.Where(lists.Map(definers.All(), ddl.Account.String), func(name string) bool { return name != "root@localhost" })
	return prose.If(len(names) > 0, "Views, triggers, routines or events run as %s. If the server lacks such an account, first create it with its privileges.",
		prose.JoinFirst(names, prose.MostNamed))
}

func hasEvents(dump *backups.Backup) bool {
	return dump.Summary != nil && slices.ContainsFunc(dump.Summary.Objects, func(o sqldump.Object) bool { return o.Kind == sqldump.Event })
}

// lacksCharacterSet reports whether the dump of a database was made without --databases, and so without its CREATE DATABASE.
func lacksCharacterSet(p choice.Database) bool {
	return p.Dump.Summary.Databases == 0 && slices.Contains(p.Dump.Summary.DatabaseNames, p.Name)
}

func (l databaseLoad) page(unread string) loadPage {
	all, missed, loaded := l.present(), l.missed(), l.loaded()
	if len(all) == 0 {
		return loadPage{headline: "No database is left at that point. Choose an earlier one."}
	}

	page := loadPage{headline: restorable(len(all))}
	if len(missed) > 0 {
		names := prose.JoinFirst(lists.Map(missed, func(p choice.Database) string { return p.Name }), 5)
		page.headline = fmt.Sprintf("%d of %s can be restored to that point, and %s cannot.", len(all)-len(missed), prose.Count(len(all), "database"), names)
	}
	page.headline += prose.If(unread != "", " But %s.", unread)

	hasLogs := slices.ContainsFunc(all, func(p choice.Database) bool { return p.Point != nil })
	lost := prose.If(l.lacking() != "", "The load lacks changes of %s from before the point, as stated below. ", l.lacking())
	page.loss = lost + lossAfter(hasLogs, l.leftOut) + " The dumps have no accounts or privileges."
	if len(loaded) == 0 {
		return page
	}

	if undecided := lists.Where(all, func(p choice.Database) bool { return p.Undecided != nil }); len(undecided) > 0 {
		names := prose.JoinFirst(lists.Map(undecided, func(p choice.Database) string { return p.Name }), prose.MostNamed)
		page.first = "Choose and load the dump of " + names + ", as stated below. Views of the rest may read it."
	}
	page.do = append(page.do, createDefiners(l.definers()))
	if slices.ContainsFunc(loaded, func(p choice.Database) bool { return hasEvents(p.Dump) }) || l.hasReplay(func(r rows.Replay) bool { return r.HasEvents }) {
		page.do = append(page.do, keepEventsOff)
	}
	if bare := lists.Where(loaded, lacksCharacterSet); len(bare) > 0 {
		names := prose.JoinFirst(lists.Map(bare, func(p choice.Database) string { return p.Name }), prose.MostNamed)
		page.do = append(page.do, "No dump states the default character set of "+names+". A database that you do not keep or create first gets the server's.")
	}
	if l.usesSystemZone() {
		page.do = append(page.do, "On another server than the source, give the client the source's system time zone, such as +02:00: "+replay.TimeZoneOption)
	}

	which := prose.Either(len(loaded) < len(all), "only the rest", prose.Either(len(all) == 1, "it", "them"))
	page.next = "Load " + which + " into a running server. " + stopsAtTables
	page.command = "lastwrite " + l.arguments() + " | " + clientOf(loaded[0].Dump) + l.clientOptions()
	return page
}

// describeExceptions returns a clause about the loaded databases that lack changes from before the point, "" if none does.
func (l databaseLoad) describeExceptions() string {
	return prose.If(l.lacking() != "", ", without some changes of %s; lastwrite restore says which", l.lacking())
}

// lacking names the loaded databases that lack changes from before the point.
func (l databaseLoad) lacking() string {
	lacking := lists.Where(l.loaded(), func(p choice.Database) bool { return !l.replays[p.Name].IsWhole() })
	return prose.JoinFirst(lists.Map(lacking, func(p choice.Database) string { return p.Name }), prose.MostNamed)
}

// needsServer reports whether the logs reach the point of a database, and only a server can replay them.
func (l databaseLoad) needsServer() bool {
	return slices.ContainsFunc(l.parts, func(p choice.Database) bool {
		r := l.replays[p.Name]
		return p.Shortfall == "" && (r.Obstacle != "" || r.Failure != nil)
	})
}

// printDatabase names the source of a database, and the destructive statements of its replay.
func printDatabase(ctx context.Context, env invocation.Env, part choice.Database, r rows.Replay, boundary analyze.BackupSet, until string) error {
	printSection(env, part.Name)
	if part.Undecided != nil {
		choices := recovery.Line(". For the choices, run lastwrite dump with --table %s", tables.Pattern(part.Name+".*"))
		printRow(env, "cannot", part.Undecided.Reason+prose.If(len(part.Undecided.Options) > 0, "%s", choices))
		return nil
	}
	printRow(env, "to", part.Source.String()+prose.If(part.IsDropped, ": it is dropped by then, and is not restored"))
	printRow(env, "from", part.Source.Needs())
	printBoundary(env, boundary)
	printRow(env, "warning", part.Passed)
	if r.Failure != nil {
		printRow(env, "cannot", strings.ReplaceAll(r.Failure.Error(), "\n", "; "))
		return nil
	}

	flags := recovery.Line("--table %s --until %s", tables.Pattern(part.Name+".*"), until)
	printRow(env, "cannot", prose.If(r.Obstacle != "", "go further, and loses its later changes: %s", r.Obstacle)+
		prose.If(r.Obstacle != "" && part.Shortfall == "", ". For the other ways, run lastwrite dump with %s", flags))
	printRow(env, "loses", r.Losses...)
	printRow(env, "warning", slices.Concat(r.Caveats, part.Dump.Inexactness(part.Name, new(analyze.Names)))...)

	selection := tables.NewSelection([]string{tables.Pattern(part.Name + ".*")})
	found, err := pointintime.FindDestructions(ctx, &part.Source.Replay, selection)
	printRow(env, "replays", pointintime.DescribeDestructions(slices.DeleteFunc(found, r.Skips), new(analyze.Names))...)
	return err
}

func hasLaterTransactions(p choice.Database) bool {
	return p.Point != nil && p.Point.Replay.Transactions > 0
}
