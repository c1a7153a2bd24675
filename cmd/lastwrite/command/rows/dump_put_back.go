package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

func (o *dumpOptions) checkPutBack() error {
	kinds := []pointintime.PutBack{pointintime.CountOnly, pointintime.MissingRows, pointintime.LinkedRows, pointintime.AllRows}
	isOtherOutput := o.Into != "" || o.Replace || o.List || o.Format != string(dump.SQL)
	switch {
	case o.PutBack == "" && o.Where != "":
		return invocation.Usage("--where needs --put-back")
	case o.PutBack == "":
		return nil
	case !slices.Contains(kinds, o.destination().PutBack):
		return invocation.Usage("--put-back %s: must be count, missing, linked or all", o.PutBack)
	case len(o.Tables) == 0:
		return invocation.Usage("--put-back needs --table; a database is 'NAME.*'")
	case isOtherOutput || o.Accounts || o.Unrecovered:
		return invocation.Usage("--put-back cannot be combined with --into, --replace, --list, --format, --accounts or --unrecovered")
	}
	return nil
}

// refuseOtherEngines names the tables of a pattern at which the load would stop, and gives the command for the rest.
// A table that is named is left to the load, because the live one may have been converted since.
func (in *dumpInput) refuseOtherEngines(backup *pointintime.Backup, plan *pointintime.Plan) error {
	if in.options.PutBack == "" {
		return nil
	}

	isOther := map[pointintime.Name]bool{}
	for _, t := range backup.Tables {
		isOther[t.Name] = len(t.Statements) > 0 && ddl.OtherEngine(t.Statements[0]) != "" && !slices.Contains(in.options.Tables, patternOf(t.Name))
	}
	r := &pointintime.Refusal{Inexact: lists.Map(plan.Unreplayed(), func(t pointintime.UnreplayedTable) pointintime.Name { return t.Name })}
	for _, name := range plan.Tables() {
		if isOther[name] {
			r.Inexact = append(r.Inexact, name)
		} else {
			r.Exact = append(r.Exact, name)
		}
	}
	if len(r.Inexact) == 0 {
		return nil
	}

	names := prose.JoinFirst(lists.Map(r.Inexact, pointintime.Name.String), prose.MostNamed)
	text := "--put-back takes only tables of InnoDB, and not " + escape.Text(names) + "; for a copy of the others, use --into instead"
	if rest := in.options.patternsOfRest(r); len(rest) > 0 {
		p := cmp.Or(in.choice.Point, in.choice.Source)
		client := prose.If(in.options.Out == "", " | %s", prose.Either(p != nil && p.Origin().IsMySQL, "mysql", "mariadb"))
		text += "\nnothing was written; for the tables of InnoDB:\n" + in.env.LineWith("--table", rest...) + client
	}
	return errors.New(text)
}

// offerPutBack returns the advice for a backup that no logs continue. which describes it, and input has the paths and their flags.
func offerPutBack(p *backups.Point, which, input string, selected []string) string {
	return fmt.Sprintf("%s is %s, of %s; to count the rows that it has and the live tables lack:\n%s", which, p.Backup.Name, backups.DescribeTime(p.Time()),
		countCommand(input+recovery.Line(" --choose %s", p.Backup.Name), selected, p.Origin().IsMySQL))
}

func countCommand(input string, selected []string, isMySQL bool) string {
	patterns := cmp.Or(invocation.RepeatFlag("--table", selected), " --table 'DB.*'")
	return "lastwrite dump " + input + patterns + " --put-back count | " + prose.Either(isMySQL, "mysql", "mariadb")
}

// refuseUndoWithoutLogs offers the rows of the last backup before the mistake, or of the newest one if its time is not known.
func refuseUndoWithoutLogs(ctx context.Context, env invocation.Env, args []string, o *invocation.ExtractOptions, from handback.Bound) error {
	search := o.InputOptions
	search.Until, search.StopsAtBackup = "end", true
	which, hint := "the newest backup", "\nif that is from after the mistake, run undo again with --from 'DATE TIME'"
	if !from.Time.IsZero() && !invocation.IsTimeOfDay(o.From) { // only logs would show the day
		search.Until, which, hint = from.Time.UTC().Format(time.RFC3339), "the last backup before that time", ""
	}

	chosen := choice.Tables{Matches: tables.NewSelection(o.Tables).Has}
	var undecided *backups.Refusal
	search.Chooser = func(ctx context.Context, list *pathlist.List, r choice.Request) (*choice.Choice, error) {
		c, err := chosen.Choose(ctx, list, r)
		undecided, _ = errors.AsType[*backups.Refusal](err)
		return c, err
	}
	env.Stderr = io.Discard // the caller prints the same remarks on the inputs
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &search)
	if err == nil {
		a.Close()
	}

	input := recovery.Words(args) + o.InputFlags()
	_, isUndecided := errors.AsType[*invocation.UndecidedError](err)
	advice := ""
	children := childrenInOtherDumps(ctx, env, args, search, chosen.Point, o.Tables)
	switch {
	case err == nil && len(children) > 0 && (hint != "" || hasDumpForEach(ctx, env, args, search, slices.Concat(o.Tables, children))):
		flags := prose.If(hint == "", "%s", recovery.Line(" --until %s --or-earlier", search.Until))
		advice = "\nthe dumps of other databases have children of these tables; to count the rows that the backups have and the live tables lack:\n" +
			countCommand(input+flags, slices.Concat(o.Tables, children), chosen.Point.Origin().IsMySQL) + hint
	case err == nil && chosen.Point != nil:
		advice = "\n" + offerPutBack(chosen.Point, which, input, o.Tables) + hint
	case isUndecided && len(o.Tables) == 0:
		advice = "\nto put back the rows of a backup instead, run undo again with --table 'DB.*'"
	case isUndecided && hint == "" && hasDumpForEach(ctx, env, args, search, o.Tables):
		advice = "\nto count the rows that the last backups before that time have and the live tables lack:\n" +
			countCommand(input+recovery.Line(" --until %s --or-earlier", search.Until), o.Tables, false)
	case isUndecided:
		advice = "\n" + offerChoices(undecided, input, o.Tables) + hint
	case chosen.Refusal != "":
		advice = "\n" + chosen.Refusal
	}
	return &invocation.Exit{Status: invocation.ExitIncomplete, Err: cmp.Or(ctx.Err(), fmt.Errorf("%w%s", errNoTransactions, advice))}
}

// offerChoices returns a command for each backup that may be meant. The refusal may be nil.
func offerChoices(refusal *backups.Refusal, input string, selected []string) string {
	const purpose = "to count the rows that a backup from before the mistake has and the live tables lack"
	if refusal == nil || len(refusal.Options) == 0 {
		return purpose + ":\n" + countCommand(input+" --choose BACKUP", selected, false)
	}

	text := refusal.Reason + "\n" + purpose + ":"
	for _, name := range lists.Distinct(refusal.Options, func(o backups.Option) string { return o.Backup }) {
		text += "\n" + countCommand(input+recovery.Line(" --choose %s", name), selected, false)
	}
	return text
}

// hasDumpForEach reports whether --or-earlier finds a dump of a single database for each selected table.
func hasDumpForEach(ctx context.Context, env invocation.Env, args []string, o invocation.InputOptions, selected []string) bool {
	each := choice.Databases{IsForRestore: true, ReadsAny: true}
	o.Chooser = each.Choose
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o)
	if err != nil {
		return false
	}
	defer a.Close()

	patterns := patternsOfParts(each.Parts, selected)
	return patterns != nil && !slices.ContainsFunc(each.Parts, func(p choice.Database) bool { return len(patterns[p.Name]) > 0 && p.Undecided != nil })
}

// childrenInOtherDumps returns patterns for the tables that a cascade from the selected ones can reach, and that the dump of a point lacks.
// The point may be nil.
func childrenInOtherDumps(ctx context.Context, env invocation.Env, args []string, o invocation.InputOptions, p *backups.Point, selected []string) []string {
	if p == nil || p.Backup.Summary == nil || p.Backup.IsOfWholeServer() || len(selected) == 0 {
		return nil
	}

	var each choice.Databases
	o.Chooser = each.Choose
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o)
	if err != nil {
		return nil // the load then names the children that it meets
	}
	defer a.Close()

	parents := map[sqldump.TableName][]sqldump.TableName{}
	for _, part := range lists.Where(each.Parts, func(part choice.Database) bool { return part.Dump.Summary != nil }) {
		maps.Copy(parents, part.Dump.Summary.Parents)
	}

	var patterns []string
	isElsewhere := false
	for found := -1; found < len(patterns); {
		found = len(patterns)
		reached := tables.NewSelection(slices.Concat(selected, patterns))
		isReached := func(t sqldump.TableName) bool { return reached.Has(t.Database, t.Table) }
		for child := range parents {
			if !isReached(child) && slices.ContainsFunc(parents[child], isReached) {
				patterns = append(patterns, patternOf(pointintime.Name{Database: child.Database, Object: child.Table}))
				isElsewhere = isElsewhere || !slices.Contains(p.Backup.Summary.DatabaseNames, child.Database)
			}
		}
	}
	if !isElsewhere {
		return nil
	}
	return slices.Sorted(slices.Values(patterns))
}
