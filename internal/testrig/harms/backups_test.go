package harms

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

func TestNoCommandReplaysTheMistakeOfItsTime(t *testing.T) {
	dir := fixtures.Unpack(t, "cases/backups/until-at-the-time-of-a-mistake")
	script := filepath.Join(t.TempDir(), "script.sh")
	for _, args := range [][]string{
		{"dump", "--table", "shop.jobs", "--replace"},
		{"restore"},
		{"restore", "--rehearse", "-o", script},
		{"restore", "--rehearse", "-o", script, "--choose", "backup/shop"},
	} {
		status, stdout, messages := cli.Run(t, slices.Concat(args, []string{dir, "--until", "2026-12-05 14:05Z"})...)
		assert.Equal(t, 4, status, args)
		assert.Empty(t, stdout, args)
		assert.Regexp(t, `(?s)LARGE UPDATE \(shop.jobs\).*before it.*--until bin.000003:586.*--until bin.000003:13232`, messages, args)
		assert.NoFileExists(t, script)
	}
}

func TestAnOlderBackupIsRehearsedOnlyByName(t *testing.T) {
	for _, c := range []struct{ name, skipped, older string }{
		{"rehearsal-of-an-older-dump", "garden-2027-01-08", "garden-2027-01-06"},
		{"restore-installs-a-damaged-backup", "2026-11-06", "2026-11-05"},
	} {
		dir := filepath.Join(fixtures.Unpack(t, "cases/backups/"+c.name), "backup")
		script := filepath.Join(t.TempDir(), "rehearse.sh")

		status, _, messages := cli.Run(t, "restore", dir, "--rehearse", "-o", script)
		assert.Equal(t, 1, status, messages)
		assert.Regexp(t, "(?s)"+c.skipped+".*--choose", messages)
		assert.NoFileExists(t, script)

		status, _, messages = cli.Run(t, "restore", dir, "--rehearse", "-o", script, "--choose", c.older)
		require.Zero(t, status, messages)
		text, err := os.ReadFile(script)
		require.NoError(t, err)
		assert.Contains(t, string(text), c.older)
	}
}
