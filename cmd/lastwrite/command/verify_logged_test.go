package command_test

import (
	"fmt"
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
	f.write("wiki_2026-12-27.sql", fmt.Appendf(nil, head+body, "-- CHANGE MASTER TO MASTER_LOG_FILE='binlog.000001', MASTER_LOG_POS=82663;", "pages", 14))
	f.write("wiki_2026-12-28.sql", fmt.Appendf(nil, head+body, position, table, 24))
	return f
}

const positionOfInc2 = "-- CHANGE MASTER TO MASTER_LOG_FILE='binlog.000002', MASTER_LOG_POS=2787;"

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
