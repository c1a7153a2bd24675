package verify

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/report"
)

const day = 24 * time.Hour

var periods = map[string]time.Duration{"weekly": 7 * day, "monthly": 31 * day, "yearly": 366 * day}

func describeSeries(f *backups.Folder, s *backups.Series) report.Series {
	d := report.Series{Name: s.Name, Verdict: report.BackupGood, Newest: describePoint(s.Point), Period: f.Period(s), IsManual: s.IsManual()}
	d.Warning = strings.Join(s.Changes.Warnings, "; ")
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
	if b := s.Sealed(); b != nil {
		d.Encrypted = b.Time
		d.Size = b.StoredSize
	}
	if len(s.Changes.Losses) > 0 {
		d.Verdict = report.BackupBad
		d.Reason = s.Changes.Losses[0]
	}
	return d
}

// newestTime returns the time by which the age of a series is measured. ok is false if it has no point and no encrypted file.
func newestTime(s report.Series) (newest time.Time, ok bool) {
	if s.Newest == nil || s.Encrypted.After(s.Newest.Time) {
		return s.Encrypted, !s.Encrypted.IsZero()
	}
	return s.Newest.Time, true
}

// AllowEncrypted lets the backups pass of which only the age and the size can be seen. They stay listed, without a verdict.
func (r *Result) AllowEncrypted() {
	defer r.settle()
	r.Nodes = slices.DeleteFunc(r.Nodes, func(n Node) bool { return n.IsSealed })
	if r.Backups == nil {
		return
	}
	r.AllowsEncrypted = true
	for i := range r.Backups.Series {
		s := &r.Backups.Series[i]
		isOpen := func(b report.Backup) bool {
			return b.Series == s.Name && slices.ContainsFunc(r.Nodes, func(n Node) bool { return n.Name == b.Name && !n.Restorable })
		}
		if s.Verdict == report.BackupUnchecked && !slices.ContainsFunc(r.Backups.Entries, isOpen) {
			s.Verdict = report.BackupGood
			s.Reason = ""
		}
	}
}

// encryptedSeries returns the names of the series whose newest backup is encrypted.
func (r *Result) encryptedSeries() []string {
	if r.Backups == nil {
		return nil
	}
	return lists.Map(lists.Where(r.Backups.Series, func(s report.Series) bool { return !s.Encrypted.IsZero() }), func(s report.Series) string { return s.Name })
}

func describePoint(p *backups.Point) *report.RestorePoint {
	if p == nil {
		return nil
	}
	end := cmp.Or(p.Replay.End, p.Backup.Position)
	if p.Replay.Transactions == 0 {
		end.GTIDs = cmp.Or(end.GTIDs, p.Backup.StatedGTIDs())
	}
	return &report.RestorePoint{
		Time: p.Time(), Position: p.Position(), Backup: p.Backup.Name, Needs: p.Needs(), Transactions: p.Replay.Transactions,
		LogFile: end.File, LogOffset: end.Offset, GTIDs: end.GTIDs, Caveat: p.Caveat(),
	}
}

// RequireAge fails the result unless the newest restorable point of each series is at most that old. While the job that writes
// a series is current, a weekly or monthly extra has its period in addition.
func (r *Result) RequireAge(limit time.Duration, now time.Time) {
	defer r.settle()
	if r.Backups == nil || r.Backups.Newest == nil && len(r.encryptedSeries()) == 0 {
		if len(r.withVerdict(report.BackupUnchecked)) == 0 { // else there may be one
			r.Unmet = append(r.Unmet, "--max-age: there is no restorable point")
		}
		return
	}
	all := r.Backups.Series
	current := lists.Where(all, func(s report.Series) bool {
		newest, ok := newestTime(s)
		return ok && whyTooOld(s, newest, limit, now) == ""
	})
	for i := range all {
		s := &all[i]
		newest, ok := newestTime(*s)
		if !ok { // its backups have failed already, or are dumps of the schema
			continue
		}
		if s.IsManual && slices.ContainsFunc(all, func(other report.Series) bool { return !other.IsManual && other.Newest != nil }) {
			continue
		}

		allowed := limit
		if slices.ContainsFunc(current, func(other report.Series) bool { return other.Period != s.Period }) {
			allowed += periods[s.Period]
		}

		// Nothing in the files tells a job that was ended from one that has died, so no time ends this failure.
		if text := whyTooOld(*s, newest, allowed, now); text != "" && !r.hasUncheckedSince(s, now.Add(-allowed)) {
			s.Verdict = report.BackupBad
			s.Reason = cmp.Or(s.Reason, text)
			r.Unmet = append(r.Unmet, prose.If(len(all) > 1, "%s: ", s.Name)+text+prose.If(len(current) > 0, "; if that job has ended, use --exclude"))
		}
	}
}

// hasUncheckedSince reports whether a recent backup of a series could not be checked, so that its age is unknown.
func (r *Result) hasUncheckedSince(s *report.Series, since time.Time) bool {
	unchecked := lists.Where(r.withVerdict(report.BackupUnchecked), func(n Node) bool { return !n.IsSealed })
	return slices.ContainsFunc(r.Backups.Entries, func(b report.Backup) bool {
		return b.Series == s.Name && b.Time.After(since) && slices.ContainsFunc(unchecked, func(n Node) bool { return n.Name == b.Name })
	})
}

func whyTooOld(s report.Series, made time.Time, limit time.Duration, now time.Time) string {
	subject := "the newest " + prose.Either(s.Encrypted.IsZero(), "restorable point", "encrypted backup")
	switch {
	case made.IsZero():
		return "--max-age: the newest good backup does not state when it was made"
	case made.Sub(now) > backups.MaxZoneError:
		return subject + " is dated " + backups.Clock(made) + ", in the future, so its age is unknown"
	case now.Sub(made) > limit:
		return fmt.Sprintf("%s is %s old, and --max-age allows %s", subject, age(now.Sub(made)), age(limit))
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
