package backups

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// placeAsStated tests the file position that a backup states against the logs of one server.
func (b *Backup) placeAsStated(ctx context.Context, w logs.Run, all []*logs.Log) (placement, bool) {
	o := b.origin
	if o.isOfSource || o.set != "" { // placeByGTID tests these
		return placement{}, false
	}

	l := w.Named(ctx, o.position.File)
	if l == nil || !l.HasHeader {
		return placement{}, false
	}

	// If there is no other place, the replay makes the same test, and the log is read only once.
	hasOwnGTIDs := len(o.state) == 0 || len(o.state) == 1 && o.state.HasServer(w.ServerID())
	isOnlyPlace := len(w) == len(all) && len(o.applied) == 0 && hasOwnGTIDs
	position := o.position
	if !isOnlyPlace {
		var ok bool
		if position, ok = b.positionIn(ctx, l); !ok {
			return placement{}, false
		}
	}

	p := newPlacement(position, l, w, all)
	p.isOwn = true
	isConfirmed := position.GTIDs != "" && position == o.position
	p.isUnproven = !isConfirmed && l.HasNoTransactionBefore(position.Offset)

	// Two quiet servers can be at the same GTID, too.
	isSuspect := b.HasTime && b.endedLongBefore(l.Created) && b.subject().IsForeignTo(ctx, w.From(ctx, l))
	if p.isUnproven || position != o.position || isSuspect {
		p.doubt = b.whyNotOwn(ctx, l, w)
	}
	return p, true
}

// positionIn returns the stated position with the GTIDs that a log has there. ok is false if they contradict the backup.
func (b *Backup) positionIn(ctx context.Context, l *logs.Log) (position mariabackup.LogPosition, ok bool) {
	position = b.origin.position
	at := l.Probe(ctx, position.Offset)
	if !at.IsBoundary || position.GTIDs == "" || at.State.IsAt(position.GTIDs) {
		return position, at.IsBoundary
	}
	if !b.IsPhysical() || at.State == nil || b.Record.IsOfReplica && b.origin.applied.HasServer(l.ServerID) {
		return position, false
	}

	// mariadb-backup records gtid_current_pos. That is the GTID of the log only where the server itself has written a higher
	// number than gtid_slave_pos has, whose rows survive a promotion and RESET MASTER (measured with MariaDB 10.11).
	for domain, recorded := range b.origin.state {
		logged := at.State[domain]
		isOutrun := logged.Server == l.ServerID && logged.Sequence > recorded.Sequence
		mayBeRow := recorded.Server != l.ServerID || b.origin.applied[domain] == recorded
		if logged != recorded && (isOutrun || !mayBeRow) {
			return position, false
		}
	}
	position.GTIDs = at.State.String()
	return position, !b.Time.IsBefore(at.Last)
}

// whyNotOwn looks for evidence against a log that only its name and an offset connect with a backup.
func (b *Backup) whyNotOwn(ctx context.Context, l *logs.Log, w logs.Run) doubt {
	release := logs.ReleaseIn(b.Server)
	switch {
	case release != "" && l.Version != "" && release != l.Version:
		return doubt{clause: fmt.Sprintf("%s is of release %s, and %s of %s", l.Name, l.Version, b.Name, release)}
	case b.HasTime && !b.mayHaveRunDuring(l, w):
		return doubt{clause: l.Name + " was not open when " + b.Name + " was made"}
	case b.subject().IsForeignTo(ctx, w.From(ctx, l)):
		return doubt{clause: "the logs from " + l.Name + " on change no database of " + b.Name}
	case b.mayPredate(w):
		return b.resetDoubt(w)
	}
	return doubt{}
}

// longestRun bounds the duration of a run, of which a backup states only the end.
func (b *Backup) longestRun() time.Duration {
	const slowestBytesPerSecond = 20_000 // far below the rate of any tool
	size := b.StoredSize
	if b.Summary != nil {
		size = b.Summary.Size
	}
	return time.Duration(1+size/slowestBytesPerSecond) * time.Second
}

// mayHaveRunDuring reports whether a log was open during the run of a backup, in any time zone that the backup may mean.
func (b *Backup) mayHaveRunDuring(l *logs.Log, w logs.Run) bool {
	next := w.NextBegun(l)
	for end := range b.Time.Meanings() {
		hadBegun := l.StartedAt == 0 || !end.Before(l.Created)
		if hadBegun && (next == nil || !end.Add(-b.longestRun()).After(next.Created)) {
			return true
		}
	}
	return false
}

// mayPredate reports whether the very first log of a server may be newer than a backup. After a reset, all positions and GTIDs recur.
func (b *Backup) mayPredate(w logs.Run) bool {
	return b.HasTime && w.BeginsWithFirstLog() && w[0].Created.After(b.Time.Earliest())
}

func (b *Backup) resetDoubt(w logs.Run) doubt {
	if b.Time.IsBefore(w[0].Created) {
		return doubt{clause: fmt.Sprintf("%s was started after %s was made, as by RESET MASTER", w[0].Name, b.Name)}
	}
	clause := fmt.Sprintf("%s states no time zone, so %s may have been started after it was made, as by RESET MASTER", b.Name, w[0].Name)
	return doubt{clause: clause, dependsOnZone: true}
}

// nearestOwn drops the servers whose logs have the stated position too, but lie further from the backup than others that have it.
func (f *Folder) nearestOwn(b *Backup, found []placement) []placement {
	nearness := func(p placement) int {
		return slices.Max(lists.Map(p.run.CopiesOf(p.start), func(l *logs.Log) int {
			words := folderWords(l)
			if slices.ContainsFunc(f.Backups, func(other *Backup) bool { return other.sharedWords(words) > b.sharedWords(words) }) {
				return -1 // they are beside another job
			}
			return b.sharedWords(words)
		}))
	}
	nearest := slices.Max(lists.Map(lists.Where(found, func(p placement) bool { return p.isOwn }), nearness))
	return lists.Where(found, func(p placement) bool { return !p.isOwn || nearness(p) == nearest })
}

// withoutAbandonedBranches drops the logs of a former primary. They continue from the last replicated GTID, but the
// backup has rows that its own server has written since, and their replay would overwrite those.
func (b *Backup) withoutAbandonedBranches(ctx context.Context, found []placement) []placement {
	own := lists.First(found, func(p placement) bool { return p.isOwn })
	return lists.Where(found, func(p placement) bool {
		if p.isOwn || binlog.ParseGTIDState(p.position.GTIDs).HasServer(own.start.ServerID) {
			return true
		}

		// The source of a running replica goes on after the replica's local statements.
		at := own.start.Probe(ctx, own.position.Offset)
		hasEnded := !p.run.End(ctx).Time.After(cmp.Or(at.Last, own.start.Created))
		return !at.HasWrites && (!at.State.HasServer(own.start.ServerID) || !hasEnded)
	})
}
