package backups

import (
	"context"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/backups/schedule"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

const day = schedule.Day

// The nightly check asks whether each database of each server has a recent, good backup. So a series needs none of its own
// if others have its databases. Those are checked in turn, and no series is covered by one that it covers.

// findExtras marks the series without a rhythm whose databases other series have. They are made by hand, and nothing renews them.
func (f *Folder) findExtras() {
	for _, s := range f.Series {
		s.rhythm = schedule.New(lists.Map(s.Backups, func(b *Backup) time.Time { return b.Time.Estimate() })).Interval()
	}

	index := f.indexCovers()
	for _, s := range f.Series {
		if !s.isJob() {
			s.extraOf = index.coverOf(s, s.mayBeExtraOf)
		}
	}
}

// mayBeExtraOf takes the newest good backup of another series.
func (s *Series) mayBeExtraOf(other *Backup) bool {
	own := s.Backups[0]

	// A job that overwrites its file, or that ran only once, has no rhythm either. It is named and timed like the job of the next server.
	if areNamedApart(own, other) && shareHours(own, other) && !own.isPartial() {
		return false
	}
	if other.Series.isJob() || own.isPartial() {
		return true
	}

	// Neither has a rhythm. A dump by hand must not hide a job that has stopped, nor may a mere part.
	mayBeFirstRun := own.label().isDated && shareHours(own, other)
	hasAll := len(other.lackedTables(own)) == 0 || len(other.tables()) > len(own.tables())
	return other.since(own) > 0 && hasAll && !mayBeFirstRun
}

// findReplacedJobs marks the jobs whose databases a later job of the same server has.
func (f *Folder) findReplacedJobs(ctx context.Context) {
	index := f.indexCovers()
	for _, s := range lists.Where(f.Series, func(s *Series) bool { return s.isJob() && s.Point != nil }) {
		own := s.Point.Backup
		s.Successor = index.coverOf(s, func(other *Backup) bool {
			isLater := other.since(own) > 0 && other.hasItsShareOf(own)
			return isLater && (s.isContinuedBy(other.Series) || f.isReplacedBy(ctx, s, other))
		})

		isFaster := func(other *Backup) bool { return other.Series.isJob() && other.Series.rhythm < s.rhythm }
		s.hasFasterJob = index.coverOf(s, isFaster) != nil
	}
}

// hasItsShareOf reports whether a backup has all tables of another one in its own databases. Other jobs may have the rest.
func (b *Backup) hasItsShareOf(other *Backup) bool {
	own, others := b.databases(), other.databases()
	return !slices.ContainsFunc(b.lackedTables(other), func(table sqldump.TableName) bool {
		return slices.Contains(own, table.Database) || !slices.Contains(others, table.Database) && !sqldump.IsSystemDatabase(table.Database)
	})
}

// isReplacedBy takes the newest good backup of another series. Of two jobs that ran side by side, neither excuses the other.
func (f *Folder) isReplacedBy(ctx context.Context, s *Series, other *Backup) bool {
	const mostRunsByHand = 3
	own, job := s.Point.Backup, other.Series
	if !job.isJob() || job.rhythm > s.rhythm {
		return false
	}

	// Servers that are all called localhost have the same databases, so each case needs evidence.
	hasItsRows := kinshipByRows(own, other) == sameServer && !other.contradicts(own)
	if first := job.Backups[len(job.Backups)-1]; first.since(own) > -minInterval { // it began when the other ended
		isSplit := own.head.Database != other.head.Database && !areNamedApart(own, other) // into one dump for each database
		return hasItsRows && (isSplit || !areTwins(own, other)) || f.areOfOneServer(ctx, s.Point, job.Point)
	}

	isBrief := s.rhythm <= day && len(s.Backups) <= mostRunsByHand && len(job.Backups) > len(s.Backups)
	return isBrief && hasItsRows && hoursApart(own, other) >= minInterval
}

// isContinuedBy reports whether another series begins exactly where the next run was due, as after a job is renamed, or its older
// files are moved.
func (s *Series) isContinuedBy(later *Series) bool {
	first := later.Backups[len(later.Backups)-1]
	return (first.since(s.Backups[0]) - s.rhythm).Abs() < minInterval
}

// areOfOneServer reports whether UUIDs or logs prove that. b may be nil.
func (f *Folder) areOfOneServer(ctx context.Context, a, b *Point) bool {
	if b == nil {
		return false
	}
	if kinshipByUUID(a.Backup, b.Backup) == sameServer {
		return true
	}

	isProven := func(p *Point) bool { return p.Backup.placement.start != nil && !p.Backup.placement.isUnproven }
	if !isProven(a) || !isProven(b) || kinshipByRows(a.Backup, b.Backup) == differentServers {
		return false
	}
	ofA, _ := f.locate(ctx, f.logAtPosition(ctx, a.Backup))
	ofB, _ := f.locate(ctx, f.logAtPosition(ctx, b.Backup))
	return ofA != nil && ofA == ofB
}

// A coverIndex has the newest good backup with rows of each series, under each of its databases. All are also under "".
type coverIndex map[string][]*Backup

func (f *Folder) indexCovers() coverIndex {
	index := coverIndex{}
	for _, s := range f.Series {
		if b := lists.First(s.Backups, func(b *Backup) bool { return b.IsGood() && b.catalog != nil && !b.isPartial() }); b != nil {
			for _, database := range append(b.databases(), "") {
				index[database] = append(index[database], b)
			}
		}
	}
	return index
}

// coverOf returns one of the series that together have all databases of another, or nil. accepts gets the newest good backup of each.
func (index coverIndex) coverOf(s *Series, accepts func(*Backup) bool) (cover *Series) {
	own := s.Backups[0]
	if own.System() != "galera" {
		return nil
	}

	databases := own.databases()
	if len(databases) == 0 {
		databases = []string{""}
	}

	for _, database := range databases {
		b := lists.First(index[database], func(b *Backup) bool {
			hasContent := database != "" || b.hasTablesOf(own)
			return b.Series != s && hasContent && !b.isOfOtherServer(own) && accepts(b)
		})
		if b == nil {
			return nil
		}
		cover = b.Series
	}
	return cover
}

// hasTablesOf takes a dump that names no database of an application.
func (b *Backup) hasTablesOf(other *Backup) bool {
	if other.catalog == nil {
		return false
	}
	if len(other.tables()) == 0 { // it has only the accounts
		return b.IsOfWholeServer() && !other.head.IsOfAll
	}

	for name := range other.tables() {
		if !b.HasTable(func(_, table string) bool { return table == name.Table }) {
			return false
		}
	}
	return true
}

// IsExtra reports whether a series consists of backups by hand whose databases other series have.
func (s *Series) IsExtra() bool { return s.extraOf != nil }

// isJob reports whether the backups of a series are made regularly.
func (s *Series) isJob() bool { return s.rhythm > 0 }

// findDroppedDatabases marks the series of a single database that the logs drop after its last dump.
func (f *Folder) findDroppedDatabases(ctx context.Context) {
	if len(f.Backups) == 0 {
		return
	}

	newest := f.NewestFirst()[0]
	for _, s := range f.Series {
		last := s.Backups[0]
		if database := last.head.Database; database != "" && last.IsGood() && !areConcurrent(last.Time, newest.Time) {
			s.IsDropped = f.definitionsAfter(ctx, last).Removes(database, "")
		}
	}
}
