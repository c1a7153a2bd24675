package backups

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/report"
)

const (
	// longWeekend is how long the position of a replica may stand still without Options.MaxAge.
	longWeekend = 100 * time.Hour
	// holidayWeek is that limit if nothing shows a replica. It includes both weekends.
	holidayWeek = 10 * day
	// maxProbes is the number of runs that the search for the start of a standstill reads.
	maxProbes = 12
)

// FindStandstills warns of each series whose position stands still. The backups of a stopped replica are
// fresh and whole, but their data is old. An idle server looks the same, so that fails the check, but no backup.
func (f *Folder) FindStandstills(ctx context.Context) {
	for _, s := range f.Series {
		p := s.Point
		isJudged := !f.Target.IsSet() && p != nil && !f.IsRetired(s)
		if !isJudged || p.resumesAfterBackup() || p.isOfIdlePrimary() {
			continue
		}

		newest := p.Backup
		if newest.progress.isUnreadable() {
			s.Changes.Notes = append(s.Changes.Notes, "the replica's position in "+newest.Name+" cannot be read, so a stopped replica would not be noticed")
		}

		// A server that is no replica may have been idle all the time.
		since, hasAdvanced := f.standsSince(ctx, newest)
		if newest.since(since) > cmp.Or(f.MaxAge, longWeekend) && (hasAdvanced || newest.progress.isOfReplica) {
			f.reportStandstill(s, since, hasAdvanced)
		}
	}
}

func (f *Folder) reportStandstill(s *Series, since *Backup, hasAdvanced bool) {
	newest := s.Point.Backup
	idle := accepted.Fact{Verb: accepted.Idle, Name: s.Name, Time: since.Time.Reading}
	if f.Accepted(newest).Has(idle) {
		return
	}

	s.standsSince = since.Time
	text := fmt.Sprintf("the position has not advanced since %s%s; %s is still at %s, like %s. ",
		DescribeTime(since.Time), prose.If(!hasAdvanced, " or earlier"), newest.Name, newest.progress.text, since.Name)
	text += prose.Either(newest.progress.isOfReplica, "Its server is a replica: check", "If its server is a replica, check") + " SHOW REPLICA STATUS there"

	mayBePrimary := !newest.progress.isOfReplica && len(newest.origin.applied) == 0
	if mayBePrimary && newest.since(since) <= cmp.Or(f.MaxAge, holidayWeek) {
		s.Changes.Notes = append(s.Changes.Notes, text)
		return
	}

	idle.Time = newest.Time.Reading // the line has to outlast the retention of the first backup
	s.Changes.warn(report.Late, text, idle)
}

// DataTime is Time, except that the point of a series that stands still is dated by the first backup with its position.
func (p *Point) DataTime() wallclock.Time {
	if s := p.Backup.Series; s != nil && s.Point == p && !s.standsSince.IsZero() && !p.Replay.Time.After(s.standsSince.Estimate()) {
		return s.standsSince
	}
	return p.Time()
}

// isOfIdlePrimary reports whether the server's own logs show that it has only had writes of its own, and none since the backup.
func (p *Point) isOfIdlePrimary() bool {
	b := p.Backup
	isReplica := b.progress == nil || b.progress.isOfReplica || len(b.origin.applied) > 0
	hasOwnWrites := b.placement.isOwn && len(p.run.Written()) > 0 && !p.run.IsReplica()
	return !isReplica && hasOwnWrites && p.Replay.Transactions == 0
}

// resumesAfterBackup reports whether the logs show that the next write came only after the backup, which therefore lacks nothing.
func (p *Point) resumesAfterBackup() bool {
	return p.Replay.Transactions > 0 && !p.Replay.FirstTime.Before(p.Backup.Time.Latest()) && !p.lacksReplicatedWrites()
}

// standsSince returns the oldest run with the progress of the newest, and whether an older one has another.
func (f *Folder) standsSince(ctx context.Context, newest *Backup) (since *Backup, hasAdvanced bool) {
	// With GTIDs, a running replica does not update relay-log.info (MariaDB/server sql/rpl_rli.cc Relay_log_info::stmt_done).
	isOutdated := newest.Kind == Copy && newest.System() == "galera" && newest.Verdict.IsLive
	if newest.progress == nil || newest.progress.kind == noProgress || isOutdated {
		return newest, false
	}

	since = newest
	runs := f.earlierRuns(newest)
	for probe := 0; len(runs) > 0 && probe < maxProbes; probe++ {
		// A busy server costs only the run before, and one that was always idle also the oldest.
		at := len(runs) / 2
		if since == newest {
			at = 0
		} else if !hasAdvanced {
			at = len(runs) - 1
		}

		switch earlier := f.loadProgress(ctx, runs[at]); {
		case earlier.kind != newest.progress.kind:
			runs = slices.Delete(runs, at, at+1)
		case earlier.text != newest.progress.text:
			runs, hasAdvanced = runs[:at], true
		case since == newest && !earlier.isOfReplica && haveOtherRows(newest, runs[at]): // it is written to, as a promoted replica without a log is
			return newest, false
		default:
			since, runs = runs[at], runs[at+1:]
		}
	}
	return since, hasAdvanced
}

// earlierRuns returns the runs before a backup that may be good, the newest first.
func (f *Folder) earlierRuns(newest *Backup) []*Backup {
	all := newest.Series.Backups
	return lists.Where(all[slices.Index(all, newest)+1:], func(b *Backup) bool {
		isOtherMember := newest.Kind == Copy && jobOf(newest.Entry) != jobOf(b.Entry)
		mayBeGood := b.IsGood() || b.Verdict == nil && b.Fault == nil
		return mayBeGood && !b.Time.IsZero() && f.isAfterBaseline(b) && !isOtherMember
	})
}

func haveOtherRows(a, b *Backup) bool {
	return a.Summary != nil && b.Summary != nil && a.schedule == b.schedule && !maps.Equal(a.Summary.Rows, b.Summary.Rows)
}
