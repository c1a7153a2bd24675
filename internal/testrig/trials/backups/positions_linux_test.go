//go:build trials

package backups

import (
	"context"
	"database/sql"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

var (
	positionRounds = flag.Int("positions", 0, "number of backups for each way to lock, or not to lock, the copied server")
	onlyJobs       = flag.String("jobs", "", "take only the backups whose names match this expression")
	controlProgram = flag.String("control", "", "another build of lastwrite, whose results are only logged")
	testedProgram  = flag.String("program", "", "the build of lastwrite that TestPositions, TestRefusedDumps and the trials of sites and names run (default: that of this tree)")
)

// A lockJob is one way to take a backup under load.
type lockJob struct {
	name    string
	isSound bool
	before  string // runs on the copied server
	options string
	isIdle  bool // nothing is written during the backup

	locksOther, archivesOther bool
	lags                      bool // the copied node applies nothing during the backup
}

const (
	positionSchema = `CREATE DATABASE shop; CREATE TABLE shop.payments (id BIGINT AUTO_INCREMENT PRIMARY KEY, n INT);
		CREATE TABLE shop.notes (n INT) ENGINE=MyISAM; CREATE TABLE shop.local (n INT); CREATE DATABASE pad; CREATE TABLE pad.t (b LONGBLOB)`
	payment = "INSERT INTO shop.payments (n) VALUES (1);"
)

var clusterJobs = []lockJob{
	{name: "own socket", isSound: true},
	{name: "galera-info", isSound: true, options: "--galera-info"},
	{name: "idle after schema changes", isSound: true, isIdle: true, before: payment + "CREATE OR REPLACE TABLE shop.a (n INT); DROP TABLE shop.a; FLUSH LOCAL BINARY LOGS"},
	{name: "idle after a local write", isSound: true, isIdle: true, before: "SET wsrep_on = OFF; INSERT INTO shop.local VALUES (1); SET wsrep_on = ON"},
	{name: "balanced with the locked node's logs", locksOther: true, archivesOther: true},
	{name: "balanced with the copied node's logs", locksOther: true},
	{name: "balanced and lagging", locksOther: true, archivesOther: true, lags: true},
	{name: "no lock", options: "--no-lock"},
}

var standaloneJobs = []lockJob{
	{name: "locked", isSound: true},
	{name: "idle after a reset", isSound: true, isIdle: true, before: payment + payment + "RESET MASTER; CREATE OR REPLACE TABLE shop.a (n INT)"},
	{name: "busy after a reset", isSound: true, before: "RESET MASTER"},
	{name: "idle after MyISAM", isSound: true, isIdle: true, before: payment + "INSERT INTO shop.notes VALUES (1)"},
	{name: "no lock", options: "--no-lock --binlog-info=ON"},
}

// A lockedServer is what a job needs of a server.
type lockedServer struct {
	socket, data string
	db           *sql.DB
}

// TestPositions restores each backup with the position and the options of the printed steps, and counts the rows.
func TestPositions(t *testing.T) {
	if *positionRounds == 0 {
		t.Skip("set -positions")
	}
	program := build.ProgramOr(t, *testedProgram)

	t.Run("cluster", func(t *testing.T) {
		c := realserver.Available(t).NewCluster(t, 2, realserver.Options{Binlog: true, Life: time.Hour, Settings: map[string]string{
			"innodb_log_file_size": "96M", "innodb_buffer_pool_size": "64M", "innodb_flush_log_at_trx_commit": "1",
		}, Provider: map[string]string{"gcs.fc_limit": "100000"}})
		require.NoError(t, c.Start(t.Context()))

		var servers []lockedServer
		for _, n := range c.Nodes {
			servers = append(servers, lockedServer{socketOf(n), n.Dir, connect(t, socketOf(n))})
		}
		tryJobs(t, program, clusterJobs, servers[0], servers[1])
	})

	t.Run("standalone", func(t *testing.T) {
		s := startPlainServer(t, "mariadbd")
		only := lockedServer{s.path("s"), s.path("data"), s.db}
		tryJobs(t, program, standaloneJobs, only, only)
	})
}

func tryJobs(t *testing.T, program string, jobs []lockJob, copied, other lockedServer) {
	copied.run(t, positionSchema)
	for _, job := range jobs {
		for round := 0; round < *positionRounds && regexp.MustCompile(*onlyJobs).MatchString(job.name); round++ {
			t.Run(job.name, func(t *testing.T) {
				folder, payments := job.take(t, copied, other)
				defer keepIfFailed(t, folder)
				isNamed, outcome := replayAsPrinted(t, program, folder, payments)
				t.Logf("result: named=%t, %s", isNamed, outcome)
				if *controlProgram != "" {
					isNamed, outcome := replayAsPrinted(t, *controlProgram, folder, payments)
					t.Logf("control: named=%t, %s", isNamed, outcome)
				}

				assert.Equal(t, allRows, outcome)
				assert.False(t, job.isSound && isNamed, "a sound backup is accused")
			})
		}
	}
}

func (s lockedServer) run(t *testing.T, statements string) {
	t.Helper()
	_, err := s.db.ExecContext(t.Context(), statements)
	require.NoError(t, err, statements)
}

// take returns a folder with a backup and the logs after it, and the number of payments at their end.
func (job lockJob) take(t *testing.T, copied, other lockedServer) (folder, payments string) {
	folder = scratch(t)
	locked, archived := copied, copied
	if job.archivesOther {
		archived = other
	}
	if job.locksOther { // the tool waits until the copied redo log has the LSN of the locked server
		locked = other
		copied.run(t, "SET wsrep_on = OFF, sql_log_bin = 0; INSERT INTO pad.t VALUES (REPEAT('x', 4e6)); TRUNCATE pad.t; SET sql_log_bin = 1, wsrep_on = ON")
	}
	copied.run(t, payment+job.before)

	if job.lags {
		copied.run(t, "FLUSH TABLES WITH READ LOCK")
		other.run(t, strings.Repeat(payment, 12))
	}
	stop := func() {}
	if !job.isIdle && !job.lags {
		stop = keepPaying(t, copied.socket, copied.socket, copied.socket, other.socket)
	}

	// On separate hosts, both data directories have the same path.
	const backUp = "mount --bind $0 $1 && mariadb-backup --no-defaults --backup --user=root --socket=$2 --target-dir=$3/full $4"
	out, err := exec.CommandContext(t.Context(), "unshare", "--mount", "sh", "-c", backUp, copied.data, locked.data, locked.socket, folder, job.options).CombinedOutput()
	stop()
	copied.run(t, "UNLOCK TABLES")
	require.NoError(t, err, "%s", out)

	other.run(t, strings.Repeat(payment, 5))
	archived.run(t, "SET wsrep_sync_wait = 1; SELECT 1 FROM shop.payments LIMIT 1; FLUSH LOCAL BINARY LOGS")
	require.NoError(t, archived.db.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM shop.payments").Scan(&payments))
	out, err = exec.CommandContext(t.Context(), "sh", "-c", "mkdir $0/logs && cp $1/*bin*.0* $0/logs", folder, archived.data).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return folder, payments
}

// keepPaying starts a client for each socket.
func keepPaying(t *testing.T, sockets ...string) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	for _, socket := range sockets {
		db := connect(t, socket)
		clients.Go(func() {
			defer db.Close()
			for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
				_, _ = db.ExecContext(t.Context(), payment) // a conflict only costs a seqno
			}
		})
	}
	return func() {
		cancel()
		clients.Wait()
	}
}

const allRows = "all rows"

var (
	printedRange  = regexp.MustCompile(`--start-position=\d+ --stop-position=\d+`)
	printedLog    = regexp.MustCompile(`copy/\d+/(\S*bin\S*\.\d{6})`)
	printedOption = regexp.MustCompile(`--bootstrap --tc-heuristic-recover=\w+`)
	namedFault    = regexp.MustCompile(`does not match its data|prepared transaction`)
)

// replayScript does what the steps do with a backup, without a service. Its arguments are the folder, a new directory, the option for
// prepared transactions, and those of the decoder.
const replayScript = `folder=$0 work=$1 option=$2; shift 2
server="mariadbd --no-defaults --user=root --datadir=$work/data --socket=$work/s --skip-networking --innodb-flush-log-at-trx-commit=0 --innodb-log-file-size=8M"
client="mariadb --no-defaults -N -S $work/s"
cp -a $folder/full $work/data && mariadb-backup --no-defaults --prepare --target-dir=$work/data 2> $work/log || { echo "is not prepared"; exit; }
[ -z "$option" ] || $server $option < /dev/null 2> $work/log
$server 2> $work/log & trap "kill $! 2> /dev/null; wait" EXIT
until $client -e 'DO 1' 2> /dev/null; do kill -0 $! 2> /dev/null || { echo "does not start"; exit; }; sleep 0.2; done
cd $folder/logs && mariadb-binlog --no-defaults --skip-gtid-strict-mode "$@" | $client 2> $work/log || { echo "the replay fails"; exit; }
$client -e 'SELECT COUNT(*) FROM shop.payments'`

// replayAsPrinted reports whether verify names a fault of the position, and what a restore gives.
func replayAsPrinted(t *testing.T, program, folder, payments string) (isNamed bool, outcome string) {
	verdict, _ := exec.CommandContext(t.Context(), program, "verify", folder).CombinedOutput()
	steps, _ := exec.CommandContext(t.Context(), program, "restore", folder, "--steps").CombinedOutput()
	isNamed = namedFault.Match(verdict)
	if !printedRange.Match(steps) {
		t.Logf("%s", verdict)
		return isNamed, "no replay"
	}

	work := scratch(t)
	args := append([]string{"-c", replayScript, folder, work, string(printedOption.Find(steps))}, strings.Fields(string(printedRange.Find(steps)))...)
	for _, m := range printedLog.FindAllSubmatch(steps, -1) {
		args = append(args, string(m[1]))
	}
	out, _ := exec.CommandContext(t.Context(), "sh", args...).Output() // it says how it has failed
	require.NoError(t, os.RemoveAll(filepath.Join(work, "data")))

	if outcome = strings.TrimSpace(string(out)); outcome == payments {
		return isNamed, allRows
	}
	return isNamed, outcome + " of " + payments
}
