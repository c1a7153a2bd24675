package backups

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/backups/schedule"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// findStoppedArchiving judges the archived logs as a job. Only the backups can tell its end from an idle server.
func (f *Folder) findStoppedArchiving(ctx context.Context) {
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
			f.judgeArchiving(ctx, r, witnesses)
		}
	}
}

// judgeArchiving warns if the logs lack writes that a backup had a whole interval before the newest.
func (f *Folder) judgeArchiving(ctx context.Context, r logs.Run, newestFirst []*Backup) {
	ahead := backupsAhead(ctx, r, newestFirst)
	if len(ahead) == 0 {
		return
	}

	newest, last, ended := ahead[0], r.Last(), r.LastEvent(ctx)
	facts := f.Accepted(newest)
	retirement := accepted.Fact{Verb: accepted.Retired, Name: last.Series(), Time: last.Created}
	interval := schedule.New(lists.Map(r, func(l *logs.Log) time.Time { return l.Created })).Interval()

	// Most jobs copy only closed logs, and one that ends at a size may stay open for months.
	if interval == 0 {
		ahead = lists.Where(ahead, func(b *Backup) bool { return r.LacksClosedLog(b.offset()) })
	}
	if len(ahead) == 0 || facts.Has(retirement) {
		return
	}

	// If few backups are kept, none may be old enough. The logs were complete at their end, or at the last backup that they cover.
	complete := ended
	if len(ahead) < len(newestFirst) {
		complete = laterOf(complete, newestFirst[len(ahead)].Time.Estimate())
	}

	interval = max(cmp.Or(facts.Interval(last.Series()), interval), day)
	isLate := newest.since(ahead[len(ahead)-1]) > interval-schedule.Drift
	if !isLate && newest.Time.Estimate().Sub(complete) <= max(schedule.DefaultLimit, schedule.Allowing(interval)) {
		return
	}

	text := fmt.Sprintf("the archived logs end at %s with %s, but %s is at %s; check the job that copies them",
		logs.Clock(ended), last.Name, newest.Name, logs.DescribePosition(newest.Position))
	newest.Series.Changes.warn(report.Late, text, retirement)
	f.Unused = slices.DeleteFunc(f.Unused, func(u UnusedLogs) bool { return slices.Contains(r, u.last) })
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
