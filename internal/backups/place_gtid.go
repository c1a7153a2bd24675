package backups

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// placeByGTID finds the position at which the logs of a run have exactly the transactions of a backup.
func (f *Folder) placeByGTID(ctx context.Context, b *Backup, w logs.Run, all []*logs.Log) (placement, bool) {
	start, position := f.findGTIDs(ctx, b, w)
	if start == nil {
		return placement{}, false
	}

	p := newPlacement(position, start, w, all)
	p.isOwn = b.isStated(position)
	if !p.isOwn && b.mayPredate(w) {
		// A replica logs the time of its source, so a transaction that is older than the first log was not written after a reset.
		reached := start.Probe(ctx, position.Offset).Last
		if b.Time.IsBefore(reached) || !reached.Before(w[0].Created) {
			p.doubt = b.resetDoubt(w)
		}
	}
	if b.origin.position.File == "" || b.isStated(position) {
		return p, true
	}

	// The source itself has the GTIDs at the stated position, so this is another server with its ID.
	if b.origin.isOfSource && b.origin.applied.HasServer(w.ServerID()) {
		return placement{}, false
	}

	// A backup with writes that these logs never saw may be of a promoted replica. What its former primary has after the
	// common GTIDs was then lost in the failover, and is older than the backup.
	mayHideWrites := b.mayHideOwnWrites(w.ServerID())
	if own := b.reach(); len(own) > 1 || mayHideWrites {
		end := w.End(ctx)
		return p, !own.Exceeds(end.Reach) && !mayHideWrites || b.Time.IsBefore(end.Time)
	}
	return p, true
}

// mayHideOwnWrites reports whether the GTIDs of a backup are only rows of gtid_slave_pos from a source, behind which the server may have written itself.
func (b *Backup) mayHideOwnWrites(source uint32) bool {
	o := b.origin
	if b.IsPhysical() {
		return !b.Record.IsOfReplica && o.applied.HasServer(source)
	}
	return !o.isOfSource && o.position.GTIDs != "" && !o.state.IsAt(o.position.GTIDs)
}

// findGTIDs returns nil if no log has such a position.
func (f *Folder) findGTIDs(ctx context.Context, b *Backup, w logs.Run) (*logs.Log, mariabackup.LogPosition) {
	set := binlog.ParseGTIDSet(b.origin.set)
	binlogs := lists.Where(w, func(l *logs.Log) bool { return set != nil && l.Set != nil && set.Includes(l.Set) })
	binlogs = append(binlogs, lists.Where(f.mayShareGTIDs(b, w), func(l *logs.Log) bool { return l.State != nil && b.origin.state.Includes(l.State) })...)

	// The backup ends in the last log that starts within it. The log that it names comes first, so that its position stays.
	isNamed := func(l *logs.Log) int { return rank.Int(l.Name == b.origin.position.File) }
	slices.Reverse(binlogs)
	slices.SortStableFunc(binlogs, func(x, y *logs.Log) int {
		return cmp.Or(isNamed(y)-isNamed(x), cmp.Compare(len(y.Set), len(x.Set)), y.Created.Compare(x.Created))
	})

	const maxTried = 16
	binlogs = slices.CompactFunc(binlogs, (*logs.Log).IsCopyOf)

	var tried *logs.Log
	for _, l := range binlogs[:min(len(binlogs), maxTried)] {
		if tried != nil && tried.IsLaterInJob(l) && isNamed(tried) == 0 {
			continue
		}
		tried = l
		l = w.Named(ctx, l.Name)

		position := mariabackup.LogPosition{File: l.Name}
		var ok bool
		if set != nil {
			position.Offset, ok = l.EndOfSet(ctx, set)
		} else {
			position, ok = b.endOfStateIn(ctx, l)
		}
		if ok {
			return l, l.PreferStated(ctx, b.origin.position, position)
		}
	}
	return nil, mariabackup.LogPosition{}
}

// mayShareGTIDs returns the logs of a run in which the GTIDs of a backup of MariaDB may be sought. Unrelated servers
// all count 0-1-1, 0-1-2 and so on, so one of the two must be a replica, and the logs must not lie with another job.
func (f *Folder) mayShareGTIDs(b *Backup, w logs.Run) []*logs.Log {
	o := b.origin
	mayBeOfGalera := !b.IsOfWholeServer() && len(o.applied) == 0 // only the system tables would show it
	isReplicated := o.applied.HasServer(w.ServerID()) || !o.state.HasServer(w.ServerID()) && !mayBeOfGalera
	if len(o.state) == 0 || !isReplicated || b.isOfGalera() {
		return nil
	}

	isNear := map[string]bool{}
	return lists.Where(w, func(l *logs.Log) bool {
		if _, isKnown := isNear[l.Directory()]; !isKnown {
			words := folderWords(l)
			isNear[l.Directory()] = !slices.ContainsFunc(f.Backups, func(other *Backup) bool { return other.sharedWords(words) > b.sharedWords(words) })
		}
		return isNear[l.Directory()]
	})
}

// endOfStateIn returns the position at which a log has the GTIDs of a backup of MariaDB.
func (b *Backup) endOfStateIn(ctx context.Context, l *logs.Log) (mariabackup.LogPosition, bool) {
	position, last, ok := l.EndOfState(ctx, b.origin.state, b.subject())

	// Equal GTIDs are chance if the backup is older than its supposed last transaction.
	return position, ok && !(b.HasTime && b.endedLongBefore(last))
}

func (b *Backup) subject() *logs.Subject {
	return &logs.Subject{Databases: b.databases(), IsOfApplication: isApplicationDatabase}
}
