package backups

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/report"
)

// UnusedLogs are the archived logs of a run that continues no newest point.
type UnusedLogs struct {
	Directory string
	Text      prose.Text // a clause that names them
	Exceed    *Point     // they have GTIDs after this point; nil if nothing shows that
	IsWarning bool       // among the changes of its series

	last *logs.Log
}

func (f *Folder) findUnusedLogs(ctx context.Context) {
	f.Unused = nil
	var points []*Point
	isUsed := map[*logs.Log]bool{}
	for _, s := range lists.Where(f.Series, func(s *Series) bool { return s.Point != nil }) {
		points = append(points, s.Point)
		for _, l := range s.Point.run {
			isUsed[l] = true
		}
		if g := s.Point.Gap; g != nil && g.Restart != nil { // the gap names them
			isUsed[g.Restart[0]] = true
		}
	}

	for _, s := range f.sequences(ctx) {
		for i, r := range s.Runs {
			archived := logs.Run(lists.Where(r, func(l *logs.Log) bool { return l.IsArchived }))
			if len(points) == 0 || len(archived) == 0 || slices.ContainsFunc(r, func(l *logs.Log) bool { return isUsed[l] }) {
				continue
			}

			if slices.ContainsFunc(slices.Concat(s.Runs[i+1:]...), func(l *logs.Log) bool { return isUsed[l] }) {
				text := describeUnused(archived) + ": the logs have begun again since"
				f.Unused = append(f.Unused, UnusedLogs{Directory: archived.Last().Directory(), Text: text})
			} else {
				f.addUnused(ctx, archived, points)
			}
		}
	}
}

func describeUnused(r logs.Run) string {
	return r.Describe() + prose.Either(r.IsSeveral(), " are", " is") + " not used"
}

func (f *Folder) addUnused(ctx context.Context, r logs.Run, points []*Point) {
	u := UnusedLogs{Directory: r.Last().Directory(), Text: describeUnused(r), last: r.Last()}
	have := prose.Either(r.IsSeveral(), "have", "has")
	end := r.End(ctx)

	exceeded := lists.First(points, func(p *Point) bool { return !p.Reached && end.Reach.Exceeds(p.reach()) })
	doubted := lists.First(points, func(p *Point) bool { return p.Doubt() != "" && r.Has(p.Backup.Position.File) })
	isCovered := slices.ContainsFunc(points, func(p *Point) bool { return p.reach().Covers(end.Reach) })
	beginsLater := !r.IsReplica() && !slices.ContainsFunc(points, func(p *Point) bool {
		return p.Reached || p.Backup.Position.File == "" || !r[0].Created.After(p.Time().Estimate()) || !end.Time.After(p.Time().Estimate())
	})

	var warned *Point
	switch {
	case doubted != nil:
		u.Text += ": " + doubted.Doubt()
	case exceeded != nil:
		u.Exceed = exceeded
		u.Text += fmt.Sprintf(", but %s later transactions than the point of %s%s; ", have, exceeded.Backup.Name,
			prose.If(end.GTID != "", ", up to GTID %s", end.GTID)) + "that backup has no position there, and may be of another server"

		// The logs of a second server are always a little ahead or behind.
		if end.Time.After(exceeded.Time().Estimate()) && exceeded.Replay.Transactions == 0 && exceeded.Gap == nil && len(points) == 1 {
			warned = exceeded
		}
	case beginsLater:
		// They begin after every point, as after a new name or server_id. That restarts the GTIDs, so those show nothing.
		u.Text += fmt.Sprintf(", but %s transactions up to %s; no backup has a position there", have, logs.Clock(end.Time))
		warned = points[0]
	case isCovered:
		u.Text += ": no GTID there is later than the restorable point"
	default:
		u.Text += ": no newest backup has a position there"
	}

	if u.IsWarning = warned != nil; u.IsWarning {
		warned.Backup.Series.Changes.warn(report.Doubt, u.Text)
	}
	f.Unused = append(f.Unused, u)
}

// Unapplied names logs with transactions after a point that may be its server's, "" if there are none. A restore of the point
// would lose those.
func (f *Folder) Unapplied(ctx context.Context, p *Point) string {
	if p.Reached || p.Backup.System() != "galera" {
		return ""
	}

	var own *logs.Sequence
	ownRun := 0
	if len(p.run) > 0 {
		own, ownRun = f.locate(ctx, p.run[0])
	}

	for _, s := range f.sequences(ctx) {
		for i, r := range slices.Backward(s.Runs) {
			if len(r.Written()) == 0 || s == own && i < ownRun {
				continue
			}

			end := r.End(ctx)
			isLater := end.Time.After(p.Time().Estimate())
			if order, ok := end.At.Compare(p.End()); s == own { // the time of a dump may be in another zone
				isLater = i > ownRun || ok && order > 0
			}
			if isLater && (s == own || !f.isOfOtherServer(ctx, s, r, p)) {
				return fmt.Sprintf("%s in %s %s later transactions, up to %s, and %s not continue %s", r.Describe(), r.Last().Directory(),
					prose.Either(r.IsSeveral(), "have", "has"), logs.Clock(end.Time), prose.Either(r.IsSeveral(), "do", "does"), p.Backup.Name)
			}
		}
	}
	return ""
}

// isOfOtherServer reports whether the contents show that a run of some sequence has nothing to do with a point.
func (f *Folder) isOfOtherServer(ctx context.Context, s *logs.Sequence, r logs.Run, p *Point) bool {
	b := p.Backup

	// Two servers that replicate from each other need different IDs. The nodes of a Galera cluster do not.
	if len(p.run) > 0 && p.run.ServerID() == r.ServerID() && !b.isOfGalera() {
		if r[0].Created.Before(p.run.LastEvent(ctx)) {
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
	return b.subject().IsForeignTo(ctx, r.All(ctx))
}

func (p *Point) reach() logs.Reach {
	r := p.Backup.reach()
	r.Merge(p.replayed)
	return r
}

// Junction says how the logs were joined to a backup that states a position in those of another server, and is "" otherwise.
func (p *Point) Junction() string {
	b := p.Backup
	if p.Replay.Transactions == 0 || b.origin.position.File == "" || b.isStated(b.Position) {
		return ""
	}
	return fmt.Sprintf("%s is continued by GTID, at %s:%d of server_id %d. If that is another server, both must hold the same data, "+
		"without replication filters", b.Name, b.Position.File, b.Position.Offset, p.Replay.Logs[0].ServerID)
}

// lacksReplicatedWrites reports whether the replayed logs never had what the server of the backup has received from a source.
func (p *Point) lacksReplicatedWrites() bool {
	if at := p.Backup.placement; at.isOwn && len(p.Backup.origin.applied) == 1 && p.Backup.origin.applied.HasServer(at.start.ServerID) {
		return false // no server is its own source, so it was rebuilt from its replica
	}
	return p.Replay.Transactions > 0 && !p.Backup.isOfGalera() && !binlog.ParseGTIDState(p.Backup.Position.GTIDs).Includes(p.Backup.origin.applied)
}

// Doubt says why logs that have the position of the backup may be another server's, "" if nothing suggests that.
// They are used only for a backup that a flag names.
func (p *Point) Doubt() string { return p.Backup.placement.doubt.clause }

// NamesInLogs returns the databases and tables that the gaps and the notes on the logs name.
func (f *Folder) NamesInLogs() (names []analyze.Name) {
	for _, s := range f.Series {
		gaps := lists.Map(s.Periods, func(p Period) *logs.Gap { return p.Gap })
		if s.Point != nil {
			gaps = append(gaps, s.Point.Gap)
			names = append(names, s.Point.Replay.FilteredNames()...)
		}
		for _, g := range lists.Where(gaps, func(g *logs.Gap) bool { return g != nil }) {
			names = append(names, g.Names...)
		}
	}
	return names
}
