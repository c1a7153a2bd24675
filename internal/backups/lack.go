package backups

import (
	"context"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// A Lack is data that a good backup should have, and does not, as the other runs of its job show. It fails the check of the job.
type Lack struct {
	Text    prose.Text // a clause that starts with the name of the backup
	Earlier *Backup    // has the data; nil if none is known to

	advice    string
	databases []string
	tables    []sqldump.TableName // under their names in SQL; none if any may be concerned
	objects   []sqldump.Object
	facts     []accepted.Fact // together accept it
}

// Lack returns nil unless the backup lacks data. No command uses or recommends such a backup, except on the user's choice.
func (b *Backup) Lack() *Lack { return b.lackAmong(nil) }

// lackAmong is Lack for the tables that match, or for all with nil.
func (b *Backup) lackAmong(matches func(database, table string) bool) *Lack {
	if b.Series == nil || b.hollow != nil {
		return b.hollow
	}

	isNeeded := func(t sqldump.TableName) bool { return matches(t.Database, t.Table) }
	isDatabaseNeeded := func(o sqldump.Object) bool { return matches(o.Database, "") } // single tables come without objects
	return lists.First(b.Series.lacks[b], func(l *Lack) bool {
		return matches == nil || len(l.subjects()) == 0 || slices.ContainsFunc(l.tables, isNeeded) || slices.ContainsFunc(l.objects, isDatabaseNeeded)
	})
}

// wasComparedWith reports whether the verdict on a backup covers what it lacks of another.
func (b *Backup) wasComparedWith(other *Backup) bool {
	return b.Series == other.Series && Compare(other, b) < 0 && b.schedule == other.schedule && areComparable(b, other)
}

func areComparable(later, earlier *Backup) bool {
	// Copies with other names are of other members, which may lag behind.
	isCopy := later.Entry.Kind == pathlist.DataDirectory || earlier.Entry.Kind == pathlist.DataDirectory
	if isCopy && jobOf(later.Entry) != jobOf(earlier.Entry) {
		return false
	}

	// Each dump by hand has the tables that its occasion needed.
	return later.Kind != Dump || !later.Series.IsExtra()
}

// findLacks completes the verdicts on the backups of each series, once.
func (f *Folder) findLacks(ctx context.Context) {
	for _, s := range lists.Where(f.Series, func(s *Series) bool { return s.lacks == nil }) {
		s.lacks = map[*Backup][]*Lack{}
		runs := f.runsToCompare(ctx, s)

		var witnesses []int
		for i, b := range slices.Backward(runs) {
			if b.IsGood() {
				witnesses = f.compareWithWitnesses(ctx, runs, i, withOwnPredecessor(runs, i, witnesses))
			}
			witnesses = slices.Insert(witnesses, 0, i)
		}
		f.findLostCharacters(s, runs)
		if f.ForRestore { // verify finds these in the periods that it reads anyway
			f.findUndumpedTables(ctx, s, runs)
		}
	}
}

// withOwnPredecessor adds the previous run of the same schedule to the witnesses of a run. A weekly one that follows daily ones
// may be meant to have less than they, but not less than last week.
func withOwnPredecessor(runs []*Backup, at int, witnesses []int) []int {
	offset := slices.IndexFunc(runs[at+1:], func(b *Backup) bool { return b.schedule == runs[at].schedule })
	if offset <= 0 || !runs[at].Series.isOfLargerJob(runs[at+1], runs[at]) {
		return witnesses
	}
	return slices.Compact(slices.Sorted(slices.Values(append(witnesses, at+1+offset))))
}

// maxPast is the number of runs that make the history of a table.
const maxPast = 64

// compareWithWitnesses records what a run lacks of some earlier ones. It returns those that the next run has to be compared with too:
// a broken run must not become the standard. All are indexes of runs, the newest first.
func (f *Folder) compareWithWitnesses(ctx context.Context, runs []*Backup, at int, witnesses []int) (kept []int) {
	b, isNewest := runs[at], at == 0
	s := b.Series
	largest := -1 // shows a decline in small steps
	mostRows := b.countedRows()

	for _, i := range witnesses {
		earlier := runs[i]
		if !areComparable(b, earlier) || s.isOfLargerJob(earlier, b) {
			kept = append(kept, i)
			continue
		}

		c := comparison{later: b, earlier: earlier, between: runs[at+1 : i], past: runs[i:min(len(runs), i+maxPast)], facts: f.Accepted(b)}
		d := c.difference()
		if len(d.lacks(&analyze.Names{}))+len(d.presumed) > 0 || isNewest && len(d.dropped) > 0 { // only then are the logs worth reading
			c.logged = f.definitionsBetween(ctx, earlier, b)
			if len(d.presumed) > 0 {
				_, c.hasAllLogs = f.replayBetween(ctx, earlier, b, nil)
			}
			d = c.difference()
		}

		lacks := d.lacks(&s.Changes.Names)
		added := lists.Where(lacks, func(l *Lack) bool { return l.addsTo(s.lacks[b]) })
		switch rows := earlier.countedRows(); {
		case len(added) > 0:
			s.lacks[b] = append(s.lacks[b], added...)
			kept = append(kept, i)
		case len(lacks) == 0 && rows > mostRows && len(d.reduced) > 0:
			largest, mostRows = i, rows
		}
		if len(lacks) == 0 && isNewest && i == witnesses[0] {
			s.Changes.Notes = append(s.Changes.Notes, d.notes(&s.Changes.Names)...)
		}
		if len(lacks) == 0 && isNewest {
			s.Changes.Notes = append(s.Changes.Notes, d.zoneNotes(&s.Changes.Names)...)
		}
	}

	if largest >= 0 {
		kept = append(kept, largest)
	}
	return kept
}

// addsTo reports whether a lack concerns something that some others do not.
func (l *Lack) addsTo(others []*Lack) bool {
	isKnown := map[sqldump.Object]bool{}
	for _, o := range analyze.Gather(others, (*Lack).subjects) {
		isKnown[o] = true
	}
	return slices.ContainsFunc(l.subjects(), func(o sqldump.Object) bool { return !isKnown[o] })
}

func (l *Lack) subjects() []sqldump.Object {
	databases := lists.Map(l.databases, func(name string) sqldump.TableName { return sqldump.TableName{Database: name} })
	return append(lists.Map(append(databases, l.tables...), func(name sqldump.TableName) sqldump.Object { return sqldump.Object{TableName: name} }), l.objects...)
}

// isOfLargerJob reports whether an earlier run has another schedule, whose job still writes runs of that size next to the smaller ones.
// A weekly dump may have tables that the daily ones leave out.
func (s *Series) isOfLargerJob(earlier, later *Backup) bool {
	if earlier.schedule == later.schedule {
		return false
	}

	latest := lists.First(s.Backups, func(b *Backup) bool { return b.schedule == earlier.schedule })
	isInterleaved := slices.ContainsFunc(s.Backups, func(b *Backup) bool { return b.schedule == later.schedule && latest.since(b) > 0 })
	if latest.catalog != nil && earlier.catalog != nil {
		return isInterleaved && len(comparison{later: latest, earlier: earlier}.difference().lacks(&analyze.Names{})) == 0
	}
	return isInterleaved && float64(latest.StoredSize) >= float64(earlier.StoredSize)*(1-largeShare)
}

// findLostCharacters finds the dumps in too small a character set. A baseline accepts them until a run has all characters again.
func (f *Folder) findLostCharacters(s *Series, newestFirst []*Backup) {
	isAccepted := !f.Baseline.IsZero()
	fact := accepted.Fact{Verb: accepted.Charset, Name: s.Name}
	for _, b := range slices.Backward(newestFirst) {
		switch {
		case b.Summary == nil:
		case b.Summary.LossyCharset == "":
			isAccepted = false
		case !isAccepted && !f.Accepted(b).Has(fact):
			text := b.Name + " may have lost characters: its character set " + b.Summary.LossyCharset + " is smaller than that of its tables, and rows have question marks"
			s.lacks[b] = append(s.lacks[b], &Lack{Text: text, advice: "; dump with --default-character-set=utf8mb4", facts: []accepted.Fact{fact}})
		}
	}
}

// runsToCompare returns the backups since the baseline whose tables are known, the newest first. Of the physical ones that were only
// listed, it opens the latest, the oldest, and those that show another database.
func (f *Folder) runsToCompare(ctx context.Context, s *Series) (runs []*Backup) {
	all := lists.Where(s.Backups, f.isAfterBaseline)
	listed := lists.Where(all, func(b *Backup) bool { return b.Kind == Unread && b.Fault == nil && b.Entry.Kind != pathlist.Dump })

	for _, b := range all {
		at := slices.Index(listed, b)
		if at < 0 {
			if b.IsGood() && b.catalog != nil && !b.IsHalf() {
				runs = append(runs, b)
			}
			continue
		}

		if len(runs) == 0 || !runs[0].HasDataFiles() {
			continue
		}
		isPromising := at == 0 || at == len(listed)-1 || hasOtherDatabase(b, runs[len(runs)-1])
		if isPromising && f.loadCatalog(ctx, b) {
			runs = append(runs, b)
		}
	}
	return runs
}

// hasOtherDatabase reports whether an unread directory has a subdirectory that may be a database which a later backup lacks.
func hasOtherDatabase(unread, later *Backup) bool {
	if !unread.IsDir || unread.In == nil || unread.In.Archive != nil {
		return false
	}
	return slices.ContainsFunc(analyze.List(unread.In.FS(), unread.DataDir()), func(e fs.DirEntry) bool {
		return isDatabaseDirectory(e) && !slices.Contains(later.catalog.databases, e.Name())
	})
}

// loadCatalog lists a physical backup or a copy that was not read, and reports whether its tables are known now.
func (f *Folder) loadCatalog(ctx context.Context, b *Backup) bool {
	switch {
	case b.catalog != nil:
	case b.Entry.Kind != pathlist.Archive:
		if b.In.Archive == nil {
			b.catalog = listEntry(ctx, b.Entry)
		}
	case f.Latest || f.ForRestore && f.affords(b.StoredSize): // unpacking a large one takes time, which only the nightly check spends
		if e := f.onlyBackupIn(ctx, b); e != nil && e.Kind != pathlist.Dump {
			b.catalog = listEntry(ctx, e)
			f.loadProgress(ctx, b) // while the archive is open
		}
	}
	return b.catalog != nil
}
