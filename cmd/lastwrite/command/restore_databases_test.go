package command_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

func TestNoDatabaseIsLeftOutInSilence(t *testing.T) {
	const form = "-- MariaDB dump 10.19  Distrib 10.11.19-MariaDB\n--\n-- Host: localhost    Database: %s\n-- Server version\t10.11.19-MariaDB\n" +
		"CREATE TABLE `t` (\n  `n` int(11)\n) ENGINE=InnoDB;\n-- Dumping data for table `t`\nINSERT INTO `t` VALUES (1);\n%s"
	const closingLine = "-- Dump completed on 2027-01-04  2:00:00\n"
	folder := t.TempDir()
	write := func(database, ending string) {
		require.NoError(t, os.WriteFile(filepath.Join(folder, database+".sql"), fmt.Appendf(nil, form, database, ending), 0o600))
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
