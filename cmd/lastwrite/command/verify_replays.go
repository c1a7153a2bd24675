package command

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/rows"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/report"
)

// checkReplays fails a job with a dump for each database if its restore would end before the point that its logs reach.
// That reads the newest dumps again, and the logs once for each database, so it has the budget of a comparison.
func (o *verifyOptions) checkReplays(ctx context.Context, env invocation.Env, args []string, v *verify.Result) {
	if v.Backups == nil || o.Until != "" || !slices.ContainsFunc(v.Backups.Series, promisesReplay) {
		return
	}

	var size int64
	for _, s := range v.Backups.Series {
		size += s.Size
	}
	options := invocation.InputOptions{System: o.System, Exclude: o.Exclude, BaselineOf: o.BaselineOf}
	var each choice.Databases
	if size <= backups.SmallHistory {
		var a *invocation.Analysis
		if a, each, _ = chooseDatabases(ctx, env, args, options, choice.Databases{IsForRestore: true}); a == nil { // the verdicts have its errors
			return
		}
		defer a.Close()
	}

	if size+replayedBytes(each.Parts) > backups.SmallHistory {
		if o.Verbose {
			v.Notes = append(v.Notes, report.Note{Severity: analyze.Info, Path: args[0], Text: "the replays are too large to try; lastwrite restore does that"})
		}
		return
	}

	load := planLoad(ctx, env, each.Parts, args, options)
	isBroken, isContinued := false, slices.ContainsFunc(load.parts, hasLaterTransactions)
	for _, part := range load.parts {
		r := load.replays[part.Name]
		if len(r.Unreplayed) > 0 && part.Dump.Series != nil {
			isBroken = withdrawLostWrites(ctx, env, load, part, v) || isBroken
		}
		if isContinued && r.Obstacle != "" && part.Shortfall == "" && part.Dump.Series != nil {
			text := "a restore of " + part.Name + " would end at " + part.Source.String() + ", before its logs do; lastwrite restore says why. " +
				"One dump of all databases avoids that"
			v.WarnOf(part.Dump.Series.Name, report.Gap, text, analyze.Name{Kind: analyze.DatabaseName, Text: part.Name})
			v.EndSeriesAt(ctx, part.Dump.Series.Name, part.Source)
		}
	}

	if isBroken {
		text := "changes of tables of other engines than InnoDB are not replayed onto dumps of single databases. " +
			"One dump of all databases gives the points between dumps too"
		v.Notes = append(v.Notes, report.Note{Severity: analyze.Info, Path: args[0], Text: text})
	}
}

func promisesReplay(s report.Series) bool {
	isContinuous := slices.ContainsFunc(s.Periods, func(p report.Period) bool { return p.IsContinuous })
	return s.Database != "" && s.Newest != nil && (s.Newest.Transactions > 0 || isContinuous)
}

// withdrawLostWrites takes back the points at which a table of another engine would lack changes, and reports whether there are any.
// It raises no alarm, because the next dump would not end it.
func withdrawLostWrites(ctx context.Context, env invocation.Env, load databaseLoad, part choice.Database, v *verify.Result) bool {
	series := part.Dump.Series.Name
	if load.replays[part.Name].LosesWrites() {
		v.EndSeriesAt(ctx, series, &backups.Point{Backup: part.Dump})
	}

	return v.BreakPeriods(series, func(reach *backups.Point) bool {
		part.Dump, part.Point, part.Source = reach.Backup, reach, reach
		parts := []choice.Database{part}
		if reach.Backup.StoredSize+replayedBytes(parts) > backups.SmallHistory { // what is not tried is not promised
			return true
		}
		return rows.ForecastReplays(ctx, env, parts, load.paths, load.options)[part.Name].LosesWrites()
	})
}

func replayedBytes(parts []choice.Database) (size int64) {
	for _, part := range parts {
		for i := 0; part.Point != nil && i < len(part.Point.Replay.Logs); i++ {
			size += part.Point.Replay.Logs[i].Size
		}
	}
	return size
}
