package backups

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
	"github.com/lastwrite/lastwrite/report"
)

// A Folder sorts the entries of a list into backups, archived logs and the members of clusters.
type Folder struct {
	Options
	List    *pathlist.List
	Backups []*Backup
	Logs    []*logs.Log
	Members []*pathlist.Entry // data directories that are the current state of their servers

	// Account sets these.
	Absent  []*Backup         // failed copies of members, and other archives that cannot be read
	Running []*pathlist.Entry // backups that are still being written
	Ignored []*pathlist.Entry // the outermost entries that are nothing of the above
	// Unfinished are those of the ignored entries that are named like backups whose run has not ended.
	Unfinished []*Backup

	// FindPoints sets these.
	Series []*Series
	Point  *Point // the newest of all series, nil if nothing can be restored
	Unused []UnusedLogs

	// LogGaps are all gaps in the archived logs. ReadHistory sets them.
	LogGaps []HistoryGap

	// UnreadFacts are about the files of accepted facts.
	UnreadFacts []report.Note

	facts      map[string]accepted.Facts // by directory
	queue      []*item                   // the next one last
	skipped    []*item
	running    []*Backup // those of Running
	histories  []*runHistory
	lookahead  []*item   // increments that were opened in the search for a base, before their turn
	linking    []*Backup // the increments whose bases are being sought or verified
	excluded   []*pathlist.Entry
	pinned     []*pathlist.Input
	runs       map[string]runs
	isRecorded map[string]bool
	names      map[string]bool
	checksums  map[string]*checksumLists // by directory
	byToLSN    map[uint64][]*Backup
	assemblies map[*Backup]*mariabackup.Assembly // valid while their inputs are open

	serverArchives []*pathlist.Entry               // see isArchiveOfServer
	serverLogs     map[*pathlist.Entry][]*logs.Log // by member
	sequenced      []*logs.Sequence                // see sequences
	sequencedLogs  int                             // how many they have
	archive        logs.Collection                 // opens Logs
	comparedBytes  int64                           // see Options.ComparedBytes
}

// Options say what the user has stated about the entries.
type Options struct {
	System  string // only this family, "" for all
	Copies  Role
	Target  logs.Target
	Names   []string // of the nodes and backups that the command line or a plan refers to
	Exclude []string // patterns of path.Match
	Latest  bool     // each job is verified only back to its newest good backup
	// IsCheck says that nothing is recovered, so the only data directory is a backup if its name has a date.
	IsCheck bool
	ForRows bool // the command takes rows from a backup, and does not only check it
	// ForRestore says that it takes the whole backup, which is therefore compared with the same runs as with Latest.
	ForRestore bool
	// ComparedBytes is the stored size up to which all earlier runs of a job are read for that comparison.
	ComparedBytes int64
	// Baseline is the time before which the user has accepted all losses and faults; zero for none.
	Baseline time.Time
	// MaxAge is how long the position of a series may stand still; 0 for the default.
	MaxAge time.Duration
	// IsBeingWritten, if not nil, reports whether a job is still writing to a path.
	IsBeingWritten func(path string) bool
}

// An item is an entry that may be or contain a backup, and costs time to open.
type item struct {
	*pathlist.Entry
	job     string
	head    sqldump.Head   // of a dump
	group   string         // the runs of one job that can be ordered unopened; "" if there is no other
	isDated bool           // by its name; otherwise date is the time of its file
	date    wallclock.Time // orders the work
	isPart  bool           // of an archive of the group, so it is read with that
	isOpen  bool
	backup  *Backup

	// These are for the search for losses.
	schedule string
	size     int64
	run      *item     // the archive that it is a part of, or itself
	found    []*Backup // in a run
	isNeeded bool      // although a later run is good
}

// Limits on the archives that are open together.
const (
	maxLookahead      = 64
	maxMemberArchives = 256
)

// NewFolder returns the folder of a list. Nothing is opened before Walk.
func NewFolder(ctx context.Context, list *pathlist.List, o Options) *Folder {
	f := &Folder{
		Options: o, List: list, runs: map[string]runs{}, isRecorded: map[string]bool{}, names: map[string]bool{},
		checksums: map[string]*checksumLists{}, byToLSN: map[uint64][]*Backup{}, assemblies: map[*Backup]*mariabackup.Assembly{},
		facts:      map[string]accepted.Facts{},
		serverLogs: map[*pathlist.Entry][]*logs.Log{}, archive: logs.Collection{JobOf: withoutRun, IsArchived: true},
	}
	f.admit(ctx, list.Entries, "")
	return f
}

// admit sorts new entries, and queues those that have to be opened. group is that of the archive that they come from.
func (f *Folder) admit(ctx context.Context, entries []*pathlist.Entry, group string) (items []*item) {
	for _, e := range entries {
		if e.Kind != pathlist.BinaryLog && (e.Kind != pathlist.Other || e.IsDir || pathlist.IsArchiveName(e.Path)) {
			f.recordRuns(e.Path)
		}
	}
	for _, e := range entries {
		switch {
		case HoldsFacts(e):
			f.readFacts(ctx, e)
		case f.isExcluded(e):
			f.excluded = append(f.excluded, e)
		case e.Kind == pathlist.Other, f.System != "" && e.System() != "" && e.System() != f.System:
		case e.Kind == pathlist.BinaryLog:
			f.addLog(ctx, e)
		case e.Kind == pathlist.DataDirectory && !f.isBackupCopy(ctx, e):
			f.addMember(e)
		default:
			items = append(items, f.newItem(ctx, e, group))
		}
	}
	f.archive.PlaceUnnamed(ctx)

	slices.SortFunc(items, func(a, b *item) int {
		return cmp.Or(a.date.Estimate().Compare(b.date.Estimate()), cmp.Compare(a.Path, b.Path))
	})
	if group == "" {
		f.groupItems(items)
	}
	f.queue = append(f.queue, items...)
	return items
}

func (f *Folder) newItem(ctx context.Context, e *pathlist.Entry, group string) *item {
	it := &item{Entry: e, job: jobOf(e), group: group, date: f.timeOf(e), isPart: group != "", isDated: f.hasDatedName(e)}
	it.run = it
	it.schedule = scheduleOf(e)
	if e.Kind == pathlist.Dump {
		it.head = readHead(ctx, e)
	}
	return it
}

func (f *Folder) hasDatedName(e *pathlist.Entry) bool {
	return !stampOf(relativeTo(f.List.Paths[e.Argument].Path, outerPath(e))).time.IsZero()
}

// groupItems finds the runs of each job. The times of files order them only with Latest.
func (f *Folder) groupItems(items []*item) {
	items = lists.Where(items, func(it *item) bool { return it.isDated || f.Latest })
	all := lists.Map(items, func(it *item) *jobRun {
		r := &jobRun{entry: it.Entry, path: placeOf(it.Entry), time: it.date, content: dumpContent(it.head), name: it.job}
		if r.content == "" { // then stats_daily may be another database than stats
			r.name += it.schedule
		}
		return r
	})
	f.assignJobs(all)
	for i, it := range items {
		// Dumps that start with different databases may be of different servers. Only reading one of each shows that.
		it.group = all[i].job + prose.If(it.head.FirstOfAll != "", "\x00%s", it.head.FirstOfAll)
		it.group += prose.If(!f.Latest, "%s", all[i].slot) // a restore asks between slots, and a check takes the newest of the job
		it.group += prose.If(!it.IsArgument(), "\x00%d", it.Argument)
	}

	groups := groupBy(items, func(it *item) string { return it.group })
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		same := groups[key]
		if len(same) == 1 { // an archive may hold a whole folder
			same[0].group = ""
			continue
		}

		for _, it := range same {
			it.size = unopenedSize(it.Entry)
		}
		f.histories = append(f.histories, &runHistory{oldestFirst: same})
	}
}

func (f *Folder) isExcluded(e *pathlist.Entry) bool {
	return slices.ContainsFunc(f.Exclude, func(glob string) bool {
		for name := f.RelativePath(e); name != path.Dir(name); name = path.Dir(name) {
			for _, form := range []string{name, path.Base(name), pathlist.Stem(name)} {
				if ok, _ := path.Match(glob, form); ok { // the caller has checked the syntax
					return true
				}
			}
		}
		return false
	})
}

// RelativePath returns the path of an entry below its path of the command line.
func (f *Folder) RelativePath(e *pathlist.Entry) string {
	return relativeTo(f.List.Paths[e.Argument].Path, filepath.ToSlash(e.Path))
}

func (f *Folder) addMember(e *pathlist.Entry) {
	if e.In.Outer != nil && len(f.pinned) >= maxMemberArchives {
		text := fmt.Sprintf("more than %d archives have nodes; if they are backups, add --backup", maxMemberArchives)
		f.add(&Backup{Entry: e, Kind: Unread, Time: f.timeOf(e), Fault: &pathlist.Defect{Text: text, IsLimit: true}})
		return
	}
	f.Members = append(f.Members, e)
	if e.In.Archive != nil && !slices.Contains(f.pinned, e.In) {
		f.pinned = append(f.pinned, e.In)
	}
}

func (f *Folder) addLog(ctx context.Context, e *pathlist.Entry) {
	if l := f.archive.Open(ctx, e); l != nil {
		f.Logs = append(f.Logs, l)
	}
}

// Walk opens the backups, the newest first, and shows each to visit. Once visit returns true, the earlier backups of the same job are
// only listed, unless isWanted selects them. Those that the newest is compared with are opened too; see nextOlderRuns.
// Archives are released after their chain.
func (f *Folder) Walk(ctx context.Context, isWanted func(e *pathlist.Entry, name string) bool, visit func(*Backup) (isEnough bool)) {
	settled := map[string]time.Time{}
	newestGood := map[string]wallclock.Time{}
	lastRead := map[string]*item{}
	for ctx.Err() == nil {
		if len(f.queue) == 0 {
			f.queue = f.nextOlderRuns()
		}
		if len(f.queue) == 0 {
			break
		}

		it := f.queue[len(f.queue)-1]
		f.queue = f.queue[:len(f.queue)-1]
		isSuperseded := it.precedes(settled[it.group]) && !it.isPart && !it.isNeeded
		isSuperseded = isSuperseded && (!f.ForRows || !it.mayHaveMoreThan(lastRead[it.group]))
		delete(lastRead, it.group)
		if isSuperseded && !isWanted(it.Entry, f.nameOf(it.Entry)) {
			f.skipped = append(f.skipped, it)
			continue
		}
		if it.Kind == pathlist.Archive && !it.isOpen {
			f.Release(nil, it.In)
		}
		f.open(ctx, it)
		if b := it.backup; b != nil && visit(b) && it.group != "" && !b.IsFiltered() {
			if settled[it.group].IsZero() {
				lastRead[it.group] = it
			}

			// Archives with one name may be of several servers, so only the second dump with the same content ends the search.
			key := it.group + "\x00" + cmp.Or(dumpContent(b.head), memberName(b.Entry))
			newestGood[key] = cmp.Or(newestGood[key], it.date)
			needsPrevious := (f.Latest || f.ForRestore) && b.Summary != nil && areConcurrent(newestGood[key], it.date)
			if when := it.provenDate(); !needsPrevious && when.After(settled[it.group]) {
				settled[it.group] = when
			}
		}
		f.lookahead = slices.DeleteFunc(f.lookahead, func(other *item) bool { return other == it })
	}
	for _, it := range f.skipped {
		if !it.isOpen {
			f.add(&Backup{Entry: it.Entry, Kind: Unread, Time: it.date, head: it.head})
		}
	}
}

// mayHaveMoreThan reports whether a dump has to be compared with the newest good one, which may be partial. That is nil unless it is the next run.
func (it *item) mayHaveMoreThan(newest *item) bool {
	if newest == nil || newest.backup.Summary == nil || it.Kind != pathlist.Dump {
		return false
	}
	return len(newest.backup.Summary.Omissions) > 0 || it.size > newest.size || pattern(it.Path) != pattern(newest.Path)
}

// provenDate is the date of an opened item. A copy renews the time of a file, so the time that the backup states limits it.
func (it *item) provenDate() time.Time {
	if b := it.backup; !it.isDated && b.HasTime && b.Time.Estimate().Before(it.date.Estimate()) {
		return b.Time.Estimate()
	}
	return it.date.Estimate()
}

// precedes reports whether an item is an earlier run than one of that date. Undated files of one night may be of different servers.
func (it *item) precedes(date time.Time) bool {
	if it.isDated {
		return it.date.Estimate().Before(date)
	}
	return !it.date.IsZero() && it.date.Estimate().Add(oneNight).Before(date)
}

// Release closes the archives that are needed neither for members, nor for some backups and their chains, nor for other inputs.
func (f *Folder) Release(needed []*Backup, others ...*pathlist.Input) {
	kept := slices.Concat(f.pinned, others, lists.Map(f.lookahead, func(it *item) *pathlist.Input { return it.In }))
	for _, b := range slices.Concat(needed, f.linking) {
		for ; b != nil; b = b.Parent {
			kept = append(kept, b.In)
		}
	}
	if f.List.Release(kept) {
		clear(f.assemblies)
	}
}

// open reads the record of a backup, or expands an archive. It returns the physical backups that this makes known.
func (f *Folder) open(ctx context.Context, it *item) (physical []*item) {
	if it.isOpen {
		return nil
	}
	it.isOpen = true
	if it.Kind == pathlist.Archive {
		for _, inner := range f.admit(ctx, f.List.Expand(ctx, it.Entry), it.group) {
			if inner.isPart {
				inner.date = it.date
				inner.isDated = it.isDated
				inner.run = it.run
			}
			if inner.Kind == pathlist.ToolBackup {
				physical = append(physical, f.open(ctx, inner)...)
			}
		}
		return physical
	}

	// The search for the base of an increment may have released its archive.
	_, err := it.In.Files(ctx)
	b := &Backup{Entry: it.Entry, Time: f.timeOf(it.Entry), Fault: it.In.Defect(), head: it.head, listedTime: it.date}
	switch {
	case err != nil:
		b.Kind, b.Fault = Unread, &pathlist.Defect{Text: "its archive cannot be opened again: " + err.Error(), IsLimit: true}
	case it.Kind == pathlist.Dump:
		b.Kind = Dump
	case it.Kind == pathlist.DataDirectory:
		b.Kind = Copy
		b.HasTime = !b.Time.IsZero()
		b.catalog = listEntry(ctx, b.Entry)
	default:
		b.readRecord(ctx)
		physical = append(physical, it)
	}
	it.backup = b
	it.run.found = append(it.run.found, b)
	f.add(b)
	return physical
}

// nameOf names an entry after its path: relative to its argument, and without suffixes.
func (f *Folder) nameOf(e *pathlist.Entry) string {
	given := f.List.Paths[e.Argument]
	if given.Name != "" && (e.IsArgument() || f.IsWholeArgument(e)) {
		return given.Name
	}
	return path.Join(given.Name, pathlist.Stem(relativeTo(given.Path, outerPath(e))))
}

// IsWholeArgument reports whether nothing else was recognized in the path of the command line that has an entry.
func (f *Folder) IsWholeArgument(e *pathlist.Entry) bool {
	for ; e != nil && e.In != nil; e = e.In.Archive {
		if !e.IsAlone() || e.Kind == pathlist.Other {
			return false
		}
	}
	return true
}

func (f *Folder) add(b *Backup) {
	where := outerPath(b.Entry)
	names := []string{f.nameOf(b.Entry), relativeTo(f.List.Paths[b.Argument].Path, where), where}
	stem := pathlist.Stem(where)
	isDamagedTwin := stem != where && f.isRecorded[stem] && b.Fault != nil
	if isDamagedTwin || f.IsOfServer(b) { // the directory beside it may have that name
		names = names[1:]
	}
	b.Name = cmp.Or(lists.First(names, func(name string) bool { return !f.names[name] }), b.Path)
	b.job = jobOf(b.Entry)
	b.schedule = scheduleOf(b.Entry)
	if b.Kind != Unread || !b.IsDir { // a directory that is only listed may have very many files
		b.measure()
	}
	f.names[b.Name] = true
	f.Backups = append(f.Backups, b)
	if b.IsPhysical() && b.Record.HasLSNs {
		f.byToLSN[b.Record.ToLSN] = append(f.byToLSN[b.Record.ToLSN], b)
	}
}

// IsOnly reports whether a backup is a directory or archive on its own, without logs and other backups. The analysis names it like any node.
func (f *Folder) IsOnly(b *Backup) bool {
	isPending := func(it *item) bool { return !it.isOpen }
	isSingle := len(f.Backups) == 1 && len(f.Logs) == 0 && !slices.ContainsFunc(f.queue, isPending)
	isSelfContained := b.Kind == Full || b.Kind == Copy
	return isSingle && isSelfContained && f.IsWholeArgument(b.Entry) && !f.isOneOfRuns(b.Path)
}

// IsAlone reports during Walk whether there is no other backup to compare one with.
func (f *Folder) IsAlone(b *Backup) bool {
	return len(f.Backups) == 1 && f.Backups[0] == b && len(f.queue) == 0
}

// NewestFirst returns the backups in that order.
func (f *Folder) NewestFirst() []*Backup {
	return slices.SortedFunc(slices.Values(f.Backups), func(a, b *Backup) int { return Compare(b, a) })
}

// Family returns the family of the first entry that has one, for the entries that hold nothing. Streams and dumps are Galera's.
func (f *Folder) Family() string {
	if e := lists.First(f.List.Entries, func(e *pathlist.Entry) bool { return e.System() != "" }); e != nil {
		return e.System()
	}
	return "galera"
}
