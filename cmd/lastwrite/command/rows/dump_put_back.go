package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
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

	_, isUndecided := errors.AsType[*invocation.UndecidedError](err)
	advice := ""
	offer := countOffer{env: env, args: args, options: o, search: search, hasTime: hint == ""}
	switch {
	case err == nil && chosen.Point != nil:
		advice = "\n" + offer.ofPoint(ctx, chosen.Point, which) + hint
	case isUndecided && len(o.Tables) == 0:
		advice = "\nto put back the rows of a backup instead, run undo again with --table 'DB.*'"
	case isUndecided && hint == "" && hasDumpForEach(ctx, env, args, search, o.Tables):
		selected := withCascade(o.Tables, linksOfOtherDumps(ctx, env, args, search, nil))
		advice = "\nto count the rows that the last backups before that time have and the live tables lack:\n" + offer.ofEachDatabase(args, selected, false)
	case isUndecided:
		advice = "\n" + offer.ofChoices(ctx, undecided) + hint
	case chosen.Refusal != "":
		advice = "\n" + chosen.Refusal
	}
	return &invocation.Exit{Status: invocation.ExitIncomplete, Err: cmp.Or(ctx.Err(), fmt.Errorf("%w%s", errNoTransactions, advice))}
}

// A countOffer writes the commands that undo prints if there are no logs.
type countOffer struct {
	env     invocation.Env
	args    []string
	options *invocation.ExtractOptions
	search  invocation.InputOptions // ends at the mistake, if hasTime
	hasTime bool
}

func (c countOffer) input() string { return recovery.Words(c.args) + c.options.InputFlags() }

func (c countOffer) ofPoint(ctx context.Context, p *backups.Point, which string) string {
	links, _ := linksOfBackup(ctx, c.env, c.args, c.options, p.Backup.Name)
	if command := c.acrossDumps(ctx, c.args, p.Backup, links); command != "" {
		return "the dumps of other databases have children of these tables; to count the rows that the backups have and the live tables lack:\n" + command
	}
	return offerPutBack(p, which, c.input(), withCascade(c.options.Tables, links))
}

// acrossDumps returns the command for a cascade that leaves a dump, "" if it does not or if the paths have no dumps for it.
func (c countOffer) acrossDumps(ctx context.Context, paths []string, own *backups.Backup, links []pointintime.Link) string {
	typed := c.options.Tables
	if len(typed) == 0 {
		return ""
	}

	selected := withCascade(typed, links, linksOfOtherDumps(ctx, c.env, paths, c.search, own))
	if len(selected) == len(withCascade(typed, links)) || c.hasTime && !hasDumpForEach(ctx, c.env, paths, c.search, selected) {
		return ""
	}
	return c.ofEachDatabase(paths, selected, (&backups.Point{Backup: own}).Origin().IsMySQL)
}

func (c countOffer) ofEachDatabase(paths, selected []string, isMySQL bool) string {
	flags := prose.If(c.hasTime, "%s", recovery.Line(" --until %s --or-earlier", c.search.Until))
	return countCommand(recovery.Words(paths)+c.options.InputFlags()+flags, selected, isMySQL)
}

// ofChoices returns a command for each backup that may be meant. The refusal may be nil.
func (c countOffer) ofChoices(ctx context.Context, refusal *backups.Refusal) string {
	const purpose = "to count the rows that a backup from before the mistake has and the live tables lack"
	if refusal == nil || len(refusal.Options) == 0 {
		return purpose + ":\n" + countCommand(c.input()+" --choose BACKUP", c.options.Tables, false)
	}

	text := refusal.Reason + "\n" + purpose + ":"
	for _, name := range lists.Distinct(refusal.Options, func(o backups.Option) string { return o.Backup }) {
		text += "\n" + c.ofChoice(ctx, name)
	}
	return text
}

func (c countOffer) ofChoice(ctx context.Context, name string) string {
	links, b := linksOfBackup(ctx, c.env, c.args, c.options, name)

	// --choose takes one dump. Its directory can stand for it together with its neighbours, if it leaves no doubt about any of them.
	if b != nil && b.Summary != nil && !b.IsOfWholeServer() {
		directory := []string{filepath.Dir(b.Path)}
		isInside := slices.ContainsFunc(c.args, func(path string) bool {
			below, err := filepath.Rel(path, directory[0])
			return err == nil && filepath.IsLocal(below)
		})
		if isInside && hasDumpForEach(ctx, c.env, directory, c.search, c.options.Tables) {
			if command := c.acrossDumps(ctx, directory, b, links); command != "" {
				return command
			}
		}
	}
	return countCommand(c.input()+recovery.Line(" --choose %s", name), withCascade(c.options.Tables, links), false)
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
