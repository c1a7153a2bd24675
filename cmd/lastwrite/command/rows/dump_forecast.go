package rows

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// A Replay is what dump --or-earlier makes of one database. With the zero value, it reaches its point, and needs no such flag.
type Replay struct {
	Failure error // nothing of the database can be written

	Obstacle string         // why it does not reach the point
	Earlier  *backups.Point // that it reaches instead; nil without an obstacle
	Losses   []string       // the tables that stay as the dump has them, and the objects that are left out

	Unreplayed []pointintime.UnreplayedTable

	Caveats        []string
	HasEvents      bool
	Definers       ddl.Definers // of the objects at the point
	UsesSystemZone bool
}

// IsWhole reports whether all of the database reaches the point.
func (r Replay) IsWhole() bool { return r.Failure == nil && r.Obstacle == "" && len(r.Losses) == 0 }

// LosesWrites reports whether the logs change a table that stays as the dump has it.
func (r Replay) LosesWrites() bool {
	return slices.ContainsFunc(r.Unreplayed, func(t pointintime.UnreplayedTable) bool { return t.IsWritten })
}

// Skips reports whether a statement concerns only such tables.
func (r Replay) Skips(d *pointintime.Destruction) bool {
	isReplayed := func(p ddl.Place) bool {
		name := pointintime.Name{Database: p.Database, Object: p.Object}
		return !slices.ContainsFunc(r.Unreplayed, func(t pointintime.UnreplayedTable) bool { return t.Name == name })
	}
	return len(d.Targets) > 0 && !slices.ContainsFunc(d.Targets, isReplayed)
}

// ForecastReplays plans the dump of each database that follows logs, and writes nothing. It reads the definitions of each dump once,
// and the logs at least once for each database.
func ForecastReplays(ctx context.Context, env invocation.Env, parts []choice.Database, paths []string, o invocation.InputOptions) map[string]Replay {
	o.Until = cmp.Or(o.Until, "end")
	job := newDumpJob(env, paths, parts)
	defer job.close()

	replays := map[string]Replay{}
	for _, part := range parts {
		if part.Point == nil || part.Undecided != nil || part.IsDropped && part.Shortfall == "" {
			continue
		}

		options := dumpOptions{InputOptions: o, Format: string(dump.SQL), OrEarlier: true, mayBeEmpty: true}
		options.Tables = []string{tables.Pattern(part.Name + ".*")}
		d, err := job.prepare(ctx, part, options)
		replays[part.Name] = d.forecast(ctx, err)
	}
	return replays
}

func (d databaseDump) forecast(ctx context.Context, failure error) Replay {
	r := Replay{Failure: failure, Obstacle: d.obstacle, Earlier: d.earlier}
	if failure != nil || d.plan == nil {
		return r
	}

	// The later logs show whether a dump may have read a table of another engine after the point.
	if len(d.plan.Unreplayed()) > 0 {
		_, r.Failure = d.leftOut(ctx, d.plan)
	}

	r.Losses, r.Caveats, r.UsesSystemZone = d.plan.Losses(), d.plan.Caveats(), d.plan.UsesSystemZone()
	r.Unreplayed = d.plan.Unreplayed()
	r.HasEvents = slices.ContainsFunc(d.plan.Objects, func(o *pointintime.Object) bool { return o.Kind == "event" })
	for _, o := range d.plan.Objects {
		r.Definers.Add(o.Create)
	}
	return r
}
