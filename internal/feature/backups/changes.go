package backups

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
)

// Changes are what the newest run of a series lacks of the one before. They end with the next run, so an intended change alarms once.
type Changes struct {
	Losses   []string // of a database, of a dump, or of half the size of an encrypted file
	Warnings []string
	Names    analyze.Names // of the databases and tables in these texts
}

const (
	// minComparedRows is the size from which the loss of half the rows of a table is a warning. Smaller ones are often queues and sessions.
	minComparedRows = 100
	maxListed       = 5
)

// findChanges compares the newest point of each series with the run before it.
func (f *Folder) findChanges(ctx context.Context) {
	if f.Target.IsSet() {
		return
	}
	for _, s := range f.Series {
		if previous := f.previous(ctx, s); previous != nil {
			s.Changes.compare(s.Point.Backup, previous)
		}
		if text := s.shrinkage(); text != "" && s.Sealed() != nil { // nothing else can be seen of it
			s.Changes.Losses = append(s.Changes.Losses, text)
		} else if text != "" {
			s.Changes.Warnings = append(s.Changes.Warnings, text)
		}
	}
	if len(f.Running) == 0 {
		f.findMissingDumps()
		f.findMissingMembers()
	}
}

// previous returns the good backup before the newest point, nil if its tables are not known. A copy or a retry counts only if there is no other.
func (f *Folder) previous(ctx context.Context, s *Series) *Backup {
	if s.Point == nil || s.Point.Backup.catalog == nil {
		return nil
	}
	newest := s.Point.Backup
	earlier := lists.Where(s.Backups[slices.Index(s.Backups, newest)+1:], func(b *Backup) bool { return f.isComparable(newest, b) })
	if len(earlier) == 0 {
		return nil
	}

	b := cmp.Or(lists.First(earlier, func(b *Backup) bool { return !areConcurrent(b.Time, newest.Time) }), earlier[0])
	switch {
	case b.catalog != nil:
	case b.Entry.Kind == inventory.Archive:
		b.catalog = f.listArchive(ctx, b.Entry)
	default:
		b.catalog = listEntry(ctx, b.Entry)
	}
	if b.catalog == nil {
		return nil
	}
	return b
}

// isComparable reports whether the tables of an earlier backup are known, or can be listed.
func (f *Folder) isComparable(newest, earlier *Backup) bool {
	// Copies with other names are of other members, which may lag behind.
	isCopy := newest.Kind == Copy || earlier.Entry.Kind == inventory.DataDirectory
	if isCopy && jobOf(newest.Entry) != jobOf(earlier.Entry) {
		return false
	}

	switch {
	case earlier.Kind != Unread:
		return earlier.IsGood() && earlier.catalog != nil && !earlier.IsSchemaOnly()
	case earlier.Fault != nil:
		return false
	case earlier.Entry.Kind == inventory.Archive: // unpacking it takes time, which only the nightly check spends
		return f.Latest && newest.HasDataFiles()
	}
	return earlier.Entry.Kind != inventory.Dump && earlier.In.Archive == nil
}

func (c *Changes) compare(newest, previous *Backup) {
	now := newest.catalog
	before := previous.catalog
	statesDatabases := len(now.databases) > 0 || newest.head.IsOfAll || newest.HasDataFiles()
	lost := lists.Where(before.databases, func(name string) bool {
		return statesDatabases && !slices.Contains(now.databases, name) && (name == "mysql" || isApplicationDatabase(name))
	})
	if len(lost) > 0 {
		c.Losses = append(c.Losses, fmt.Sprintf("%s lacks the %s %s, which %s has; check the job's privileges. If that is intended, the next run passes",
			newest.Name, prose.Either(len(lost) == 1, "database", "databases"), prose.JoinFirst(lost, maxListed), previous.Name))
	}
	for _, name := range lost {
		c.Names.Add(analyze.DatabaseName, name)
	}
	var missing, smaller []string
	for _, table := range sortedTables(before.rows) {
		rows, isThere := now.rows[table]
		name := prose.If(table.Database != "", "%s.", table.Database) + table.Table
		switch _, isInDatabase := slices.BinarySearch(now.databases, table.Database); {
		case !isInDatabase && len(now.databases)+len(before.databases) > 0:
			continue
		case !isThere:
			missing = append(missing, name)
		case before.rows[table] >= minComparedRows && 2*rows < before.rows[table] && !newest.IsPhysical():
			smaller = append(smaller, fmt.Sprintf("%s (%s instead of %s)", name, prose.Number(rows), prose.Number(before.rows[table])))
		default:
			continue
		}
		c.Names.Add(analyze.DatabaseName, table.Database)
		c.Names.Add(analyze.TableName, table.Table)
	}
	if len(missing) > 0 {
		c.Warnings = append(c.Warnings, fmt.Sprintf("%s lacks the %s %s, which %s has",
			newest.Name, prose.Either(len(missing) == 1, "table", "tables"), prose.JoinFirst(missing, maxListed), previous.Name))
	}
	if len(smaller) > 0 {
		c.Warnings = append(c.Warnings, fmt.Sprintf("%s has less than half the rows of %s in %s", newest.Name, previous.Name, prose.JoinFirst(smaller, maxListed)))
	}
}

// findMissingDumps finds the databases that a job dumped into files of their own in its previous run, and not in its newest.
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
			mayBeByHand := database == "" && len(s.Backups) == 1
			// A dump that was written much later than the others may be another server's, whose turn has not come yet.
			offset := last.Time.Sub(current[1].Time)
			isOfPreviousRun := offset > -interval/2 && offset < min(minInterval, interval/2)
			if !isOfPreviousRun || isRarer || mayBeByHand {
				continue
			}

			if database == "" {
				s.Changes.Losses = append(s.Changes.Losses, "the newest run lacks a dump that the run before it has: "+last.Name)
				continue
			}
			s.Changes.Losses = append(s.Changes.Losses, fmt.Sprintf("the newest run has no dump of %s; the last one is %s", database, last.Name))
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
		return b.head.Host + " " + strings.Join(wordsWithout(outerPath(b.Entry), b.head.Database), " ")
	case b.head.Program != "" && !b.head.IsOfAll:
		return "\x00" + withoutRun(path.Dir(outerPath(b.Entry)))
	}
	return ""
}
