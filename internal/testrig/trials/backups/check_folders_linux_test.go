//go:build trials

package backups

import (
	"crypto/md5"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// A scheme is the way in which a job stores the backups of a life.
type scheme struct {
	name    string
	path    string // a layout of time, with DB and KIND
	runsIn  func(night int) bool
	hasLogs bool

	isByDatabase, hasChecksums, isPhysical bool
}

func everyNight(int) bool { return true }

var schemes = []scheme{
	{name: "cron", path: "all-2006-01-02.sql.gz", runsIn: everyNight, hasLogs: true},
	{name: "automysqlbackup", path: "daily/DB/DB_2006-01-02_15h04m.Monday.sql.gz", runsIn: everyNight, hasLogs: true, isByDatabase: true},
	{name: "docker-db-backup", path: "mariadb_all_db_20060102-150405.sql.gz", runsIn: everyNight, hasChecksums: true},
	{name: "working days", path: "2006-01-02/all.sql", runsIn: isWorkingDay, hasLogs: true},
	{name: "weekly dump", path: "weekly/all_20060102.sql.gz", runsIn: func(night int) bool { return night%7 == 0 }, hasLogs: true},
	{name: "weekly full", path: "2006-01-02-KIND", runsIn: everyNight, isPhysical: true},
}

// A drawnFolder has the backups of some nights of a life.
type drawnFolder struct {
	*life
	scheme
	random      *rand.Rand
	root        string
	first, last int // nights
	fault       string

	written []int // the nights whose backup is there
}

// faults returns those that a scheme can have.
func (s scheme) faults() []string {
	if s.isPhysical {
		return []string{"dead job", "died run", "damaged page", "missing increment"}
	}

	all := []string{"dead job", "died run", "truncated", "missing table", "lost characters"}
	if s.hasLogs {
		return append(all, "damaged log", "missing log")
	}
	return append(all, "stopped replica")
}

// drawFolder selects the nights. Without logs, nothing can tell an intended drop from a loss, so those dumps get none.
func drawFolder(random *rand.Rand, lives []*life, s scheme, fault, root string) *drawnFolder {
	d := &drawnFolder{scheme: s, random: random, root: root, fault: fault, life: oneOf(random, lives[1:]...)}
	if s.isPhysical {
		d.life = lives[0]
	} else if !s.hasLogs {
		d.life = lives[1]
	}

	// A fault needs writes that it can lose.
	for d.last < 15 || fault != "" && !slices.Contains([]int{2, 3, 4}, d.last%7) {
		d.last = random.IntN(nightsOfLife)
	}
	d.first = d.last - 6 - random.IntN(9)

	// Only an earlier weekend tells a job for working days from one that has died on Friday.
	if !s.runsIn(5) && !d.restsOnWeekends {
		d.first = min(d.first, d.last-9)
	}

	if s.isPhysical {
		d.first -= d.first % 7
	} else if len(d.runs()) < 3 || fault == "stopped replica" {
		d.first = 0
	}
	return d
}

// runs returns the nights in which the job should have run.
func (d *drawnFolder) runs() (nights []int) {
	for night := d.first; night <= d.last; night++ {
		if d.runsIn(night) {
			nights = append(nights, night)
		}
	}
	return nights
}

func (d *drawnFolder) pathOf(night int, database string) string {
	name := d.at(night, 3).Format(d.path)
	name = schemeWords(database, night).Replace(name)
	return filepath.Join(d.root, name)
}

func (d *drawnFolder) mainPath(night int) string { return d.pathOf(night, "shop") }

func (d *drawnFolder) write() {
	runs := d.runs()
	brokenFrom := runs[len(runs)-1-d.random.IntN(min(3, len(runs)-2))]
	if d.fault == "stopped replica" {
		brokenFrom = d.last - 5
	}

	for _, night := range runs {
		isBroken := night >= brokenFrom
		switch {
		case d.fault == "dead job" && isBroken:
			continue
		case d.isPhysical:
			mustShell(d.t, `mkdir -p "$3"; cp -al "$1" "$2"`, d.file(night, "physical"), d.mainPath(night), d.root)
		case d.fault == "stopped replica" && isBroken:
			d.writeDumps(night, brokenFrom, "")
		case d.fault == "missing table" && isBroken:
			d.writeDumps(night, night, "-without-table")
		case d.fault == "lost characters" && isBroken:
			d.writeDumps(night, night, "-narrow")
		default:
			d.writeDumps(night, night, "")
		}
		d.written = append(d.written, night)
	}

	for day := d.first; d.hasLogs && day < d.last; day++ {
		mustShell(d.t, `mkdir -p "$2"; cp "$1" "$2"`, filepath.Join(d.dir, d.logOf(day)), d.root+"/binlogs")
	}
	d.spoilFiles()
}

// writeDumps stores the dumps of one night as those of another.
func (d *drawnFolder) writeDumps(night, of int, variant string) {
	sources := map[string]string{"shop": "all" + variant}
	if d.isByDatabase {
		sources = map[string]string{"shop": "shop" + variant, "blog": "blog", "trial": "trial"}
	}

	for database, sample := range sources {
		content, err := os.ReadFile(d.file(of, sample+".sql"))
		if database == "trial" && os.IsNotExist(err) { // it was dropped
			continue
		}
		require.NoError(d.t, err)

		when, name := d.at(night, 3).Add(time.Duration(d.random.IntN(40))*time.Second), d.pathOf(night, database)
		content = statedTime.ReplaceAll(content, []byte("$1 "+when.Format(time.DateTime)))
		if filepath.Ext(name) == ".gz" {
			content = (&samples{t: d.t}).gzipped(content)
		}
		require.NoError(d.t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(d.t, os.WriteFile(name, content, 0o644))
		require.NoError(d.t, os.Chtimes(name, when, when))
		if d.hasChecksums && d.fault != "truncated" && d.fault != "died run" {
			require.NoError(d.t, os.WriteFile(name+".md5", fmt.Appendf(nil, "%x  %s\n", md5.Sum(content), filepath.Base(name)), 0o644))
		}
	}
}

func (d *drawnFolder) spoilFiles() {
	const halve = `head -c $(($(wc -c < "$1") / 2)) "$1" > "$1.x"; touch -r "$1" "$1.x"; rm "$1"; mv "$1.x" "$1$2"`
	const flip = `cp "$1" "$1.x"; printf '\125\252' | dd of="$1.x" bs=1 seek="$2" conv=notrunc status=none; mv "$1.x" "$1"`
	newest := d.mainPath(d.written[len(d.written)-1])

	// It has writes, and is neither the first nor the last.
	day := d.written[0] + 1
	for day+1+d.random.IntN(3) < d.last-1 && d.random.IntN(4) > 0 || !isWorkingDay(day) {
		day++
	}
	log := filepath.Join(d.root, "binlogs", d.logOf(day))

	switch {
	case d.fault == "truncated":
		mustShell(d.t, halve, newest, "")
	case d.fault == "died run" && d.isPhysical:
		mustShell(d.t, `rm "$1"/*_checkpoints "$1"/*backup_info; mv "$1" "$1.incomplete"`, newest)
		d.written = d.written[:len(d.written)-1]
	case d.fault == "died run":
		mustShell(d.t, halve, newest, oneOf(d.random, ".tmp", ".part", ".incomplete"))
		d.written = d.written[:len(d.written)-1]
	case d.fault == "damaged log":
		mustShell(d.t, flip, log, fmt.Sprint(600+d.random.IntN(900)))
	case d.fault == "missing log":
		require.NoError(d.t, os.Remove(log))
	case d.fault == "damaged page":
		mustShell(d.t, flip, d.mainPath(d.last-d.last%7)+"/shop/people.ibd", fmt.Sprint(3*16384+200))
	case d.fault == "missing increment":
		require.NoError(d.t, os.RemoveAll(d.mainPath(d.last-1)))
		d.written = slices.DeleteFunc(d.written, func(night int) bool { return night == d.last-1 })
	}
}

func schemeWords(database string, night int) *strings.Replacer {
	return strings.NewReplacer("DB", database, "KIND", prose.Either(night%7 == 0, "full", "inc"))
}
