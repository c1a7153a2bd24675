package backups

import (
	"context"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// start returns the point in the logs at which a backup ends.
func (b *Backup) start() *logs.Start {
	s := &logs.Start{Name: b.Name, Position: b.Position, State: b.origin.state, Set: b.origin.set, IsOfGalera: b.isOfGalera()}
	if b.Verdict != nil {
		s.Seqno, s.HasSeqno = b.Verdict.Seqno, b.Verdict.HasSeqno
	}
	if held := b.holdings(); held != nil {
		s.Lacks, s.EndsAtLack = held.lack, b.IsOfWholeServer() || b.IsDir // a server replays the logs of all databases on a directory too
		s.AfterLack = prose.Either(b.IsDir, "let the job dump all that the logs write", "lastwrite dump with --table and --until gives other tables at later points")
	}
	if b.placement.isOwn {
		s.OwnLog = b.placement.start
	}
	return s
}

// compareWith orders a backup and a target. ok is false if the backup has no position of the target's kind.
func (b *Backup) compareWith(t *logs.Target) (order int, ok bool) {
	switch {
	case t.Time.IsZero():
		order, ok = t.CompareStart(b.start())
		return order, ok && !(t.IsPosition() && b.placement.missesTarget)
	case !b.loggedTime.IsZero():
		return t.CompareTime(b.loggedTime), true
	}
	return t.CompareTime(b.Time.Latest()), b.HasTime
}

// follow returns the point that a run leads to from a backup. decoder may be nil; see logs.Follow.
func (b *Backup) follow(ctx context.Context, run logs.Run, target *logs.Target, decoder *rowlog.DecoderCheck) *Point {
	c := logs.Follow(ctx, b.start(), run, target, decoder)
	return &Point{Backup: b, Replay: c.Replay, Gap: c.Gap, Reached: c.Reached, run: run, replayed: c.Reach, writes: c.Writes, sightings: c.Sightings}
}
