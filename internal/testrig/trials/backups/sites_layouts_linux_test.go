//go:build trials

package backups

import (
	"fmt"
	"maps"
	"path"
	"strings"
	"time"
)

// A rotation is the way in which a job names and expires its backups.
type rotation struct {
	name   string
	scopes []scope
	keeps  []int // days or runs
	runsIn func(night int) bool
	store  func(f *siteFolder, night int, made []storedFile)
}

// A scope is what one backup holds.
type scope int

const (
	allDatabases scope = iota
	eachDatabase
	dataDirectory
)

func everyNight(int) bool { return true }

func isSunday(night int) bool { return night%7 == 6 }

var (
	dumpRotations = []rotation{
		{"find-mtime", []scope{allDatabases, allDatabases, eachDatabase}, []int{7, 7, 14, 30}, everyNight, storeDated},
		{"automysqlbackup", []scope{eachDatabase}, []int{7}, everyNight, storeAutomysqlbackup},
		{"weekday-names", []scope{allDatabases, eachDatabase}, []int{7}, everyNight, storeByWeekday},
		{"rsnapshot", []scope{allDatabases, eachDatabase}, []int{7}, everyNight, storeRsnapshot},
		{"logrotate", []scope{allDatabases}, []int{5, 8, 14}, everyNight, storeLogrotate},
		{"holland", []scope{eachDatabase}, []int{1, 3, 7, 7}, everyNight, storeHolland},
		{"working-days", []scope{allDatabases, eachDatabase}, []int{7, 14, 30}, isWorkingDay, storeInDirectories},
		{"weekly-dump", []scope{allDatabases}, []int{21, 28}, isSunday, storeDated},
	}
	chainRotation = rotation{"mariadb-backup", []scope{dataDirectory}, []int{7, 14}, everyNight, storeChain}
)

// expire works as find -mtime +DAYS -delete does.
func (f *siteFolder) expire(prefix string, night, days int) {
	maps.DeleteFunc(f.files, func(name string, file storedFile) bool {
		return strings.HasPrefix(name, prefix) && night-file.storedIn > days
	})
}

func (f *siteFolder) removeMatches(pattern string) {
	maps.DeleteFunc(f.files, func(name string, _ storedFile) bool {
		isMatch, _ := path.Match(pattern, name) // the patterns are valid
		return isMatch
	})
}

// move renames a file or a directory, and replaces what had the new name.
func (f *siteFolder) move(from, to string) {
	moved := map[string]storedFile{}
	for name, file := range f.files {
		if strings.HasPrefix(name+"/", from+"/") {
			moved[to+name[len(from):]] = file
			delete(f.files, name)
		}
	}
	if len(moved) > 0 {
		maps.DeleteFunc(f.files, func(name string, _ storedFile) bool { return strings.HasPrefix(name+"/", to+"/") })
		maps.Copy(f.files, moved)
	}
}

func storeDated(f *siteFolder, night int, made []storedFile) {
	date := f.site.runTime(night).Format([]string{"-2006-01-02", "_20060102_1504", "-02.01.2006"}[f.style])
	for _, file := range made {
		f.files["dumps/"+file.label()+date+".sql.gz"] = file
	}
	f.expire("dumps/", night, f.keep)
}

// storeAutomysqlbackup follows Debian's version 2.6: the weekly run replaces Saturday's daily one, and monthly dumps never expire.
func storeAutomysqlbackup(f *siteFolder, night int, made []storedFile) {
	now := f.site.runTime(night)
	date := now.Format("2006-01-02_15h04m")
	_, week := now.ISOWeek()

	for _, file := range made {
		stem := file.database + "/" + file.database + "_"
		if now.Day() == 1 {
			f.files[fmt.Sprintf("monthly/%s%s.%s.%s.sql.gz", stem, date, now.Month(), file.database)] = file
		}
		if now.Weekday() == time.Saturday {
			f.removeMatches(fmt.Sprintf("weekly/%sweek.%02d.*", stem, week-5))
			f.files[fmt.Sprintf("weekly/%sweek.%02d.%s.sql.gz", stem, week, date)] = file
			continue
		}
		f.removeMatches(fmt.Sprintf("daily/%s*.%s.sql.gz", stem, now.Weekday()))
		f.files[fmt.Sprintf("daily/%s%s.%s.sql.gz", stem, date, now.Weekday())] = file
	}
}

func storeByWeekday(f *siteFolder, night int, made []storedFile) {
	weekdays := []string{
		"Montag Dienstag Mittwoch Donnerstag Freitag Samstag Sonntag",
		"lundi mardi mercredi jeudi vendredi samedi dimanche",
		"poniedziałek wtorek środa czwartek piątek sobota niedziela",
	}
	for _, file := range made {
		f.files[file.label()+"-"+strings.Fields(weekdays[f.style])[night%7]+".sql.gz"] = file
	}
}

// storeRsnapshot keeps seven daily and four weekly generations. Each Monday, the oldest daily one becomes a weekly one.
func storeRsnapshot(f *siteFolder, night int, made []storedFile) {
	if night%7 == 0 {
		f.shift("weekly.%d", 4)
		f.move("daily.6", "weekly.0")
	}
	f.shift("daily.%d", f.keep)
	for _, file := range made {
		f.files["daily.0/localhost/mysql/"+file.label()+".sql"] = file
	}
}

func (f *siteFolder) shift(format string, generations int) {
	for age := generations - 1; age > 0; age-- {
		f.move(fmt.Sprintf(format, age-1), fmt.Sprintf(format, age))
	}
}

func storeLogrotate(f *siteFolder, _ int, made []storedFile) {
	f.shift("all.sql.gz.%d", f.keep)
	f.move("all.sql.gz", "all.sql.gz.1")
	f.files["all.sql.gz"] = made[0]
}

func storeHolland(f *siteFolder, night int, made []storedFile) {
	now := f.site.runTime(night)
	dir, manifest := now.Format("default/20060102_150405/"), ""
	for _, file := range made {
		f.files[dir+"backup_data/"+file.database+".sql.gz"] = file
		manifest += file.database + "\t" + file.database + ".sql\n"
	}

	settings := fmt.Sprintf("[holland:backup]\nplugin = mysqldump\nbackups-to-keep = %d\nstart-time = %d\nstop-time = %d\n", f.keep, now.Unix(), now.Unix()+9)
	f.files[dir+"backup.conf"] = storedFile{text: settings, storedIn: night}
	f.files[dir+"backup_data/MANIFEST.txt"] = storedFile{text: manifest, storedIn: night}
	f.expire("default/", night, f.keep-1)
}

func storeInDirectories(f *siteFolder, night int, made []storedFile) {
	for _, file := range made {
		f.files[f.site.runTime(night).Format("2006-01-02/")+file.label()+[]string{".sql", ".sql.gz", ".sql.gz"}[f.style]] = file
	}
	f.expire("20", night, f.keep)
}

// storeChain removes whole chains after the full backup of Monday.
func storeChain(f *siteFolder, night int, made []storedFile) {
	kind := "-inc"
	if night%7 == 0 {
		kind = "-full"
		f.expire("20", night, f.keep)
	}
	f.files[f.site.runTime(night).Format(time.DateOnly)+kind] = made[0]
}
