package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// isStaged reports whether the tables are built in a database of their own, and then renamed.
func (o *dumpOptions) isStaged() bool { return o.Until+o.Into != "" || o.destination().IsLive() }

func (o *dumpOptions) destination() pointintime.Destination {
	return pointintime.Destination{Into: o.Into, Replaces: o.Replace, PutBack: pointintime.PutBack(o.PutBack), Where: o.Where}
}

func (o *dumpOptions) checkStaged() error {
	if err := o.checkPutBack(); err != nil {
		return err
	}

	switch {
	case o.OrEarlier && (o.Until == "" || o.Into != "" || o.Replace):
		return invocation.Usage("--or-earlier needs --until, and cannot be combined with --into or --replace")
	case !o.isStaged():
		return nil
	case o.List || o.Format != string(dump.SQL):
		return invocation.Usage("--until, --into and --replace write SQL and cannot be combined with --list or --format")
	case o.Accounts || o.Unrecovered:
		return invocation.Usage("--until, --into and --replace cannot be combined with --accounts or --unrecovered")
	case o.Replace && (o.Into != "" || len(o.Tables) == 0):
		return invocation.Usage("--replace needs --table, and cannot be combined with --into")
	case o.Into == "":
		return nil
	}
	if err := dump.CheckInto(o.Into); err != nil {
		return invocation.Usage("--into %s: %w", o.Into, err)
	}
	return nil
}

// openSQLDump opens the dump that was chosen instead of a data directory.
func (in *dumpInput) openSQLDump(ctx context.Context) (*dump.Source, error) {
	o := in.options
	b := in.choice.Dump
	takesDefinition := o.isStaged() || o.OrEarlier
	if o.Format != string(dump.SQL) || o.Definition != "" && !takesDefinition || o.Accounts {
		return nil, invocation.Usage("%s is an SQL dump; --format, --definition and --accounts need a data directory or a physical backup", b.Path)
	}

	if in.opened == nil {
		source, closeFile, err := dump.FromSQLDump(ctx, b, in.selection, o.Until != "")
		if err != nil {
			return nil, unreadableDump(b, err)
		}
		in.opened, in.closers = source, append(in.closers, closeFile)
	}
	return in.opened, defineDatabases(in.opened, o.Definition)
}

func unreadableDump(b *backups.Backup, err error) error {
	return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %w", b.Path, err)}
}

func defineDatabases(source *dump.Source, file string) error {
	if file == "" {
		return nil
	}

	f, err := os.Open(file)
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	}
	defer f.Close()

	if err := source.DefineDatabases(f); err != nil {
		return invocation.Usage("--definition %s: %w", file, err)
	}
	return nil
}

// trace follows the selected tables from the source to the point of --until.
func (in *dumpInput) trace(ctx context.Context, source *dump.Source, paths []string) (*pointintime.Plan, error) {
	o := in.options
	if in.node != nil && isRaftNode(in.node) {
		return nil, invocation.Usage("--until and --into are for MariaDB and MySQL")
	}
	if warnings := source.Header.Warnings; len(warnings) > 0 {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %s\nto read what is there, leave out --until and --into", source.Header.Node, strings.Join(warnings, "\n"))}
	}
	backup := source.Backup()
	backup.MayBeEmpty = o.mayBeEmpty
	in.traced, in.arguments = backup, paths
	if p := in.choice.Point; p != nil {
		backup.Position = positionOf(p)
		backup.IsComplete = backup.IsComplete && (!p.Backup.IsPhysical() || !p.Backup.Record.Partial)
	}
	progress := in.env.Meter.Phase("reading the logs")
	progress.Start(0)
	defer progress.Done()

	plan, err := o.tracePlan(ctx, backup, in.choice.Point, in.choice.Shortfall)
	if refusal, isRefusal := errors.AsType[*pointintime.Refusal](err); isRefusal && o.mistake != nil {
		return nil, errors.New(prose.JoinFirst(refusal.Reasons, 3))
	} else if isRefusal {
		return nil, in.refuse(ctx, refusal, paths)
	} else if err != nil {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	if o.PutBack != "" {
		if err := plan.LeaveOutSequences(); err != nil {
			return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
		}
	}
	if err := cmp.Or(in.refuseOtherEngines(backup, plan), plan.Check(o.destination()),
		in.checkOmissions(source, plan.Origins()), in.refuseNamesakes(plan)); err != nil {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}

	if p := cmp.Or(in.choice.Point, in.choice.Source); p != nil {
		plan.Origin = p.Origin()
	}
	if o.destination().IsLive() && !plan.Origin.IsKnown() {
		plan.Origin = in.originOfDirectory(ctx)
	}
	if o.mistake != nil {
		plan.Origin.Cluster = cmp.Or(plan.Origin.Cluster, o.mistake.Origin.Cluster)
	}
	if p := in.choice.Point; p != nil && p.Caveat() != "" && (!plan.HasOtherServers || p.Replay.Seqno == 0) {
		source.Header.Warnings = append(source.Header.Warnings, p.Caveat())
	}
	return plan, nil
}

// originOfDirectory identifies the cluster or the server whose data directory is dumped.
func (in *dumpInput) originOfDirectory(ctx context.Context) replay.Origin {
	if in.analysis == nil || in.choice.Dump != nil {
		return replay.Origin{}
	}

	servers := lists.Where(in.choice.Servers, func(e *pathlist.Entry) bool { return e.Argument == 0 })
	if n := in.node; n != nil {
		if s, ok := galera.SourcesOf(n); ok && !n.Standalone && !s.HistoryName().IsZero() {
			return replay.Origin{Cluster: s.History.String(), IsMySQL: s.IsMySQL}
		}
		servers = lists.Where(in.choice.Servers, func(e *pathlist.Entry) bool {
			return e.In == in.analysis.Inputs[n.Input] && (n.Dir == "." || strings.HasPrefix(e.DataDir()+"/", n.Dir+"/"))
		})
	}
	if p := in.choice.Source; p != nil && p.Backup.Kind == backups.Copy {
		servers = []*pathlist.Entry{p.Backup.Entry}
	}

	if len(servers) != 1 {
		return replay.Origin{}
	}
	return backups.OriginOfServer(ctx, servers[0])
}

func (o *dumpOptions) tracePlan(ctx context.Context, backup *pointintime.Backup, point *backups.Point, shortfall string) (*pointintime.Plan, error) {
	switch {
	case point == nil && o.mistake != nil:
		return nil, &pointintime.Refusal{Reasons: []string{cmp.Or(shortfall, "no logs continue "+backup.Name)}}
	case point == nil:
		return pointintime.Trace(ctx, backup, &logs.Replay{}, tables.NewSelection(o.Tables), shortfall)
	case o.mistake == nil:
		return pointintime.Trace(ctx, backup, &point.Replay, tables.NewSelection(o.Tables), shortfall)
	}

	mistake := pointintime.Mistake{Starts: o.mistake.Starts, Claims: o.mistake.Claims.Names()}
	if len(o.undone) > 0 {
		mistake.Tables = tables.NewSelection(o.undone)
	}
	return pointintime.TraceUndo(ctx, backup, point, mistake, shortfall)
}

// leftOut says what the logs have for the tables after the point.
func (in *dumpInput) leftOut(ctx context.Context, plan *pointintime.Plan) ([]string, error) {
	if in.choice.Point == nil {
		return nil, nil
	}
	progress := in.env.Meter.Phase("reading the later logs")
	progress.Start(0)
	defer progress.Done()
	sentences, err := plan.ReadLater(ctx, in.choice.Point.Remainder())
	if refusal, isRefusal := errors.AsType[*pointintime.Refusal](err); isRefusal {
		return nil, in.refuse(ctx, refusal, nil)
	}
	return sentences, err
}

func (in *dumpInput) refuse(ctx context.Context, r *pointintime.Refusal, paths []string) error {
	const shown = 10
	if r.IsUnknownTable {
		return unmatchedTable(errors.New(r.Reasons[0]))
	}
	lines := lists.Map(r.Reasons[:min(len(r.Reasons), shown)], escape.Text) // a name may have a line break
	if len(r.Reasons) > shown {
		lines = append(lines, "and "+prose.Count(len(r.Reasons)-shown, "more table"))
	}
	p := in.choice.Point
	lacksLogs := p != nil && in.choice.Shortfall != "" && p.Replay.Transactions == 0
	switch {
	case r.Latest.Log != "":
		when := prose.Either(r.LatestTime.IsZero(), "the backup itself", logs.Clock(r.LatestTime))
		lines = append(lines, fmt.Sprintf("nothing was written; the latest exact point is %s (%s)", recovery.Line("--until %s", r.Latest.String()), when))
	case p != nil:
		named := recovery.Line("--choose %s", p.Backup.Name) // the newest one may be from after the point
		lines = append(lines, "nothing was written; for the tables as the backup has them, leave out --until, and add "+named)
	case in.options.Until != "":
		lines = append(lines, "nothing was written; for the tables as the backup has them, leave out --until")
	}
	if lacksLogs {
		selected := withCascade(in.options.Tables, in.traced.Links())
		lines = append(lines, offerPutBack(p, "the last backup before that point", recovery.Words(paths)+in.options.InputFlags(), selected))
	}
	if patterns := in.options.patternsOfRest(r); len(patterns) > 0 {
		lines = append(lines, "to write the other tables as of the point (views and routines only with NAME.*):", in.env.LineWith("--table", patterns...))
	}
	if r.IsReachable && p != nil {
		lines = append(lines, in.wholeRestore(ctx, paths))
	}
	return &invocation.Exit{Status: invocation.ExitIncomplete, Err: &advisedRefusal{r, lines}}
}

// An advisedRefusal has the lines that the user sees: the reasons, and the other ways.
type advisedRefusal struct {
	refusal *pointintime.Refusal
	lines   []string
}

func (e *advisedRefusal) Error() string { return strings.Join(e.lines, "\n") }

func (e *advisedRefusal) Unwrap() error { return e.refusal }

// patternsOfRest returns a selection without the tables that a refusal is about. It is nil if no patterns can express that.
func (o *dumpOptions) patternsOfRest(r *pointintime.Refusal) (patterns []string) {
	isRefused := map[string]bool{}
	for _, n := range r.Inexact {
		isRefused[n.Database] = true
	}

	asked := tables.NewSelection(o.Tables)
	for _, n := range r.Exact {
		if !isRefused[n.Database] && asked.HasDatabase(n.Database) { // that keeps its views and routines
			n.Object = "*"
		}
		patterns = append(patterns, patternOf(n))
	}
	if o.otherPatterns != nil {
		patterns = append(patterns, o.otherPatterns()...)
	}
	patterns = slices.Compact(slices.Sorted(slices.Values(patterns)))

	// A name can have a wildcard, or a character that the terminal must not get.
	rest := tables.NewSelection(patterns)
	selectsRefused := slices.ContainsFunc(r.Inexact, func(n pointintime.Name) bool { return rest.Has(n.Database, n.Object) })
	if selectsRefused || len(r.Inexact) == 0 || slices.ContainsFunc(patterns, func(p string) bool { return escape.Text(p) != p }) {
		return nil
	}
	return patterns
}

// wholeRestore says how a private server reaches the point.
func (in *dumpInput) wholeRestore(ctx context.Context, paths []string) string {
	flags := recovery.Line(" --until %s", in.options.Until)
	if b := in.choice.Point.Backup; !b.IsOfWholeServer() { // without its name, the rehearsal would repeat this dump
		if len(in.joined) > 0 || in.choice.Point.LacksLoggedTables(ctx) { // a server with only that dump lacks the tables of the other databases
			return "for the latest exact point of each database, add --or-earlier"
		}
		flags += recovery.Line(" --choose %s", b.Name)
	}
	return "to reach the point, copy the tables from a private server:\n" + recovery.Request{Paths: paths}.KeptRehearsal(flags)
}

func unmatchedTable(err error) error {
	return invocation.Usage("%w\nto see the tables, run dump with only the paths and --list; a database is 'NAME.*'", err)
}

// formerNames returns patterns for the tables that the backup has under other names than the selected ones.
func (o *dumpOptions) formerNames(plan *pointintime.Plan) []string {
	selected := tables.NewSelection(o.Tables)
	names := slices.DeleteFunc(plan.Origins(), func(n pointintime.Name) bool { return selected.Has(n.Database, n.Object) })
	return lists.Map(names, patternOf)
}

func patternOf(n pointintime.Name) string {
	return tables.Pattern(n.String())
}
