package backups

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// A Series is the backups of one server or cluster, or the dumps of one job.
type Series struct {
	Name    string
	Backups []*Backup // the newest first
	Point   *Point    // nil if nothing can be restored
}

// groupSeries joins the backups that share a job, a chain or a cluster UUID.
func (f *Folder) groupSeries() (all []*Series) {
	joined := map[string]string{}
	rootOf := func(key string) string {
		for joined[key] != "" {
			joined[key] = cmp.Or(joined[joined[key]], joined[key])
			key = joined[key]
		}
		return key
	}
	join := func(a, b string) {
		if rootOf(a) != rootOf(b) {
			joined[rootOf(a)] = rootOf(b)
		}
	}
	for _, b := range f.Backups {
		if b.Parent != nil {
			join("job "+b.job, "job "+b.Parent.job)
		}
		if b.Verdict != nil && b.Verdict.History != "" {
			join("job "+b.job, "cluster "+b.Verdict.History)
		}
	}
	byRoot := map[string]*Series{}
	for _, b := range f.NewestFirst() {
		root := rootOf("job " + b.job)
		if byRoot[root] == nil {
			byRoot[root] = &Series{Name: strings.ReplaceAll(withoutRun(b.Name), "#", "*")}
			all = append(all, byRoot[root])
		}
		b.Series = byRoot[root]
		b.Series.Backups = append(b.Series.Backups, b)
	}
	return all
}

// FindPoints groups the backups into series, and finds the newest restorable point of each among the good backups that isCandidate selects.
func (f *Folder) FindPoints(ctx context.Context, isCandidate func(*Backup) bool) {
	f.Series = f.groupSeries()
	for _, s := range f.Series {
		s.Point = newestOf(ctx, lists.Where(s.Backups, isCandidate), f.Logs, &f.Target)
	}
	f.Point = f.NewestPoint(func(*Backup) bool { return true })
}

// NewestPoint returns the newest point of the series whose backup matches, nil if there is none.
// A dump of some databases counts only if there is no backup of a whole server.
func (f *Folder) NewestPoint(matches func(*Backup) bool) (best *Point) {
	for _, s := range f.Series {
		p := s.Point
		switch {
		case p == nil || !matches(p.Backup):
		case best == nil, p.Backup.IsOfWholeServer() && !best.Backup.IsOfWholeServer():
			best = p
		case p.Backup.IsOfWholeServer() == best.Backup.IsOfWholeServer() && p.Time().After(best.Time()):
			best = p
		}
	}
	return best
}

// IsOfWholeServer is false for a dump without the accounts, or with nothing else.
func (b *Backup) IsOfWholeServer() bool {
	return b.Kind != Dump || b.Summary != nil && b.Summary.HasUsers && b.Summary.Databases > 1
}

// IsUsable reports whether a backup is good, and not after the target.
func (f *Folder) IsUsable(b *Backup) bool {
	if !b.IsGood() {
		return false
	}
	order, ok := f.Target.compareBackup(b)
	return ok && order <= 0
}

// UnmetTarget says why the point is not the one that the user chose, "" if it is.
func (f *Folder) UnmetTarget() string {
	switch {
	case !f.Target.IsSet() || f.Point != nil && f.Point.Reached:
		return ""
	case f.Point == nil:
		return "no good backup is known to be from before " + f.Target.Text
	}
	return fmt.Sprintf("the backups and binary logs do not reach %s. The last point before it is %s", f.Target.Text, f.Point)
}
