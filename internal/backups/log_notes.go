package backups

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// UnusedLogs are the archived logs of a run that continues no newest point.
type UnusedLogs struct {
	Directory string
	Text      string // a clause that names them
	Exceed    *Point // they have GTIDs after this point; nil if nothing shows that
	IsWarning bool   // among the changes of its series

	last *Log
}

func (f *Folder) findUnusedLogs(ctx context.Context) {
	f.Unused = nil
	var points []*Point
	isUsed := map[*Log]bool{}
	for _, s := range lists.Where(f.Series, func(s *Series) bool { return s.Point != nil }) {
		points = append(points, s.Point)
		for _, l := range s.Point.run {
			isUsed[l] = true
		}
		if g := s.Point.Gap; g != nil && g.restart != nil { // the gap names them
			isUsed[g.restart[0]] = true
		}
	}

	for _, s := range f.sequences(ctx) {
		for i, r := range s.runs {
			archived := logRun(lists.Where(r, func(l *Log) bool { return l.isArchived }))
			if len(points) == 0 || len(archived) == 0 || slices.ContainsFunc(r, func(l *Log) bool { return isUsed[l] }) {
				continue
			}

			if slices.ContainsFunc(slices.Concat(s.runs[i+1:]...), func(l *Log) bool { return isUsed[l] }) {
				text := archived.describeUnused() + ": the logs have begun again since"
				f.Unused = append(f.Unused, UnusedLogs{Directory: archived.last().Directory(), Text: text})
			} else {
				f.addUnused(ctx, archived, points)
			}
		}
	}
}

// describe names the logs and their server.
func (r logRun) describe() string {
	return r[0].Name + prose.If(r.isSeveral(), " to %s", r.last().Name) + prose.If(r.serverID() > 0, " of server_id %d", r.serverID())
}

func (r logRun) isSeveral() bool { return r[0].Name != r.last().Name }

func (r logRun) describeUnused() string {
	return r.describe() + prose.Either(r.isSeveral(), " are", " is") + " not used"
}

func (f *Folder) addUnused(ctx context.Context, r logRun, points []*Point) {
	u := UnusedLogs{Directory: r.last().Directory(), Text: r.describeUnused(), last: r.last()}
	have := prose.Either(r.isSeveral(), "have", "has")
	end := r.end(ctx)

	exceeded := lists.First(points, func(p *Point) bool { return !p.Reached && end.reach.exceeds(p.reach()) })
	doubted := lists.First(points, func(p *Point) bool { return p.Doubt() != "" && r.has(p.Backup.Position.File) })
	isCovered := slices.ContainsFunc(points, func(p *Point) bool { return p.reach().covers(end.reach) })
	beginsLater := !r.isReplica() && !slices.ContainsFunc(points, func(p *Point) bool {
		return p.Reached || p.Backup.Position.File == "" || !r[0].Created.After(p.Time().Estimate()) || !end.time.After(p.Time().Estimate())
	})

	var warned *Point
	switch {
	case doubted != nil:
		u.Text += ": " + doubted.Doubt()
	case exceeded != nil:
		u.Exceed = exceeded
		u.Text += fmt.Sprintf(", but %s later transactions than the point of %s%s; ", have, exceeded.Backup.Name,
			prose.If(end.gtid != "", ", up to GTID %s", end.gtid)) + "that backup has no position there, and may be of another server"

		// The logs of a second server are always a little ahead or behind.
		if end.time.After(exceeded.Time().Estimate()) && exceeded.Replay.Transactions == 0 && exceeded.Gap == nil && len(points) == 1 {
			warned = exceeded
		}
	case beginsLater:
		// They begin after every point, as after a new name or server_id. That restarts the GTIDs, so those show nothing.
		u.Text += fmt.Sprintf(", but %s transactions up to %s; no backup has a position there", have, Clock(end.time))
		warned = points[0]
	case isCovered:
		u.Text += ": no GTID there is later than the restorable point"
	default:
		u.Text += ": no newest backup has a position there"
	}

	if u.IsWarning = warned != nil; u.IsWarning {
		changes := &warned.Backup.Series.Changes
		changes.Warnings = append(changes.Warnings, u.Text)
	}
	f.Unused = append(f.Unused, u)
}

// Unapplied names logs with transactions after a point that may be its server's, "" if there are none. A restore of the point
// would lose those.
func (f *Folder) Unapplied(ctx context.Context, p *Point) string {
	if p.Reached || p.Backup.System() != "galera" {
		return ""
	}

	var own *Sequence
	ownRun := 0
	if len(p.run) > 0 {
		own, ownRun = f.locate(ctx, p.run[0])
	}

	for _, s := range f.sequences(ctx) {
		for i, r := range slices.Backward(s.runs) {
			if len(r.written()) == 0 || s == own && i < ownRun {
				continue
			}

			end := r.end(ctx)
			isLater := end.time.After(p.Time().Estimate())
			if order, ok := compareOffsets(end.at, p.End()); s == own { // the time of a dump may be in another zone
				isLater = i > ownRun || ok && order > 0
			}
			if isLater && (s == own || !f.isOfOtherServer(ctx, s, r, p)) {
				return fmt.Sprintf("%s in %s %s later transactions, up to %s, and %s not continue %s", r.describe(), r.last().Directory(),
					prose.Either(r.isSeveral(), "have", "has"), Clock(end.time), prose.Either(r.isSeveral(), "do", "does"), p.Backup.Name)
			}
		}
	}
	return ""
}

// isOfOtherServer reports whether the contents show that a run of some sequence has nothing to do with a point.
func (f *Folder) isOfOtherServer(ctx context.Context, s *Sequence, r logRun, p *Point) bool {
	b := p.Backup

	// Two servers that replicate from each other need different IDs. The nodes of a Galera cluster do not.
	if len(p.run) > 0 && p.run.serverID() == r.serverID() && !b.isOfGalera() {
		if r[0].Created.Before(p.run.lastEvent(ctx)) {
			return true
		}
	}

	for _, other := range f.Series {
		newest := lists.First(other.Backups, (*Backup).IsGood)
		if other == b.Series || newest == nil || !areTwins(newest, b) && !newest.isOfOtherServer(b) {
			continue
		}
		f.Place(ctx, newest)
		if claimed, _ := f.locate(ctx, f.logAtPosition(ctx, newest)); claimed == s {
			return true
		}
	}
	return changesOnlyOthers(ctx, r.from(ctx, 0), b)
}

func (p *Point) reach() reach {
	r := p.Backup.reach()
	for key, number := range p.replayed {
		r[key] = max(r[key], number)
	}
	return r
}

// covers reports whether r has all transactions of other, which has some.
func (r reach) covers(other reach) bool {
	for key, number := range other {
		if number > r[key] {
			return false
		}
	}
	return len(other) > 0
}

// Junction says how the logs were joined to a backup that states a position in those of another server, and is "" otherwise.
func (p *Point) Junction() string {
	b := p.Backup
	if p.Replay.Transactions == 0 || b.origin.position.File == "" || b.isStated(b.Position) {
		return ""
	}
	return fmt.Sprintf("%s is continued by GTID, at %s:%d of server_id %d. If that is another server, both must hold the same data, "+
		"without replication filters", b.Name, b.Position.File, b.Position.Offset, p.Replay.Logs[0].serverID)
}

// lacksReplicatedWrites reports whether the replayed logs never had what the server of the backup has received from a source.
func (p *Point) lacksReplicatedWrites() bool {
	if at := p.Backup.placement; at.isOwn && len(p.Backup.origin.applied) == 1 && p.Backup.origin.applied.HasServer(at.start.serverID) {
		return false // no server is its own source, so it was rebuilt from its replica
	}
	return p.Replay.Transactions > 0 && !p.Backup.isOfGalera() && !binlog.ParseGTIDState(p.Backup.Position.GTIDs).Includes(p.Backup.origin.applied)
}

// Doubt says why logs that have the position of the backup may be another server's, "" if nothing suggests that.
// They are used only for a backup that a flag names.
func (p *Point) Doubt() string { return p.Backup.placement.doubt.clause }
