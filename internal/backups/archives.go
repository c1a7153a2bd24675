package backups

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// archiveOf returns the archive of the run that wrote an entry, nil if it is in none. That is the outermost one that has
// siblings of other dates, because an archive may hold a whole folder, and a run may pack each database by itself.
func (f *Folder) archiveOf(e *pathlist.Entry) (run *pathlist.Entry) {
	for ; e.In != nil && e.In.Archive != nil; e = e.In.Archive {
		if run == nil || f.runs[withoutRun(cleanPath(e.In.Archive))].isRepeated {
			run = e.In.Archive
		}
	}
	return run
}

// archiveOfRun is archiveOf for a dump whose job packs several into one archive, and nil for any other backup.
func (f *Folder) archiveOfRun(b *Backup) *pathlist.Entry {
	archive := f.archiveOf(b.Entry)
	if archive == nil || b.Kind != Dump || archive == b.In.Archive && b.runPath != b.Place {
		return nil
	}
	if archive.IsArgument() && !f.isOneOfRuns(archive.Path) { // it holds a whole folder
		return nil
	}
	return archive
}

// archiveJob returns a key that the archives of one job share. It keeps the schedule, because a weekly run may hold more.
func archiveJob(archive *pathlist.Entry) string {
	return strings.Join(pathWords(archive.Place), " ")
}

// memberName returns the words in the name of a dump in an archive, "" for any other entry.
func memberName(e *pathlist.Entry) string {
	if e.Kind != pathlist.Dump || e.In.Archive == nil {
		return ""
	}
	return strings.Join(pathWords(path.Base(e.Member)), " ")
}

// chooseRunPaths decides which path identifies the job of each backup. The only dump of an archive goes by the archive's
// name, as its own may be random. It goes by both if another run has several, or if only that name shows its database.
func (f *Folder) chooseRunPaths() {
	for _, b := range f.Backups {
		b.runPath = placeOf(b.Entry)
	}

	packed := lists.Where(f.Backups, func(b *Backup) bool { return b.Kind == Dump && b.In.Archive != nil })
	for _, dumps := range groupBy(packed, func(b *Backup) string { return archiveJob(b.In.Archive) }) {
		hasSeveral := slices.ContainsFunc(dumps, func(b *Backup) bool { return !b.IsAlone() })
		byName := groupBy(dumps, func(b *Backup) string { return memberName(b.Entry) })
		for _, b := range dumps {
			if hasSeveral || b.content() == "" && len(byName[memberName(b.Entry)]) > 1 {
				b.runPath = b.Place
				b.job = jobAt(b.runPath, b.Entry)
			}
		}
	}
}

// isPartOfApplication reports whether an .sql file without a header lies deep among the other files of a run whose backups
// are elsewhere. It is then no failed dump, but a script of a site that has no known root.
func (f *Folder) isPartOfApplication(b *Backup) bool {
	run := f.archiveOf(b.Entry)
	if run == nil || b.head.Program != "" || path.Ext(b.Member) != ".sql" || pathlist.HasBackupWord(b.Member) {
		return false
	}
	// Jobs put their dumps at the top of an archive, or into a directory for each database.
	if depth := strings.Count(b.Member, "/"); depth == 0 || depth == 1 && b.In.Archive == run {
		return false
	}

	branchOf := func(b *Backup) string {
		top, _, _ := strings.Cut(b.Member, "/")
		return withoutRun(path.Join(cleanPath(b.In.Archive), top))
	}
	sound := lists.Where(f.Backups, func(other *Backup) bool { return !other.hasFailed() && other.Kind != Unread && other.In.Archive != nil })
	return slices.ContainsFunc(sound, func(other *Backup) bool { return f.archiveOf(other.Entry) == run }) &&
		!slices.ContainsFunc(sound, func(other *Backup) bool { return branchOf(other) == branchOf(b) })
}

// onlyBackupIn opens an archive that was only listed. It returns its only physical backup or copy, or else a dump, or nil.
func (f *Folder) onlyBackupIn(ctx context.Context, archive *Backup) *pathlist.Entry {
	if archive.unpacked == nil {
		f.Release(nil, archive.In)
		archive.unpacked = append([]*pathlist.Entry{}, lists.Where(f.List.Expand(ctx, archive.Entry), func(e *pathlist.Entry) bool {
			return e.Kind == pathlist.ToolBackup || e.Kind == pathlist.DataDirectory || e.Kind == pathlist.Dump
		})...)
	}

	switch found := lists.Where(archive.unpacked, func(e *pathlist.Entry) bool { return e.Kind != pathlist.Dump }); {
	case len(found) == 1:
		return found[0]
	case len(found) == 0 && len(archive.unpacked) > 0:
		return archive.unpacked[0]
	}
	return nil
}
