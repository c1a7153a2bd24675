package verify

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/report"
)

func describeSeries(f *backups.Folder, s *backups.Series) report.Series {
	d := report.Series{Name: s.Name, Verdict: report.BackupGood, Newest: describePoint(s.Point), Period: s.Period(), IsManual: s.IsExtra()}
	d.IsRetired, d.IsDropped = f.IsRetired(s), s.IsDropped
	if s.LastRun() == s.Backups[0] { // otherwise the job still runs, and fails
		d.Retirement = []string{s.Retirement().String()}
	}
	d.Schedule, d.Due = describeInterval(s.Deadline.Interval), s.Deadline.Due
	d.Logs = describeLogDeadline(s.LogDeadline)
	if s.Deadline.Limit > 0 {
		d.Limit = age(s.Deadline.Limit)
	}
	d.Periods = lists.Map(s.Periods, describePeriod)
	if s.Successor != nil {
		d.Successor = s.Successor.Name
	}
	d.FactsFile = f.FactsFile(s)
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
		if g := f.GapAfter(s); g != nil && g.IsFault() {
			d.Verdict = report.BackupBad
			d.Reason = cmp.Or(d.Reason, g.Text)
		}
	}
	if b := s.Sealed(); b != nil {
		d.Encrypted = b.Time.Estimate()
		d.Size = b.StoredSize
	}
	return d
}

// lockWarnings names a backup whose job does not lock the copied server. p may be nil.
func lockWarnings(ctx context.Context, p *backups.Point) []report.Alarm {
	if p == nil || p.Backup.LockFault(ctx) == "" {
		return nil
	}
	return []report.Alarm{{Word: report.Doubt, Text: p.Backup.Name + ": " + p.Backup.LockFault(ctx), IsWarning: true}}
}

func describeLogDeadline(l *backups.LogDeadline) *report.LogDeadline {
	if l == nil {
		return nil
	}

	d := &report.LogDeadline{Last: l.Last.Name, End: l.End, Due: l.Due, Retirement: []string{l.Retirement.String()}}
	if l.Ahead != nil {
		d.Ahead = l.Ahead.Name
	}
	return d
}

func describePeriod(p backups.Period) report.Period {
	d := report.Period{From: p.From, To: p.To, Backups: p.Backups, IsContinuous: p.IsContinuous}
	if p.Gap != nil {
		d.Gap = p.Gap.Text
	}
	return d
}

// newestTime returns the time by which the age of a series is measured. ok is false if it has no point and no encrypted file.
func (r *Result) newestTime(s report.Series) (newest wallclock.Time, ok bool) {
	if s.Newest == nil || s.Encrypted.After(s.Newest.Time) {
		return s.EncryptedClock(r.entriesOf(s.Name)), !s.Encrypted.IsZero()
	}
	return s.Newest.Clock(), true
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
		Moment: report.MomentOf(p.DataTime()), Position: p.Position(), Backup: p.Backup.Name, Needs: p.Needs(), Transactions: p.Replay.Transactions,
		LogFile: end.File, LogOffset: end.Offset, GTIDs: end.GTIDs, Caveat: p.Caveat(),
	}
}
