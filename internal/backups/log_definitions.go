package backups

import (
	"context"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// definitionsBetween returns the statements that the logs have between two backups. Without positions, their times decide,
// in any zone that they may have.
func (f *Folder) definitionsBetween(ctx context.Context, earlier, later *Backup) logs.Definitions {
	f.Place(ctx, earlier)
	f.Place(ctx, later)
	if order, ok := earlier.offset().Compare(later.offset()); !ok || order > 0 {
		return logs.DefinitionsDuring(ctx, later.placement.own(f.allLogs(ctx)), earlier.Time.Earliest().Add(-earlier.longestRun()), later.Time.Latest())
	}

	var found logs.Definitions
	for _, r := range logs.Runs(ctx, later.placement.own(f.allLogs(ctx))) {
		found = append(found, r.Definitions(ctx, earlier.offset(), later.offset())...)
	}

	// A run from before a reset has the same positions.
	hasResets := slices.ContainsFunc(f.sequences(ctx), func(s *logs.Sequence) bool { return len(s.Runs) > 1 })
	return lists.Where(found, func(d logs.Definition) bool {
		return !hasResets || !earlier.beganLongAfter(d.LastTime) && !later.endedLongBefore(d.Time)
	})
}

// replayBetween follows the logs from a placed backup to a later one. isWhole says that they have every transaction. decoder may be nil.
func (f *Folder) replayBetween(ctx context.Context, earlier, later *Backup, decoder *rowlog.DecoderCheck) (_ *Point, isWhole bool) {
	if order, ok := earlier.offset().Compare(later.offset()); !ok || order > 0 {
		return &Point{Backup: earlier}, false
	}

	target := logs.TargetAt(later.offset())
	p := earlier.follow(ctx, earlier.runIn(ctx, earlier.placement.own(f.allLogs(ctx))), &target, decoder)
	return p, p.Gap == nil && (p.Reached || p.passes(later))
}

// definitionsAfter returns the statements that the logs have after a backup.
func (f *Folder) definitionsAfter(ctx context.Context, b *Backup) logs.Definitions {
	if p := b.Series.Point; p != nil && p.Backup == b && b.Position.File != "" {
		if len(p.Replay.Databases) == 0 { // the caller asks only for those
			return nil
		}
		return p.Replay.Definitions(ctx)
	}
	return logs.DefinitionsDuring(ctx, b.placement.own(f.allLogs(ctx)), b.Time.Earliest(), time.Time{})
}
