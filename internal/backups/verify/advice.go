package verify

import (
	"time"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// Advice says what to do if the last run of a job cannot be restored, and is "" otherwise. Each alarm has its own remedy.
func (r *Result) Advice() string {
	if r.Backups == nil {
		return ""
	}

	isBad := map[string]bool{}
	for _, n := range r.withVerdict(report.BackupBad) {
		isBad[n.Name] = true
	}
	failed := lists.Where(r.Backups.Series, func(s report.Series) bool {
		runs := r.entriesOf(s.Name)
		return len(runs) > 0 && isBad[runs[0].Name]
	})

	switch {
	case len(failed) == 0:
		return ""
	case len(failed) > 1:
		return "Remove the causes, and run these jobs again: " + shortList(lists.Map(failed, func(s report.Series) string { return s.Name })) + "."
	case failed[0].Newest == nil:
		return "Remove the cause, and make a new backup. Keep these files until that is good."
	}
	p := failed[0].Newest
	return "Remove the cause, and make a new backup. Until then, " + prose.Either(len(r.Backups.Series) > 1, failed[0].Name, "the job") +
		" reaches only " + backups.DescribeTime(p.Clock()) + ", with " + p.Backup + "."
}

// IsLoneBackup reports whether there is one backup, without logs and without a limit on its age. Nothing shows a job then.
func (r *Result) IsLoneBackup() bool {
	b := r.Backups
	isSingle := b != nil && len(b.Entries) == 1 && len(b.Logs) == 0 && len(b.Series) == 1
	return isSingle && b.Series[0].Due.IsZero() && b.Series[0].Encrypted.IsZero()
}

// Age describes how old the newest point is, and is "" if that is not known.
func (r *Result) Age(now time.Time) string {
	if r.Backups == nil || r.Backups.Newest == nil {
		return ""
	}
	made := r.Backups.Newest.Clock()
	return prose.If(!made.IsZero() && made.IsBefore(now), "%s", ageAt(now, made))
}
