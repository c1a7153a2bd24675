package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// A databaseDump is one database of a run that takes each from its own SQL dump.
type databaseDump struct {
	*dumpInput
	name   string
	source *dump.Source
	plan   *pointintime.Plan
}

// dumpEachDatabase follows a refusal to take all tables from one backup. It returns that refusal unless each database has its own dump.
func dumpEachDatabase(ctx context.Context, env invocation.Env, args []string, o *dumpOptions, refusal error) error {
	// A change of live rows is one transaction, and --into is one database.
	if o.destination().IsLive() || o.Into != "" || o.Node != "" || slices.Contains(args, "-") {
		return refusal
	}

	var each choice.Databases
	search := o.InputOptions
	search.Chooser = each.Choose
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &search)
	if _, isUndecided := errors.AsType[*invocation.UndecidedError](err); isUndecided { // about the point
		return err
	} else if err != nil {
		return refusal
	}
	defer a.Close()

	patterns := patternsOfParts(each.Parts, o.Tables)
	if patterns == nil {
		return refusal
	}
	defer a.LogProblems(env)

	// Nothing is written until every database is known to reach the point.
	var all []databaseDump
	for _, part := range lists.Where(each.Parts, func(p choice.Database) bool { return len(patterns[p.Name]) > 0 }) {
		if part.Undecided != nil && len(patterns) == 1 && len(o.Tables) > 0 { // that refusal has its choices
			return refusal
		} else if part.Undecided != nil {
			return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %w\nto go on, select databases with --table 'NAME.*'", part.Name, part.Undecided)}
		}

		if part.IsDropped && len(o.Tables) == 0 {
			invocation.Printer{Writer: env.Stderr}.Line("The database %s is dropped before the point, and is left out.", part.Name)
			continue
		}

		options := *o
		options.Tables = patterns[part.Name]
		options.mayBeEmpty = len(o.Tables) == 0
		options.otherPatterns = func() []string { return patternsBeside(part.Name, each.Parts, patterns) }
		d := databaseDump{dumpInput: &dumpInput{env: env, options: &options, choice: part.Tables}, name: part.Name}
		defer d.close()

		if d.source, d.plan, err = d.prepare(ctx, args, nil); err != nil {
			return err
		}
		all = append(all, d)
	}
	return writeDatabases(ctx, env, all, o)
}

// RefusedReplays returns the databases that dump would refuse to take to their point, each with the first reason.
func RefusedReplays(ctx context.Context, env invocation.Env, parts []choice.Database, args []string, o invocation.InputOptions) map[string]string {
	o.Until = cmp.Or(o.Until, "end")
	replayed := lists.Where(parts, func(p choice.Database) bool {
		return p.Point != nil && p.Undecided == nil && p.Shortfall == "" && !p.IsDropped
	})

	// The databases of one dump are replayed together, and can then pass where one alone would not.
	isOfOneDump := len(replayed) > 1 && !slices.ContainsFunc(replayed, func(p choice.Database) bool { return p.Dump != replayed[0].Dump })
	if isOfOneDump && whyNotReplayed(ctx, env, replayed, args, o) == "" {
		return nil
	}

	reasons := map[string]string{}
	for _, part := range replayed {
		if reason := whyNotReplayed(ctx, env, []choice.Database{part}, args, o); reason != "" {
			reasons[part.Name] = reason
		}
	}
	return reasons
}

// whyNotReplayed plans the dump of some databases from one source, and writes nothing.
func whyNotReplayed(ctx context.Context, env invocation.Env, parts []choice.Database, args []string, o invocation.InputOptions) string {
	options := dumpOptions{InputOptions: o, Format: string(dump.SQL), mayBeEmpty: true}
	options.Tables = lists.Map(parts, func(p choice.Database) string { return tables.Pattern(p.Name + ".*") })
	in := dumpInput{env: env, options: &options, choice: parts[0].Tables}
	defer in.close()

	if _, _, err := in.prepare(ctx, args, nil); err != nil {
		reason, _, _ := strings.Cut(err.Error(), "\n")
		return reason
	}
	return ""
}

// patternsOfParts returns the selection in each database. It is nil if there are no parts, or if a pattern of the user fits none.
func patternsOfParts(parts []choice.Database, selected []string) map[string][]string {
	if len(parts) == 0 {
		return nil
	}

	patterns := map[string][]string{}
	if len(selected) == 0 {
		for _, part := range parts {
			patterns[part.Name] = []string{tables.Pattern(part.Name + ".*")}
		}
		return patterns
	}

	for _, pattern := range tables.NewSelection(selected).Patterns() {
		has, isMatched := tables.NewSelection([]string{pattern}).Has, false
		for _, part := range parts {
			isOwn := func(database, table string) bool { return database == part.Name && has(database, table) }
			isOfOther := func(database, table string) bool { return database != part.Name && has(database, table) }
			switch {
			case !part.Dump.HasTable(isOwn) && pattern != tables.Pattern(part.Name+".*"):
			case part.Dump.HasTable(isOfOther): // they would be written twice
				return nil
			default:
				patterns[part.Name], isMatched = append(patterns[part.Name], pattern), true
			}
		}
		if !isMatched {
			return nil
		}
	}
	return patterns
}

// patternsBeside returns the selection in all databases but one. A pattern has to match a table, so it leaves out those without any.
func patternsBeside(database string, parts []choice.Database, patterns map[string][]string) (others []string) {
	for _, part := range parts {
		hasTable := part.Dump.HasTable(func(name, _ string) bool { return name == part.Name })
		if part.Name != database && hasTable && !part.IsDropped {
			others = append(others, patterns[part.Name]...)
		}
	}
	return others
}

// writeDatabases writes one stream, or a directory for each database.
func writeDatabases(ctx context.Context, env invocation.Env, all []databaseDump, o *dumpOptions) (err error) {
	series := dump.NewSeries(o.Out != "")
	for _, d := range all {
		d.series = series
		series.Add(d.name, d.source, d.plan)
	}

	isComplete := true
	writeAll := func(place func(databaseDump)) error {
		for _, d := range all {
			place(d)
			isWhole, err := d.writeOrList(ctx, d.source, d.plan)
			if err != nil {
				return err
			}
			isComplete = isComplete && isWhole
		}
		return nil
	}

	switch {
	case o.List:
		err = writeAll(func(databaseDump) {})
	case o.Out != "":
		var views string
		err = repair.NewDir(o.Out, func(dir string) (err error) {
			if err = writeAll(func(d databaseDump) { d.options.Out = filepath.Join(dir, frm.FileName(d.name)) }); err == nil {
				views, err = series.WriteViews(dir)
			}
			return err
		})
		if err == nil && views != "" {
			invocation.Printer{Writer: env.Stderr}.Line("Load %s after all databases: its views read several of them.", filepath.Join(o.Out, views))
		}
	default:
		err = series.WriteStream(env.Stdout, func(w io.Writer) error {
			return writeAll(func(d databaseDump) { d.env.Stdout = w })
		})
	}

	if err == nil && !isComplete {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return err
}
