package backups

import (
	"cmp"
	"context"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// A census knows which paths hold something, and what the names of those paths look like.
type census struct {
	entries        map[string]*pathlist.Entry // only if there is a link
	occupied       map[string]bool
	backupPatterns map[string]bool
	memberPatterns map[string]bool
	backupStems    map[string]bool
	hasBareDumps   map[string]bool // the directories whose dumps have no suffix
}

func cleanPath(e *pathlist.Entry) string { return path.Clean(filepath.ToSlash(e.Path)) }

// occupy records an entry and its parents. patterns may be nil.
func (c *census) occupy(e *pathlist.Entry, patterns map[string]bool) {
	for name := cleanPath(e); !c.occupied[name]; name = path.Dir(name) {
		c.occupied[name] = true
		if patterns != nil {
			patterns[pattern(name)] = true
		}
	}
}

func (f *Folder) takeCensus() *census {
	c := &census{
		occupied: map[string]bool{}, backupPatterns: map[string]bool{}, memberPatterns: map[string]bool{},
		backupStems: map[string]bool{}, hasBareDumps: map[string]bool{},
	}
	for _, b := range f.Backups {
		c.occupy(b.Entry, c.backupPatterns)
		c.backupStems[pathlist.Stem(cleanPath(b.Entry))] = true
		if b.Entry.Kind == pathlist.Dump && !b.IsDir && path.Ext(b.Member) == "" {
			c.hasBareDumps[path.Dir(cleanPath(b.Entry))] = true
		}
	}
	for _, m := range f.Members {
		c.occupy(m, c.memberPatterns)
	}
	for _, l := range f.Logs {
		c.occupy(l.Entry, nil)
	}
	for _, e := range f.archive.Unwritten {
		c.occupy(e, nil)
	}
	for _, e := range f.List.Entries {
		if e.Kind == pathlist.BundleFile || e.Kind == pathlist.DataDirectory || e.Kind == pathlist.ToolBackup || e.Kind == pathlist.Dump {
			c.occupy(e, nil)
		}
	}

	if slices.ContainsFunc(f.List.Entries, func(e *pathlist.Entry) bool { return e.LinksTo != "" }) {
		c.entries = map[string]*pathlist.Entry{}
		for _, e := range f.List.Entries {
			c.entries[cleanPath(e)] = e
		}
	}
	return c
}

// occupyAboveFailures records the directories around an entry that shows which job has failed, or that cannot be read.
// They are then no failure of their own.
func (c *census) occupyAboveFailures(entries []*pathlist.Entry) {
	for _, e := range entries {
		name := cleanPath(e)
		isLooseFile := !e.IsDir && e.LinksTo == "" && e.In != nil && e.In.Archive == nil
		isFailedFile := isLooseFile && !isUnremarkable(e) && c.backupPatterns[pattern(pathlist.Decrypted(name))]
		if !isFailedFile && !c.isForeignBackup(e) || e.IsArgument() {
			continue
		}

		// An entry that is named like an unread backup, and holds nothing, is a failed run of its job.
		isOfJob := e.IsForeign && !e.IsRepository
		if isOfJob {
			c.backupPatterns[pattern(name)] = true
		}
		for dir := path.Dir(name); !c.occupied[dir]; dir = path.Dir(dir) {
			c.occupied[dir] = true
			if isOfJob {
				c.backupPatterns[pattern(dir)] = true
			}
		}
	}
}

// Account decides, after Walk, about each entry that holds nothing: it is a failed backup if it is named like one,
// absent if it is named like a member or cannot be unpacked, and otherwise ignored.
func (f *Folder) Account(ctx context.Context) {
	f.adoptDamagedLogs(ctx)
	c := f.takeCensus()
	c.occupyAboveFailures(f.List.Entries)
	isSettled := map[string]bool{}
	isIgnored := map[string]bool{}
	for _, e := range f.excluded {
		c.occupy(e, nil)
		isIgnored[cleanPath(e)] = true
		if !isIgnored[path.Dir(cleanPath(e))] {
			f.Ignored = append(f.Ignored, e)
		}
	}
	for _, e := range f.List.Entries { // a directory or archive precedes its content
		name := cleanPath(e)
		if isSettled[path.Dir(name)] || isSettled[name] || c.occupied[name] {
			isSettled[name] = !c.occupied[name]
			continue
		}
		switch {
		case HoldsFacts(e):
		case isIgnored[path.Dir(name)] && isUnremarkable(e): // most files, so they cost no more than this
			isIgnored[name] = true
		case c.isMeantAsBackup(e), f.isSealedBackup(e) && !c.isCompanion(e):
			isSettled[name] = true
			f.add(f.failedBackup(e))
		case c.isMeantAsMember(e), isUnreadArchive(e) && !c.isCompanion(e):
			isSettled[name] = true
			absent := f.failedBackup(e)
			absent.Name = f.nameOf(e)
			f.Absent = append(f.Absent, absent)
		case e.IsDir && e.Member == "." && !c.isCompanion(e): // its files are listed instead
		default:
			if !isIgnored[path.Dir(name)] || e.Defect != nil && e.LinksTo == "" {
				f.Ignored = append(f.Ignored, e)
			}
			isIgnored[name] = true
		}
	}
	f.removeLeftovers()
	f.removeReplacedArchives()

	daemonFolders := f.daemonFolders()
	f.Ignored = slices.DeleteFunc(f.Ignored, func(e *pathlist.Entry) bool {
		isOfDaemon := e.IsDir && daemonFolders[path.Dir(cleanPath(e))]
		return len(f.Backups) > 0 && e.Defect == nil && (checksumFile.MatchString(e.Path) || isOfDaemon)
	})
	slices.SortStableFunc(f.Ignored, func(a, b *pathlist.Entry) int { return cmp.Compare(a.Path, b.Path) })
}

// daemonFolders returns the copies of the directory of Incus or LXD that hold a backup. Their other subfolders are part of it.
func (f *Folder) daemonFolders() map[string]bool {
	folders := map[string]bool{}
	for _, b := range f.Backups {
		for _, d := range b.Entry.Directories {
			if dir, ok := strings.CutSuffix(path.Join(cleanPath(b.Entry), d.Data), "/database/global"); ok {
				folders[dir] = true
			}
		}
	}
	return folders
}

// isUnremarkable reports whether neither the content nor the name of an entry suggests a backup or a member.
func isUnremarkable(e *pathlist.Entry) bool {
	isPlain := e.Kind == pathlist.Other && e.Signature == source.OtherContent && e.Defect == nil
	return isPlain && !e.HasStateFile && !e.HasBackupName()
}

// isSealedBackup reports whether an encrypted archive is a backup, and not the copy of a member or a key.
func (f *Folder) isSealedBackup(e *pathlist.Entry) bool {
	if !isSealed(e) || f.Copies == AsMembers {
		return false
	}
	return f.isOneOfRuns(e.Path) || f.Copies == AsBackups && (pathlist.IsArchiveName(e.Path) || f.hasDatedName(e))
}

func (c *census) isMeantAsBackup(e *pathlist.Entry) bool {
	name := cleanPath(e)
	if c.isCompanion(e) {
		return false
	}
	isEmptyBareDump := !e.IsDir && e.Size == 0 && c.hasBareDumps[path.Dir(name)] && path.Ext(name) == ""
	if isEmptyBareDump || c.isForeignBackup(e) {
		return true
	}
	isStream := e.Signature == source.StreamContent || e.Signature == source.MixedStreamContent
	isAmongBackups := len(c.backupPatterns) > 0 && !c.memberPatterns[pattern(pathlist.Stem(name))]
	isEmptyArchive := pathlist.IsArchiveName(name) && e.Size <= pathlist.MaxEmptySize && isAmongBackups
	if !e.IsDir && (isStream || isEmptyArchive || e.HasBackupName()) {
		return true
	}
	return len(c.backupPatterns) > 0 && c.backupPatterns[pattern(pathlist.Decrypted(name))]
}

// isForeignBackup reports whether a directory in a format that is not read gets a verdict. Of a whole path without a known fault, the
// analysis says what it is.
func (c *census) isForeignBackup(e *pathlist.Entry) bool {
	return e.IsForeign && len(c.memberPatterns) == 0 && (!e.IsArgument() || !e.Defect.IsLimit)
}

// isCompanion recognizes the records of a stream, the encrypted form of a backup, and a link to another entry.
func (c *census) isCompanion(e *pathlist.Entry) bool {
	name := cleanPath(e)
	if e.LinksTo != "" {
		return c.isLinkToListed(e)
	}
	return e.IsDir && c.backupStems[name] || c.occupied[pathlist.Decrypted(name)]
}

func (c *census) isMeantAsMember(e *pathlist.Entry) bool {
	isWholePath := e.IsDir && e.IsArgument() // the analysis says what it holds
	if len(c.occupied) == 0 || isWholePath || c.isCompanion(e) {
		return false
	}
	return e.HasStateFile || c.memberPatterns[pattern(cleanPath(e))]
}

// minSealedSize is less than the header of any dump needs, compressed and encrypted.
const minSealedSize = 100

func (f *Folder) failedBackup(e *pathlist.Entry) *Backup {
	b := &Backup{Entry: e, Kind: Missing, Time: f.timeOf(e), Fault: faultOf(e)}
	if e.IsDir {
		if last := timeOfSnapshot(e); !last.IsZero() {
			b.Time = wallclock.Instant(last)
		}
	}

	if isSealed(e) && e.Size < minSealedSize {
		b.Fault = &pathlist.Defect{Text: "it holds no backup: the encrypted file has only " + prose.Count(e.Size, "byte")}
	} else if e.Signature == source.EncryptedContent {
		b.Kind = Encrypted
	} else if b.Fault.IsLimit {
		b.Kind = Unread
	}
	return b
}

// faultOf says why an entry holds no backup, or could not be read.
func faultOf(e *pathlist.Entry) *pathlist.Defect {
	var reason string
	switch {
	case e.Defect != nil && (e.Defect.IsLimit || e.IsForeign):
		return e.Defect
	case e.Content != nil && e.Content.Defect() != nil:
		return e.Content.Defect()
	case e.IsDir:
		reason = "the directory has no data files"
	case e.Size == 0:
		reason = "the file is empty"
	case e.Size <= pathlist.MaxEmptySize:
		reason = "the file has only " + prose.Count(e.Size, "byte")
	case e.Content != nil:
		reason = "the archive (" + prose.Size(e.Size) + ") has no data directory" + e.Content.DescribeLink()
	case e.Defect != nil && !e.MayBeText():
		return e.Defect
	default:
		reason = "the file (" + prose.Size(e.Size) + ") is no archive, stream or SQL dump"
	}
	return &pathlist.Defect{Text: "it holds no backup: " + reason}
}

// adoptDamagedLogs takes the files for logs that are named like those of a known series, although they do not begin like one.
func (f *Folder) adoptDamagedLogs(ctx context.Context) {
	isKnown := map[string]bool{}
	for _, l := range f.Logs {
		isKnown[l.Series()] = true
	}
	for _, b := range f.Backups {
		isKnown[logs.SeriesOf(b.Position.File)] = true
	}
	delete(isKnown, "")
	if len(isKnown) == 0 {
		return
	}
	for _, e := range f.List.Entries {
		if e.Kind == pathlist.Other && !e.IsDir && isKnown[logs.SeriesOf(e.Path)] && !f.isExcluded(e) {
			f.addLog(ctx, e)
		}
	}
}

// isUnreadArchive reports whether an archive or a dump is damaged or beyond a limit, so that it may have held anything.
func isUnreadArchive(e *pathlist.Entry) bool {
	if e.Content != nil {
		return e.Content.Defect() != nil
	}
	isArchive := e.Signature == source.TarContent || pathlist.IsArchiveName(e.Path)
	return e.Defect != nil && (isArchive || e.Defect.IsLimit && pathlist.IsDumpName(e.Path))
}

// targetOf follows a symbolic link through the listed entries. It returns the path at which that ends, "" if the link
// leads out of the folder, to nothing, or in a circle.
func (c *census) targetOf(link *pathlist.Entry) string {
	const maxLinks = 1000 // backup-manager adds one to the chain in each night without a change
	for range maxLinks {
		dir := path.Dir(cleanPath(link))

		// An absolute link still names its neighbor after the folder was copied, or mounted elsewhere.
		var next *pathlist.Entry
		for _, name := range []string{path.Join(dir, link.LinksTo), path.Clean(link.LinksTo), path.Join(dir, path.Base(link.LinksTo))} {
			if e := c.entries[name]; e != nil && e.LinksTo == "" || e == nil && c.occupied[name] {
				return name
			} else if e != nil && e != link {
				next = e
				break
			}
		}

		if next == nil {
			return ""
		}
		link = next
	}
	return ""
}

// isLinkToListed reports whether a link counts as its target, which has a verdict or a note of its own.
func (c *census) isLinkToListed(link *pathlist.Entry) bool {
	name := c.targetOf(link)
	if name == "" || c.occupied[name] {
		return name != ""
	}

	// A link with the name of a backup must not pass for an unrelated file.
	target := c.entries[name]
	renamed := *target
	renamed.Path = link.Path
	return c.isMeantAsBackup(target) || !c.isMeantAsBackup(&renamed) && !c.isMeantAsMember(&renamed)
}
