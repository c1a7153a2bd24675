package backups

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// findMissingDumps finds the databases that a job dumped into files of their own in an earlier run, and not in its newest.
// Those are late at once, whatever the clock says.
func (f *Folder) findMissingDumps() {
	for job, siblings := range groupBy(f.Series, func(s *Series) string { return f.jobOfDump(s.Backups[0]) }) {
		repeated := lists.Where(siblings, func(s *Series) bool { return len(s.Backups) > 1 })
		if job == "" || len(repeated) == 0 {
			continue
		}

		current := slices.MaxFunc(repeated, func(a, b *Series) int { return Compare(a.Backups[0], b.Backups[0]) })
		for _, s := range siblings {
			// What lies in the archive of a run was made by its job, whatever other dumps have.
			isCovered := (s.IsExtra() || s.Successor != nil) && f.archiveOfRun(s.Backups[0]) == nil || f.IsRetired(s)
			if !isCovered && f.isAfterBaseline(s.Backups[0]) && f.hasMissedARunOf(s, current.Backups) {
				f.reportMissingDump(s, current.Backups[0])
			}
		}
	}
}

// hasMissedARunOf reports whether the last dump of a series was written with an earlier run of another, which is as frequent.
func (f *Folder) hasMissedARunOf(s *Series, runs []*Backup) bool {
	last := s.Backups[0]
	interval := runs[0].since(runs[1])
	isRarer := len(s.Backups) > 1 && last.since(s.Backups[1]) > interval*3/2
	if stated := f.Accepted(last).Interval(s.Name); stated > 0 || isRarer || interval < minInterval {
		return false
	}

	if archive := f.archiveOfRun(last); archive != nil {
		return slices.IndexFunc(runs, func(b *Backup) bool { return f.archiveOfRun(b) == archive }) > 0
	}

	// A dump that was written much later than the others may be another server's, whose turn has not come yet.
	missed := slices.IndexFunc(runs, func(b *Backup) bool {
		offset := last.since(b)
		return offset > -interval/2 && offset < min(minInterval, interval/2)
	})

	// A single dump may have been made by hand. One that was written with a run is the last that the retention has left.
	isOutsideRuns := missed > 1 && !areConcurrent(last.Time, runs[missed].Time)
	if len(s.Backups) == 1 && (isOutsideRuns || last.head.Database == "") {
		return false
	}
	return missed > 1 || missed == 1 && len(f.Running) == 0 // a job that is running may still write it
}

func (f *Folder) reportMissingDump(s *Series, newest *Backup) {
	last := s.Backups[0]
	text := "the newest run lacks a dump that an earlier one has: " + last.Name
	if archive := f.archiveOfRun(newest); archive != nil {
		text = f.nameOf(archive) + " lacks a dump that an earlier run has: " + last.Name
		s.Changes.Names.Add(analyze.ClusterName, f.nameOf(archive))
	} else if database := last.head.Database; database != "" {
		text = "the newest run has no dump of " + database + "; the last one is " + last.Name
		s.Changes.Names.Add(analyze.DatabaseName, database)
	}
	s.Changes.raise(report.Late, text, s.Retirement())
}

// jobOfDump returns a key that the dumps of single databases share whose paths differ in the database alone, "" for other backups.
// If they name no database, as with --skip-comments, it is that of their directory.
func (f *Folder) jobOfDump(b *Backup) string {
	switch archive := f.archiveOfRun(b); {
	case archive != nil:
		return "archive\x00" + archiveJob(archive)
	case b.head.Database != "":
		return b.head.Host + " " + strings.Join(wordsWithout(placeOf(b.Entry), b.head.Database), " ")
	case b.head.Program != "" && !b.head.IsOfAll:
		return "\x00" + withoutRun(path.Dir(placeOf(b.Entry)))
	}
	return ""
}
