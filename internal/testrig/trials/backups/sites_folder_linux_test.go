//go:build trials

package backups

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
)

// A cause is what goes wrong with a job.
type cause string

const (
	deadJob          cause = "dead job"
	oneDeadJob       cause = "one dead job of several"
	copiedDump       cause = "old dump copied"
	stoppedArchiving cause = "archiving stopped"
	missingLog       cause = "missing log"
	damagedLog       cause = "damaged log"
	killedDump       cause = "killed dump"
	truncatedFile    cause = "truncated file"
	damagedFile      cause = "damaged file"
	missingIncrement cause = "missing increment"
	hiddenDatabase   cause = "no privilege for a database"
	hiddenTable      cause = "no privilege for a table"
	hiddenTriggers   cause = "no privilege for triggers"
	lostRoutines     cause = "lost --routines"
	lostEvents       cause = "lost --events"
	ignoredTable     cause = "--ignore-table of a logged table"
	narrowCharset    cause = "wrong character set"
	decodedBinary    cause = "binary values decoded"
)

// An artifact is what the server's programs write in one night.
type artifact struct {
	night    int
	scope    scope
	database string
	isLog    bool // closed in that night

	cause  cause
	victim string // the database or table that the cause hits
}

func (a artifact) label() string { return cmp.Or(a.database, "all") }

func (a artifact) hasShop() bool { return a.database == "" || a.database == "shop" }

// A storedFile is an artifact in a folder, or a text beside them.
type storedFile struct {
	artifact
	text     string
	storedIn int   // a night
	damage   cause // after the program has written it
}

func (s storedFile) isBackup() bool { return s.text == "" && !s.isLog }

// A siteFolder is the backup folder of a site on the day of a check. It is planned first, so that the server writes only what is kept.
type siteFolder struct {
	rotation
	site         *agedSite
	scope        scope
	keep, style  int
	archivesLogs bool

	last      int // the night before the check
	checkedAt time.Time
	cause     cause
	victim    string
	since     int // the first night with the fault

	files map[string]storedFile
	later []*siteFolder // the same folder after further nights, each with a fault
	twin  *siteFolder   // the same folder without its fault
}

func drawSiteFolder(random *rand.Rand, s *agedSite, r rotation, isFaulty bool) *siteFolder {
	f := &siteFolder{rotation: r, site: s, scope: oneOf(random, r.scopes...), keep: oneOf(random, r.keeps...), style: random.IntN(3)}
	f.archivesLogs = s.hasLogs && f.scope != dataDirectory && f.keep > 1 && random.IntN(4) > 0
	if isFaulty {
		f.cause = oneOf(random, f.causes()...)
	}

	// Chains are slow to take, so they share the last weeks.
	earliest := 25
	if f.scope == dataDirectory {
		earliest = 49
	}
	for isDrawn := false; !isDrawn; isDrawn = !isFaulty || f.canHarm() {
		f.last = earliest + random.IntN(nightsOfSite-earliest)
		f.drawFault(random)
	}
	f.drawCheck(random)
	f.age()

	if !isFaulty {
		f.planLaterFaults(random)
		return f
	}
	f.twin = new(*f)
	f.twin.cause = ""
	f.twin.age()
	return f
}

// causes returns those that can harm this folder.
func (f *siteFolder) causes() []cause {
	if f.scope == dataDirectory {
		return []cause{deadJob, missingIncrement, truncatedFile, damagedFile}
	}

	all := []cause{
		deadJob, deadJob, copiedDump, killedDump, truncatedFile, damagedFile,
		hiddenDatabase, hiddenTable, hiddenTriggers, narrowCharset, decodedBinary,
	}
	if f.scope == eachDatabase { // a dump of the database mysql also has the routines and events
		all = append(all, oneDeadJob, lostRoutines, lostEvents)
	}
	if f.archivesLogs {
		all = append(all, stoppedArchiving, stoppedArchiving, missingLog, damagedLog, ignoredTable)
	}
	return all
}

// lastRun returns the newest night up to the given one in which the job is due, or a negative number.
func (f *siteFolder) lastRun(night int) int {
	for night >= 0 && !f.runsIn(night) {
		night--
	}
	return night
}

// drawFault selects what the fault hits, and since when. Most are fresh, because the check runs every day.
func (f *siteFolder) drawFault(random *rand.Rand) {
	nights := oneOf(random, 1, 1, 1, 1, 1, 1, 2, 2, 2, 3, 3, 4, 5, 6, 12)
	f.since = f.lastRun(f.last - nights + 1)

	switch f.cause {
	case oneDeadJob, hiddenDatabase:
		f.victim = oneOf(random, "crm", "shop")
	case hiddenTable:
		f.victim = oneOf(random, "payments", "order_lines", "countries", "order_history")
	case ignoredTable:
		f.victim, f.since = oneOf(random, "logins", "baskets", "order_history"), 0
	case stoppedArchiving:
		f.since = f.last - nights + 1
	case missingLog, damagedLog:
		f.since = f.last - 1 - random.IntN(max(1, min(f.keep, 7)-2))
	case missingIncrement:
		f.since = f.last - 1
	case killedDump, truncatedFile, damagedFile:
		f.since = f.lastRun(f.last)
	}
}

// canHarm reports whether the application has written something that the fault can lose.
func (f *siteFolder) canHarm() bool {
	switch f.cause {
	case stoppedArchiving:
		return f.site.worksBetween(f.since-1, f.last)
	case missingLog, damagedLog:
		return f.site.worksOn(f.since - 1)
	case missingIncrement:
		return f.last%7 > 1 && f.site.worksOn(f.since-1)
	case deadJob, oneDeadJob, copiedDump, hiddenDatabase:
		return f.site.worksBetween(f.lastRun(f.since-1), f.lastRun(f.last))
	}
	return true
}

// planLaterFaults continues a sound folder until a run has new data: with a dead job, a truncated file, and a loss of content.
func (f *siteFolder) planLaterFaults(random *rand.Rand) {
	causes := []cause{deadJob, truncatedFile}
	if f.scope == eachDatabase {
		causes = append(causes, oneDeadJob)
	}
	if f.scope != dataDirectory && f.keep > 1 {
		causes = append(causes, oneOf(random, hiddenTable, hiddenTable, hiddenTriggers, hiddenDatabase))
	}

	for _, c := range causes {
		later := *f
		later.cause, later.later = c, nil
		later.drawFault(random)
		for later.last++; !f.runsIn(later.last) || !f.site.worksBetween(f.lastRun(f.last), later.last); {
			later.last++
		}
		later.since = later.last
		if c == deadJob || c == oneDeadJob { // a run may be some hours late, with or without the lines
			later.last++
		}
		later.drawCheck(random)
		later.age()
		f.later = append(f.later, &later)
	}
}

// drawCheck selects its time. Most checks run in the morning, and all more than two hours after the job, as the manual asks.
func (f *siteFolder) drawCheck(random *rand.Rand) {
	f.checkedAt = f.site.at(f.last, f.site.hour+oneOf(random, 3, 3, 4, 5, 6, 9, 16)).Add(30 * time.Minute)
}

// age runs the jobs of all nights.
func (f *siteFolder) age() {
	f.files = map[string]storedFile{}

	for night := range f.last + 1 {
		if f.runsIn(night) && !f.suffers(deadJob, night) {
			f.store(f, night, f.backUp(night))
		}
		if f.archivesLogs && night > 0 && !f.suffers(stoppedArchiving, night) {
			f.archiveLog(night)
		}
	}
}

func (f *siteFolder) suffers(c cause, night int) bool { return f.cause == c && night >= f.since }

// backUp returns the files of one run.
func (f *siteFolder) backUp(night int) (made []storedFile) {
	of := night
	if f.suffers(copiedDump, night) {
		of = f.lastRun(f.since - 1)
	}
	databases := []string{""}
	if f.scope == eachDatabase {
		databases = f.site.databases[of]
	}

	for _, database := range databases {
		if database == f.victim && (f.suffers(oneDeadJob, night) || f.suffers(hiddenDatabase, night)) {
			continue
		}
		file := storedFile{artifact: artifact{night: of, scope: f.scope, database: database}, storedIn: night}
		if f.cause != "" && night >= f.since {
			f.afflict(&file)
		}
		made = append(made, file)
	}
	return made
}

func (f *siteFolder) afflict(file *storedFile) {
	switch f.cause {
	case hiddenTriggers, lostRoutines, lostEvents, narrowCharset:
		file.cause = f.cause
	case hiddenDatabase:
		if file.database == "" {
			file.cause, file.victim = f.cause, f.victim
		}
	case hiddenTable, ignoredTable:
		if file.hasShop() {
			file.cause, file.victim = f.cause, f.victim
		}
	case killedDump, truncatedFile, damagedFile, decodedBinary, missingIncrement:
		if file.hasShop() && (f.cause != missingIncrement || file.night == f.since) {
			file.damage = f.cause
		}
	}
}

// archiveLog copies the log that was closed in a night. Logs are kept as long as the daily dumps.
func (f *siteFolder) archiveLog(night int) {
	file := storedFile{artifact: artifact{night: night, isLog: true}, storedIn: night}
	if night == f.since && (f.cause == missingLog || f.cause == damagedLog) {
		file.damage = f.cause
	}
	f.files["binlogs/"+logClosedIn(night)] = file
	f.expire("binlogs/", night, f.keep)
}

func logClosedIn(night int) string { return fmt.Sprintf("bin.%06d", night) }

func (s storedFile) isLost() bool { return s.damage == missingLog || s.damage == missingIncrement }

// write creates the folder. Unchanged files are hard links.
func (f *siteFolder) write(root string) {
	t, newest := f.site.t, map[string]time.Time{}
	for name, file := range f.files {
		if file.isLost() {
			continue
		}
		target, modified := filepath.Join(root, name), f.site.runTime(file.storedIn)
		require.NoError(t, os.MkdirAll(filepath.Dir(target), 0o755))
		f.writeFile(file, target)

		for dir := filepath.Dir(target); len(dir) >= len(root); dir = filepath.Dir(dir) {
			if modified.After(newest[dir]) {
				newest[dir] = modified
			}
		}
	}

	for dir, modified := range newest {
		require.NoError(t, os.Chtimes(dir, modified, modified))
	}
}

func (f *siteFolder) writeFile(file storedFile, target string) {
	s, isPacked := f.site, strings.Contains(filepath.Base(target), ".gz")
	switch {
	case file.text != "":
		s.writeDated(target, []byte(file.text), file.storedIn)
	case file.scope == dataDirectory:
		mustShell(s.t, `cp -al "$1" "$2"`, s.pathOf(file.artifact), target)
		f.damageDirectory(file, target)
	case file.damage == "" && (file.night == file.storedIn || f.name == "rsnapshot"): // it links a file that has not changed
		require.NoError(s.t, os.Link(s.stored(file.artifact, isPacked), target))
	default:
		s.writeDated(target, s.damaged(file, isPacked), file.storedIn)
	}
}

// damaged returns the content of a file after its damage.
func (s *agedSite) damaged(file storedFile, isPacked bool) []byte {
	content := s.read(s.pathOf(file.artifact))
	percent := 30 + (file.night*17)%60
	switch file.damage {
	case killedDump:
		content = content[:bytes.LastIndexByte(content[:len(content)*percent/100], '\n')+1]
	case decodedBinary:
		content = []byte(string([]rune(string(content)))) // each invalid byte becomes U+FFFD
	}
	if isPacked {
		content = (&samples{t: s.t}).gzipped(content)
	}

	offset := len(content) * percent / 100
	switch file.damage {
	case truncatedFile:
		content = content[:offset]
	case damagedFile, damagedLog:
		clear(content[offset:min(offset+512, len(content))]) // a lost sector
	}
	return content
}

// damageDirectory spoils a file that the restore of this backup needs.
func (f *siteFolder) damageDirectory(file storedFile, dir string) {
	if file.damage == "" {
		return
	}

	// The first page of the table's rows follows three others. In an increment, the pages follow one header.
	name, offset := dir+"/shop/orders.ibd", 3*16384+200
	if file.night%7 > 0 {
		name, offset = name+".delta", 16384+200
	}
	content := f.site.read(name)
	if len(content) < offset { // the table was not written on that day
		name, offset = dir+"/ibdata1.delta", 100
		content = f.site.read(name)
	}

	if file.damage == truncatedFile {
		content = content[:offset]
	}
	for ; offset < len(content); offset += 16384 { // the server does not read every page
		copy(content[offset:], bytes.Repeat([]byte{0x55}, 512))
	}
	require.NoError(f.site.t, os.Remove(name))
	f.site.writeDated(name, content, file.night)
}
