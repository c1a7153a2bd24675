package command_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// dumpsBesideLogs has the logs of sampleFolder, and two dumps of a database that they never write.
// The first is at the position of the full backup, and has the table pages. The second has its rows in another table.
func dumpsBesideLogs(t *testing.T, position, table string) folder {
	const (
		head = "-- MariaDB dump 10.19\n-- Host: localhost    Database: wiki\n-- Server version\t10.11.19-MariaDB\n"
		body = "%s\nCREATE TABLE `%s` (\n  `a` int\n);\nINSERT INTO `%[2]s` VALUES (1),(2),(3);\n-- Dump completed on 2026-12-28  4:51:%d\n"
	)
	f := unpackFolder(t)
	f.remove("full", "inc1", "inc2")
	f.write("wiki_2026-12-27.sql", fmt.Appendf(nil, head+body, positionOfFull, "pages", 14))
	f.write("wiki_2026-12-28.sql", fmt.Appendf(nil, head+body, position, table, 24))
	return f
}

const (
	positionOfFull = "-- CHANGE MASTER TO MASTER_LOG_FILE='binlog.000001', MASTER_LOG_POS=82663;"
	positionOfInc2 = "-- CHANGE MASTER TO MASTER_LOG_FILE='binlog.000002', MASTER_LOG_POS=2787;"
)

func TestCompleteLogsRefuteARename(t *testing.T) {
	f := dumpsBesideLogs(t, positionOfInc2, "pages_copy")
	status, output := f.nightlyCheck()
	assert.Equal(t, 1, status, output)
	assert.Regexp(t, `CHANGED .*wiki\.pages`, output)

	f.remove("binlogs")
	status, output = f.nightlyCheck()
	assert.Zero(t, status, output)
	assert.Contains(t, output, "taken for a rename")
}

func TestAJobThatLosesItsPositionFails(t *testing.T) {
	status, output := dumpsBesideLogs(t, positionOfInc2, "pages").nightlyCheck()
	assert.Zero(t, status, output)

	f := dumpsBesideLogs(t, "", "pages")
	status, output = f.nightlyCheck()
	assert.Equal(t, 1, status, output)
	assert.Regexp(t, `GAP .*states no position`, output)

	f.remove("binlogs")
	status, output = f.nightlyCheck()
	assert.Zero(t, status, "a position is of no use without logs\n%s", output)
}

func TestTheLogsOfARetiredJobMayExpire(t *testing.T) {
	f := dumpsBesideLogs(t, positionOfInc2, "pages")
	f.remove("wiki_2026-12-27.sql")
	dump := strings.ReplaceAll(string(f.read("wiki_2026-12-28.sql")), "binlog.000002", "binlog.000009")
	f.write("wiki_2026-12-28.sql", []byte(dump))
	old := strings.NewReplacer("wiki", "forum", "binlog.000009", "binlog.000000", "2026-12-28", "2026-12-18")
	f.write("forum_2026-12-18.sql", []byte(old.Replace(dump)))

	status, output := f.nightlyCheck()
	assert.Equal(t, 1, status, output)
	assert.Contains(t, output, "gap in the binary logs")

	f.write("lastwrite-accepted.txt", []byte("retired forum.sql 2026-12-18T04:51\n"))
	status, output = f.nightlyCheck()
	assert.Zero(t, status, output)
}

func TestRestoreTakesTheLogsForATableThatNoDumpHas(t *testing.T) {
	f := unpackFolder(t)
	f.remove("full", "inc1", "inc2")
	writeDump := func(name, position string, second int, tables ...string) {
		text := "-- MariaDB dump 10.19\n-- Host: localhost    Database: \n-- Server version\t10.11.19-MariaDB\n" + position + "\n" +
			"CREATE DATABASE `mysql`;\nUSE `mysql`;\nCREATE TABLE `global_priv` (a int);\nINSERT INTO `global_priv` VALUES (1);\n" +
			"CREATE DATABASE `shop`;\nUSE `shop`;\n"
		for _, table := range tables {
			text += fmt.Sprintf("CREATE TABLE `%s` (a int);\nINSERT INTO `%[1]s` VALUES (1);\n", table)
		}
		f.write(name, fmt.Appendf(nil, "%s-- Dump completed on 2026-12-28  4:51:%d\n", text, second))
	}
	restoredDump := func() string {
		_, output := f.run(nil, "restore", f.dir)
		return strings.Join(strings.Fields(output), " ")
	}

	writeDump("all_2026-12-27.sql", positionOfFull, 14, "orders", "old")
	writeDump("all_2026-12-28.sql", positionOfInc2, 24, "orders", "renamed", "items")
	assert.Contains(t, restoredDump(), "dump named all_2026-12-28")

	writeDump("all_2026-12-28.sql", positionOfInc2, 24, "orders", "renamed")
	assert.Regexp(t, `lacks shop.items, .*dump named all_2026-12-27`, restoredDump())

	f.write("lastwrite-accepted.txt", []byte("left-out shop.items\n"))
	assert.Contains(t, restoredDump(), "dump named all_2026-12-28")
}
