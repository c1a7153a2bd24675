package backups

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// The nightly check asks whether each database of each server has a recent, good backup. So a series needs none of its own
// if others have its databases. Those are checked in turn, and no series is covered by one that it covers.

// findExtras marks the series without a rhythm whose databases other series have. They are made by hand, and nothing renews them.
func (f *Folder) findExtras() {
	for _, s := range f.Series {
		s.rhythm = s.schedule().Rhythm()
	}

	for _, s := range f.Series {
		if !s.isJob() {
			s.extraOf = f.coverOf(s, s.mayBeExtraOf)
		}
	}
}

// mayBeExtraOf takes the newest good backup of another series.
func (s *Series) mayBeExtraOf(other *Backup) bool {
	own := s.Backups[0]

	// A job that overwrites its file, or that ran only once, has no rhythm either. It is named and timed like the job of the next server.
	if areNamedApart(own, other) && shareHours(own, other) && !own.isWithoutRows() {
		return false
	}
	if other.Series.isJob() || own.isWithoutRows() {
		return true
	}

	// Neither has a rhythm. A dump by hand must not hide a job that has stopped, nor may a mere part.
	mayBeFirstRun := own.label().isDated && shareHours(own, other)
	hasAll := len(other.lackedTables(own)) == 0 || len(other.tables()) > len(own.tables())
	return other.Time.After(own.Time) && hasAll && !mayBeFirstRun
}

// findReplacedJobs marks the jobs whose databases a later job of the same server has.
func (f *Folder) findReplacedJobs(ctx context.Context) {
	for _, s := range lists.Where(f.Series, func(s *Series) bool { return s.isJob() && s.Point != nil }) {
		own := s.Point.Backup
		s.Successor = f.coverOf(s, func(other *Backup) bool {
			// Servers that are all called localhost have the same contents, so this needs evidence.
			isLater := other.Time.After(own.Time) && len(other.lackedTables(own)) == 0
			return isLater && (s.isContinuedBy(other.Series) || other.Series.isJob() && f.areOfOneServer(ctx, s.Point, other.Series.Point))
		})

		s.hasFasterJob = nil != f.coverOf(s, func(other *Backup) bool {
			return other.Series.isJob() && other.Series.rhythm < s.rhythm
		})
	}
}

// isContinuedBy reports whether another series begins exactly where the next run was due, as after a job is renamed, or its older
// files are moved.
func (s *Series) isContinuedBy(later *Series) bool {
	first := later.Backups[len(later.Backups)-1]
	return areConcurrent(s.Backups[0].Time.Add(s.rhythm), first.Time)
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

// coverOf returns one of the series that together have all databases of another, or nil. accepts gets the newest good backup of each.
func (f *Folder) coverOf(s *Series, accepts func(*Backup) bool) *Series {
	own := s.Backups[0]
	if own.System() != "galera" {
		return nil
	}

	var covers []*Backup
	for _, other := range f.Series {
		b := lists.First(other.Backups, func(b *Backup) bool { return b.IsGood() && b.catalog != nil && !b.isWithoutRows() })
		if other == s || b == nil {
			continue
		}
		if b.sharesContentWith(own) && !b.isOfOtherServer(own) && accepts(b) {
			covers = append(covers, b)
		}
	}

	for _, database := range own.databases() {
		if !slices.ContainsFunc(covers, func(b *Backup) bool { return slices.Contains(b.databases(), database) }) {
			return nil
		}
	}
	if len(covers) == 0 {
		return nil
	}
	return slices.MaxFunc(covers, Compare).Series
}

// sharesContentWith reports whether a backup has a database of another. If that one names none, its tables have to do.
func (b *Backup) sharesContentWith(other *Backup) bool {
	if names := other.databases(); len(names) > 0 {
		own := b.databases()
		return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(own, name) })
	}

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
