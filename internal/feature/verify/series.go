package verify

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/report"
)

const (
	day = 24 * time.Hour
	// retirement is how long the dumps of one database fail --max-age before it counts as dropped.
	retirement = 14 * day
	// maxZoneError is how far a time without a zone can be ahead of this machine's clock.
	maxZoneError = 26 * time.Hour
)

var periods = map[string]time.Duration{"weekly": 7 * day, "monthly": 31 * day, "yearly": 366 * day}

func describeSeries(f *backups.Folder, s *backups.Series) report.Series {
	d := report.Series{Name: s.Name, Verdict: report.BackupGood, Newest: describePoint(s.Point), Period: f.Period(s), Warning: s.Shrinkage()}
	for _, outcome := range []string{report.BackupUnchecked, report.BackupBad} {
		if b := lists.First(s.Backups, func(b *backups.Backup) bool { return b.Verdict != nil && b.Outcome() == outcome && !f.IsSuperseded(b) }); b != nil {
			d.Verdict = outcome
			d.Reason = b.Name + ": " + b.Verdict.Reason
		}
	}
	if p := s.Point; p != nil {
		for _, b := range p.Backup.Chain() {
			d.Size += b.StoredSize
		}
		if summary := p.Backup.Summary; summary != nil && len(summary.DatabaseNames) == 1 {
			d.Database = summary.DatabaseNames[0]
		}
		if p.Gap != nil && !p.Gap.IsEncrypted {
			d.Verdict = report.BackupBad
			d.Reason = cmp.Or(d.Reason, p.Gap.Text)
		}
	}
	return d
}

func describePoint(p *backups.Point) *report.RestorePoint {
	if p == nil {
		return nil
	}
	end := cmp.Or(p.Replay.End, p.Backup.Position)
	return &report.RestorePoint{
		Time: p.Time(), Position: p.Position(), Backup: p.Backup.Name, Needs: p.Needs(), Transactions: p.Replay.Transactions,
		LogFile: end.File, LogOffset: end.Offset, GTIDs: end.GTIDs, Caveat: p.Caveat(),
	}
}

// RequireAge fails the result unless the newest restorable point of each series is at most that old. While the job that writes
// a series is current, a weekly or monthly extra has its period in addition, and the dumps of a dropped database retire.
func (r *Result) RequireAge(limit time.Duration, now time.Time) {
	defer r.settle()
	if r.Backups == nil || r.Backups.Newest == nil {
		r.Unmet = append(r.Unmet, "--max-age: there is no restorable point")
		return
	}
	all := r.Backups.Series
	current := lists.Where(all, func(s report.Series) bool { return s.Newest != nil && whyTooOld(s.Newest.Time, limit, now) == "" })
	for i := range all {
		s := &all[i]
		if s.Newest == nil { // its backups have failed already, or are dumps of the schema
			continue
		}
		allowed := limit
		if slices.ContainsFunc(current, func(other report.Series) bool { return other.Period != s.Period }) {
			allowed += periods[s.Period]
		}
		text := whyTooOld(s.Newest.Time, allowed, now)
		isLongOverdue := !s.Newest.Time.IsZero() && now.Sub(s.Newest.Time)-retirement > allowed
		switch {
		case text == "":
		case isLongOverdue && slices.ContainsFunc(current, func(other report.Series) bool { return isSameJob(*s, other) }):
			s.Warning = fmt.Sprintf("%s has had no dump for %s, so its database is taken for dropped", s.Name, age(now.Sub(s.Newest.Time)))
		default:
			s.Verdict = report.BackupBad
			s.Reason = cmp.Or(s.Reason, text)
			r.Unmet = append(r.Unmet, prose.If(len(all) > 1, "%s: ", s.Name)+text+prose.If(len(current) > 0, "; if that job has ended, use --exclude"))
		}
	}
}

// isSameJob reports whether two series are dumps of single databases whose paths differ only in the database.
func isSameJob(a, b report.Series) bool {
	return a.Database != "" && b.Database != "" && slices.Equal(backups.WordsWithout(a.Name, a.Database), backups.WordsWithout(b.Name, b.Database))
}

func whyTooOld(made time.Time, limit time.Duration, now time.Time) string {
	switch {
	case made.IsZero():
		return "--max-age: the newest good backup does not state when it was made"
	case made.Sub(now) > maxZoneError:
		return "the newest restorable point is dated " + backups.Clock(made) + ", in the future, so its age is unknown"
	case now.Sub(made) > limit:
		return fmt.Sprintf("the newest restorable point is %s old, and --max-age allows %s", age(now.Sub(made)), age(limit))
	}
	return ""
}

func age(d time.Duration) string {
	switch {
	case d < time.Minute:
		return d.Round(time.Second).String()
	case d >= 3*day:
		return fmt.Sprintf("%dd", d/day) + prose.If(d%day >= time.Hour, "%dh", d%day/time.Hour)
	}
	minutes := int64(d / time.Minute)
	return prose.If(minutes >= 60, "%dh", minutes/60) + prose.If(minutes%60 > 0, "%dm", minutes%60)
}
