package backups

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// UnusedLogs are the archived logs of a server that continue no newest point.
type UnusedLogs struct {
	Directory string
	Text      string // a clause that names them
	Exceed    *Point // they have GTIDs after this point; nil if nothing shows that
	IsWarning bool   // among the changes of its series
}

func (f *Folder) findUnusedLogs(ctx context.Context) {
	f.Unused = nil
	var points []*Point
	isUsed := map[*Log]bool{}
	for _, s := range lists.Where(f.Series, func(s *Series) bool { return s.Point != nil }) {
		points = append(points, s.Point)
		for _, l := range s.Point.Backup.laterLogs(s.Point.logs) {
			isUsed[l] = true
		}
	}

	for _, w := range writersOf(f.allLogs(ctx)) {
		archived := writer(lists.Where(w, func(l *Log) bool { return l.isArchived }))
		if len(points) > 0 && len(archived) > 0 && !slices.ContainsFunc(w, func(l *Log) bool { return isUsed[l] }) {
			f.addUnused(ctx, archived, points)
		}
	}
}

func (f *Folder) addUnused(ctx context.Context, w writer, points []*Point) {
	isSeveral := w[0].Name != w.last().Name
	u := UnusedLogs{Directory: w.last().Directory()}
	u.Text = w[0].Name + prose.If(isSeveral, " to %s", w.last().Name) + prose.If(w.serverID() > 0, " of server_id %d", w.serverID()) +
		prose.Either(isSeveral, " are", " is") + " not used"

	end := w.end(ctx)
	isCovered := slices.ContainsFunc(points, func(p *Point) bool { return p.reach().covers(end.reach) })
	p := lists.First(points, func(p *Point) bool { return !p.Reached && end.reach.exceeds(p.reach()) })
	doubted := lists.First(points, func(p *Point) bool { return p.Doubt() != "" && w.has(p.Backup.Position.File) })
	switch {
	case doubted != nil:
		u.Text += ": " + doubted.Doubt()
	case isCovered:
		u.Text += ": no GTID there is later than the restorable point"
	case p == nil:
		u.Text += ": no newest backup has a position there"
	default:
		u.Exceed = p
		u.Text += fmt.Sprintf(", but %s later transactions than the point of %s%s; ", prose.Either(isSeveral, "have", "has"), p.Backup.Name,
			prose.If(end.gtid != "", ", up to GTID %s", end.gtid)) + "that backup has no position there, and may be of another server"

		// Logs from before a reset have higher GTIDs too, and the logs of a second server are always a little ahead or behind.
		u.IsWarning = end.time.After(p.Time()) && p.Replay.Transactions == 0 && p.Gap == nil && len(points) == 1
	}

	f.Unused = append(f.Unused, u)
	if u.IsWarning {
		p.Backup.Series.Changes.Warnings = append(p.Backup.Series.Changes.Warnings, u.Text)
	}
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
	if at := p.Backup.placement; at.isOwn && len(p.Backup.origin.applied) == 1 && p.Backup.origin.applied.hasServer(at.start.serverID) {
		return false // no server is its own source, so it was rebuilt from its replica
	}
	return p.Replay.Transactions > 0 && !p.Backup.isOfGalera() && !parseGTIDState(p.Backup.Position.GTIDs).includes(p.Backup.origin.applied)
}

// Doubt says why logs that have the position of the backup may be another server's, "" if nothing suggests that.
// They are used only for a backup that a flag names.
func (p *Point) Doubt() string { return p.Backup.placement.doubt }
