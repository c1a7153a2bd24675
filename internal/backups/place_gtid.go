package backups

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// placeByGTID finds the position at which the logs of a run have exactly the transactions of a backup.
func (f *Folder) placeByGTID(ctx context.Context, b *Backup, w logRun, all []*Log) (placement, bool) {
	start, position := f.findGTIDs(ctx, b, w)
	if start == nil {
		return placement{}, false
	}

	p := newPlacement(position, start, w, all)
	p.isOwn = b.isStated(position)
	if !p.isOwn && b.mayPredate(w) {
		// A replica logs the time of its source, so a transaction that is older than the first log was not written after a reset.
		reached := start.probe(ctx, position.Offset).last
		if b.Time.IsBefore(reached) || !reached.Before(w[0].Created) {
			p.doubt = b.resetDoubt(w)
		}
	}
	if b.origin.position.File == "" || b.isStated(position) {
		return p, true
	}

	// The source itself has the GTIDs at the stated position, so this is another server with its ID.
	if b.origin.isOfSource && b.origin.applied.HasServer(w.serverID()) {
		return placement{}, false
	}

	// A backup with writes that these logs never saw may be of a promoted replica. What its former primary has after the
	// common GTIDs was then lost in the failover, and is older than the backup.
	mayHideWrites := b.mayHideOwnWrites(w.serverID())
	if own := b.reach(); len(own) > 1 || mayHideWrites {
		end := w.end(ctx)
		return p, !own.exceeds(end.reach) && !mayHideWrites || b.Time.IsBefore(end.time)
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
func (f *Folder) findGTIDs(ctx context.Context, b *Backup, w logRun) (*Log, mariabackup.LogPosition) {
	set := binlog.ParseGTIDSet(b.origin.set)
	logs := lists.Where(w, func(l *Log) bool { return set != nil && l.previous != nil && set.Includes(l.previous) })
	logs = append(logs, lists.Where(f.mayShareGTIDs(b, w), func(l *Log) bool { return l.before != nil && b.origin.state.Includes(l.before) })...)

	// The backup ends in the last log that starts within it. The log that it names comes first, so that its position stays.
	isNamed := func(l *Log) int { return rank.Int(l.Name == b.origin.position.File) }
	slices.Reverse(logs)
	slices.SortStableFunc(logs, func(x, y *Log) int {
		return cmp.Or(isNamed(y)-isNamed(x), cmp.Compare(len(y.previous), len(x.previous)), y.Created.Compare(x.Created))
	})

	const maxTried = 16
	logs = slices.CompactFunc(logs, (*Log).isCopyOf)

	var tried *Log
	for _, l := range logs[:min(len(logs), maxTried)] {
		if tried != nil && tried.number > l.number && tried.folder() == l.folder() && isNamed(tried) == 0 {
			continue
		}
		tried = l
		l = w.furthest(ctx, l.number)

		position := mariabackup.LogPosition{File: l.Name}
		var ok bool
		if set != nil {
			position.Offset, ok = l.endOf(ctx, set)
		} else {
			position, ok = l.endOfState(ctx, b)
		}
		if ok {
			return l, l.preferStated(ctx, b, position)
		}
	}
	return nil, mariabackup.LogPosition{}
}

// preferStated returns the stated position if only events that are no transaction lie between it and the one that was found.
func (l *Log) preferStated(ctx context.Context, b *Backup, found mariabackup.LogPosition) mariabackup.LogPosition {
	stated := b.origin.position
	if stated.File != l.Name || stated.Offset >= found.Offset {
		return found
	}

	isEvent, skipsNothing := false, true
	_, _ = l.walkEvents(ctx, func(e *binlog.Event) { isEvent = isEvent || e.Offset == stated.Offset }, func(x transaction) bool { // it was read before
		skipsNothing = x.End <= stated.Offset || x.Start >= found.Offset
		return x.End <= stated.Offset
	})
	if isEvent && skipsNothing {
		found.Offset = stated.Offset
	}
	return found
}

// mayShareGTIDs returns the logs of a run in which the GTIDs of a backup of MariaDB may be sought. Unrelated servers
// all count 0-1-1, 0-1-2 and so on, so one of the two must be a replica, and the logs must not lie with another job.
func (f *Folder) mayShareGTIDs(b *Backup, w logRun) []*Log {
	o := b.origin
	mayBeOfGalera := !b.IsOfWholeServer() && len(o.applied) == 0 // only the system tables would show it
	isReplicated := o.applied.HasServer(w.serverID()) || !o.state.HasServer(w.serverID()) && !mayBeOfGalera
	if len(o.state) == 0 || !isReplicated || b.isOfGalera() {
		return nil
	}

	isNear := map[string]bool{}
	return lists.Where(w, func(l *Log) bool {
		if _, isKnown := isNear[l.Directory()]; !isKnown {
			words := l.folderWords()
			isNear[l.Directory()] = !slices.ContainsFunc(f.Backups, func(other *Backup) bool { return other.sharedWords(words) > b.sharedWords(words) })
		}
		return isNear[l.Directory()]
	})
}

// endOfState returns the position at which each domain of a log has the GTID of a backup of MariaDB. The backup may have more domains.
func (l *Log) endOfState(ctx context.Context, b *Backup) (position mariabackup.LogPosition, ok bool) {
	wanted := b.origin.state
	state := maps.Clone(l.before)
	var last transaction
	var d digest
	hasOwnDatabase, hasOtherDatabase := len(b.databases()) == 0, false

	end, err := l.walkEvents(ctx, func(e *binlog.Event) {
		if !hasOwnDatabase {
			d.add(e)
		}
	}, func(x transaction) bool {
		for i := 0; i < len(d.changes) && !hasOwnDatabase; i++ {
			name := d.changes[i].database
			hasOwnDatabase = slices.Contains(b.databases(), name) || slices.Contains(b.databases(), frm.FileName(name))
			hasOtherDatabase = hasOtherDatabase || name != "" && isApplicationDatabase(name)
		}

		goal := wanted[x.GTID.Domain]
		switch {
		case position.Offset > 0:
		case state[x.GTID.Domain] == goal: // also a domain that the backup lacks
			position.Offset = x.Start
		default:
			state[x.GTID.Domain] = x.GTID
			last = x
		}
		return position.Offset == 0 || !hasOwnDatabase
	})

	// Equal GTIDs are chance if the log is about other databases, or if the backup is older than its supposed last transaction.
	isUnrelated := hasOtherDatabase && !hasOwnDatabase || b.HasTime && b.endedLongBefore(last.Time)
	ok = err == nil && len(state) > 0 && !isUnrelated
	for domain, g := range state {
		ok = ok && g == wanted[domain]
	}
	return mariabackup.LogPosition{File: l.Name, Offset: cmp.Or(position.Offset, end.offset), GTIDs: state.String()}, ok
}

// contains reports whether the GTIDs of a backup include a transaction that follows its position. It must not be applied twice.
func (f *follower) contains(x transaction) bool {
	if !x.HasGTID {
		return f.set.Has(x.Source)
	}

	// What a server writes after the position in its own log is new, whatever numbers gtid_slave_pos has kept.
	if p := f.backup.placement; p.isOwn && x.GTID.Server == p.start.serverID {
		return false
	}

	// In a domain of the position itself, numbers may go back: gtid_strict_mode is off by default.
	_, isLogged := f.state[x.GTID.Domain]
	last := f.backup.origin.state[x.GTID.Domain]
	return f.state != nil && !isLogged && x.GTID.Server == last.Server && x.GTID.Sequence <= last.Sequence
}
