package command_test

import (
	"archive/tar"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const (
	dumpOfDatabase = "-- MariaDB dump 10.19  Distrib 10.11.19-MariaDB\n--\n-- Host: localhost    Database: %s\n-- Server version\t10.11.19-MariaDB\n" +
		"CREATE TABLE `t` (\n  `n` int(11)\n) ENGINE=InnoDB;\n-- Dumping data for table `t`\nINSERT INTO `t` VALUES (1);\n%s"
	closingLine = "-- Dump completed on 2027-01-04  2:00:00\n"
)

func TestNoDatabaseIsLeftOutInSilence(t *testing.T) {
	folder := t.TempDir()
	write := func(database, ending string) {
		require.NoError(t, os.WriteFile(filepath.Join(folder, database+".sql"), fmt.Appendf(nil, dumpOfDatabase, database, ending), 0o600))
	}

	write("forum", closingLine)
	write("library", closingLine)
	status, sql, messages := cli.Run(t, "dump", folder)
	require.Zero(t, status, messages)
	assert.Regexp(t, "(?s)USE `forum`.*USE `library`", string(sql))

	write("forum", "")
	status, sql, messages = cli.Run(t, "dump", folder)
	assert.Equal(t, 4, status)
	assert.Empty(t, sql)
	assert.Contains(t, messages, "forum")

	status, page, _ := cli.Run(t, "restore", folder)
	assert.Equal(t, 1, status)
	assert.Contains(t, string(page), "and forum cannot")
}

// packDump writes an archive whose only member is the dump of a database.
func packDump(t *testing.T, archive, member, database string) {
	dump := fmt.Appendf(nil, dumpOfDatabase, database, closingLine)
	var packed bytes.Buffer
	w := tar.NewWriter(&packed)
	require.NoError(t, w.WriteHeader(&tar.Header{Name: member, Mode: 0o600, Size: int64(len(dump))}))
	_, err := w.Write(dump)
	require.NoError(t, err)
	require.NoError(t, w.Close())

	require.NoError(t, os.MkdirAll(filepath.Dir(archive), 0o700))
	require.NoError(t, os.WriteFile(archive, packed.Bytes(), 0o600))
}

func TestDumpsOfHostingPanelsGetOneCommand(t *testing.T) {
	// Each account has an archive, and a member in it.
	for panel, accounts := range map[string][2][2]string{
		"cPanel":     {{"accounts/ann.tar", "ann/mysql/forum.sql"}, {"accounts/ben.tar", "ben/mysql/library.sql"}},
		"Virtualmin": {{"ann.example.tar", "ann.example_mysql_forum"}, {"ben.test.tar", "ben.test_mysql_library"}},
		"Plesk": {
			{"domains/ann.example/databases/forum_1/backup_sqldump_2701040200.tar", "backup_sqldump_2701040200"},
			{"clients/ben/domains/ben.test/databases/library_1/backup_sqldump_2701040200.tar", "backup_sqldump_2701040200"},
		},
	} {
		t.Run(panel, func(t *testing.T) {
			folder := t.TempDir()
			second := filepath.Join(folder, accounts[1][0])
			packDump(t, filepath.Join(folder, accounts[0][0]), accounts[0][1], "forum")
			packDump(t, second, accounts[1][1], "library")

			status, page, messages := cli.Run(t, "restore", folder)
			require.Zero(t, status, "%s%s", page, messages)
			assert.Regexp(t, `(?s)^2 databases can be restored.*\nlastwrite dump \S+ \| mariadb\n`, string(page))

			status, sql, messages := cli.Run(t, "dump", folder)
			require.Zero(t, status, messages)
			assert.Regexp(t, "(?s)USE `forum`.*USE `library`", string(sql))

			status, _, messages = cli.Run(t, "restore", folder, "--rehearse", "-o", filepath.Join(t.TempDir(), "rehearse.sh"))
			assert.Zero(t, status, messages)

			require.NoError(t, os.Truncate(second, 520))
			status, page, _ = cli.Run(t, "restore", folder)
			assert.Equal(t, 1, status, "a damaged archive hides its databases\n%s", page)
			status, _, messages = cli.Run(t, "restore", folder, "--rehearse", "-o", filepath.Join(t.TempDir(), "rehearse.sh"))
			assert.Equal(t, 1, status, messages)
		})
	}
}

func TestPanelsOfTwoServersAreNotJoined(t *testing.T) {
	folder := t.TempDir()
	packDump(t, filepath.Join(folder, "north/accounts/ann.tar"), "ann/mysql/forum.sql", "forum")
	packDump(t, filepath.Join(folder, "south/accounts/ben.tar"), "ben/mysql/library.sql", "library")

	status, page, _ := cli.Run(t, "restore", folder)
	assert.Equal(t, 4, status)
	assert.NotContains(t, string(page), "| mariadb")
	assert.Contains(t, string(page), " --choose north/accounts/ann\n")
	assert.Contains(t, string(page), " --choose south/accounts/ben\n")

	status, sql, _ := cli.Run(t, "dump", folder)
	assert.NotZero(t, status)
	assert.Empty(t, sql)

	status, page, messages := cli.Run(t, "restore", folder, "--choose", "north/accounts/ann")
	require.Zero(t, status, messages)
	chosen := runPrintedDump(t, string(page))
	assert.Contains(t, chosen, "USE `forum`")
	assert.NotContains(t, chosen, "library")
}

func TestOneDatabaseGetsTheCommandToo(t *testing.T) {
	dump := filepath.Join(t.TempDir(), "forum.sql")
	require.NoError(t, os.WriteFile(dump, fmt.Appendf(nil, dumpOfDatabase, "forum", closingLine), 0o600))

	status, page, messages := cli.Run(t, "restore", dump)
	require.Zero(t, status, messages)
	assert.Regexp(t, `(?s)^1 database can be restored.*\nlastwrite dump \S+ \| mariadb\n`, string(page))

	status, page, _ = cli.Run(t, "restore", dump, "--until", "2027-01-06 12:00Z")
	assert.Equal(t, 1, status)
	assert.Regexp(t, `(?s)and forum cannot.* --or-earlier \| mariadb\n.*loses its later changes`, string(page))
}

func TestALossInTheOnlyDatabaseIsAsked(t *testing.T) {
	folder := t.TempDir()
	for day, rows := range map[string]int{"03": 900, "04": 10} {
		ending := strings.Repeat("INSERT INTO `t` VALUES (2);\n", rows) + strings.Replace(closingLine, "-04", "-"+day, 1)
		require.NoError(t, os.WriteFile(filepath.Join(folder, "forum-2027-01-"+day+".sql"), fmt.Appendf(nil, dumpOfDatabase, "forum", ending), 0o600))
	}

	status, page, messages := cli.Run(t, "restore", folder)
	assert.NotZero(t, status)
	assert.NotContains(t, string(page), "| mariadb")
	assert.Regexp(t, `(?s)--choose forum-2027-01-04.*--choose forum-2027-01-03`, string(page)+messages)

	status, page, messages = cli.Run(t, "restore", folder, "--choose", "forum-2027-01-03")
	require.Zero(t, status, messages)
	assert.Contains(t, string(page), " --choose forum-2027-01-03 | mariadb\n")
}

func TestRestoreAdvisesNoLoadThatDumpRefuses(t *testing.T) {
	f := dumpsBesideLogs(t, positionOfInc2, "pages")
	status, output := f.run(nil, "restore", f.dir)
	require.Zero(t, status, output)
	assert.Contains(t, output, " --until end | mariadb")

	const newest = "wiki_2026-12-28.sql"
	f.remove("wiki_2026-12-27.sql")
	widened := strings.NewReplacer("Database: wiki", "Database: shop", "pages", "orders", "`a` int", "`a` int, `b` int, `c` int", "(1),(2),(3)", "(1,2,3)")
	f.write(newest, []byte(widened.Replace(string(f.read(newest)))))
	status, output = f.run(nil, "restore", f.dir)
	assert.Equal(t, 1, status, output)
	assert.Contains(t, output, " --until end --or-earlier | mariadb")
	assert.Contains(t, output, "schema change")
	assert.NotContains(t, output, " --until end | mariadb")

	status, sql, messages := cli.Run(t, "dump", f.dir, "--until", "end", "--or-earlier")
	require.Zero(t, status, messages)
	assert.Contains(t, string(sql), "(1,2,3)")
	assert.Contains(t, messages, "shop reaches only")

	status, output = f.nightlyCheck()
	assert.Equal(t, 1, status, output)
	assert.Contains(t, output, "a restore of shop would end at")
	end := regexp.MustCompile(`would end at (.*?), before its logs do`).FindStringSubmatch(output)
	require.NotNil(t, end, output)
	assert.Contains(t, output, "Newest restorable point: "+end[1])

	status, output = f.run(nil, "restore", f.dir, "--rehearse", "-o", filepath.Join(t.TempDir(), "partial.sh"))
	assert.Equal(t, 1, status, output)

	script := filepath.Join(t.TempDir(), "rehearse.sh")
	status, output = f.run(nil, "restore", f.dir, "--until", "end", "--choose", "wiki_2026-12-28", "--rehearse", "-o", script)
	require.Zero(t, status, output)
	text, err := os.ReadFile(script)
	require.NoError(t, err)
	assert.Contains(t, string(text), "mariadb-binlog", "the rehearsal that dump advises does not run dump again")
}

func TestTheLoadNamesTheTransactionsAroundItsPoint(t *testing.T) {
	f := dumpsBesideLogs(t, positionOfInc2, "pages")
	_, page := f.run(nil, "restore", f.dir, "--until", "binlog.000002:2100")
	assert.Regexp(t, `(?s)leaves out \d+ logged transactions.*last in .*left out .*RENAME`, page)
}

func TestACompactDumpGetsACommand(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.write("nightly.sql", []byte("/*M!999999\\- enable the sandbox mode */ \nCREATE TABLE `t` (\n  `a` int\n);\nINSERT INTO `t` VALUES (7);\n"))
	status, page := f.run(nil, "restore", f.dir)
	assert.NotZero(t, status, page)
	assert.Contains(t, runPrintedDump(t, page), "(7)")
}

func TestADatabaseWithItsOwnDumpsIsNotSaidToHaveNone(t *testing.T) {
	f := dumpsBesideLogs(t, positionOfInc2, "pages")
	const note = "the database shop, of which there is no backup here"
	_, output := f.nightlyCheck()
	assert.Contains(t, output, note)

	f.write("shop_2026-12-28.sql", fmt.Appendf(nil, dumpOfDatabase, "shop", "-- Dump completed on 2026-12-28  4:51:24\n"))
	_, output = f.nightlyCheck()
	assert.NotContains(t, output, note)
}

func TestDumpAdvisesNoRehearsalThatLacksLoggedTables(t *testing.T) {
	f := dumpsBesideLogs(t, positionOfFull, "orders")
	f.remove("wiki_2026-12-27.sql")
	const name = "wiki_2026-12-28.sql"
	widened := strings.NewReplacer("Database: wiki", "Database: shop", "`a` int", "`a` int, `b` int, `c` int", "(1),(2),(3)", "(1,2,3)")
	f.write(name, []byte(widened.Replace(string(f.read(name)))))

	status, _, messages := cli.Run(t, "dump", f.dir, "--table", "shop.orders", "--until", "end")
	assert.Equal(t, 4, status, messages)
	assert.Contains(t, messages, "--or-earlier")
	assert.NotContains(t, messages, "--rehearse")

	status, _, messages = cli.Run(t, "restore", f.dir, "--choose", "wiki_2026-12-28", "--rehearse", "-o", t.TempDir()+"/rehearse.sh")
	assert.Equal(t, 4, status, messages)
	assert.Contains(t, messages, "a server cannot replay them")
}

// runPrintedDump runs the command before the pipe on a page of restore, and returns its SQL.
func runPrintedDump(t *testing.T, page string) string {
	m := regexp.MustCompile(`(?m)^lastwrite (dump .*) \| (?:mariadb|mysql)`).FindStringSubmatch(page)
	require.NotNil(t, m, page)
	status, sql, messages := cli.Run(t, strings.Fields(m[1])...)
	require.Zero(t, status, messages)
	return string(sql)
}

func TestTheLoadWorksIfAllLogsAreOlderThanTheDumps(t *testing.T) {
	const afterLogs = "-- CHANGE MASTER TO MASTER_LOG_FILE='binlog.000009', MASTER_LOG_POS=4;\n-- SET GLOBAL gtid_slave_pos='0-1-9999';"
	f := dumpsBesideLogs(t, afterLogs, "pages")
	status, page := f.run(nil, "restore", f.dir)
	require.Zero(t, status, page)
	assert.Contains(t, runPrintedDump(t, page), "(1),(2),(3)")
}

func TestEveryDumpWithoutAccountsGetsACommand(t *testing.T) {
	for name, tt := range map[string]struct{ head, ending string }{
		"all that its account can see": {"-- Host: localhost    Database: \nUSE `wiki`;\n", "| mariadb\n"},
		"no database":                  {"", "| mariadb DATABASE\n"},
	} {
		folder := t.TempDir()
		text := "-- MariaDB dump 10.19\n" + tt.head + "-- Server version\t10.11.19-MariaDB\nCREATE TABLE `t` (a int);\nINSERT INTO `t` VALUES (7);\n" + closingLine
		require.NoError(t, os.WriteFile(filepath.Join(folder, "all-2027-01-04.sql"), []byte(text), 0o600))

		status, page, _ := cli.Run(t, "restore", folder)
		assert.Zero(t, status, name)
		assert.Regexp(t, `^1 database can be restored.\n  Loss `, string(page), name)
		assert.Contains(t, string(page), tt.ending, name)
		assert.Contains(t, runPrintedDump(t, string(page)), "(7)", name)
	}
}

func TestNoLoadGoesBeyondThePoint(t *testing.T) {
	for name, head := range map[string]string{"all that its account can see": "-- Host: localhost    Database: \nUSE `wiki`;\n", "no database": ""} {
		folder := t.TempDir()
		for day, row := range map[string]string{"04": "(7)", "08": "(9)"} {
			text := "-- MariaDB dump 10.19\n" + head + "-- Server version\t10.11.19-MariaDB\nCREATE TABLE `t` (a int);\nINSERT INTO `t` VALUES " + row + ";\n" +
				strings.Replace(closingLine, "01-04", "01-"+day, 1)
			require.NoError(t, os.WriteFile(filepath.Join(folder, "all-2027-01-"+day+".sql"), []byte(text), 0o600))
		}

		status, page, _ := cli.Run(t, "restore", folder, "--until", "2027-01-06T12:00:00")
		assert.Equal(t, 1, status, "%s\n%s", name, page)
		sql := runPrintedDump(t, string(page))
		assert.Contains(t, sql, "(7)", name)
		assert.NotContains(t, sql, "(9)", name)

		status, page, _ = cli.Run(t, "restore", folder, "--until", "2027-01-02T12:00:00")
		assert.NotZero(t, status, name)
		assert.NotContains(t, string(page), "| mariadb", name)
	}
}

func TestUndoOffersTheChildrenInOtherDumps(t *testing.T) {
	folder := t.TempDir()
	for database, key := range map[string]string{"shop": "", "billing": "`shop`.`t`", "archive": "`billing`.`t`", "wiki": ""} {
		text := "-- MariaDB dump 10.19\n-- Host: localhost    Database: " + database + "\n-- Server version\t10.11.19-MariaDB\n" +
			"CREATE TABLE `t` (\n  `a` int,\n  PRIMARY KEY (`a`)" + prose.If(key != "", ",\n  FOREIGN KEY (`a`) REFERENCES %s (`a`) ON DELETE CASCADE", key) +
			"\n) ENGINE=InnoDB;\nINSERT INTO `t` VALUES (7);\n" + closingLine
		require.NoError(t, os.WriteFile(filepath.Join(folder, database+"-2027-01-04.sql"), []byte(text), 0o600))
	}

	_, _, messages := cli.Run(t, "undo", folder, "--table", "shop.t")
	assert.Contains(t, messages, " --table shop.t --table archive.t --table billing.t --put-back count")
}

func TestPrintedCommandsSelectTheWholeCascade(t *testing.T) {
	table := func(name, parent, rule string) string {
		key := prose.If(parent != "", ",\n  FOREIGN KEY (`a`) REFERENCES %s (`id`) ON DELETE %s", parent, rule)
		return "CREATE TABLE `" + name + "` (\n  `id` int,\n  `a` int,\n  PRIMARY KEY (`id`)" + key + "\n) ENGINE=InnoDB;\n" +
			"INSERT INTO `" + name + "` VALUES (7,7);\n"
	}
	database := func(name string) string {
		return "-- Current Database: `" + name + "`\nCREATE DATABASE `" + name + "`;\nUSE `" + name + "`;\n"
	}
	shop := database("shop") + table("orders", "", "") + table("tickets", "`orders`", "SET NULL") +
		table("replies", "`tickets`", "CASCADE") + table("holds", "`orders`", "RESTRICT")
	billing := database("billing") + table("invoices", "`shop`.`orders`", "CASCADE") + table("payments", "`invoices`", "CASCADE")
	const added = " --table billing.invoices --table billing.payments --table shop.tickets"

	for form, dumps := range map[string]map[string]string{"one dump": {"all": billing + shop}, "a dump for each": {"shop": shop, "billing": billing}} {
		folder := t.TempDir()
		for name, body := range dumps {
			text := "-- MariaDB dump 10.19\n-- Host: localhost    Database: " + prose.If(name != "all", "%s", name) +
				"\n-- Server version\t10.11.19-MariaDB\n" + body + closingLine
			require.NoError(t, os.WriteFile(filepath.Join(folder, name+"-2027-01-04.sql"), []byte(text), 0o600))
		}

		_, _, messages := cli.Run(t, "undo", folder, "--table", "shop.orders")
		assert.Contains(t, messages, " --table shop.orders"+added+" --put-back count", form)

		_, _, messages = cli.Run(t, "dump", folder, "--table", "shop.orders", "--put-back", "count")
		assert.Contains(t, messages, " --put-back linked"+added+" | mariadb", form)

		_, _, messages = cli.Run(t, "dump", folder, "--table", "shop.orders", "--put-back", "count", "--where", "id = 7")
		assert.Contains(t, messages, " --put-back missing | mariadb", form)
	}
}

func TestPutBackGivesTheCommandWithoutOtherEngines(t *testing.T) {
	folder := t.TempDir()
	const tables = "CREATE TABLE `hits` (\n  `a` int,\n  PRIMARY KEY (`a`)\n) ENGINE=MyISAM;\nINSERT INTO `hits` VALUES (1);\n"
	for _, database := range []string{"forum", "shop"} {
		text := fmt.Sprintf(dumpOfDatabase, database, prose.If(database == "forum", tables)+closingLine)
		text = strings.Replace(text, "`n` int(11)", "`n` int(11),\n  PRIMARY KEY (`n`)", 1)
		require.NoError(t, os.WriteFile(filepath.Join(folder, database+".sql"), []byte(text), 0o600))
	}

	status, sql, messages := cli.Run(t, "dump", folder, "--table", "forum.*,shop.*", "--put-back", "count")
	assert.Equal(t, 4, status)
	assert.NotContains(t, string(sql), "CREATE")
	assert.Regexp(t, `(?s)not forum.hits.*--table forum.t --table 'shop.\*'.* \| mariadb`, messages)

	status, _, messages = cli.Run(t, "dump", folder, "--table", "forum.t,shop.*", "--put-back", "count")
	assert.Zero(t, status, messages)
	assert.Regexp(t, `(?s)2\srows\sof\s\S+forum.sql\sand\s\S+shop.sql`, messages)
}
