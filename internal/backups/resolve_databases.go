package backups

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Part is one database of a server whose job writes a dump for each, with its source.
type Part struct {
	Database string
	Resolution
	IsDropped bool // by the replay
}

// ResolveEachDatabase is Resolve for each database by itself. It returns nil unless the sources are dumps of one server, without its accounts.
// A database that the logs create is a part too. If the user has named a backup, only its databases count.
func (f *Folder) ResolveEachDatabase(ctx context.Context, need Need) []Part {
	databases := f.dumpedDatabases()
	if named := lists.First(f.Backups, f.isChosen); named != nil {
		databases = named.databases()
	}

	var parts []Part
	for _, database := range databases {
		if r := f.Resolve(ctx, need.within(database)); r.Point != nil || r.Refusal != nil {
			parts = append(parts, Part{Database: database, Resolution: r})
		} else if lacking := f.newestDumpOf(database); lacking != nil {
			reason := "no usable dump has the database " + database + " at that point; lastwrite verify says why"
			parts = append(parts, Part{Database: database, Resolution: Resolution{Point: &Point{Backup: lacking}, Refusal: &Refusal{Reason: reason}}})
		}
	}

	sources := lists.Distinct(parts, func(p Part) *Backup { return p.Point.Backup })
	isOfJob := func(b *Backup) bool {
		return b.Kind == Dump && !b.IsOfWholeServer() && f.areOfOneJob(ctx, b, sources[0])
	}
	if len(lists.Where(sources, isOfJob)) < len(sources) {
		return nil
	}
	return followDatabases(ctx, parts)
}

// within limits a need to one database.
func (n Need) within(database string) Need {
	limited := n
	limited.Tables = func(d, table string) bool { return d == database && (n.Tables == nil || n.Tables(d, table)) }
	limited.Accepts = func(b *Backup) bool { return slices.Contains(b.databases(), database) && n.Accepts(b) }
	return limited
}

// dumpedDatabases returns those that any dump names, even a failed one: a database must not be left out in silence.
func (f *Folder) dumpedDatabases() (names []string) {
	for _, b := range lists.Where(f.Backups, func(b *Backup) bool { return b.Kind == Dump }) {
		names = append(names, b.databases()...)
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

func (f *Folder) newestDumpOf(database string) *Backup {
	return lists.First(f.NewestFirst(), func(b *Backup) bool { return b.Kind == Dump && slices.Contains(b.databases(), database) })
}

// areOfOneJob reports whether two dumps have their positions in the same logs, or else paths that differ only by their databases.
func (f *Folder) areOfOneJob(ctx context.Context, a, b *Backup) bool {
	if a.isOfOtherServer(b) || kinshipByUUID(a, b) == differentServers {
		return false
	}

	f.Place(ctx, a)
	f.Place(ctx, b)
	logsOfA, _ := f.locate(ctx, f.logAtPosition(ctx, a))
	logsOfB, _ := f.locate(ctx, f.logAtPosition(ctx, b))
	areProven := !a.placement.isUnproven && !b.placement.isUnproven
	if logsOfA != nil && logsOfB != nil && (logsOfA != logsOfB || areProven) {
		return logsOfA == logsOfB
	}

	if rootOfA, rootOfB := a.panelRoot(), b.panelRoot(); rootOfA != "" && rootOfB != "" {
		return slices.Equal(jobWords(rootOfA), jobWords(rootOfB))
	}

	var ofDatabases []string
	for _, name := range slices.Concat(a.databases(), b.databases()) {
		ofDatabases = append(ofDatabases, jobWords(name)...)
	}
	otherWords := func(dump *Backup) []string {
		return lists.Where(dump.lastingWords(), func(word string) bool { return !slices.Contains(ofDatabases, word) })
	}
	return slices.Equal(otherWords(a), otherWords(b))
}

// lastingWords returns the words in the path of a backup without its slot in a rotation, which differs from run to run.
func (b *Backup) lastingWords() []string {
	words := jobWords(placeOf(b.Entry))
	if b.Series == nil || len(b.Series.Backups) < workingWeek-1 {
		return words
	}

	return lists.Where(words, func(word string) bool {
		having := lists.Where(b.Series.Backups[:workingWeek-1], func(run *Backup) bool { return slices.Contains(jobWords(placeOf(run.Entry)), word) })
		return len(having) > 1
	})
}

// FailedDatabases returns the databases that the job of a dump writes to other files, none of which is good.
func (f *Folder) FailedDatabases(ctx context.Context, b *Backup) []string {
	if b.IsOfWholeServer() {
		return nil
	}

	return lists.Where(f.dumpedDatabases(), func(name string) bool {
		mayBeGood := func(other *Backup) bool {
			return slices.Contains(other.databases(), name) && (other.Verdict == nil || other.IsGood())
		}
		isOwn := slices.Contains(b.databases(), name)
		return !isOwn && !slices.ContainsFunc(f.Backups, mayBeGood) && f.areOfOneJob(ctx, b, f.newestDumpOf(name))
	})
}

// UnreadBeside returns the failed backups that show no database, and may be the only ones of some that the sources lack.
// Those from before the night of the oldest source do not count.
func (f *Folder) UnreadBeside(sources []*Backup) []*Backup {
	oldest := slices.MinFunc(sources, Compare)
	return lists.Where(slices.Concat(f.NewestFirst(), f.Absent), func(b *Backup) bool {
		hasFailed := b.Fault != nil || b.Verdict != nil && !b.IsGood()
		if !hasFailed || len(b.databases()) > 0 || b.isListOfGrants() {
			return false
		}

		hasOtherRun := b.Series != nil && slices.ContainsFunc(b.Series.Backups, (*Backup).IsGood)
		return !hasOtherRun && (b.Time.IsZero() || oldest.since(b) < oneNight)
	})
}

// followDatabases applies the logged creations and drops. A new database needs no dump, so it takes any whose replay creates it.
func followDatabases(ctx context.Context, dumped []Part) (parts []Part) {
	var created []Part
	for _, p := range dumped {
		atPoint, isKnown := p.Point.Databases(ctx)
		p.IsDropped = p.Refusal == nil && isKnown && !slices.Contains(atPoint, p.Database)
		parts = append(parts, p)

		for _, name := range atPoint {
			isPart := slices.ContainsFunc(slices.Concat(dumped, created), func(other Part) bool { return other.Database == name })
			if !isPart && p.Refusal == nil {
				created = append(created, Part{Database: name, Resolution: Resolution{Point: p.Point}})
			}
		}
	}
	return append(parts, created...)
}

// MayHaveDumpsOfEachDatabase reports whether a folder that was not walked yet has dumps or archives, and nothing that looks like
// a backup of a whole server. It opens the newest archive, so that a job which packs such backups is not verified twice.
func (f *Folder) MayHaveDumpsOfEachDatabase(ctx context.Context) bool {
	isWhole := func(it *item) bool {
		return it.head.IsOfAll || it.Kind == pathlist.ToolBackup || it.Kind == pathlist.DataDirectory || it.Signature == source.StreamContent
	}
	if slices.ContainsFunc(f.queue, isWhole) {
		return false
	}

	if archives := lists.Where(f.queue, func(it *item) bool { return it.Kind == pathlist.Archive }); len(archives) > 0 {
		f.open(ctx, archives[len(archives)-1])
		return len(f.Members) == 0 && !slices.ContainsFunc(f.queue, isWhole)
	}
	return slices.ContainsFunc(f.queue, func(it *item) bool { return it.head.Database != "" })
}
