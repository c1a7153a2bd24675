package backups

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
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

// A packedRun is an archive, and the backups in it.
type packedRun struct {
	archive *pathlist.Entry
	backups []*Backup
}

func (r *packedRun) has(s *Series) bool {
	return slices.ContainsFunc(r.backups, func(b *Backup) bool { return b.Series == s })
}

// findMissingMembers compares the newest archive of each job with the earlier ones that were read, and finds the dumps that it lacks.
func (f *Folder) findMissingMembers() {
	var newestFirst []*packedRun
	byArchive := map[*pathlist.Entry]*packedRun{}
	for _, b := range f.NewestFirst() {
		archive := f.archiveOf(b.Entry)
		if archive == nil {
			continue
		}
		if byArchive[archive] == nil {
			byArchive[archive] = &packedRun{archive: archive}
			newestFirst = append(newestFirst, byArchive[archive])
		}
		byArchive[archive].backups = append(byArchive[archive].backups, b)
	}

	for _, runs := range groupBy(newestFirst, func(r *packedRun) string { return archiveJob(r.archive) }) {
		for i, previous := range runs {
			// An archive that shares nothing with this one is another server's.
			later := lists.Where(runs[:i], func(r *packedRun) bool {
				return slices.ContainsFunc(previous.backups, func(b *Backup) bool { return r.has(b.Series) })
			})
			if len(later) > 0 {
				f.compareRuns(later[0], previous)
			}
		}
	}
}

func (f *Folder) compareRuns(newest, previous *packedRun) {
	for _, b := range previous.backups {
		s := b.Series
		isLastDump := b.Kind == Dump && b.IsGood() && s.Backups[0] == b
		if !isLastDump || newest.has(s) || !f.isAfterBaseline(b) || s.IsDropped {
			continue
		}
		s.Changes.addLasting(fmt.Sprintf("%s lacks a dump that an earlier run has: %s", f.nameOf(newest.archive), b.Name), newest.backups[len(newest.backups)-1])
		s.Changes.Names.Add(analyze.ClusterName, f.nameOf(newest.archive))
	}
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
