package choice

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

var renamingSeed = flag.Uint64("renaming-seed", 1, "seed of the folders that TestRenamingChangesNothing draws")

// night returns when the job ran on a day of March 2026.
func night(day int) time.Time { return time.Date(2026, 3, day, 2, 0, 0, 0, time.Local) }

// dumpOf returns a dump of tables such as shop.orders=100. With an empty database, it is one of --all-databases.
func dumpOf(made time.Time, database string, tables ...string) string {
	text := "-- MariaDB dump 10.19\n-- Host: localhost    Database: " + database + "\n-- Server version\t10.11.19\n"
	for _, table := range tables {
		var rows int
		fields := strings.FieldsFunc(table, func(r rune) bool { return r == '.' || r == '=' })
		_, _ = fmt.Sscan(fields[2], &rows) // the tests state a number
		text += fmt.Sprintf("USE `%s`;\nCREATE TABLE `%s` (a int);\n", fields[0], fields[1]) + strings.Repeat("INSERT INTO `"+fields[1]+"` VALUES (1);\n", rows)
	}
	return text + "-- Dump completed on " + made.Format(time.DateTime) + "\n"
}

type testFolder struct {
	t   *testing.T
	dir string
}

func (f testFolder) write(name string, made time.Time, content string) {
	name = filepath.Join(f.dir, name)
	require.NoError(f.t, os.MkdirAll(filepath.Dir(name), 0o755))
	require.NoError(f.t, os.WriteFile(name, []byte(content), 0o600))
	require.NoError(f.t, os.Chtimes(name, made, made))
}

func (f testFolder) choose(choose Func, isLatest bool) *Choice {
	list, err := pathlist.Open(f.t.Context(), []pathlist.Path{{Path: f.dir}}, pathlist.Options{})
	require.NoError(f.t, err)
	f.t.Cleanup(list.Close)
	c, err := choose(f.t.Context(), list, Request{Options: backups.Options{Latest: isLatest}, Check: analyze.Options{Deep: true}})
	require.NoError(f.t, err)
	return c
}

// check verifies the folder on the morning of a day, with --max-age 26h.
func (f testFolder) check(day int, isLatest bool) *verify.Result {
	result := f.choose(All, isLatest).Verification
	result.RequireAge(26*time.Hour, night(day).Add(3*time.Hour))
	return result
}

// drawNaming returns a scheme for the path of a dump. The times of the files keep the order of the runs.
func drawNaming(random *rand.Rand) func(database string, made time.Time) string {
	layouts := []string{
		"DB-2006-01-02", "060102-DB", "02012006/DB", "DB-02-01-06", "DB_02Jan2006", "DB_02.01.2006_15.04", "Monday/DB", "backup.AGE/DB", "alpha.AGE/DB",
		"DB-20060102-HASH", "HASH/DB", "DB.PID", "cron-PID-POD/DB", "DB-20060102-WORD", "daily/DB/DB_2006-01-02_15h04m.Monday", "HASH",
	}
	layout := layouts[random.IntN(len(layouts))]
	seed := random.Uint64()
	return func(database string, made time.Time) string {
		run := rand.New(rand.NewPCG(seed, uint64(made.Day())))
		letters := func(alphabet string, n int) (word string) {
			for range n {
				word += string(alphabet[run.IntN(len(alphabet))])
			}
			return word
		}
		return strings.NewReplacer(
			"DB", database, "AGE", fmt.Sprint(20-made.Day()), "HASH", fmt.Sprintf("%07x", run.Uint32()>>4^uint32(len(database))), "PID", fmt.Sprint(4000+run.IntN(90000)),
			"POD", letters("bcdfghjklmnpqrstvwxz2456789", 5), "WORD", letters("klmnop", 3)+letters("aeiou", 4),
		).Replace(made.Format(layout)) + ".sql"
	}
}

func TestRenamingChangesNothing(t *testing.T) {
	const today = 20
	for round := range fixtures.ByTier(8, 80) {
		random := rand.New(rand.NewPCG(*renamingSeed, uint64(round)))
		databases := []string{"stats", "stats_daily", "shop_2"}[:1+random.IntN(3)]
		fault := []string{"none", "cut", "cut earlier", "stopped", "no rows"}[random.IntN(5)]
		nights := 3 + random.IntN(4)
		isLatest := random.IntN(2) == 0
		outcomeOf := func(nameOf func(string, time.Time) string) (outcome []string) {
			f := testFolder{t, t.TempDir()}
			identities := map[string]string{}
			for i, database := range databases {
				for age := range nights {
					made := night(today - age).Add(time.Duration(i) * time.Minute)
					text := dumpOf(made, database, database+".t=3")
					switch {
					case i > 0:
					case fault == "stopped" && age == 0:
						continue
					case fault == "cut" && age == 0, fault == "cut earlier" && age == 1:
						text = text[:len(text)-50]
					case fault == "no rows" && age == 0:
						text = dumpOf(made, database, database+".t=0")
					}
					f.write(nameOf(database, made), made, text)
					identities[filepath.ToSlash(filepath.Join(f.dir, nameOf(database, made)))] = fmt.Sprint(database, " ", age)
				}
			}
			result := f.check(today, isLatest)
			assert.Equal(t, fault == "none" || fault == "cut earlier" && isLatest, result.Restorable, "%s, %s: %v", fault, nameOf("DB", night(today)), result.Unmet)
			for _, s := range result.Backups.Series {
				runs := lists.Where(result.Backups.Entries, func(b report.Backup) bool { return b.Series == s.Name })
				outcome = append(outcome, fmt.Sprint(lists.Map(runs, func(b report.Backup) string { return identities[b.Path] + " " + b.Verdict }), s.Verdict))
			}
			slices.Sort(outcome)
			return outcome
		}
		want := outcomeOf(func(database string, made time.Time) string { return database + made.Format("_2006-01-02_15-04.sql") })
		require.Len(t, want, len(databases))
		naming := drawNaming(random)
		assert.Equal(t, want, outcomeOf(naming), "round %d, %s, %s", round, fault, naming("DB", night(today)))
	}
}

// A folder that is named by a word alone may be a server's, whose job overwrites its file and has stopped.
func TestFoldersNamedByAWordStayApart(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	for age, folder := range []string{"konooeo", "lpkuaea", "mokiiui"} {
		f.write(folder+"/shop.sql", night(20-age), dumpOf(night(20-age), "shop", "shop.t=3"))
	}

	result := f.check(20, true)
	assert.False(t, result.Restorable)
	assert.Len(t, result.Backups.Series, 3)
	assert.Len(t, result.Unmet, 2)
}

func TestNewestRunIsComparedWithEarlierOnes(t *testing.T) {
	before := []string{"shop.orders=900", "shop.items=200", "shop.tags=100", "shop.sessions=800", "wiki.pages=150", "scratch.t=3"}
	with := func(i int, tables ...string) []string { return slices.Replace(slices.Clone(before), i, i+1, tables...) }
	for name, tt := range map[string]struct {
		tables []string
		loss   string
		notes  int
	}{
		"unchanged":           {tables: before},
		"more":                {tables: append(slices.Clone(before), "crm.people=1")},
		"no small database":   {tables: with(4), loss: "database wiki"},
		"no scratch database": {tables: with(5), loss: "database scratch"},
		"no large table":      {tables: with(0), loss: "shop.orders"},
		"no small table":      {tables: with(2), loss: "shop.tags"},
		"another table":       {tables: with(0, "shop.purchases=900"), loss: "shop.orders"},
		"large table emptied": {tables: with(0, "shop.orders=0"), loss: "shop.orders (0 instead of 900)"},
		"small table emptied": {tables: with(2, "shop.tags=0"), loss: "shop.tags (0 instead of 100)"},
		"small table cleaned": {tables: with(1, "shop.items=20"), notes: 1},
		"sessions emptied":    {tables: with(3, "shop.sessions=0"), loss: "may-empty shop.sessions"},
	} {
		f := testFolder{t, t.TempDir()}
		write := func(day int, tables []string) {
			f.write(fmt.Sprintf("all-2026-03-%02d.sql", day), night(day), dumpOf(night(day), "", tables...))
		}
		write(1, before)
		write(2, before)
		write(3, tt.tables)
		result := f.check(3, true)
		assert.Equal(t, tt.loss == "", result.Restorable, name)
		assert.Contains(t, strings.Join(result.Unmet, ""), tt.loss, name)
		assert.Equal(t, "all-2026-03-03", result.Backups.Newest.Backup, name)
		assert.Len(t, result.Notes, tt.notes, name)

		// Growth hides the loss in the size of the newest run, but not in the step before it.
		for day := 4; day < 12; day++ {
			write(day, append(slices.Clone(tt.tables), fmt.Sprintf("crm.events=%d", 25*(day-3))))
			if day == 4 || day == 11 {
				result = f.check(day, true)
				assert.Equal(t, tt.loss == "", result.Restorable, "%s, day %d", name, day)
				assert.Zero(t, result.Warnings(), name)
			}
		}
		assert.Equal(t, tt.loss == "", f.check(11, false).Restorable, "%s, without --latest", name)

		write(12, append(slices.Clone(before), "crm.events=300", "crm.people=1", "shop.purchases=900"))
		assert.True(t, f.check(12, true).Restorable, "%s is cured", name)
	}
}

func TestOfLargeDumpsOnlySomeAreCompared(t *testing.T) {
	for name, tt := range map[string]struct {
		rowsOf func(day int) int
		read   int
	}{
		"constant":    {func(int) int { return 1000 }, 3},
		"growing":     {func(day int) int { return 1000 + 10*day }, 3},
		"fluctuating": {func(day int) int { return 1000 + day*day*37%61 }, 3},
		"one drop":    {func(day int) int { return 1000 - min(day/10, 1)*100 }, 4},
		"cleanups":    {func(day int) int { return 1000 + day%6*20 }, 4},
		"decline":     {func(day int) int { return 1000 - 30*day }, 3},
	} {
		f := testFolder{t, t.TempDir()}
		for day := 1; day <= 20; day++ {
			f.write(fmt.Sprintf("all-2026-03-%02d.sql", day), night(day), dumpOf(night(day), "", fmt.Sprintf("shop.orders=%d", tt.rowsOf(day))))
		}
		read := lists.Where(f.check(20, true).Backups.Entries, func(b report.Backup) bool { return b.Kind != "unread" })
		assert.Len(t, read, tt.read, name)
	}
}

func TestADamagedRunDoesNotHideTheCompleteOne(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	for i, rows := range []int{900, 900, 10, 10, 10} {
		day := i + 1
		dump := dumpOf(night(day), "", fmt.Sprintf("shop.orders=%d", rows))
		if day == 2 {
			dump = dump[:len(dump)-60]
		}
		f.write(fmt.Sprintf("all-2026-03-%02d.sql", day), night(day), dump)
	}
	assert.Contains(t, strings.Join(f.check(5, true).Unmet, ""), "all-2026-03-01")
}

func TestACleanupIsNotWeighedAgainstABrokenRun(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	f.write("all-2026-03-01.sql", night(1), dumpOf(night(1), "", "shop.orders=0", "shop.carts=220"))
	f.write("all-2026-03-02.sql", night(2), dumpOf(night(2), "", "shop.orders=3000", "shop.carts=80"))

	result := f.check(2, true)
	assert.True(t, result.Restorable)
	assert.Zero(t, result.Warnings())
}

func TestAWeeklyDumpMayHoldMore(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	for day := 1; day <= 11; day++ {
		f.write(fmt.Sprintf("daily/all-2026-03-%02d.sql", day), night(day), dumpOf(night(day), "", "shop.orders=200"))
	}
	for _, day := range []int{1, 8} {
		f.write(fmt.Sprintf("weekly/all-2026-03-%02d.sql", day), night(day), dumpOf(night(day), "", "shop.orders=200", "shop.history=2000"))
	}

	for _, isLatest := range []bool{true, false} {
		assert.Empty(t, f.check(11, isLatest).Unmet)
	}
}

func TestEncryptedBackupsHaveAnAgeAndASize(t *testing.T) {
	for name, tt := range map[string]struct {
		size, today int
		want        string
	}{"healthy": {5000, 3, report.BackupUnchecked}, "stopped": {5000, 5, report.BackupBad}, "empty": {72, 3, report.BackupBad}, "small": {900, 3, report.BackupBad}} {
		for suffix, magic := range map[string]string{".sql.gz.enc": "Salted__", ".tar.gz.enc": "Salted__", ".7z": "7z\xbc\xaf\x27\x1c\x00\x04"} {
			f := testFolder{t, t.TempDir()}
			for day, size := range []int{5000, 5000, tt.size} {
				f.write(night(day+1).Format("shop-2006-01-02")+suffix, night(day+1), magic+strings.Repeat("x", size))
			}
			result := f.check(tt.today, true)
			require.Len(t, result.Backups.Series, 1)
			assert.Equal(t, tt.want, result.Summary().Verdict, name+suffix)
			assert.Equal(t, tt.want == report.BackupUnchecked, result.HasUnchecked(), name+suffix)
			result.AllowEncrypted()
			assert.Equal(t, name == "healthy", result.Restorable, name+suffix)
			assert.Equal(t, name == "healthy", result.Backups.Series[0].Verdict == report.BackupGood, name+suffix)
		}
	}
}

func TestChecksumFilesThatProveNothing(t *testing.T) {
	dump := dumpOf(night(2), "shop", "shop.t=1")
	line := func(name string) string { return fmt.Sprintf("%x  %s", sha256.Sum256([]byte(dump)), name) }
	own := line("shop-2026-03-02.sql")
	for content, want := range map[string]string{
		"": "it is empty", "No space left on device\n": "no line", own + "\n" + line("crm-2026-03-02.sql.gz"): "crm-2026-03-02.sql.gz",
		own: "", line("shop-2026-03-01.sql") + "\r" + own + "\r": "",
	} {
		f := testFolder{t, t.TempDir()}
		f.write("shop-2026-03-02.sql", night(2), dump)
		f.write("SHA256SUMS", night(2), content)
		result := f.check(2, true)
		assert.Equal(t, want == "", result.Restorable, content)
		assert.Contains(t, strings.Join(result.Unmet, ""), want)
	}
}

func TestVerdictsOnOtherLayouts(t *testing.T) {
	dump := dumpOf(night(1), "shop", "shop.t=50")
	definition := strings.Replace(dumpOf(night(1), "shop", "shop.t=0"), "USE `shop`;\n", "", 1)
	const metadata = "# Started dump at: 2026-03-01 02:00:00\n[`shop`.`t`]\nrows = 2\n# Finished dump at: 2026-03-01 02:00:00\n"
	mydumper := func(files ...string) []string {
		return append(files, "d/metadata", metadata, "d/shop.t-schema.sql", "CREATE TABLE t (a int);\n")
	}
	const load = "LOAD DATA LOCAL INFILE 'shop.t.00000.dat' INTO TABLE `t`;\n"
	for name, tt := range map[string]struct {
		files []string // names and contents
		want  string
	}{
		"split":                  {[]string{"d.sql.aa", dump[:300], "d.sql.ab", dump[300:600], "d.sql.ac", dump[600:]}, report.BackupGood},
		"split, a part missing":  {[]string{"d.sql.aa", dump[:300], "d.sql.ac", dump[600:]}, report.BackupBad},
		"tab":                    {[]string{"d/t.sql", definition, "d/t.txt", "1\n"}, report.BackupGood},
		"tab, truncated":         {[]string{"d/t.sql", definition, "d/t.txt", "1\n2"}, report.BackupBad},
		"tab, no rows":           {[]string{"d/t.sql", definition, "d/t.txt", "1\n", "d/u.sql", definition}, report.BackupBad},
		"mydumper":               {mydumper("d/shop.t.00000.sql", "INSERT INTO `t` VALUES(1,\"a\")\n,(2,\"b\")\n;\n"), report.BackupGood},
		"mydumper, fewer rows":   {mydumper("d/shop.t.00000.sql", "INSERT INTO `t` VALUES(1);\n"), report.BackupBad},
		"mydumper, no chunk":     {mydumper(), report.BackupBad},
		"mydumper, LOAD DATA":    {mydumper("d/shop.t.00000.sql", load, "d/shop.t.00000.dat", "1\n2\n"), report.BackupGood},
		"mydumper, no .dat":      {mydumper("d/shop.t.00000.sql", load), report.BackupBad},
		"unknown program":        {[]string{"d-2026-03-01.sql", dump[strings.Index(dump, "USE"):strings.Index(dump, "-- Dump c")]}, report.BackupUnchecked},
		"MySQL Shell":            {[]string{"d/@.json", "", "d/@.sql", "", "d/@.done.json", "", "shop.sql", dump}, report.BackupUnchecked},
		"empty without a suffix": {[]string{"localhost/shop", dump, "localhost/wiki", ""}, report.BackupBad},
	} {
		f := testFolder{t, t.TempDir()}
		for pair := range slices.Chunk(tt.files, 2) {
			f.write(pair[0], night(1), pair[1])
		}
		result := f.check(1, false)
		result.Unmet = nil
		assert.Equal(t, tt.want, result.Summary().Verdict, "%s: %+v", name, result.Nodes)
	}
}

func TestRecoveryTakesTheNewestGoodDumpAndNamesTheRest(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	dump := func(day int) string { return dumpOf(night(day), "", "mysql.user=1", "shop.t=1") }
	f.write("all-2026-03-01.sql", night(1), dump(1))
	f.write("all-2026-03-02.sql.aa", night(2), dump(2)[:100])
	f.write("all-2026-03-02.sql.ab", night(2), dump(2)[100:])
	f.write("all-2026-03-03.sql", night(3), dump(3)[:200])
	c := f.choose(ForRecovery, false)
	chosen := lists.Where(c.Inputs, func(in *pathlist.Input) bool { return in.BackupSet != nil })
	require.Len(t, chosen, 1)
	kept := chosen[0].BackupSet.Dump
	assert.Equal(t, []string{"all-2026-03-02.sql.aa", "all-2026-03-02.sql.ab"}, lists.Map(kept.Paths, filepath.Base))
	assert.Len(t, kept.Packings, 1, "a step joins the parts")
	assert.Equal(t, []string{"all-2026-03-03"}, lists.Map(c.Omitted, func(b analyze.OmittedBackup) string { return b.Name }))
}

// Without logs, the folder is walked a second time.
func TestASearchForLogsCountsEachBackupOnce(t *testing.T) {
	f := testFolder{t, t.TempDir()}
	for day := 1; day <= 5; day++ {
		f.write(fmt.Sprintf("all-2026-03-%02d.sql", day), night(day), dumpOf(night(day), "", "shop.orders=1"))
	}

	notes := f.choose(new(Logs).Choose, false).BackupNotes
	require.Len(t, notes, 1)
	assert.Contains(t, notes[0].Text, "nor 4 other")
}
