package backups

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/internal/format/mariabackup"
)

// A placement says which logs may continue a backup, and from where.
type placement struct {
	position  mariabackup.LogPosition
	isForeign map[*Log]bool // the position means nothing in these
	gap       *Gap          // the logs of its source resume only after the backup

	amongLogs    int  // how many were known
	missesTarget bool // that is a file position in foreign logs
}

// Place decides whose logs continue a backup, and sets its position in them. GTIDs decide wherever both have them.
func (f *Folder) Place(ctx context.Context, b *Backup) {
	all := f.allLogs(ctx)
	// The nodes of a cluster may give the same GTID to different transactions, and share a server_id.
	hasOnlyOwnLogs := b.isOfGalera() && b.origin.position.File != ""
	if len(all) == b.placement.amongLogs || hasOnlyOwnLogs || b.Verdict == nil {
		return
	}

	b.readSources(ctx)
	stated := placement{position: b.origin.position, isForeign: map[*Log]bool{}}
	var found []placement
	hasStatedLog := false
	for _, w := range writersOf(all) {
		if p, ok := f.placeByGTID(ctx, b, w, all); ok {
			found = append(found, p)
			stated.exclude(w)
		} else if !b.mayBeOf(ctx, w) {
			stated.exclude(w)
			stated.gap = cmp.Or(stated.gap, b.gapIn(ctx, f.mayShareGTIDs(b, w)))
		} else if w.has(stated.position.File) {
			hasStatedLog = true
		}
	}

	if hasStatedLog {
		stated.gap = nil
		found = append(found, stated)
	} else if len(found) == 0 {
		found = append(found, stated)
	}

	best := f.furthest(ctx, b, found, all)
	ofTarget := lists.Where(all, f.Target.isIn)
	best.missesTarget = len(ofTarget) > 0 && len(best.own(ofTarget)) == 0
	best.amongLogs = len(all)
	b.placement = best
	b.Position = best.position
}

func (p placement) exclude(logs []*Log) {
	for _, l := range logs {
		p.isForeign[l] = true
	}
}

func (p placement) own(logs []*Log) []*Log {
	return lists.Where(logs, func(l *Log) bool { return !p.isForeign[l] })
}

// follow walks from the placement, without changing the backup.
func (p placement) follow(ctx context.Context, b *Backup, all []*Log, target *Target) *follower {
	placed := *b
	placed.Position = p.position
	return follow(ctx, &placed, p.own(all), target)
}

// furthest chooses among the logs of several servers. If they reach equally far, it takes those of the stated position.
func (f *Folder) furthest(ctx context.Context, b *Backup, found []placement, all []*Log) placement {
	if len(found) == 1 {
		return found[0]
	}

	scores := lists.Map(found, func(p placement) []int {
		walk := p.follow(ctx, b, all, &f.Target)
		isStated := rank.Int(b.isStated(p.position))
		if !f.Target.IsPosition() {
			return []int{rank.Int(walk.reached), int(max(walk.accepted.Time.Unix(), 0)), int(walk.accepted.Transactions), rank.Int(walk.gap == nil), isStated}
		}

		// In the logs of the wrong server, the same name and offset may include the mistake that the user wants to leave out.
		end := cmp.Or(walk.accepted.End, p.position)
		ofTarget := writer(lists.Where(p.own(all), f.Target.isIn))
		return []int{rank.Int(len(ofTarget) > 0), rank.Int(ofTarget.has(end.File) && end.Offset == f.Target.offset), isStated}
	})
	highest := slices.MaxFunc(scores, slices.Compare)
	return found[slices.IndexFunc(scores, func(score []int) bool { return slices.Equal(score, highest) })]
}

func (b *Backup) isStated(p mariabackup.LogPosition) bool {
	return p.File == b.origin.position.File && p.Offset == b.origin.position.Offset
}

// mayBeOf reports whether the stated file position may be one in the logs of a writer. If so, a log that does not fit it is a fault.
func (b *Backup) mayBeOf(ctx context.Context, w writer) bool {
	o := b.origin
	isSource := o.applied.hasServer(w.serverID())
	switch {
	case w.serverID() == 0, w.last().series != SeriesOf(o.position.File) && !isSource: // nothing shows it, or no replay looks at them
		return true
	case o.isOfSource && len(o.applied) > 0:
		return isSource && o.position.File != ""
	case o.isOfSource:
		return !w.isReplica()
	case isSource:
		return false
	case len(o.applied) > 0 && b.IsPhysical() && !w.isReplica() && !o.state.hasServer(w.serverID()):
		return false // its own logs, without log_slave_updates: the record has gtid_current_pos (measured with MariaDB 10.11)
	case o.set == "" && (len(o.state) == 0 || len(o.applied) > 0 || !w.isReplica()):
		return true
	}

	// Logs that end before the backup have nothing to add, whatever their numbers.
	end := w.end(ctx)
	return !end.isIntact || !b.reach().exceeds(end.reach) || end.reach.exceeds(b.reach())
}

// gapIn takes logs in which a backup has no place. It returns nil unless they are of its source, and go on after the backup.
func (b *Backup) gapIn(ctx context.Context, logs []*Log) *Gap {
	own := b.reach()
	logs = lists.Where(logs, func(l *Log) bool { return l.isArchived && b.origin.state.hasServer(l.serverID) })
	at := slices.IndexFunc(logs, func(l *Log) bool { return reachOf(l.before, nil).exceeds(own) })

	// If the log before that is whole, it has the GTID, and was rejected as that of an unrelated server.
	if at < 0 || at > 0 && writer(logs[at-1:at]).end(ctx).reach.covers(own) {
		return nil
	}
	next := logs[at]
	return &Gap{Log: next.Name, Text: "no readable log before " + next.Name + " continues GTID " + b.origin.state.String(), Resumes: next.Created}
}

// placeNewest places backups until one has a position that is not after the target. Each costs the reading of a log.
func (f *Folder) placeNewest(ctx context.Context, newestFirst []*Backup) {
	for _, b := range newestFirst {
		if f.Place(ctx, b); b.Position.File != "" && f.IsUsable(b) {
			return
		}
	}
}
