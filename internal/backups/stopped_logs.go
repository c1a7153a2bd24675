package backups

import (
	"context"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/backups/schedule"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A LogDeadline says when the archived logs of a server need their next file.
type LogDeadline struct {
	Last       *logs.Log
	End, Due   time.Time
	Ahead      *Backup // the newest backup, if it has writes that they lack
	Retirement accepted.Fact
}

// findLogDeadlines treats the archived logs of each server as a job. The series of its newest backup gets the deadline.
func (f *Folder) findLogDeadlines(ctx context.Context) {
	runs := lists.Map(f.sequences(ctx), (*logs.Sequence).LastRun)
	slices.SortStableFunc(runs, func(a, b logs.Run) int { return b.Last().Created.Compare(a.Last().Created) })

	isJudged := map[*Series]bool{} // by its latest logs, because those of an earlier server_id have to end
	for _, r := range runs {
		var witnesses []*Backup
		for _, s := range f.Series {
			if !isJudged[s] && slices.Contains(s.logs, r.Last()) {
				isJudged[s] = true
				witnesses = append(witnesses, lists.Where(s.Backups, func(b *Backup) bool { return b.IsGood() && b.Position.File != "" })...)
			}
		}

		if len(witnesses) > 0 && !r.IsLive() {
			slices.SortFunc(witnesses, func(a, b *Backup) int { return Compare(b, a) })
			witnesses[0].Series.LogDeadline = f.deadlineOfLogs(ctx, r, witnesses)
		}
	}
}

// deadlineOfLogs returns nil if an idle server explains the end of a run.
func (f *Folder) deadlineOfLogs(ctx context.Context, r logs.Run, newestFirst []*Backup) *LogDeadline {
	last, facts := r.Last(), f.Accepted(newestFirst[0])
	d := &LogDeadline{Last: last, End: r.LastEvent(ctx), Retirement: accepted.Fact{Verb: accepted.Retired, Name: last.Series(), Time: last.Created}}
	if facts.Has(d.Retirement) || newestFirst[0].offset().Series() != last.Series() {
		return nil
	}

	// Logs that begin every hour may be copied only at night.
	limit := schedule.Allowing(day)
	begun := schedule.New(lists.Map(r, func(l *logs.Log) time.Time { return l.Created }))
	isRegular := begun.Interval() > 0 && len(begun) > 2
	if stated := facts.Interval(last.Series()); stated > 0 {
		limit = schedule.Allowing(stated)
	} else if isRegular {
		limit = max(limit, begun.Limit(d.End))
	}

	// Most jobs copy only closed logs, and one that ends at a size may stay open for months.
	ahead := backupsAhead(ctx, r, newestFirst)
	if !isRegular {
		ahead = lists.Where(ahead, func(b *Backup) bool { return r.LacksClosedLog(b.offset()) })
	}

	// The logs were complete when they were copied, and at each backup that they cover.
	complete := laterOf(d.End, last.Modified)
	switch {
	case isRegular && hasEmptyLog(r): // its job does not rest when the server does
	case len(ahead) == 0:
		return nil
	case !isRegular:
		complete = ahead[len(ahead)-1].Time.Latest()
	case len(ahead) < len(newestFirst):
		complete = laterOf(complete, newestFirst[len(ahead)].Time.Latest())
	}

	if len(ahead) > 0 {
		d.Ahead = ahead[0]
	}
	d.Due = complete.Add(limit)
	return d
}

// hasEmptyLog leaves out the first log, with which a server may only have started, and the last, which may have been open.
func hasEmptyLog(r logs.Run) bool {
	inner := logs.Run(lists.Where(r, func(l *logs.Log) bool { return l.Name != r[0].Name && l.Name != r.Last().Name }))
	return len(inner.Written()) < len(inner)
}

// backupsAhead returns the latest backups as far as each has writes after the end of a run. One that has none ends the list, so the
// backups of a second server, whose logs have the same name, prove nothing.
func backupsAhead(ctx context.Context, r logs.Run, newestFirst []*Backup) []*Backup {
	for i, b := range newestFirst {
		isLater := b.offset().Series() == r.Last().Series() && !r.Encloses(b.offset()) && !r.GoesBeyond(b.offset())
		if !isLater || r.End(ctx).Reach.Covers(b.reach()) { // an idle server begins new logs too
			return newestFirst[:i]
		}
	}
	return newestFirst
}
