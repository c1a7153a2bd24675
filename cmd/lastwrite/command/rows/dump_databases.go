package rows

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// errNoJob stands for a refusal where the caller has another result to go on with.
var errNoJob = errors.New("the paths have no dumps of single databases")

// mayNeedOtherDumps reports whether the dumps of other databases could lift the refusal of a replay, or show writes that its plan lacks.
func (in *dumpInput) mayNeedOtherDumps(plan *pointintime.Plan, err error) bool {
	if in.choice.Dump == nil || in.choice.Dump.IsOfWholeServer() || in.choice.Point == nil || in.choice.Shortfall != "" {
		return false
	}

	refusal, isRefusal := errors.AsType[*pointintime.Refusal](err)
	return isRefusal && !refusal.IsUnknownTable || err == nil && len(plan.Foreign) > 0
}

// dumpEachDatabase follows a refusal to take all tables from one backup. It returns that refusal unless each database has its own dump.
func dumpEachDatabase(ctx context.Context, env invocation.Env, args []string, o *dumpOptions, refusal error) error {
	if o.Node != "" && !o.OrEarlier || slices.Contains(args, "-") {
		return refusal
	}

	each := choice.Databases{IsForRestore: o.OrEarlier, ReadsAny: true} // restore has forecast the result of that flag
	search := o.InputOptions
	search.Chooser, search.Names = each.Choose, []string{o.Node}
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &search)
	if _, isUndecided := errors.AsType[*invocation.UndecidedError](err); isUndecided { // about the point
		return err
	} else if err != nil {
		return refusal
	}
	defer a.Close()

	patterns := patternsOfParts(each.Parts, o.Tables)
	if patterns == nil || o.Into != "" && len(patterns) > 1 { // --into is one database
		return refusal
	}
	defer a.LogProblems(env)

	selected := lists.Where(each.Parts, func(p choice.Database) bool { return len(patterns[p.Name]) > 0 })
	for _, part := range selected {
		if part.Undecided != nil && len(patterns) == 1 && len(o.Tables) > 0 && !o.OrEarlier { // that refusal has its choices
			return refusal
		} else if part.Undecided != nil {
			return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %w\nto go on, select databases with --table 'NAME.*'", part.Name, part.Undecided)}
		}
	}

	job := newDumpJob(env, args, each.Parts)
	defer job.close()
	if o.destination().IsLive() {
		d, err := job.prepareLive(ctx, selected, *o)
		if err != nil {
			return err
		}
		return d.writeAlone(ctx)
	}

	// Nothing is written until every database is known to reach its point.
	all, err := job.prepareEach(ctx, selected, patterns, o)
	if err != nil {
		return err
	} else if errors.Is(refusal, errNoJob) && len(all) == 1 { // the output has the form of one dump
		return all[0].writeAlone(ctx)
	}
	return writeDatabases(ctx, env, all, o)
}

// prepareEach leaves out the databases that do not exist at their point.
func (j *dumpJob) prepareEach(ctx context.Context, selected []choice.Database, patterns map[string][]string, o *dumpOptions) (all []databaseDump, _ error) {
	p := invocation.Printer{Writer: j.env.Stderr}
	for _, part := range selected {
		isDropped := part.IsDropped && (part.Shortfall == "" || !o.OrEarlier)
		if isDropped && len(o.Tables) == 0 {
			p.Line("The database %s is dropped before the point, and is left out.", part.Name)
			continue
		}

		options := *o
		options.Tables = patterns[part.Name]
		options.mayBeEmpty = !isDropped && slices.Equal(options.Tables, []string{tables.Pattern(part.Name + ".*")})
		options.otherPatterns = func() []string { return patternsBeside(part.Name, j.parts, patterns) }
		d, err := j.prepare(ctx, part, options)
		if err != nil {
			return nil, err
		}

		if d.earlier != nil {
			para(p, 0, "WARNING: %s reaches only %s; its later changes are lost: %s", part.Name, d.earlier, d.obstacle)
		}
		if d.source != nil {
			all = append(all, d)
		}
	}
	return all, nil
}

func (d databaseDump) writeAlone(ctx context.Context) error {
	isComplete, err := d.writeOrList(ctx, d.source, d.plan)
	if err == nil && !isComplete {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return err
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
		series.Add(d.name, d.source, d.plan, o.OrEarlier)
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
