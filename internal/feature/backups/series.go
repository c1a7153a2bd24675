package backups

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// A Series is the backups of one server or cluster, or the dumps of one job.
type Series struct {
	Name    string
	Backups []*Backup // the newest first
	Point   *Point    // nil if nothing can be restored
}

// groupSeries joins the backups that share a job, a chain, a server process or a cluster UUID.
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
		if b.IsPhysical() && b.Record.Process() != "" {
			join("job "+b.job, "process "+b.Record.Process())
		}
		if b.Verdict != nil && b.Verdict.History != "" {
			join("job "+b.job, "cluster "+b.Verdict.History)
		}
	}
	byRoot := map[string]*Series{}
	for _, b := range f.NewestFirst() {
		root := rootOf("job " + b.job)
		if byRoot[root] == nil {
			byRoot[root] = &Series{}
			all = append(all, byRoot[root])
		}
		b.Series = byRoot[root]
		b.Series.Backups = append(b.Series.Backups, b)
	}
	f.nameSeries(all)
	return all
}

// nameSeries sorts the series by names that stay the same from run to run, as the labels of a monitor have to.
func (f *Folder) nameSeries(all []*Series) {
	nameOf := func(b *Backup) string {
		words := jobWords(b.Name)
		if len(words) == 0 {
			words = splitWords(path.Base(withoutRun(f.List.Paths[b.Argument].Path)))
		}
		return cmp.Or(strings.Join(words, "-"), "backup") + prose.If(strings.HasSuffix(b.job, ".sql"), ".sql")
	}
	for _, s := range all {
		s.Name = slices.Min(lists.Map(s.Backups, nameOf))
	}
	slices.SortFunc(all, func(a, b *Series) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Backups[0].job, b.Backups[0].job))
	})
	uses := map[string]int{}
	for _, s := range all {
		uses[s.Name]++
		s.Name += prose.If(uses[s.Name] > 1, "#%d", uses[s.Name])
	}
}

// Period returns weekly, monthly or yearly if the names of all backups, or their folders, have that word, and otherwise "".
func (f *Folder) Period(s *Series) string {
	return lists.First([]string{"weekly", "monthly", "yearly"}, func(period string) bool {
		return !slices.ContainsFunc(s.Backups, func(b *Backup) bool {
			return !slices.Contains(splitWords(path.Base(f.List.Paths[b.Argument].Path)+"/"+b.Name), period)
		})
	})
}

// FindPoints groups the backups into series, and finds the newest restorable point of each among the good backups that isCandidate selects.
func (f *Folder) FindPoints(ctx context.Context, isCandidate func(*Backup) bool) {
	f.Series = f.groupSeries()
	f.rejectEmptyDumps()
	logs := f.assignLogs()
	for _, s := range f.Series {
		candidates := lists.Where(s.Backups, func(b *Backup) bool { return isCandidate(b) && !b.IsSchemaOnly() })
		s.Point = newestOf(ctx, candidates, logs[s], &f.Target)
	}
	dropForeignGaps(logs)
	f.Point = f.NewestPoint(func(*Backup) bool { return true })
}

// NewestPoint returns the newest point of the series whose backup matches, nil if there is none.
// A dump of some databases counts only if there is no backup of a whole server.
func (f *Folder) NewestPoint(matches func(*Backup) bool) (best *Point) {
	for _, s := range f.Series {
		p := s.Point
		switch {
		case p == nil || !matches(p.Backup):
		case best == nil, cmp.Or(p.Backup.coverage()-best.Backup.coverage(), p.Time().Compare(best.Time()), Compare(p.Backup, best.Backup)) > 0:
			best = p
		}
	}
	return best
}

// coverage ranks a backup: without rows of the application, of some databases, or of a whole server.
func (b *Backup) coverage() int {
	switch {
	case b.lacksRows():
		return 0
	case !b.IsOfWholeServer():
		return 1
	}
	return 2
}

// IsOfWholeServer is false for a dump without the accounts, or with nothing else.
func (b *Backup) IsOfWholeServer() bool {
	return b.Kind != Dump || b.Summary != nil && b.Summary.HasUsers && b.Summary.Databases > 1
}

// IsUsable reports whether a backup is good, has rows, and is not after the target.
func (f *Folder) IsUsable(b *Backup) bool {
	if !b.IsGood() || b.lacksRows() {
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
