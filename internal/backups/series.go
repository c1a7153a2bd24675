package backups

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// A Series is the backups of one server or cluster, or the dumps of the same databases of one.
type Series struct {
	Name    string
	Backups []*Backup // the newest first
	Point   *Point    // nil if nothing can be restored
	Periods []Period
	Changes Changes

	// FindLateJobs sets these.
	Deadline    Deadline
	LogDeadline *LogDeadline // nil if no archived log is expected

	// Successor is a job of the same server that renews its databases in its place, nil if none is known.
	Successor *Series
	// IsDropped says that the logs drop its only database.
	IsDropped bool

	lacks        map[*Backup][]*Lack
	standsSince  wallclock.Time // see FindStandstills
	logs         []*logs.Log    // the archived ones that may continue it
	rhythm       time.Duration  // 0 if it has none
	extraOf      *Series        // see findExtras
	hasFasterJob bool           // with its databases

	hasUnsearchedLogs bool // see findUndumpedTables
}

// Sealed returns the newest backup of which only age and size can be seen, nil if there is none after the newest point.
func (s *Series) Sealed() *Backup {
	b := lists.First(s.Backups, (*Backup).IsSealed)
	if p := s.Point; b != nil && p != nil && b.since(p.Backup) <= 0 {
		return nil
	}
	return b
}

// A partition is a set of disjoint sets of keys.
type partition map[string]string

func (p partition) rootOf(key string) string {
	for p[key] != "" {
		p[key] = cmp.Or(p[p[key]], p[key])
		key = p[key]
	}
	return key
}

func (p partition) join(a, b string) {
	if p.rootOf(a) != p.rootOf(b) {
		p[p.rootOf(a)] = p.rootOf(b)
	}
}

// groupSeries joins the backups that share a job, a chain, a server process or a cluster UUID.
func (f *Folder) groupSeries() (all []*Series) {
	f.assumeZones()
	f.chooseRunPaths()
	newestFirst := f.NewestFirst()
	jobs := f.jobsOf(newestFirst)
	separateDisjointDatabases(jobs, newestFirst)
	joined := partition{}
	for _, b := range newestFirst {
		if b.Parent != nil {
			joined.join(jobs[b], jobs[b.Parent])
		}
		if b.IsPhysical() && b.Record.Process() != "" {
			joined.join(jobs[b], "process "+b.Record.Process())
		}
		if b.Verdict != nil && b.Verdict.History != "" {
			joined.join(jobs[b], "cluster "+b.Verdict.History)
		}
	}
	joinChangedJobs(joined, jobs, newestFirst)
	byRoot := map[string]*Series{}
	for _, b := range newestFirst {
		root := joined.rootOf(jobs[b])
		if byRoot[root] == nil {
			byRoot[root] = &Series{}
			all = append(all, byRoot[root])
		}
		b.Series = byRoot[root]
		b.Series.Backups = append(b.Series.Backups, b)
	}
	f.nameSeries(all)
	return all
}

// jobsOf returns the job of each backup. One that states nothing about its source belongs to the newest that has a path like its own.
func (f *Folder) jobsOf(newestFirst []*Backup) map[*Backup]string {
	all := lists.Map(newestFirst, func(b *Backup) *jobRun {
		r := &jobRun{entry: b.Entry, backup: b, path: b.runPath, time: b.Time, content: b.content(), name: b.job}
		if r.content == "" && b.Kind == Dump && b.In.Archive != nil && b.runPath == b.Place {
			r.content = "member\x00" + memberName(b.Entry) // with --skip-comments, only that names the database
		}
		return r
	})
	f.assignJobs(all)

	byPath := map[string]string{}
	byName := map[string]string{}
	for _, r := range lists.Where(all, func(r *jobRun) bool { return r.content != "" }) {
		byName[r.name] = cmp.Or(byName[r.name], r.job)
		byPath[r.undatedPath()] = cmp.Or(byPath[r.undatedPath()], r.job)
		for e := r.entry; e.In != nil && e.In.Archive != nil; {
			e = e.In.Archive
			byName[jobOf(e)] = cmp.Or(byName[jobOf(e)], r.job)
			byPath[undatedPath(e)] = cmp.Or(byPath[undatedPath(e)], r.job)
		}
	}

	jobs := map[*Backup]string{}
	for i, r := range all {
		jobs[newestFirst[i]], newestFirst[i].slot = r.job, r.slot
		if r.content == "" {
			jobs[newestFirst[i]] = cmp.Or(byPath[r.undatedPath()], byName[r.name], r.job)
		}
	}
	assignFailures(jobs, newestFirst)
	return jobs
}

// assignFailures gives each failure without any good run to the job whose path it has, so that it heals with that job.
// That is the job with such a file, or else the one that has last written to such a directory.
func assignFailures(jobs map[*Backup]string, newestFirst []*Backup) {
	good := lists.Where(newestFirst, func(b *Backup) bool { return b.IsGood() || b.IsSealed() })
	hasGoodRun := map[string]bool{}
	for _, b := range good {
		hasGoodRun[jobs[b]] = true
	}
	orphans := lists.Where(newestFirst, func(b *Backup) bool {
		return b.hasFailed() && b.content() == "" && !b.IsArgument() && !hasGoodRun[jobs[b]]
	})
	if len(orphans) == 0 {
		return
	}

	// Only the run is masked: an empty web-3 is another server than web-1, and must not heal with it.
	byLocation := map[string]string{}
	for _, b := range good {
		suffix := dumpSuffix(b.Entry)
		for name := outerPath(b.Entry); name != path.Dir(name); name, suffix = path.Dir(name), "" {
			key := locationOf(name) + suffix
			byLocation[key] = cmp.Or(byLocation[key], jobs[b])
		}
	}

	for _, b := range orphans {
		jobs[b] = cmp.Or(byLocation[locationOf(cleanPath(b.Entry))+dumpSuffix(b.Entry)], jobs[b])
	}
}

// separateDisjointDatabases splits the jobs whose backups share no database of an application: they are of different
// servers, whatever their names. A backup that shows none, or that has failed, stays with the next newer one, or else the next older.
func separateDisjointDatabases(jobs map[*Backup]string, newestFirst []*Backup) {
	isWitness := func(b *Backup) bool { return len(b.databases()) > 0 && (b.head.IsOfAll || !b.hasFailed()) }
	for _, runs := range groupBy(newestFirst, func(b *Backup) string { return jobs[b] }) {
		witnesses := lists.Where(runs, isWitness)
		if len(witnesses) == 0 {
			continue
		}

		servers := partition{}
		for _, b := range witnesses {
			names := b.databases()
			for _, name := range names[1:] {
				servers.join(name, names[0])
			}
		}

		witness := witnesses[0]
		for _, b := range runs {
			if isWitness(b) {
				witness = b
			}
			jobs[b] += "\x00" + servers.rootOf(witness.databases()[0])
		}
	}
}

// joinChangedJobs joins the runs of a job whose content has changed: it has lost or gained a database, or asks another node.
// Their paths differ only in the run, and they share a database, unless one has none.
func joinChangedJobs(joined partition, jobs map[*Backup]string, newestFirst []*Backup) {
	identified := lists.Where(newestFirst, func(b *Backup) bool { return b.content() != "" })
	keys := []func(*Backup) string{
		func(b *Backup) string { return withoutRun(b.runPath) + dumpSuffix(b.Entry) },
		func(b *Backup) string {
			return strings.Join(pathWords(b.runPath), " ") + dumpSuffix(b.Entry) + "\x00" + b.head.Host
		},
	}

	for _, keyOf := range keys {
		for _, same := range groupBy(identified, keyOf) {
			contents := slices.Collect(maps.Values(groupBy(same, func(b *Backup) string { return jobs[b] })))
			for i, runs := range contents {
				for _, others := range contents[:i] {
					if isChangeOfContent(runs, others) {
						joined.join(jobs[runs[0]], jobs[others[0]])
					}
				}
			}
		}
	}
}

// isChangeOfContent reports whether two sets of runs with the same name are of one job.
func isChangeOfContent(a, b []*Backup) bool {
	if a[0].content() == b[0].content() { // their names or databases have separated them
		return false
	}

	// A host that repeats is its own series, unless the names have only a day: two jobs would overwrite each other.
	if a[0].head.Host != b[0].head.Host && min(len(a), len(b)) > 1 && stampOf(a[0].runPath).hasClock {
		return false
	}

	ofA := databasesOf(a)
	ofB := databasesOf(b)
	return len(ofA) == 0 || len(ofB) == 0 || slices.ContainsFunc(ofA, func(name string) bool { return slices.Contains(ofB, name) })
}

// databasesOf returns the databases of the application in some runs, or else the server's own one that they are dumps of.
func databasesOf(runs []*Backup) (names []string) {
	for _, b := range runs {
		names = append(names, b.databases()...)
	}
	if len(names) == 0 && runs[0].head.Database != "" {
		return []string{runs[0].head.Database}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// genericWord matches the words that a label leaves out.
var genericWord = regexp.MustCompile(`^(backup|dump)s?\d*$`)

// nameSeries sorts the series by names that stay the same from run to run, as the labels of a monitor have to.
func (f *Folder) nameSeries(all []*Series) {
	for _, s := range all {
		s.Name = f.label(s)
	}
	for _, namesakes := range groupBy(all, func(s *Series) string { return s.Name }) {
		byDatabase := groupBy(namesakes, func(s *Series) string { return s.Backups[0].head.Database })
		for _, s := range namesakes {
			if b := s.Backups[0]; len(byDatabase) > 1 && b.head.Database != "" {
				s.Name = b.head.Database + dumpSuffix(b.Entry)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *Series) int {
		first := a.Backups[0]
		second := b.Backups[0]
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(first.job, second.job), cmp.Compare(undatedPath(first.Entry), undatedPath(second.Entry)))
	})
	uses := map[string]int{}
	for _, s := range all {
		uses[s.Name]++
		s.Name += prose.If(uses[s.Name] > 1, "#%d", uses[s.Name])
	}
}

// label returns the words that the names of all runs share, or else the database of the dumps, or the folder.
func (f *Folder) label(s *Series) string {
	named := lists.Where(s.Backups, func(b *Backup) bool { return b.Entry.Kind != pathlist.Archive && b.Kind != Missing })
	if len(named) == 0 {
		named = s.Backups
	}
	newest := named[0]
	suffix := dumpSuffix(newest.Entry)
	words := slices.DeleteFunc(jobWords(newest.Name+suffix), genericWord.MatchString)
	for _, b := range named[1:] {
		other := jobWords(b.Name + suffix)
		words = slices.DeleteFunc(words, func(word string) bool { return !slices.Contains(other, word) })
	}
	if len(words) == 0 && newest.head.Database != "" {
		return newest.head.Database + suffix
	} else if len(words) == 0 {
		words = splitWords(path.Base(withoutRun(f.List.Paths[newest.Argument].Path)))
	}
	return cmp.Or(strings.Join(words, "-"), "backup") + suffix
}

// Period returns weekly, monthly or yearly for a series that is meant to be rarer than others, and otherwise "". Its rhythm shows
// that beside a faster job with the same databases. For any other, all its paths have to say it.
func (s *Series) Period() string {
	switch {
	case s.hasFasterJob && s.rhythm == 7*day:
		return "weekly"
	case s.hasFasterJob && s.rhythm == 31*day:
		return "monthly"
	}
	return lists.First([]string{"weekly", "monthly", "yearly"}, func(period string) bool {
		return !slices.ContainsFunc(s.Backups, func(b *Backup) bool { return !slices.Contains(splitWords(placeOf(b.Entry)), period) })
	})
}

// Group sorts the backups into series, and finds the dumps that lack the rows of their job.
func (f *Folder) Group() {
	f.Series = f.groupSeries()
	f.findExtras()
	f.findHollowDumps()
}

// FindPoints groups the backups into series, and finds the newest restorable point of each among the good backups that isCandidate selects.
func (f *Folder) FindPoints(ctx context.Context, isCandidate func(*Backup) bool) {
	f.Group()
	for _, s := range f.Series { // the name of its log tells which logs a series has
		f.placeNewest(ctx, lists.Where(s.Backups, isCandidate))
	}

	binlogs := f.assignLogs()
	f.withdrawContestedLogs(binlogs)
	for _, s := range f.Series {
		s.logs = binlogs[s]
		candidates := lists.Where(s.Backups, func(b *Backup) bool { return isCandidate(b) && !b.IsHalf() })
		s.Point = f.findPoint(ctx, candidates, binlogs[s])
	}
	dropForeignGaps(binlogs)
	f.findReplacedJobs(ctx)
	f.findChanges(ctx)
	f.findUnusedLogs(ctx)
	f.Point = f.newestOfAnyServer()
}

// newestOfAnyServer returns the point that heads the list of a folder, unless Resolve chooses one. Nothing is restored from it.
// A dump of some databases counts only if there is no backup of a whole server.
func (f *Folder) newestOfAnyServer() (best *Point) {
	for _, s := range f.Series {
		switch p := s.Point; {
		case p == nil:
		case best == nil, cmp.Or(p.Backup.coverage()-best.Backup.coverage(), p.CompareTime(best), Compare(p.Backup, best.Backup)) > 0:
			best = p
		}
	}
	return best
}

// coverage ranks a backup: without rows of the application, of some databases, or of a whole server.
func (b *Backup) coverage() int {
	switch {
	case !b.hasWholeTables():
		return 0
	case !b.IsOfWholeServer():
		return 1
	}
	return 2
}

// IsOfWholeServer is false for a dump without the accounts, or with nothing else.
func (b *Backup) IsOfWholeServer() bool {
	return b.Kind != Dump || b.Summary != nil && b.Summary.HasUsers && b.Summary.Databases > 1
}

// IsUsable reports whether a backup is good, has rows, and is not after the target.
func (f *Folder) IsUsable(b *Backup) bool {
	if !b.IsGood() || b.lacksRows() || b.IsRowsOnly() {
		return false
	}
	order, ok := b.compareWith(&f.Target)
	return ok && order <= 0
}

// UnmetTarget says why the point is not the one that the user chose, "" if it is.
func (f *Folder) UnmetTarget() string {
	switch {
	case !f.Target.IsSet() || f.Point != nil && f.Point.Reached:
		return ""
	case f.Point == nil:
		return "no usable backup is known to be from before " + f.Target.Text + f.zoneDoubt()
	}
	return fmt.Sprintf("the backups and binary logs do not reach %s. The last point before it is %s", f.Target.Text, f.Point) + f.zoneDoubt()
}
