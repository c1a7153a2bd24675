package backups

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// A placement says which logs may continue a backup, and from where.
type placement struct {
	position  mariabackup.LogPosition
	isForeign map[*Log]bool // the position means nothing in these
	gap       *Gap          // the logs of its source resume only after the backup

	start      *Log   // has the position; nil if none was found
	run        logRun // of start
	isOwn      bool   // the position is the stated one
	isUnproven bool   // every log has that offset, and no GTID confirms it
	doubt      doubt
	branches   []*Point // the ends of logs that continue the backup with different transactions

	amongLogs    int  // how many were known
	missesTarget bool // that is a file position in foreign logs
}

// A doubt is a reason why logs with the offset of a backup may be another server's. The zero value is none.
type doubt struct {
	clause        string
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
	best := placement{position: b.origin.position, isForeign: map[*Log]bool{}, gap: gap}
	if gap == nil && (!b.isOfGalera() || b.origin.position.File == "") {
		b.readSources(ctx)
		best = f.furthest(ctx, b, f.placements(ctx, b, all), all)
	}

	for _, s := range f.sequences(ctx) {
		for i, r := range s.runs {
			if !s.mayHaveMade(ctx, b, i) {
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
	target := f.Target.time
	isFar := b.HasTime && (b.endedLongBefore(target) || b.beganLongAfter(target))
	if b.Kind == Dump && !target.IsZero() && !isFar {
		if l := f.logAtPosition(ctx, b); l != nil {
			b.loggedTime = cmp.Or(l.probe(ctx, b.Position.Offset).last, l.Created)
		}
	}
}

// placements returns the places of a backup in the logs of each server, at least one.
func (f *Folder) placements(ctx context.Context, b *Backup, all []*Log) (found []placement) {
	// It has the logs that should have the stated position. The replay says what is wrong with them.
	faulty := placement{position: b.origin.position, isForeign: map[*Log]bool{}}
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
			hasStatedLog = hasStatedLog || w.has(b.origin.position.File)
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
func (f *Folder) placeIn(ctx context.Context, b *Backup, w logRun, all []*Log) (placement, bool) {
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

	reached := byGTID.start.probe(ctx, byGTID.position.Offset).last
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
func (f *Folder) possibleRuns(ctx context.Context, b *Backup) (runs []logRun) {
	for _, s := range f.sequences(ctx) {
		for i, r := range s.runs {
			if s.mayHaveMade(ctx, b, i) {
				runs = append(runs, r)
			}
		}
	}
	return runs
}

// mayHaveMade reports whether a backup may be from the time of a run. The runs of a server repeat their positions and GTIDs,
// so only the time tells them apart. The first run has no beginning here, and the last no end.
func (s *Sequence) mayHaveMade(ctx context.Context, b *Backup, run int) bool {
	if !b.HasTime || len(s.runs) == 1 {
		return true
	}

	isEarlier := run > 0 && b.Time.IsBefore(s.runs[run-1].lastEvent(ctx))
	isLater := run+1 < len(s.runs) && b.Time.IsAfter(s.runs[run+1][0].Created.Add(b.longestRun()))
	return !isEarlier && !isLater
}

// newPlacement admits only the logs of one run.
func newPlacement(position mariabackup.LogPosition, start *Log, w logRun, all []*Log) placement {
	p := placement{position: position, start: start, run: w, isForeign: map[*Log]bool{}}
	p.exclude(all)
	for _, l := range w {
		p.isForeign[l] = false
	}
	return p
}

// runIn returns the run among some logs that has the position of a placed backup, or else later ones. It is nil if none has.
func (b *Backup) runIn(ctx context.Context, logs []*Log) logRun {
	series, number := binlog.SplitName(b.Position.File)
	runs := lists.Where(runsOf(ctx, lists.Where(logs, func(l *Log) bool { return l.series == series })), func(r logRun) bool {
		// No log after that of the position is older than the backup, unless it is from before a reset.
		created := r.last().Created
		isOutdated := b.HasTime && !created.IsZero() && b.beganLongAfter(created)
		return r.has(b.Position.File) || r.last().number > number && !isOutdated
	})
	if len(runs) == 0 {
		return nil
	}

	// Place has left several only for a node of Galera, or if none fits.
	if len(runs) > 1 {
		runs = preferring(runs, func(r logRun) bool { return b.fits(ctx, r.named(ctx, b.Position.File)) })
	}
	nearness := func(r logRun) int {
		return slices.Max(lists.Map(r, func(l *Log) int { return sharedDirectories(l.Place, placeOf(b.Entry)) }))
	}
	slices.Reverse(runs)
	return slices.MaxFunc(runs, func(x, y logRun) int { return nearness(x) - nearness(y) })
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
func (b *Backup) fits(ctx context.Context, l *Log) bool {
	if l == nil {
		return false
	}
	at := l.probe(ctx, b.Position.Offset)
	hasGTIDs := b.Position.GTIDs == "" || at.state.IsAt(b.Position.GTIDs)
	return at.isBoundary && hasGTIDs && (binlog.ParseGTIDSet(b.origin.set) == nil || b.placement.start != nil)
}

// logAtPosition returns the log that fits the position of a placed backup, nil if there is none.
func (f *Folder) logAtPosition(ctx context.Context, b *Backup) *Log {
	if l := b.runIn(ctx, b.placement.own(f.allLogs(ctx))).named(ctx, b.Position.File); b.fits(ctx, l) {
		return l
	}
	return nil
}

// logsOfTarget returns the copies of every log that a target position may mean. Servers name their logs alike, and so do
// the runs of one.
func (f *Folder) logsOfTarget(ctx context.Context) []*Log {
	var runs []logRun
	for _, s := range f.sequences(ctx) {
		runs = append(runs, lists.Where(s.runs, func(r logRun) bool { return slices.ContainsFunc(r, f.Target.isIn) })...)
	}

	if len(runs) > 1 {
		probe := func(r logRun) *probe { return r.furthest(ctx, f.Target.number).probe(ctx, f.Target.offset) }
		runs = preferring(runs, func(r logRun) bool { return probe(r).isEvent })
		runs = preferring(runs, func(r logRun) bool { return probe(r).isBoundary })
	}

	// By passing a data directory, the user has named its server, and its present logs.
	if !slices.ContainsFunc(f.Backups, f.isChosen) {
		runs = preferring(runs, logRun.isLive)
	}
	return lists.Where(slices.Concat(runs...), f.Target.isIn)
}

// isChosen reports whether a flag names the backup.
func (f *Folder) isChosen(b *Backup) bool { return slices.Contains(f.Names, b.Name) }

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
	placed.Position, placed.placement = p.position, p
	return follow(ctx, &placed, placed.runIn(ctx, p.own(all)), target)
}

// furthest chooses among the logs of several servers. If they reach equally far, it takes those of the stated position.
func (f *Folder) furthest(ctx context.Context, b *Backup, found []placement, all []*Log) placement {
	if len(found) == 1 {
		return found[0]
	}

	var walks []*follower
	scores := lists.Map(found, func(p placement) []int {
		walk := p.follow(ctx, b, all, &f.Target)
		walks = append(walks, walk)
		isStated := rank.Int(b.isStated(p.position))
		if !f.Target.IsPosition() {
			return []int{rank.Int(walk.reached), int(max(walk.accepted.Time.Unix(), 0)), int(walk.accepted.Transactions), rank.Int(walk.gap == nil), isStated}
		}

		// In the logs of the wrong server, the same name and offset may include the mistake that the user wants to leave out.
		end := cmp.Or(walk.accepted.End, p.position)
		ofTarget := logRun(lists.Where(p.own(all), f.Target.isIn))
		return []int{rank.Int(len(ofTarget) > 0), rank.Int(ofTarget.has(end.File) && end.Offset == f.Target.offset), isStated}
	})
	highest := slices.MaxFunc(scores, slices.Compare)
	at := slices.IndexFunc(scores, func(score []int) bool { return slices.Equal(score, highest) })
	best := found[at]

	// A position or a GTID names its branch. A time does not, and neither does the end of the logs.
	if f.Target.IsSet() && f.Target.time.IsZero() {
		return best
	}
	for i, other := range walks {
		// The server's own logs win against those that end earlier, unless those have its position too. Only GTIDs can then show a replica.
		areBothOwn := i != at && best.isOwn && found[i].isOwn
		mayBeReplica := areBothOwn && best.start.serverID != found[i].start.serverID && other.accepted.last.GTIDText() != ""
		isFork := (areBothOwn || !best.isOwn) && other.hasWritesBeyond(walks[at])
		if isFork || areBothOwn && !mayBeReplica {
			best.branches = []*Point{walks[at].point(), other.point()}
		}
	}
	return best
}

func (b *Backup) isStated(p mariabackup.LogPosition) bool {
	return p.File == b.origin.position.File && p.Offset == b.origin.position.Offset
}

// mayBeOf reports whether the stated file position may be one in a run. If so, a log that does not fit it is a fault.
func (b *Backup) mayBeOf(ctx context.Context, w logRun) bool {
	o := b.origin
	isSource := o.applied.HasServer(w.serverID())
	switch {
	case w.serverID() == 0, w.last().series != SeriesOf(o.position.File) && !isSource: // nothing shows it, or no replay looks at them
		return true
	case o.isOfSource && len(o.applied) > 0:
		return isSource && o.position.File != ""
	case o.isOfSource:
		return !w.isReplica()
	case isSource:
		return false
	case len(o.applied) > 0 && b.IsPhysical() && !w.isReplica() && !o.state.HasServer(w.serverID()):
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
	logs = lists.Where(logs, func(l *Log) bool { return l.isArchived && b.origin.state.HasServer(l.serverID) })
	at := slices.IndexFunc(logs, func(l *Log) bool { return reachOf(l.before, nil).exceeds(own) })

	// If the log before that is whole, it has the GTID, and was rejected as that of an unrelated server.
	if at < 0 || at > 0 && logRun(logs[:at]).end(ctx).reach.covers(own) {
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

// IsNamed reports whether the user has asked for the rows of this very backup: with a flag, or as the only one among the paths.
func (f *Folder) IsNamed(b *Backup) bool {
	return f.isChosen(b) || f.ForRows && len(f.Backups) == 1 && b.file().IsArgument()
}
