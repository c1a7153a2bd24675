package backups

import (
	"context"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// Changes are what the check has found in a series, beyond the verdicts on its backups.
type Changes struct {
	Alarms []report.Alarm
	Notes  []string
	Names  analyze.Names // of the databases and tables in these texts
}

// raise adds an alarm that always fails the check, with the facts that together accept it.
func (c *Changes) raise(word, text string, facts ...accepted.Fact) {
	c.Alarms = append(c.Alarms, report.Alarm{Word: word, Text: text, Accept: lists.Map(facts, accepted.Fact.String)})
}

// warn adds one that fails it unless the user has asked only for errors.
func (c *Changes) warn(word, text string, facts ...accepted.Fact) {
	c.raise(word, text, facts...)
	c.Alarms[len(c.Alarms)-1].IsWarning = true
}

// earliestTime is the time of a run for the baseline. The start in its name counts too, because only that is known once it is no longer read.
func (b *Backup) earliestTime() time.Time {
	if listed := b.listedTime.Estimate(); !listed.IsZero() && listed.Before(b.Time.Estimate()) {
		return listed
	}
	return b.Time.Estimate()
}

func (f *Folder) isAfterBaseline(b *Backup) bool { return !b.earliestTime().Before(f.Baseline) }

// findChanges reports the backups that lack data, and the dumps that the newest run has not written.
func (f *Folder) findChanges(ctx context.Context) {
	f.findLacks(ctx)
	for _, s := range f.Series {
		s.reportHollowRun()
		f.reportLacks(s)
	}
	if f.Target.IsSet() {
		return
	}

	for _, s := range f.Series {
		f.compareSizes(s)
	}
	if !f.ForRows { // it reads logs
		f.findDroppedDatabases(ctx)
	}
	f.findMissingDumps()
}

// reportLacks names what the newest good backup of a series lacks. A job that has all its data again is healed, and the list of backups marks the others.
func (f *Folder) reportLacks(s *Series) {
	if s.Point == nil {
		return
	}
	for _, lack := range s.lacks[s.Point.Backup] {
		s.Changes.raise(report.Changed, lack.Text+lack.advice, lack.facts...)
	}
}
