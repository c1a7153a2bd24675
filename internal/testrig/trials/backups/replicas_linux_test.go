//go:build trials

package backups

import (
	"encoding/json"
	"flag"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/prose"
)

var replicaServer = flag.String("replicas", "", "back up the replica of this server: mariadbd, or the path of a mysqld")

const healthyNights, stoppedNights, writesPerDay = 3, 3, 5

// TestReplicas backs up a real replica in each form, while it follows its primary and after it has stopped.
func TestReplicas(t *testing.T) {
	switch filepath.Base(*replicaServer) {
	case ".":
		t.Skip("a long trial that runs only with -replicas: see docs/dev/trials-backups.md")
	case "mysqld":
		tryReplica(t, mySQLJobs(*replicaServer), true)
	default:
		t.Run("logged", func(t *testing.T) { tryReplica(t, mariaDBJobs(), true) })
		t.Run("unlogged", func(t *testing.T) { tryReplica(t, mariaDBJobs(), false) })
	}
}

func tryReplica(t *testing.T, jobs []replicaJob, logsUpdates bool) {
	p := startPair(t, *replicaServer, logsUpdates, true)
	defer keepIfFailed(t, p.folder)

	when := time.Now().AddDate(0, 0, -healthyNights-stoppedNights-1)
	for night := 1; night <= healthyNights+stoppedNights; night++ {
		when = when.AddDate(0, 0, 1)
		if night == healthyNights+1 {
			p.breakReplication(when.Add(-2 * time.Hour))
		}
		p.write(when.Add(-time.Hour))
		if night <= healthyNights {
			p.await("SELECT COUNT(*) FROM shop.orders", fmt.Sprint(p.rows))
		}
		p.backUp(jobs, when)

		// In the first night after the stop, the position is not older than --max-age.
		for _, job := range jobs {
			status, result := checkNightly(t, when, filepath.Join(p.folder, job.name))
			isStale := night > healthyNights+1
			assert.True(t, result.Restorable, "%s, night %d: %+v", job.name, night, result.Backups.Summary)
			assert.Equal(t, isStale, status != 0, "%s, night %d: %+v", job.name, night, result.Backups.Summary)
		}
	}

	p.archiveLogs(p.primary, "primary-logs")
	p.archiveLogs(p.replica, "replica-logs")
	for _, job := range jobs {
		t.Run(job.name, func(t *testing.T) { p.rollForward(t, job, logsUpdates) })
	}
}

func checkNightly(t *testing.T, night time.Time, folder string) (status int, result verify.Result) {
	status, output := lastwriteAt(night.Add(time.Hour), "verify", "--deep", "--latest", "-q", "--max-age", "26h", "--fail-on", "warning", "-o", "json", folder)
	require.NoError(t, json.Unmarshal([]byte(output), &result), output)
	require.NotNil(t, result.Backups, output)
	assert.NotContains(t, output, replicationPassword)
	return status, result
}

// rollForward joins the backup of the second night with the logs of each server, and of both.
func (p *pair) rollForward(t *testing.T, job replicaJob, logsUpdates bool) {
	runs, err := filepath.Glob(filepath.Join(p.folder, job.name, "*"))
	require.NoError(t, err)
	backup := runs[1]
	primary, replica := filepath.Join(p.folder, "primary-logs"), filepath.Join(p.folder, "replica-logs")

	const applied, all = writesPerDay * (healthyNights - 2), writesPerDay*(healthyNights+stoppedNights-2) + 1
	for _, c := range []struct {
		logs     []string
		isJoined bool
		want     uint64
	}{
		{[]string{primary}, job.hasPosition, all},
		{[]string{replica}, job.hasPosition && logsUpdates, applied},
		{[]string{replica, primary}, job.hasPosition, all},
	} {
		var result verify.Result
		status, output := lastwrite(append([]string{"verify", "--backup", "-o", "json", backup}, c.logs...)...)
		require.NoError(t, json.Unmarshal([]byte(output), &result), output)
		assert.Equal(t, 0, status, "%v: %+v", c.logs, result.Backups.Summary)
		if !c.isJoined {
			c.want = 0
		}
		assert.Equal(t, c.want, result.Backups.Newest.Transactions, c.logs)
	}

	if job.hasPosition {
		p.restoreAndCompare(t, backup, primary)
	}
}

// replayRange matches the options of the decoder in the printed steps, and its logs.
var (
	replayRange = regexp.MustCompile(`--start-position=\d+ --stop-position=\d+`)
	replayedLog = regexp.MustCompile(`bin\.\d{6}`)
)

// restoreAndCompare restores a backup onto a new server, and replays the part of the logs that the steps name.
func (p *pair) restoreAndCompare(t *testing.T, backup, logs string) {
	status, steps := lastwrite("analyze", "-v", backup, logs)
	require.Equal(t, 0, status, steps)
	at := replayRange.FindStringIndex(steps)
	require.NotNil(t, at, steps)
	files, _, _ := strings.Cut(steps[at[1]:], ">>")

	s := startPlainServer(t, *replicaServer, append(replicationOptions(*replicaServer), "--server-id=3")...)
	load := `{ cat "$1"; `
	if filepath.Ext(backup) != ".sql" {
		load = "{ "
		s.stop(t)
		mustShell(t, `rm -r "$2" && cp -a "$1" "$2" && mariadb-backup --no-defaults --prepare --target-dir="$2"`, backup, s.path("data"))
		s.start(t)
	}
	decode := s.client + prose.Either(s.isMySQL(), "binlog", "-binlog") + " --no-defaults " + steps[at[0]:at[1]] + " " +
		strings.Join(replayedLog.FindAllString(files, -1), " ")
	mustShell(t, `cd "$2" && `+load+decode+`; } | `+s.client+` --no-defaults --binary-mode -S "$3"`, backup, logs, s.path("s"))

	want, err := checksums(p.primary.db)
	require.NoError(t, err)
	have, err := checksums(s.db)
	require.NoError(t, err)
	assert.Equal(t, want, have)
}
