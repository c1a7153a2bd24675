package backups

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Changes are what the newest run of a series lacks of earlier ones.
type Changes struct {
	Losses   []string // they fail the check
	Warnings []string // they fail it only on request
	Notes    []string
	Names    analyze.Names // of the databases and tables in these texts

	Incomplete *Backup // the newest one, if a loss is about its contents
}

// BaselineLayout is the form of Options.Baseline on the command line, in UTC.
const BaselineLayout = "2006-01-02T15:04"

// addLasting adds a loss that is found again every night, and says how to accept it.
func (c *Changes) addLasting(text string, newest *Backup) {
	c.Incomplete = newest
	c.Losses = append(c.Losses, text+"; if that is intended, add --baseline "+newest.earliestTime().UTC().Format(BaselineLayout))
}

// earliestTime is the time of a run for the baseline. The start in its name counts too, because only that is known once it is no longer read.
func (b *Backup) earliestTime() time.Time {
	if !b.listedTime.IsZero() && b.listedTime.Before(b.Time) {
		return b.listedTime
	}
	return b.Time
}

func (f *Folder) isAfterBaseline(b *Backup) bool { return !b.earliestTime().Before(f.Baseline) }

// findChanges compares the newest point of each series with the earlier runs.
func (f *Folder) findChanges(ctx context.Context) {
	if f.Target.IsSet() {
		return
	}

	for _, s := range f.Series {
		f.compareContents(ctx, s)
		f.compareSizes(s)
	}

	if len(f.Running) == 0 {
		f.findMissingDumps()
		f.findMissingMembers()
	}
}

// compareContents reports a large loss against any earlier run, or else the smaller ones against the run before.
func (f *Folder) compareContents(ctx context.Context, s *Series) {
	if s.Point == nil || s.Point.Backup.catalog == nil {
		return
	}
	newest := s.Point.Backup
	earlier := lists.Where(s.Backups[slices.Index(s.Backups, newest)+1:], func(b *Backup) bool { return f.isAfterBaseline(b) && f.isComparable(newest, b) })
	if len(earlier) == 0 {
		return
	}

	// A copy or a retry is the run before only if there is no other.
	previous := cmp.Or(lists.First(earlier, func(b *Backup) bool { return !areConcurrent(b.Time, newest.Time) }), earlier[0])
	var recent, largest *difference
	for _, b := range earlier {
		// A broken run must not become the standard, so the older ones count too. One that was not read is listed only if that is promising.
		isPromising := b.catalog != nil || largest == nil && hasOtherDatabase(b, newest)
		if b != previous && (!isPromising || s.isOfLargerJob(b, newest)) || !f.loadCatalog(ctx, b) {
			continue
		}

		d := differenceOf(newest, b)
		if b == previous {
			recent = d
		}
		if d.isLarge() && (largest == nil || compareDifferences(d, largest) > 0) {
			largest = d
		}
	}

	c := &s.Changes
	if largest != nil {
		c.addLasting(cmp.Or(largest.describeDatabases(&c.Names), largest.describeTables(&c.Names)), newest)
	} else if recent != nil {
		c.addRecent(recent, newest)
	}
}

func (c *Changes) addRecent(d *difference, newest *Backup) {
	if text := d.describeDatabases(&c.Names); text != "" {
		c.Incomplete = newest
		c.Losses = append(c.Losses, text+". If that is intended, the next run passes")
	}
	if text := d.describeTables(&c.Names); text != "" {
		c.Warnings = append(c.Warnings, text)
	}
	if text := d.describeCleanups(&c.Names); text != "" {
		c.Notes = append(c.Notes, text)
	}
}

// isOfLargerJob reports whether an earlier run has another schedule, whose job still writes runs of that size next to the smaller ones.
// A weekly dump may have tables that the daily ones leave out.
func (s *Series) isOfLargerJob(earlier, newest *Backup) bool {
	if earlier.schedule == newest.schedule {
		return false
	}

	latest := lists.First(s.Backups, func(b *Backup) bool { return b.schedule == earlier.schedule })
	isInterleaved := slices.ContainsFunc(s.Backups, func(b *Backup) bool { return b.schedule == newest.schedule && b.Time.Before(latest.Time) })
	if latest.catalog != nil && earlier.catalog != nil {
		return isInterleaved && !differenceOf(latest, earlier).isLarge()
	}
	return isInterleaved && float64(latest.StoredSize) >= float64(earlier.StoredSize)*(1-notableShare)
}

// hasOtherDatabase reports whether an unread directory has a subdirectory that may be a database which the newest backup lacks.
func hasOtherDatabase(unread, newest *Backup) bool {
	if !unread.IsDir || unread.In == nil || unread.In.Archive != nil {
		return false
	}
	return slices.ContainsFunc(analyze.List(unread.In.FS(), unread.DataDir()), func(e fs.DirEntry) bool {
		return isDatabaseDirectory(e) && !slices.Contains(newest.catalog.databases, e.Name())
	})
}

// loadCatalog lists a physical backup or a copy unless its tables are known, and reports whether they are now.
func (f *Folder) loadCatalog(ctx context.Context, b *Backup) bool {
	switch {
	case b.catalog != nil:
	case b.Entry.Kind == pathlist.Archive:
		if e := f.onlyBackupIn(ctx, b); e != nil && e.Kind != pathlist.Dump {
			b.catalog = listEntry(ctx, e)
			f.loadProgress(ctx, b) // while the archive is open
		}
	default:
		b.catalog = listEntry(ctx, b.Entry)
	}
	return b.catalog != nil
}

// isComparable reports whether the tables of an earlier backup are known, or can be listed.
func (f *Folder) isComparable(newest, earlier *Backup) bool {
	// Copies with other names are of other members, which may lag behind.
	isCopy := newest.Kind == Copy || earlier.Entry.Kind == pathlist.DataDirectory
	if isCopy && jobOf(newest.Entry) != jobOf(earlier.Entry) {
		return false
	}

	// Each dump by hand has the tables that its occasion needed.
	if newest.Kind == Dump && newest.Series.IsExtra() {
		return false
	}

	switch {
	case earlier.Kind != Unread:
		return earlier.IsGood() && earlier.catalog != nil && !earlier.IsSchemaOnly()
	case earlier.Fault != nil:
		return false
	case earlier.Entry.Kind == pathlist.Archive: // unpacking it takes time, which only the nightly check spends
		return f.Latest && newest.HasDataFiles()
	}
	return earlier.Entry.Kind != pathlist.Dump && earlier.In.Archive == nil
}

// findMissingDumps finds the databases that a job dumped into files of their own in an earlier run, and not in its newest.
func (f *Folder) findMissingDumps() {
	for job, siblings := range groupBy(f.Series, func(s *Series) string { return f.jobOfDump(s.Backups[0]) }) {
		current := slices.MaxFunc(siblings, func(a, b *Series) int { return Compare(a.Backups[0], b.Backups[0]) }).Backups
		if job == "" || len(current) < 2 || f.jobOfDump(current[1]) != job || areConcurrent(current[0].Time, current[1].Time) {
			continue
		}

		interval := current[0].Time.Sub(current[1].Time)
		for _, s := range siblings {
			last := s.Backups[0]
			database := last.head.Database
			isRarer := len(s.Backups) > 1 && last.Time.Sub(s.Backups[1].Time) > interval*3/2
			mayBeByHand := database == "" && len(s.Backups) == 1 || s.IsExtra()
			// A dump that was written much later than the others may be another server's, whose turn has not come yet.
			isOfEarlierRun := slices.ContainsFunc(current[1:], func(run *Backup) bool {
				offset := last.Time.Sub(run.Time)
				return offset > -interval/2 && offset < min(minInterval, interval/2) && (run == current[1] || len(s.Backups) > 1)
			})
			isCovered := mayBeByHand || s.Successor != nil
			if !isOfEarlierRun || isRarer || isCovered || !f.isAfterBaseline(last) {
				continue
			}

			// Its series also fails --max-age, which no baseline ends.
			const remedy = "; if that is intended, move its dumps away or use --exclude"
			if database == "" {
				s.Changes.Losses = append(s.Changes.Losses, "the newest run lacks a dump that an earlier one has: "+last.Name+remedy)
				continue
			}
			s.Changes.Losses = append(s.Changes.Losses, fmt.Sprintf("the newest run has no dump of %s; the last one is %s", database, last.Name)+remedy)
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
