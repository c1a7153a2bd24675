package command_test

import (
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// Row counts of writeDump that leave out more.
const (
	schemaOnly = -1
	noTables   = -2
)

// writeDump writes the dump of a database on a day of December 2026, below dir. The clock of run is on the 28th.
func (f folder) writeDump(dir, database string, day, rows int) (name string) {
	text := "-- MariaDB dump 10.19\n-- Host: localhost    Database: " + database + "\n-- Server version\t10.11.19\n"
	if rows > noTables {
		text += "CREATE TABLE `t` (a int);\n"
	}
	if rows > schemaOnly {
		text += "-- Dumping data for table `t`\n" + strings.Repeat("INSERT INTO `t` VALUES (1);\n", rows)
	}
	name = fmt.Sprintf("%s/%s_2026-12-%02d.sql", dir, database, day)
	f.write(name, fmt.Appendf(nil, "%s-- Dump completed on 2026-12-%02d  2:00:00\n", text, day))
	return name
}

func (f folder) writeMydumper(metadata, rows string) {
	f.write("export/"+metadata, []byte("Started dump at: 2026-12-28 02:00:00\nFinished dump at: 2026-12-28 02:00:01\n"))
	f.write("export/shop.t-schema.sql", []byte("CREATE TABLE t (a int);\n"))
	f.write("export/shop.t.sql.gz", f.gzipped([]byte(rows)))
}

func TestVerifyEveryNight(t *testing.T) {
	const newest = "daily/shop_2026-12-28.sql"
	mkdir := func(f folder, name string) { require.NoError(f.t, os.MkdirAll(f.path(name), 0o755)) }
	for name, tt := range map[string]struct {
		change func(folder)
		status int
		has    string
	}{
		"healthy":            {func(folder) {}, 0, "1 table, 50 rows"},
		"stale database":     {func(f folder) { f.writeDump("daily", "crm", 23, 5) }, 1, "crm.sql: the newest restorable point is"},
		"stale for weeks":    {func(f folder) { f.writeDump("daily", "crm", 2, 5) }, 1, "retired crm.sql 2026-12-02T02:00"},
		"stale server":       {func(f folder) { f.writeDump("db2/daily", "crm", 2, 5) }, 1, "retired db2-crm.sql"},
		"monthly extra":      {func(f folder) { f.writeDump("monthly", "mysql", 20, 5) }, 0, "mysql.sql"},
		"only a monthly one": {func(f folder) { f.remove("daily"); f.writeDump("monthly", "shop", 20, 5) }, 1, "--max-age"},
		"from the future":    {func(f folder) { f.writeDump("daily", "shop", 31, 50) }, 1, "future"},
		"much smaller":       {func(f folder) { f.writeDump("daily", "shop", 28, 1) }, 0, "much smaller"},
		"rows are gone":      {func(f folder) { f.writeDump("daily", "shop", 28, 0) }, 1, "(0 instead of 50)"},
		"tables are gone":    {func(f folder) { f.writeDump("daily", "shop", 28, noTables) }, 1, "no table"},
		"empty database":     {func(f folder) { f.writeDump("daily", "test", 28, noTables) }, 0, "test.sql"},
		"schema beside rows": {func(f folder) { f.writeDump("schema", "shop", 28, schemaOnly) }, 0, "no restorable point"},
		"schema alone":       {func(f folder) { f.writeDump("daily", "crm", 28, schemaOnly) }, 1, "--no-data"},
		"old failure":        {func(f folder) { f.write("daily/shop_2026-12-08.sql", nil) }, 0, "shop_2026-12-08"},
		"new failure":        {func(f folder) { f.write(newest, nil) }, 1, "empty"},
		"temporary file":     {func(f folder) { f.write(newest+".tmp", f.read(newest)[:300]) }, 0, "not backups"},
		"rsync's file":       {func(f folder) { f.write("daily/.shop_2026-12-29.sql.a8Bc0Z", f.read(newest)[:300]) }, 1, "did not finish"},
		"healed remainder":   {func(f folder) { f.write("daily/shop_2026-12-26.sql.part", f.read(newest)[:300]) }, 0, "not backups"},
		"empty remainder":    {func(f folder) { f.write("daily/shop_2026-12-29.sql.tmp", nil) }, 1, "did not finish"},
		"emptied directory":  {func(f folder) { f.writeDump("2026-12-28", "crm", 28, 5); mkdir(f, "2026-12-01") }, 0, "not backups"},
		"empty weekday":      {func(f folder) { f.writeDump("Monday", "crm", 28, 5); mkdir(f, "Friday") }, 0, "not backups"},
		"empty newest":       {func(f folder) { f.writeDump("2026-12-27", "crm", 28, 5); mkdir(f, "2026-12-29") }, 1, "2026-12-29"},
		"right checksum":     {func(f folder) { f.write(newest+".sha256", fmt.Appendf(nil, "%X\r\n", sha256.Sum256(f.read(newest)))) }, 0, "has the checksum"},
		"wrong checksum":     {func(f folder) { f.write("daily/MD5SUMS", fmt.Appendf(nil, "%x */backup/%s\n", md5.Sum(nil), newest)) }, 1, "MD5SUMS"},
		"mydumper":           {func(f folder) { f.writeMydumper("metadata", "INSERT INTO t VALUES (1);\n") }, 0, "good export"},
		"mydumper killed":    {func(f folder) { f.writeMydumper("metadata.partial", "") }, 1, "did not finish"},
		"mydumper truncated": {func(f folder) { f.writeMydumper("metadata", "INSERT INTO t VALUES (1") }, 1, "shop.t.sql.gz"},
	} {
		t.Run(name, func(t *testing.T) {
			f := folder{t, t.TempDir()}
			f.writeDump("daily", "shop", 25, 50)
			f.writeDump("daily", "shop", 28, 50)
			tt.change(f)
			status, output := f.run(nil, "verify", "-v", "--latest", "--max-age", "26h", f.dir)
			assert.Equal(t, tt.status, status, output)
			assert.Regexp(t, []string{"^OK: ", "^FAILED: "}[tt.status], output)
			assert.Contains(t, strings.Join(strings.Fields(output), " "), tt.has)
		})
	}
}

func TestTheBackupHasAnAgeOfItsOwn(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.writeDump("backup", "shop", 22, 5)
	f.writeDump("backup", "shop", 23, 5)
	for flags, want := range map[string]int{
		"":                         1,
		"--fail-on error":          0,
		"--as-of end":              0,
		"--as-of 2026-12-23T20:00": 0,
		"--as-of 2026-12-25T20:00": 1,
		"--as-of soon":             3,
		"--max-age 30d":            0,
		"--max-backup-age 8d":      0,
		"--max-backup-age 26h":     1,
		"--max-backup-age soon":    3,
	} {
		status, output := f.run(nil, append(strings.Fields("verify "+flags), f.path("backup"))...)
		assert.Equal(t, want, status, "%s: %s", flags, output)
	}

	f.run(nil, "verify", f.path("backup"), "-o", "prometheus="+f.path("metrics"))
	made := time.Date(2026, 12, 23, 2, 0, 0, 0, time.UTC).Unix()
	assert.Contains(t, string(f.read("metrics")), fmt.Sprintf("lastwrite_backup_run_timestamp_seconds{series=\"shop.sql\"} %d\n", made))
}

func TestTouchDoesNotMoveADeadline(t *testing.T) {
	f := folder{t, t.TempDir()}
	touch := func(name string, day, hour, minute int) {
		modified := time.Date(2026, 12, day, hour, minute, 0, 0, time.UTC)
		require.NoError(t, os.Chtimes(f.path(name), modified, modified))
	}
	for _, day := range []int{22, 23, 24} {
		touch(f.writeDump("backup", "shop", day, 5), day, 1, 0)
	}

	for range 2 {
		status, output := f.run(nil, "verify", "--as-of", "2026-12-25T04:00Z", f.dir)
		assert.Equal(t, 1, status, output)
		assert.Contains(t, output, "next due by 2026-12-25 03:00")
		touch("backup/shop_2026-12-24.sql", 25, 3, 50)
	}
}

func TestADumpOfOnlyRowsIsGoodButNoPoint(t *testing.T) {
	f := folder{t, t.TempDir()}
	name := f.writeDump("rows", "shop", 28, 7)
	f.write(name, []byte(strings.Replace(string(f.read(name)), "CREATE TABLE `t` (a int);\n", "", 1)))

	status, output := f.nightlyCheck()
	assert.Equal(t, 1, status, output)
	assert.Regexp(t, ` good .* GAP .*no definitions`, output)
	status, output = f.run(nil, "restore", f.dir)
	assert.NotZero(t, status, output)
	assert.NotContains(t, output, "| mysql")

	f.writeDump("daily", "shop", 26, 5)
	f.writeDump("daily", "shop", 27, 5)
	status, output = f.run(nil, "verify", "--as-of", "end", f.dir)
	assert.Zero(t, status, output)
	for _, command := range []string{"restore", "dump"} {
		_, output = f.run(nil, command, f.dir)
		assert.Contains(t, output, "shop_2026-12-27", command)
	}
}

func TestVerifyForMonitors(t *testing.T) {
	f := folder{t, t.TempDir()}
	size := len(f.read(f.writeDump("backup", "shop", 28, 5)))
	f.writeDump("backup", "crm", 23, 5)
	verify := func(output string) (int, string) {
		return f.run(nil, "verify", "--max-age", "26h", f.path("backup"), "-o", output)
	}
	for range 2 {
		status, output := verify("prometheus=" + f.path("metrics"))
		require.Equal(t, 1, status, output)
	}
	assert.Subset(t, strings.Split(string(f.read("metrics")), "\n"), []string{
		"lastwrite_verify_ok 0", `lastwrite_backup_ok{series="crm.sql"} 0`, `lastwrite_backup_ok{series="shop.sql"} 1`,
		fmt.Sprintf(`lastwrite_backup_size_bytes{series="shop.sql"} %d`, size),
	})
	f.write("other", []byte("# HELP node_load1 Of another program.\n"))
	status, _ := verify("prometheus=" + f.path("other"))
	assert.Equal(t, 3, status)
	_, page := verify("html")
	assert.Contains(t, page, "<h1>FAILED: crm.sql")

	for _, format := range []string{"html", "markdown"} {
		_, page = verify(format)
		assert.Contains(t, page, "so it is not of the whole server", format)
		assert.Contains(t, page, filepath.Base(f.dir), format)
	}

	t.Run("promtool", func(t *testing.T) {
		fixtures.Program(t, "promtool")
		manual, err := os.ReadFile("../../../docs/verify-nightly.md")
		require.NoError(t, err)
		rules := regexp.MustCompile("(?m)^groups:[^`]*").Find(manual)
		require.NotEmpty(t, rules)
		f.write("rules.yml", rules)
		for _, args := range [][]string{{"check", "metrics"}, {"check", "rules", f.path("rules.yml")}} {
			cmd := exec.CommandContext(t.Context(), "promtool", args...)
			cmd.Stdin = bytes.NewReader(f.read("metrics"))
			output, err := cmd.CombinedOutput()
			assert.NoError(t, err, string(output))
		}
	})
}

func TestMetricsDoNotStayGreen(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.writeDump("backup", "shop", 27, 500)
	f.writeDump("backup", "shop", 28, 500)
	samples := func(want int, args ...string) []string {
		status, output := f.run(nil, append([]string{"verify", "-o", "prometheus=" + f.path("metrics"), "--check-name", "a"}, args...)...)
		assert.Equal(t, want, status, output)
		return strings.Split(string(f.read("metrics")), "\n")
	}
	passed := []string{`lastwrite_verify_ok{check="a"} 1`, `lastwrite_verify_status{check="a"} 0`, `lastwrite_backup_ok{check="a",series="shop.sql"} 1`}
	for _, failure := range [][]string{{f.path("missing")}, {f.path("backup"), "--max-age", "soon"}} {
		assert.Subset(t, samples(0, f.path("backup"), "--fail-on", "warning"), passed)
		assert.Subset(t, samples(3, failure...), []string{`lastwrite_verify_ok{check="a"} 0`, `lastwrite_verify_status{check="a"} 3`})
	}
	f.write("backup/shop_2026-12-29.sql.part", nil)
	assert.Contains(t, samples(0, f.path("backup"), "--fail-on", "error"), `lastwrite_verify_warnings{check="a"} 1`)
	assert.Subset(t, samples(1, f.path("backup")), []string{`lastwrite_verify_status{check="a"} 1`, `lastwrite_verify_ok{check="a"} 0`})
}

func TestVerifyIncrementAfterSST(t *testing.T) {
	fixtures.FullTier(t)
	tree, err := source.Open(t.Context(), "../../../fixtures/sample/increment-after-sst.tar.zst", source.Options{})
	require.NoError(t, err)
	defer tree.Close()
	f := folder{t, t.TempDir()}
	require.NoError(t, os.CopyFS(f.dir, tree.FS()))
	for _, packed := range []string{"", "backup/full", "backup/inc"} {
		if packed != "" {
			f.write(packed+".xb.gz", f.gzipped(f.stream(packed)))
		}
		status, output := f.run(nil, "verify", "--deep", f.path("backup"))
		assert.Equal(t, 1, status)
		assert.Regexp(t, `(?s)BAD +inc .*does not fit its base.*good +full `, output)
	}
}

func TestVerifyUnusualBackups(t *testing.T) {
	fixtures.FullTier(t)
	original := unpackFolder(t)
	status, output := original.run(nil, "verify", "--deep", "../../../fixtures/sample/idle-backup-10.5.tar.zst")
	assert.Zero(t, status, output)
	for name, change := range map[string]func(folder){
		"saved state file": func(f folder) {
			f.write("full/grastate.dat", []byte("# GALERA saved state\nversion: 2.1\nseqno: -1\n"))
		},
		"log with a date": func(f folder) {
			require.NoError(t, os.Rename(f.path("binlogs/binlog.000003"), f.path("binlogs/2026-12-28_binlog.000003")))
		},
		"server without logs": func(f folder) {
			name := f.writeDump("db2", "crm", 28, 5)
			f.write(name, append(f.read(name), "-- CHANGE MASTER TO MASTER_LOG_FILE='binlog.000002', MASTER_LOG_POS=999999;\n"...))
		},
	} {
		f := original.link(t)
		change(f)
		status, output := f.run(nil, "verify", "--max-age", "26h", f.dir)
		assert.Zero(t, status, "%s\n%s", name, output)
		assert.Contains(t, output, "seqno 41", name)
	}
}

func TestVerifyDefinitionWithoutEngine(t *testing.T) {
	f := unpackFolder(t)
	f.write("full/shop/orders.frm", bytes.Replace(f.read("full/shop/orders.frm"), []byte("\x06\x00InnoDB"), make([]byte, 8), 1))
	status, output := f.run(nil, "verify", "--deep", f.path("full"))
	assert.Equal(t, 1, status)
	assert.Contains(t, output, "orders")
}

func TestALongListIsShortened(t *testing.T) {
	f := folder{t, t.TempDir()}
	for _, database := range strings.Fields("ads blog crm docs erp forum git hr mail news") {
		for day := 1; day <= 28; day++ {
			f.writeDump("daily", database, day, 5)
		}
	}
	f.remove("daily/news_2026-12-27.sql", "daily/news_2026-12-28.sql")
	f.write("daily/blog_2026-12-03.sql", nil)

	status, output := f.run(nil, "verify", f.dir)
	assert.Equal(t, 1, status)
	assert.Less(t, strings.Count(output, "\n"), 45, output)
	assert.Regexp(t, `(?s)Worst job: news.sql reaches only 2026-12-26.*job +news.sql: FAILED; daily.*BAD +daily/blog_2026-12-03`, output)

	_, output = f.run(nil, "verify", "-v", f.dir)
	assert.Equal(t, 277, strings.Count(output, "\ngood "))

	status, output = f.run(nil, "verify", f.dir, "--exclude", "news_*", "--baseline", "2026-12-04")
	assert.Zero(t, status, output)
}
