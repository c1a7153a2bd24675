package backups

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// A placement says which logs may continue a backup, and from where.
type placement struct {
	position  mariabackup.LogPosition
	isForeign map[*logs.Log]bool // the position means nothing in these
	gap       *logs.Gap          // the logs of its source resume only after the backup

	start      *logs.Log // has the position; nil if none was found
	run        logs.Run  // of start
	isOwn      bool      // the position is the stated one
	isUnproven bool      // every log has that offset, and no GTID confirms it
	doubt      doubt
	branches   []*Point // the ends of logs that continue the backup with different transactions

	amongLogs    int  // how many were known
	missesTarget bool // that is a file position in foreign logs
}

// A doubt is a reason why logs with the offset of a backup may be another server's. The zero value is none.
type doubt struct {
	clause        prose.Text
	dependsOnZone bool // it would not arise in every zone that the backup may have
}

func (d doubt) exists() bool { return d != doubt{} }

// Place decides whose logs continue a backup, and sets its position in them.
func (f *Folder) Place(ctx context.Context, b *Backup) {
	all := f.allLogs(ctx)
	if len(all) == b.placement.amongLogs || b.Verdict == nil {
		return
	}

	gap := f.placeByPages(ctx, b)

	// The nodes of a cluster may give the same GTID to different transactions, and share a server_id.
	best := placement{position: b.origin.position, isForeign: map[*logs.Log]bool{}, gap: gap}
	if gap == nil && (!b.isOfGalera() || b.origin.position.File == "") {
		b.readSources(ctx)
		best = f.furthest(ctx, b, f.placements(ctx, b, all), all)
	}

	for _, s := range f.sequences(ctx) {
		for i, r := range s.Runs {
			if !b.mayBeFromRun(ctx, s, i) {
				best.exclude(r)
			}
		}
	}

	ofTarget := f.logsOfTarget(ctx)
	best.missesTarget = len(ofTarget) > 0 && len(best.own(ofTarget)) == 0
	best.amongLogs = len(all)
	b.placement = best
	b.Position = best.position

	// A dump states no time zone, so its own time may be on the wrong side of the target.
	target := f.Target.Time
	isFar := b.HasTime && (b.endedLongBefore(target) || b.beganLongAfter(target))
	if b.Kind == Dump && !target.IsZero() && !isFar {
		if l := f.logAtPosition(ctx, b); l != nil {
			b.loggedTime = cmp.Or(l.Probe(ctx, b.Position.Offset).Last, l.Created)
		}
	}
}

// placements returns the places of a backup in the logs of each server, at least one.
func (f *Folder) placements(ctx context.Context, b *Backup, all []*logs.Log) (found []placement) {
	// It has the logs that should have the stated position. The replay says what is wrong with them.
	faulty := placement{position: b.origin.position, isForeign: map[*logs.Log]bool{}}
	hasStatedLog, dependsOnZone := false, false

	for _, w := range f.possibleRuns(ctx, b) {
		p, ok := f.placeIn(ctx, b, w, all)
		switch {
		case ok && p.doubt.exists() && !f.isChosen(b):
			faulty.exclude(w)
			faulty.doubt = p.doubt
			dependsOnZone = dependsOnZone || p.doubt.dependsOnZone
		case ok:
			faulty.exclude(w)
			found = append(found, p)
		case !b.mayBeOf(ctx, w):
			faulty.exclude(w)
			faulty.gap = cmp.Or(faulty.gap, b.gapIn(ctx, f.mayShareGTIDs(b, w)))
		default:
			hasStatedLog = hasStatedLog || w.Has(b.origin.position.File)
		}
	}

	// Without the zone of the backup, the true logs may be the doubted ones. Others must not win by that.
	if dependsOnZone {
		found = lists.Where(found, func(p placement) bool { return !p.isUnproven })
	}
	if hasStatedLog {
		faulty.gap = nil
	}
	if slices.ContainsFunc(found, func(p placement) bool { return p.isOwn }) {
		return b.withoutAbandonedBranches(ctx, f.nearestOwn(b, found))
	}
	if hasStatedLog || len(found) == 0 {
		found = append(found, faulty)
	}
	return found
}

// placeIn finds a backup in the logs of one server. A stated position that is proven there decides, and no GTID moves it.
func (f *Folder) placeIn(ctx context.Context, b *Backup, w logs.Run, all []*logs.Log) (placement, bool) {
	own, isOwn := b.placeAsStated(ctx, w, all)
	if isOwn && !own.isUnproven {
		return own, true
	}

	// With both, these are either the logs of a replica's source, or its own, which have reached an outdated GTID after the backup.
	byGTID, ok := f.placeByGTID(ctx, b, w, all)
	if !ok {
		return own, isOwn
	} else if !isOwn {
		return byGTID, true
	}

	reached := byGTID.start.Probe(ctx, byGTID.position.Offset).Last
	order, isKnown := b.Time.Compare(wallclock.Instant(reached))
	if order < 0 {
		return own, true
	}

	// The wrong one of two places would skip or repeat transactions.
	isRefuted := own.doubt.exists() && !own.doubt.dependsOnZone
	if !isKnown && !byGTID.isOwn && !isRefuted {
		clause := b.Name + " states no time zone, so " + byGTID.start.Name + " may have reached its GTID only after it was made"
		byGTID.doubt = doubt{clause: clause, dependsOnZone: true}
	}
	return byGTID, true
}

// possibleRuns returns the runs of all servers during which a backup may have been made.
func (f *Folder) possibleRuns(ctx context.Context, b *Backup) (runs []logs.Run) {
	for _, s := range f.sequences(ctx) {
		for i, r := range s.Runs {
			if b.mayBeFromRun(ctx, s, i) {
				runs = append(runs, r)
			}
		}
	}
	return runs
}

// mayBeFromRun reports whether a backup may be from the time of a run. The runs of a server repeat their positions and GTIDs,
// so only the time tells them apart. The first run has no beginning here, and the last no end.
func (b *Backup) mayBeFromRun(ctx context.Context, s *logs.Sequence, run int) bool {
	if !b.HasTime || len(s.Runs) == 1 {
		return true
	}

	isEarlier := run > 0 && b.Time.IsBefore(s.Runs[run-1].LastEvent(ctx))
	isLater := run+1 < len(s.Runs) && b.Time.IsAfter(s.Runs[run+1][0].Created.Add(b.longestRun()))
	return !isEarlier && !isLater
}

// newPlacement admits only the logs of one run.
func newPlacement(position mariabackup.LogPosition, start *logs.Log, w logs.Run, all []*logs.Log) placement {
	p := placement{position: position, start: start, run: w, isForeign: map[*logs.Log]bool{}}
	p.exclude(all)
	for _, l := range w {
		p.isForeign[l] = false
	}
	return p
}

// runIn returns the run among some logs that has the position of a placed backup, or else later ones. It is nil if none has.
func (b *Backup) runIn(ctx context.Context, binlogs []*logs.Log) logs.Run {
	series := b.offset().Series()
	runs := lists.Where(logs.Runs(ctx, lists.Where(binlogs, func(l *logs.Log) bool { return l.Series() == series })), func(r logs.Run) bool {
		// No log after that of the position is older than the backup, unless it is from before a reset.
		created := r.Last().Created
		isOutdated := b.HasTime && !created.IsZero() && b.beganLongAfter(created)
		return r.Has(b.Position.File) || r.GoesBeyond(b.offset()) && !isOutdated
	})
	if len(runs) == 0 {
		return nil
	}

	// Place has left several only for a node of Galera, or if none fits.
	if len(runs) > 1 {
		runs = preferring(runs, func(r logs.Run) bool { return b.fits(ctx, r.Named(ctx, b.Position.File)) })
	}
	nearness := func(r logs.Run) int {
		return slices.Max(lists.Map(r, func(l *logs.Log) int { return sharedDirectories(l.Place, placeOf(b.Entry)) }))
	}
	slices.Reverse(runs)
	return slices.MaxFunc(runs, func(x, y logs.Run) int { return nearness(x) - nearness(y) })
}

func sharedDirectories(a, b string) (directories int) {
	for i := 0; i < min(len(a), len(b)) && a[i] == b[i]; i++ {
		if a[i] == '/' {
			directories++
		}
	}
	return directories
}

// fits reports whether a log, which may be nil, has the position of a placed backup.
func (b *Backup) fits(ctx context.Context, l *logs.Log) bool {
	if l == nil {
		return false
	}
	at := l.Probe(ctx, b.Position.Offset)
	hasGTIDs := b.Position.GTIDs == "" || at.State.IsAt(b.Position.GTIDs)
	return at.IsBoundary && hasGTIDs && (binlog.ParseGTIDSet(b.origin.set) == nil || b.placement.start != nil)
}

// logAtPosition returns the log that fits the position of a placed backup, nil if there is none.
func (f *Folder) logAtPosition(ctx context.Context, b *Backup) *logs.Log {
	if l := b.runIn(ctx, b.placement.own(f.allLogs(ctx))).Named(ctx, b.Position.File); b.fits(ctx, l) {
		return l
	}
	return nil
}

// logsOfTarget returns the copies of every log that a target position may mean. Servers name their logs alike, and so do
// the runs of one.
func (f *Folder) logsOfTarget(ctx context.Context) []*logs.Log {
	var runs []logs.Run
	for _, s := range f.sequences(ctx) {
		runs = append(runs, lists.Where(s.Runs, func(r logs.Run) bool { return slices.ContainsFunc(r, f.Target.IsIn) })...)
	}

	if len(runs) > 1 {
		runs = preferring(runs, func(r logs.Run) bool { return f.Target.ProbeIn(ctx, r).IsEvent })
		runs = preferring(runs, func(r logs.Run) bool { return f.Target.ProbeIn(ctx, r).IsBoundary })
	}

	// By passing a data directory, the user has named its server, and its present logs.
	if !slices.ContainsFunc(f.Backups, f.isChosen) {
		runs = preferring(runs, logs.Run.IsLive)
	}
	return lists.Where(slices.Concat(runs...), f.Target.IsIn)
}

// isChosen reports whether a flag names the backup.
func (f *Folder) isChosen(b *Backup) bool { return slices.Contains(f.Names, b.Name) }

func (p placement) exclude(binlogs []*logs.Log) {
	for _, l := range binlogs {
		p.isForeign[l] = true
	}
}

func (p placement) own(binlogs []*logs.Log) []*logs.Log {
	return lists.Where(binlogs, func(l *logs.Log) bool { return !p.isForeign[l] })
}

// follow walks from the placement, without changing the backup.
func (p placement) follow(ctx context.Context, b *Backup, all []*logs.Log, target *logs.Target) *Point {
	placed := *b
	placed.Position, placed.placement = p.position, p
	return placed.follow(ctx, placed.runIn(ctx, p.own(all)), target, nil)
}

// furthest chooses among the logs of several servers. If they reach equally far, it takes those of the stated position.
func (f *Folder) furthest(ctx context.Context, b *Backup, found []placement, all []*logs.Log) placement {
	if len(found) == 1 {
		return found[0]
	}

	var walks []*Point
	scores := lists.Map(found, func(p placement) []int {
		walk := p.follow(ctx, b, all, &f.Target)
		walks = append(walks, walk)
		isStated := rank.Int(b.isStated(p.position))
		if !f.Target.IsPosition() {
			return []int{rank.Int(walk.Reached), int(max(walk.Replay.Time.Unix(), 0)), int(walk.Replay.Transactions), rank.Int(walk.Gap == nil), isStated}
		}

		// In the logs of the wrong server, the same name and offset may include the mistake that the user wants to leave out.
		end := cmp.Or(walk.Replay.End, p.position)
		ofTarget := logs.Run(lists.Where(p.own(all), f.Target.IsIn))
		return []int{rank.Int(len(ofTarget) > 0), rank.Int(ofTarget.Has(end.File) && f.Target.IsAt(logs.Offset{Log: end.File, Bytes: end.Offset})), isStated}
	})
	highest := slices.MaxFunc(scores, slices.Compare)
	at := slices.IndexFunc(scores, func(score []int) bool { return slices.Equal(score, highest) })
	best := found[at]

	// A position or a GTID names its branch. A time does not, and neither does the end of the logs.
	if f.Target.IsSet() && f.Target.Time.IsZero() {
		return best
	}
	for i, other := range walks {
		// The server's own logs win against those that end earlier, unless those have its position too. Only GTIDs can then show a replica.
		areBothOwn := i != at && best.isOwn && found[i].isOwn
		mayBeReplica := areBothOwn && best.start.ServerID != found[i].start.ServerID && other.Replay.Last.GTIDText() != ""
		isFork := (areBothOwn || !best.isOwn) && other.writes.Exceed(walks[at].writes)
		if isFork || areBothOwn && !mayBeReplica {
			best.branches = []*Point{walks[at], other}
		}
	}
	return best
}

func (b *Backup) isStated(p mariabackup.LogPosition) bool {
	return p.File == b.origin.position.File && p.Offset == b.origin.position.Offset
}

// mayBeOf reports whether the stated file position may be one in a run. If so, a log that does not fit it is a fault.
func (b *Backup) mayBeOf(ctx context.Context, w logs.Run) bool {
	o := b.origin
	isSource := o.applied.HasServer(w.ServerID())
	switch {
	case w.ServerID() == 0, w.Last().Series() != logs.SeriesOf(o.position.File) && !isSource: // nothing shows it, or no replay looks at them
		return true
	case o.isOfSource && len(o.applied) > 0:
		return isSource && o.position.File != ""
	case o.isOfSource:
		return !w.IsReplica()
	case isSource:
		return false
	case len(o.applied) > 0 && b.IsPhysical() && !w.IsReplica() && !o.state.HasServer(w.ServerID()):
		return false // its own logs, without log_slave_updates: the record has gtid_current_pos (measured with MariaDB 10.11)
	case o.set == "" && (len(o.state) == 0 || len(o.applied) > 0 || !w.IsReplica()):
		return true
	}

	// Logs that end before the backup have nothing to add, whatever their numbers.
	end := w.End(ctx)
	return !end.IsIntact || !b.reach().Exceeds(end.Reach) || end.Reach.Exceeds(b.reach())
}

// gapIn takes logs in which a backup has no place. It returns nil unless they are of its source, and go on after the backup.
func (b *Backup) gapIn(ctx context.Context, binlogs []*logs.Log) *logs.Gap {
	own := b.reach()
	binlogs = lists.Where(binlogs, func(l *logs.Log) bool { return l.IsArchived && b.origin.state.HasServer(l.ServerID) })
	at := slices.IndexFunc(binlogs, func(l *logs.Log) bool { return logs.ReachOf(l.State, nil).Exceeds(own) })

	// If the log before that is whole, it has the GTID, and was rejected as that of an unrelated server.
	if at < 0 || at > 0 && logs.Run(binlogs[:at]).End(ctx).Reach.Covers(own) {
		return nil
	}
	next := binlogs[at]
	return &logs.Gap{Log: next.Name, Text: "no readable log before " + next.Name + " continues GTID " + b.origin.state.String(), Resumes: next.Created}
}

// placeNewest places backups until one has a position that is not after the target. Each costs the reading of a log.
func (f *Folder) placeNewest(ctx context.Context, newestFirst []*Backup) {
	for _, b := range newestFirst {
		if f.Place(ctx, b); b.Position.File != "" && f.IsUsable(b) {
			return
		}
	}
}

// IsNamed reports whether the user has asked for the rows of this very backup: with a flag, or as the only one among the paths.
func (f *Folder) IsNamed(b *Backup) bool {
	return f.isChosen(b) || f.ForRows && len(f.Backups) == 1 && b.file().IsArgument()
}
