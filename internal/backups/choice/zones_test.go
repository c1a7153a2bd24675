package choice_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// otherZones are the values of time.Local for TZ in Berlin, New York and Kiritimati, in winter.
var otherZones = []time.Duration{time.Hour, -5 * time.Hour, 14 * time.Hour}

func zoneAt(east time.Duration) *time.Location { return time.FixedZone("", int(east/time.Second)) }

func TestTheZoneOfTheReaderChangesNothing(t *testing.T) {
	defer func(local *time.Location) { time.Local = local }(time.Local)
	cases := []string{
		"copied-dumps-of-another-zone", "another-servers-dump-gets-our-logs", "manual-dump-fails-the-nightly-check", "mydumper-with-empty-files",
		"mysql-dump-with-only-a-gtid-set", "stopped-job-of-a-second-server", "stopped-replica-gives-a-fresh-point", "verify-passes-a-dead-dump-job",
	}

	for _, name := range cases[:fixtures.ByTier(3, len(cases))] {
		t.Run(name, func(t *testing.T) {
			dir := fixtures.Unpack(t, "cases/backups/"+name)
			requireOneAnswer(t, dir)

			renewFileTimes(t, dir)
			requireOneAnswer(t, dir)
		})
	}
}

func requireOneAnswer(t *testing.T, dir string) {
	for _, args := range [][]string{
		{"verify", "-v", "--as-of", "end", dir},
		{"verify", "--latest", "--max-age", "26h", "--as-of", "2027-02-01", dir},
		{"restore", "--onto", "db1", dir},
	} {
		want := answerInZone(t, 0, args)
		for _, east := range otherZones {
			require.Equal(t, want, answerInZone(t, east, args), "%q at UTC%+v", args, east)
		}
	}
}

func answerInZone(t *testing.T, east time.Duration, args []string) string {
	time.Local = zoneAt(east)
	status, stdout, stderr := cli.Run(t, args...)
	require.NotEqual(t, 2, status, stderr)
	return fmt.Sprint(status, "\n", string(stdout))
}

// renewFileTimes imitates a copy without -p.
func renewFileTimes(t *testing.T, dir string) {
	copied := time.Date(2027, 1, 20, 8, 7, 30, 0, time.UTC)
	require.NoError(t, filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
		require.NoError(t, err)
		return os.Chtimes(name, copied, copied)
	}))
}

// writeHourlyDumps writes six runs of a job on a host in some zone, and returns when the last has ended.
func writeHourlyDumps(t *testing.T, dir string, east time.Duration, suffix string) (ended time.Time) {
	for hour := range 6 {
		ended = time.Date(2026, 3, 10, hour, 3, 0, 0, zoneAt(east))
		text := "-- MariaDB dump 10.19\n-- Host: localhost    Database: shop\n-- Server version\t10.11.19\n" +
			"CREATE TABLE `t` (a int);\nINSERT INTO `t` VALUES (1);\n-- Dump completed on " + ended.Format(time.DateTime) + "\n"
		if suffix == ".enc" {
			text = "Salted__" + text
		}

		name := filepath.Join(dir, ended.Format("shop-2006-01-02_15")+"00.sql"+suffix)
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
		require.NoError(t, os.Chtimes(name, ended, ended))
	}
	return ended
}

// With --latest, the earlier runs have only the times in their names, and so have all encrypted ones.
func TestTheZoneOfTheHostChangesNoAge(t *testing.T) {
	for _, east := range []time.Duration{0, 9 * time.Hour, -8 * time.Hour} {
		for _, suffix := range []string{"", ".enc"} {
			dir := t.TempDir()
			ended := writeHourlyDumps(t, dir, east, suffix)

			for age, want := range map[time.Duration]int{90 * time.Minute: 0, 150 * time.Minute: 1} {
				now := ended.Add(age).UTC().Format(time.RFC3339)
				status, screen, _ := cli.Run(t, "verify", "--latest", "--allow-encrypted", "--max-age", "2h", "--as-of", now, dir)
				assert.Equal(t, want, status, "%s", screen)
				assert.Regexp(t, `(?s)every 1h.*_0500.*_0400`, string(screen))
			}
		}
	}
}
