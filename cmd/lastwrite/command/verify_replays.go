package command

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/report"
)

// checkReplays fails a job with a dump for each database if its restore would end before the point that its logs reach.
// That reads the newest dumps again, and the logs once for each database, so it has the budget of a comparison.
func (o *verifyOptions) checkReplays(ctx context.Context, env invocation.Env, args []string, v *verify.Result) {
	isReplayed := func(s report.Series) bool { return s.Database != "" && s.Newest != nil && s.Newest.Transactions > 0 }
	if v.Backups == nil || o.Until != "" || !slices.ContainsFunc(v.Backups.Series, isReplayed) {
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
	for _, part := range load.parts {
		if r := load.replays[part.Name]; r.Obstacle != "" && part.Shortfall == "" && part.Dump.Series != nil {
			text := "a restore of " + part.Name + " would end at " + part.Source.String() + ", before its logs do; lastwrite restore says why. " +
				"One dump of all databases avoids that"
			v.WarnOf(part.Dump.Series.Name, report.Gap, text, analyze.Name{Kind: analyze.DatabaseName, Text: part.Name})
			v.EndSeriesAt(ctx, part.Dump.Series.Name, part.Source)
		}
	}
}

func replayedBytes(parts []choice.Database) (size int64) {
	for _, part := range parts {
		for i := 0; part.Point != nil && i < len(part.Point.Replay.Logs); i++ {
			size += part.Point.Replay.Logs[i].Size
		}
	}
	return size
}
