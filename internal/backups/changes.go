package backups

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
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

// BaselineLayout is the form of Options.Baseline on the command line, in UTC.
const BaselineLayout = "2006-01-02T15:04"

func baselineFlag(t time.Time) string { return "--baseline " + t.UTC().Format(BaselineLayout) }

// addLasting adds a loss that is found again every night, and says how to accept it.
func (c *Changes) addLasting(text string, newest *Backup) {
	c.raise(report.Changed, text+"; if that is intended, add "+baselineFlag(newest.earliestTime()))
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
	if len(f.Running) == 0 {
		f.findMissingDumps()
		f.findMissingMembers()
	}
}

// reportLacks names the newest backup of a series that lacks data. The list of backups has the others.
func (f *Folder) reportLacks(s *Series) {
	at := slices.IndexFunc(s.Backups, func(b *Backup) bool { return b.Lack() != nil && !f.IsSuperseded(b) })
	if at < 0 {
		return
	}

	b := s.Backups[at]
	for _, lack := range s.lacks[b] {
		s.Changes.addLasting(lack.Text+lack.advice, b)
	}
}

// findMissingDumps finds the databases that a job dumped into files of their own in an earlier run, and not in its newest.
func (f *Folder) findMissingDumps() {
	for job, siblings := range groupBy(f.Series, func(s *Series) string { return f.jobOfDump(s.Backups[0]) }) {
		current := slices.MaxFunc(siblings, func(a, b *Series) int { return Compare(a.Backups[0], b.Backups[0]) }).Backups
		if job == "" || len(current) < 2 || f.jobOfDump(current[1]) != job || areConcurrent(current[0].Time, current[1].Time) {
			continue
		}

		interval := current[0].since(current[1])
		for _, s := range siblings {
			last := s.Backups[0]
			database := last.head.Database
			isRarer := len(s.Backups) > 1 && last.since(s.Backups[1]) > interval*3/2
			mayBeByHand := database == "" && len(s.Backups) == 1 || s.IsExtra()
			// A dump that was written much later than the others may be another server's, whose turn has not come yet.
			isOfEarlierRun := slices.ContainsFunc(current[1:], func(run *Backup) bool {
				offset := last.since(run)
				return offset > -interval/2 && offset < min(minInterval, interval/2) && (run == current[1] || len(s.Backups) > 1)
			})
			isCovered := mayBeByHand || s.Successor != nil || s.IsDropped
			if !isOfEarlierRun || isRarer || isCovered || !f.isAfterBaseline(last) {
				continue
			}

			// Its series is also overdue, which no baseline ends.
			const remedy = "; if that is intended, move its dumps away or use --exclude"
			if database == "" {
				s.Changes.raise(report.Late, "the newest run lacks a dump that an earlier one has: "+last.Name+remedy)
				continue
			}
			s.Changes.raise(report.Late, fmt.Sprintf("the newest run has no dump of %s; the last one is %s", database, last.Name)+remedy)
			s.Changes.Names.Add(analyze.DatabaseName, database)
		}
	}
}

// jobOfDump returns a key that the dumps of single databases share whose paths differ in the database alone, "" for other backups.
// If they name no database, as with --skip-comments, it is that of their directory.
func (f *Folder) jobOfDump(b *Backup) string {
	archive := f.archiveOf(b.Entry)
	switch {
	case archive != nil && !b.IsAlone() && f.isOneOfRuns(archive.Path): // see findMissingMembers
		return ""
	case b.head.Database != "":
		return b.head.Host + " " + strings.Join(wordsWithout(placeOf(b.Entry), b.head.Database), " ")
	case b.head.Program != "" && !b.head.IsOfAll:
		return "\x00" + withoutRun(path.Dir(placeOf(b.Entry)))
	}
	return ""
}
