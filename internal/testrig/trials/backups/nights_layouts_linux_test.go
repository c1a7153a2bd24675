//go:build trials

package backups

import (
	"crypto/md5"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
)

// A layout is the way in which a backup program stores a run.
type layout struct {
	name        string
	write       func(*nightlyJob)
	namesServer bool // so several servers can share a directory
	isOneFile   bool // with all databases
	isPhysical  bool
}

var layouts = []layout{
	{name: "mailcow", write: (*nightlyJob).mailcow, isOneFile: true, isPhysical: true},
	{name: "volume-backup-cold", write: (*nightlyJob).coldVolume, isOneFile: true, isPhysical: true},
	{name: "volume-backup-dump", write: (*nightlyJob).dumpVolume, isOneFile: true},
	{name: "teddysun", write: (*nightlyJob).teddysun, isOneFile: true, namesServer: true},
	{name: "gobackup", write: (*nightlyJob).gobackup, isOneFile: true},
	{name: "laravel-backup", write: (*nightlyJob).laravel, isOneFile: true},
	{name: "docker-db-backup", write: (*nightlyJob).dockerDBBackup, namesServer: true},
	{name: "overwritten", write: (*nightlyJob).overwritten, namesServer: true},
}

// A nightlyJob backs up one server, and deletes its own old runs.
type nightlyJob struct {
	*samples
	layout  layout
	number  int
	server  string
	prefix  string // of the names of its databases
	dir     string
	keeps   int // days
	variant int // 0 to 3: selects options of the program

	hasBoth  bool
	now      time.Time
	expiries map[string]time.Time // by the paths that it has written
}

const forever = 1000

func (j *nightlyJob) run(now time.Time) {
	if j.expiries == nil {
		j.expiries = map[string]time.Time{}
	}
	j.now = now
	j.layout.write(j)
	j.removeExpired(now.Add(time.Hour))
}

func (j *nightlyJob) removeAll() { j.removeExpired(j.now.AddDate(0, 0, forever+1)) }

func (j *nightlyJob) removeExpired(now time.Time) {
	for name, expiry := range j.expiries {
		if expiry.Before(now) {
			require.NoError(j.t, os.RemoveAll(name))
			delete(j.expiries, name)
		}
	}
}

func (j *nightlyJob) expire(name string, days int) {
	j.expiries[filepath.Join(j.dir, name)] = j.now.AddDate(0, 0, days)
}

func (j *nightlyJob) put(name string, content []byte) {
	file := filepath.Join(j.dir, name)
	require.NoError(j.t, os.MkdirAll(filepath.Dir(file), 0o755))
	require.NoError(j.t, os.WriteFile(file, content, 0o644))
	require.NoError(j.t, os.Chtimes(file, j.now, j.now))
	j.expire(name, j.keeps)
}

func (j *nightlyJob) state() string {
	if j.hasBoth {
		return "both"
	}
	return "one"
}

func (j *nightlyJob) databases() []string {
	if j.hasBoth {
		return []string{"shop", "blog"}
	}
	return []string{"shop"}
}

var (
	statedTime  = regexp.MustCompile(`(completed on|_time =) \d{4}-\d\d-\d\d +\d+:\d\d:\d\d`)
	serverStart = regexp.MustCompile(`(uuid = \w{8}-\w{4}-\w{4}-)\w{4}`)
)

func (j *nightlyJob) dated(content []byte) []byte {
	return statedTime.ReplaceAll(content, []byte("$1 "+j.now.Format(time.DateTime)))
}

func (j *nightlyJob) renamed(text string) string {
	return strings.NewReplacer("shop", j.prefix+"shop", "blog", j.prefix+"blog").Replace(text)
}

// dump returns a sample with the time of this run, and the names of this server's databases.
func (j *nightlyJob) dump(sample string) []byte {
	content, err := os.ReadFile(filepath.Join(j.samples.dir, j.state(), sample+".sql"))
	require.NoError(j.t, err)
	end := max(len(content)-100, 0)
	return append([]byte(j.renamed(string(content[:end]))), j.dated(content[end:])...)
}

// site returns the files of an application, some of which look like failed backups.
func site(root string) []member {
	return []member{
		{root + "/index.php", []byte("<?php\n")},
		{root + "/modules/forms/uninstall.sql", nil},
		{root + "/migrations/2018-05-02.sql", []byte("ALTER TABLE orders ADD note TEXT;\n")},
	}
}

var lastChange = regexp.MustCompile(`(GTID of the last change '\d+-\d+-)\d+`)

// mailcow/mailcow-dockerized helper-scripts/backup_and_restore.sh
func (j *nightlyJob) mailcow() {
	dir := "mailcow-" + j.now.Format("2006-01-02-15-04-05")
	j.put(dir+"/mailcow.conf", []byte("DBNAME=shop\n"))
	for _, volume := range []string{"vmail", "redis"} {
		j.put(dir+"/backup_"+volume+".tar.gz", j.gzipped(j.tarOf(j.now, member{"/" + volume + "/data", []byte("of another service\n")})))
	}
	j.put(dir+"/backup_mariadb.tar.gz", j.tarball(j.state()+"/prepared", "/backup_mariadb", j.now, func(record []byte) []byte {
		record = lastChange.ReplaceAll(record, fmt.Appendf(nil, "${1}%d", j.now.Unix()))        // as of a server that is written to
		return serverStart.ReplaceAll(j.dated(record), fmt.Appendf(nil, "${1}800%d", j.number)) // as of another server process
	}))
	j.expire(dir, j.keeps)
}

// offen/docker-volume-backup cmd/backup/config.go, with the container stopped during the run
func (j *nightlyJob) coldVolume() {
	j.put(j.now.Format("backup-2006-01-02T15-04-05.tar.gz"), j.tarball(j.state()+"/cold", "/backup/db", j.now, nil))
}

// The same program, with a command that writes a dump into the volume
func (j *nightlyJob) dumpVolume() {
	name := j.now.Format("backup-2006-01-02T15-04-05.tar.gz")
	j.put(name, j.gzipped(j.tarOf(j.now, append(site("/backup/app"), member{"/backup/data/dump.sql", j.dump("all")})...)))
	if j.variant%2 == 1 {
		j.link(name, "backup-latest.tar.gz")
	}
}

func (j *nightlyJob) link(target, name string) {
	require.NoError(j.t, os.RemoveAll(filepath.Join(j.dir, name)))
	require.NoError(j.t, os.Symlink(target, filepath.Join(j.dir, name)))
	j.expire(name, forever)
}

// teddysun/across backup.sh, without encryption
func (j *nightlyJob) teddysun() {
	stamp := j.now.Format("20060102150405")
	files := site("/data/www")
	if j.variant%2 == 0 {
		files = append(files, member{"/root/backups/temp/mysql_" + stamp + ".sql", j.dump("all")})
	} else {
		for _, name := range j.databases() {
			files = append(files, member{"/root/backups/temp/" + j.renamed(name) + "_" + stamp + ".sql", j.dump(name)})
		}
	}
	j.put(j.server+"_"+stamp+".tgz", j.gzipped(j.tarOf(j.now, files...)))
	j.put("backup.log", []byte("done\n"))
}

// gobackup/gobackup config/config.go, database/base.go and archive/archive.go
func (j *nightlyJob) gobackup() {
	var files []member
	if j.variant%2 == 0 {
		files = append(files, member{"nightly/archive.tar", j.tarOf(j.now, site("/srv/app")...)})
	}
	for _, name := range j.databases() {
		files = append(files, member{j.renamed("nightly/mysql/" + name + "/" + name + ".sql"), j.dump(name)})
	}
	j.put(j.now.Format("2006.01.02.15.04.05")+".tar.gz", j.gzipped(j.tarOf(j.now, files...)))
}

// spatie/laravel-backup src/Tasks/Backup/BackupJob.php
func (j *nightlyJob) laravel() {
	var files []member
	if j.variant%2 == 0 {
		files = site("var/www/app")
	}
	for _, name := range j.databases() {
		files = append(files, member{"db-dumps/mysql-" + j.renamed(name) + ".sql", j.dump(name + "-bare")})
	}
	j.put(j.now.Format("2006-01-02-15-04-05")+".zip", j.zipOf(j.now, files...))
}

// tiredofit/docker-db-backup, with a second job for PostgreSQL in half of the variants
func (j *nightlyJob) dockerDBBackup() {
	put := func(base string, dump []byte) {
		name := base + "_" + j.server + j.now.Format("_20060102-150405") + ".sql.gz"
		content := j.gzipped(dump)
		j.put(name, content)
		j.put(name+".md5", fmt.Appendf(nil, "%x  %s\n", md5.Sum(content), name))
		j.link(name, "latest-"+base+"_"+j.server)
	}

	for _, name := range j.databases() {
		put("mariadb_"+j.renamed(name), j.dump(name))
	}
	if j.variant%2 == 1 {
		put("pgsql_wiki", []byte("--\n-- PostgreSQL database dump\n--\n\n"+strings.Repeat("SELECT pg_catalog.setval('public.id', 1, true);\n", 50)))
	}
}

// A line in a crontab that keeps one undated dump
func (j *nightlyJob) overwritten() { j.put(j.server+".sql.gz", j.gzipped(j.dump("all"))) }
