package command_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

const definitionOfTab = "-- MariaDB dump 10.20-11.8.9-MariaDB\n--\n-- Host: localhost    Database: %s\n-- Server version\t11.8.9-MariaDB\n\n" +
	"--\n-- Table structure for table `t`\n--\n\nCREATE TABLE `t` (\n  `n` int(11)\n) ENGINE=InnoDB;\n" + closingLine

func TestNoDirectoryIsLeftOutInSilence(t *testing.T) {
	folder := t.TempDir()
	write := func(database, rows string) {
		require.NoError(t, os.MkdirAll(filepath.Join(folder, database), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(folder, database, "t.sql"), fmt.Appendf(nil, definitionOfTab, database), 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(folder, database, "t.txt"), []byte(rows), 0o600))
	}
	write("forum", "1\n")
	write("library", "2\n")

	status, page, _ := cli.Run(t, "restore", folder)
	assert.Zero(t, status)
	assert.Regexp(t, `(?s)^2 databases can be restored.\n  Loss .* -o load.sh\n\nforum and library\n`, string(page))

	_, _, advice := cli.Run(t, "undo", folder, "--table", "forum.*")
	assert.Regexp(t, `(?s)spare server.*mariadb-dump.*--put-back`, advice)
	assert.NotContains(t, advice, "no usable backup")

	script := filepath.Join(t.TempDir(), "load.sh")
	status, _, messages := cli.Run(t, "restore", folder, "-o", script)
	require.Zero(t, status, messages)
	text, err := os.ReadFile(script)
	require.NoError(t, err)
	assert.Contains(t, string(text), "'`forum`'")
	assert.Contains(t, string(text), "'`library`'")

	write("forum", "1") // it ends inside a row
	status, page, _ = cli.Run(t, "restore", folder)
	assert.Equal(t, 1, status)
	assert.Contains(t, string(page), "forum cannot be restored")
	for _, flags := range [][]string{nil, {"--rehearse"}} {
		script = filepath.Join(t.TempDir(), "load.sh")
		status, _, messages = cli.Run(t, append([]string{"restore", folder, "-o", script}, flags...)...)
		assert.Equal(t, 1, status)
		assert.Contains(t, messages, "forum cannot be restored")
		assert.NoFileExists(t, script)
	}
}

func TestATabDirectoryWithTheOutputOfItsJobAndWithMaskedBytes(t *testing.T) {
	f := folder{t, t.TempDir()}
	require.NoError(t, os.Mkdir(f.path("shop"), 0o700))
	f.write("shop/t.sql", []byte(strings.Replace(fmt.Sprintf(definitionOfTab, "shop"), "int(11)", "varbinary(8)", 1)))
	f.write("shop/t.txt", []byte("\\0\xff'\n"))
	f.write("shop/routines.sql", []byte("\n--\n-- Dumping routines for database 'shop'\n--\n"))

	status, output := f.nightlyCheck()
	assert.Zero(t, status, output)
	assert.Contains(t, output, "does not load the routines and events in routines.sql")

	script := filepath.Join(t.TempDir(), "load.sh")
	status, output = f.run(nil, "restore", f.dir, "-o", script)
	require.Zero(t, status, output)
	assert.Contains(t, output, "does not load the routines and events in shop/routines.sql")
	text, err := os.ReadFile(script)
	require.NoError(t, err)
	assert.Contains(t, string(text), "keep_printed dump/1/routines.sql")

	f.write("shop/t.txt", []byte("\\0?'\n"))
	status, output = f.nightlyCheck()
	assert.Equal(t, 4, status, output)
	assert.Contains(t, output, "--default-character-set=binary")
}

func TestADirectoryWithDoubtedLogsNeedsItsName(t *testing.T) {
	f := folder{t, filepath.Join(fixtures.Open(t, "backups", "position-of-mydumper-is-denied").Dir, "backup")}
	f.write("nightly/metadata", regexp.MustCompile(`at: \d{4}`).ReplaceAll(f.read("nightly/metadata"), []byte("at: 2020")))

	for _, flags := range [][]string{nil, {"-o", f.path("../load.sh")}, {"--rehearse", "-o", f.path("../load.sh")}} {
		status, output := f.run(nil, append([]string{"restore", f.dir}, flags...)...)
		assert.Equal(t, 4, status, output)
		assert.Regexp(t, `(?s)may be another server's.*--choose nightly`, output)
		assert.NoFileExists(t, f.path("../load.sh"))
	}

	status, output := f.run(nil, "restore", f.dir, "--choose", "nightly")
	assert.Zero(t, status, output)
	assert.Contains(t, output, "5 transactions")
}
