package backups

import (
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// IsSuperseded reports whether --latest, --baseline, an accepted fact or the retention leaves a failed backup only listed, because a later one has replaced it.
func (f *Folder) IsSuperseded(b *Backup) bool {
	if !b.hasFailed() || b.Series == nil {
		return false
	}

	isAccepted := !b.Time.IsZero() && !f.isAfterBaseline(b) || f.Accepted(b).Has(b.unusable())
	return (isAccepted || f.Latest || b.hasOutlivedItsBase()) && f.isReplaced(b)
}

func (b *Backup) unusable() accepted.Fact {
	return accepted.Fact{Verb: accepted.Unusable, Name: b.Series.Name, Time: b.Time.Reading}
}

// findReplacedFailures offers the lines that accept the failed runs of a job which has recovered.
func (f *Folder) findReplacedFailures(s *Series) {
	failed := lists.Where(s.Backups, func(b *Backup) bool {
		isBad := b.Outcome() == report.BackupBad || b.Verdict == nil && b.Fault != nil && !b.Fault.IsLimit // that one gets its verdict last
		return isBad && !b.Time.IsZero() && !f.IsSuperseded(b) && f.isReplaced(b)
	})
	if len(failed) == 0 {
		return
	}

	names := prose.JoinFirst(lists.Map(failed, func(b *Backup) string { return b.Name }), maxListed)
	text := names + " cannot be restored, but the job has made a good backup since; find the cause, and delete " + prose.Verb(len(failed), "it", "them")
	s.Changes.raise(report.BackupBad, text, lists.Map(failed, (*Backup).unusable)...)
}

// isReplaced reports whether a later run of the series of a backup, or of the one beside which it is an extra, is good or encrypted.
func (f *Folder) isReplaced(b *Backup) bool {
	s := b.Series
	if s.Point == nil && s.IsExtra() {
		s = s.extraOf
	}
	later := s.Sealed()
	if later == nil && s.Point == nil {
		return false
	} else if later == nil {
		later = s.Point.Backup
	}

	failed := &item{date: f.timeOf(b.Entry), isDated: f.hasDatedName(b.Entry)}
	if b.Kind == Missing && b.Time.Zone.IsKnown() { // that of its files; see timeOfSnapshot
		failed.date = b.Time
	}
	good := &item{date: f.timeOf(later.Entry), isDated: f.hasDatedName(later.Entry), backup: later}
	return failed.precedes(good.provenDate())
}
